/**
 * Topics that belong to another one. Whoever keeps `sales` keeps these, too:
 *
 * | topic | holds |
 * |---|---|
 * | `mesh.groups.sales` | how far the groups and named readers of `sales` are |
 * | `sales.fraud.failed` | the events that the group `fraud` has set aside |
 *
 * If MQTT hubs use a topic, two further topics share its rights. Only hubs keep them:
 *
 * | topic | holds |
 * |---|---|
 * | `devices.retained` | the retained messages |
 * | `devices.sessions` | the sessions of the hubs' clients |
 *
 * All of this works with keys, too: `shop/mesh.groups.sales`. Topics of linked meshes have none.
 */
import { isOperationName, patternOf } from "../names.js";

const GROUPS = "mesh.groups.";
const FAILED = ".failed";
const OF_GROUP = /^(.+)\.([a-z0-9][a-z0-9_-]*)\.failed$/;
const OF_MQTT = /^(.+)\.(retained|sessions)$/;
export const DEFAULT_MQTT_TOPIC = "devices";
const GROUP = /^[a-z0-9][a-z0-9_-]{0,31}$/;

/** Names of groups and readers have no dot, so that a topic of failed events names its group. */
export const isGroupName = (text: string): boolean => GROUP.test(text);

/** With the mesh before it if `topic` is a key. */
const split = (topic: string): [mesh: string, name: string] => {
  const at = topic.lastIndexOf("/") + 1;
  return [topic.slice(0, at), topic.slice(at)];
};

export function groupsTopicOf(topic: string): string {
  const [mesh, name] = split(topic);
  return mesh + GROUPS + name;
}

export const failedTopicOf = (topic: string, group: string): string => `${topic}.${group}${FAILED}`;
export const isGroupsTopic = (topic: string): boolean => !topic.includes("@") && split(topic)[1].startsWith(GROUPS);

export type RecordKind = "group" | "alone" | "again" | "reader";

/** Returns the key of a record in the topic of groups, such as `group/fraud`. */
export const recordKey = (kind: RecordKind, name: string): string => `${kind}/${name}`;

/** Returns the group whose failed events a topic of this name holds, or undefined. */
export const groupOfFailed = (topic: string): string | undefined =>
  isGroupsTopic(topic) ? undefined : OF_GROUP.exec(topic)?.[2];

/** Headers of an event that was set aside. */
export const FAILED_HEADER = {
  id: "failed-event",
  time: "failed-event-time",
  expires: "failed-event-expires",
  error: "failed-error",
  attempts: "failed-attempts",
  /** The event was too large for these headers, so its content stayed in its topic. */
  isEmpty: "failed-without-content",
  /** The event had the label `isOfProgram`, which a retry must not lose. */
  isOfProgram: "failed-of-program",
} as const;

/**
 * Returns the topic to which this one belongs, or undefined. `isMqtt` says whether hubs use a topic. Checks of rights
 * and limits have to pass it.
 */
export function ownerOfTopic(topic: string, isMqtt: (topic: string) => boolean = () => false): string | undefined {
  if (topic.includes("@")) return undefined;
  const [mesh, name] = split(topic);
  if (name.startsWith(GROUPS)) return name === GROUPS ? undefined : mesh + name.slice(GROUPS.length);
  const ofHubs = OF_MQTT.exec(topic)?.[1];
  return ofHubs !== undefined && isMqtt(ofHubs) ? ofHubs : OF_GROUP.exec(topic)?.[1];
}

/** Whether the names of both topics are short enough. */
export const hasRoomForGroup = (topic: string, group: string): boolean =>
  isOperationName(failedTopicOf(topic, group)) && isOperationName(groupsTopicOf(topic));

/** Whether a node that keeps `names` keeps this topic. */
export function keepsTopic(names: readonly string[] | undefined, topic: string): boolean {
  const owner = ownerOfTopic(topic);
  const isNamed = names !== undefined && (names.includes(topic) || names.includes(patternOf(topic)));
  return isNamed || (owner !== undefined && keepsTopic(names, owner));
}
