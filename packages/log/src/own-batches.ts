/**
 * Numbers the events that this node appends, and signs them in batches. It chooses the incarnation, so that no event id
 * is used twice.
 *
 * 1. A batch continues the numbers of the previous batch of its incarnation.
 * 2. No event gets a number while earlier numbers are being written.
 *
 * Each `Log` owns one instance.
 */
import { invariant } from "@meshwork/base";
import { isLabelled, likelyKeyOf } from "@meshwork/protocol";
import {
  BATCH_BYTES,
  type Batch,
  type BatchHead,
  countIn,
  encodeBatch,
  NO_HASH,
  type PackedEvents,
  signAgain,
  sizeIn,
  writerOf,
} from "./batches/batch.js";
import type { LogOptions } from "./open-log.js";
import type { End, Position } from "./positions/position.js";
import { MAX_NUMBER } from "./positions/position-text.js";

/**
 * The maximum number of keys in one batch. A reader with a key filter gets whole batches, because a signature covers a
 * whole batch. A write with many keys is therefore split into small batches, so that the reader gets fewer unwanted
 * events.
 */
const MAX_KEYS = 12;

type Events = Uint8Array | PackedEvents;

/** This process's incarnation, with the number of its last stored event and the hash of its last stored batch. */
type Run = Pick<BatchHead, "incarnation" | "origin" | "last" | "hash">;

export class OwnBatches {
  readonly #options: Required<LogOptions>;
  /** The prefix of this node's id that identifies it as a writer in positions. */
  readonly #writer: string;
  readonly #seen: Position;
  /**
   * The last number that this process has assigned to an event. That event can reach keepers before it is on the local
   * disk.
   */
  #writtenLast = 0;
  #run: Run | undefined;
  /**
   * For each branch of this node's log, the last event that a keeper has. If this node has lost its disk, it continues
   * numbering after these events.
   */
  #keptEnds: readonly End[] = [];

  constructor(options: Required<LogOptions>, seen: Position) {
    this.#options = options;
    this.#writer = writerOf(options.id);
    this.#seen = seen;
  }

  /** Returns the batches of these events. Call `stored` or `failed` before the next call. */
  next(events: Events[]): Batch[] {
    const { topic, id, sign, now, randomIncarnation } = this.#options;
    this.#run ??= this.#newRun(randomIncarnation());
    const { incarnation, origin } = this.#run;
    let { last, hash: before } = this.#run;
    invariant(before === NO_HASH || last === this.#writtenLast, "a batch continues the numbers of the previous one");
    this.#writtenLast = last + events.reduce((sum, each) => sum + countIn(each), 0);
    const timeMs = Math.min(Math.max(0, Math.floor(now())), MAX_NUMBER);
    return groupsOf(events).map((group) => {
      const batch = encodeBatch(
        topic,
        { id, incarnation, origin, first: last + 1, timeMs, before, events: group },
        sign,
      );
      last = batch.last;
      before = batch.hash;
      return batch;
    });
  }

  /** Records the last batch of a successful write. */
  stored({ incarnation, origin, last, hash }: Batch): void {
    // Do not update `#run` if the log has abandoned this incarnation during the write. That happens when
    // `leaveCopiedIncarnation` detects a clone of this process.
    if (this.#run?.incarnation !== incarnation) return;
    invariant(last === this.#writtenLast, "no event gets a number while earlier numbers are being written");
    this.#run = { incarnation, origin, last, hash };
  }

  /**
   * Begins a new incarnation with the next event. Although a write has failed, keepers may already have its events, so
   * their ids must not be reused.
   */
  failed(): void {
    this.#run = undefined;
  }

  /** Returns the batch with a new signature if this node wrote it, and the unchanged batch otherwise. */
  signedAgain(batch: Batch): Batch {
    const { topic, id, sign } = this.#options;
    return batch.id === id ? signAgain(topic, batch, sign) : batch;
  }

  /**
   * Detects whether this machine was cloned or rolled back together with its memory, so that two processes use the same
   * event ids. `kept` holds the events of this node that a keeper has. If the keeper has more events of the current
   * incarnation than this process has written, another process must have written them. The method then returns true,
   * and the next write begins a new incarnation.
   */
  leaveCopiedIncarnation(kept: Position): boolean {
    const run = this.#run;
    const ends = kept.endsOf(this.#writer);
    if (
      run === undefined ||
      !ends.some(({ incarnation, n }) => incarnation === run.incarnation && n > this.#writtenLast)
    )
      return false;
    this.#run = undefined;
    return true;
  }

  /**
   * Makes the event numbers continue after the last event that a keeper has from this node. Otherwise the node would
   * begin a new branch each time it restarts with an empty disk. Call this before the first append. `kept` holds the
   * events of this node that the keeper has.
   */
  goOnAfter(kept: Position): void {
    const writer = this.#writer;
    this.#keptEnds = kept.endsOf(writer).filter(({ n }) => n < MAX_NUMBER / 2);
    for (const { incarnation } of this.#keptEnds) this.#seen.incarnations.adopt(kept.incarnations, writer, incarnation);
  }

  /**
   * Begins an incarnation. Its event numbers continue after this node's highest event number, whether that number is in
   * this log or was reported by a keeper.
   */
  #newRun(incarnation: string): Run {
    const ends = [...this.#seen.endsOf(this.#writer), ...this.#keptEnds];
    const end = ends.reduce<{ incarnation: string | undefined; n: number }>((a, b) => (b.n > a.n ? b : a), {
      incarnation: undefined,
      n: 0,
    });
    return { incarnation, origin: { from: end.n + 1, previous: end.incarnation }, last: end.n, hash: NO_HASH };
  }
}

/**
 * Splits events into groups of consecutive events, one group for each batch.
 *
 * A group has at most `MAX_KEYS` keys. All events without a key together count as one key. Events that are passed as
 * `PackedEvents` never have a key.
 *
 * A group is also limited to `BATCH_BYTES`, which is about how much data a network stream sends ahead of its reader.
 * The whole next batch can therefore arrive while the reader processes the current batch.
 */
function groupsOf(events: readonly Events[]): readonly (readonly Events[])[] {
  const hasLabels =
    events.length > MAX_KEYS && events.some((event) => event instanceof Uint8Array && isLabelled(event));
  const groups: Events[][] = [];
  let keys = new Set<string | undefined>();
  let bytes = Number.POSITIVE_INFINITY;
  for (const event of events) {
    const key = hasLabels && event instanceof Uint8Array ? likelyKeyOf(event) : undefined;
    bytes += sizeIn(event);
    const isFull = bytes > BATCH_BYTES || (hasLabels && keys.add(key).size > MAX_KEYS);
    if (isFull) {
      groups.push([]);
      keys = new Set([key]);
      bytes = sizeIn(event);
    }
    groups.at(-1)!.push(event);
  }
  return groups;
}
