/**
 * A companion is a topic that belongs to another topic, its owner. Every keeper of `sales` also keeps these companions:
 *
 * | topic | holds |
 * |---|---|
 * | `mesh.groups.sales` | the cursors of the groups and named readers of `sales` |
 * | `sales.fraud.failed` | the events that the group `fraud` has dead-lettered |
 *
 * A topic that MQTT hubs use has two more companions, which share its access rights. Only hubs keep them:
 *
 * | topic | holds |
 * |---|---|
 * | `devices.retained` | the retained messages |
 * | `devices.sessions` | the sessions of the hubs' clients |
 *
 * The functions here also accept names with a mesh prefix, such as `shop/mesh.groups.sales`. Topics of linked meshes
 * have no companions.
 */
import { isOperationName, patternOf } from "../names.js";

const GROUPS = "mesh.groups.";
const FAILED = ".failed";
const OF_GROUP = /^(.+)\.([a-z0-9][a-z0-9_-]*)\.failed$/;
const OF_MQTT = /^(.+)\.(retained|sessions)$/;
export const DEFAULT_MQTT_TOPIC = "devices";
const GROUP = /^[a-z0-9][a-z0-9_-]{0,31}$/;

/** Names of groups and readers must not contain a dot, so that `<topic>.<group>.failed` can be parsed unambiguously. */
export const isGroupName = (text: string): boolean => GROUP.test(text);

/** Splits a topic key such as `shop/sales` into `shop/` and `sales`. For a plain name, the first part is empty. */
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

/**
 * Returns the event key, such as `group/fraud`, under which the companion topic `mesh.groups.<topic>` stores data about
 * a group or a named reader.
 */
export const recordKey = (kind: RecordKind, name: string): string => `${kind}/${name}`;

/** If this is the name of a dead-letter topic, returns the name of its group. Otherwise returns undefined. */
export const groupOfFailed = (topic: string): string | undefined =>
  isGroupsTopic(topic) ? undefined : OF_GROUP.exec(topic)?.[2];

/** The headers of a dead-lettered event. */
export const FAILED_HEADER = {
  id: "failed-event",
  time: "failed-event-time",
  expires: "failed-event-expires",
  error: "failed-error",
  attempts: "failed-attempts",
  /**
   * This header is set if a failed event was dead-lettered without its content. That happens if the content and the
   * `failed-*` headers together are too large for one event. The content is then available only in the original topic.
   */
  isEmpty: "failed-without-content",
  /**
   * Set if the original event had the flag `isOfProgram`, so that a retry can restore the flag. The flag keeps a
   * program's event from being mistaken for one of meshwork's internal events.
   */
  isOfProgram: "failed-of-program",
} as const;

/**
 * Returns the topic to which a companion topic belongs, or undefined if `topic` is not a companion. `isMqtt` returns
 * whether hubs store MQTT messages in a topic. Callers that check rights or limits must pass `isMqtt`, because
 * `<topic>.retained` and `<topic>.sessions` are otherwise not recognised as companions.
 */
export function ownerOfTopic(topic: string, isMqtt: (topic: string) => boolean = () => false): string | undefined {
  if (topic.includes("@")) return undefined;
  const [mesh, name] = split(topic);
  if (name.startsWith(GROUPS)) return name === GROUPS ? undefined : mesh + name.slice(GROUPS.length);
  const ofHubs = OF_MQTT.exec(topic)?.[1];
  return ofHubs !== undefined && isMqtt(ofHubs) ? ofHubs : OF_GROUP.exec(topic)?.[1];
}

/**
 * A group needs two companion topics, `<topic>.<group>.failed` and `mesh.groups.<topic>`. Returns whether both names
 * fit the length limit of topic names.
 */
export const hasRoomForGroup = (topic: string, group: string): boolean =>
  isOperationName(failedTopicOf(topic, group)) && isOperationName(groupsTopicOf(topic));

/**
 * Whether a node keeps `topic`. `names` lists the topics and patterns that the node is configured to keep. A companion
 * topic is kept together with the topic to which it belongs.
 */
export function keepsTopic(names: readonly string[] | undefined, topic: string): boolean {
  const owner = ownerOfTopic(topic);
  const isNamed = names !== undefined && (names.includes(topic) || names.includes(patternOf(topic)));
  return isNamed || (owner !== undefined && keepsTopic(names, owner));
}
