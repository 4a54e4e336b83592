/** Finds the file and the offset at which a reader has to begin. */

import { removeSpans, spanDecoder } from "../indexes/spans.js";
import type { Position } from "../positions/position.js";
import { decodePosition } from "../positions/position-text.js";
import type { Indexes } from "./indexes.js";
import { type LogDisk, type LogFile, withLogFile } from "./log-file.js";
import type { Pacing } from "./read-pace.js";

/** The parts of a log that a search uses. */
export interface IndexedLog {
  readonly disk: LogDisk;
  readonly files: readonly LogFile[];
  readonly indexes: Indexes;
}

export interface Place {
  readonly file: LogFile;
  /** The offset in the file, or undefined for the file's first batch. */
  readonly at: number | undefined;
}

/**
 * Returns a file and an offset at which a read can begin without missing any `unread` event. Every event in `unread`
 * must be in the log at the moment of the call. Returns undefined if the log has no file.
 */
export async function seek(log: IndexedLog, unread: Position, pacing: Pacing): Promise<Place | undefined> {
  const files = [...log.files];
  const last = files.at(-1);
  if (last === undefined) return undefined;
  const { newest, size } = last;
  if (unread.count === 0) return { file: last, at: size };
  if (newest !== undefined && newest.at < size) {
    const earlier = unread.copy();
    removeSpans(earlier, newest.read.batches);
    if (earlier.count === 0) return { file: last, at: newest.at };
  }
  const file = await firstFileWith({ ...log, files }, unread, pacing);
  // Ignore errors here. If the file cannot be opened, the read gets the same error and handles it.
  const at = await firstBlockWith(log, file, unread, pacing).catch(() => undefined);
  return { file, at };
}

/**
 * Like `seek`, for an event that the log has lost once and has got back. The headers from before the loss list that
 * event too, so a binary search could end at the file that has lost it.
 */
export async function seekReturned(log: IndexedLog, event: Position, pacing: Pacing): Promise<Place | undefined> {
  const files = [...log.files];
  let first = files.length - 1;
  for (; first > 0; first--) {
    const before = await headOf(log, files[first]!).catch(() => undefined);
    await pacing.share?.turn();
    if (before?.contains(event) === false) break;
  }
  return seek({ ...log, files: files.slice(first) }, event, pacing);
}

/**
 * Finds the first file with an unread event. It uses binary search, because a keeper can have thousands of files. It
 * tries the last file first, which is where most readers begin.
 */
async function firstFileWith(log: IndexedLog, unread: Position, { share }: Pacing): Promise<LogFile> {
  const { files } = log;
  let low = 0;
  let high = files.length - 1;
  for (let middle = high; low < high; middle = Math.ceil((low + high) / 2)) {
    const before = await headOf(log, files[middle]!).catch(() => undefined);
    await share?.turn();
    if (before !== undefined && unread.without(before).count === unread.count) low = middle;
    else high = middle - 1;
  }
  return files[low]!;
}

/**
 * Returns the position in the file's header, which lists the events that the log had seen before it began this file.
 * Returns undefined if the header is damaged; the read then begins in an earlier file.
 */
async function headOf({ disk, indexes }: IndexedLog, file: LogFile): Promise<Position | undefined> {
  const before = await (await indexes.known(file))?.before();
  if (before === undefined) return withLogFile(disk, file.name, async ({ head }) => head?.before);
  return before.length === 0 ? undefined : decodePosition(before, disk.known, true);
}

/**
 * Returns the offset of the file's first block that has an unread event. A block is a section of the file that the
 * index describes. The search walks backwards through the index, and stops when it has found all of the file's unread
 * events. It therefore always costs less than reading these events.
 */
async function firstBlockWith({ indexes }: IndexedLog, file: LogFile, unread: Position, { share }: Pacing) {
  const { size } = file;
  const index = await indexes.of(file);
  const writers = new Set([...unread.writers].filter((writer) => unread.onlyWriter(writer).count > 0));
  const { authors, blocks } = await index.blocks();
  const spansOf = spanDecoder(authors, writers);
  const later = unread.copy();
  removeSpans(later, spansOf(blocks[0]?.spans ?? Buffer.alloc(0)));
  if (later.count < unread.count) return index.firstBatchAt;
  if (index.summary !== undefined) removeSpans(later, await index.summary.spans(writers));
  const laterCount = index.summary === undefined ? 0 : later.count;
  const left = unread.copy();
  let at = size;
  for (let number = blocks.length - 1, count = left.count; number > 0 && count > laterCount; number--) {
    const turn = share?.step();
    if (turn !== undefined) await turn;
    const spans = spansOf(blocks[number]!.spans);
    if (spans.length === 0) continue;
    removeSpans(left, spans);
    if (left.count < count) at = Math.min(at, blocks[number]!.at);
    count = left.count;
  }
  return at;
}
