/**
 * An index stores keys only as hashes. It holds the hash of each key and the hashes of the key's prefixes, so it also
 * serves filters such as `berlin/#`. The hashes are stored in files, so the hash function must never change.
 */
import { randomInt } from "node:crypto";
import { isLabelled, likelyKeyOf, likelyKeyOffset } from "@meshwork/protocol";

/**
 * Slashes divide a key into levels. Besides the whole key, the index hashes each prefix of the key that has at most
 * this many levels.
 */
const MAX_LEVELS = 4;
const SLASH = "/".charCodeAt(0);
const MAX_ASCII = 0x7f;
/** These two numbers define FNV-1a. They are signed, so that V8 computes with integers. */
const [OFFSET_BASIS, PRIME] = [0x811c9dc5 | 0, 0x01000193];

/** Reduces the hash to 30 bits, so that V8 can store it as a small integer without an allocation. */
const finish = (state: number): number => (state ^ (state >>> 15)) & 0x3fffffff;

/** Spreads hashes over the slots. It is odd and random, so that nobody can choose keys that crowd into a few slots. */
const SPREAD = randomInt(2 ** 30, 2 ** 31) | 1;

/** A set of key hashes with open addressing. Adding to it takes a fraction of the time of a `Set`. */
export class HashSet {
  /** The hashes in the order in which they were added. */
  readonly hashes: number[] = [];
  /** Each slot holds a hash plus 1, or 0 if it is free. At least half of the slots are free. */
  #slots: Int32Array;

  constructor(expectedSize = 0) {
    this.#slots = new Int32Array(Math.max(8, 1 << (32 - Math.clz32(2 * expectedSize))));
  }

  get size(): number {
    return this.hashes.length;
  }

  add(hash: number): void {
    if (!this.#place(hash) || 2 * this.hashes.push(hash) < this.#slots.length) return;
    this.#slots = new Int32Array(2 * this.#slots.length);
    for (const each of this.hashes) this.#place(each);
  }

  /** Returns false if the hash already has a slot. */
  #place(hash: number): boolean {
    const slots = this.#slots;
    const mask = slots.length - 1;
    let at = Math.imul(hash, SPREAD) >>> Math.clz32(mask);
    for (; slots[at] !== 0; at = (at + 1) & mask) if (slots[at] === hash + 1) return false;
    slots[at] = hash + 1;
    return true;
  }
}

type Hashes = { add(hash: number): unknown };

export function hashKey(key: string, beginnings?: Hashes): number {
  let state = OFFSET_BASIS;
  for (let at = 0, levels = 0; at < key.length; at++) {
    const code = key.charCodeAt(at);
    if (code === SLASH && ++levels <= MAX_LEVELS) beginnings?.add(finish(state));
    state = Math.imul(state ^ code, PRIME);
  }
  return finish(state);
}

/**
 * Returns the hash of the key of the event that lies between the offsets `from` and `end`, or undefined if the event
 * has no key. The hashes of the key's prefixes are added to `beginnings`.
 */
export function hashKeyOfEvent(bytes: Uint8Array, from: number, end: number, beginnings?: Hashes) {
  if (!isLabelled(bytes, from, end)) return undefined;
  // Fast path: the bytes of an ASCII key are its character codes, so the key need not become a string.
  const lengthAt = likelyKeyOffset(bytes, from, end);
  if (lengthAt >= 0) {
    const keyEnd = lengthAt + 1 + bytes[lengthAt]!;
    let state = OFFSET_BASIS;
    let at = lengthAt + 1;
    for (let levels = 0; at < keyEnd && bytes[at]! <= MAX_ASCII; at++) {
      if (bytes[at] === SLASH && ++levels <= MAX_LEVELS) beginnings?.add(finish(state));
      state = Math.imul(state ^ bytes[at]!, PRIME);
    }
    if (at === keyEnd) return finish(state);
  }
  const key = likelyKeyOf(bytes.subarray(from, end));
  return key === undefined ? undefined : hashKey(key, beginnings);
}

/**
 * Returns the hash under which an index lists all keys that match the filter. It is the hash of the filter's levels
 * before the first wildcard. Returns undefined if the filter begins with a wildcard.
 */
export function hashOfFilter(filter: string | undefined): number | undefined {
  if (filter === undefined) return undefined;
  const levels = filter.split("/");
  const wild = levels.findIndex((level) => level === "+" || level === "#");
  if (wild === 0) return undefined;
  return hashKey(wild < 0 ? filter : levels.slice(0, Math.min(wild, MAX_LEVELS)).join("/"));
}

export const HASH_BYTES = 4;

export function encodeHashes(hashes: readonly number[]): Buffer {
  const bytes = Buffer.allocUnsafeSlow(HASH_BYTES * hashes.length);
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  for (let index = 0; index < hashes.length; index++) view.setUint32(HASH_BYTES * index, hashes[index]!);
  return bytes;
}

/**
 * Whether the list contains the hash. The byte search can falsely match across two adjacent hashes. Like a collision, a
 * false match costs only an unnecessary read.
 */
export const hasHash = (hashes: Buffer, hash: number): boolean => hashes.includes(encodeHashes([hash]));
