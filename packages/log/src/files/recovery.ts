/**
 * Finds out what a log has seen, from its files alone. Only the newest file with a good head and those after it have to be read, as a rule one.
 *
 * An incomplete end of the last file is cut off: nobody was told that it is on disk. A bad batch before a good one is damage. The good ones stay, and what
 * is missing becomes a gap, so that the node fetches it from others.
 */
import { BATCH_MARKER, type Batch, batchLength, decodeBatch, MAX_BATCH_BYTES } from "../batches/batch.js";
import type { Disk, DiskFile } from "../disk/disk.js";
import { Incarnations } from "../positions/incarnations.js";
import { Position } from "../positions/position.js";
import { logNames, nextName, placeOf } from "./file-names.js";
import { type Damage, type LogDisk, type LogFile, OpenLogFile, readFileHead, withLogFile } from "./log-file.js";

export interface Recovered {
  readonly files: LogFile[];
  /** Whether the last file can take further batches. */
  readonly canContinue: boolean;
  readonly damage: readonly Damage[];
  /** Earlier files that are missing or do not end with a whole batch. Their events may be lost. */
  readonly incomplete: readonly string[];
  /** The time of the newest event in the last files that is not from the future. */
  readonly newestMs: number;
}

/** Adds what the files contain to `seen`, which is empty. */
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
    note(seen, batch);
    if (batch.timeMs <= nowMs) newestMs = Math.max(newestMs, batch.timeMs);
  };
  for (const [index, name] of names.entries()) {
    const expected = nextName(names[index - 1]);
    if (index > 0 && placeOf(name) !== placeOf(expected)) incomplete.push(expected);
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
  // A crash while the log began this file. Nothing was written to it.
  if (files.at(-1)?.size === 0) await disk.remove(files.pop()!.name);
  return { files, canContinue, damage, incomplete, newestMs };
}

/** The index of the newest file with a good head, which is then in `seen`; 0 if there is none. */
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

/** Whether a file ends with a whole batch, or has none. A copy that was interrupted ends anywhere. */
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
      note(found, batch);
      onBatch(batch);
    });
    if (end < size) damage.push({ at: end, bytes: size - end });
    return damage.map((each) => ({ ...each, file: name }));
  });
}

export function note(seen: Position, { writer, incarnation, origin, first, last }: Batch): void {
  seen.incarnations.learn(writer, incarnation, origin);
  seen.add(writer, incarnation, first, last);
}

/**
 * The events that were in this file and cannot be read any more, so that the log can get them again from other nodes. The file may be missing. The head of the next file knows what was there, or the log itself.
 * `deleted` are events that the log deleted on purpose.
 */
export async function lostEvents(
  disk: LogDisk,
  all: readonly LogFile[],
  name: string,
  seen: Position,
  deleted: Position,
): Promise<Position> {
  // Both at the same moment: the last file grows.
  const files = all.map((file) => ({ ...file }));
  let expected = seen.rebasedOn(new Incarnations());
  const heads = async (index: number) => withLogFile(disk, files[index]!.name, async ({ head }) => head?.before);
  let end = files.findIndex((file) => placeOf(file.name) > placeOf(name));
  for (; end >= 0 && end < files.length; end++) {
    const before = await heads(end);
    if (before === undefined) continue;
    expected = before;
    break;
  }
  if (end < 0) end = files.length;
  let begin = Math.max(
    0,
    files.findLastIndex((file) => placeOf(file.name) <= placeOf(name)),
  );
  while (begin > 0 && (await heads(begin)) === undefined) begin--;
  const found = deleted.copy();
  for (const file of files.slice(begin, end)) await checkFile(disk, file, found);
  return expected.without(found);
}

/** What a log had seen before its oldest file. */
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
 * The times of the oldest and the newest event in a file, by the clocks of the writers. Those from the future do not count: a single one would stop the deletion
 * of all others. Undefined if there are no others.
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

/** Whether another node has all events of this file. */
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
