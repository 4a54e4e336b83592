/**
 * Recovery finds out from the files alone which events a log has seen. It reads all batches only of the newest file
 * with an intact head and of the files after it. Normally that is a single file.
 *
 * An incomplete end of the last file is cut off, because its events were never confirmed. A bad batch that is followed
 * by an intact batch is damage. The intact batches stay, and the missing events become a gap, so that the node pulls
 * them from other nodes.
 */
import { BATCH_MARKER, type Batch, batchLength, decodeBatch, MAX_BATCH_BYTES } from "../batches/batch.js";
import type { Disk, DiskFile } from "../disk/disk.js";
import { Position } from "../positions/position.js";
import { logNames, nextName, sequenceOf } from "./file-names.js";
import { type Damage, type LogDisk, type LogFile, OpenLogFile, readFileHead, withLogFile } from "./log-file.js";

export interface Recovered {
  readonly files: LogFile[];
  /** Whether the last file can take further batches. */
  readonly canContinue: boolean;
  readonly damage: readonly Damage[];
  /** The earlier files that are missing or do not end with a whole batch. Their events may be lost. */
  readonly incomplete: readonly string[];
  /** The time of the newest event in the files that recovery has read. Events from the future do not count. */
  readonly newestMs: number;
}

/** Adds the events that the log has seen to `seen`, which must be empty. */
export async function recover(
  disk: LogDisk & Pick<Disk, "list" | "remove">,
  seen: Position,
  nowMs: number,
): Promise<Recovered> {
  const { current: names } = await logNames(disk);
  const newest = await newestHead(disk, names, seen);
  const files: LogFile[] = [];
  const damage: Damage[] = [];
  const incomplete: string[] = [];
  let canContinue = false;
  let newestMs = 0;
  const take = (batch: Batch) => {
    recordBatch(seen, batch);
    if (batch.timeMs <= nowMs) newestMs = Math.max(newestMs, batch.timeMs);
  };
  for (const [index, name] of names.entries()) {
    const expected = nextName(names[index - 1]);
    if (index > 0 && sequenceOf(name) !== sequenceOf(expected)) incomplete.push(expected);
    if (index < newest) {
      const file = await disk.open(name);
      try {
        const size = await file.size();
        files.push({ name, size });
        if (!(await endsWhole(file, size))) incomplete.push(name);
      } finally {
        await file.close();
      }
      continue;
    }
    const file = await OpenLogFile.open(disk, name);
    try {
      const size = await file.size();
      const found = await file.readAll(size, take);
      damage.push(...found.damage.map((each) => ({ ...each, file: name })));
      files.push({ name, size });
      if (index < names.length - 1) continue;
      canContinue = file.head !== undefined;
      files[index] = { name, size: found.end };
      if (found.end < size) await file.truncate(found.end);
    } finally {
      await file.close();
    }
  }
  // The process crashed while it created this file, so the file holds no events.
  if (files.at(-1)?.size === 0) await disk.remove(files.pop()!.name);
  return { files, canContinue, damage, incomplete, newestMs };
}

/**
 * Finds the newest file with an intact head, merges that head into `seen`, and returns the file's index. Returns 0 if
 * no file has an intact head.
 */
async function newestHead(disk: LogDisk, names: readonly string[], seen: Position): Promise<number> {
  for (let index = names.length - 1; index >= 0; index--) {
    const before = await withLogFile(disk, names[index]!, async ({ head }) => head?.before);
    if (before === undefined) continue;
    seen.merge(before);
    return index;
  }
  return 0;
}

const TAIL_BYTES = 64 * 1024;

/** Whether a file ends with a whole batch or holds only its head. An interrupted copy of a file can end anywhere. */
async function endsWhole(file: DiskFile, size: number): Promise<boolean> {
  for (const length of [TAIL_BYTES, MAX_BATCH_BYTES]) {
    const tail = await file.read(Math.max(0, size - length), length);
    for (let at = tail.lastIndexOf(BATCH_MARKER); at >= 0; at = at > 0 ? tail.lastIndexOf(BATCH_MARKER, at - 1) : -1) {
      if (isBatch(tail.subarray(at))) return true;
    }
  }
  return (await readFileHead(file))?.length === size;
}

function isBatch(bytes: Buffer): boolean {
  try {
    return batchLength(bytes) === bytes.length && decodeBatch(bytes) !== undefined;
  } catch {
    return false;
  }
}

/** Reads a whole file of a log, and adds its events to `found`. */
export function checkFile(
  disk: LogDisk,
  { name, size }: LogFile,
  found: Position,
  onBatch: (batch: Batch) => void = () => {},
): Promise<Damage[]> {
  return withLogFile(disk, name, async (file) => {
    if (file.head !== undefined) found.merge(file.head.before);
    const { damage, end } = await file.readAll(size, (batch) => {
      recordBatch(found, batch);
      onBatch(batch);
    });
    if (end < size) damage.push({ at: end, bytes: size - end });
    return damage.map((each) => ({ ...each, file: name }));
  });
}

export function recordBatch(seen: Position, { writer, incarnation, origin, first, last }: Batch): void {
  seen.incarnations.learn(writer, incarnation, origin);
  seen.add(writer, incarnation, first, last);
}

/** Returns the events that a log had seen before the first of these files. */
export async function beforeOldest(disk: LogDisk, files: readonly LogFile[]): Promise<Position> {
  const found = new Position();
  for (const file of files) {
    const before = await withLogFile(disk, file.name, async ({ head }) => head?.before);
    if (before !== undefined) return before.without(found);
    await checkFile(disk, file, found);
  }
  return new Position();
}

/**
 * Returns the times of the oldest and the newest event in a file, by their writers' clocks. Events from the future do
 * not count, because a single such event would keep all other events from expiring. Returns undefined if no event of
 * the file counts.
 */
export function timesOf(
  disk: LogDisk,
  { name, size }: LogFile,
  nowMs: number,
): Promise<{ oldestMs: number; newestMs: number } | undefined> {
  return withLogFile(disk, name, async (file) => {
    let [oldestMs, newestMs] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
    await file.readAll(size, ({ timeMs }) => {
      if (timeMs > nowMs) return;
      oldestMs = Math.min(oldestMs, timeMs);
      newestMs = Math.max(newestMs, timeMs);
    });
    return oldestMs <= newestMs ? { oldestMs, newestMs } : undefined;
  });
}

/** Whether `kept`, the position of another node, contains all events of this file. */
export function isKept(disk: LogDisk, { name, size }: LogFile, kept: Position): Promise<boolean> {
  return withLogFile(disk, name, async (file) => {
    for (let at = file.firstBatchAt; at < size; ) {
      const { batches, next } = await file.read(at, size);
      if (
        batches.some(
          ({ writer, incarnation, first, last }) => kept.missing(writer, incarnation, first, last).length > 0,
        )
      )
        return false;
      at = next;
    }
    return true;
  });
}
