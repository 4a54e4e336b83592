/**
 * A hash table from string keys to numbers, stored in typed arrays. A `Map` would need a string on the heap for each
 * key. This table stores only the key's hash and the number, which together form a row. To get the key itself, it
 * passes the number to the callback `keyOf`.
 *
 * Like a `Map`, it keeps its rows in the order of their insertion, and an iterator sees the rows that are added during
 * the iteration.
 *
 * A `PackedValues` object owns the table. The table allocates at most four rows for each key. Deleted rows do not pile
 * up, because they are dropped whenever the arrays are rebuilt.
 */
const MIN_ROWS = 8;
const DELETED = -1;

export class KeyRows {
  size = 0;
  readonly #keyOf: (value: number) => string;
  readonly #seed: number;
  #values = new Float64Array(MIN_ROWS);
  #hashes = new Int32Array(MIN_ROWS);
  /**
   * Numbers the rows in the order of their insertion. If the rows are rebuilt during an iteration, the iterator finds
   * its next row by this number.
   */
  #serials = new Float64Array(MIN_ROWS);
  /**
   * The buckets of the hash table. Each bucket holds the index of a row plus 1, or 0 if it is empty. A search begins at
   * the key's hash, and stops at the next empty bucket.
   */
  #buckets = new Int32Array(2 * MIN_ROWS);
  #rowCount = 0;
  #nextSerial = 0;

  /** The seed has to be random, so that nobody can choose keys that share a bucket. */
  constructor(keyOf: (value: number) => string, seed: number) {
    this.#keyOf = keyOf;
    this.#seed = seed;
  }

  get(key: string): number | undefined {
    const row = this.#rowOf(key, this.#hashOf(key));
    return row === undefined ? undefined : this.#values[row];
  }

  /** Sets the key's value, which must not be negative. Returns the key's previous value. */
  set(key: string, value: number): number | undefined {
    const hash = this.#hashOf(key);
    const row = this.#rowOf(key, hash);
    if (row !== undefined) return this.#replace(row, value);
    if (this.#rowCount === this.#values.length) this.#rebuild();
    this.#append(value, hash, this.#nextSerial++);
    this.size++;
    return undefined;
  }

  /** Deletes the key, and returns the value that it had. */
  delete(key: string): number | undefined {
    const row = this.#rowOf(key, this.#hashOf(key));
    if (row === undefined) return undefined;
    const previous = this.#replace(row, DELETED);
    if (4 * --this.size < this.#values.length && this.#values.length > MIN_ROWS) this.#rebuild();
    return previous;
  }

  clear(): void {
    this.size = 0;
    this.#rowCount = 0;
    this.#rebuild();
  }

  *values(): Generator<number> {
    let serials = this.#serials;
    for (let row = 0, lastSerial = -1; ; row++) {
      if (serials !== this.#serials) row = this.#firstRowAfter(lastSerial);
      serials = this.#serials;
      if (row >= this.#rowCount) return;
      lastSerial = serials[row]!;
      if (this.#values[row] !== DELETED) yield this.#values[row]!;
    }
  }

  #firstRowAfter(serial: number): number {
    let [low, high] = [0, this.#rowCount];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#serials[middle]! > serial) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  #replace(row: number, value: number): number {
    const previous = this.#values[row]!;
    this.#values[row] = value;
    return previous;
  }

  #rowOf(key: string, hash: number): number | undefined {
    const mask = this.#buckets.length - 1;
    for (let at = hash & mask; this.#buckets[at] !== 0; at = (at + 1) & mask) {
      const row = this.#buckets[at]! - 1;
      if (this.#hashes[row] === hash && this.#values[row] !== DELETED && this.#keyOf(this.#values[row]!) === key)
        return row;
    }
    return undefined;
  }

  /**
   * Adds a row. It reuses the bucket of a deleted row, so that repeatedly adding and deleting a key does not slow down
   * lookups.
   */
  #append(value: number, hash: number, serial: number): void {
    const mask = this.#buckets.length - 1;
    let at = hash & mask;
    while (this.#buckets[at] !== 0 && this.#values[this.#buckets[at]! - 1] !== DELETED) at = (at + 1) & mask;
    this.#values[this.#rowCount] = value;
    this.#hashes[this.#rowCount] = hash;
    this.#serials[this.#rowCount] = serial;
    this.#buckets[at] = ++this.#rowCount;
  }

  #rebuild(): void {
    const [values, hashes, serials, count] = [this.#values, this.#hashes, this.#serials, this.#rowCount];
    const capacity = 2 ** Math.ceil(Math.log2(Math.max(MIN_ROWS, 1.5 * this.size)));
    this.#values = new Float64Array(capacity);
    this.#hashes = new Int32Array(capacity);
    this.#serials = new Float64Array(capacity);
    this.#buckets = new Int32Array(2 * capacity);
    this.#rowCount = 0;
    for (let row = 0; row < count; row++)
      if (values[row] !== DELETED) this.#append(values[row]!, hashes[row]!, serials[row]!);
  }

  /** This is Jenkins's one-at-a-time hash. */
  #hashOf(key: string): number {
    let hash = this.#seed | 0;
    for (let at = 0; at < key.length; at++) {
      hash = Math.imul(hash + key.charCodeAt(at), 1_025);
      hash ^= hash >>> 6;
    }
    hash = Math.imul(hash, 9);
    return Math.imul(hash ^ (hash >>> 11), 32_769);
  }
}
