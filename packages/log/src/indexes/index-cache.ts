/**
 * Caches the most recently used parts of index files. All logs of a node can share one cache.
 *
 * The code that opens the logs owns the cache, which holds at most `MAX_BYTES`. A log removes its parts when it closes.
 */
const MAX_BYTES = 8 * 2 ** 20;
/** A cache entry takes about this much memory in addition to the cached data. */
const ENTRY_BYTES = 300;

export class IndexCache {
  bytes = 0;
  /** The cached parts of each index, keyed by their offsets. The most recently used index is last in the map. */
  readonly #parts = new Map<object, Map<number, Buffer>>();

  get(index: object, at: number): Buffer | undefined {
    const parts = this.#parts.get(index);
    if (parts !== undefined && this.#parts.delete(index)) this.#parts.set(index, parts);
    return parts?.get(at);
  }

  set(index: object, at: number, part: Buffer): void {
    const parts = this.#parts.get(index) ?? new Map<number, Buffer>();
    // Do not cache a very large part of an index, because it would evict the cached parts of all other indexes.
    if (parts.has(at) || part.length > MAX_BYTES / 3) return;
    this.#parts.set(index, parts.set(at, part));
    this.bytes += ENTRY_BYTES + part.length;
    while (this.bytes > MAX_BYTES) this.forget(this.#parts.keys().next().value!);
  }

  forget(index: object): void {
    for (const { length } of this.#parts.get(index)?.values() ?? []) this.bytes -= ENTRY_BYTES + length;
    this.#parts.delete(index);
  }
}
