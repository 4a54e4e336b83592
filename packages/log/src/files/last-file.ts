/**
 * Writes the last file of a log. It appends batches, begins the next file, and writes the file again if somebody has
 * deleted or replaced it.
 *
 * 1. Events count as stored only at the offset where they were written.
 * 2. While events are written to a file, it stays the log's newest file.
 *
 * `LogFiles` owns one instance, and runs only one operation that changes the file at a time.
 */
import { invariant } from "@meshwork/base";
import type { Batch } from "../batches/batch.js";
import { type DiskFile, lengthOf, withFile } from "../disk/disk.js";
import type { Position } from "../positions/position.js";
import type { DamageScans } from "./damage-scans.js";
import { nextName } from "./file-names.js";
import type { Following } from "./following.js";
import { type Indexes, indexHeadOf } from "./indexes.js";
import { encodeFileHead, type LogFile } from "./log-file.js";
import type { LogFilesOptions } from "./options.js";
import { isReplaced, WriteSample } from "./outside-changes.js";
import { copyAside } from "./side-files.js";
import { SumsWriter, sumsOf } from "./signature-sums.js";
import { isNoInode } from "./spare-room.js";
import { Zeros } from "./zeros.js";

/** The last write stays in memory if it is at most this large, so that waiting readers need not read the disk. */
const MAX_NEWEST_BYTES = 64 * 1024;
/** These errors refuse every change of a file, so any change that succeeds shows that their cause has ended. */
const READ_ONLY: ReadonlySet<unknown> = new Set(["EROFS", "EACCES", "EPERM"]);

/** The parts of `LogFiles` that the last file needs. */
interface WrittenLog {
  readonly seen: Position;
  readonly indexes: Indexes;
  readonly following: Following;
  readonly scans: DamageScans;
  files(): LogFile[];
  isClosed(): boolean;
  exclusively(work: () => Promise<void>): Promise<void>;
  /** Stores the records that must be on the disk before a new file begins. */
  beforeNewFile(isFirst: boolean): Promise<void>;
  onNewFile(): void;
  /** Called as soon as the file's size includes the batches. */
  onStored(batches: readonly Batch[], bytes: number): void;
}

export class LastFile {
  readonly #options: LogFilesOptions;
  readonly #log: WrittenLog;
  /** The last file, open for writing. Undefined while the log has no file that it can append to. */
  #current: DiskFile | undefined;
  /** The content of the last file, from its deletion until it is on the disk again. Writes fail meanwhile. */
  #unsaved: Buffer | undefined;
  /** If true, nothing more may be written to the last file, so the next write begins a new one. */
  #beginsFile = false;
  /** The file that still holds the bytes of a failed write, because cutting them off has failed too. */
  #uncut: LogFile | undefined;
  /** If true, the last file counts as full whatever its size. */
  #countsAsFull = false;
  /** For each batch of the current file, this object writes a checksum of the batch's signature to a separate file. */
  #sums: SumsWriter | undefined;
  readonly #zeros: Zeros;
  readonly #sample = new WriteSample();
  /** True if the last write has failed with one of the errors in `READ_ONLY`. */
  #isReadOnly = false;

  constructor(options: LogFilesOptions, log: WrittenLog) {
    this.#options = options;
    this.#log = log;
    this.#zeros = new Zeros(options, log.exclusively);
  }

  /** Appends to the last file of an earlier process, whose batches are followed by zeros up to `zerosEnd`. */
  continueIn(file: DiskFile, { name, size }: LogFile, zerosEnd: number): Promise<void> {
    this.#current = file;
    this.#sums = new SumsWriter(this.#options.disk, name);
    return this.#zeros.cutLeftovers(file, size, zerosEnd);
  }

  /** Makes sure that nothing more is written to the file. */
  end(): void {
    this.#beginsFile = true;
  }

  /** Like `end`, but the file goes on growing while the disk has no inode for a new file. */
  countAsFull(): void {
    this.#countsAsFull = true;
  }

  flushSums(): Promise<void> | undefined {
    return this.#sums?.flush();
  }

  /** Like `LogFiles.write`. */
  async write(batches: readonly Batch[], onEarly: (() => void) | undefined, sync?: () => Promise<void>): Promise<void> {
    const file = this.#ready ?? (await this.writable());
    const entry = this.#log.files().at(-1)!;
    const parts = batches.map((batch) => batch.bytes);
    const length = lengthOf(parts);
    const newest = { at: entry.size, read: { batches, next: entry.size + length, damagedBytes: 0 } };
    if (onEarly !== undefined) {
      entry.newest = newest;
      onEarly();
    }
    try {
      await this.#zeros.write(file, parts, entry.size);
      if (sync !== undefined) await sync();
    } catch (error) {
      // The write failed, perhaps because the disk is full. Discard its bytes, so that they are not read as events.
      entry.newest = undefined;
      this.#log.following.follower?.onWriteFailed();
      // If `onEarly` is set, readers may have seen the batches before the write failed. The reader that pushes events
      // to a keeper may already be past these batches in the file. It would miss any new batches that were written in
      // their place, so write later batches to a new file.
      this.#beginsFile ||= onEarly !== undefined;
      await file.truncate(entry.size).catch(() => {
        this.#beginsFile = true;
        this.#uncut = entry;
      });
      throw error;
    }
    invariant(entry.size === newest.at, "events count as stored only at the offset where they were written");
    invariant(entry === this.#log.files().at(-1), "a file stays the newest file while events are written to it");
    this.#isReadOnly = false;
    this.#sample.onWritten(entry, entry.size, parts[0]);
    let at = entry.size;
    for (const batch of batches) {
      this.#sums?.add(at, batch);
      this.#log.indexes.add(batch, at);
      at += batch.bytes.length;
    }
    entry.size = newest.read.next;
    entry.newest = length <= MAX_NEWEST_BYTES ? newest : undefined;
    this.#log.onStored(batches, length);
  }

  onWriteFailed(error: NodeJS.ErrnoException | undefined): void {
    this.#isReadOnly = READ_ONLY.has(error?.code);
  }

  /** Like `LogIntegrity.checkWritable`, but it rejects if the disk is still read-only. */
  async checkWritable(): Promise<void> {
    if (!this.#isReadOnly || this.#log.isClosed()) return;
    await (await this.writable()).truncate(this.#log.files().at(-1)!.size);
    this.#isReadOnly = false;
    this.#options.onWritten();
  }

  /** The last file, or undefined if it cannot take more batches. */
  get #ready(): DiskFile | undefined {
    const [size, { maxFileBytes }] = [this.#log.files().at(-1)?.size ?? 0, this.#options];
    // A file counts as full only if its batches take at least as many bytes as its header. The header lists the log's
    // earlier events, and grows with each restart of a writer. If `maxFileBytes` is small, the header alone could
    // otherwise fill a file.
    const isFull = this.#countsAsFull || (size >= maxFileBytes && size >= 2 * this.#log.indexes.headBytes);
    return isFull || this.#beginsFile ? undefined : this.#current;
  }

  /**
   * Returns the last file, or creates a new file if the last one cannot take more batches. While the disk has no inode
   * for a new file, a full file goes on growing. Any other file may take the inode that a deletion has freed.
   */
  async writable(): Promise<DiskFile> {
    if (this.#ready !== undefined) return this.#ready;
    const full = this.#current === undefined || this.#beginsFile ? undefined : this.#log.files().at(-1);
    try {
      return await this.#createFile();
    } catch (error) {
      if (full === undefined || !isNoInode(error)) throw error;
      this.#current = await this.#options.disk.open(full.name);
      return this.#current;
    }
  }

  async #createFile(): Promise<DiskFile> {
    const { disk } = this.#options;
    const last = this.#log.files().at(-1);
    await this.finish();
    // After a restart, readers would take these bytes for events, although the program has appended them again.
    if (last !== undefined && last === this.#uncut)
      await withFile(disk, last.name, (file) => file.truncate(last.size)).catch(() => {});
    await this.#log.beforeNewFile(last === undefined);
    const name = nextName(last?.name);
    const head = encodeFileHead(this.#log.seen);
    const indexHead = indexHeadOf(this.#log.seen, head.length);
    this.#current = await disk.create(name, head);
    if (last !== undefined) this.#log.indexes.seal(last.size);
    // Remove old checksums, which remain if somebody has deleted an earlier log file of the same name.
    await disk.remove(sumsOf(name)).catch(() => {});
    this.#log.indexes.begin(name, indexHead);
    this.#sums = new SumsWriter(disk, name);
    this.#log.files().push({ name, size: head.length });
    this.#beginsFile = this.#countsAsFull = false;
    this.#log.onNewFile();
    return this.#current;
  }

  /** Flushes the checksums of the last file and closes it. Nothing more is written to that file. */
  async finish(): Promise<void> {
    // If somebody has deleted the file, closing its handle destroys its events.
    if ((this.#current ?? this.#unsaved) !== undefined)
      await this.restore().catch((error) => {
        if (this.#unsaved !== undefined && !this.#log.isClosed()) throw error;
      });
    this.#unsaved = undefined;
    const current = this.#current;
    this.#current = undefined;
    await this.#sums?.flush();
    await this.#zeros.leave();
    await current?.close();
  }

  /** Ends the last file and scans it, if somebody has cut or overwritten it. */
  async checkContent(): Promise<void> {
    const [last, current] = [this.#log.files().at(-1), this.#current];
    if (last === undefined || current === undefined || this.#beginsFile) return;
    if (!(await this.#sample.isOverwritten(last, current).catch(() => false))) return;
    this.#beginsFile = true;
    this.#log.scans.rescan(last.name);
  }

  /** Recreates the last file if it was deleted or replaced. Resolves with the names of the files on the disk. */
  async restore(): Promise<Set<string>> {
    const { disk } = this.#options;
    const names = new Set(await disk.list());
    const [last, current] = [this.#log.files().at(-1), this.#current];
    if (last === undefined) return names;
    if (current !== undefined && (!names.has(last.name) || (await isReplaced(disk, last.name, current)))) {
      // The other file may be somebody's only copy of other events.
      if (names.has(last.name)) await copyAside(disk, last.name, last.name).catch(() => {});
      this.#unsaved = await current.read(0, last.size).catch((error) => {
        this.#beginsFile = true;
        throw error;
      });
      // A deleted file keeps its space until it is closed, and a full disk needs that space for the copy.
      this.#current = undefined;
      await this.#zeros.leave();
      await current.close();
    }
    const content = this.#unsaved;
    if (content === undefined) return names;
    // The other file may belong to another user, or be a link into a backup, so it must not be overwritten.
    if (names.has(last.name)) await disk.remove(last.name);
    this.#current = await this.#options.withoutReaders(last.name, () =>
      disk.create(last.name, content).catch(async (error) => {
        // Readers would take a partial copy for damage. For the next process, a part is better than nothing.
        if (!this.#log.isClosed()) await disk.remove(last.name).catch(() => {});
        throw error;
      }),
    );
    this.#unsaved = undefined;
    return names.add(last.name);
  }
}
