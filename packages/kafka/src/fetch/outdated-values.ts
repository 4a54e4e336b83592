/**
 * Finds the outdated values in one partition of a compacted topic. A value is outdated if a lower offset holds a newer
 * value of its key, as when a site that was cut off delivers an old change. Kafka's consumers take the last value by
 * offset, and tables take the latest by time. Both agree if consumers never get an outdated value.
 *
 * The scan reads the partition once, from its start to just beyond the consumers, and stores nothing on the disk.
 *
 * 1. If the keys do not fit into memory, the older half is forgotten. A value from before that time is then in doubt.
 *    A second pass over the partition, which tracks only the keys in doubt, decides about these values.
 * 2. A lost event may be newer than the values after it. Values from before the end of the loss stay undecided.
 *
 * `TopicReader` owns each instance. All instances share a `ScanMemory`, which limits their tables and their results.
 */
import type { Share } from "@meshwork/base";
import { MAX_TIME_MS } from "@meshwork/protocol";
import { EventCursor, event, type PartitionSource } from "./event-cursor.js";
import { NewestChanges } from "./newest-changes.js";

/**
 * One step of all partitions together covers this many events. The scans of a topic and their consumers then move
 * through the log side by side, and find each other's batches in the cache.
 */
const STEP_EVENTS = 16_384;
/** The results are pages of bits, one bit for each offset. A page exists only if it has an outdated value. */
const PAGE_OFFSETS = 2_048;
const PAGE_BYTES = PAGE_OFFSETS / 8 + 200;
/** A scan may use this much for its table, and as much for its pages, even if the shared memory is used up. */
const LEAST_BYTES = 32 * 1024;

export interface ScanMemory {
  readonly maxBytes: number;
  bytes: number;
}

export interface ScanContext {
  readonly memory: ScanMemory;
  /** The scan serves all consumers, so it is charged to the node. */
  readonly share: Share;
  readonly seed: number;
  /** Called while `event` holds a value with a key. */
  readonly onValue?: () => void;
}

export class OutdatedValues {
  /** The scan has results for the offsets from `start` to below `end`. */
  start: number = Number.NEGATIVE_INFINITY;
  end: number;
  /** The values from `undecidedFrom` to below `undecidedEnd` depend on a lost event. */
  undecidedFrom: number = Number.POSITIVE_INFINITY;
  undecidedEnd: number = Number.NEGATIVE_INFINITY;
  readonly #source: PartitionSource;
  readonly #context: ScanContext;
  readonly #firstOffset: number;
  readonly #newest: NewestChanges;
  readonly #pages = new Map<number, Uint8Array>();
  #inDoubt: NewestChanges;
  #lostUntilMs = Number.NEGATIVE_INFINITY;
  #scannedEvents = 0;
  #countedBytes = 0;
  #running: Promise<void> | undefined;
  #isClosed = false;

  constructor(source: PartitionSource, context: ScanContext) {
    this.#source = source;
    this.#context = context;
    this.#firstOffset = this.end = source.ledger.startOf(source.partition);
    this.#newest = new NewestChanges(context.seed);
    this.#inDoubt = new NewestChanges(context.seed);
    this.#count();
  }

  /** A scan closes when it fails, because its table may then be ahead of its results. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  has(offset: number): boolean {
    if (this.#pages.size === 0) return false;
    const page = this.#pages.get(Math.floor(offset / PAGE_OFFSETS));
    const bit = offset % PAGE_OFFSETS;
    return page !== undefined && (page[bit >> 3]! & (1 << (bit & 7))) !== 0;
  }

  /** Scans one step for a consumer at this offset. If a step is running, this only waits for that step. */
  extend(offset: number): Promise<void> {
    this.#running ??= this.#extend(offset).then(
      () => (this.#running = undefined),
      (error) => {
        this.close();
        throw error;
      },
    );
    return this.#running;
  }

  async #extend(offset: number): Promise<void> {
    const { ledger, partition } = this.#source;
    const cursor = new EventCursor(this.#source, this.end);
    const end = ledger.endOf(partition);
    // Each step may need a second pass once keys are forgotten, so the steps then grow with the partition.
    const hasForgotten = this.#newest.forgottenMs > Number.NEGATIVE_INFINITY;
    let leftEvents = Math.max(STEP_EVENTS / ledger.partitions, hasForgotten ? this.#scannedEvents / 2 : 0);
    for (let isDone = false; !isDone && !this.#isClosed; ) {
      while (!isDone && cursor.next(end)) {
        this.#judge(cursor);
        this.#scannedEvents++;
        if (this.#hasTooManyPages) this.#dropPagesBelow(Math.min(offset, cursor.offset));
        const isAhead = cursor.offset++ >= offset;
        isDone = --leftEvents <= 0 || this.#inDoubt.isFull || (isAhead && this.#hasTooManyPages);
      }
      if (isDone || cursor.stop === "end") break;
      if (cursor.stop === "lost") this.#passLost(cursor);
      else await cursor.resume(this.#context.share);
    }
    if (!this.#inDoubt.isEmpty) await this.#resolveDoubts(cursor.offset);
    if (this.#isClosed) return;
    this.end = cursor.offset;
    this.#dropPagesBelow(Math.min(offset, this.end));
  }

  #judge({ offset, batch, n }: EventCursor): void {
    const { keyAt, changedAtMs } = event;
    if (keyAt < 0 || event.isPart || event.partCount > 0) return;
    this.#context.onValue?.();
    if (changedAtMs <= this.#lostUntilMs) this.undecidedEnd = offset + 1;
    // Tables ignore such a change, because no later change could replace it.
    const isIgnored = changedAtMs > MAX_TIME_MS;
    const newest = this.#newest;
    const slot = newest.slotOf(event);
    if (!newest.has(slot) && !isIgnored && changedAtMs > newest.forgottenMs) newest.add(slot);
    if (!newest.has(slot) && !isIgnored) this.#doubt();
    else if (isIgnored) this.#mark(offset);
    else if (!newest.offer(slot, changedAtMs, batch, n)) this.#mark(offset);
    if (!newest.isFull) return;
    if (this.#mayDouble(newest)) newest.grow();
    else newest.forgetOlderHalf();
    this.#count();
  }

  #doubt(): void {
    const inDoubt = this.#inDoubt;
    const slot = inDoubt.slotOf(event);
    if (!inDoubt.has(slot)) inDoubt.add(slot);
    if (inDoubt.isFull && this.#mayDouble(inDoubt)) inDoubt.grow();
    this.#count();
  }

  async #resolveDoubts(end: number): Promise<void> {
    const inDoubt = this.#inDoubt;
    const cursor = new EventCursor(this.#source, this.#firstOffset);
    while (!this.#isClosed) {
      for (; cursor.next(end); cursor.offset++) {
        if (event.keyAt < 0 || event.changedAtMs > MAX_TIME_MS) continue;
        const slot = inDoubt.slotOf(event);
        const isOutdated = inDoubt.has(slot) && !inDoubt.offer(slot, event.changedAtMs, cursor.batch, cursor.n);
        if (isOutdated && cursor.offset >= this.end) this.#mark(cursor.offset);
      }
      if (cursor.stop === "end") break;
      if (cursor.stop === "lost") cursor.offset += cursor.lostCount;
      else await cursor.resume(this.#context.share);
    }
    this.#inDoubt = new NewestChanges(this.#context.seed);
    this.#count();
  }

  #passLost(cursor: EventCursor): void {
    for (const { toMs } of this.#source.batches.stored!.losses) this.#lostUntilMs = Math.max(this.#lostUntilMs, toMs);
    this.undecidedFrom = Math.min(this.undecidedFrom, cursor.offset);
    cursor.offset += cursor.lostCount;
    this.undecidedEnd = cursor.offset;
  }

  #mark(offset: number): void {
    const number = Math.floor(offset / PAGE_OFFSETS);
    let page = this.#pages.get(number);
    if (page === undefined) {
      page = new Uint8Array(PAGE_OFFSETS / 8);
      this.#pages.set(number, page);
      this.#count();
    }
    page[(offset % PAGE_OFFSETS) >> 3]! |= 1 << (offset % 8);
  }

  /** One table takes at most a third of the shared memory. */
  #mayDouble({ bytes }: NewestChanges): boolean {
    const { memory } = this.#context;
    return 2 * bytes <= LEAST_BYTES || (memory.bytes + bytes <= memory.maxBytes && 6 * bytes <= memory.maxBytes);
  }

  get #hasTooManyPages(): boolean {
    const { memory } = this.#context;
    return memory.bytes > memory.maxBytes && this.#pages.size * PAGE_BYTES > LEAST_BYTES;
  }

  /** Drops old results while memory is short. A consumer that needs them later starts a new scan. */
  #dropPagesBelow(offset: number): void {
    for (const number of this.#pages.keys()) {
      const end = (number + 1) * PAGE_OFFSETS;
      if (!this.#hasTooManyPages || end > offset) return;
      this.#pages.delete(number);
      this.start = Math.max(this.start, end);
      this.#count();
    }
  }

  #count(): void {
    const bytes = this.#isClosed ? 0 : this.#newest.bytes + this.#inDoubt.bytes + this.#pages.size * PAGE_BYTES;
    this.#context.memory.bytes += bytes - this.#countedBytes;
    this.#countedBytes = bytes;
  }

  close(): void {
    this.#isClosed = true;
    this.#count();
  }
}
