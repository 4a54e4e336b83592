/**
 * A set of peer ids with lookup, removal and uniform random choice in O(1), like Rust's IndexSet with swap-remove.
 * `ActiveView` and `PassiveView` extend this class.
 */
export class PeerSet implements Iterable<string> {
  readonly #peers: string[] = [];
  readonly #indexes = new Map<string, number>();

  get size(): number {
    return this.#peers.length;
  }

  has(peer: string): boolean {
    return this.#indexes.has(peer);
  }

  /**
   * Returns the peers. They are in insertion order as long as no peer has been removed. The array is not a copy: do not
   * change the set while iterating.
   */
  values(): readonly string[] {
    return this.#peers;
  }

  [Symbol.iterator](): Iterator<string> {
    return this.#peers[Symbol.iterator]();
  }

  /** Returns true if the peer is new. */
  add(peer: string): boolean {
    if (this.#indexes.has(peer)) return false;
    this.#indexes.set(peer, this.#peers.length);
    this.#peers.push(peer);
    return true;
  }

  /** Removes the peer, and returns true if it was in the set. The last peer of the array moves to the freed index. */
  delete(peer: string): boolean {
    const index = this.#indexes.get(peer);
    if (index === undefined) return false;
    this.#indexes.delete(peer);
    const last = this.#peers.pop()!;
    if (last !== peer) {
      this.#peers[index] = last;
      this.#indexes.set(last, index);
    }
    return true;
  }

  /** Returns a uniformly random peer, or undefined if the set is empty. */
  pick(random: () => number): string | undefined {
    return this.#peers[randomIndex(random, this.#peers.length)];
  }

  /** Returns a uniformly random peer that is not `excluded`. Takes O(n). */
  pickExcept(random: () => number, excluded: (peer: string) => boolean): string | undefined {
    const candidates = this.#peers.filter((peer) => !excluded(peer));
    return candidates[randomIndex(random, candidates.length)];
  }

  /** Returns up to `count` distinct random peers other than `except`, in random order. */
  sample(random: () => number, count: number, except?: string): string[] {
    const pool = this.#peers.filter((peer) => peer !== except);
    const taken = Math.min(count, pool.length);
    for (let index = 0; index < taken; index++) {
      const other = index + randomIndex(random, pool.length - index);
      const swapped = pool[index]!;
      pool[index] = pool[other]!;
      pool[other] = swapped;
    }
    pool.length = taken;
    return pool;
  }
}

/** A random integer in [0, length), or 0 if the length is 0. `random` returns a number in [0, 1). */
function randomIndex(random: () => number, length: number): number {
  return Math.min(Math.floor(random() * length), Math.max(length - 1, 0));
}

/**
 * The passive view lists the candidate neighbours in one gossip swarm. The node keeps no connections to these peers
 * (HyParView §4.1), and does not check whether they are alive.
 *
 * `HyParView` owns the view. A peer is removed when it becomes a neighbour, or when a request to it fails or times out.
 * In a full view, a new peer replaces a random one.
 */
export class PassiveView extends PeerSet {
  readonly capacity: number;

  constructor(capacity: number) {
    super();
    this.capacity = capacity;
  }

  /** Adds a peer. If this set is full, a random peer is removed first. */
  insert(peer: string, random: () => number): void {
    if (this.has(peer)) return;
    if (this.size >= this.capacity) this.delete(this.pick(random)!);
    this.add(peer);
  }
}
