/**
 * Lists the workers that a leader knows, and decides when a disconnected worker is gone for good. The list is part of
 * the group's record, because the next leader must wait for every worker that may be running jobs.
 *
 * A `GroupLeader` owns the list, and removes a worker when it is gone.
 */
import { WORK_LIMITS } from "@meshwork/protocol";
import type { HostClock } from "../host.js";
import type { WorkerRef } from "../state/record-format.js";
import type { GroupSource } from "./source.js";

/** A new leader waits this long for the previous leader's workers to rejoin. */
const AWAITED_MS = 10_000;
/**
 * A worker that has been disconnected for this long is considered gone. Usually the directory reports its node as dead
 * earlier.
 */
const LOST_MS = 30_000;
/** The leader asks other members about a worker that has not rejoined after `firstMs`, and then ever less often. */
const ASKING = { firstMs: 2_000, maxMs: 10_000 } as const;

/** The state of a disconnected worker, which may still be running jobs. */
interface Absence {
  readonly sinceMs: number;
  /** The worker is considered gone once it has been disconnected for this long, even if its node is alive. */
  readonly limitMs: number;
  /** Until this time, the worker may still start prefetched jobs, so no other worker may get them. */
  readonly startsUntilMs?: number | undefined;
  /** The last time at which the directory did not list the worker's node. */
  unlistedAtMs?: number;
  askAtMs?: number;
  /** Whether another member has confirmed that the worker has ended. */
  hasEnded?: boolean;
}

export class WorkerList {
  readonly byName = new Map<string, WorkerRef>();
  readonly #absences = new Map<string, Absence>();
  readonly #clock: HostClock;
  readonly #source: Pick<GroupSource, "fateOf">;

  constructor(clock: HostClock, source: Pick<GroupSource, "fateOf">) {
    this.#clock = clock;
    this.#source = source;
  }

  /** Adds a worker of the previous leader, which is expected to rejoin. */
  inherit(worker: WorkerRef): void {
    this.byName.set(worker.name, worker);
    this.#absences.set(worker.name, { sinceMs: this.#clock.nowMs(), limitMs: AWAITED_MS });
  }

  /** Changes what the record says about a worker. Returns false if the record already says that. */
  update(worker: WorkerRef): boolean {
    const known = this.byName.get(worker.name);
    this.byName.set(worker.name, worker);
    return known === undefined || known.graceMs !== worker.graceMs || known.brokenAs !== worker.brokenAs;
  }

  connected(name: string): void {
    this.#absences.delete(name);
  }

  disconnected(name: string, startsUntilMs: number | undefined): void {
    this.#absences.set(name, { sinceMs: this.#clock.nowMs(), limitMs: LOST_MS, startsUntilMs });
  }

  delete(name: string): void {
    this.byName.delete(name);
    this.#absences.delete(name);
  }

  /** Returns the disconnected workers about which the leader should ask now, because it may have missed a goodbye. */
  toAskAbout(): WorkerRef[] {
    const nowMs = this.#clock.nowMs();
    const workers: WorkerRef[] = [];
    for (const [name, absence] of this.#absences) {
      const { sinceMs, askAtMs = sinceMs + ASKING.firstMs } = absence;
      if (nowMs < askAtMs) continue;
      absence.askAtMs = nowMs + Math.min(ASKING.maxMs, (nowMs - sinceMs) / 4);
      if (workers.push(this.byName.get(name)!) === WORK_LIMITS.absent) break;
    }
    return workers;
  }

  markEnded(name: string): void {
    const absence = this.#absences.get(name);
    if (absence !== undefined) absence.hasEnded = true;
  }

  /** Returns the names of the disconnected workers for which the group need not wait any longer. */
  gone(): string[] {
    const nowMs = this.#clock.nowMs();
    return [...this.#absences].flatMap(([name, absence]) => {
      const worker = this.byName.get(name)!;
      const fate = absence.hasEnded ? "ended" : this.#source.fateOf(worker);
      if (fate !== "alive") absence.unlistedAtMs = nowMs;
      const { sinceMs, limitMs, unlistedAtMs = sinceMs, startsUntilMs = sinceMs } = absence;
      // During its grace period (`graceMs`), a disconnected worker keeps its jobs even if its node is declared dead.
      // This protects a worker whose process is blocked but has not crashed. The grace period stops applying once the
      // directory has listed the worker's node as alive for `LOST_MS`, because a healthy worker would have reconnected
      // by then.
      const graceMs = nowMs - unlistedAtMs < LOST_MS ? (worker.graceMs ?? 0) : 0;
      const waitMs = Math.max(fate === "departed" ? 0 : limitMs, graceMs, startsUntilMs - sinceMs);
      return fate === "ended" || nowMs - sinceMs >= waitMs ? name : [];
    });
  }
}
