/**
 * A linked list of short-lived objects, in insertion order. It replaces a `Set`, which is slow if entries come and go
 * with every request (short-lived.ts explains why). An object can be in only one list.
 */
export interface Linked<T> {
  older: T | undefined;
  newer: T | undefined;
}

export class LinkedList<T extends Linked<T>> {
  oldest: T | undefined;
  #newest: T | undefined;
  size = 0;

  add(entry: T): void {
    entry.older = this.#newest;
    if (this.#newest === undefined) this.oldest = entry;
    else this.#newest.newer = entry;
    this.#newest = entry;
    this.size += 1;
  }

  /** Call this exactly once for each entry. */
  remove(entry: T): void {
    const { older, newer } = entry;
    if (older === undefined) this.oldest = newer;
    else older.newer = newer;
    if (newer === undefined) this.#newest = older;
    else newer.older = older;
    // Clear the links, so that a reference to this entry does not keep other entries alive.
    entry.older = undefined;
    entry.newer = undefined;
    this.size -= 1;
  }
}
