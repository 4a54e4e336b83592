/**
 * Reuses the large buffers of fetches, because V8 answers every few megabytes of new buffers with a full garbage
 * collection. A buffer that is reused too early would corrupt records under a valid checksum, so each has owners.
 *
 * 1. A buffer is free only when all its owners have released it. Only an owner may use or release it.
 * 2. A buffer that is never released is left to the garbage collector. So code in doubt does not release.
 *
 * Each port has one pool, which `Readers` closes. The owners charge their buffers to their shares. The free buffers are charged
 * to the node, and are dropped as soon as the port has taken none for `IDLE_MS`.
 */
import { type Hold, invariant, type Share } from "@meshwork/base";
import type { HostClock } from "@meshwork/events";

/** This holds one answer of the largest usual size, and the loads for the next answer. */
const MAX_FREE_BYTES = 12 * 2 ** 20;
const IDLE_MS = 1_000;

export class BufferPool {
  readonly #clock: Pick<HostClock, "inBackground">;
  readonly #freeBytes: Hold;
  readonly #owners = new WeakMap<ArrayBufferLike, Set<object>>();
  #free: ArrayBufferLike[] = [];
  #wasUsed = false;
  #cancelSweep: (() => void) | undefined;
  #isClosed = false;

  constructor(clock: Pick<HostClock, "inBackground">, share: Share) {
    this.#clock = clock;
    this.#freeBytes = share.count("memory");
  }

  get freeBytes(): number {
    return this.#freeBytes.amount;
  }

  /** Returns a buffer with any content. Callers use only a few fixed sizes. */
  take(bytes: number, owner: object): Buffer {
    const index = this.#free.findLastIndex(({ byteLength }) => byteLength === bytes);
    const memory = index < 0 ? Buffer.allocUnsafeSlow(bytes).buffer : this.#free.splice(index, 1)[0]!;
    if (index >= 0) this.#freeBytes.set(this.freeBytes - bytes);
    invariant(!this.#owners.get(memory)?.size, "a free buffer has no owner");
    this.#owners.set(memory, new Set([owner]));
    this.#wasUsed = true;
    return Buffer.from(memory);
  }

  /** Adds an owner. This method and the next two ignore memory that does not come from the pool. */
  retain(memory: ArrayBufferLike, owner: object): void {
    const owners = this.#owners.get(memory);
    invariant(owners?.size !== 0, "a free buffer gets no further owner");
    owners?.add(owner);
  }

  checkOwner(memory: ArrayBufferLike, owner: object): void {
    invariant(this.#owners.get(memory)?.has(owner) !== false, "only an owner uses a buffer");
  }

  release(memory: ArrayBufferLike, owner: object): void {
    this.checkOwner(memory, owner);
    const owners = this.#owners.get(memory);
    owners?.delete(owner);
    const bytes = this.freeBytes + memory.byteLength;
    if (owners?.size !== 0 || this.#isClosed || bytes > MAX_FREE_BYTES || !this.#freeBytes.tryResize(bytes)) return;
    this.#free.push(memory);
    this.#planSweep();
  }

  #planSweep(): void {
    this.#cancelSweep ??= this.#clock.inBackground(IDLE_MS, () => {
      this.#cancelSweep = undefined;
      if (this.#wasUsed) this.#planSweep();
      else this.#drop();
      this.#wasUsed = false;
    });
  }

  #drop(): void {
    this.#free = [];
    this.#freeBytes.release();
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelSweep?.();
    this.#drop();
  }
}
