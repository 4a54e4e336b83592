/**
 * A FIFO queue. The built-in types are too slow for this: `shift` moves all items of a long array, and a `Set` iterator
 * has to skip deleted entries.
 */
export class Queue<T> {
  #items: (T | undefined)[] = [];
  #next = 0;

  get first(): T | undefined {
    return this.#items[this.#next];
  }

  get size(): number {
    return this.#items.length - this.#next;
  }

  *[Symbol.iterator](): Generator<T> {
    for (let at = this.#next; at < this.#items.length; at++) yield this.#items[at]!;
  }

  push(item: T): void {
    this.#items.push(item);
  }

  /** Adds an item to a queue that is sorted by `rankOf`, lowest rank first. */
  insert(item: T, rankOf: (item: T) => number): void {
    let [low, high] = [this.#next, this.#items.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (rankOf(this.#items[middle]!) <= rankOf(item)) low = middle + 1;
      else high = middle;
    }
    this.#items.splice(low, 0, item);
  }

  shift(): void {
    this.#items[this.#next++] = undefined;
    if (this.#next < 1_000 || this.#next < this.#items.length / 2) return;
    this.#items = this.#items.slice(this.#next);
    this.#next = 0;
  }
}
