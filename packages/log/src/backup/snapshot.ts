/**
 * A consistent copy of a data directory whose node may be running. The snapshot only reads, so it never blocks the node.
 *
 * `capture` fixes the content in this order, so that no file is ahead of the logs that it describes:
 *
 * 1. All files outside the logs, such as the caches of tables and the cursors of readers.
 * 2. The mesh's internal logs, which record the progress of groups.
 * 3. The other logs.
 *
 * `files` then hands out the content at the caller's pace. It reads the `LATE_KINDS` last, because they must not be
 * behind the logs. For example, a node accepts an event only if it has the pass of the event's writer.
 *
 * A snapshot holds about `MAX_LOADED_BYTES` of small files in memory, and the other files open until `close`.
 */
import { isDiskFault } from "../disk/bad-sectors.js";
import { type DiskFile, withFile } from "../disk/disk.js";
import { isLogName } from "../files/file-names.js";
import { sumsOf } from "../files/signature-sums.js";
import { kindOfPath, STORED_KINDS, type StoredKind } from "../stored/kinds.js";
import { copyOf, type FileCopy, loadFile, type OnUnreadable } from "./file-copy.js";
import { captureLog, type LogState } from "./log-state.js";
import { codeOf, OpenFiles, type ReadableDisk } from "./open-files.js";

const LATE_KINDS: readonly (StoredKind | undefined)[] = ["writer-passes", "realm-owner", "rules", "removals"];
/** A node overwrites files of these kinds in place, so an open file would not preserve their content. */
const OVERWRITTEN_KINDS: readonly (StoredKind | undefined)[] = [
  "log-lost",
  "log-deleted",
  "log-forgone",
  "log-missing",
  "log-bound",
  "log-followed",
  "cursor",
  "kafka-commits",
];
const SMALL_BYTES = 64 * 1024;
/** Files up to `MEDIUM_BYTES` are read into memory until they take `MAX_LOADED_BYTES`. Larger files are held open. */
const MEDIUM_BYTES = 1024 * 1024;
const MAX_LOADED_BYTES = 32 * 1024 * 1024;
const MAX_RECAPTURES = 20;

/** A directory with its subdirectories. A folder's path is empty for the root, and otherwise ends with a slash. */
export interface Tree {
  /** Resolves with empty lists if the folder does not exist. */
  list(folder: string): Promise<{ readonly files: readonly string[]; readonly folders: readonly string[] }>;
  open(path: string): Promise<DiskFile>;
}

export interface SnapshotOptions {
  readonly tree: Tree;
  /** Waits for the node to finish a write. Undefined if no node runs in the directory. */
  readonly pause: ((ms: number) => Promise<void>) | undefined;
  /** It can be called several times for the same file. */
  readonly onUnreadable: OnUnreadable;
  readonly maxOpenFiles?: number | undefined;
}

/** Says that a file which the snapshot has handed out does not belong to it any more. */
export interface Withdrawal {
  readonly withdrawn: string;
}

/** Whether a backup leaves out this file of a data directory. It includes the files that meshwork does not know. */
export function isLeftOut(path: string): boolean {
  const kind = kindOfPath(path);
  return kind !== undefined && (kind === "log-index" || STORED_KINDS[kind].recovery === "runtime");
}

const isLate = (path: string): boolean => LATE_KINDS.includes(kindOfPath(path));

export class Snapshot {
  readonly #options: SnapshotOptions;
  readonly #openFiles: OpenFiles;
  readonly #early: FileCopy[] = [];
  readonly #logs = new Map<string, LogState>();
  /** The open files behind the copies that are too large for memory. */
  readonly #largeFiles = new Map<FileCopy, DiskFile>();
  #loadedBytes = 0;

  constructor(options: SnapshotOptions) {
    this.#options = options;
    this.#openFiles = new OpenFiles(options.maxOpenFiles);
  }

  /** Fixes the snapshot's content. Resolves with its approximate size. */
  async capture(): Promise<number> {
    for await (const { prefix, files, isLog } of this.#walk())
      if (!isLog) this.#early.push(...(await this.#captureFiles(prefix, files)));
    for (const isInternal of [true, false])
      for await (const { prefix, isLog } of this.#walk())
        if (isLog && /\/mesh\.[^/]*\/$/.test(prefix) === isInternal)
          this.#logs.set(prefix, await this.#captureLog(prefix));
    const logs = [...this.#logs.values()];
    const sizes = [...this.#early, ...logs.flatMap(({ others }) => others)].map(({ size }) => size);
    return [...sizes, ...logs.flatMap(({ files }) => [...files.values()])].reduce((sum, size) => sum + size, 0);
  }

  /** Yields all files. A log's files come in their order, each after its checksums, and before the log's other files. */
  async *files(): AsyncGenerator<FileCopy | Withdrawal> {
    yield* this.#early;
    await this.#discard(this.#early.splice(0));
    for (const [prefix, state] of this.#logs) yield* this.#filesOfLog(prefix, state);
    for await (const { prefix, files } of this.#walk())
      for (const name of files) if (isLate(prefix + name)) yield* this.#copyNow(prefix + name);
  }

  /**
   * Closes the log files that wait to be copied, so that the node can free their space. The snapshot stays consistent,
   * but will lack the events that the node deletes before they are copied.
   */
  release(): Promise<void> {
    return this.#openFiles.release();
  }

  async close(): Promise<void> {
    await this.release();
    await this.#discard([...this.#largeFiles.keys()]);
  }

  /** Captures the files of a folder that are neither left out nor late. */
  async #captureFiles(prefix: string, names: readonly string[]): Promise<FileCopy[]> {
    const copies: FileCopy[] = [];
    for (const path of names.map((name) => prefix + name)) {
      if (isLeftOut(path) || isLate(path)) continue;
      const copy = await this.#captureFile(path).catch((error) => this.#report(path, error));
      if (copy !== undefined) copies.push(copy);
    }
    return copies;
  }

  #captureLog(prefix: string): Promise<LogState> {
    return captureLog({
      prefix,
      disk: this.#diskAt(prefix),
      openFiles: this.#openFiles,
      pause: this.#options.pause,
      capture: (names) => this.#captureFiles(prefix, names),
      discard: (copies) => this.#discard(copies),
    });
  }

  async #captureFile(path: string): Promise<FileCopy> {
    const { onUnreadable } = this.#options;
    const file = await this.#open(path);
    let large: FileCopy | undefined;
    try {
      const size = await file.size();
      const fits = size <= (this.#loadedBytes < MAX_LOADED_BYTES ? MEDIUM_BYTES : SMALL_BYTES);
      if (fits || OVERWRITTEN_KINDS.includes(kindOfPath(path))) {
        this.#loadedBytes += size;
        return await loadFile(path, file, onUnreadable);
      }
      large = await copyOf(path, file, size, onUnreadable);
      this.#largeFiles.set(large, file);
      return large;
    } finally {
      if (large === undefined) await file.close();
    }
  }

  async #discard(copies: readonly FileCopy[]): Promise<void> {
    for (const copy of copies) {
      await this.#largeFiles.get(copy)?.close();
      if (!this.#largeFiles.delete(copy)) this.#loadedBytes -= copy.size;
    }
  }

  /** If the node has deleted a file that was not held open, the log is captured again. */
  async *#filesOfLog(prefix: string, captured: LogState): AsyncGenerator<FileCopy | Withdrawal> {
    /** The sizes of the log files that were handed out, by their names. */
    const copied = new Map<string, number>();
    let state = captured;
    for (let count = 0; !(yield* this.#copyLog(prefix, state, copied)); count++) {
      if (count === MAX_RECAPTURES)
        throw new Error(`the node deletes the files in ${prefix} faster than they can be copied`);
      await this.#openFiles.release([...state.files.keys()].map((name) => prefix + name));
      await this.#discard(state.others);
      state = await this.#captureLog(prefix);
      for (const [name, size] of copied) {
        if (state.files.get(name) === size) continue;
        copied.delete(name);
        yield* [name, sumsOf(name)].map((each) => ({ withdrawn: prefix + each }));
      }
    }
    await this.#discard(state.others);
  }

  /** Returns false as soon as a file is gone. */
  async *#copyLog(prefix: string, { files, others }: LogState, copied: Map<string, number>) {
    const last = [...files.keys()].at(-1);
    const lastSums = others.filter(({ path }) => last !== undefined && path === prefix + sumsOf(last));
    for (const [name, capturedSize] of files) {
      const path = prefix + name;
      let file: DiskFile;
      try {
        file = this.#openFiles.take(path) ?? (await this.#open(path));
      } catch (error) {
        if (codeOf(error) === "ENOENT") return false;
        this.#report(path, error);
        continue;
      }
      try {
        if (copied.has(name)) continue;
        // An older file may have been the newest one when it was opened, and may have grown since.
        const size = name === last ? capturedSize : await file.size();
        yield* name === last ? lastSums : this.#copyNow(prefix + sumsOf(name));
        yield await copyOf(path, file, size, this.#options.onUnreadable);
        copied.set(name, size);
      } finally {
        await file.close();
      }
    }
    yield* others.filter((copy) => !lastSums.includes(copy));
    return true;
  }

  async *#copyNow(path: string): AsyncGenerator<FileCopy> {
    const load = (file: DiskFile) => loadFile(path, file, this.#options.onUnreadable);
    const copy = await withFile(this.#diskAt(""), path, load).catch((error) => this.#report(path, error));
    if (copy !== undefined) yield copy;
  }

  async *#walk(prefix = ""): AsyncGenerator<{ prefix: string; files: readonly string[]; isLog: boolean }> {
    const listed = await this.#list(prefix).catch((error) => {
      if (prefix === "") throw error;
      return this.#report(prefix, error);
    });
    if (listed === undefined) return;
    const files = listed.files.toSorted();
    // Decide by the folder's path where possible, because a listing during a compaction may show no log file.
    const isLog = /^topics\/[^/]+\/(@[^/]+\/)?[^/@.][^/]*\/$/.test(prefix) || files.some(isLogName);
    yield { prefix, files, isLog };
    for (const folder of listed.folders.toSorted())
      if (!isLeftOut(`${prefix}${folder}/file`)) yield* this.#walk(`${prefix}${folder}/`);
  }

  #diskAt(prefix: string): ReadableDisk {
    return { list: async () => (await this.#list(prefix)).files, open: (name) => this.#open(prefix + name) };
  }

  #list(prefix: string): ReturnType<Tree["list"]> {
    return this.#openFiles.withRoom(() => this.#options.tree.list(prefix));
  }

  #open(path: string): Promise<DiskFile> {
    return this.#openFiles.withRoom(() => this.#options.tree.open(path));
  }

  /** Ignores a file that the node has removed, and reports a damaged disk. Any other error ends the snapshot. */
  #report(path: string, error: unknown): undefined {
    const code = codeOf(error) ?? "";
    if (code === "ENOENT") return;
    if (!isDiskFault(error) && code !== "EACCES" && code !== "EPERM") throw error;
    this.#options.onUnreadable(path, `it cannot be read (${code})`);
  }
}
