/**
 * Watches the jobs of one group while they run. It checks that no job is repeated without cause, that the events of a
 * key run in order, and that no event waits needlessly.
 */
import type { VirtualNode } from "@meshwork/events/testing";
import { RECOVERY_MS } from "./history.js";
import { isKeeper, TOPICS, type World } from "./world.js";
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
}

export interface Run {
  readonly id: string;
  readonly key: string | undefined;
  readonly worker: Worker;
  readonly fromMs: number;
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
  readonly begun: Map<VirtualNode, Offered>;
}

export class GroupJudge {
  readonly workers = new Set<Worker>();
  readonly done = new Set<string>();
  /**
   * The serial number of the first event that the group must process. For a group with `from: "now"`, it is Infinity
   * until the group's first worker has reached a keeper.
   */
  firstSerial = 0;
  readonly #world: World;
  readonly #name: string;
  readonly #graceMs: number;
  readonly #last = new Map<string, Run>();
  readonly #keys = new Map<string | undefined, KeyState>();
  readonly #begun = new Set<Offered>();

  constructor(world: World, name: string, graceMs = 0) {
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
    const run: Run = { id, key, worker, fromMs: this.#world.nowMs, outcome: "running" };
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
    worker.running--;
    worker.fullAtMs = Math.min(worker.fullAtMs, nowMs);
    if (outcome === "failed") return;
    this.done.add(id);
    state.open.delete(id);
    state.doneAtMs = nowMs;
  }

  /** A damaged event arrives after its repair, which may be later than the writer's next events. */
  #isDamaged({ serial }: Offered): boolean {
    return this.#world.casualtiesOf(TOPICS.events).damaged.has(serial);
  }

  #judgeRepeat(run: Run, before: Run | undefined): void {
    if (before === undefined || before.outcome === "failed" || this.#mayBeRepeated(before)) return;
    const where = `runs at ${run.worker.node.name}, and is ${before.outcome} at ${before.worker.node.name}`;
    this.#world.find("repeats/ran-twice", `${short(run.id)} of ${this.#name} ${where} since ${before.fromMs}`);
  }

  #judgeOrder(run: Run, { last, begun }: KeyState, offered: Offered | undefined): void {
    const world = this.#world;
    const what = `${short(run.id)} of ${this.#name} with the key ${run.key}`;
    if (last?.outcome === "running" && last.id !== run.id && !this.#mayBeRepeated(last))
      world.find("order/overlapped", `${what} runs beside ${short(last.id)}`);
    if (offered === undefined || this.#begun.has(offered) || this.#isDamaged(offered)) return;
    const later = begun.get(offered.writer);
    if (later === undefined || later.serial < offered.serial) begun.set(offered.writer, offered);
    else if (world.history.isCalmSince(offered.atMs)) world.find("order/overtook", `${what} begins after a later one`);
  }

  /**
   * Whether a fault since the start of this job allows the group to run the job again. A repeat is allowed if the fault
   * may have kept the leader from learning the job's result. The group must normally survive any single one of these
   * faults without a repeat:
   *
   * - A keeper starts, stops or crashes.
   * - A connection breaks.
   * - The worker stops gracefully.
   */
  #mayBeRepeated({ worker, fromMs, outcome }: Run): boolean {
    const { node, sinceMs, isClosing } = worker;
    // A job may run again if its node ended before the job did. That can happen even in a graceful stop, which waits
    // for jobs only for a limited time.
    if (outcome === "running" && (node.hasLeft || !node.life.isAlive)) return true;
    const relevant = this.#world.history.since(fromMs).filter(({ machine, kind }) => {
      return (
        machine === undefined || isKeeper(machine) || (machine === node.name && kind !== "off" && kind !== "computing")
      );
    });
    const isLeaving = isClosing || node.isClosing;
    const [only, ...more] = relevant;
    if (only === undefined) return false;
    if (more.length > 0) return true;
    if (only.kind === "disconnected") return isLeaving;
    if (only.machine === node.name) return only.kind !== "stopped" || node.drainMs < 1_000 || isKeeper(node.name);
    return !["off", "crashed", "stopped"].includes(only.kind) || isLeaving || sinceMs + RECOVERY_MS > only.fromMs;
  }

  /**
   * Reports events that wait needlessly: a worker has spare capacity, and no other event with the same key is being
   * processed. Call this periodically.
   */
  judgeWaiting(): void {
    const { history, nowMs } = this.#world;
    const sinceMs = nowMs - FREE_KEY_MS;
    const hasRoom = (worker: Worker) =>
      !worker.isClosing && worker.node.life.isAlive && Math.max(worker.sinceMs, worker.fullAtMs) < sinceMs;
    // Look for needlessly waiting events only if a worker has spare capacity and there was no recent fault. After a
    // fault, a new leader may wait `graceMs` for the previous leader's workers. The time without faults must therefore
    // begin `graceMs` before `sinceMs`.
    if (!history.isCalmSince(sinceMs - this.#graceMs) || ![...this.workers].some(hasRoom)) return;
    // Do not report waiting events while the group is working through a backlog of events without a key. The leader may
    // then have sent a worker as many jobs as the worker can take. While these jobs are in transit, the worker wrongly
    // seems to have spare capacity.
    const keyless = this.#stateOf(undefined);
    if (keyless.waiting.size > 0 && keyless.doneAtMs >= sinceMs) return;
    for (const [key, { waiting, open, doneAtMs }] of this.#keys) {
      const first = [...waiting].find((offered) => offered.serial >= this.firstSerial && !this.#isDamaged(offered));
      const isFree = key === undefined || (open.size === 0 && doneAtMs < sinceMs);
      if (isFree && first?.storedAtMs !== undefined && first.storedAtMs < sinceMs)
        this.#world.find("blocking/free-key-waits", `${first.serial} with the key ${key} waits in ${this.#name}`);
    }
  }
}

/**
 * Shortens the node id in an event's id to one byte. Nothing is lost, because the id of a virtual node repeats that
 * byte.
 */
export const short = (id: string): string => id.replace(/^\w+(\w\w\/)/, "$1");
