/**
 * An index stores keys only as hashes. It holds the hash of each key and the hashes of the key's prefixes, so it also
 * serves filters such as `berlin/#`. The hashes are stored in files, so the hash function must never change.
 */

/**
 * Slashes divide a key into levels. Besides the whole key, the index hashes each prefix of the key that has at most
 * this many levels.
 */
const MAX_LEVELS = 4;
const SLASH = "/".charCodeAt(0);
/** These two numbers define FNV-1a. */
const [OFFSET_BASIS, PRIME] = [0x811c9dc5, 0x01000193];

/** Reduces the hash to 30 bits, so that V8 can store it as a small integer without an allocation. */
const finish = (state: number): number => (state ^ (state >>> 15)) & 0x3fffffff;

function hashKey(key: string, beginnings?: Set<number>): number {
  let state = OFFSET_BASIS;
  for (let at = 0, levels = 0; at < key.length; at++) {
    const code = key.charCodeAt(at);
    if (code === SLASH && ++levels <= MAX_LEVELS) beginnings?.add(finish(state));
    state = Math.imul(state ^ code, PRIME);
  }
  return finish(state);
}

export function addKeyHashes(key: string, hashes: Set<number>): void {
  hashes.add(hashKey(key, hashes));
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

export function encodeHashes(hashes: ReadonlySet<number>): Buffer {
  const bytes = Buffer.allocUnsafeSlow(HASH_BYTES * hashes.size);
  let at = 0;
  for (const hash of hashes) at = bytes.writeUInt32BE(hash, at);
  return bytes;
}

/**
 * Whether the list contains the hash. The byte search can falsely match across two adjacent hashes. Like a collision, a
 * false match costs only an unnecessary read.
 */
export const hasHash = (hashes: Buffer, hash: number): boolean => hashes.includes(encodeHashes(new Set([hash])));
