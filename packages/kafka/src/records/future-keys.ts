/**
 * Holds the keys of a compacted topic whose values have a time in the future, and gives later times to their new values.
 * It stores hashes of the keys. A key that shares its hash with such a key gets a later time too.
 *
 * `ChangeTimes` owns the instance, and drops it when the clock has caught up. It holds at most `MAX_KEYS` keys.
 */
import { MAX_TIME_MS } from "@meshwork/protocol";
import { murmur2 } from "../wire/murmur2.js";
import type { StoredEvent } from "./stored-event.js";

/** A time that is ahead of the clock by less than this does not count as a time in the future. */
export const CLOCK_SLACK_MS = 60_000;
/** These keys take about 5 MiB. */
const MAX_KEYS = 100_000;

export class FutureKeys {
  /** False if some keys are missing. The instance is then of no use. */
  isComplete = true;
  /** The latest time that `next` has given to one of the keys. */
  givenMs = 0;
  readonly #timesMs = new Map<number, number>();

  add({ bytes, keyAt, keyEnd, changedAtMs }: StoredEvent): void {
    const hash = murmur2(bytes, keyAt, keyEnd);
    this.#timesMs.set(hash, Math.max(changedAtMs, this.#timesMs.get(hash) ?? 0));
    if (this.#timesMs.size > MAX_KEYS) this.giveUp();
  }

  giveUp(): void {
    this.isComplete = false;
    this.#timesMs.clear();
  }

  /** Returns the time for a new value of the event key between the offsets `from` and `end`. */
  next(bytes: Buffer, from: number, end: number, earliestMs: number): number {
    const hash = murmur2(bytes, from, end);
    const lastMs = this.#timesMs.get(hash);
    if (lastMs === undefined) return earliestMs;
    const timeMs = Math.min(Math.max(earliestMs, lastMs + 1), MAX_TIME_MS);
    this.#timesMs.set(hash, timeMs);
    this.givenMs = Math.max(this.givenMs, timeMs);
    return timeMs;
  }
}
