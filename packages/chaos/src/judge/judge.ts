/**
 * Runs a fault and judges it by what the other nodes report. The nodes that must detect the fault are called its
 * witnesses.
 *
 * 1. Wait until the cluster has converged, and inject the fault.
 * 2. Wait until every witness has detected the fault, and revert the fault.
 * 3. Wait until the cluster has converged again, and check the invariants (invariants.ts).
 *
 * The fault is always reverted, even if the run was interrupted or failed.
 */
import { availableParallelism, loadavg } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { monotonicMs } from "../clock.js";
import type { Cluster } from "../cluster/cluster.js";
import type { ClusterNode } from "../cluster/cluster-node.js";
import { type Fault, type FaultRun, type Stage, witnessesOf } from "../faults/fault.js";
import type { Abilities } from "../lab/abilities.js";
import { DEFAULT_FOR_MS } from "../spec/spec.js";
import { type Before, checkInvariants, type InvariantReport, type NoteFigures } from "./invariants.js";

export interface Verdict {
  readonly fault: string;
  readonly outcome: "passed" | "failed" | "skipped";
  /** All reasons why the outcome is `failed` or `skipped`. */
  readonly reasons: readonly string[];
  readonly expects: string;
  readonly targets: readonly string[];
  readonly withinMs?: number;
  /**
   * The nodes that had to detect the fault, and how long each took. `waitedMs` is null if the node did not detect the
   * fault in time.
   */
  readonly witnesses?: readonly { readonly name: string; readonly waitedMs: number | null }[];
  readonly waitedMs?: Waits;
  readonly reverted?: boolean;
  /**
   * The time from undoing the fault until all directories were correct again. It is null if they were not correct in
   * time.
   */
  readonly healedMs?: number | null;
  readonly notes?: NoteFigures;
  readonly maxConnectionsOpened?: number;
  readonly tookMs?: number;
  /**
   * The machine's one-minute load average, divided by its number of cores. If it is above 2 or 3, slow results are due
   * to the machine and not to the mesh.
   */
  readonly loadPerCore?: number;
}

export interface JudgeOptions {
  readonly abilities: Abilities;
  readonly stage: Stage;
  /** The minimum duration of the fault. Default 5 s. */
  readonly forMs?: number;
  /** Multiplies every time limit, for busy machines. Default 1. */
  readonly patience?: number;
  /**
   * Turns on a self-test of `judge`. Once the fault is injected, every node keeps reporting its old state, so no node
   * seems to detect the fault. The verdict must then be `failed`. A verdict of `passed` would reveal a bug: that
   * `judge` ignores what the nodes report.
   */
  readonly blind?: boolean;
  readonly signal?: AbortSignal;
  /**
   * Aborting this signal reverts the fault at once. If a node that must detect the fault has not done so by then, the
   * verdict is `failed`.
   */
  readonly hurry?: AbortSignal;
  readonly log?: (line: string) => void;
  /** Called before the fault is injected, just before `Cluster.forget` discards the nodes' earlier reports. */
  readonly onForget?: () => void;
  readonly onInvariants?: (report: InvariantReport) => void;
  readonly onStep?: (step: Step) => void;
  /** Wraps each step in a tracing span. Default: no span. */
  readonly span?: ChaosSpan;
}

/** Progress of a fault. */
export type Step =
  | { readonly kind: "preparing" | "reverting" | "healing" | "checking" }
  | { readonly kind: "injecting"; readonly targets: readonly ClusterNode[]; readonly witnesses: readonly ClusterNode[] }
  | { readonly kind: "watching"; readonly sinceMs: number; readonly withinMs: number }
  | { readonly kind: "known"; readonly witness: string; readonly waitedMs: number | null }
  | { readonly kind: "holding" };

/** Creates the spans `mesh.chaos.injected`, `mesh.chaos.detected` and `mesh.chaos.reverted`. */
export type ChaosSpan = <T>(
  name: "injected" | "detected" | "reverted",
  about: { readonly fault: string; readonly targets: readonly string[] },
  work: () => Promise<T>,
) => Promise<T>;

type PreparedRun = FaultRun & Required<Pick<FaultRun, "witnesses">>;

const NEVER = new AbortController().signal;
const untimed: ChaosSpan = (_, __, work) => work();

const WHOLE_BEFORE_MS = 60_000;
const ANSWER_WITHIN_MS = 1_000;
const NOTE_INTERVAL_MS = 300;
/**
 * How long to wait after the test traffic is turned off, so that pending messages can finish and the nodes can report
 * the outcomes.
 */
const DRAIN_MS = 3_500;
/** After a fault, each node has this much time to work off the backlog in its queues. */
const DRAINED_MS = 5_000;

export async function judge(fault: Fault, options: JudgeOptions): Promise<Verdict> {
  const { name, expects } = fault;
  const { stage, signal = NEVER, patience = 1 } = options;
  const { cluster } = stage;
  const startedAtMs = monotonicMs();
  const missing = fault.needs.map((need) => options.abilities[need]).find(({ ok }) => !ok);
  if (missing !== undefined) {
    const install = missing.install === undefined ? "" : ` (${missing.install})`;
    return skipped(fault, `${missing.ability}: ${missing.detail}${install}`);
  }
  const failed = (reason: string, more: Partial<Verdict> = {}): Verdict => ({
    fault: name,
    outcome: "failed",
    reasons: [reason],
    expects,
    targets: [],
    ...more,
  });
  const { onStep = () => {} } = options;
  let run: PreparedRun | undefined;
  const reasons: string[] = [];
  try {
    onStep({ kind: "preparing" });
    const prepared = await fault.prepare(stage);
    run = { witnesses: witnessesOf(cluster, prepared.targets), ...prepared };
    const wholeWithinMs = WHOLE_BEFORE_MS * patience;
    // Send requests to the targets before the fault too. These requests open the connections that the fault should hit.
    // They also prove that each target was reachable before the fault.
    const unanswered = () => answering(run as PreparedRun, cluster, monotonicMs() + wholeWithinMs);
    const before = (await cluster.whole(wholeWithinMs, signal)) ?? (await unanswered());
    if (signal.aborted) return failed("interrupted");
    if (before !== undefined) throw new Error(`the cluster had not converged before the fault: ${before}`);
    options.onForget?.();
    cluster.forget();
    const figures = await figuresOf(cluster);
    await traffic(cluster, NOTE_INTERVAL_MS);
    const observed = await observe(fault, run, options);
    reasons.push(...observed.reasons);
    if (signal.aborted) {
      const targets = run.targets.map((target) => target.name);
      return failed("interrupted", { reasons: ["interrupted", ...reasons], targets, reverted: observed.reverted });
    }
    onStep({ kind: "healing" });
    const revertedAtMs = monotonicMs();
    const healing = heal(run, cluster, revertedAtMs, fault.healedWithinMs * patience, signal);
    const healed = new AbortController();
    const { healedMs, problem } = (await Promise.race([healing, aborted(signal, healed.signal)])) ?? INTERRUPTED;
    healed.abort();
    if (problem !== undefined) reasons.push(problem);
    onStep({ kind: "checking" });
    await traffic(cluster, 0);
    await sleep(DRAIN_MS, undefined, { signal }).catch(() => {});
    const never = await checkInvariants(cluster, run, figures, DRAINED_MS * patience);
    options.onInvariants?.(never);
    reasons.push(...never.violations);
    return {
      fault: name,
      outcome: reasons.length === 0 ? "passed" : "failed",
      reasons,
      expects,
      targets: run.targets.map((target) => target.name),
      withinMs: observed.withinMs,
      witnesses: observed.witnesses,
      ...(observed.waitedMs === undefined ? {} : { waitedMs: observed.waitedMs }),
      reverted: observed.reverted,
      healedMs,
      notes: never.notes,
      maxConnectionsOpened: never.maxConnectionsOpened,
      tookMs: Math.round(monotonicMs() - startedAtMs),
      loadPerCore: loadPerCore(),
    };
  } catch (error) {
    const tookMs = Math.round(monotonicMs() - startedAtMs);
    return failed((error as Error).message, { tookMs, loadPerCore: loadPerCore() });
  }
}

export function skipped({ name, expects }: Fault, reason: string): Verdict {
  return { fault: name, outcome: "skipped", reasons: [reason], expects, targets: [] };
}

function loadPerCore(): number {
  return Math.round(((loadavg()[0] ?? 0) / availableParallelism()) * 10) / 10;
}

interface Known {
  readonly witness: ClusterNode;
  readonly waitedMs: number | null;
}

async function observe(fault: Fault, run: PreparedRun, options: JudgeOptions) {
  const { forMs = DEFAULT_FOR_MS, blind = false, signal = NEVER, hurry, patience = 1 } = options;
  const { log = () => {}, onStep = () => {}, span = untimed } = options;
  const about = { fault: fault.name, targets: run.targets.map(({ name }) => name) };
  const reasons: string[] = [];
  let knownAt: readonly Known[] = [];
  let reverted = false;
  let withinMs = 0;
  try {
    if (blind) await Promise.all(run.witnesses.map((witness) => witness.call("blind", { shut: true })));
    onStep({ kind: "injecting", targets: run.targets, witnesses: run.witnesses });
    const sinceMs = await span("injected", about, async () => (await run.inject()) ?? monotonicMs());
    withinMs = (run.withinMs ?? fault.withinMs) * patience;
    onStep({ kind: "watching", sinceMs, withinMs });
    log(`${fault.name}: ${about.targets.join(", ")}; ${run.witnesses.length} witnesses have ${withinMs / 1_000} s`);
    const ended = hurry === undefined ? signal : AbortSignal.any([signal, hurry]);
    const seen = await span("detected", about, () =>
      detecting(run, options.stage.cluster, sinceMs, sinceMs + withinMs, ended, onStep),
    );
    if (seen !== undefined) {
      knownAt = seen;
      onStep({ kind: "holding" });
      await sleep(Math.max(0, sinceMs + forMs - monotonicMs()), undefined, { signal: ended }).catch(() => {});
    } else if (!signal.aborted) reasons.push("reverted before every witness had its full time");
    const late = knownAt.filter(({ waitedMs }) => waitedMs === null).map(({ witness }) => witness.name);
    if (late.length > 0) reasons.push(`not detected within ${withinMs / 1_000} s by ${late.join(", ")}`);
    else if (seen?.length === 0) reasons.push("there were no witnesses");
  } finally {
    onStep({ kind: "reverting" });
    if (blind)
      await Promise.all(run.witnesses.map((witness) => witness.call("blind", { shut: false }).catch(() => {})));
    await span("reverted", about, () => run.revert(signal)).then(
      () => {
        reverted = true;
      },
      (error: Error) => reasons.push(`not reverted: ${error.message}`),
    );
  }
  const waitedMs = waitsOf(knownAt.flatMap((known) => (known.waitedMs === null ? [] : [known.waitedMs])));
  const witnesses = knownAt.map((known) => ({ name: known.witness.name, waitedMs: known.waitedMs }));
  return { reasons, withinMs, witnesses, waitedMs, reverted };
}

/**
 * Waits for the nodes that must detect the fault. Resolves with the time that each node needed, or with undefined if
 * the wait was aborted.
 */
async function detecting(
  run: PreparedRun,
  cluster: Cluster,
  sinceMs: number,
  deadlineMs: number,
  ended: AbortSignal,
  onStep: (step: Step) => void,
): Promise<readonly Known[] | undefined> {
  const asking = Promise.all(
    run.witnesses.map(async (witness): Promise<Known[]> => {
      const atMs = await run.detect(witness, sinceMs, deadlineMs).catch(() => undefined);
      const known = atMs !== undefined && atMs <= deadlineMs;
      if (!known && cluster.isChanging(witness.id)) return [];
      const waitedMs = known ? Math.max(0, Math.round(atMs - sinceMs)) : null;
      onStep({ kind: "known", witness: witness.name, waitedMs });
      return [{ witness, waitedMs }];
    }),
  ).then((known) => known.flat());
  const answered = new AbortController();
  const known = await Promise.race([asking, aborted(ended, answered.signal)]);
  answered.abort();
  return known;
}

const INTERRUPTED = { healedMs: null, problem: "interrupted" };

async function heal(run: FaultRun, cluster: Cluster, revertedAtMs: number, withinMs: number, signal: AbortSignal) {
  const deadlineMs = revertedAtMs + withinMs;
  const whole = (await cluster.whole(withinMs, signal)) ?? (await answering(run, cluster, deadlineMs));
  const healedMs = whole === undefined ? Math.round(monotonicMs() - revertedAtMs) : null;
  if (whole !== undefined) return { healedMs, problem: `did not recover within ${withinMs / 1_000} s: ${whole}` };
  const problem = await run.verifyHealed?.();
  return { healedMs, problem: problem === undefined ? undefined : `did not recover: ${problem}` };
}

/**
 * Waits until every running target answers all other members of its mesh, because a node can be listed and still be
 * unreachable. Resolves with an error message if a target does not answer in time.
 */
async function answering({ targets }: FaultRun, cluster: Cluster, deadlineMs: number): Promise<string | undefined> {
  const ask = async (target: ClusterNode, member: ClusterNode) => {
    const echo = () => member.call("echo", { target: target.id, timeoutMs: ANSWER_WITHIN_MS });
    const isSilent = (await member.untilTrue(echo, deadlineMs)) === undefined && !cluster.isChanging(member.id);
    return isSilent ? `${target.name} does not answer ${member.name}` : undefined;
  };
  const problems = await Promise.all(
    targets
      .filter((target) => target.isRunning)
      .flatMap((target) => cluster.members(target.mesh).map((member) => member !== target && ask(target, member))),
  );
  return problems.find((problem) => typeof problem === "string");
}

async function figuresOf(cluster: Cluster): Promise<Before> {
  const { nodes } = cluster;
  const figures = await Promise.all(nodes.map((node) => node.call("stats", {}).catch(() => undefined)));
  return new Map(
    nodes.flatMap((node, index) => (figures[index] === undefined ? [] : [[node, figures[index]] as const])),
  );
}

async function traffic(cluster: Cluster, intervalMs: number): Promise<void> {
  const input = { intervalMs, among: cluster.noteTargets };
  await Promise.all(cluster.nodes.map((node) => node.call("notes", input).catch(() => {})));
}

/** Resolves when `signal` aborts. Stops listening when `unless` aborts. */
function aborted(signal: AbortSignal, unless: AbortSignal): Promise<undefined> {
  if (signal.aborted) return Promise.resolve(undefined);
  return new Promise((resolve) =>
    signal.addEventListener("abort", () => resolve(undefined), { once: true, signal: unless }),
  );
}

/** Percentiles of waiting times, by rank and without interpolation. With fewer than 100 values, p99 is the maximum. */
export interface Waits {
  readonly p50: number;
  readonly p99: number;
  readonly max: number;
}

export function waitsOf(times: readonly number[]): Waits | undefined {
  if (times.length === 0) return undefined;
  const sorted = [...times].sort((a, b) => a - b);
  const rank = (share: number) => sorted[Math.max(0, Math.ceil(sorted.length * share) - 1)] as number;
  return { p50: rank(0.5), p99: rank(0.99), max: rank(1) };
}
