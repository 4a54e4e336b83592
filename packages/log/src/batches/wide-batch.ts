/**
 * Events with many keys fill many narrow drafts, of `BATCH_KEYS` keys each. A wide batch joins such drafts, which become
 * its slices. It is an ordinary batch, whose last event ends with the label `slices`. The label holds:
 *
 *   bytes             field
 *   2 for each slice  count of the slice's events
 *   64                the second signature (`slice-tree.ts`)
 *   1                 count of slices
 *
 * The label does not belong to the last slice, so each slice has exactly the bytes of its draft.
 */
import { isLabelled, keyOf, LABEL_TAG, varintSize, writeVarint } from "@meshwork/protocol";
import {
  BATCH_BYTES,
  claimInput,
  type Draft,
  endOfEventAt,
  HEAD_BYTES,
  LENGTH_BYTES,
  lengthAt,
  NAMES_AT,
  type Sign,
  Views,
} from "./batch.js";
import { COUNT_BYTES, claimOf, hashOfSlice, hashOfTree, MAX_SLICES, SIGNATURE_BYTES } from "./slice-tree.js";

/** A wide batch costs two signatures and is hashed twice, so joining fewer drafts would save nothing. */
export const MIN_SLICES = 4;
/** Hashing a larger draft a second time would take about as long as signing it. */
export const MAX_SLICE_BYTES: number = 16 * 1024;
/**
 * An excerpt has one hash for each level of the tree, and hashes cannot be compressed. Small drafts therefore get a lower
 * tree. With `MAX_SLICES`, a compressed read of tiny events by key would take 1.4 times the bytes of narrow batches.
 */
const SMALL_DRAFT_BYTES = 1024;
const MAX_SMALL_SLICES = 16;

export interface Slice {
  /** The count of the batch's events before this slice. */
  readonly skipped: number;
  readonly count: number;
  /** The events, each prefixed with its length. */
  readonly events: Buffer;
}

const contentBytesOf = (sliceCount: number): number => COUNT_BYTES * sliceCount + SIGNATURE_BYTES + 1;
const labelBytesOf = (sliceCount: number): number =>
  1 + varintSize(contentBytesOf(sliceCount)) + contentBytesOf(sliceCount);

export const namesOf = (bytes: Buffer): Buffer => bytes.subarray(NAMES_AT, HEAD_BYTES);
export const secondSignatureOf = (bytes: Buffer): Buffer => bytes.subarray(-1 - SIGNATURE_BYTES, -1);

/** Joins small drafts that are adjacent in memory. It overwrites them, so only the result may be used afterwards. */
export function widened(drafts: readonly Draft[]): Draft[] {
  const result: Draft[] = [];
  for (let from = 0; from < drafts.length; ) {
    const end = endOfJoinable(drafts, from);
    const isWide = end - from >= MIN_SLICES;
    result.push(isWide ? join(drafts.slice(from, end)) : drafts[from]!);
    from = isWide ? end : from + 1;
  }
  return result;
}

function endOfJoinable(drafts: readonly Draft[], from: number): number {
  const { buffer, byteOffset, length } = drafts[from]!.bytes;
  const most = length < SMALL_DRAFT_BYTES ? MAX_SMALL_SLICES : MAX_SLICES;
  let end = from;
  for (let size = 0; end < Math.min(drafts.length, from + most); end++) {
    const { bytes } = drafts[end]!;
    if (bytes.length > MAX_SLICE_BYTES || bytes.byteOffset !== byteOffset + size || bytes.buffer !== buffer) break;
    size += bytes.length;
    if (size > HEAD_BYTES + BATCH_BYTES) break;
  }
  // A further label would change the body of a plain or malformed event. An event with a key is neither.
  while (end - from >= MIN_SLICES && keyOf(lastEventOf(drafts[end - 1]!)) === undefined) end--;
  return end;
}

function lastEventOf({ bytes, count }: Draft): Buffer {
  let at = HEAD_BYTES;
  for (let left = count; left > 1; left--) at = endOfEventAt(bytes, at);
  return bytes.subarray(at + LENGTH_BYTES);
}

/** The headers that are no longer needed make more than enough room for the label. */
function join(drafts: readonly Draft[]): Draft {
  const { buffer, byteOffset } = drafts[0]!.bytes;
  const memory = Buffer.from(buffer, byteOffset);
  const lastLength = lastEventOf(drafts.at(-1)!).length;
  let [from, at, count] = [0, HEAD_BYTES, 0];
  for (const draft of drafts) {
    memory.copyWithin(at, from + HEAD_BYTES, from + draft.bytes.length);
    from += draft.bytes.length;
    at += draft.bytes.length - HEAD_BYTES;
    count += draft.count;
  }
  memory.writeUInt32BE(lastLength + labelBytesOf(drafts.length), at - lastLength - LENGTH_BYTES);
  at = writeVarint(memory, memory.writeUInt8(LABEL_TAG.slices, at), contentBytesOf(drafts.length));
  for (const draft of drafts) at = memory.writeUInt16BE(draft.count, at);
  return { bytes: memory.subarray(0, memory.writeUInt8(drafts.length, at + SIGNATURE_BYTES)), count, signSlices };
}

export function signSlices(topic: string, bytes: Buffer, sign: Sign): void {
  secondSignatureOf(bytes).set(sign(claimInput(topic, claimOfSlices(namesOf(bytes), slicesOf(bytes)!))));
}

export function claimOfSlices(
  names: Buffer,
  slices: readonly Slice[],
  onHash?: Parameters<typeof hashOfTree>[3],
): Buffer {
  const known = (from: number, end: number) =>
    end - from > 1 ? undefined : hashOfSlice(names, slices[from]!.skipped, slices[from]!.events);
  return claimOf(names, slices.length, hashOfTree(0, slices.length, known, onHash));
}

/**
 * Returns the slices of a valid batch, or undefined if it is not wide. An event can imitate the label, so only the second
 * signature proves that the result is right.
 */
export function slicesOf(bytes: Buffer): Slice[] | undefined {
  const sliceCount = bytes[bytes.length - 1]!;
  if (sliceCount < MIN_SLICES || sliceCount > MAX_SLICES || bytes.length > HEAD_BYTES + BATCH_BYTES) return undefined;
  const labelAt = bytes.length - labelBytesOf(sliceCount);
  if (labelAt <= HEAD_BYTES || bytes[labelAt] !== LABEL_TAG.slices) return undefined;
  const [countsAt, views] = [bytes.length - contentBytesOf(sliceCount), new Views(bytes)];
  const slices: Slice[] = [];
  for (let at = HEAD_BYTES, skipped = 0; slices.length < sliceCount; ) {
    const count = bytes.readUInt16BE(countsAt + COUNT_BYTES * slices.length);
    const from = at;
    let lastAt = at;
    for (let left = count; left > 0; left--) {
      if (at + LENGTH_BYTES > labelAt) return undefined;
      lastAt = at;
      at += LENGTH_BYTES + lengthAt(bytes, at);
    }
    let events = views.subarray(from, Math.min(at, labelAt));
    const isLast = slices.length === sliceCount - 1;
    if (count === 0 || events.length > MAX_SLICE_BYTES || (isLast ? at !== bytes.length : at > labelAt))
      return undefined;
    if (isLast) {
      events = Buffer.from(events);
      events.writeUInt32BE(labelAt - lastAt - LENGTH_BYTES, lastAt - from);
    }
    slices.push({ skipped, count, events });
    skipped += count;
  }
  return slices;
}

/** Whether `stored` is what a log has made of the appended event. The log may have added the label `slices`. */
export function isStoredAs(appended: Uint8Array, stored: Uint8Array): boolean {
  const hasLabel = isLabelled(appended) && stored[appended.length] === LABEL_TAG.slices;
  return Buffer.compare(appended, hasLabel ? stored.subarray(0, appended.length) : stored) === 0;
}
