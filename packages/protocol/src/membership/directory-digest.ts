/**
 * A digest of the id, generation and sequence of every member in a directory. The digest is updated with each change,
 * so two directories can be compared without scanning their entries.
 *
 * The first byte of a member's id selects one of 256 buckets. Each entry contributes the first 8 bytes of hash(id,
 * generation u64 BE, sequence u64 BE). A bucket holds the XOR of these contributions. A digest with fewer buckets is
 * computed by XORing adjacent buckets.
 *
 * An attacker with many ids can craft entries whose hashes cancel out. Two nodes that compare their digests then miss a
 * difference between their directories, until one of these entries changes. Gossip still delivers the affected records.
 *
 * `Members` owns the digest, which takes 2 KiB per directory.
 */
import { hexInto } from "@meshwork/base";
import { DIGEST_BYTES, type DigestBits } from "../wire/sync.js";
import type { RecordVersion } from "../wire/version-order.js";

export type Hash = (bytes: Uint8Array) => Uint8Array;

const BUCKETS = 256;

export interface DigestedEntry extends RecordVersion {
  readonly id: string;
}

interface Contribution {
  readonly hash: Hash;
  readonly bucket: number;
  readonly low: number;
  readonly high: number;
}

/** Caches the hash of each entry, because it is needed both when the entry is added and when it is removed. */
const contributions = new WeakMap<DigestedEntry, Contribution>();

export class DirectoryDigest {
  readonly #hash: Hash;
  readonly #words = new Uint32Array(2 * BUCKETS);
  readonly #input = new Uint8Array(48);
  readonly #view = new DataView(this.#input.buffer);

  constructor(hash: Hash) {
    this.#hash = hash;
  }

  /** Adds an entry to the digest, or removes the entry if the digest already includes it. */
  toggle(entry: DigestedEntry): void {
    const { bucket, low, high } = this.#contributionOf(entry);
    this.#words[2 * bucket]! ^= low;
    this.#words[2 * bucket + 1]! ^= high;
  }

  /**
   * Returns the directory's digest, divided into 2^bits buckets of 8 bytes each. The first `bits` bits of a member's id
   * select its bucket.
   */
  at(bits: DigestBits): Uint8Array {
    const folded = new Uint32Array(2 << bits);
    for (let bucket = 0; bucket < BUCKETS; bucket++) {
      const target = bucket >> (8 - bits);
      folded[2 * target]! ^= this.#words[2 * bucket]!;
      folded[2 * target + 1]! ^= this.#words[2 * bucket + 1]!;
    }
    const bytes = new Uint8Array(DIGEST_BYTES << bits);
    const view = new DataView(bytes.buffer);
    for (let i = 0; i < folded.length; i++) view.setUint32(4 * i, folded[i]!, true);
    return bytes;
  }

  #contributionOf(entry: DigestedEntry): Contribution {
    const known = contributions.get(entry);
    if (known?.hash === this.#hash) return known;
    hexInto(entry.id, this.#input);
    this.#writeUint53(32, entry.generation);
    this.#writeUint53(40, entry.sequence);
    const digest = this.#hash(this.#input);
    const word = (at: number) =>
      digest[at]! | (digest[at + 1]! << 8) | (digest[at + 2]! << 16) | (digest[at + 3]! << 24);
    const computed = { hash: this.#hash, bucket: this.#input[0]!, low: word(0), high: word(4) };
    contributions.set(entry, computed);
    return computed;
  }

  #writeUint53(offset: number, value: number): void {
    this.#view.setUint32(offset, Math.floor(value / 2 ** 32));
    this.#view.setUint32(offset + 4, value >>> 0);
  }
}

export function bucketOf(id: string, bits: DigestBits): number {
  return Number.parseInt(id.slice(0, 2), 16) >> (8 - bits);
}
