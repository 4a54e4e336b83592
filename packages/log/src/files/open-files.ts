/**
 * Opens the files of a log: recovers its events, compares them with the bound of its end, and tidies up after a crash.
 *
 * 1. Bytes are cut off or removed only if the disk has read them. Except for zeros, they are first copied to a side file.
 * 2. Damaged and unreadable bytes stay where they are, and the log continues in a new file.
 * 3. No step needs a writable disk. What could not be stored is found again at the next start.
 */

import { isDiskFault } from "../disk/bad-sectors.js";
import { type DiskFile, withFile } from "../disk/disk.js";
import { Position } from "../positions/position.js";
import { Absences, DELETED } from "./absences.js";
import type { DamageScans } from "./damage-scans.js";
import { deleteEvents } from "./deletion-gate.js";
import type { Deletions } from "./deletions.js";
import { type BoundOptions, type EndBound, isForeign, readBound } from "./end-bound.js";
import { boundWithLastBatch, type EndState, endBeyondFiles, endStateOf, mostEventsBeyond } from "./end-check.js";
import { logNames, nextName, sequenceOf } from "./file-names.js";
import { FOLLOWED, type Following } from "./following.js";
import type { Indexes } from "./indexes.js";
import { completeSums, type Damage, type LogDisk, type LogFile } from "./log-file.js";
import type { LogFilesOptions } from "./options.js";
import { recover, timesOf } from "./recovery.js";
import type { Rescue } from "./rescue.js";
import { copyAside } from "./side-files.js";
import { onlyInStale } from "./stale-files.js";
import { eventsBeforeTornWrite } from "./torn-write.js";
import { writtenSizeOf } from "./written-size.js";
import { ZEROS_BLOCK_BYTES } from "./zeros.js";

/** The public members of `LogFiles` that its opening uses. */
interface OpenedFiles {
  readonly disk: LogDisk;
  readonly all: readonly LogFile[];
  readonly seen: Position;
  readonly lost: Position;
  readonly indexes: Indexes;
  readonly deletions: Deletions;
  readonly rescue: Rescue;
  readonly following: Following;
  readonly scans: DamageScans;
  report(damage: Damage, isGuess?: boolean): void;
  close(): Promise<void>;
}

/** The parts of `LogFiles` that only its opening needs. */
export interface OpeningLog {
  readonly files: OpenedFiles;
  begin(files: LogFile[], absences: Absences, newestMs: number): void;
  /** Makes the log append to its last file, whose batches are followed by zeros up to the offset `zerosEnd`. */
  continueIn(file: DiskFile, last: LogFile, zerosEnd: number): Promise<void>;
  /** Marks events as lost. With `damage`, it reports `vanished`, the events that were not deleted on purpose. */
  lose(events: Position, damage: Damage | undefined, vanished?: Position): Promise<void>;
  skipNumbers(count: number, name: string): Promise<void>;
  dropIndex(name: string): Promise<void>;
  onBadSector(name: string, at: number): void;
  keepBound(options: BoundOptions, stored: EndBound | undefined): Promise<void>;
}

export async function openFiles(options: LogFilesOptions, log: OpeningLog): Promise<void> {
  const { rescue } = log.files;
  try {
    // Scans of damaged files wait until the log knows its events.
    const { bound, stale, onlyCopies, isFollowed } = await log.files.scans.between(() => load(options, log));
    if (onlyCopies.count > 0) for (const name of stale) rescue.add(name, 0, true);
    await rescue.resume();
    if (isFollowed) {
      const known = log.files.seen.copy();
      known.merge(log.files.lost);
      await log.files.following.resume(known);
    }
    await removeStale(options, log.files, stale, onlyCopies).catch(() => {});
    // Store the markers before the new bound. That bound leaves out the events that an unreadable end hides, so after a
    // crash only a marker could tell of them.
    await rescue.mark().catch(() => {});
    // A log without files gives its bound up, unless that bound is the only record of lost events.
    const isOnlyRecord = log.files.all.length === 0 && log.files.lost.count > 0;
    if (options.bound !== undefined) await log.keepBound(options.bound, isOnlyRecord ? undefined : bound);
  } catch (error) {
    await log.files.close().catch(() => {});
    throw error;
  }
}

async function load(options: LogFilesOptions, log: OpeningLog) {
  const { disk, sectors, keeps, writer, now } = options;
  const { seen, indexes, rescue } = log.files;
  const names = await disk.list();
  const { current, stale } = await logNames({ list: async () => names });
  // Without a bound, a log with files can still open. Without both, nothing says which numbers were used.
  let bound = await (options.bound && readBound(options.bound))?.catch((error) => {
    if (current.length === 0 || !isDiskFault(error)) throw error;
    return undefined;
  });
  // A log of an earlier version has no bound yet, so only its checksums can show that its end is gone.
  const vanishedEnd = options.bound && !bound ? await endBeyondFiles(disk, names, current.at(-1)) : undefined;
  if (vanishedEnd !== undefined) options.onDamage(vanishedEnd, new Position());
  // The log works without checksums of signatures.
  if (current.length > 0) await completeSums(disk, current.at(-1)!).catch(() => {});
  const { files, canContinue, hasHead, end, damage, incomplete, ...found } = await recover(disk, seen, indexes, {
    nowMs: now(),
    writer,
    sectors,
  });
  const last = files.at(-1);
  if (!hasHead && bound === undefined && files.some(({ name }) => sectors.has(name)) && last?.name !== nextName("0"))
    throw Object.assign(new Error("EIO: no file of the log has a readable header"), { code: "EIO" });
  await rescue.load();
  const absences = await Absences.read(disk, files, seen, now());
  if (bound !== undefined && isForeign(bound, seen)) bound = undefined;
  const sizeOnDisk = last?.size ?? 0;
  const areZerosReadable = last === undefined || (await leaveOutZeros(options, last, end, bound));
  const isFollowed = names.includes(FOLLOWED);
  if (isFollowed && last !== undefined && !sectors.has(last.name)) {
    // Record a torn write now. The log is about to begin a new file, after which no later process could recognise it.
    const stored = await eventsBeforeTornWrite(disk, last, damage, bound);
    if (stored !== undefined) await log.files.following.resume(stored, true);
  }
  const endBound = await boundWithLastBatch(disk, { last, end, seen, writer }, bound);
  // A bound that was stored while the end was unreadable has the size of the file, but not its events.
  const isBlind = rescue.hidesEvents;
  let state = endStateOf(last, end, endBound, last !== undefined && sectors.has(last.name), isBlind ? undefined : seen);
  if (isBlind && state.kind === "damaged" && state.tail.file === last?.name)
    state = { ...state, hidden: mostEventsBeyond(undefined, [state.tail]) };
  const isCut = state.kind === "torn" && (await cutAside(options, last!, end));
  // An empty last file results from a crash during the file's creation.
  if (last?.size === 0 && (state.kind !== "torn" || isCut)) await disk.remove(files.pop()!.name).catch(() => {});
  await indexes.removeOrphans(files);
  // A full disk can leave a last file without events. In that case, take the newest event time from the previous file.
  const earlier = found.newestMs === 0 && files.length > 1 ? await timesOf(log.files, files.at(-2)!, now()) : undefined;
  log.begin(files, absences, earlier?.newestMs ?? found.newestMs);
  // The log copies this file if somebody deletes it. That copy must not get zeros in place of unreadable bytes.
  if (canContinue && areZerosReadable && (state.kind === "whole" || isCut))
    await log.continueIn(await sectors.disk.open(last!.name), last!, isCut ? end : sizeOnDisk);

  const vanished = absences.vanishedOf(absences.deleted).without(bound?.deleted ?? new Position());
  const onlyCopies = await onlyInStale(disk, stale, files, absences.deleted.without(vanished));
  const unreadable = sectors.names;
  for (const name of unreadable) {
    if (name.endsWith(".log")) log.onBadSector(name, 0);
    else options.onDamage({ file: name, at: 0, bytes: 0 }, new Position());
  }
  sectors.onFound = (name, at) => name.endsWith(".log") && log.onBadSector(name, at);
  for (const { name } of files.filter((file) => sectors.has(file.name))) {
    const places = found.afterOwn.filter(({ file }) => file === name);
    const atEnd = name === last!.name && state.kind === "damaged" ? state.hidden : 0;
    rescue.add(name, atEnd + mostEventsBeyond(bound, places));
  }
  await recordEnd(options, log, absences, state, endBound);
  const skipped = found.skipped.without(seen).without(absences.lost);
  if (skipped.count > 0) await log.lose(skipped, damage[0] ?? { file: last!.name, at: 0, bytes: 0 });
  if (onlyCopies.count > 0) await log.lose(onlyCopies, undefined);

  // Events that precede the oldest file have vanished, unless the log has a record of deleting them.
  const wanted = keeps === undefined ? vanished.without(onlyCopies) : absences.wantedBy(keeps).without(onlyCopies);
  const isProven = bound !== undefined || unreadable.length > 0;
  if (wanted.count > 0 && (keeps !== undefined || isProven)) {
    const lost = absences.vanishedOf(wanted).without(bound?.deleted ?? new Position());
    const [{ name, size } = { name: nextName("0"), size: 0 }] = files;
    const file = size === 0 || sectors.has(name) ? name : nextName(`${Math.max(0, Number(sequenceOf(name)) - 2)}`);
    await log.lose(wanted, isProven && vanished.count > 0 ? { file, at: 0, bytes: 0 } : undefined, lost);
  }
  if (keeps !== undefined) await absences.forgetElsewhere().catch(() => {});
  const vanishedAtEnd = absences.vanishedAtEnd.without(seen).without(absences.lost);
  if (vanishedAtEnd.count > 0) await log.lose(vanishedAtEnd, { file: nextName(last?.name), at: 0, bytes: 0 });
  for (const each of damage) log.files.report(each);
  for (const file of incomplete) log.files.report({ file, at: 0, bytes: 0 }, true);
  // Store the last file's index now. Storing it only on close would not be enough, because a machine that is simply
  // switched off never closes its logs.
  if (damage.length === 0) indexes.checkpoint();
  return { bound, stale, onlyCopies, isFollowed };
}

/**
 * Takes the zeros that a crash has left out of the last file's size. Its last whole batch ends at the offset `end`.
 * Resolves with false if the disk cannot read all bytes after that batch, so that they must stay in the file.
 */
async function leaveOutZeros(
  { disk, sectors }: LogFilesOptions,
  last: LogFile,
  end: number,
  bound: EndBound | undefined,
): Promise<boolean> {
  if (end === last.size) return true;
  const written = Math.max(end, await withFile(disk, last.name, writtenSizeOf));
  // If the zeros have replaced confirmed events, they may have replaced later events too. They then count as written,
  // unless the file's size shows that the log has written zeros itself.
  const isZeroed = bound?.sequence === Number(sequenceOf(last.name)) && bound.size > written;
  if (isZeroed && last.size % ZEROS_BLOCK_BYTES !== 0) return true;
  const unreadableAt = sectors.firstAfter(last.name, end);
  // An unreadable sector reads as zeros too, and a batch can have zeros of its own on both sides of that sector. The
  // sector therefore hides nothing only if the disk has read zeros where the next batch would begin.
  const mayHideBatches = unreadableAt !== undefined && (unreadableAt <= end || written > end);
  if (!mayHideBatches) last.size = written;
  return unreadableAt === undefined;
}

/**
 * Moves a torn write from the end of the last file to a side file. If that fails, for example on a full disk, the bytes
 * stay and the promise resolves with false. In both cases, the log no longer reads them.
 */
async function cutAside({ disk, sectors }: LogFilesOptions, last: LogFile, end: number): Promise<boolean> {
  const torn = { from: end, to: last.size };
  last.size = end;
  try {
    await copyAside({ ...disk, open: (name) => sectors.disk.open(name) }, last.name, last.name, torn);
    await withFile(disk, last.name, (file) => file.truncate(end));
    return true;
  } catch {
    return false;
  }
}

/** Marks the events as lost that the bound lists and the files lack, and makes sure that no number is used again. */
async function recordEnd(
  { disk, sectors, keeps, writer }: LogFilesOptions,
  log: OpeningLog,
  absences: Absences,
  state: EndState,
  bound: EndBound | undefined,
): Promise<void> {
  const { seen, all } = log.files;
  const { deleted = new Position(), events = new Position() } = bound ?? {};
  // An operator removes the folder of a topic that the node no longer keeps. Only its own events still concern it.
  // If the folder still has its list of deleted events, the log files have vanished in another way.
  const isGivenUp =
    all.length === 0 && keeps === undefined && events.writerCount > 0 && !(await disk.list()).includes(DELETED);
  const relevant = (position: Position) => (isGivenUp ? position.onlyWriter(writer) : position);
  // The bound also repairs the log's record of its deleted events.
  const isRecordUnknown = sectors.names.some((name) => !name.endsWith(".log"));
  const forgotten = relevant(deleted)
    .without(isRecordUnknown ? absences.deleted : seen)
    .without(absences.lost);
  if (forgotten.count > 0) {
    const forgo = () => absences.forgo(forgotten.rebasedOn(seen.incarnations));
    await deleteEvents({ proofs: [{ reason: "given up", events: forgotten, givenUp: deleted }] }, forgo).catch(
      () => {},
    );
    seen.merge(forgotten);
  }
  const absent = relevant(events).without(seen).rebasedOn(seen.incarnations);
  if (isGivenUp && absent.count === 0) return;
  const lost = state.kind === "damaged" ? absent : absent.without(absences.lost);
  const isIntact = state.kind !== "damaged" && lost.count === 0;
  if (absent.count > 0) {
    // The log's position now ends where the bound ends, with a gap. New events are numbered after that gap.
    seen.merge(isIntact ? absent.onlyWriter(writer) : absent);
    seen.removeAll(absent);
  }
  if (isIntact) return;
  const damage = state.kind === "damaged" ? state.tail : { file: all.at(-1)?.name ?? nextName("0"), at: 0, bytes: 0 };
  // Unreadable bytes may become readable, so `Rescue` decides later whether their numbers are skipped.
  if (state.kind === "damaged" && state.hidden > 0 && !sectors.has(damage.file))
    await log.skipNumbers(state.hidden, damage.file);
  await log.lose(lost, damage);
  await log.dropIndex(damage.file);
}

/**
 * Removes the files that an interrupted compaction has left behind. If they held `onlyCopies` of events, they go only
 * after the log has these events again, and a side file keeps their bytes.
 */
async function removeStale(
  { disk, onDamage }: LogFilesOptions,
  log: OpenedFiles,
  stale: readonly string[],
  onlyCopies: Position,
): Promise<void> {
  if (stale.length === 0) return;
  const lost = onlyCopies.without(log.seen);
  if (onlyCopies.count > 0) onDamage({ file: stale[0]!, at: 0, bytes: 0 }, lost);
  if (lost.count > 0 || stale.some((name) => log.rescue.errorsOf(name) !== undefined)) return;
  if (onlyCopies.count > 0) for (const name of stale) await copyAside(disk, name, log.all.at(-1)!.name);
  await log.deletions.removeStale(
    stale,
    log.all.map(({ name }) => name),
  );
}
