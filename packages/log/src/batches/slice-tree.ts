/**
 * The hash tree over the slices of a wide batch, and the message of the batch's second signature.
 * docs/internals/wide-batches.md says what that signature proves. Stored batches depend on every detail of this file.
 */
import { hash as digest } from "node:crypto";
import { HEAD_BYTES, NAMES_AT } from "./batch.js";

export const MAX_SLICES = 64;
export const NODE_BYTES = 16;
export const SIGNATURE_BYTES = 64;
/** The size of a count of events. */
export const COUNT_BYTES = 2;
/** The size of the part of a header that names the writer, its incarnation, the events' numbers and their time. */
const NAMES_BYTES: number = HEAD_BYTES - NAMES_AT;

const hashOf = (content: Uint8Array | string): string => digest("sha256", content, "hex").slice(0, 2 * NODE_BYTES);

/** Holds the input of one hash. It is as large as the largest slice so far, and callers limit the size of slices. */
let scratch = Buffer.alloc(0);

/** Hashes a slice together with the names in its batch's header, and the count of the batch's earlier events. */
export function hashOfSlice(names: Uint8Array, skipped: number, events: Uint8Array): string {
  const length = NAMES_BYTES + COUNT_BYTES + events.length;
  if (length > scratch.length) scratch = Buffer.allocUnsafeSlow(length);
  scratch.set(names);
  scratch.set(events, scratch.writeUInt16BE(skipped, NAMES_BYTES));
  return hashOf(scratch.subarray(0, length));
}

/** Returns the hash of the slices from `from` to before `end`, or undefined if it has to be computed from both halves. */
type KnownHash = (from: number, end: number) => string | undefined;

/**
 * Computes the hash of the slices from `from` to before `end`. It visits the tree from left to right. `known` must
 * answer for each single slice, and `onHash` gets each computed hash.
 */
export function hashOfTree(
  from: number,
  end: number,
  known: KnownHash,
  onHash?: (from: number, end: number, hash: string) => void,
): string {
  let hash = known(from, end);
  if (hash === undefined) {
    const middle = (from + end) >> 1;
    hash = hashOf(hashOfTree(from, middle, known, onHash) + hashOfTree(middle, end, known, onHash));
  }
  onHash?.(from, end, hash);
  return hash;
}

/** What the second signature covers, besides its domain and the topic. The count of slices fixes the tree's shape. */
export const claimOf = (names: Uint8Array, sliceCount: number, root: string): Buffer =>
  Buffer.concat([names, Buffer.of(sliceCount), Buffer.from(root, "hex")]);
