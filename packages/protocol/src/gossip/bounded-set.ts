import { dropOldest } from "@meshwork/base";

/**
 * A set of ids that drops its oldest entry when it is full. Use it for entries that are normally removed when a peer
 * responds. Peers that never respond then cannot make the set grow without limit.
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
    // Check the size first, to avoid hashing the id. This method runs for every message, and the set is usually empty.
    return this.size > 0 && super.delete(id);
  }
}
