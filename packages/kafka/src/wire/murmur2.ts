/** The hash with which Kafka's Java producer chooses the partition of a key: Austin Appleby's MurmurHash2. */

const SEED = 0x9747b28c;
const MULTIPLIER = 0x5bd1e995;

/** Returns the hash of a range of bytes as a signed 32-bit integer. */
export function murmur2(bytes: Uint8Array, start = 0, end = bytes.length): number {
  let hash = SEED ^ (end - start);
  let at = start;
  for (; at + 4 <= end; at += 4) {
    const word = bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
    const mixed = Math.imul(word, MULTIPLIER);
    hash = Math.imul(hash, MULTIPLIER) ^ Math.imul(mixed ^ (mixed >>> 24), MULTIPLIER);
  }
  if (at < end) {
    for (let shift = 0; at < end; at++, shift += 8) hash ^= bytes[at]! << shift;
    hash = Math.imul(hash, MULTIPLIER);
  }
  hash = Math.imul(hash ^ (hash >>> 13), MULTIPLIER);
  return hash ^ (hash >>> 15);
}

/** Returns the partition that Kafka's Java producer chooses for the key in a range of bytes. */
export const partitionOfKey = (partitions: number, bytes: Uint8Array, start = 0, end = bytes.length): number =>
  (murmur2(bytes, start, end) & 0x7fffffff) % partitions;
