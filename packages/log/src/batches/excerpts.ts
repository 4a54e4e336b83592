/**
 * An excerpt holds consecutive slices of a wide batch, and proves that the writer has signed them. It exists only on the
 * stream of a read with a key filter, and is never stored.
 *
 *   offset  bytes  field
 *        0      4  marker
 *        4      4  length of the excerpt
 *        8     66  the batch's header from byte 104
 *       74     64  the second signature
 *      138      1  count of the batch's slices
 *      139      1  index of the excerpt's first slice
 *      140      1  index after the excerpt's last slice
 *      141      2  count of the batch's events before the excerpt
 *
 * The batch's hash tree follows from left to right. A subtree without a slice of the excerpt is its hash (16 bytes). A
 * slice of the excerpt is the count of its events (2 bytes) and the events.
 */
import { DecodeError } from "@meshwork/base";
import {
  BATCH_MARKER,
  type Batch,
  decodeUnchecked,
  LENGTH_BYTES,
  lengthAt,
  NAMES_AT,
  type SliceProof,
} from "./batch.js";
import { COUNT_BYTES, claimOf, hashOfSlice, hashOfTree, MAX_SLICES, NODE_BYTES } from "./slice-tree.js";
import { claimOfSlices, MAX_SLICE_BYTES, namesOf, type Slice, secondSignatureOf } from "./wide-batch.js";

export const EXCERPT_CODE = 0xb76d6c65;
const AT = { length: 4, names: 8, signature: 74, sliceCount: 138, from: 139, end: 140, skipped: 141, tree: 143 };
/** An excerpt holds at most this many bytes of events, because a broken stream cannot resume it. */
export const MAX_EXCERPT_EVENT_BYTES: number = MAX_SLICE_BYTES;
const MAX_BYTES = AT.tree + MAX_SLICES * NODE_BYTES + MAX_EXCERPT_EVENT_BYTES;

/** Makes the excerpts of one wide batch. Check `proof` before sending any of them. */
export class Excerpts {
  readonly proof: SliceProof;
  readonly #names: Buffer;
  readonly #slices: readonly Slice[];
  readonly #hashes = new Map<number, string>();

  constructor({ bytes }: Batch, slices: readonly Slice[]) {
    this.#names = namesOf(bytes);
    this.#slices = slices;
    const claim = claimOfSlices(this.#names, slices, (from, end, hash) =>
      this.#hashes.set(from * MAX_SLICES + end, hash),
    );
    this.proof = { claim, signature: secondSignatureOf(bytes) };
  }

  /** Encodes the slices from `from` to before `end`. */
  encode(from: number, end: number): Buffer {
    const slices = this.#slices;
    const parts = [Buffer.alloc(AT.names), this.#names, this.proof.signature];
    parts.push(Buffer.of(slices.length, from, end), encodeCount(slices[from]!.skipped));
    hashOfTree(0, slices.length, (left, right) => {
      const hash = this.#hashes.get(left * MAX_SLICES + right)!;
      if (right <= from || left >= end) parts.push(Buffer.from(hash, "hex"));
      else if (left < from || right > end) return undefined;
      else for (const { count, events } of slices.slice(left, right)) parts.push(encodeCount(count), events);
      return hash;
    });
    const excerpt = Buffer.concat(parts);
    excerpt.writeUInt32BE(excerpt.length, excerpt.writeUInt32BE(EXCERPT_CODE));
    return excerpt;
  }
}

const encodeCount = (count: number): Buffer => Buffer.of(count >> 8, count);

/** Returns the length of the excerpt that begins at the offset `at`, or undefined if `bytes` is too short to tell. */
export function excerptLength(bytes: Buffer, at: number): number | undefined {
  if (bytes.length - at < AT.names) return undefined;
  const length = bytes.readUInt32BE(at + AT.length);
  if (length <= AT.tree || length > MAX_BYTES) throw new DecodeError("an excerpt of an impossible length", AT.length);
  return length;
}

/**
 * Decodes an excerpt whose length `excerptLength` has accepted. Throws only `DecodeError`. Nothing in the result can be
 * trusted until `isSigned` has accepted it.
 */
export function decodeExcerpt(excerpt: Buffer): Batch {
  const [sliceCount, from, end] = [excerpt[AT.sliceCount]!, excerpt[AT.from]!, excerpt[AT.end]!];
  if (from >= end || end > sliceCount || sliceCount > MAX_SLICES) throw new DecodeError("impossible slices", AT.from);
  const names = excerpt.subarray(AT.names, AT.signature);
  const parts = [BATCH_MARKER, Buffer.alloc(NAMES_AT - BATCH_MARKER.length), names];
  const skipped = excerpt.readUInt16BE(AT.skipped);
  let [at, passed] = [AT.tree, skipped];
  /** Passes so many bytes, and returns their offset. */
  const take = (length: number): number => {
    if (at + length > excerpt.length) throw new DecodeError("an excerpt that is cut off", at);
    at += length;
    return at - length;
  };
  const root = hashOfTree(0, sliceCount, (left, right) => {
    if (right <= from || left >= end) return excerpt.toString("hex", take(NODE_BYTES), at);
    if (right - left > 1) return undefined;
    const count = excerpt.readUInt16BE(take(COUNT_BYTES));
    if (count === 0 || passed + count >= 2 ** (8 * COUNT_BYTES)) throw new DecodeError("a wrong count of events", at);
    const eventsAt = at;
    for (let index = 0; index < count; index++) take(lengthAt(excerpt, take(LENGTH_BYTES)));
    parts.push(excerpt.subarray(eventsAt, at));
    passed += count;
    return hashOfSlice(names, passed - count, parts.at(-1)!);
  });
  if (at !== excerpt.length) throw new DecodeError("slices do not fill the excerpt", at);
  const bytes = Buffer.concat(parts);
  bytes.writeUInt32BE(bytes.length, AT.length);
  const whole = decodeUnchecked(bytes);
  const [first, last] = [whole.first + skipped, whole.first + passed - 1];
  if (last > whole.last) throw new DecodeError("impossible numbers", AT.skipped);
  const signature = Buffer.from(excerpt.subarray(AT.signature, AT.sliceCount));
  // `hash` is empty and `before` is `NO_HASH`, so an excerpt is no link of a chain that `areSigned` could follow.
  return { ...whole, first, last, hash: "", proof: { claim: claimOf(names, sliceCount, root), signature } };
}
