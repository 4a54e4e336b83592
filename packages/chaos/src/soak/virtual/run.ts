/**
 * Runs a soak test in virtual time. For several simulated days, one fault after another is injected into a simulated
 * mesh. The mesh must recover from each fault. After the last fault, the mesh stays idle until even the records of
 * departed nodes have expired. To find leaks, the test reads the sizes of the nodes' internal collections before,
 * during and after the faults.
 *
 * Only half of the nodes may be killed, stopped or restarted by faults. The other nodes run from start to end, so their
 * collection sizes can be compared before and after the faults.
 */
import { setImmediate as turn } from "node:timers/promises";
import {
  Cluster,
  FAULT_KINDS,
  type FaultKind,
  HEAL_MS,
  injectFault,
  isWhole,
  MembershipWatch,
  SETTLE_MS,
  untilWhole,
} from "@meshwork/simulator";
import { type QuietCounts, QuietWindow } from "../baseline.js";

const JOIN_SPACING_MS = 200;
const BASELINE_MS = 75_000;
const READ_MS = 1_000;
const SAMPLE_MS = 60_000;
const QUIET_STEP_MS = 600_000;
const HOUR_MS = 3_600_000;
const PROGRESS_MS = 3 * HOUR_MS;
/** This time is long enough for any fault to end, and for all nodes to detect a death. */
const FAULT_MS = 40_000;
const MAX_PATH_FAULT_MS = 20_000;

const ENDS_PROCESS: readonly FaultKind[] = ["kill", "restart", "restore", "stop"];
export const SOAK_FAULTS = FAULT_KINDS.filter((kind) => kind !== "broadcast");

export interface VirtualSoakOptions {
  readonly seed: number;
  readonly nodes: number;
  readonly durationMs: number;
  /** The pause between two faults. */
  readonly everyMs: number;
  /**
   * How long the simulation runs on after the last fault. This time must exceed the time for which nodes remember
   * departed members.
   */
  readonly quietMs: number;
}

export interface VirtualRun {
  readonly options: VirtualSoakOptions;
  readonly progress: (text: string) => void;
  readonly signal: AbortSignal;
}

export interface VirtualVerdict {
  readonly atMs: number;
  readonly fault: FaultKind;
  /** The checks that the mesh failed after this fault. The list is empty if the mesh recovered in time. */
  readonly reasons: readonly string[];
  /**
   * If the fault was a kill, how long each survivor took to notice it. Infinity means that the survivor never noticed.
   */
  readonly waitsMs: readonly number[];
  /** The time from the end of the fault until the mesh had recovered; null if that took too long. */
  readonly healedMs: number | null;
}

export interface FinishedVirtualSoak {
  readonly options: VirtualSoakOptions;
  readonly verdicts: readonly VirtualVerdict[];
  readonly falseDeaths: readonly { readonly observer: number; readonly accused: number; readonly atMs: number }[];
  readonly falseExpiries: number;
  /** What was wrong with the mesh at the end. */
  readonly divergentAtEnd: string | undefined;
  /** The collection sizes before and after the faults, keyed by node index. */
  readonly before: ReadonlyMap<number, QuietCounts>;
  readonly after: ReadonlyMap<number, QuietCounts>;
  /** The largest size of each collection on any node. */
  readonly peaks: Readonly<Record<string, number>>;
  readonly identities: number;
  readonly virtualMs: number;
  readonly events: number;
  readonly trace: string;
  readonly cpuSeconds: number;
  readonly seconds: number;
  /** True if the abort signal ended the run early. */
  readonly stopped: boolean;
}

export async function runVirtualSoak({ options, progress, signal }: VirtualRun): Promise<FinishedVirtualSoak> {
  const { seed, nodes, durationMs, everyMs, quietMs } = options;
  const startedAtMs = performance.now();
  const cpuBefore = process.cpuUsage();
  const cluster = new Cluster({ seed, membership: { mesh: "sim" } });
  const { world } = cluster;
  const isMortal = (index: number) => index >= nodes || index % 2 === 1;
  cluster.bootSequentially(nodes, JOIN_SPACING_MS);
  world.runFor(SETTLE_MS);
  const before = readCounts(cluster, isMortal);
  const peaks: Record<string, number> = {};
  world.every(SAMPLE_MS, () => {
    for (const { index } of cluster.running())
      for (const [name, size] of Object.entries(sizesOf(cluster, index)))
        peaks[name] = Math.max(peaks[name] ?? 0, size);
  });
  const verdicts: VirtualVerdict[] = [];
  const watches = [new MembershipWatch(cluster)];
  const falseDeaths = () => watches.flatMap((watch) => watch.falseDeaths);
  const fromMs = world.nowMs;
  const elapsedMs = () => world.nowMs - fromMs;
  let toldMs = PROGRESS_MS;
  while (!signal.aborted && elapsedMs() < durationMs + quietMs) {
    const atMs = elapsedMs();
    if (atMs < durationMs) {
      // The first fault is always a kill, so that every soak measures the detection of at least one death.
      const fault = verdicts.length === 0 ? "kill" : world.random.pick(SOAK_FAULTS);
      const watch = new MembershipWatch(cluster);
      verdicts.push({ atMs, fault, ...strike(cluster, watch, fault, isMortal) });
      world.runFor(everyMs);
      // `watch` has counted the false deaths, in which a running node was declared dead. If the fault was a network
      // partition, discard that count by storing a fresh watch. During a partition, each side is right to declare the
      // other side's nodes dead. After the partition heals, these obituaries may reach the other side, where they would
      // look like false deaths (swarm.ts).
      watches.push(fault.endsWith("partition") ? new MembershipWatch(cluster) : watch);
      // Round the remaining time up. A tiny fraction of a millisecond might not advance the virtual clock, and the loop
      // would never end.
    } else world.runFor(Math.min(QUIET_STEP_MS, Math.ceil(durationMs + quietMs - atMs)));
    // Yield to the event loop, so that signals are handled and progress is printed.
    await turn();
    if (elapsedMs() < toldMs) continue;
    toldMs += PROGRESS_MS;
    const failed = verdicts.filter(({ reasons }) => reasons.length > 0).length;
    const hours = `${(elapsedMs() / HOUR_MS).toFixed(0)} of ${((durationMs + quietMs) / HOUR_MS).toFixed(0)} h`;
    progress(`${hours}: ${verdicts.length} faults (${failed} failed), ${falseDeaths().length} false deaths`);
  }
  const divergentAtEnd = isWhole(cluster) ? undefined : "the mesh is split, or a directory is wrong";
  const after = readCounts(cluster, isMortal);
  const { user, system } = process.cpuUsage(cpuBefore);
  return {
    options,
    verdicts,
    divergentAtEnd,
    before,
    after,
    peaks,
    stopped: signal.aborted,
    falseDeaths: falseDeaths(),
    falseExpiries: watches.reduce((sum, watch) => sum + watch.falseExpiries, 0),
    identities: cluster.size,
    virtualMs: world.nowMs,
    events: world.events,
    trace: world.trace.digest(),
    cpuSeconds: (user + system) / 1e6,
    seconds: (performance.now() - startedAtMs) / 1_000,
  };
}

/**
 * Injects a fault, reverts it, and waits until the mesh has converged again. If the fault ended a node, a new node
 * replaces it.
 */
function strike(cluster: Cluster, watch: MembershipWatch, fault: FaultKind, isMortal: (index: number) => boolean) {
  const { world, network } = cluster;
  const { random } = world;
  const running = cluster.running().map(({ index }) => index);
  const one = random.pick(ENDS_PROCESS.includes(fault) ? running.filter(isMortal) : running);
  const durationMs = random.between(100, MAX_PATH_FAULT_MS);
  const hit = { cluster, random, one, other: random.pick(running), isSpare: true, durationMs, clogMs: durationMs };
  if (fault === "kill") watch.kill([one]);
  else injectFault(fault, hit);
  world.runFor(FAULT_MS);
  network.paths.healAll();
  if (cluster.nodes[one] === undefined) cluster.boot(cluster.addHosts(1), cluster.contactsFor(one));
  const healedMs = untilWhole(cluster, HEAL_MS);
  const reasons = healedMs === undefined ? [`did not recover within ${HEAL_MS / 1_000} s`] : [];
  return { reasons, healedMs: healedMs ?? null, waitsMs: watch.detectionsMs().map(Math.round) };
}

/** The sizes of a node's collections. */
function sizesOf({ nodes, network }: Cluster, index: number): Record<string, number> {
  const { membership, router } = nodes[index]!;
  return { ...membership!.sizes(), ...router.sizes(), connections: network.connectionCount(index) };
}

/**
 * Runs the mesh for a while without faults, and returns the smallest size that each node's internal collections had in
 * that time. It measures only the nodes that are never killed, stopped or restarted.
 */
function readCounts(cluster: Cluster, isMortal: (index: number) => boolean): Map<number, QuietCounts> {
  const steady = cluster.running().filter(({ index }) => !isMortal(index));
  const windows = steady.map(({ index }) => ({ index, window: new QuietWindow() }));
  for (let readMs = 0; readMs < BASELINE_MS; readMs += READ_MS) {
    cluster.world.runFor(READ_MS);
    for (const { index, window } of windows) {
      const sizes = sizesOf(cluster, index);
      window.add(sizes, sizes.active ?? 0);
    }
  }
  return new Map(windows.map(({ index, window }) => [index, window.read() as QuietCounts]));
}
