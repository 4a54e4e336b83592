/**
 * Holds the keys of one topic that have a change with a time in the future. Each of these keys has a clock of its own,
 * which begins at that time and runs slowly, so that the true time catches up with it. Writers that know a key's clock
 * therefore keep their changes in order, even without seeing each other's changes.
 *
 * Keys are known by their hashes. A key that shares its hash with such a key gets later times too, which is harmless.
 *
 * `ChangeTimes` owns the instance, and removes a key when its time has passed. A topic has at most `MAX_KEYS` keys.
 */
import type { Clock } from "@meshwork/base";
import { MAX_TIME_MS } from "@meshwork/protocol";

/** At this speed, a key's clock tells changes apart that are 8 ms apart, and stays ahead for a seventh longer. */
const SPEED = 1 / 8;
/** A key takes about 100 bytes. */
const MAX_KEYS = 50_000;
const MAX_NODE_KEYS = 200_000;
/** One answer tells a writer of at most this many keys. */
const MAX_TOLD = 1_000;
const [HASH_BYTES, TIME_BYTES] = [4, 6];
const ENTRY_BYTES = HASH_BYTES + TIME_BYTES;

/** This number stands for all keys. No key has it as its hash, and other nodes are never told of it. */
export const ALL_KEYS = 2 ** 30;

/** Counts the future keys of all topics of a node. */
export interface KeyCount {
  size: number;
}

export class FutureKeys {
  /** This number grows whenever a key's clock is set forward. */
  version = 0;
  readonly #clock: Clock;
  readonly #count: KeyCount;
  /** For each hash, the time that the key's clock would have shown at the monotonic time 0. */
  readonly #originsMs = new Map<number, number>();
  /** The hashes whose future change is in this log. Of the other changes, the node has only heard. */
  readonly #stored = new Set<number>();
  #latestOriginMs = Number.NEGATIVE_INFINITY;
  /** The latest changes of the clocks, oldest first. `writer` is the node whose event has caused the change. */
  #news: { readonly hash: number; readonly writer: string | undefined }[] = [];

  constructor(clock: Clock, count: KeyCount) {
    this.#clock = clock;
    this.#count = count;
  }

  get size(): number {
    return this.#originsMs.size;
  }

  /** The latest time of any key. */
  get latestMs(): number {
    return this.#timeAt(this.#latestOriginMs);
  }

  /** Returns the time on the key's clock, or minus infinity if the key has no clock. */
  timeOf(hash: number): number {
    return this.#timeAt(this.#originsMs.get(hash) ?? Number.NEGATIVE_INFINITY);
  }

  #timeAt(originMs: number): number {
    return Math.min(originMs + this.#ranMs, MAX_TIME_MS - 1);
  }

  get #ranMs(): number {
    return Math.floor(SPEED * this.#clock.nowMs());
  }

  /** Sets a key's clock forward to this time. Returns false if there is no room for the key. */
  raise(hash: number, timeMs: number, writer?: string): boolean {
    if (timeMs <= this.timeOf(hash)) return true;
    if (!this.#originsMs.has(hash)) {
      if (hash !== ALL_KEYS && (this.size >= MAX_KEYS || this.#count.size >= MAX_NODE_KEYS)) return false;
      this.#count.size++;
    }
    const originMs = timeMs - this.#ranMs;
    this.#originsMs.set(hash, originMs);
    this.#latestOriginMs = Math.max(this.#latestOriginMs, originMs);
    if (hash === ALL_KEYS) return true;
    this.version++;
    if (this.#news.push({ hash, writer }) >= 2 * MAX_TOLD) this.#news = this.#news.slice(-MAX_TOLD);
    return true;
  }

  markStored(hash: number): void {
    if (this.#originsMs.has(hash)) this.#stored.add(hash);
  }

  isStored(hash: number): boolean {
    return this.#stored.has(hash);
  }

  /** Sets all clocks forward by a millisecond. */
  step(): void {
    for (const [hash, originMs] of this.#originsMs) this.#originsMs.set(hash, originMs + 1);
    this.#latestOriginMs++;
  }

  removeBefore(timeMs: number): void {
    const ranMs = this.#ranMs;
    for (const [hash, originMs] of this.#originsMs)
      if (originMs + ranMs < timeMs && this.#originsMs.delete(hash)) {
        this.#stored.delete(hash);
        this.#count.size--;
      }
    if (this.size === 0) this.#news = [];
  }

  /**
   * Encodes the clocks that are ahead of `nowMs` for a writer. If the writer has been told at `version`, it gets only
   * the clocks that other nodes have set forward since.
   */
  newsFor(writer: string, version: number | undefined, nowMs: number, most = MAX_TOLD): Buffer | undefined {
    if (version === this.version || this.latestMs < nowMs) return undefined;
    const news = version === undefined ? undefined : this.#news.slice(version - this.version);
    const hashes = new Set<number>();
    for (const hash of news?.flatMap((each) => (each.writer === writer ? [] : each.hash)) ?? this.#originsMs.keys())
      if (hash !== ALL_KEYS && this.timeOf(hash) >= nowMs && hashes.add(hash).size >= most) break;
    return hashes.size === 0 ? undefined : this.encode([...hashes]);
  }

  encode(hashes: readonly number[] = [...this.#originsMs.keys()]): Buffer {
    const bytes = Buffer.alloc(ENTRY_BYTES * hashes.length);
    let at = 0;
    for (const hash of hashes) at = bytes.writeUIntBE(this.timeOf(hash), bytes.writeUInt32BE(hash, at), TIME_BYTES);
    return bytes;
  }
}

/** Decodes the result of `FutureKeys.encode`. An incomplete last entry is ignored. */
export function* futureKeysIn(encoded: Uint8Array): Generator<[hash: number, timeMs: number]> {
  const bytes = Buffer.from(encoded.buffer, encoded.byteOffset, encoded.length);
  for (let at = 0; at + ENTRY_BYTES <= bytes.length; at += ENTRY_BYTES)
    yield [bytes.readUInt32BE(at), bytes.readUIntBE(at + HASH_BYTES, TIME_BYTES)];
}
