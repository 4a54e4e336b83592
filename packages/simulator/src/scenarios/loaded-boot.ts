/**
 * Boots a mesh on a machine that is too slow for it. A new node starts every 80 ms, all nodes join through one seed,
 * and they share one processor. Because the nodes delay each other, retrying a request that is still pending adds to
 * the overload. This is the only scenario that detects such retries.
 */

import { Processor } from "../core/processor.js";
import { stepUntil } from "../core/times.js";
import { MembershipWatch } from "../measure/membership-watch.js";
import { components, overlayOf } from "../measure/overlay.js";
import { Cluster } from "../node/cluster.js";

const TIMER_MS = 0.05;

export interface LoadedMachineOptions {
  readonly seed: number;
  readonly nodes: number;
  /** The processor time for each end of a new connection, and for each frame. */
  readonly connectionMs: number;
  readonly inputMs: number;
  /** How long the scenario waits for all directories to become correct. */
  readonly limitMs: number;
}

/**
 * Creates a cluster and one slow processor for all its nodes. The nodes become slow only when the scenario assigns the
 * processor to their hosts.
 */
function loadedMachine({ seed, connectionMs, inputMs }: LoadedMachineOptions) {
  const cluster = new Cluster({
    seed,
    membership: { mesh: "sim" },
    profile: { latencyMinMs: 0.1, latencyMaxMs: 0.3, jitterMs: 0.1 },
  });
  // Datagrams serve as keep-alive probes. They cost no processor time here, because the QUIC library answers such
  // probes without running any of the node's own code.
  const workMs = { timer: TIMER_MS, input: inputMs, connection: connectionMs, datagram: 0 };
  return { cluster, processor: new Processor(cluster.world, workMs) };
}

const BOOT_SPACING_MS = 80;
const STEP_MS = 1_000;

export function runLoadedBoot(options: LoadedMachineOptions) {
  const { nodes, limitMs } = options;
  const { cluster, processor } = loadedMachine(options);
  const { world } = cluster;
  cluster.addHosts(nodes);
  let mostDials = 0;
  const runFor = (ms: number) => {
    world.runFor(ms);
    mostDials = Math.max(mostDials, cluster.network.sizes().dials ?? 0);
  };
  for (const host of world.hosts) {
    host.processor = processor;
    cluster.boot(host.index, host.index === 0 ? [] : [0]);
    runFor(BOOT_SPACING_MS);
  }
  const isWhole = () =>
    cluster.running().every((node) => node.membership?.directory.size === nodes) &&
    components(overlayOf(cluster)).length === 1;
  const wholeAfterMs = stepUntil({ runFor }, isWhole, { stepMs: STEP_MS, limitMs });
  return {
    /**
     * The time from the last node's start until every directory is complete and the graph of gossip neighbours is
     * connected. Undefined if that took longer than `limitMs`.
     */
    wholeAfterMs,
    longestBacklogMs: processor.longestBacklogMs,
    /** The peak number of pending dials, summed over all nodes. */
    mostDials,
    neighborRequests: cluster.sentByKind.get("neighbor") ?? 0,
    connections: processor.done.connection / 2,
    frames: processor.done.input,
    trace: world.trace.digest(),
  };
}

const UNLOADED_BOOT_SPACING_MS = 300;
const BOOT_LIMIT_MS = 120_000;
const CALM_MS = 60_000;
const KILLED_SHARE = 0.25;

/**
 * Kills a quarter of a mesh at once on a machine with little spare processor time. All survivors lose neighbours and
 * probe them at the same time, which adds load. The mesh boots and settles before the machine becomes slow.
 */
export function runLoadedLoss(options: LoadedMachineOptions) {
  const { nodes, limitMs } = options;
  const { cluster, processor } = loadedMachine(options);
  const { world } = cluster;
  const watch = new MembershipWatch(cluster);
  cluster.bootSequentially(nodes, UNLOADED_BOOT_SPACING_MS);
  const isWhole = () => cluster.running().every((node) => node.membership?.directory.size === nodes);
  stepUntil(world, isWhole, { stepMs: STEP_MS, limitMs: BOOT_LIMIT_MS });
  for (const host of world.hosts) host.processor = processor;
  world.runFor(CALM_MS);
  const before = { ...processor.done };
  const victims = Array.from({ length: Math.round(nodes * KILLED_SHARE) }, (_, index) => nodes - 1 - index);
  const dead = victims.map((index) => cluster.idOf(index));
  watch.kill(victims);
  const areGone = () =>
    cluster.running().every(({ membership }) => dead.every((id) => membership?.directory.versionOf(id) === undefined));
  const goneAfterMs = stepUntil(world, areGone, { stepMs: STEP_MS, limitMs });
  return {
    /**
     * The time from killing the nodes until no directory lists any of them. Undefined if that took longer than
     * `limitMs`.
     */
    goneAfterMs,
    falseDeaths: watch.falseDeaths.length,
    longestBacklogMs: processor.longestBacklogMs,
    /** The number of connections that were opened after the nodes were killed. */
    connections: (processor.done.connection - before.connection) / 2,
    frames: processor.done.input - before.input,
    trace: world.trace.digest(),
  };
}
