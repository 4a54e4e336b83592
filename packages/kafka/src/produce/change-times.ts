/**
 * Keeps the values of a key in the order of their records while this node's clock is behind. In a compacted topic, the
 * value with the latest time wins. After the clock was set back, a new value would lose against the value that it
 * should replace. Until the clock has caught up, new records therefore get the time of the last record.
 *
 * `Produce` owns the instance, which holds one number for each open ledger of a compacted topic.
 */
import type { BrokerHost } from "../call.js";
import type { Ledger } from "../ledger/ledger.js";
import type { ServedTopic } from "../topics/served-topic.js";

/** A clock that is corrected by less than this is not worth a warning. */
const WARN_FROM_MS = 60_000;

export class ChangeTimes {
  readonly #host: BrokerHost;
  /** The time of each topic's last batch, which the ledger may not have seen yet. */
  readonly #latestMs = new WeakMap<Ledger, number>();

  constructor(host: BrokerHost) {
    this.#host = host;
  }

  /** Returns the time for the changes of the next batch, or undefined if the clock's time will do. */
  next({ name, ledger, isCompacted }: ServedTopic): number | undefined {
    if (!isCompacted) return undefined;
    const nowMs = Math.floor(this.#host.clock.wallMs());
    const storedMs = ledger.producers.latestChangeMs;
    const givenMs = this.#latestMs.get(ledger) ?? 0;
    // Between equal times, the later event wins only within one incarnation. A stored record may be from another one.
    const timeMs = storedMs > Math.max(nowMs, givenMs) ? storedMs + 1 : Math.max(nowMs, givenMs);
    this.#latestMs.set(ledger, timeMs);
    if (timeMs - nowMs > WARN_FROM_MS)
      this.#host.warn(
        `this machine's clock is behind the last record of ${name}. New values get that record's time, so they can win against newer values from other nodes. Check the clock.`,
      );
    return timeMs > nowMs ? timeMs : undefined;
  }
}
