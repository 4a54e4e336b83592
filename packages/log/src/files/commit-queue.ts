/**
 * Group commit: everything that arrives while the disk syncs is written together afterwards, with one sync for all of it. If many write at the same time, a
 * group also waits for more, because each write wakes other threads, which costs more than to write further events.
 *
 * Owner: a log. Bound: `maxWaitingBytes`.
 */
import { MeshError, setNewest } from "@meshwork/protocol";
import type { BatchHead } from "../batches/batch.js";
import type { Clock } from "../time/clock.js";

/** One object for each item, because programs append hundreds of thousands of events a second. */
export interface Queued {
  readonly bytes: number;
  /** Somebody waits for it. */
  isUrgent: boolean;
  /** Called once: when the item is on disk, or with the reason why not. */
  done(error?: unknown): void;
}

/** How long a group waits for more: as a rule, and if somebody waits for one of its items. */
export interface Gathering {
  readonly ms: number;
  readonly urgentMs: number;
}

export interface CommitQueueOptions<T extends Queued> {
  readonly clock: Clock;
  readonly maxGroupBytes: number;
  readonly maxWaitingBytes: number;
  readonly gathering: () => Gathering;
  /** Resolves when all of them are on disk. */
  readonly commit: (items: readonly T[]) => Promise<void>;
  /** A group is complete. What comes now belongs to a later one. */
  readonly onTake?: () => void;
}

export class CommitQueue<T extends Queued> {
  readonly #options: CommitQueueOptions<T>;
  #waiting: T[] = [];
  #waitingBytes = 0;
  #running: Promise<void> | undefined;
  /** How many of the waiting items somebody waits for. */
  #urgent = 0;
  /** Somebody waits for an item of the group that gathers now. */
  #hurry = () => {};

  constructor(options: CommitQueueOptions<T>) {
    this.#options = options;
  }

  add(item: T): void {
    const { maxWaitingBytes } = this.#options;
    if (this.#waitingBytes + item.bytes > maxWaitingBytes) {
      item.done(new MeshError("MESH_E_OVERLOADED", `${this.#waitingBytes} bytes already wait for the disk`));
      return;
    }
    this.#waiting.push(item);
    this.#waitingBytes += item.bytes;
    if (item.isUrgent && ++this.#urgent === 1) this.#hurry();
    this.#running ??= this.#run();
  }

  /** Somebody waits for what is in the queue. */
  hurry(): void {
    if (this.#urgent === this.#waiting.length) return;
    for (const each of this.#waiting) each.isUrgent = true;
    this.#urgent = this.#waiting.length;
    this.#hurry();
  }

  async #run(): Promise<void> {
    // Events that the program appends in the same turn belong together.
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

  /** Undefined if the group is complete. */
  #gather(): Promise<void> | undefined {
    const { clock, gathering } = this.#options;
    const { ms, urgentMs } = gathering();
    const waitMs = this.#urgent > 0 ? urgentMs : ms;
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
    for (const { isUrgent } of group) if (isUrgent) this.#urgent--;
    this.#options.onTake?.();
    return group;
  }

  async drain(): Promise<void> {
    this.hurry();
    await this.#running;
  }
}

const MAX_ARRIVALS = 1_024;
/** If so many nodes have written lately, each write waits for further events. */
const MANY_WRITERS = 16;

type Arrival = Pick<BatchHead, "writer" | "incarnation" | "first" | "last"> & { readonly atMs: number };

/** When the last batches of a log arrived, and from whom. Owner: a log. Bounds: 1,024 batches and 16 writers. */
export class Arrivals {
  /** A ring. */
  readonly #arrivals: Arrival[] = [];
  #count = 0;
  /** When each of the last writers wrote, the oldest time first. */
  readonly #writers = new Map<string, number>();

  add({ writer, incarnation, first, last }: BatchHead, atMs: number): void {
    this.#arrivals[this.#count++ % MAX_ARRIVALS] = { writer, incarnation, first, last, atMs };
    setNewest(this.#writers, writer, atMs, MANY_WRITERS);
  }

  /** Whether many nodes wrote since then. Every write asks this, so it looks at one of them only. */
  areMany(ms: number): boolean {
    const [oldestMs = 0] = this.#writers.values();
    return this.#writers.size === MANY_WRITERS && oldestMs >= ms;
  }

  /** The newest first. */
  *since(ms: number): Generator<Arrival> {
    for (let index = this.#count - 1; index >= Math.max(0, this.#count - MAX_ARRIVALS); index--) {
      const arrival = this.#arrivals[index % MAX_ARRIVALS]!;
      if (arrival.atMs < ms) return;
      yield arrival;
    }
  }
}
