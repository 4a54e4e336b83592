/** Counts the delayed jobs of a group by their due times, so that any keeper can tell how many are due by now. */

/** A record has at most this many periods. Beyond that, the periods become longer. */
export const MAX_PERIODS = 48;
const SHORTEST_PERIOD_MS = 1_000;

/** The figures that a group's record holds about its delayed jobs. No decision about a job depends on them. */
export interface DelayTally {
  /** This number grows with each change, so the tally with the higher number is the newer tally. */
  readonly changes: number;
  /** The number of jobs that the leader has released and that have not ended yet. */
  readonly released: number;
  /** The number of jobs that the keepers have deleted before they could run. */
  readonly lost: number;
  /** The earliest due time of the released jobs, and that of the other jobs. Each is 0 if there is no such job. */
  readonly releasedSinceMs: number;
  readonly nextMs: number;
  /** Each period counts jobs that are not released yet, and that are due by its end. */
  readonly periods: readonly (readonly [endMs: number, count: number])[];
}

export const EMPTY_TALLY: DelayTally = { changes: 0, released: 0, lost: 0, releasedSinceMs: 0, nextMs: 0, periods: [] };

export const unfinishedIn = ({ released, periods }: DelayTally): number =>
  periods.reduce((sum, [, count]) => sum + count, released);

/**
 * Divides the unfinished jobs into those that are `due` and those that are still `delayed`. The jobs of the current
 * period count as delayed, except for the first job if it is due.
 */
export function delayCountsAt(tally: DelayTally = EMPTY_TALLY, nowMs: number) {
  const { released, releasedSinceMs, nextMs, periods } = tally;
  const isNextDue = periods.length > 0 && nextMs <= nowMs;
  const passed = periods.reduce((sum, [endMs, count]) => (endMs <= nowMs ? sum + count : sum), 0);
  const due = released + Math.max(passed, Number(isNextDue));
  const dueSinceMs = due === 0 ? undefined : Math.min(releasedSinceMs || nowMs, nextMs || nowMs, nowMs);
  return { delayed: unfinishedIn(tally) - due, due, dueSinceMs };
}

export class DueCounts {
  #periodMs = SHORTEST_PERIOD_MS;
  #counts = new Map<number, number>();

  add(dueMs: number, count: number): void {
    const endMs = this.#endOf(dueMs);
    const sum = (this.#counts.get(endMs) ?? 0) + count;
    if (sum > 0) this.#counts.set(endMs, sum);
    else this.#counts.delete(endMs);
    if (this.#counts.size <= MAX_PERIODS) return;
    const shorter = this.#counts;
    this.#periodMs *= 2;
    this.#counts = new Map();
    for (const period of shorter) this.add(...period);
  }

  /** Returns the periods. Those that end before `nextMs` are dropped, because another leader has run their jobs. */
  from(nextMs: number): DelayTally["periods"] {
    for (const endMs of this.#counts.keys()) if (endMs < nextMs) this.#counts.delete(endMs);
    return [...this.#counts];
  }

  #endOf(dueMs: number): number {
    return Math.ceil(dueMs / this.#periodMs) * this.#periodMs;
  }
}
