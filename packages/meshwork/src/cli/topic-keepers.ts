/** Finds the nodes that keep a topic, for commands that append to it or read it. */
import { inspect } from "node:util";
import type { MeshNode } from "@meshwork/node";
import {
  encodeEvent,
  encodeTopicGive,
  keepsTopic,
  MeshError,
  nearestWord,
  parseKeptName,
  SITES_TOPIC,
  TOPIC_OPERATIONS,
} from "@meshwork/protocol";
import { until } from "../authority/until.js";
import { ReportedError } from "../terminal/failure.js";

/** The directory of a command is young. A keeper that is there appears within this time. */
const LISTED_MS = 5_000;

/** Waits until the directory lists a node that keeps the topic. */
export async function untilKept(node: MeshNode, mesh: string, topic: string): Promise<void> {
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

/** Whether the directory lists such a node in time. */
export async function keeperAppears(node: MeshNode, mesh: string, topic: string): Promise<boolean> {
  if (parseKeptName(topic) === undefined) throw new MeshError("MESH_E_BAD_OPERATION", `the topic ${inspect(topic)}`);
  return until(() => hasKeeper(node, mesh, topic), LISTED_MS);
}

/** What `mesh append` says of an event besides its body. */
export interface EventFlags {
  readonly key?: string;
  readonly expires?: number;
}

/** A keeper appends the event as one of its own. Keepers of linked meshes and of earlier versions get it as one of this node. */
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
  const body = encodeTopicGive({ topic, starts: encodeEvent({ body: Buffer.from(event), key, expiresAtMs }) });
  let refusal: unknown;
  for (const { id } of keepers) {
    try {
      await node.request(id, TOPIC_OPERATIONS.append, body);
      return;
    } catch (error) {
      // After a lost answer, nobody knows whether the event is stored.
      if (!(error instanceof MeshError) || error.mayHaveRun === true) throw error;
      refusal = error;
    }
  }
  // The largest events do not fit into a request, and a rule can forbid a keeper to append.
  const isOther =
    refusal === undefined ||
    ["MESH_E_NO_SUCH_OPERATION", "MESH_E_BODY_TOO_LARGE", "MESH_E_REFUSED"].includes((refusal as MeshError).code);
  if (!isOther) throw refusal;
  await node.append(topic, event, { mesh, copies: 1, key, expiresMs });
}

/** What the directory says now. There is none of a linked mesh, whose keepers count as present. */
export function hasKeeper(node: MeshNode, mesh: string, topic: string): boolean {
  const isLinked = mesh !== node.mesh && !node.observes.includes(mesh);
  return isLinked || node.directory.entries({ mesh }).some(({ record }) => keepsTopic(record.keeps, topic));
}

/** Tells a cut connection from a topic that the reachable keepers do not keep, which may be misspelt. */
export function whyNoKeeper(node: MeshNode, mesh: string, topic: string): string {
  const others = node.directory
    .entries({ mesh })
    .flatMap(({ record }) => record.keeps ?? [])
    .filter((name) => name !== SITES_TOPIC);
  if (others.length === 0) return "no keeper of the topic can be reached now, and the next one gets it";
  const nearest = nearestWord(others, topic);
  const hint = nearest === undefined ? "" : ` (did you mean ${nearest}?)`;
  return `keepers can be reached, but none of them keeps ${topic}${hint}; the next keeper of the topic gets it`;
}
