/** The operator's commands for a group or named reader, such as `mesh topics sales --retry fraud`. */

import { MeshError } from "@meshwork/base";
import { askForStatus, forEachFailed } from "@meshwork/events";
import type { MeshNode } from "@meshwork/node";
import { FAILED_HEADER, type GroupFigures } from "@meshwork/protocol";
import { isLeaf } from "../control/leaf-commands.js";
import { changeGroup, type GroupRef, targetOf } from "../repairs/group-changes.js";
import { type CommandContext, printJson } from "../terminal/command.js";
import { ReportedError, usage } from "../terminal/failure.js";
import { pastTimeIn } from "../terminal/past-time.js";
import { plainColumn } from "../terminal/plain-text.js";
import { untilKept } from "./support/topic-keepers.js";
import { newestOf } from "./topic-groups.js";

const ACTIONS = ["failed", "retry", "discard", "forget", "rewind"] as const;

export interface GroupFlags extends Partial<Record<(typeof ACTIONS)[number], string>> {
  readonly event?: string;
  readonly since?: string;
  readonly json?: boolean;
}

interface GroupCommand {
  readonly action: (typeof ACTIONS)[number];
  readonly topic: string;
  readonly name: string;
  readonly event: string | undefined;
  readonly sinceMs: number;
  readonly json: boolean;
}

/**
 * Parses the flags that act on a group. Returns undefined if none is given, and throws if their combination is invalid.
 */
export function groupCommandIn(topic: string | undefined, flags: GroupFlags): GroupCommand | undefined {
  const [action, ...more] = ACTIONS.filter((each) => flags[each] !== undefined);
  const { event, since, json = false } = flags;
  if (event !== undefined && action !== "retry" && action !== "discard")
    throw usage("--event goes with --retry or --discard: mesh topics sales --retry fraud --event ID");
  if ((since !== undefined) !== (action === "rewind"))
    throw usage("--rewind and --since go together: mesh topics sales --rewind fraud --since 2026-12-22");
  if (action === undefined) return undefined;
  if (topic === undefined || more.length > 0)
    throw usage("name the topic and one group: mesh topics sales --retry fraud");
  return {
    action,
    topic,
    name: flags[action]!,
    event,
    sinceMs: since === undefined ? 0 : pastTimeIn("--since", since),
    json,
  };
}

export async function runGroupCommand(context: CommandContext, node: MeshNode, mesh: string, command: GroupCommand) {
  const { action, topic, json } = command;
  if (isLeaf(node)) throw new MeshError("MESH_E_LEAF", `it takes no part in groups; use --${action} on a full member`);
  const group = await groupNamed(node, mesh, command);
  const change = { mesh, topic, group: group.name };
  checkKafkaGroup(group, command);
  const result =
    action === "failed" ? await listFailed(context, node, change, json) : await runChange(node, change, group, command);
  if (!json) context.io.err(`${result}\n`);
  else if (action !== "failed") printJson(context, { topic, result });
}

/** Prints each failed event as soon as it is read, so that a long list is never held in memory. */
async function listFailed({ io }: CommandContext, node: MeshNode, change: GroupRef, json: boolean): Promise<string> {
  let count = 0;
  await forEachFailed(node, targetOf(node, change), ({ key, headers, time }) => {
    const { [FAILED_HEADER.id]: id, [FAILED_HEADER.error]: error, [FAILED_HEADER.attempts]: attempts } = headers;
    const columns = [id, new Date(time).toISOString(), key ?? "-", `${attempts} attempts`, error];
    const line = json ? JSON.stringify({ id, key, failedAt: time, attempts: Number(attempts), error }) : undefined;
    io.out(`${line ?? columns.map((column = "") => plainColumn(column)).join("  ")}\n`);
    count++;
  });
  return `${events(count)} of ${change.topic} ${count === 1 ? "has" : "have"} failed in the group ${change.group}`;
}

/** Applies the change to the group, and returns a message that describes the result. */
async function runChange(node: MeshNode, change: GroupRef, group: GroupFigures, command: GroupCommand) {
  const { action, topic, event, sinceMs } = command;
  const { name, kind, kafka } = group;
  if (action === "retry" || action === "discard") {
    const count = await changeGroup(node, change, { action, kind, event });
    if (count === 0 && event !== undefined) {
      const why = `no event with the id ${event} waits as failed in the group ${name}`;
      throw new ReportedError("MESH_E_BAD_OPTION", why, `mesh topics ${topic} --failed ${name} lists the ids`);
    }
    if (count === 0) return `no event of ${topic} has failed in the group ${name}`;
    if (action === "retry") return `${events(count)} ${count === 1 ? "runs" : "run"} again in the group ${name}`;
    return `${events(count)} of the group ${name} ${count === 1 ? "is" : "are"} discarded`;
  }
  checkHasNoMembers(group);
  if (action === "forget") {
    await changeGroup(node, change, { action, kind });
    if (kafka === undefined) return `${name} is forgotten, and begins anew`;
    return `${kafka.group} is no longer listed. If the Kafka port of ${kafka.node} returns, the group keeps its offsets`;
  }
  await changeGroup(node, change, { action: "rewind", kind, sinceMs });
  return `${name} goes on with the events since ${new Date(sinceMs).toISOString()}`;
}

const events = (count: number): string => (count === 1 ? "1 event" : `${count.toLocaleString("en")} events`);

async function groupNamed(node: MeshNode, mesh: string, { topic, name: given }: GroupCommand): Promise<GroupFigures> {
  const name = given.startsWith("$share/") ? (await import("@meshwork/mqtt")).groupOf(given) : given;
  await untilKept(node, mesh, topic);
  const { answers } = await askForStatus(node, node.directory.entries({ mesh }), topic);
  const groups = newestOf(answers.map(({ status }) => status.groups ?? []));
  const named = groups.filter((each) => each.name === name);
  // Several ports can have a Kafka group of one name. Commands can change only a group whose port does not run.
  const ofKafka = groups.filter(({ kafka }) => kafka?.group === name);
  const unserved = ofKafka.find(({ kafka }) => !kafka?.isServed);
  const group = named.find(({ kind }) => kind === "group") ?? named[0] ?? unserved ?? ofKafka[0];
  if (group !== undefined) return group;
  const known = groups.map((each) => each.kafka?.group ?? each.name).join(", ");
  const hint = known === "" ? `${topic} has no groups yet` : `${topic} has ${known}`;
  throw new ReportedError("MESH_E_BAD_OPTION", `${topic} has no group ${JSON.stringify(name)}`, hint);
}

/**
 * The offsets of a Kafka group are stored at its port, and the mesh has only a report of them. `--forget` removes the
 * report of a port that no longer runs. Every other change needs Kafka's tools.
 */
function checkKafkaGroup({ kafka }: GroupFigures, { action, sinceMs }: GroupCommand): void {
  if (kafka === undefined || (action === "forget" && !kafka.isServed)) return;
  const why = `${kafka.group} is a Kafka group, whose offsets are stored at the port of ${kafka.node}`;
  if (action !== "forget" && action !== "rewind")
    throw new ReportedError("MESH_E_REFUSED", why, "a Kafka group has no failed events");
  // The hint is meant for a shell, and any client may have chosen the name.
  const name = /^\w[\w.-]*$/.test(kafka.group) ? kafka.group : "NAME";
  const reset = `--topic ${kafka.topic} --reset-offsets --to-datetime ${new Date(sinceMs).toISOString()} --execute`;
  const tool = `kafka-consumer-groups.sh --bootstrap-server HOST:PORT --group ${name}`;
  const hint = `stop its consumers, and run ${tool} ${action === "forget" ? "--delete" : reset}`;
  throw new ReportedError("MESH_E_REFUSED", why, hint);
}

function checkHasNoMembers({ name, members }: GroupFigures): void {
  if (members === 0) return;
  const why = `${members === 1 ? "1 program takes" : `${members} programs take`} part in the group ${name}`;
  throw new ReportedError("MESH_E_REFUSED", why, "stop them first");
}
