/** Reads a log from a position, in the order in which its events arrived. */
import { type Batch, eventsOf } from "../batches/batch.js";
import type { Position } from "../positions/position.js";
import { placeOf } from "./file-names.js";
import { type Damage, type LogDisk, type LogFile, OpenLogFile, withLogFile } from "./log-file.js";
import { beforeOldest } from "./recovery.js";

export interface ReadOptions {
  /** Waits for further events instead of ending. */
  readonly live?: boolean;
  readonly signal?: AbortSignal;
  /** Includes events that this disk may still lose. Only for copies to other disks. */
  readonly unsynced?: boolean;
  /**
   * Called once for a writer if the position names a start that this log cannot place. It should ask other nodes, and adopt what they know. If nobody
   * knows, the reader may get events twice, rather than lose one.
   */
  readonly clarify?: (writer: string) => Promise<void>;
  /** Called with the name of each file before its events. */
  readonly onFile?: (name: string) => void;
  /** Where this reader has been. With it, another `read` from a later position finds its file and place at once. */
  readonly offset?: ReadOffset | undefined;
}

export interface ReadOffset {
  file?: string;
  at?: number;
}

export interface LogSource {
  disk(): LogDisk;
  files(): readonly LogFile[];
  /** What is on this disk now. */
  held(): Position;
  isClosed(): boolean;
  /** The log calls and removes them after its next change, and when it closes. */
  readonly listeners: Set<() => void>;
  report(damage: Damage): void;
  /** To be called when a file has gone that should be there. Resolves when it is back, or no file of the log any more. */
  checkFiles(): Promise<void>;
}

/** Lets a reader wait for the log. It listens to the signal once, because a listener for each wait would take longer than the rest of a live read. */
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

  /** Resolves after the next change, or when the signal aborts or the log closes. Neither may have happened before. */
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

/** Yields batches of which the position lacks an event, and adds them to it. */
export async function* readLog(source: LogSource, position: Position, options: ReadOptions): AsyncGenerator<Batch[]> {
  const { live = false, signal, unsynced = false, offset = {} } = options;
  const clarified = new Set<string>();
  const isOver = () => source.isClosed() || signal?.aborted === true;
  /** What the log adds to a position stays clear. */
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
  let entry = source.files().find((file) => file.name === offset.file) ?? (await firstUnread(source, position));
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
        entry = source.files().find((each) => placeOf(each.name) >= placeOf(name));
        continue;
      }
      try {
        let at = (offset.file === name && offset.at) || file.firstBatchAt;
        while (!isOver()) {
          const { newest, size } = entry;
          const isInMemory = newest?.at === at && (unsynced || newest.read.next <= size);
          if (!isInMemory && at >= size) {
            if (source.files().at(-1) !== entry) break;
            if (!live) return;
            await changes.next();
            continue;
          }
          const read = isInMemory ? newest.read : await file.read(at, size);
          if (read.damagedBytes > 0) source.report({ file: name, at, bytes: read.damagedBytes });
          offset.file = name;
          offset.at = at;
          at = read.next;
          const batches: Batch[] = [];
          for (const batch of read.batches) {
            const { writer } = batch;
            if (!clarified.has(writer)) await clarify(writer);
            if (isNew(batch)) batches.push(batch);
          }
          if (batches.length > 0) yield batches;
        }
      } finally {
        await file.close();
        // Files can have been deleted meanwhile.
        entry = source.files().find((each) => placeOf(each.name) > placeOf(name));
      }
    }
  } finally {
    changes.close();
  }
}

/** The last file before which the reader has everything that this log still has. Found by bisection, because a keeper can have thousands of files. */
async function firstUnread(source: LogSource, position: Position): Promise<LogFile | undefined> {
  const candidates = [...source.files()];
  if (candidates.length < 2) return candidates[0];
  const held = source.held();
  // Other events that the reader lacks are not here any more.
  const hasRead = (before: Position) => position.contains(before.without(before.without(held)));
  let low = 0;
  let high = candidates.length - 1;
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    const before = await headOf(source, candidates[middle]!.name);
    if (before !== undefined && hasRead(before)) low = middle;
    else high = middle - 1;
  }
  return candidates[low];
}

/** Undefined if the file is damaged, or was deleted meanwhile. The reader then begins earlier. */
function headOf(source: LogSource, name: string): Promise<Position | undefined> {
  return withLogFile(source.disk(), name, async ({ head }) => head?.before).catch(() => undefined);
}

export interface Beginning {
  /** The number of last events to begin with. */
  readonly last?: number | undefined;
  /** Those since this time, by the clocks of their writers. Unix time in ms. */
  readonly sinceMs?: number | undefined;
  /** What has arrived since is not left out: the program asked before it came. */
  readonly askedMsAgo?: number | undefined;
  /** Only these events count as the last ones. Default: all. */
  readonly isWanted?: ((event: Uint8Array) => boolean) | undefined;
  /** The search ends with an error when the reader has gone. */
  readonly signal?: AbortSignal | undefined;
}

/** Writers' clocks may be ahead by this much. */
const MAX_AHEAD_MS = 3_600_000;

/**
 * Finds where a reader begins that wants only the last events, or those since a time. Returns the events that are left out. Reads from the newest file back to the first one that is needed. `seen` are all events of these files and before.
 *
 * A laptop that was offline hands over old events late. So a file without events since a time ends the search only if it was also written before that time.
 */
export async function leftOut(
  disk: LogDisk,
  files: readonly LogFile[],
  { last = Number.POSITIVE_INFINITY, sinceMs = 0, isWanted, signal }: Beginning,
  seen: Position,
): Promise<Position> {
  const isNew = ({ timeMs }: Batch) => timeMs >= sinceMs;
  const countOf = (batch: Batch) => (isWanted ? placesOf(batch, isWanted).length : sizeOf(batch));
  let wanted = 0;
  let first = files.length;
  for (let index = files.length - 1; index >= 0 && wanted < last; index--) {
    let found = 0;
    signal?.throwIfAborted();
    const { modifiedMs } = await readFile(disk, files[index]!, (batch) => {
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
    signal?.throwIfAborted();
    await readFile(disk, file, (batch) => {
      const { writer, incarnation } = batch;
      let count = sizeOf(batch);
      if (isNew(batch)) {
        const wantedHere = countOf(batch);
        if (surplus < wantedHere) count = isWanted ? placesOf(batch, isWanted)[surplus]! : surplus;
        surplus = Math.max(0, surplus - wantedHere);
      }
      const next = batch.first + count;
      if (count > 0) position.add(writer, incarnation, batch.first, next - 1);
      // The log may have lost these once, and got them again.
      const isLeftOut = next <= batch.last && position.missing(writer, incarnation, next, batch.last).length === 0;
      if (isLeftOut) position.remove(writer, incarnation, next, batch.last);
    });
  }
  return position;
}

const sizeOf = ({ first, last }: Batch): number => last - first + 1;

/** Where the wanted events of a batch are. */
const placesOf = (batch: Batch, isWanted: (event: Uint8Array) => boolean): number[] =>
  eventsOf(batch).flatMap((event, place) => (isWanted(event) ? [place] : []));

function readFile(disk: LogDisk, { name, size }: LogFile, take: (batch: Batch) => void) {
  return withLogFile(disk, name, async (file) => {
    await file.readAll(size, take);
    return { before: file.head?.before, modifiedMs: await file.modifiedMs() };
  });
}
