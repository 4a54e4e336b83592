/** Finds a consumer by the name that a person has given, and lists, retries, discards, rewinds or forgets its events. */
import { MeshError } from "@meshwork/base";
import { askForStatus, failedEvents } from "@meshwork/events";
import { FAILED_HEADER, type GroupFigures } from "@meshwork/protocol";
import type { FailedEvent } from "../api/types.js";
import { changeGroup, targetOf } from "./group-changes.js";
import { isLeaf, refusal, type TopicAt, untilKept } from "./keepers.js";
import { groupsIn } from "./report.js";

export interface Repair {
  readonly action: "failed" | "retry" | "discard" | "forget" | "rewind";
  readonly name: string;
  readonly event?: string | undefined;
  readonly sinceMs?: number;
}

const shownNameOf = ({ name, kafka, sink, derive, kind, filter }: GroupFigures): string =>
  kafka?.group ?? sink?.target ?? derive?.to ?? (kind === "group" ? filter : undefined) ?? name;

/** Resolves with the consumer that the repair names. Rejects if there is none, or if the repair does not apply to it. */
export async function consumerFor({ node, mesh, topic }: TopicAt, repair: Repair): Promise<GroupFigures> {
  const { action, name } = repair;
  if (isLeaf(node))
    throw new MeshError("MESH_E_LEAF", `it takes no part in groups; use \`mesh groups ${action}\` on a full member`);
  await untilKept(node, mesh, topic);
  const { answers } = await askForStatus(node, node.directory.entries({ mesh }), topic);
  if (!answers.some(({ status }) => status.keeps))
    throw refusal("MESH_E_BAD_OPTION", `no keeper of ${topic} has answered, so its groups are unknown`, "try again");
  const groups = groupsIn(answers);
  const named = groups.filter((each) => each.name === name);
  // Kafka groups at several ports, and sinks on several machines, can have one name. Only a stopped one can be changed.
  const shown = groups.filter((each) => shownNameOf(each) === name);
  const stopped = shown.find(({ kafka, members }) => (kafka === undefined ? members === 0 : !kafka.isServed));
  const group = named.find(({ kind }) => kind === "group") ?? named[0] ?? stopped ?? shown[0];
  if (group === undefined) {
    const known = groups.map(shownNameOf).join(", ");
    const hint = known === "" ? `${topic} has no groups yet` : `${topic} has ${known}`;
    throw refusal("MESH_E_BAD_OPTION", `${topic} has no group ${JSON.stringify(name)}`, hint);
  }
  checkKafkaGroup(group, repair);
  // The sink of a webhook, which is listed as a group, follows a rewind while it runs.
  const isWebhook = group.kind === "group" && group.sink !== undefined;
  if (action === "forget" || (action === "rewind" && !isWebhook)) checkHasNoMembers(group);
  return group;
}

export async function* failedOf({ node, mesh, topic }: TopicAt, group: GroupFigures): AsyncGenerator<FailedEvent> {
  for await (const { key, headers, time } of failedEvents(node, targetOf(node, { mesh, topic, group: group.name }))) {
    const {
      [FAILED_HEADER.id]: id = "",
      [FAILED_HEADER.error]: error = "",
      [FAILED_HEADER.attempts]: attempts,
    } = headers;
    yield { id, key, failedAt: time, attempts: Number(attempts), error };
  }
}

/** Changes the consumer, and resolves with the number of dead letters that were retried or discarded. */
export async function applyRepair(
  { node, mesh, topic }: TopicAt,
  { name, kind }: GroupFigures,
  { action, event, sinceMs }: Repair & { readonly action: Exclude<Repair["action"], "failed"> },
): Promise<number> {
  const count = await changeGroup(node, { mesh, topic, group: name }, { action, kind, event, sinceMs });
  if (count > 0 || event === undefined) return count;
  const why = `no event with the id ${event} waits as failed in the group ${name}`;
  throw refusal("MESH_E_BAD_OPTION", why, `mesh groups failed ${topic} ${name} lists the ids`);
}

/**
 * The offsets of a Kafka group are stored at its port, and the mesh has only a report of them. `forget` removes the
 * report of a port that no longer runs. Every other change needs Kafka's tools.
 */
function checkKafkaGroup({ kafka }: GroupFigures, { action, sinceMs = 0 }: Repair): void {
  if (kafka === undefined || (action === "forget" && !kafka.isServed)) return;
  const why = `${kafka.group} is a Kafka group, whose offsets are stored at the port of ${kafka.node}`;
  if (action !== "forget" && action !== "rewind")
    throw refusal("MESH_E_REFUSED", why, "a Kafka group has no failed events");
  // The hint is meant for a shell, and any client may have chosen the name.
  const name = /^\w[\w.-]*$/.test(kafka.group) ? kafka.group : "NAME";
  const reset = `--topic ${kafka.topic} --reset-offsets --to-datetime ${new Date(sinceMs).toISOString()} --execute`;
  const tool = `kafka-consumer-groups.sh --bootstrap-server HOST:PORT --group ${name}`;
  const hint = `stop its consumers, and run ${tool} ${action === "forget" ? "--delete" : reset}`;
  throw refusal("MESH_E_REFUSED", why, hint);
}

function checkHasNoMembers(group: GroupFigures): void {
  const { name, members, sink, derive } = group;
  if (members === 0) return;
  const { node } = sink ?? derive ?? {};
  if (node !== undefined)
    throw refusal(
      "MESH_E_REFUSED",
      `the ${sink ? "sink" : "derive"} into ${shownNameOf(group)} runs on ${node}`,
      "stop it first",
    );
  const why = `${members === 1 ? "1 program takes" : `${members} programs take`} part in the group ${name}`;
  throw refusal("MESH_E_REFUSED", why, "stop them first");
}
