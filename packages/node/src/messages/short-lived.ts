/**
 * A map for entries that live only for milliseconds and have ascending numbers as keys. Each entry is stored in an
 * array, at the index `key % PLACES`. If an older entry still occupies that index, the new entry is stored in a `Map`
 * instead.
 *
 * A node's requests take 40 % more CPU time if all entries are kept in a `Map`. V8 keeps replacing a `Map`'s hash table
 * as entries come and go, and each discarded table points to its successor. Once a discarded table is in the garbage
 * collector's old generation, it keeps all later tables and their entries alive until the next major collection. A
 * plain object is also slow when properties come and go.
 */
const PLACES = 256;

export class ShortLived<T> {
  readonly #keys: number[] = [];
  readonly #entries: (T | undefined)[] = [];
  readonly #others = new Map<number, T>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get(key: number): T | undefined {
    const place = key % PLACES;
    return this.#keys[place] === key ? this.#entries[place] : this.#others.get(key);
  }

  /** Adds an entry. The key must not be in use. */
  add(key: number, entry: T): void {
    const place = key % PLACES;
    if (this.#entries[place] === undefined) {
      this.#keys[place] = key;
      this.#entries[place] = entry;
    } else this.#others.set(key, entry);
    this.#size += 1;
  }

  /** Removes an entry and returns it. */
  take(key: number): T | undefined {
    const entry = this.get(key);
    if (entry === undefined) return undefined;
    const place = key % PLACES;
    if (this.#keys[place] === key) this.#entries[place] = undefined;
    else this.#others.delete(key);
    this.#size -= 1;
    return entry;
  }

  /** Returns all entries in ascending order of their keys. */
  all(): T[] {
    const placed = this.#keys.flatMap((key, place) => {
      const entry = this.#entries[place];
      return entry === undefined ? [] : [[key, entry] as const];
    });
    return [...placed, ...this.#others].sort(([a], [b]) => a - b).map(([, entry]) => entry);
  }
}
