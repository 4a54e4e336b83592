/**
 * Implements group commit. Items that arrive during a disk sync are collected, and are then written together with one
 * sync.
 *
 * If many nodes write at the same time, the queue also waits for more items before each write. Fewer, larger writes
 * cost less, because each write wakes other threads.
 *
 * Each log has one queue, which holds at most `maxWaitingBytes`.
 */
import { type Clock, MeshError, setNewest } from "@meshwork/base";
import type { BatchHead } from "../batches/batch.js";

/**
 * An item in the commit queue. The data and the callback share one object to save allocations, because programs append
 * hundreds of thousands of events a second.
 */
export interface Queued {
  readonly bytes: number;
  /** True if a caller is waiting until this item is on disk. */
  isUrgent: boolean;
  /** Called once: without an argument when the item is on disk, or with the error that kept it from being stored. */
  done(error?: unknown): void;
}

/**
 * How long the queue waits for more items before it writes to disk. It normally waits for `ms`, but only for `urgentMs`
 * if a caller is waiting for a queued item.
 */
export interface Gathering {
  readonly ms: number;
  readonly urgentMs: number;
}

export interface CommitQueueOptions<T extends Queued> {
  readonly clock: Clock;
  readonly maxGroupBytes: number;
  readonly maxWaitingBytes: number;
  readonly gathering: () => Gathering;
  /** Writes the items, and resolves when all of them are on disk. */
  readonly commit: (items: readonly T[]) => Promise<void>;
  /**
   * Called when the queue has chosen the items of the next write. Items that are added after the call go into a later
   * write.
   */
  readonly onTake?: () => void;
}

export class CommitQueue<T extends Queued> {
  readonly #options: CommitQueueOptions<T>;
  #waiting: T[] = [];
  #waitingBytes = 0;
  #running: Promise<void> | undefined;
  /** The number of urgent items in `#waiting`. */
  #urgentCount = 0;
  /**
   * Before a disk write, the queue waits for more items. This function shortens that wait. It is called when the first
   * urgent item is queued, which is an item that a caller waits for.
   */
  #hurry = () => {};

  constructor(options: CommitQueueOptions<T>) {
    this.#options = options;
  }

  /** The items that no write has taken yet, in their order. */
  get waiting(): readonly T[] {
    return this.#waiting;
  }

  add(item: T): void {
    const { maxWaitingBytes } = this.#options;
    if (this.#waitingBytes + item.bytes > maxWaitingBytes) {
      item.done(new MeshError("MESH_E_OVERLOADED", `${this.#waitingBytes} bytes already wait for the disk`));
      return;
    }
    this.#waiting.push(item);
    this.#waitingBytes += item.bytes;
    if (item.isUrgent && ++this.#urgentCount === 1) this.#hurry();
    this.#running ??= this.#run();
  }

  /**
   * Marks all queued items as urgent, so that the queue writes them sooner. Call this when a caller begins to wait
   * until they are on disk.
   */
  hurry(): void {
    if (this.#urgentCount === this.#waiting.length) return;
    for (const each of this.#waiting) each.isUrgent = true;
    this.#urgentCount = this.#waiting.length;
    this.#hurry();
  }

  async #run(): Promise<void> {
    // Yield once, so that all events that the program appends in the same turn share one write.
    await undefined;
    while (this.#waiting.length > 0) {
      const gathered = this.#gather();
      if (gathered !== undefined) await gathered;
      const group = this.#takeGroup();
      try {
        await this.#options.commit(group);
      } catch (error) {
        for (const item of group) item.done(error);
        continue;
      }
      for (const item of group) item.done();
    }
    this.#running = undefined;
  }

  /** Waits for more items to join the next write. Returns undefined instead of a promise if the write need not wait. */
  #gather(): Promise<void> | undefined {
    const { clock, gathering } = this.#options;
    const { ms, urgentMs } = gathering();
    const waitMs = this.#urgentCount > 0 ? urgentMs : ms;
    if (waitMs === 0) return undefined;
    return new Promise<void>((resolve) => {
      const end = () => {
        this.#hurry = () => {};
        resolve();
      };
      let cancel = clock.after(waitMs, end);
      this.#hurry = () => {
        cancel();
        if (urgentMs === 0) end();
        else cancel = clock.after(urgentMs, end);
      };
    });
  }

  #takeGroup(): T[] {
    let count = 0;
    let bytes = 0;
    do {
      bytes += this.#waiting[count]!.bytes;
      count++;
    } while (count < this.#waiting.length && bytes + this.#waiting[count]!.bytes <= this.#options.maxGroupBytes);
    this.#waitingBytes -= bytes;
    const group = this.#waiting.splice(0, count);
    for (const { isUrgent } of group) if (isUrgent) this.#urgentCount--;
    this.#options.onTake?.();
    return group;
  }

  async drain(): Promise<void> {
    this.hurry();
    await this.#running;
  }
}

const MAX_ARRIVALS = 1_024;
/**
 * If this many writers have recently added events to the log, each disk write is delayed so that more events can share
 * it.
 */
const MANY_WRITERS = 16;

type Arrival = Pick<BatchHead, "writer" | "incarnation" | "first" | "last"> & { readonly atMs: number };

/**
 * Records when the latest batches of a log arrived, and who wrote them.
 *
 * Each log has one instance, which remembers at most 1,024 batches and 16 writers.
 */
export class Arrivals {
  /** A ring buffer, in which the newest arrival overwrites the oldest. */
  readonly #arrivals: Arrival[] = [];
  #count = 0;
  /** Maps each recent writer to the time at which its last batch arrived. The oldest entry comes first. */
  readonly #writers = new Map<string, number>();

  add({ writer, incarnation, first, last }: BatchHead, atMs: number): void {
    this.#arrivals[this.#count++ % MAX_ARRIVALS] = { writer, incarnation, first, last, atMs };
    setNewest(this.#writers, writer, atMs, MANY_WRITERS);
  }

  /**
   * Whether at least `MANY_WRITERS` nodes have written since the time `ms`. `#writers` holds the `MANY_WRITERS` most
   * recent writers, ordered by their last write, so checking its oldest entry is enough.
   */
  areMany(ms: number): boolean {
    const [oldestMs = 0] = this.#writers.values();
    return this.#writers.size === MANY_WRITERS && oldestMs >= ms;
  }

  /** Yields an entry for each remembered batch that has arrived since the time `ms`, newest first. */
  *since(ms: number): Generator<Arrival> {
    for (let index = this.#count - 1; index >= Math.max(0, this.#count - MAX_ARRIVALS); index--) {
      const arrival = this.#arrivals[index % MAX_ARRIVALS]!;
      if (arrival.atMs < ms) return;
      yield arrival;
    }
  }
}
