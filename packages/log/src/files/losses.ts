/**
 * Finds out which events a log has lost because one of its files is damaged or missing.
 *
 * Each file begins with a head, which lists the events that the log had seen before that file. The difference between
 * two heads is therefore the set of events that were stored between them.
 *
 * The heads are misleading for an event that the log has already lost once. An old head still lists that event,
 * although the event is still missing or has been stored again in a later file. Such an event therefore counts as
 * present only if its batch is found on the disk.
 */
import { ignoreMissing } from "../disk/disk.js";
import type { Blocks, FileIndex } from "../indexes/file-index.js";
import { spanDecoder } from "../indexes/spans.js";
import { Incarnations } from "../positions/incarnations.js";
import { Position } from "../positions/position.js";
import { sequenceOf } from "./file-names.js";
import { type LogDisk, type LogFile, withLogFile } from "./log-file.js";
import { checkFile, recordBatch } from "./recovery.js";

/**
 * The state of a log at one moment. The snapshot copies the file sizes and the set of seen events, because the
 * originals change with each append.
 */
export interface Snapshot {
  readonly disk: LogDisk;
  readonly files: readonly LogFile[];
  readonly seen: Position;
}

export function snapshotOf(disk: LogDisk, files: readonly LogFile[], seen: Position): Snapshot {
  return { disk, files: files.map((file) => ({ ...file })), seen: seen.rebasedOn(new Incarnations(disk.known)) };
}

/**
 * Returns the events that were in the file `name` and can no longer be read, so that the node can pull them again. The
 * file itself may be missing. `lostBefore` holds the events that the log has lost at any earlier time.
 *
 * The result can include events that the log has deleted on purpose.
 */
export async function lostEvents(log: Snapshot, name: string, lostBefore: Position): Promise<Position> {
  const suspects = await absentBetweenHeads(log, name);
  // No file holds the events in the oldest head. They are normally deleted, but not if the file is from another node.
  const [oldest] = log.files;
  if (oldest?.name === name) suspects.merge(log.seen.sharedWith((await headOf(log.disk, oldest)) ?? new Position()));
  if (lostBefore.count === 0) return suspects;
  suspects.merge(lostBefore.sharedWith(log.seen));
  const found = new Position();
  for (const file of await filesWith(log, suspects))
    await checkFile(log.disk, file, new Position(), (batch) => recordBatch(found, batch)).catch(ignoreMissing);
  return suspects.without(found);
}

/**
 * Returns a position that lists the events that are missing in and around the file `name`.
 *
 * A file's header lists the events that the log had seen before that file began. The first intact header after the file
 * `name` therefore lists the events that should exist. If there is no such header, `seen` is used instead.
 *
 * The search for these events begins at the file `name`, or at an earlier file if that is needed to get an intact
 * header. An event is missing if it is neither listed in the header where the search begins, nor found in a batch
 * between the two headers.
 */
async function absentBetweenHeads({ disk, files, seen }: Snapshot, name: string): Promise<Position> {
  let expected = seen;
  let end = files.findIndex((file) => sequenceOf(file.name) > sequenceOf(name));
  for (; end >= 0 && end < files.length; end++) {
    const before = await headOf(disk, files[end]!);
    if (before === undefined) continue;
    expected = before;
    break;
  }
  if (end < 0) end = files.length;
  let begin = Math.max(
    0,
    files.findLastIndex((file) => sequenceOf(file.name) <= sequenceOf(name)),
  );
  while (begin > 0 && (await headOf(disk, files[begin]!)) === undefined) begin--;
  const found = new Position();
  for (const file of files.slice(begin, end)) await checkFile(disk, file, found);
  return expected.without(found);
}

/** Whether a file after the file `name` has an intact header, which lists all events that the file `name` should hold. */
export async function hasLaterHead({ disk, files }: Snapshot, name: string): Promise<boolean> {
  for (const file of files)
    if (sequenceOf(file.name) > sequenceOf(name) && (await headOf(disk, file)) !== undefined) return true;
  return false;
}

/**
 * Returns the files that should contain at least one of these events, according to the files' headers. The function
 * reads no batches.
 */
export async function filesWith({ disk, files, seen }: Snapshot, events: Position): Promise<LogFile[]> {
  const found: LogFile[] = [];
  let seenAfter = events.sharedWith(seen);
  for (const file of files.toReversed()) {
    const before = await headOf(disk, file);
    if (before?.contains(seenAfter) !== true) found.push(file);
    if (before !== undefined) seenAfter = events.sharedWith(before);
  }
  return found;
}

/** Whether the file with this index has one of the events. */
export async function hasAnyOf(index: FileIndex, events: Position): Promise<boolean> {
  const writers = new Set(events.writers);
  const fromBlocks = ({ authors, blocks }: Blocks) =>
    blocks.flatMap(({ spans }) => spanDecoder(authors, writers)(spans));
  const found = new Position();
  for (const span of (await index.summary?.spans(writers)) ?? fromBlocks(await index.blocks()))
    recordBatch(found, span);
  return events.sharedWith(found).count > 0;
}

/**
 * Returns the part of the position `events` that is listed in the header of every file. A header lists the events that
 * the log had seen before its file began. The returned events were therefore stored before the oldest file was created.
 */
export async function inAllHeads(disk: LogDisk, files: readonly LogFile[], events: Position): Promise<Position> {
  let listed = events;
  for (const file of files) {
    if (listed.count === 0) break;
    listed = listed.sharedWith((await headOf(disk, file)) ?? listed);
  }
  return listed;
}

/**
 * Reads a file's header, and returns a position that lists the events that the log had seen before that file began.
 * Returns undefined if the header is damaged or the file is gone.
 */
export function headOf(disk: LogDisk, { name }: LogFile): Promise<Position | undefined> {
  return withLogFile(disk, name, async ({ head }) => head?.before).catch(ignoreMissing);
}
