/**
 * Watches the jobs of one group while they run. It checks that no job is repeated without cause, that the events of a
 * key run in order, and that no event waits needlessly.
 */
import type { VirtualNode } from "@meshwork/events/testing";
import { WORK_LIMITS } from "@meshwork/protocol";
import { JOB_ONCE, JOB_ORDER, type JobCase, ONE_JOB_OF_KEY } from "./group-excuses.js";
import { REJOIN_MS } from "./history.js";
import type { Leaders } from "./leaders.js";
import { TOPICS, type World } from "./world.js";
import type { Offered } from "./writers.js";

/**
 * An event must start within this time if a worker has spare capacity and no other event with the same key is being
 * processed.
 */
const FREE_KEY_MS = 15_000;

/** A worker of the group. Each call of `node.work` creates one worker. */
export interface Worker {
  readonly node: VirtualNode;
  readonly parallel: number;
  readonly sinceMs: number;
  running: number;
  /** The last time at which the worker was running its maximum number of parallel jobs. */
  fullAtMs: number;
  isClosing: boolean;
  closedAtMs?: number;
  /** The time at which the worker's process ended. */
  endedAtMs?: number;
  /** The number of jobs that the worker has begun. */
  runs: number;
}

export interface Run {
  readonly id: string;
  readonly key: string | undefined;
  readonly worker: Worker;
  /** The worker has begun this many jobs before. */
  readonly number: number;
  readonly isRepeat: boolean;
  readonly fromMs: number;
  toMs?: number;
  outcome: "running" | "done" | "failed";
}

interface KeyState {
  /** The stored events of this key that no worker has started yet. */
  readonly waiting: Set<Offered>;
  /** The ids of the events that a worker has started but not completed. */
  readonly open: Set<string>;
  /** The last time at which a worker completed an event with this key. */
  doneAtMs: number;
  last: Run | undefined;
  /** For each writer, its latest event that a worker has started. */
  readonly begun: Map<VirtualNode, { readonly incarnation: string; readonly n: number; readonly serial: number }>;
}

export class GroupJudge {
  readonly workers = new Set<Worker>();
  readonly done = new Set<string>();
  /**
   * The serial number of the first event that the group must process. For a group with `from: "now"`, it is Infinity
   * until the group's first worker has reached a keeper.
   */
  firstSerial = 0;
  /** The time at which a group with `from: "now"` got its first worker. */
  begunAtMs: number | undefined;
  /** True if an operator's `forget` may still take effect. The group then rightly runs its jobs again. */
  mayBeForgotten = false;
  readonly #world: World;
  readonly #name: string;
  readonly #graceMs: number;
  readonly #leaders: Leaders;
  readonly #last = new Map<string, Run>();
  /** The failed runs of each job, by its id. */
  readonly #failures = new Map<string, Run[]>();
  readonly #keys = new Map<string | undefined, KeyState>();
  readonly #begun = new Set<Offered>();

  constructor(world: World, name: string, leaders: Leaders, graceMs = 0) {
    this.#leaders = leaders;
    this.#graceMs = graceMs;
    this.#world = world;
    this.#name = name;
  }

  get hasRun(): boolean {
    return this.#last.size > 0;
  }

  #stateOf(key: string | undefined): KeyState {
    const fresh = () => ({ waiting: new Set(), open: new Set(), doneAtMs: 0, last: undefined, begun: new Map() });
    if (!this.#keys.has(key)) this.#keys.set(key, fresh() as KeyState);
    return this.#keys.get(key)!;
  }

  /** Records that an event is stored in the group's topic, so that the group must run it. */
  expect(offered: Offered): void {
    if (!this.#begun.has(offered)) this.#stateOf(offered.key).waiting.add(offered);
  }

  begin(worker: Worker, id: string, key: string | undefined, offered: Offered | undefined): Run {
    this.#leaders.sample();
    const isRepeat = this.done.has(id) || this.#last.get(id)?.outcome === "running";
    const run: Run = {
      id,
      key,
      worker,
      number: worker.runs++,
      isRepeat,
      fromMs: this.#world.nowMs,
      outcome: "running",
    };
    const state = this.#stateOf(key);
    this.#judgeRepeat(run, this.#last.get(id));
    if (key !== undefined) this.#judgeOrder(run, state, offered);
    if (offered !== undefined) {
      state.waiting.delete(offered);
      this.#begun.add(offered);
    }
    if (++worker.running >= worker.parallel) worker.fullAtMs = Number.POSITIVE_INFINITY;
    if (worker.running > worker.parallel)
      this.#world.find("prefetch/over-parallel", `${worker.node.name} runs ${worker.running} jobs of ${this.#name}`);
    if (!this.done.has(id)) state.open.add(id);
    state.last = run;
    this.#last.set(id, run);
    return run;
  }

  end(run: Run, outcome: "done" | "failed"): void {
    const { id, key, worker } = run;
    const { nowMs } = this.#world;
    const state = this.#stateOf(key);
    run.outcome = outcome;
    run.toMs = nowMs;
    worker.running--;
    worker.fullAtMs = Math.min(worker.fullAtMs, nowMs);
    if (outcome === "failed") return void this.#failures.set(id, [...(this.#failures.get(id) ?? []), run]);
    this.done.add(id);
    state.open.delete(id);
    state.doneAtMs = nowMs;
  }

  /** A damaged event arrives after its repair, which may be later than the writer's next events. */
  #isDamaged({ serial }: Offered): boolean {
    return this.#world.casualtiesOf(TOPICS.events).damaged.has(serial);
  }

  #judgeRepeat(run: Run, before: Run | undefined): void {
    if (before === undefined || before.outcome === "failed" || this.mayBeForgotten) return;
    if (!this.#world.cases.violates(JOB_ONCE, this.#caseOf(before), true)) return;
    const where = `runs at ${run.worker.node.name}, and is ${before.outcome} at ${before.worker.node.name}`;
    this.#world.find("repeats/ran-twice", `${short(run.id)} of ${this.#name} ${where} since ${before.fromMs}`);
  }

  /** Counts the finished jobs that have not run again. Call this when the group's work is over. */
  countFinished(): void {
    for (const run of this.mayBeForgotten ? [] : this.#last.values())
      if (run.outcome === "done") this.#world.cases.violates(JOB_ONCE, this.#caseOf(run), false);
  }

  #judgeOrder(run: Run, { last, begun }: KeyState, offered: Offered | undefined): void {
    const world = this.#world;
    if (this.mayBeForgotten) return;
    const what = `${short(run.id)} of ${this.#name} with the key ${run.key}`;
    if (last !== undefined && last.id !== run.id) {
      const { life, hasLeft } = last.worker.node;
      const overlaps = last.outcome === "running" && life.isAlive && !hasLeft;
      if (world.cases.violates(ONE_JOB_OF_KEY, this.#caseOf(last), overlaps))
        world.find("order/overlapped", `${what} runs beside ${short(last.id)}`);
    }
    if (offered === undefined || this.#begun.has(offered)) return;
    // The serial numbers do not tell the order, because an `append` can pass an event that waits in a stream.
    // But after a failed write, a new incarnation uses the numbers again, although a keeper may have the failed events.
    const [, incarnation = "", number] = run.id.split("/");
    const event = { incarnation, n: Number(number), serial: offered.serial };
    const latest = begun.get(offered.writer) ?? event;
    const isLate = latest.n > event.n && (latest.incarnation === incarnation || latest.serial > event.serial);
    if (!isLate) begun.set(offered.writer, event);
    if (world.cases.violates(JOB_ORDER, { world, offered, begunAgainMs: this.#begunAgainMs() }, isLate))
      world.find("order/overtook", `${what} begins after a later one`);
  }

  #begunAgainMs(): number {
    const { begunAtMs } = this;
    if (begunAtMs === undefined || this.#world.keepers.length === 1) return 0;
    return Math.max(0, ...this.#world.faultsUntilSpread(begunAtMs, begunAtMs).map(({ toMs }) => toMs + REJOIN_MS));
  }

  #caseOf({ id, worker, number, isRepeat, fromMs, toMs = this.#world.nowMs, outcome }: Run): JobCase {
    const world = this.#world;
    const { node, sinceMs, closedAtMs = Number.POSITIVE_INFINITY } = worker;
    const faults = world.faultsUntilSpread(fromMs, toMs, node);
    const recoveredMs = Math.max(toMs, ...faults.map((fault) => fault.toMs)) + REJOIN_MS;
    const hasWorked = (other: Worker) =>
      other.sinceMs <= recoveredMs && (other.closedAtMs ?? other.endedAtMs ?? fromMs) >= fromMs;
    return {
      ...{ node, fromMs, toMs, faults, isRepeat },
      hasOtherWorker: [...this.workers].some((other) => other !== worker && hasWorked(other)),
      hasOtherLeader: this.#leaders.countBetween(fromMs, recoveredMs) > 1,
      isBeyondReport: worker.runs - number > WORK_LIMITS.finished,
      faultsOfFailures: (this.#failures.get(id) ?? []).flatMap((run) => world.faultsUntilSpread(run.fromMs, run.toMs!)),
      isRunning: outcome === "running",
      hasLeft: faults.some(
        ({ kind, machine, toMs }) =>
          closedAtMs < toMs + REJOIN_MS || (kind === "stopped" && machine === node.name && toMs > fromMs),
      ),
      mayBeUnknown: world.faultsUntilSpread(sinceMs, sinceMs, node).some((fault) => faults.includes(fault)),
    };
  }

  /**
   * Reports events that wait needlessly: a worker has spare capacity, and no other event with the same key is being
   * processed. Call this periodically.
   */
  judgeWaiting(): void {
    const world = this.#world;
    const sinceMs = world.nowMs - FREE_KEY_MS;
    const hasRoom = (worker: Worker) =>
      !worker.isClosing && worker.node.life.isAlive && Math.max(worker.sinceMs, worker.fullAtMs) < sinceMs;
    // Look for needlessly waiting events only if a worker has spare capacity and there was no recent fault. After a
    // fault, a new leader may wait `graceMs` for the previous leader's workers. The time without faults must therefore
    // begin `graceMs` before `sinceMs`.
    const isDisturbed = ({ node }: Worker) => world.faultsSince(sinceMs - this.#graceMs, node).length > 0;
    if (this.mayBeForgotten || [...this.workers].some(isDisturbed) || ![...this.workers].some(hasRoom)) return;
    // Do not report waiting events while the group is working through a backlog of events without a key. The leader may
    // then have sent a worker as many jobs as the worker can take. While these jobs are in transit, the worker wrongly
    // seems to have spare capacity.
    const keyless = this.#stateOf(undefined);
    if (keyless.waiting.size > 0 && keyless.doneAtMs >= sinceMs) return;
    for (const [key, { waiting, open, doneAtMs }] of this.#keys) {
      const first = [...waiting].find((offered) => offered.serial >= this.firstSerial && !this.#isDamaged(offered));
      const isFree = key === undefined || (open.size === 0 && doneAtMs < sinceMs);
      const isOld = first?.storedAtMs !== undefined && first.storedAtMs < sinceMs;
      if (isFree && isOld && world.faultsSince(sinceMs, first.writer).length === 0)
        this.#world.find("blocking/free-key-waits", `${first.serial} with the key ${key} waits in ${this.#name}`);
    }
  }
}

/**
 * Shortens the node id in an event's id to one byte. Nothing is lost, because the id of a virtual node repeats that
 * byte.
 */
export const short = (id: string): string => id.replace(/^\w+(\w\w\/)/, "$1");
