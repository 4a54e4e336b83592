/**
 * The event queue of the virtual clock is a 4-ary heap. Events are ordered by time and then by insertion, so that runs
 * are reproducible.
 *
 * Each item stays at a fixed index (its slot) of `#items`. The heap itself consists of parallel numeric arrays of
 * times, insertion numbers and slots. Reordering the heap therefore moves no object references, each of which would
 * trigger the garbage collector's write barrier.
 *
 * `World` owns the queue. Popping an entry frees its slot for reuse.
 */
const FIRST_CAPACITY = 1_024;

export class EventQueue<T> {
  #times = new Float64Array(FIRST_CAPACITY);
  #orders = new Float64Array(FIRST_CAPACITY);
  /**
   * Each element is an index into `#items`. The first `#size` elements point to the items that are in the queue. The
   * remaining elements point to unused places in `#items`.
   */
  #slots = Uint32Array.from({ length: FIRST_CAPACITY }, (_, slot) => slot);
  readonly #items: (T | undefined)[] = [];
  #size = 0;
  #nextOrder = 0;

  /** The time of the next entry. Infinity if the queue is empty. */
  get nextMs(): number {
    return this.#size === 0 ? Number.POSITIVE_INFINITY : this.#times[0]!;
  }

  push(atMs: number, item: T): void {
    if (this.#size === this.#times.length) this.#grow();
    const times = this.#times;
    const orders = this.#orders;
    const slots = this.#slots;
    let index = this.#size++;
    const slot = slots[index]!;
    this.#items[slot] = item;
    // Entries with the same time are ordered by insertion, so the new entry comes after all of them. Comparing the
    // times is therefore enough here.
    while (index > 0) {
      const parent = (index - 1) >> 2;
      if (times[parent]! <= atMs) break;
      times[index] = times[parent]!;
      orders[index] = orders[parent]!;
      slots[index] = slots[parent]!;
      index = parent;
    }
    times[index] = atMs;
    orders[index] = this.#nextOrder++;
    slots[index] = slot;
  }

  /** Removes and returns the next item. To get the item's time, read `nextMs` before this call. */
  pop(): T | undefined {
    if (this.#size === 0) return undefined;
    const times = this.#times;
    const orders = this.#orders;
    const slots = this.#slots;
    const firstSlot = slots[0]!;
    const first = this.#items[firstSlot];
    this.#items[firstSlot] = undefined;
    const size = --this.#size;
    const time = times[size]!;
    const order = orders[size]!;
    const slot = slots[size]!;
    slots[size] = firstSlot;
    if (size === 0) return first;
    let index = 0;
    for (;;) {
      let least = index * 4 + 1;
      if (least >= size) break;
      const end = Math.min(least + 4, size);
      for (let child = least + 1; child < end; child++) {
        const difference = times[child]! - times[least]!;
        if (difference < 0 || (difference === 0 && orders[child]! < orders[least]!)) least = child;
      }
      const difference = times[least]! - time;
      if (difference > 0 || (difference === 0 && orders[least]! > order)) break;
      times[index] = times[least]!;
      orders[index] = orders[least]!;
      slots[index] = slots[least]!;
      index = least;
    }
    times[index] = time;
    orders[index] = order;
    slots[index] = slot;
    return first;
  }

  #grow(): void {
    const capacity = this.#times.length;
    const times = new Float64Array(capacity * 2);
    const orders = new Float64Array(capacity * 2);
    const slots = Uint32Array.from({ length: capacity * 2 }, (_, slot) => slot);
    times.set(this.#times);
    orders.set(this.#orders);
    slots.set(this.#slots);
    this.#times = times;
    this.#orders = orders;
    this.#slots = slots;
  }
}
