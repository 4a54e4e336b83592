/** Decides whether the end of a log is intact, is an interrupted write, or has lost events. */
import { DecodeError } from "@meshwork/base";
import {
  type Batch,
  batchLength,
  decodeUnchecked,
  HEAD_BYTES,
  isDamaged,
  LENGTH_BYTES,
  MAX_BATCH_BYTES,
} from "../batches/batch.js";
import { withFile } from "../disk/disk.js";
import { Position } from "../positions/position.js";
import type { EndBound } from "./end-bound.js";
import { nextName } from "./file-names.js";
import type { Damage, LogDisk, LogFile } from "./log-file.js";
import { recordBatch } from "./recovery.js";
import { SignatureSums, sumsOf } from "./signature-sums.js";
import { writtenSizeOf } from "./written-size.js";

/** A disk writes this many bytes either whole or not at all. */
const SECTOR_BYTES = 512;

export type EndState =
  | { readonly kind: "whole" }
  /** The bytes in `tail` come from a write that a crash has interrupted. Their events were never confirmed. */
  | { readonly kind: "torn"; readonly tail: Damage }
  /** `hidden` is the highest possible number of events in the part of `tail` that the bound knows nothing about. */
  | { readonly kind: "damaged"; readonly tail: Damage; readonly hidden: number };

/** The smallest event is empty, and takes only the bytes of its length. */
const mostEventsIn = (bytes: number): number => Math.max(0, Math.floor((bytes - HEAD_BYTES) / LENGTH_BYTES));

/** Returns the highest possible number of events in those parts of `places` that the bound knows nothing about. */
export function mostEventsBeyond(bound: EndBound | undefined, places: readonly Damage[]): number {
  const { sequence = 0, size = 0 } = bound ?? {};
  let count = 0;
  for (const { file, at, bytes } of places) {
    const ahead = Number.parseInt(file, 10) - sequence;
    if (ahead >= 0) count += mostEventsIn(at + bytes - Math.max(at, ahead === 0 ? size : 0));
  }
  return count;
}

/**
 * `last` is the log's newest file, whose last whole batch ends at the offset `end`. `isUnreadable` means that the disk
 * could not read a part of that file. `seen` holds the events of all files.
 */
export function endStateOf(
  last: LogFile | undefined,
  end: number,
  bound: EndBound | undefined,
  isUnreadable: boolean,
  seen?: Position,
): EndState {
  const { name = "0", size = 0 } = last ?? {};
  // The bound may describe other files with the same events. That happens if a keeper has fetched its events again
  // while its folder was away, and the folder is now back.
  const hasAll = bound !== undefined && seen !== undefined && bound.events.without(seen).count === 0;
  if (hasAll && size > 0 && end === size && !isUnreadable) return { kind: "whole" };
  const sequence = Number.parseInt(name, 10);
  if (bound !== undefined && bound.sequence > sequence)
    return { kind: "damaged", tail: { file: nextName(`${bound.sequence - 1}`), at: 0, bytes: bound.size }, hidden: 0 };
  const known = Math.max(end, bound?.sequence === sequence ? bound.size : 0);
  const tail = { file: name, at: end, bytes: Math.max(size, known) - end };
  if (tail.bytes === 0) return { kind: "whole" };
  if (known === end && !isUnreadable) return { kind: "torn", tail };
  return { kind: "damaged", tail, hidden: mostEventsIn(size - known) };
}

/**
 * After a crash, the bound lags behind the log. This function extends it over a damaged batch at the offset `end` of the
 * last file, if that batch was written whole. A write that was interrupted is too short, or has sectors of zeros. The
 * bound also gets the batch's events if they continue the events of `writer`.
 */
export async function boundWithLastBatch(
  disk: LogDisk,
  { last, end, seen, writer }: { last: LogFile | undefined; end: number; seen: Position; writer?: string },
  bound: EndBound | undefined,
): Promise<EndBound | undefined> {
  if (last === undefined || endStateOf(last, end, bound, false, seen).kind !== "torn") return bound;
  // The batch may end with zeros, which the size of `last` leaves out. A running node may have completed the batch since.
  const length = Math.min(last.size - end + SECTOR_BYTES, MAX_BATCH_BYTES);
  const batch = writtenBatchIn(await withFile(disk, last.name, (file) => file.read(end, length)), end);
  if (batch === undefined || !isDamaged(batch)) return bound;
  const events = (bound?.events ?? seen).copy();
  const isNext = batch.first === Math.max(0, ...seen.endsOf(batch.writer).map(({ n }) => n)) + 1;
  if (batch.writer === writer && isNext && batch.last - batch.first < mostEventsIn(batch.bytes.length))
    recordBatch(events, batch);
  const [sequence, size] = [Number.parseInt(last.name, 10), end + batch.bytes.length];
  return { events, deleted: bound?.deleted ?? new Position(), sequence, size };
}

/**
 * Returns the place of the newest batch that has a checksum, if the log's files end before it. `names` lists the log's
 * folder, and `last` is its newest log file. Resolves with undefined if the files cannot be read.
 */
export async function endBeyondFiles(
  disk: LogDisk,
  names: readonly string[],
  last: string | undefined,
): Promise<Damage | undefined> {
  const file = [nextName(last), last].find((name) => name !== undefined && names.includes(sumsOf(name)));
  if (file === undefined) return undefined;
  try {
    const at = (await SignatureSums.read(disk, file))?.lastAt ?? -1;
    const size = file === last ? await withFile(disk, file, writtenSizeOf) : 0;
    return at >= size ? { file, at, bytes: 0 } : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Whether `bytes`, which begin at the offset `at` of their file, have only zeros in one of the disk's sectors. The
 * search covers the sectors that hold the first `length` bytes.
 */
export function hasSectorOfZeros(bytes: Buffer, at: number, length = bytes.length): boolean {
  for (let from = -(at % SECTOR_BYTES); from < length; from += SECTOR_BYTES)
    if (!bytes.subarray(Math.max(0, from), from + SECTOR_BYTES).some(Boolean)) return true;
  return false;
}

/** `tail` begins at the offset `at` of its file. The header of the returned batch may be damaged. */
function writtenBatchIn(tail: Buffer, at: number): Batch | undefined {
  try {
    const length = batchLength(tail) ?? Number.POSITIVE_INFINITY;
    if (length > tail.length) return undefined;
    const bytes = tail.subarray(0, length);
    return hasSectorOfZeros(bytes, at) ? undefined : decodeUnchecked(bytes);
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}
