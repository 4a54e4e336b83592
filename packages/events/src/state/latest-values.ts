/**
 * Holds the newest value of each key. Tables, retained messages and MQTT sessions are built on it.
 *
 * 1. Of two changes to a key, the change with the later time wins. If the times are equal, the higher event id wins.
 * Compaction uses the same order.
 * 2. `nextTime` returns the time for a new change. That time is later than the key's last change, whatever the clocks
 * say.
 * 3. A deletion is remembered, so that an older change cannot bring the key back. A remembered deletion is called a
 * tombstone, and `maxTombstones` limits their number.
 * 4. The caller must limit the number of values, and decides what happens at that limit. A table fails, and a hub
 * refuses the change.
 */
import { type ChangeStamp, isLaterChange, MAX_TIME_MS, nextChangeTime } from "@meshwork/protocol";

/** The part of a `Map` that a reader of values needs. */
export interface ReadonlyValueMap<Change> extends Iterable<[key: string, change: Change]> {
  readonly size: number;
  has(key: string): boolean;
  get(key: string): Change | undefined;
  keys(): IterableIterator<string>;
  values(): IterableIterator<Change>;
}

export interface ValueMap<Change> extends ReadonlyValueMap<Change> {
  set(key: string, change: Change): void;
  delete(key: string): void;
  clear(): void;
}

export interface LatestValuesOptions<Change> {
  /** The map in which the values will be stored. It must be empty. The default is a new `Map`. */
  readonly values?: ValueMap<Change>;
  readonly isDeletion: (change: Change) => boolean;
  readonly bytesOf: (key: string, change: Change) => number;
  /** The maximum number of remembered deletions. Beyond it, the oldest deletion is forgotten. */
  readonly maxTombstones: number;
  /** Called with 1 when a change is added, and with -1 when it is replaced or dropped. */
  readonly onCount?: (count: 1 | -1, change: Change, bytes: number, key: string) => void;
}

export class LatestValues<Change extends ChangeStamp> {
  readonly #options: LatestValuesOptions<Change>;
  readonly #values: ValueMap<Change>;
  readonly #tombstones = new Map<string, Change>();
  #bytes = 0;

  constructor(options: LatestValuesOptions<Change>) {
    this.#options = options;
    this.#values = options.values ?? new Map();
  }

  /** Holds the keys that have a value. */
  get values(): ReadonlyValueMap<Change> {
    return this.#values;
  }

  /** The number of keys that have a value, plus the number of deleted keys that are still remembered. */
  get size(): number {
    return this.#values.size + this.#tombstones.size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Returns the newest change of a key, which may be a deletion. */
  lastOf(key: string): Change | undefined {
    return this.#values.get(key) ?? this.#tombstones.get(key);
  }

  /** Returns the newest change of each key, including deletions. */
  changes(): [key: string, change: Change][] {
    return [...this.#values, ...this.#tombstones];
  }

  /** Yields the newest change of each key, including deletions. The keys themselves are not yielded. */
  *winners(): Generator<Change> {
    yield* this.#values.values();
    yield* this.#tombstones.values();
  }

  /**
   * Returns a timestamp with which a new change overrides the key's last change. Returns undefined if the last change
   * already has the maximum timestamp.
   */
  nextTime(key: string, nowMs: number): number | undefined {
    return nextChangeTime(nowMs, this.lastOf(key)?.changedAtMs ?? 0);
  }

  /**
   * Applies the change if it is newer than the key's last change, unless `hasRoom` returns false. A change dated after
   * `MAX_TIME_MS` is always ignored, because no later change could override it.
   */
  apply(key: string, change: Change, hasRoom?: () => boolean): "applied" | "lost" | "no-room" {
    const known = this.lastOf(key);
    if (change.changedAtMs > MAX_TIME_MS || (known !== undefined && !isLaterChange(change, known))) return "lost";
    if (hasRoom?.() === false) return "no-room";
    if (this.#options.isDeletion(change)) this.#bury(key, change);
    else this.#set(key, change);
    this.#count(1, key, change);
    return "applied";
  }

  /** A key that already has a value keeps its place in the order of `values`. */
  #set(key: string, change: Change): void {
    const known = this.#values.get(key);
    if (known === undefined) this.drop(key);
    else this.#count(-1, key, known);
    this.#values.set(key, change);
  }

  #bury(key: string, deletion: Change): void {
    this.drop(key);
    if (this.#tombstones.size >= this.#options.maxTombstones) this.drop(this.#tombstones.keys().next().value!);
    this.#tombstones.set(key, deletion);
  }

  /** Forgets a key, and leaves no tombstone. */
  drop(key: string): void {
    const known = this.lastOf(key);
    if (known === undefined) return;
    this.#values.delete(key);
    this.#tombstones.delete(key);
    this.#count(-1, key, known);
  }

  /** Forgets all keys at once. It does not call `onCount`. */
  clear(): void {
    this.#values.clear();
    this.#tombstones.clear();
    this.#bytes = 0;
  }

  /** Makes room by forgetting keys. */
  dropIf(isUseless: (key: string, change: Change) => boolean): void {
    for (const changes of [this.#values, this.#tombstones])
      for (const [key, change] of changes) if (isUseless(key, change)) this.drop(key);
  }

  #count(count: 1 | -1, key: string, change: Change): void {
    const bytes = this.#options.bytesOf(key, change);
    this.#bytes += count * bytes;
    this.#options.onCount?.(count, change, bytes, key);
  }
}
