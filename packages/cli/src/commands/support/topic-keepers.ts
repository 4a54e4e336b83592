/** Finds the nodes that keep a topic, for commands that append to it or read it. */
import { inspect } from "node:util";
import { MeshError, nearestWord } from "@meshwork/base";
import type { Events, LocalTopic } from "@meshwork/events";
import type { DirectoryEntry, MeshNode } from "@meshwork/node";
import { runtimeOf } from "@meshwork/node/parts";
import {
  encodeEvent,
  encodeTopicAppend,
  isLocalTopic,
  keepsTopic,
  parseKeptName,
  SITES_TOPIC,
  TOPIC_OPERATIONS,
} from "@meshwork/protocol";
import { until } from "../../authority/until.js";
import { isLeaf } from "../../control/leaf-commands.js";
import { ReportedError } from "../../terminal/failure.js";
import { knownMembers, untilHome } from "./known-members.js";

/** How long to wait for a keeper to appear in the directory, which is still filling if the node has just started. */
const LISTED_MS = 5_000;

/** Waits until the directory lists a node that keeps the topic. */
export async function untilKept(node: MeshNode, mesh: string, topic: string): Promise<void> {
  await untilHome(node);
  if (!(await keeperAppears(node, mesh, topic))) throw notKept(node, mesh, topic);
}

export function notKept(node: MeshNode, mesh: string, topic: string): ReportedError {
  const isAlone = node.directory.entries({ mesh }).every(({ id }) => id === node.id);
  const hint = `start one with \`mesh node --keep ${topic}\`, or with the option keep: ["${topic}"]`;
  if (isAlone)
    return new ReportedError(
      "MESH_E_NO_CANDIDATE",
      `this node reaches no other node of ${mesh}, and does not keep the topic ${topic}`,
      `check this machine's connection first. If the mesh has no keeper yet, ${hint}`,
    );
  return new ReportedError("MESH_E_NO_CANDIDATE", `no node of ${mesh} keeps the topic ${topic}`, hint);
}

/** Waits briefly for a keeper of the topic to appear in the directory, and returns whether one has appeared. */
export async function keeperAppears(node: MeshNode, mesh: string, topic: string): Promise<boolean> {
  if (parseKeptName(topic) === undefined) throw new MeshError("MESH_E_BAD_OPERATION", `the topic ${inspect(topic)}`);
  if (await hasKeeper(node, mesh, topic)) return true;
  if (!isLeaf(node)) return until(() => keeps(node.directory.entries({ mesh }), topic), LISTED_MS);
  // A leaf knows only some keepers of a large mesh. A read of zero events makes the leaf ask its home for the keepers
  // of this topic.
  const empty = node.read(topic, { live: false, looks: true, last: 0, signal: AbortSignal.timeout(LISTED_MS) });
  await empty[Symbol.asyncIterator]()
    .next()
    .catch(() => {});
  return hasKeeper(node, mesh, topic);
}

const keeps = (members: readonly DirectoryEntry[], topic: string): boolean =>
  members.some(({ record }) => keepsTopic(record.keeps, topic));

/** The flags of `mesh append` that set an event's key and expiry. */
export interface EventFlags {
  readonly key?: string;
  readonly expires?: number;
}

/**
 * Asks a keeper to append the event, so that the keeper becomes the event's writer. Keepers of linked meshes and of
 * earlier versions do not accept that request. In that case, this node appends the event itself, and waits until a
 * keeper has stored it.
 */
export async function appendAtKeeper(
  node: MeshNode,
  mesh: string,
  topic: string,
  event: string | Uint8Array,
  { key, expires: expiresMs }: EventFlags = {},
): Promise<void> {
  await untilKept(node, mesh, topic);
  const expiresAtMs = expiresMs === undefined ? undefined : Date.now() + expiresMs;
  const keepers = node.directory.entries({ mesh }).filter(({ record }) => keepsTopic(record.keeps, topic));
  const body = encodeTopicAppend({ topic, event: encodeEvent({ body: Buffer.from(event), key, expiresAtMs }) });
  let refusal: unknown;
  for (const { id } of keepers) {
    try {
      await node.request(id, TOPIC_OPERATIONS.append, body);
      return;
    } catch (error) {
      // Do not try another keeper after a lost answer, because the event may already be stored.
      if (!(error instanceof MeshError) || error.mayHaveRun === true) throw error;
      refusal = error;
    }
  }
  // No keeper has appended the event for this command. Append it on this node instead if there was no keeper to ask, or
  // if the keepers cannot do it at all. For example, the event may be too large for a request, or a rule may forbid
  // keepers to write.
  const isOther =
    refusal === undefined ||
    ["MESH_E_NO_SUCH_OPERATION", "MESH_E_BODY_TOO_LARGE", "MESH_E_REFUSED"].includes((refusal as MeshError).code);
  if (!isOther) throw refusal;
  await node.append(topic, event, { mesh, copies: 1, key, expiresMs });
}

/**
 * Returns whether the directory lists a keeper of the topic now. For a linked mesh, it always returns true, because the
 * node has no directory of that mesh to check.
 */
export async function hasKeeper(node: MeshNode, mesh: string, topic: string): Promise<boolean> {
  const isLinked = mesh !== node.mesh && !node.observes.includes(mesh);
  if (isLocalTopic(topic)) return localTopicsOf(node, mesh).some(({ name }) => name === topic);
  return isLinked || keeps(await knownMembers(node, mesh), topic);
}

/** Returns the topics that Kafka's clients have created at this node. The directory does not list them. */
export function localTopicsOf(node: MeshNode, mesh: string): readonly LocalTopic[] {
  // A command can run inside a node of an earlier version, which has no local topics.
  const { events }: { readonly events?: Partial<Events> } = "events" in node ? runtimeOf(node) : {};
  return mesh === node.mesh ? [...(events?.localTopics?.all.values() ?? [])] : [];
}

/**
 * Explains why a topic has no keeper. Either no keeper is reachable, or the reachable keepers do not keep this topic,
 * whose name may be misspelt.
 */
export async function whyNoKeeper(node: MeshNode, mesh: string, topic: string): Promise<string> {
  const others = (await knownMembers(node, mesh))
    .flatMap(({ record }) => record.keeps ?? [])
    .filter((name) => name !== SITES_TOPIC);
  if (others.length === 0) return "no keeper of the topic can be reached now, and the next one gets it";
  const nearest = nearestWord(others, topic);
  const hint = nearest === undefined ? "" : ` (did you mean ${nearest}?)`;
  return `keepers can be reached, but none of them keeps ${topic}${hint}; the next keeper of the topic gets it`;
}

/**
 * Returns the members to ask about a topic. A leaf asks only itself and the topic's keepers, because opening a
 * connection uses about 16 kB of its traffic.
 */
export async function membersToAsk(node: MeshNode, mesh: string, topic: string): Promise<readonly DirectoryEntry[]> {
  const members = await knownMembers(node, mesh);
  return isLeaf(node) ? members.filter(({ id, record }) => id === node.id || keepsTopic(record.keeps, topic)) : members;
}
