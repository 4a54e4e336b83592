/**
 * Checks the invariants that must hold during every fault and while the cluster recovers. The checks are based on the
 * nodes' reports.
 *
 * 1. No false death: a node is declared dead only if the fault has killed it or made it unreachable.
 * 2. The fault affects one mesh alone: in any other mesh, no member is lost and no message fails.
 * 3. No acknowledged message is lost or processed twice.
 * 4. No connection storm: a node opens only a few connections per peer.
 * 5. No growing queue: soon after the fault, each node has worked off its backlog.
 *
 * If somebody else changes the cluster during the fault, the results are worthless, so such a change also counts as a
 * violation. This file does not check whether a directory still lists a node that no longer runs. The chaos run finds
 * such nodes when it waits for all directories to be correct.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { NodeStats } from "@meshwork/node";
import { monotonicMs } from "../clock.js";
import type { Change } from "../cluster/agent-protocol.js";
import type { Cluster } from "../cluster/cluster.js";
import type { ClusterNode } from "../cluster/cluster-node.js";
import type { FaultRun } from "../faults/fault.js";

/**
 * The limit for detecting a connection storm. Each time a fault closes a node's connections, the node may open this
 * many new connections per node in the cluster. That allows two connections to each peer for requests, and some more to
 * replace gossip neighbours. In a storm, a node opens hundreds of connections per second.
 */
const CONNECTIONS_PER_NODE = 6;
const MAX_LINES = 20;

export interface NoteFigures {
  readonly acknowledged: number;
  readonly failed: number;
  readonly lost: number;
  readonly doubled: number;
}

/** A node that ran and could be reached, but was declared dead. */
export interface FalseDeath {
  readonly atMs: number;
  readonly observer: string;
  readonly accused: string;
}

export interface InvariantReport {
  readonly violations: readonly string[];
  readonly falseDeaths: readonly FalseDeath[];
  readonly notes: NoteFigures;
  /** The number of failed test messages for each error code. */
  readonly codes: Readonly<Record<string, number>>;
  /** Messages that were acknowledged although their receivers do not have them. */
  readonly lost: readonly string[];
  readonly maxConnectionsOpened: number;
}

/** Each node's count of opened connections and its collection sizes, as measured before the fault. */
export type Before = ReadonlyMap<ClusterNode, Pick<NodeStats, "connectionsOpened" | "sizes">>;

export async function checkInvariants(
  cluster: Cluster,
  run: FaultRun,
  before: Before,
  drainedWithinMs: number,
): Promise<InvariantReport> {
  const name = namesIn(cluster);
  const mesh = run.targets[0]?.mesh;
  const falseDeaths = findFalseDeaths(cluster, run.excuses);
  const violations: string[] = [
    ...cluster.disturbances().map((what) => `disturbed: ${what}`),
    ...falseDeaths.map(({ observer, accused }) => `false death: ${observer} considers ${accused} dead`),
  ];
  for (const node of cluster.everybody) {
    for (const change of node.changes) {
      const isGone = isDeath(change) || change.kind === "left";
      const own = change.mesh === node.mesh && node.mesh !== mesh;
      if (own && isGone && !cluster.isChanging(change.id)) {
        violations.push(`${node.mesh} was affected: ${node.name} lost ${name(change.id)} (${change.kind})`);
      }
    }
    if (node.overflowed) violations.push(`${node.name} reported more changes than the judge can store`);
    const failed =
      node.mesh === mesh ? [] : node.notes.filter((note) => note.kind === "failed" && !cluster.isChanging(note.to));
    const [first] = failed;
    if (first !== undefined) {
      const how = first.kind === "failed" ? `to ${name(first.to)}: ${first.code}` : "";
      violations.push(`${node.mesh} was affected: ${failed.length} messages of ${node.name} failed (${how})`);
    }
  }
  const counted = countNotes(cluster);
  const { notes } = counted;
  if (notes.lost > 0) violations.push(`${notes.lost} acknowledged messages lost`);
  if (notes.doubled > 0) violations.push(`${notes.doubled} messages processed twice`);
  const opened = await Promise.all(
    [...before].map(async ([node, { connectionsOpened }]) => {
      const after = node.isRunning ? await node.call("stats", {}).catch(() => undefined) : undefined;
      return { node, opened: Math.max(0, (after?.connectionsOpened ?? 0) - connectionsOpened) };
    }),
  );
  const bound = CONNECTIONS_PER_NODE * cluster.nodes.length * (run.interruptions?.() ?? 1);
  for (const { node, opened: count } of opened) {
    if (count > bound) violations.push(`connection storm: ${node.name} opened ${count} (bound ${bound})`);
  }
  const queues = await Promise.all(
    cluster.nodes.map((node) => findGrowingQueues(node, before.get(node)?.sizes ?? {}, drainedWithinMs)),
  );
  violations.push(...queues.flat());
  const maxConnectionsOpened = Math.max(0, ...opened.map((entry) => entry.opened));
  return { violations: violations.slice(0, MAX_LINES), falseDeaths, ...counted, maxConnectionsOpened };
}

const isDeath = ({ kind }: Change) => kind === "dead" || kind === "expired";

function namesIn(cluster: Cluster): (id: string) => string {
  const names = new Map(
    cluster.everybody.flatMap((node) => (node.changes.length > 0 || node.isRunning ? [[node.id, node.name]] : [])),
  );
  return (id) => names.get(id) ?? id.slice(0, 12);
}

/**
 * Returns the cases in which a node was wrongly declared dead, since the last call of `cluster.forget()`. A declaration
 * is justified if the injected fault caused it. It is also justified if the reporting node or the node declared dead
 * was joining or leaving.
 */
export function findFalseDeaths(cluster: Cluster, excuses: FaultRun["excuses"] = () => false): FalseDeath[] {
  const name = namesIn(cluster);
  return cluster.everybody.flatMap((observer) =>
    observer.changes
      .filter(({ id }) => id !== observer.id && !cluster.isChanging(id) && !cluster.isChanging(observer.id))
      .filter((change) => isDeath(change) && !excuses(observer, change.id))
      .map(({ id, atMs }) => ({ atMs, observer: observer.name, accused: name(id) })),
  );
}

/** Counts the outcomes of the test messages since `cluster.forget()` last cleared the recorded outcomes. */
export function countNotes(cluster: Cluster): Pick<InvariantReport, "notes" | "codes" | "lost"> {
  const received = new Map<string, number>();
  for (const note of cluster.receivedNotes()) received.set(note, (received.get(note) ?? 0) + 1);
  const outcomes = cluster.everybody.flatMap((node) => node.notes);
  const acknowledged = outcomes.filter((note) => note.kind === "acknowledged");
  const lost = acknowledged.filter(({ note }) => !received.has(note));
  const codes: Record<string, number> = {};
  for (const note of outcomes) if (note.kind === "failed") codes[note.code] = (codes[note.code] ?? 0) + 1;
  const notes = {
    acknowledged: acknowledged.length,
    failed: outcomes.length - acknowledged.length,
    lost: lost.length,
    doubled: acknowledged.filter(({ note }) => (received.get(note) ?? 0) > 1).length,
  };
  return { notes, codes, lost: lost.map(({ note, to }) => `${note} → ${to.slice(0, 12)}`) };
}

/**
 * How far each queue may exceed the length that it had before the fault. The keys are those of `NodeStats.sizes`. In a
 * quiet cluster all queues are empty. For comparison, a backlog of five seconds of test traffic has at least 15
 * entries.
 */
const ROOM: Readonly<Record<string, number>> = {
  gossipWaitingFrames: 8,
  lazyQueued: 8,
  missing: 8,
  directoryPendingChanges: 8,
  requestsPending: 8,
  requestsRunning: 8,
  probeStreamsOut: 8,
  telemetrySpoolBatches: 8,
  bufferedBytes: 65_536,
};
const POLL_MS = 250;

type Sizes = NodeStats["sizes"];

/**
 * Checks that a node's queues drain: frames to send, calls to answer, telemetry to deliver. The queues may grow during
 * a fault. A few seconds after the cluster has recovered and the test traffic has ended, they must be as short as
 * before. A queue that stays longer shows that work arrives faster than the node handles it. Resolves with an error
 * message for each queue that was too long at every reading.
 */
export async function findGrowingQueues(
  node: ClusterNode,
  before: Sizes,
  withinMs: number,
): Promise<readonly string[]> {
  const deadlineMs = monotonicMs() + withinMs;
  let names = Object.keys(ROOM);
  for (;;) {
    const sizes: Sizes = (await node.call("stats", {}).catch(() => undefined))?.sizes ?? {};
    const quiet = (name: string) => before[name] ?? 0;
    names = names.filter((name) => (sizes[name] ?? 0) > quiet(name) + (ROOM[name] ?? 0));
    if (names.length === 0) return [];
    if (monotonicMs() > deadlineMs)
      return names.map(
        (name) => `growing queue: ${node.name} has ${sizes[name]} ${name}, ${quiet(name)} before the fault`,
      );
    await sleep(POLL_MS, undefined, { ref: false });
  }
}
