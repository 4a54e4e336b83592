/**
 * Takes the bytes that a writer pushes to a keeper, and stores their batches in groups. The batches that arrive while
 * one group is written form the next group, so the keeper checks hashes while its disk works.
 *
 * 1. Groups are stored one after the other, in the order of the stream.
 * 2. A writer's question is answered only when the batches before it are on disk.
 *
 * Each push stream owns one instance. It holds two groups and one incomplete batch, and charges them to the writer.
 */
import { type Hold, invariant, type Share } from "@meshwork/base";
import { type Batch, BatchSplitter } from "@meshwork/log";

/**
 * If at least this many bytes arrive from a writer at once, the keeper writes them to disk without delay. This speeds
 * up large pushes.
 */
const BULK_BYTES = 16 * 1024;
/** The stream pauses when the next group has this size. */
const GROUP_BYTES = 2 ** 20;
/**
 * The keeper confirms without a question when it has stored this many bytes. A writer on a slow connection thus sees
 * progress, although its question is far behind in the stream.
 */
const CONFIRMED_BYTES = 64 * 1024;
/**
 * A stream reads on during a large write only while all pushes of the writer use at most 1/`PLENTY` of its share. A
 * writer with many topics therefore stays within its share, and a keeper with little memory reads less in advance.
 */
const PLENTY = 16;

export interface PushIntakeOptions {
  /** Resolves when the batches are on disk. `isUrgent` tells whether the log should write them without delay. */
  readonly store: (batches: readonly Batch[], isUrgent: () => boolean) => Promise<void>;
  /** Tells the writer which of its events are on disk. */
  readonly confirm: () => Promise<void> | undefined;
  /** Whether each chunk is confirmed, even if the writer does not ask. */
  readonly confirmsAll: () => boolean;
  readonly hasLiveReaders: () => boolean;
  /** Makes the log write the batches that it already has without delay. */
  readonly hurry: () => void;
  readonly share?: Share | undefined;
  /** By default, the stream cannot resume a batch. */
  readonly splitter?: BatchSplitter | undefined;
}

interface Group {
  readonly number: number;
  readonly batches: Batch[];
  /** The received bytes that count against the share until the group is on disk. */
  bytes: number;
  isAsked: boolean;
  /** Resolves when the group before this group is on disk. */
  readonly turn: Promise<void>;
}

export class PushIntake {
  /** Settles when all batches that have arrived so far are on disk, or when one of them could not be stored. */
  stored: Promise<void> = Promise.resolve();
  /** Rejects when a group could not be stored. It never resolves. */
  readonly failed: Promise<never>;
  #fail: (error: unknown) => void = () => {};
  readonly #options: PushIntakeOptions;
  readonly #splitter: BatchSplitter;
  readonly #memory: Hold | undefined;
  /** The group that waits for the current write, and takes the batches that arrive. */
  #next: Group | undefined;
  /** The numbers of the last group that has begun, that is on disk, and that has to be written without delay. */
  #lastBegun = 0;
  #lastStored = 0;
  #lastUrgent = 0;
  /** The received bytes that are not stored yet, and the part of them that belongs to no group yet. */
  #heldBytes = 0;
  #looseBytes = 0;
  /** The bytes that were stored after the last confirmation. */
  #unconfirmedBytes = 0;

  constructor(options: PushIntakeOptions) {
    this.#options = options;
    this.#splitter = options.splitter ?? new BatchSplitter({ isFromKeeper: false });
    this.#memory = options.share?.count("pushedBatches");
    this.failed = new Promise((_, reject) => {
      this.#fail = reject;
    });
  }

  /**
   * Takes the next chunk of the stream. Returns a promise if the stream has to pause. Throws if the stream is damaged,
   * or if the writer exceeds its share.
   */
  push(chunk: Uint8Array): Promise<void> | undefined {
    this.#charge(chunk.length);
    const batches = this.#splitter.push(chunk);
    if (this.#splitter.resumedBytes > 0) this.#charge(this.#splitter.resumedBytes);
    const isAsked = this.#splitter.isAsked || this.#options.confirmsAll();
    if (batches.length > 0 || isAsked) this.#add(batches, isAsked);
    const pause = this.#pause();
    if (isAsked || pause !== undefined || chunk.length >= BULK_BYTES || this.#options.hasLiveReaders()) this.hurry();
    return pause;
  }

  #charge(bytes: number): void {
    this.#heldBytes += bytes;
    this.#looseBytes += bytes;
    this.#memory?.resize(this.#heldBytes);
  }

  /** Has all batches that have arrived so far written without delay. */
  hurry(): void {
    this.#lastUrgent = this.#lastBegun;
    this.#options.hurry();
  }

  #add(batches: Batch[], isAsked: boolean): void {
    const bytes = this.#looseBytes - this.#splitter.unfinishedBytes;
    this.#looseBytes -= bytes;
    if (this.#next !== undefined) {
      for (const batch of batches) this.#next.batches.push(batch);
      this.#next.bytes += bytes;
      this.#next.isAsked ||= isAsked;
      return;
    }
    const isIdle = this.#lastStored === this.#lastBegun;
    const group = { number: ++this.#lastBegun, batches, bytes, isAsked, turn: this.stored };
    if (!isIdle) this.#next = group;
    this.stored = isIdle ? this.#store(group) : group.turn.then(() => this.#store(group));
    this.stored.catch(this.#fail);
  }

  async #store(group: Group): Promise<void> {
    const { number, batches } = group;
    this.#next = undefined;
    if (batches.length > 0) await this.#options.store(batches, () => number <= this.#lastUrgent);
    this.#heldBytes -= group.bytes;
    this.#memory?.set(this.#heldBytes);
    invariant(
      number === this.#lastStored + 1,
      "a keeper answers a question only when the events before it are on its disk",
    );
    this.#unconfirmedBytes += group.bytes;
    const isDue = group.isAsked || this.#unconfirmedBytes >= CONFIRMED_BYTES;
    if (isDue) this.#unconfirmedBytes = 0;
    // If the writer reads no confirmations, this wait stops its push.
    const isFull = isDue ? this.#options.confirm() : undefined;
    if (isFull !== undefined) await isFull;
    this.#lastStored = number;
  }

  #pause(): Promise<void> | undefined {
    if (this.#heldBytes < BULK_BYTES || this.#lastStored === this.#lastBegun) return undefined;
    const { share } = this.#options;
    if (share?.hasRoom("pushedBatches", (PLENTY - 1) * share.takenOf("pushedBatches")) === false) return this.stored;
    return this.#next !== undefined && this.#next.bytes >= GROUP_BYTES ? this.#next.turn : undefined;
  }

  /** Frees an incomplete batch. Call this when the stream has ended. */
  close(): void {
    this.#splitter.discard();
  }
}
