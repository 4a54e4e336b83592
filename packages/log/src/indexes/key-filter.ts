/**
 * A Bloom filter of the key hashes of one log file. Each hash sets four bits, all in the same 32-bit word of the
 * filter. A search for a key therefore reads only one disk page of the filter, however many keys the file has. The
 * false-positive rate is about 1 %.
 */
import { HASH_BYTES } from "../batches/key-hashes.js";

const WORD_BYTES = 4;
/**
 * A new Bloom filter is halved in size repeatedly. The halving stops before more than this fraction of the filter's
 * bits would be set.
 */
const MAX_FILL = 0.3;

function bitsOf(hash: number): number {
  const mixed = Math.imul(hash, 0x9e3779b1);
  // No mask is needed, because `<<` uses only the low five bits of its right operand.
  return (1 << (mixed >>> 27)) | (1 << (mixed >>> 22)) | (1 << (mixed >>> 17)) | (1 << (mixed >>> 12));
}

/**
 * Builds the Bloom filter of a file. `lists` holds the key hashes of each block. The size of the filter is a power of
 * two.
 */
export function filterOf(lists: readonly Buffer[]): Buffer {
  const count = lists.reduce((sum, { length }) => sum + length / HASH_BYTES, 0);
  let words = new Int32Array(2 ** Math.ceil(Math.log2(count / 2 + 1)));
  for (const hashes of lists) addHashes(words, hashes);
  // Halve the filter as long as few of its bits are set. The initial size is based on `count`, and is usually far too
  // large: a key that occurs in many blocks of the file is counted once for each block.
  while (words.length > 1) {
    const half = words.slice(words.length / 2);
    if (merge(half, words) > MAX_FILL * 32 * half.length) break;
    words = half;
  }
  const filter = Buffer.allocUnsafeSlow(WORD_BYTES * words.length);
  for (let at = 0; at < words.length; at++) filter.writeInt32BE(words[at]!, WORD_BYTES * at);
  return filter;
}

function addHashes(words: Int32Array, hashes: Buffer): void {
  const view = new DataView(hashes.buffer, hashes.byteOffset);
  for (let at = 0; at < hashes.length; at += HASH_BYTES) {
    const hash = view.getInt32(at);
    words[hash & (words.length - 1)]! |= bitsOf(hash);
  }
}

/** Adds the bits of the first words of `source` to `target`, and returns how many bits of `target` are set. */
function merge(target: Int32Array, source: Int32Array): number {
  let count = 0;
  for (let at = 0; at < target.length; at++) {
    target[at]! |= source[at]!;
    count += countBits(target[at]!);
  }
  return count;
}

/** Adds the bits up in pairs, then in fours, and then in bytes (Warren, "Hacker's Delight", chapter 5). */
function countBits(word: number): number {
  const pairs = word - ((word >>> 1) & 0x55555555);
  const fours = (pairs & 0x33333333) + ((pairs >>> 2) & 0x33333333);
  return Math.imul((fours + (fours >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
}

/** Returns the offset of the word that holds a hash, in a filter of this size. */
export const wordOffsetOf = (hash: number, filterBytes: number): number => (WORD_BYTES * hash) % filterBytes;

export const isInWord = (hash: number, word: number): boolean => (word & bitsOf(hash)) === bitsOf(hash);
