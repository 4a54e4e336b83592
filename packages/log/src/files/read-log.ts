/** Reads a log from a position, in the order in which its events arrived. */

import { type Batch, eventsOf } from "../batches/batch.js";
import type { Position } from "../positions/position.js";
import { sequenceOf } from "./file-names.js";
import {
  type ChunkPace,
  type Damage,
  type LogDisk,
  type LogFile,
  OpenLogFile,
  type ReadBatches,
  withLogFile,
} from "./log-file.js";
import { type Pacing, ReadPace } from "./read-pace.js";
import { beforeOldest } from "./recovery.js";

export interface ReadOptions extends Pacing {
  /** If true, the read waits for further events instead of ending. */
  readonly live?: boolean;
  /** If true, the read includes events that this disk may still lose. Use this only to copy events to other disks. */
  readonly unsynced?: boolean;
  /**
   * Called at most once for each writer, if the position names an incarnation that this log cannot relate to those it
   * knows. The callback should query other nodes, and adopt the incarnations that they know. If no node knows the
   * incarnation, the reader may get duplicates, but loses no event.
   */
  readonly clarify?: (writer: string) => Promise<void>;
  /** Called with the name of each file before the file's events are read. */
  readonly onFile?: (name: string) => void;
  /**
   * The read stores its current file and offset in this object. Another `read` from a later position can pass the same
   * object to resume there without a search.
   */
  readonly offset?: ReadOffset | undefined;
}

export interface ReadOffset {
  file?: string;
  at?: number;
}

export interface LogSource {
  disk(): LogDisk;
  files(): readonly LogFile[];
  /** Returns the events that are on this disk now. */
  held(): Position;
  isClosed(): boolean;
  /** The log calls and removes these listeners after its next change, and when it closes. */
  readonly listeners: Set<() => void>;
  report(damage: Damage): void;
  /**
   * Call this when a file is unexpectedly missing. Resolves when the log has recreated the file, or has removed it from
   * its list of files.
   */
  checkFiles(): Promise<void>;
}

/**
 * Lets a reader wait for changes of the log. It adds one abort listener for the whole read, because adding a listener
 * for each wait would take longer than all other work of a live read.
 */
class Changes {
  readonly #source: LogSource;
  readonly #signal: AbortSignal | undefined;
  #wake = () => {};
  readonly #onAbort = () => {
    this.#source.listeners.delete(this.#wake);
    this.#wake();
  };

  constructor(source: LogSource, signal: AbortSignal | undefined) {
    this.#source = source;
    this.#signal = signal;
    signal?.addEventListener("abort", this.#onAbort);
  }

  /**
   * Resolves after the next change, or when the signal aborts or the log closes. The caller must check first that the
   * signal has not aborted and the log has not closed.
   */
  next(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
      this.#source.listeners.add(resolve);
    });
  }

  close(): void {
    this.#signal?.removeEventListener("abort", this.#onAbort);
  }
}

/**
 * Yields each batch that has an event that the position lacks, and adds the batch's events to the position. A user's
 * live read also yields an empty list when it has caught up, because each loop holds on to the last list that it got.
 */
export async function* readLog(source: LogSource, position: Position, options: ReadOptions): AsyncGenerator<Batch[]> {
  const { live = false, signal, unsynced = false, offset = {} } = options;
  const clarified = new Set<string>();
  const isOver = () => source.isClosed() || signal?.aborted === true;
  /** One call for each writer is enough, because events from this log never make a position unclear. */
  const clarify = async (writer: string) => {
    clarified.add(writer);
    if (!position.isClear(writer)) await options.clarify?.(writer);
  };
  const isNew = ({ writer, incarnation, origin, first, last }: Batch) => {
    if (position.incarnations.originOf(writer, incarnation) === undefined)
      position.incarnations.learn(writer, incarnation, origin);
    if (position.missing(writer, incarnation, first, last).length === 0) return false;
    position.add(writer, incarnation, first, last);
    return true;
  };
  const pace = new ReadPace(options);
  const newIn = async (read: ReadBatches, name: string, at: number) => {
    const turn = pace.afterChunk(read.batches);
    if (turn !== undefined) await turn;
    if (read.damagedBytes > 0) source.report({ file: name, at, bytes: read.damagedBytes });
    offset.file = name;
    offset.at = at;
    const batches: Batch[] = [];
    for (const batch of read.batches) {
      const { writer } = batch;
      if (!clarified.has(writer)) await clarify(writer);
      if (isNew(batch)) batches.push(batch);
    }
    return { batches, next: read.next };
  };
  let entry =
    source.files().find((file) => file.name === offset.file) ?? (await firstUnread(source, position, options));
  let gone: LogFile | undefined;
  const changes = new Changes(source, signal);
  try {
    while (!isOver()) {
      if (entry === undefined) {
        if (!live) return;
        await changes.next();
        entry = source.files()[0];
        continue;
      }
      const { name } = entry;
      options.onFile?.(name);
      const file = await OpenLogFile.open(source.disk(), name).catch(async (error: unknown) => {
        if (!source.files().includes(entry!)) return;
        if ((error as NodeJS.ErrnoException).code !== "ENOENT" || gone === entry) throw error;
        gone = entry;
        await source.checkFiles();
      });
      if (file === undefined) {
        entry = source.files().find((each) => sequenceOf(each.name) >= sequenceOf(name));
        continue;
      }
      try {
        let at = (offset.file === name && offset.at) || file.firstBatchAt;
        let batches: Batch[];
        while (!isOver()) {
          const { newest, size } = entry;
          const isInMemory = newest?.at === at && (unsynced || newest.read.next <= size);
          if (!isInMemory && at >= size) {
            if (source.files().at(-1) !== entry) break;
            if (!live) return;
            const { hasRoom } = pace;
            batches = [];
            pace.release();
            if (hasRoom) yield batches;
            else await changes.next();
            continue;
          }
          if (isInMemory) pace.release();
          else if (options.share !== undefined) await pace.beforeChunk(size - at);
          if (isOver()) return;
          ({ batches, next: at } = await newIn(isInMemory ? newest.read : await file.read(at, size, pace), name, at));
          if (batches.length > 0) yield batches;
        }
      } finally {
        await file.close();
        // Find the next file by its sequence number, because files may have been deleted in the meantime.
        entry = source.files().find((each) => sequenceOf(each.name) > sequenceOf(name));
      }
    }
  } finally {
    pace.release();
    changes.close();
  }
}

/**
 * Returns the file in which a reader begins: the last file such that the reader has all earlier events that this log
 * still holds. Uses binary search, because a keeper can have thousands of files.
 */
async function firstUnread(source: LogSource, position: Position, { share }: Pacing): Promise<LogFile | undefined> {
  const candidates = [...source.files()];
  if (candidates.length < 2) return candidates[0];
  const held = source.held();
  // Only events that the log still holds matter. The reader cannot get any other events here.
  const hasRead = (before: Position) => position.contains(before.sharedWith(held));
  let low = 0;
  let high = candidates.length - 1;
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    const before = await headOf(source, candidates[middle]!.name);
    await share?.turn();
    if (before !== undefined && hasRead(before)) low = middle;
    else high = middle - 1;
  }
  return candidates[low];
}

/** Returns undefined if the file's head is damaged or the file was deleted. The reader then begins earlier. */
function headOf(source: LogSource, name: string): Promise<Position | undefined> {
  return withLogFile(source.disk(), name, async ({ head }) => head?.before).catch(() => undefined);
}

export interface Beginning extends Pacing {
  /** The reader begins with the last events, and this is how many it wants. */
  readonly last?: number | undefined;
  /** The reader wants only events since this time, by their writers' clocks. The value is a Unix time in ms. */
  readonly sinceMs?: number | undefined;
  /** How long ago the program asked to read. Events that have arrived since then are never left out. */
  readonly askedMsAgo?: number | undefined;
  /** Only events that pass this filter count towards `last`. By default, all events count. */
  readonly isWanted?: ((event: Uint8Array) => boolean) | undefined;
  /** This signal aborts when the reader has gone. The search then ends with an error. */
  readonly signal?: AbortSignal | undefined;
}

/** Writers' clocks may be ahead by this much. */
const MAX_AHEAD_MS = 3_600_000;

/**
 * Finds the beginning for a reader that wants only the last events, or only the events since a time. Returns the events
 * that the reader skips. The search goes from the newest file back to the oldest file that is needed. `seen` holds all
 * events in these files and before them.
 *
 * A laptop that was offline pushes old events late, so a file with only old events can follow a file with newer events.
 * A file without events since `sinceMs` therefore ends the search only if the file was also last written before that
 * time.
 */
export async function leftOut(
  disk: LogDisk,
  files: readonly LogFile[],
  beginning: Beginning,
  seen: Position,
): Promise<Position> {
  const { last = Number.POSITIVE_INFINITY, sinceMs = 0, isWanted } = beginning;
  const isNew = ({ timeMs }: Batch) => timeMs >= sinceMs;
  const countOf = (batch: Batch) => (isWanted ? wantedIndexesOf(batch, isWanted).length : sizeOf(batch));
  let wanted = 0;
  let first = files.length;
  for (let index = files.length - 1; index >= 0 && wanted < last; index--) {
    let found = 0;
    const { modifiedMs } = await readFile(disk, files[index]!, beginning, (batch) => {
      if (isNew(batch)) found += countOf(batch);
    });
    wanted += found;
    if (found > 0) first = index;
    else if (modifiedMs < sinceMs - MAX_AHEAD_MS) break;
  }
  if (first === files.length) return seen;
  let surplus = Math.max(0, wanted - last);
  const position = (await beforeOldest(disk, files.slice(first))).rebasedOn(seen.incarnations);
  for (const file of files.slice(first)) {
    await readFile(disk, file, beginning, (batch) => {
      const { writer, incarnation } = batch;
      let count = sizeOf(batch);
      if (isNew(batch)) {
        const wantedHere = countOf(batch);
        if (surplus < wantedHere) count = isWanted ? wantedIndexesOf(batch, isWanted)[surplus]! : surplus;
        surplus = Math.max(0, surplus - wantedHere);
      }
      const next = batch.first + count;
      if (count > 0) position.add(writer, incarnation, batch.first, next - 1);
      // The position can already contain the wanted rest of the batch, if the log once lost these events and pulled
      // them again. Remove them from the position, so that the reader gets them.
      const isLeftOut = next <= batch.last && position.missing(writer, incarnation, next, batch.last).length === 0;
      if (isLeftOut) position.remove(writer, incarnation, next, batch.last);
    });
  }
  return position;
}

const sizeOf = ({ first, last }: Batch): number => last - first + 1;

/** Returns the indexes of the wanted events within a batch. */
const wantedIndexesOf = (batch: Batch, isWanted: (event: Uint8Array) => boolean): number[] =>
  eventsOf(batch).flatMap((event, index) => (isWanted(event) ? [index] : []));

/** Throws as soon as the signal of the read has aborted. */
function readFile(disk: LogDisk, { name, size }: LogFile, pacing: Pacing, take: (batch: Batch) => void) {
  const pace = new ReadPace(pacing);
  const untilAborted: ChunkPace = {
    beforeChunk: (bytes) => pace.beforeChunk(bytes).then(() => pacing.signal?.throwIfAborted()),
    get chunkBytes() {
      return pace.chunkBytes;
    },
    turn: () => pace.turn(),
    afterChunk: (batches) => pace.afterChunk(batches),
  };
  pacing.signal?.throwIfAborted();
  return withLogFile(disk, name, async (file) => {
    await file.readAll(size, take, file.firstBatchAt, untilAborted).finally(() => pace.release());
    return { before: file.head?.before, modifiedMs: await file.modifiedMs() };
  });
}
