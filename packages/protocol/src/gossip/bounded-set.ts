import { dropOldest } from "../drop-oldest.js";

/**
 * A set of ids that drops its oldest entry when it is full. Use it for entries that are removed only when a peer
 * responds, so that peers that never respond cannot make the set grow without limit.
 */
export class BoundedSet extends Set<string> {
  readonly #capacity: number;

  constructor(capacity: number) {
    super();
    this.#capacity = capacity;
  }

  override add(id: string): this {
    super.add(id);
    dropOldest(this, this.#capacity);
    return this;
  }

  override delete(id: string): boolean {
    // The size check saves hashing the id: this runs for every message, and the set is mostly empty.
    return this.size > 0 && super.delete(id);
  }
}
