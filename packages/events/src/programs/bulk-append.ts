/**
 * Appends many events to one topic in order, without a promise or a callback for each event. `appendAll` is built on it,
 * and so can be any other source of many events:
 *
 *     for (const { body, labels } of records) {
 *       bulk.add(body, labels);
 *       if (bulk.mustWait) await bulk.wait();
 *     }
 *     await bulk.end();
 *
 * 1. After a failure, exactly the first n events are stored, and the error reports n.
 * 2. A caller that obeys `mustWait` has at most one window of bytes waiting for the disk or for keepers.
 *
 * The caller owns the instance, and ends it with `end`.
 */
import { MeshError } from "@meshwork/base";
import { countIn, type EventName, EventPacker, type OwnEvents, type Series, sizeIn } from "@meshwork/log";
import { type EventLabels, encodeLabelled, isLabelled } from "@meshwork/protocol";
import type { Appending } from "@meshwork/replicator";
import type { Topic } from "../topics/topic.js";
import type { Topics } from "../topics/topics.js";
import { checkedSize } from "../values/arguments.js";

/**
 * The caller has to wait while a window of bytes is waiting for the disk or for keepers' confirmations. A larger window
 * is no faster. A leaf and a machine with little memory use the small window, which still holds two writes.
 */
const WINDOW_BYTES = 4 * 1024 * 1024;
const SMALL_WINDOW_BYTES = 2 * 1024 * 1024;
/** The pool `diskQueue` is smaller than this on a machine with less than 1 GiB of memory. */
const SMALL_QUEUE_BYTES = 32 * 1024 * 1024;
/** A turn ends with each full buffer, so that the disk is never idle. */
const TURN_BYTES = 64 * 1024;
/** With copies, each write also costs a push and a keeper's sync. Four buffers fill one chunk of a push. */
const PUSH_TURN_BYTES = 448 * 1024;
/** Comparing this many events with the stored ones takes a few milliseconds. */
const SKIPS_PER_TURN = 1_000;

/** Called when some of the events are on the local disk. `last` names the last of these `count` events. */
export type OnStored = (last: EventName, count: number) => void;

export class BulkAppend implements Series {
  /** The first error of the appends. Once it is set, the log writes no further event of this instance. */
  error: unknown;
  onFailed = (_error: unknown) => {};
  onStored: OnStored | undefined;
  readonly #topics: Topics;
  readonly #topic: Topic;
  readonly #copies: Pick<Appending, "copies" | "timeoutMs">;
  readonly #windowBytes: number;
  readonly #packer = new EventPacker((events) => this.#send(events));
  #waitingBytes = 0;
  #stored = 0;
  /**
   * Once the window has been full, the caller lets the event loop run after each turn, so that the next
   * write and the next push can begin. A list that fits into the window is still taken in one piece.
   */
  #takesTurns = false;
  #turnBytes = 0;
  #isTurnOver = false;
  #changed = () => {};

  constructor(topics: Topics, topic: Topic, { copies, timeoutMs }: Pick<Appending, "copies" | "timeoutMs">) {
    this.#topics = topics;
    this.#topic = topic;
    const { leaf, shares } = topics.host;
    const isSmall = leaf !== undefined || shares.pool("diskQueue").limits.total < SMALL_QUEUE_BYTES;
    this.#windowBytes = isSmall ? SMALL_WINDOW_BYTES : WINDOW_BYTES;
    this.#copies = { copies, timeoutMs };
  }

  /**
   * Adds an event, whose labels must be valid. The body is copied, so the caller may reuse its memory. Throws if the
   * event is too large.
   */
  add(body: string | Uint8Array, labels?: EventLabels): void {
    // In a topic that may hold meshwork's own records, `ProgramEvents` has to flag each event with labels.
    const needsFlag =
      this.#topic.mayBeCompanion && (labels !== undefined || (typeof body !== "string" && isLabelled(body)));
    if (!needsFlag && this.#packer.add(body, labels)) return;
    // Check the size here. If the log refused the event, it would also drop the earlier events that still wait for the
    // disk.
    const event = checkedSize(encodeLabelled(checkedSize(Buffer.from(body)), labels ?? {}));
    this.flush();
    this.#send(event);
  }

  /** Like `add`, for an event whose only label is a key for which `isPlainKey` holds. */
  addKeyed(body: Uint8Array, key: string): void {
    if (this.#topic.mayBeCompanion || !this.#packer.addKeyed(body, key)) this.add(body, { key });
  }

  /** Counts an event that an earlier call has stored. A long run of such events lets the event loop run in between. */
  skip(): void {
    this.#isTurnOver = ++this.#stored % SKIPS_PER_TURN === 0;
  }

  /** Passes the events that have been added so far to the log. */
  flush(): void {
    this.#packer.flush();
  }

  #send(events: OwnEvents): void {
    if (this.error !== undefined) return;
    const [count, bytes] = [countIn(events), sizeIn(events)];
    this.#waitingBytes += bytes;
    this.#turnBytes += bytes;
    this.#isTurnOver = this.#takesTurns && this.#turnBytes >= (this.#copies.copies ? PUSH_TURN_BYTES : TURN_BYTES);
    this.#topics.programs.append(this.#topic, events, this.#how(count), this.#doneWith(count, bytes));
  }

  #how(count: number): Appending {
    const { copies, timeoutMs } = this.#copies;
    // Push events to keepers only after they are stored locally. An error reports how many events were stored, and that
    // number would be wrong if a keeper had further events.
    const hooks = { staysUntilStored: true, onStored: (last: EventName) => this.onStored?.(last, count) };
    return { copies, timeoutMs, renewsTimeout: true, series: this, hooks };
  }

  /** Returns the callback of an append. It must not refer to the events, which would then stay in memory. */
  #doneWith(count: number, bytes: number) {
    return (error: unknown, _: string, n: number): void => {
      this.#waitingBytes -= bytes;
      // `n` is the number of the last appended event. If it is positive, the events are on this node's disk. Count them
      // as stored even if the wait for the keepers' confirmations has timed out, because they will still reach the
      // keepers.
      if (n > 0) this.#stored += count;
      if (error !== undefined && this.error === undefined) {
        this.error = error;
        this.onFailed(error);
      }
      this.#changed();
    };
  }

  #change(): Promise<void> {
    return new Promise((resolve) => {
      this.#changed = resolve;
    });
  }

  /** Whether the caller has to call `wait` before it adds another event. */
  get mustWait(): boolean {
    return this.#isTurnOver || this.#waitingBytes >= this.#windowBytes || this.error !== undefined;
  }

  /** Resolves when further events may be added. Rejects if an event could not be stored. */
  async wait(): Promise<void> {
    this.#takesTurns = true;
    this.#turnBytes = 0;
    this.#isTurnOver = false;
    if (this.#waitingBytes < this.#windowBytes)
      await new Promise<void>((resolve) => this.#topics.host.clock.soon(resolve));
    while (this.error === undefined && this.#waitingBytes >= this.#windowBytes) await this.#change();
    if (this.error !== undefined) throw this.error;
  }

  /** Resolves with the number of events, when all of them are stored and confirmed. */
  async end(): Promise<number> {
    this.flush();
    while (this.#waitingBytes > 0) await this.#change();
    if (this.error !== undefined) throw this.withCount(this.error);
    return this.#stored;
  }

  /** Adds the number of stored events to an error, so that the program knows where to resume. */
  withCount(error: unknown): unknown {
    if (!(error instanceof MeshError) || error.code === "MESH_E_OTHER_REQUEST") return error;
    const stored = this.#stored;
    return new MeshError(error.code, `${error.detail}; the first ${stored} events are stored`, {
      cause: error,
      stored,
    });
  }
}
