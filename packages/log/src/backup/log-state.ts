/**
 * Captures the state of one log while its node may be changing it. It needs no help from the node.
 *
 * 1. The files that describe the log are read before the log's end is measured, so they are never ahead of the log.
 * 2. The folder is listed before and after the capture. If the list of log files has changed, the capture is repeated.
 *    The result is therefore a state that the log really had, as after a crash of its process.
 * 3. The capture is also repeated if the node is in the middle of a write or a deletion. A restored node would report
 *    such a state as a loss. If the state does not change, a crash or damage has caused it, and it is accepted.
 * 4. The checkpoint of a Kafka ledger is read before the ledger's pages, which it counts. The capture is repeated if
 *    the node has created or removed a file of pages meanwhile.
 */
import { type DiskFile, withFile } from "../disk/disk.js";
import { logNames } from "../files/file-names.js";
import { readFileHead } from "../files/log-file.js";
import { sumsOf } from "../files/signature-sums.js";
import { wholeSizeOf } from "../files/written-size.js";
import { Position } from "../positions/position.js";
import { kindOfPath } from "../stored/kinds.js";
import type { CopyInMemory, FileCopy } from "./file-copy.js";
import { memoryDisk } from "./memory-disk.js";
import { codeOf, type OpenFiles, type ReadableDisk } from "./open-files.js";

const MAX_ATTEMPTS = 400;
/** After this many attempts, a log that never comes to rest is accepted in the middle of a write or a deletion. */
const MAX_PICKY_ATTEMPTS = 100;
/** The pauses between attempts that find the same unfinished state. One sync of an SD card can take a second. */
const PAUSES_MS = [1, 4, 15, 60, 250, 1_000];

export interface LogState {
  /** The names and sizes of the log's files, from the oldest to the newest. */
  readonly files: ReadonlyMap<string, number>;
  /** The other files of the folder. They include the checksums of the newest log file, but not those of older files. */
  readonly others: readonly FileCopy[];
}

export interface LogSource {
  /** The folder's path, which is empty or ends with a slash. */
  readonly prefix: string;
  readonly disk: ReadableDisk;
  readonly openFiles: OpenFiles;
  /** Undefined if no node runs, so that waiting would change nothing. */
  readonly pause: ((ms: number) => Promise<void>) | undefined;
  /** Captures the files with these names, and leaves out those that are gone or do not belong into a backup. */
  capture(names: readonly string[]): Promise<FileCopy[]>;
  discard(copies: readonly FileCopy[]): Promise<void>;
}

const isOfLogFile = (name: string): boolean => /^\d{10}(\.\d+)?\.(log|sums)$/.test(name);

async function listIn(prefix: string, disk: ReadableDisk) {
  // In this order, the checkpoint `offsets` and its copy come before the pages.
  const all = (await disk.list()).toSorted();
  const { current } = await logNames({ list: async () => all });
  return {
    all,
    current,
    key: [
      ...current,
      ...all.filter((name) => !isOfLogFile(name) && kindOfPath(prefix + name) === "kafka-pages"),
    ].join(),
  };
}

export async function captureLog(source: LogSource): Promise<LogState> {
  const { prefix, disk, pause } = source;
  const files = new Map<string, number>();
  let [previous, repeats] = ["", 0];
  for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
    const { all, current, key } = await listIn(prefix, disk);
    await holdFiles(source, current, files);
    const last = current.at(-1);
    const lastSums = last && sumsOf(last);
    const others = await source.capture(all.filter((name) => !isOfLogFile(name) || name === lastSums));
    const isAtRest = last === undefined || (await measure(source, current, files, others).catch(() => false));
    if ((await listIn(prefix, disk)).key === key) {
      const state = `${current[0]} ${last} ${files.get(last ?? "")}`;
      repeats = state === previous ? repeats + 1 : 0;
      previous = state;
      const pauseMs = PAUSES_MS[repeats];
      if (isAtRest || pause === undefined || pauseMs === undefined || attempt > MAX_PICKY_ATTEMPTS)
        return { files: new Map(current.map((name) => [name, files.get(name) ?? 0])), others };
      await pause(pauseMs);
    }
    await source.discard(others);
  }
  throw new Error(`the files in ${source.prefix} change faster than they can be opened`);
}

/**
 * Holds the files with these names, and updates `files`. The files of earlier attempts stay open, so that a repeated
 * attempt is quick even if the log has thousands of files.
 */
async function holdFiles({ prefix, disk, openFiles }: LogSource, names: readonly string[], files: Map<string, number>) {
  const wanted = new Set(names);
  const gone = [...files.keys()].filter((name) => !wanted.has(name));
  for (const name of gone) files.delete(name);
  await openFiles.release(gone.map((name) => prefix + name));
  for (const name of names.filter((each) => !files.has(each))) {
    // If the file is gone, the second listing shows that. Any other error is reported when the file is copied.
    const file = await disk.open(name).catch(() => undefined);
    if (file === undefined) continue;
    files.set(name, await file.size().catch(() => 0));
    await openFiles.hold(prefix + name, file);
  }
}

/** Records the size of the newest file in `files`. Resolves with false if a write or a deletion is unfinished. */
async function measure(
  { prefix, disk }: LogSource,
  names: readonly string[],
  files: Map<string, number>,
  others: readonly FileCopy[],
): Promise<boolean> {
  const last = names.at(-1)!;
  const isWhole = await withFile(disk, last, async (file) => {
    // The zeros behind the batches stay out of the copy, because the node may replace them while they are copied.
    files.set(last, await file.size());
    const size = await wholeSizeOf(file);
    if (size !== undefined) files.set(last, size);
    return size !== undefined;
  });
  const loaded = others.filter((copy): copy is CopyInMemory => Array.isArray(copy.content));
  const lists = memoryDisk(new Map(loaded.map(({ path, content }) => [path.slice(prefix.length), content[0]!])));
  // The node rewrites the file `missing` by emptying it first.
  const isRewriting = loaded.some(({ path, size }) => size === 0 && path === `${prefix}missing`);
  if (!isWhole || isRewriting) return false;
  return areListsCurrent(lists, (await withFile(disk, names[0]!, readFileHead))?.before);
}

/** Whether the lists of absent events explain exactly the events that came before the log's oldest file. */
async function areListsCurrent(lists: ReadableDisk, beforeOldest: Position | undefined): Promise<boolean> {
  const read = (name: string) =>
    withFile(lists, name, positionIn).catch((error) => {
      if (codeOf(error) !== "ENOENT") throw error;
    });
  const [lost = new Position(), forgone = new Position(), deleted = beforeOldest] = await Promise.all(
    ["lost", "forgone", "deleted"].map(read),
  );
  // A damaged header stays damaged, so it is no reason to wait.
  if (beforeOldest === undefined || deleted === undefined) return true;
  const isWithin = (one: Position, other: Position) => one.without(other).without(lost).without(forgone).count === 0;
  return isWithin(deleted, beforeOldest) && isWithin(beforeOldest, deleted);
}

async function positionIn(file: DiskFile): Promise<Position> {
  const head = await readFileHead(file);
  if (head === undefined) throw new Error("the file is incomplete");
  return head.before;
}
