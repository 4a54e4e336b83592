/**
 * Keeps the values of a key in the order of their records after this node's clock was set back. In a compacted topic,
 * the value with the latest time wins, so a new value would lose against the value that it should replace.
 *
 * 1. If the clock is only a little behind the last record, all new records get the time of that record.
 * 2. If it is far behind, the port reads the log for the keys whose values lie in the future. Only these keys get later
 *    times, as in a table. Otherwise one record from a wrong clock would hide the values of other nodes for all keys.
 * 3. If the port cannot know all these keys, rule 1 applies.
 *
 * `Produce` owns the instance, which holds one entry for each open ledger of a compacted topic.
 */
import { MeshError } from "@meshwork/base";
import { endOfEventAt, HEAD_BYTES, LENGTH_BYTES, Position } from "@meshwork/log";
import { MAX_TIME_MS } from "@meshwork/protocol";
import type { BrokerHost } from "../call.js";
import type { Ledger } from "../ledger/ledger.js";
import { CLOCK_SLACK_MS, FutureKeys } from "../records/future-keys.js";
import { StoredEvent } from "../records/stored-event.js";
import type { ServedTopic } from "../topics/served-topic.js";

/** The times for the changes of one batch. */
export interface BatchTimes {
  readonly changedAtMs: number;
  readonly futureKeys: FutureKeys | undefined;
  /** Call this when the batch is stored or has failed. */
  release(): void;
}

interface TopicTimes {
  /** The time and the incarnation of the last batch, which the ledger may not have seen yet. */
  timeMs: number;
  incarnation: string | undefined;
  /** This field is set while the clock is far behind, once the log has been read. */
  futureKeys: FutureKeys | undefined;
  /** The number of batches that have got their times and are not in the log yet. */
  unwritten: number;
  onWritten?: () => void;
  reading?: Promise<void> | undefined;
}

export class ChangeTimes {
  readonly #host: BrokerHost;
  readonly #topics = new WeakMap<Ledger, TopicTimes>();

  constructor(host: BrokerHost) {
    this.#host = host;
  }

  /**
   * Returns the times for the next batch of a compacted topic. The log's own time will not do, because the clock may be
   * set back while the batch waits for the disk. If the result is a promise, the caller must pass its earlier batches
   * to the log, await the promise, and ask again.
   */
  next(served: ServedTopic): BatchTimes | Promise<void> {
    const { name, ledger } = served;
    const times = this.#topics.get(ledger) ?? {
      timeMs: 0,
      incarnation: undefined,
      futureKeys: undefined,
      unwritten: 0,
    };
    this.#topics.set(ledger, times);
    if (times.reading !== undefined) return times.reading;
    const nowMs = Math.floor(this.#host.clock.wallMs());
    const { incarnation, producers } = ledger;
    // Between equal times, the later event wins only within one incarnation. A restart or a failed write begins another.
    const stepMs = incarnation !== undefined && incarnation === times.incarnation ? 0 : 1;
    const latestMs = Math.max(times.timeMs, (times.futureKeys?.givenMs ?? 0) + 1, producers.latestChangeMs + stepMs);
    const isFarBehind = latestMs - nowMs > CLOCK_SLACK_MS;
    if (!isFarBehind) times.futureKeys = undefined;
    const futureKeys = times.futureKeys?.isComplete ? times.futureKeys : undefined;
    const isSetBackAgain = futureKeys !== undefined && times.timeMs - nowMs > CLOCK_SLACK_MS;
    if (isFarBehind && (times.futureKeys === undefined || isSetBackAgain)) {
      times.reading = this.#findFutureKeys(served, times).finally(() => (times.reading = undefined));
      return times.reading;
    }
    if (isFarBehind)
      this.#host.problems.raise(
        "kafka-clock-behind",
        name,
        `this machine's clock is behind a record of ${name}. New values of ${futureKeys ? "that record's key" : "all keys"} get that record's time, so they can win against newer values from other nodes. Check the clock.`,
        { lasts: () => !ledger.isClosed && latestMs - this.#host.clock.wallMs() > CLOCK_SLACK_MS },
      );
    times.timeMs = Math.max(nowMs, futureKeys ? times.timeMs + stepMs : latestMs);
    times.incarnation = incarnation;
    times.unwritten++;
    return { changedAtMs: times.timeMs, futureKeys, release: () => --times.unwritten === 0 && times.onWritten?.() };
  }

  async #findFutureKeys({ name, topic, ledger }: ServedTopic, times: TopicTimes): Promise<void> {
    if (times.unwritten > 0) await new Promise<void>((resolve) => (times.onWritten = resolve));
    const { log } = await topic.followed();
    const nowMs = Math.floor(this.#host.clock.wallMs());
    const [keys, event] = [new FutureKeys(), new StoredEvent()];
    for await (const batches of log.read(new Position(), { share: this.#host.events.shares.own })) {
      for (const batch of batches)
        for (let n = batch.first, at = HEAD_BYTES; n <= batch.last; n++) {
          const from = at + LENGTH_BYTES;
          at = endOfEventAt(batch.bytes, at);
          event.read(batch, from, at);
          if (event.keyAt >= 0 && event.changedAtMs >= nowMs && event.changedAtMs <= MAX_TIME_MS) keys.add(event);
        }
      if (ledger.isClosed || !keys.isComplete) break;
    }
    if (ledger.isClosed) throw new MeshError("MESH_E_CLOSED", `the ledger of ${name}`);
    // Other nodes may have values that this log has lost.
    if (log.lost.count > 0) keys.giveUp();
    times.futureKeys = keys;
    if (keys.isComplete) times.timeMs = nowMs;
  }
}
