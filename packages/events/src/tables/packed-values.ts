/**
 * Maps a table's keys to their values. It works like a `Map`, but packs short values into large buffers ("slabs")
 * outside the heap.
 *
 * 1. A new value is appended to the newest slab.
 * 2. When a quarter of an older slab is outdated, its remaining values move to the newest slab. The older slab is then
 * dropped.
 *
 * A `TableView` owns this map. Because of rule 2, current values make up at least three quarters of the data in each
 * older slab.
 */
import type { ValueMap } from "../state/latest-values.js";
import { KeyRows } from "./key-rows.js";
import { type HeldChange, PackedChange, packedSizeOf, Slab } from "./packed-changes.js";

/**
 * The size of the first slab (a buffer into which a table packs its values). It is small, so that a small table takes
 * little memory. Later slabs grow with the table.
 */
const FIRST_SLAB_BYTES = 1024;
const MAX_SLAB_BYTES = 64 * 1024;
const MIN_USED_SHARE = 3 / 4;

interface UsedSlab {
  readonly id: number;
  readonly slab: Slab;
  usedBytes: number;
}

export class PackedValues implements ValueMap<HeldChange> {
  /**
   * Maps each key to the address of its value. Values are packed into buffers called slabs. An address is the slab's id
   * in `#holders` times `MAX_SLAB_BYTES`, plus the value's offset in the slab.
   */
  readonly #rows: KeyRows;
  /**
   * Maps each id either to a slab (a large buffer that holds many short values), or to a single value that is stored
   * outside the slabs.
   */
  readonly #holders = new Map<number, UsedSlab | HeldChange>();
  /**
   * The ids of dropped slabs (buffers of values) and of dropped single values. A value's numeric address is computed
   * from such an id, so reusing the ids keeps the addresses small.
   */
  readonly #freeIds: number[] = [];
  #newest: UsedSlab | undefined;

  constructor(seed: number) {
    this.#rows = new KeyRows((address) => this.#changeAt(address).key, seed);
  }

  get size(): number {
    return this.#rows.size;
  }

  get slabBytes(): number {
    return [...this.#holders.values()].reduce((sum, each) => sum + (isSlab(each) ? each.slab.bytes.length : 0), 0);
  }

  has(key: string): boolean {
    return this.#rows.get(key) !== undefined;
  }

  get(key: string): HeldChange | undefined {
    const address = this.#rows.get(key);
    return address === undefined ? undefined : this.#changeAt(address);
  }

  set(key: string, change: HeldChange): void {
    const full = this.#newest;
    this.#release(this.#rows.set(key, this.#store(change)));
    if (full !== undefined) this.#dropIfSparse(full);
  }

  delete(key: string): void {
    this.#release(this.#rows.delete(key));
  }

  clear(): void {
    this.#rows.clear();
    this.#holders.clear();
    this.#freeIds.length = 0;
    this.#newest = undefined;
  }

  *keys(): Generator<string> {
    for (const { key } of this.values()) yield key;
  }

  *values(): Generator<HeldChange> {
    for (const address of this.#rows.values()) yield this.#changeAt(address);
  }

  *[Symbol.iterator](): Generator<[string, HeldChange]> {
    for (const change of this.values()) yield [change.key, change];
  }

  #changeAt(address: number): HeldChange {
    const holder = this.#holders.get(idOf(address))!;
    return isSlab(holder) ? new PackedChange(holder.slab, address % MAX_SLAB_BYTES) : holder;
  }

  /** Stores the change, and returns the numeric address with which `#changeAt` finds it again. */
  #store(change: HeldChange): number {
    const size = packedSizeOf(change);
    if (size === undefined) {
      const id = this.#freeId();
      this.#holders.set(id, change);
      return id * MAX_SLAB_BYTES;
    }
    const used = this.#slabWithRoom(size);
    const { id, slab } = used;
    const before = slab.filledBytes;
    const at = slab.add(change);
    used.usedBytes += slab.filledBytes - before;
    return id * MAX_SLAB_BYTES + at;
  }

  #slabWithRoom(size: number): UsedSlab {
    const full = this.#newest;
    if (full !== undefined && full.slab.filledBytes + size <= full.slab.bytes.length) return full;
    const bytes = Math.min(MAX_SLAB_BYTES, Math.max(FIRST_SLAB_BYTES, 2 * (size + (full?.usedBytes ?? 0))));
    this.#newest = { id: this.#freeId(), slab: new Slab(bytes), usedBytes: 0 };
    this.#holders.set(this.#newest.id, this.#newest);
    return this.#newest;
  }

  #freeId(): number {
    return this.#freeIds.pop() ?? this.#holders.size;
  }

  #release(address: number | undefined): void {
    if (address === undefined) return;
    const holder = this.#holders.get(idOf(address))!;
    if (!isSlab(holder)) return void this.#dropHolder(idOf(address));
    holder.usedBytes -= new PackedChange(holder.slab, address % MAX_SLAB_BYTES).size;
    this.#dropIfSparse(holder);
  }

  #dropIfSparse(used: UsedSlab): void {
    const { id, slab, usedBytes } = used;
    if (used === this.#newest || usedBytes >= MIN_USED_SHARE * slab.filledBytes) return;
    if (this.#holders.get(id) !== used) return;
    const newest = this.#newest!;
    for (const change of slab.changes()) {
      const { key } = change;
      if (this.#rows.get(key) === id * MAX_SLAB_BYTES + change.at) this.#rows.set(key, this.#store(change));
    }
    this.#dropHolder(id);
    // Moving the values may have started a new slab (a buffer of values). The slab that was the newest until then is
    // now an older slab, so drop it too if too much of it is outdated.
    this.#dropIfSparse(newest);
  }

  #dropHolder(id: number): void {
    this.#holders.delete(id);
    this.#freeIds.push(id);
  }
}

const idOf = (address: number): number => Math.floor(address / MAX_SLAB_BYTES);
const isSlab = (holder: UsedSlab | HeldChange): holder is UsedSlab => "usedBytes" in holder;
