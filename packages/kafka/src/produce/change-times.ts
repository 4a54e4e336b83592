/**
 * Keeps the values of a key in the order of their records while this node's clock is behind. In a compacted topic, the
 * value with the latest time wins. After the clock was set back, a new value would lose against the value that it
 * should replace. Until the clock has caught up, new records therefore get the time of the last record.
 *
 * `Produce` owns the instance, which holds one entry for each open ledger of a compacted topic.
 */
import type { BrokerHost } from "../call.js";
import type { Ledger } from "../ledger/ledger.js";
import type { ServedTopic } from "../topics/served-topic.js";

/** A clock that is corrected by less than this is not worth a warning. */
const WARN_FROM_MS = 60_000;

export class ChangeTimes {
  readonly #host: BrokerHost;
  /** The time and the incarnation of each topic's last batch, which the ledger may not have seen yet. */
  readonly #latest = new WeakMap<Ledger, { readonly timeMs: number; readonly incarnation: string | undefined }>();

  constructor(host: BrokerHost) {
    this.#host = host;
  }

  /**
   * Returns the time for the changes of the next batch, or undefined if the topic is not compacted. The log's own time
   * will not do, because the clock may be set back while the batch waits for the disk.
   */
  next({ name, ledger, isCompacted }: ServedTopic): number | undefined {
    if (!isCompacted) return undefined;
    const nowMs = Math.floor(this.#host.clock.wallMs());
    const { incarnation, producers } = ledger;
    const latest = this.#latest.get(ledger);
    // Between equal times, the later event wins only within one incarnation. A restart or a failed write begins another.
    const stepMs = incarnation !== undefined && incarnation === latest?.incarnation ? 0 : 1;
    const timeMs = Math.max(nowMs, latest?.timeMs ?? 0, producers.latestChangeMs + stepMs);
    this.#latest.set(ledger, { timeMs, incarnation });
    if (timeMs - nowMs > WARN_FROM_MS)
      this.#host.warn(
        `this machine's clock is behind the last record of ${name}. New values get that record's time, so they can win against newer values from other nodes. Check the clock.`,
      );
    return timeMs;
  }
}
