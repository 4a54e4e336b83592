/**
 * Manages the files of a log, from the oldest file to the file that is being written. It detects lost and damaged
 * files, even while the log is open. `DamageScans` finds out what they have lost, and `Deletions` deletes old files.
 *
 * 1. Events count as stored only at the offset where they were written.
 * 2. While events are written to a file, it stays the log's newest file.
 *
 * Each `Log` owns one instance.
 */

import { invariant } from "@meshwork/base";
import type { Batch } from "../batches/batch.js";
import { type DiskFile, lengthOf, withFile } from "../disk/disk.js";
import { Position } from "../positions/position.js";
import type { Absences } from "./absences.js";
import { DamageScans } from "./damage-scans.js";
import { Deletions, sizeOf } from "./deletions.js";
import { BoundWriter, type EndBound } from "./end-bound.js";
import { nextName, sequenceOf } from "./file-names.js";
import { Following } from "./following.js";
import { Indexes, indexHeadOf } from "./indexes.js";
import { type Damage, encodeFileHead, type LogDisk, type LogFile, withLogFile } from "./log-file.js";
import { joinLosses, type Loss } from "./loss-format.js";
import { describeLosses } from "./loss-periods.js";
import type { LossRecords } from "./loss-records.js";
import { hasAnyOf, snapshotOf } from "./losses.js";
import { openFiles } from "./open-files.js";
import type { LogFilesOptions } from "./options.js";
import { isReplaced, WriteSample } from "./outside-changes.js";
import { checkFile, recordBatch } from "./recovery.js";
import { Rescue } from "./rescue.js";
import { copyAside, expiredSideFiles } from "./side-files.js";
import { SumsWriter, sumsOf } from "./signature-sums.js";
import { isNoInode } from "./spare-room.js";
import { Zeros } from "./zeros.js";

/** The last write stays in memory if it is at most this large, so that waiting readers need not read the disk. */
const MAX_NEWEST_BYTES = 64 * 1024;
/** Before a write, the log checks that its files still exist, unless it has checked within this time. */
const CHECK_MS = 1_000;
/** These errors refuse every change of a file, so any change that succeeds shows that their cause has ended. */
const READ_ONLY: ReadonlySet<unknown> = new Set(["EROFS", "EACCES", "EPERM"]);

export class LogFiles {
  readonly #options: LogFilesOptions;
  /** The events that the log stores, or has stored and then deleted on purpose. */
  readonly seen: Position;
  readonly indexes: Indexes;
  #files: LogFile[] = [];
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
  /** The time of the newest event, by its writer's clock. Events with a timestamp in the future are ignored. */
  #newestMs = 0;
  #absences!: Absences;
  /** Counts how often the log has marked events as lost. */
  #losses = 0;
  /** This promise chain serializes all operations that change the last file. */
  #writing: Promise<unknown> = Promise.resolve();
  /** For each batch of the current file, this object writes a checksum of the batch's signature to a separate file. */
  #sums: SumsWriter | undefined;
  readonly #zeros: Zeros;
  readonly #sample = new WriteSample();
  /** True if the last write has failed with one of the errors in `READ_ONLY`. */
  #isReadOnly = false;
  #checkedAtMs: number;
  /** The size of all batches that this process has written. */
  writtenBytes = 0;
  readonly scans: DamageScans;
  readonly deletions: Deletions;
  readonly rescue: Rescue;
  readonly following: Following;
  /** Undefined until the log has compared its files with the stored bound. */
  #bound: BoundWriter | undefined;
  /** Called when the log has got missing events back from its own disk. */
  onRestored: (batches: readonly Batch[]) => void = () => {};

  private constructor(options: LogFilesOptions) {
    const { disk, indexBlockBytes: blockBytes, indexCache: cache } = options;
    this.#options = options;
    this.seen = new Position(disk.known);
    this.indexes = new Indexes({ disk, blockBytes, cache, onDamage: (damage) => this.report(damage) });
    this.#checkedAtMs = options.clock.nowMs();
    this.#zeros = new Zeros(options, (work) => this.#exclusively(work));
    this.scans = new DamageScans({
      snapshot: () => snapshotOf(disk, this.#files, this.seen),
      absent: () => this.#absences,
      removed: () => this.deletions.removed,
      lose: (file, events) => this.#loseFrom(file, events),
      onDamage: (damage, lost) => options.onDamage(damage, lost),
      isClosed: () => this.#isClosed,
    });
    this.following = new Following(options);
    this.deletions = new Deletions(options, {
      following: this.following,
      seen: this.seen,
      indexes: this.indexes,
      files: () => this.#files,
      setFiles: (files) => (this.#files = files),
      absences: () => this.#absences,
      newestMs: () => this.#newestMs,
      isClosed: () => this.#isClosed,
      hasUnrecordedLoss: () => this.#hasUnrecordedLoss,
      restoreFrom: (name) => this.#restoreFrom(name),
      report: (damage) => this.report(damage),
      exclusively: (work) => this.#exclusively(work),
      betweenScans: (work) => this.scans.between(work),
      mayHideEvents: (name, needsRoom) => this.#mayHideEvents(name, needsRoom),
      endFileAtNextWrite: () => (this.#countsAsFull = true),
      beginFileAfter: (file) => this.#exclusively(() => this.#beginFileAfter(file)),
    });
    this.rescue = new Rescue(options, {
      betweenScans: (work) => this.scans.between(work),
      restoreFrom: (name) => this.#restoreFrom(name),
      skipNumbers: (count, name, isWriting) => this.#skipNumbers(count, name, isWriting),
    });
  }

  static async open(options: LogFilesOptions): Promise<LogFiles> {
    const log = new LogFiles(options);
    await openFiles(options, {
      files: log,
      begin: (files, absences, newestMs) => {
        log.#files = files;
        log.#absences = absences;
        log.#newestMs = newestMs;
      },
      continueIn: (file, { name, size }, zerosEnd) => {
        log.#current = file;
        log.#sums = new SumsWriter(options.disk, name);
        return log.#zeros.cutLeftovers(file, size, zerosEnd);
      },
      lose: (events, damage, missing) => log.#loseNow(events, damage, missing),
      skipNumbers: (count, name) => log.#skipNumbers(count, name),
      retire: (name) => log.#loseFrom(name, new Position()),
      onBadSector: (name, at) => log.#onBadSector(name, at),
      keepBound: (bound, stored) => {
        log.#bound = new BoundWriter(bound, options.clock, () => log.#end);
        return log.#bound.begin(stored);
      },
    });
    if (log.records.missing.length > 0) await log.#restoreFirstCopies();
    return log;
  }

  /** True if events were lost and the log failed to record the loss on disk. */
  #hasUnrecordedLoss = false;
  #isClosed = false;

  get disk(): LogDisk {
    return this.#options.disk;
  }

  get all(): readonly LogFile[] {
    return this.#files;
  }

  get bytes(): number {
    return sizeOf(this.#files);
  }

  /** The events that were deleted on purpose. They count as seen, so that the node does not pull them again. */
  get deleted(): Position {
    return this.#absences.deleted;
  }

  get lost(): Position {
    return this.#absences.lost;
  }

  ageOf(timeMs: number): number {
    return Math.min(this.#options.now(), this.#newestMs) - timeMs;
  }

  betweenWrites<T>(work: () => Promise<T>): Promise<T> {
    return this.#exclusively(work);
  }

  #exclusively<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#writing.then(work);
    this.#writing = done.catch(() => {});
    return done;
  }

  /**
   * Appends batches to the last file. If `onEarly` is set, it is called as soon as readers may see the batches, which
   * is before they are on disk. After a failed write, it is unknown which of the batches are on disk.
   */
  write(batches: readonly Batch[], onEarly: (() => void) | undefined, sync?: () => Promise<void>): Promise<void> {
    const written = this.#exclusively(() => this.#write(batches, onEarly, sync));
    written.catch((error) => (this.#isReadOnly = READ_ONLY.has(error?.code)));
    return written;
  }

  /** Like `LogIntegrity.checkWritable`. */
  checkWritable(): Promise<void> {
    const attempt = async () => {
      if (!this.#isReadOnly || this.#isClosed) return;
      await (await this.#writable()).truncate(this.#files.at(-1)!.size);
      this.#isReadOnly = false;
      this.#options.onWritten();
    };
    return this.#exclusively(attempt).catch(() => {});
  }

  async #write(
    batches: readonly Batch[],
    onEarly: (() => void) | undefined,
    sync?: () => Promise<void>,
  ): Promise<void> {
    if (this.#options.clock.nowMs() - this.#checkedAtMs > CHECK_MS) await this.#checkMissing();
    const file = this.#ready ?? (await this.#writable());
    const entry = this.#files.at(-1)!;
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
      this.following.follower?.onWriteFailed();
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
    invariant(entry === this.#files.at(-1), "a file stays the newest file while events are written to it");
    this.#isReadOnly = false;
    this.#sample.onWritten(entry, entry.size, parts[0]);
    let at = entry.size;
    for (const batch of batches) {
      this.#sums?.add(at, batch);
      this.indexes.add(batch, at);
      at += batch.bytes.length;
    }
    entry.size = newest.read.next;
    this.writtenBytes += length;
    entry.newest = length <= MAX_NEWEST_BYTES ? newest : undefined;
    const nowMs = this.#options.now();
    let events = 0;
    for (const batch of batches) {
      recordBatch(this.seen, batch);
      events += batch.last - batch.first + 1;
      if (batch.timeMs <= nowMs) this.#newestMs = Math.max(this.#newestMs, batch.timeMs);
    }
    this.#bound?.wrote(events);
    this.following.follower?.onStored(batches);
  }

  /** The last file, or undefined if it cannot take more batches. */
  get #ready(): DiskFile | undefined {
    const [size, { maxFileBytes }] = [this.#files.at(-1)?.size ?? 0, this.#options];
    // A file counts as full only if its batches take at least as many bytes as its header. The header lists the log's
    // earlier events, and grows with each restart of a writer. If `maxFileBytes` is small, the header alone could
    // otherwise fill a file.
    const isFull = this.#countsAsFull || (size >= maxFileBytes && size >= 2 * this.indexes.headBytes);
    return isFull || this.#beginsFile ? undefined : this.#current;
  }

  /**
   * Returns the last file, or creates a new file if the last one cannot take more batches. While the disk has no inode
   * for a new file, a full file goes on growing. Any other file may take the inode that a deletion has freed.
   */
  async #writable(): Promise<DiskFile> {
    if (this.#ready !== undefined) return this.#ready;
    const full = this.#current === undefined || this.#beginsFile ? undefined : this.#files.at(-1);
    try {
      return await this.#createFile();
    } catch (error) {
      if (full === undefined || !isNoInode(error)) throw error;
      this.#current = await this.disk.open(full.name);
      return this.#current;
    }
  }

  async #createFile(): Promise<DiskFile> {
    const { disk } = this.#options;
    const last = this.#files.at(-1);
    await this.#finish();
    // After a restart, readers would take these bytes for events, although the program has appended them again.
    if (last !== undefined && last === this.#uncut)
      await withFile(disk, last.name, (file) => file.truncate(last.size)).catch(() => {});
    await this.rescue.mark();
    if (last === undefined) await this.#absences.begin();
    const name = nextName(last?.name);
    const head = encodeFileHead(this.seen);
    const indexHead = indexHeadOf(this.seen, head.length);
    this.#current = await disk.create(name, head);
    if (last !== undefined) this.indexes.seal(last.size);
    // Remove old checksums, which remain if somebody has deleted an earlier log file of the same name.
    await disk.remove(sumsOf(name)).catch(() => {});
    this.indexes.begin(name, indexHead);
    this.#sums = new SumsWriter(disk, name);
    this.#files.push({ name, size: head.length });
    this.#beginsFile = this.#countsAsFull = false;
    this.#bound?.hurry();
    return this.#current;
  }

  /** Flushes the checksums of the last file and closes it. Nothing more is written to that file. */
  async #finish(): Promise<void> {
    // If somebody has deleted the file, closing its handle destroys its events.
    if ((this.#current ?? this.#unsaved) !== undefined)
      await this.#restoreCurrent().catch((error) => {
        if (this.#unsaved !== undefined && !this.#isClosed) throw error;
      });
    this.#unsaved = undefined;
    const current = this.#current;
    this.#current = undefined;
    await this.#sums?.flush();
    await this.#zeros.leave();
    await current?.close();
  }

  /**
   * Scans the damaged file and marks the destroyed events as missing, so that this node pulls them from other nodes.
   * `isGuess` means that the file may turn out to be intact.
   */
  report(damage: Damage, isGuess = false): void {
    this.scans.report(damage, isGuess);
  }

  restoreRecords(): Promise<string[]> {
    return this.#exclusively(async () => (this.#isClosed ? [] : this.#absences.restoreFiles()));
  }

  /** Waits until all reported damage has been scanned. Resolves with a number that grows with each loss of events. */
  async countLosses(): Promise<number> {
    await this.scans.idle;
    return this.#losses;
  }

  async #loseFrom(file: string, events: Position): Promise<void> {
    const losses = await this.#describe(events, file);
    await this.#exclusively(async () => {
      await this.#dropIndex(file);
      if (events.count > 0) return this.#lose(events, losses);
      // The header of a new file shows to checks and to later processes that the damage has cost no event. Nobody knows
      // that of unreadable bytes.
      const last = this.#files.at(-1);
      if (last === undefined || sequenceOf(last.name) > sequenceOf(file)) return;
      if (!this.#options.sectors.has(last.name)) await this.#beginFileAfter(last).catch(() => {});
    });
  }

  /** Removes the index of a damaged file, because the index may list events that the file no longer has. */
  async #dropIndex(name: string): Promise<void> {
    // Stop writing to the damaged file, because an index can be rebuilt only for a file that no longer grows.
    this.#beginsFile ||= this.#files.at(-1)?.name === name;
    await this.indexes.remove(name);
  }

  /** Marks those of the events as lost that the log has deleted on purpose, so that the node pulls them again. */
  reclaim(events: Position): Promise<void> {
    return this.#exclusively(async () => {
      const deleted = this.deleted.sharedWith(events);
      if (!this.#isClosed && deleted.count > 0) await this.#lose(deleted, []);
    });
  }

  /** Finds the period and the keys of lost events. Call this while the damaged file still has its index. */
  #describe(events: Position, file?: string): Promise<Loss[]> {
    const { disk, now } = this.#options;
    const held = this.seen.without(this.deleted);
    return describeLosses({ disk, files: [...this.#files], indexes: this.indexes, held, nowMs: now() }, events, file);
  }

  get lossCount(): number {
    return this.#losses;
  }

  get records(): LossRecords {
    return this.#absences.records;
  }

  /** Like `LogIntegrity.recordLoss`. */
  async recordLoss(given: Position, known: Partial<Omit<Loss, "events">>): Promise<boolean> {
    const events = this.records.unlisted(given.rebasedOn(this.seen.incarnations).without(this.seen));
    if (events.count === 0 && this.records.isStored) return false;
    const described = await this.#describe(events);
    const losses = described.map((loss) => {
      const [fromMs, toMs] = [Math.max(loss.fromMs, known.fromMs ?? 0), known.toMs ?? loss.toMs];
      return { ...loss, keys: known.keys, fromMs: Math.min(fromMs, toMs), toMs };
    });
    await this.#exclusively(async () => {
      if (this.#isClosed) return;
      this.#losses++;
      // If the disk is full, readers are told about the loss all the same, and the next call stores it.
      await this.#absences.lose(events.without(this.seen), losses).catch(() => {});
    });
    return events.count > 0;
  }

  /** Stores that the operator has accepted these losses. Call this when their events count as deleted. */
  recordAccepted(losses: readonly Loss[]): Promise<void> {
    return this.#exclusively(async () => {
      this.records.accept(losses.map((loss) => ({ ...loss, events: loss.events.sharedWith(this.deleted) })));
      if (!this.#isClosed) await this.records.store();
    });
  }

  async #lose(events: Position, losses: readonly Loss[]): Promise<void> {
    if (losses.length > 0) void this.#restoreFirstCopies();
    this.records.forgetReturned();
    this.seen.removeAll(events);
    this.#losses++;
    try {
      await this.#absences.lose(events, losses);
      // Begin a new file, whose header no longer lists the lost events. After a restart, the log learns from the newest
      // file's header which events it has.
      this.#beginsFile = true;
      await this.#writable();
    } catch {
      // The log could not record on disk which events it has lost, perhaps because the disk is full. Set this flag to
      // block compactions. After a restart, the log finds the damage again.
      this.#hasUnrecordedLoss = true;
    }
  }

  /**
   * Marks events as lost without a scan. With `damage`, the loss is reported. `missing` holds those of the events that
   * were not deleted on purpose.
   */
  async #loseNow(events: Position, damage: Damage | undefined, missing = events): Promise<void> {
    const losses = await this.#describe(missing, damage?.file);
    if (events.count > 0) await this.#exclusively(() => this.#lose(events, losses));
    if (damage === undefined) return;
    this.scans.skip(damage.file);
    this.#options.onDamage(damage, missing);
  }

  /** Counts the next numbers of this node as lost events, because an unreadable end of the log may hold them. */
  async #skipNumbers(count: number, file: string, isWriting = false): Promise<void> {
    const { writer, keeps, randomIncarnation } = this.#options;
    const [end] = this.seen.endsOf(writer).toSorted((one, other) => other.n - one.n);
    // Most keepers never write events of their own.
    if (end === undefined && keeps !== undefined && !isWriting) return;
    const { incarnation, n } = end ?? { incarnation: randomIncarnation(), n: 0 };
    if (end === undefined) this.seen.incarnations.learn(writer, incarnation, { from: 1, previous: undefined });
    const events = new Position(this.seen.incarnations);
    events.add(writer, incarnation, n + 1, n + count);
    this.seen.merge(events);
    this.seen.removeAll(events);
    await this.#loseNow(events, { file, at: 0, bytes: 0 });
  }

  #onBadSector(file: string, at: number): void {
    // A scan may still mark events as lost while the log closes, so the file needs its marker even then.
    this.rescue.add(file);
    this.rescue.schedule();
    if (!this.#isClosed) this.scans.scan({ file, at, bytes: 0 }, false);
  }

  /** Appends the batches of a file that the log lacks, and resolves with true if there were any. */
  async #restoreFrom(name: string): Promise<boolean> {
    let hasRestored = false;
    await this.#exclusively(() => this.#dropIndex(name));
    await withLogFile(this.disk, name, async (file) => {
      const size = this.#files.find((each) => each.name === name)?.size ?? (await file.size());
      for (let at = file.firstBatchAt; at < size; ) {
        if (this.#isClosed) throw new Error("the log has closed");
        const { batches, next } = await file.read(at, size);
        at = next;
        if (await this.#exclusively(() => this.#restore(batches, name))) hasRestored = true;
      }
    });
    return hasRestored;
  }

  /** A missing event may once have been rescued from a file with read errors. That file then still has it. */
  #restoreFirstCopies(): Promise<void> {
    const search = async () => {
      const { events } = joinLosses(this.records.missing);
      for (const file of events.count > 0 ? [...this.#files] : [])
        if (!this.#isClosed && (await hasAnyOf(await this.indexes.of(file), events)))
          await this.#restoreFrom(file.name);
    };
    return this.scans.between(search).catch(() => {});
  }

  async #restore(found: readonly Batch[], name: string): Promise<boolean> {
    const { seen } = this;
    const batches = found.filter((each) => seen.missing(each.writer, each.incarnation, each.first, each.last).length);
    if (batches.length === 0) return false;
    try {
      await this.#write(batches, undefined);
    } catch (error) {
      // A disk that takes no writes can still deliver the events from where they are. Readers find them there, unless
      // the header of a later file says that the log lacked them.
      const events = new Position(seen.incarnations);
      for (const batch of batches) recordBatch(events, batch);
      const last = this.#files.at(-1);
      const head = last && (await withLogFile(this.disk, last.name, async (file) => file.head));
      if (!this.#files.some((file) => file.name === name) || !(last?.name === name || head?.before.contains(events)))
        throw error;
      seen.merge(events);
      this.following.follower?.onChanged();
    }
    this.onRestored(batches);
    return true;
  }

  /**
   * Whether a file with read errors may hold missing events, so that it must not be deleted. A log that `needsRoom`
   * waits only until the errors count as permanent.
   */
  #mayHideEvents(name: string, needsRoom: boolean): boolean {
    const errors = this.rescue.errorsOf(name);
    return errors === "recent" || (errors === "permanent" && !needsRoom && this.records.missing.length > 0);
  }

  get #end(): EndBound | undefined {
    const last = this.#files.at(-1);
    if (last === undefined) return undefined;
    const events = this.seen.copy();
    events.merge(this.lost);
    return { events, deleted: this.deleted, sequence: Number.parseInt(last.name, 10), size: last.size };
  }

  /** Checks that all files still exist. Call this when a file is unexpectedly missing. */
  checkMissing(): Promise<void> {
    return this.#exclusively(() => this.#checkMissing());
  }

  /**
   * Handles files that somebody has deleted while the node runs. The file that is being written can still be read
   * through its open handle, so it is recreated with the same content. The events of the other deleted files are lost.
   */
  async #checkMissing(): Promise<void> {
    this.#checkedAtMs = this.#options.clock.nowMs();
    const { disk } = this.#options;
    const names = await this.#restoreCurrent();
    await this.#checkContent();
    const gone = this.#files.filter(({ name }) => !names.has(name));
    this.#files = this.#files.filter((file) => !gone.includes(file));
    const [oldest] = this.#files;
    if (oldest !== undefined && gone.length === 0)
      for (const name of expiredSideFiles(names, oldest.name))
        if (this.records.missing.length === 0) await disk.remove(name).catch(() => {});
    for (const { name, size } of gone) {
      this.#options.onMissing(name);
      void this.indexes.remove(name);
      this.report({ file: name, at: 0, bytes: size });
    }
  }

  /** Ends the last file and scans it, if somebody has cut or overwritten it. */
  async #checkContent(): Promise<void> {
    const [last, current] = [this.#files.at(-1), this.#current];
    if (last === undefined || current === undefined || this.#beginsFile) return;
    if (!(await this.#sample.isOverwritten(last, current).catch(() => false))) return;
    this.#beginsFile = true;
    this.scans.rescan(last.name);
  }

  /** Recreates the last file if it was deleted or replaced. Resolves with the names of the files on the disk. */
  async #restoreCurrent(): Promise<Set<string>> {
    const { disk } = this.#options;
    const names = new Set(await disk.list());
    const [last, current] = [this.#files.at(-1), this.#current];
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
        if (!this.#isClosed) await disk.remove(last.name).catch(() => {});
        throw error;
      }),
    );
    this.#unsaved = undefined;
    return names.add(last.name);
  }

  /** Reads all files, marks destroyed events as missing, and resolves with the damage found. */
  async check(): Promise<Damage[]> {
    const damage: Damage[] = [];
    await this.rescue.attempt();
    await this.#sums?.flush();
    for (const file of [...this.#files]) damage.push(...(await checkFile(this.#options.disk, file, new Position())));
    for (const each of damage) this.report(each);
    await this.scans.idle;
    return damage;
  }

  /** Begins a new file, so that the file before it can be deleted or compacted. */
  beginFile(): Promise<void> {
    return this.#exclusively(async () => this.#files.at(-1) && this.#beginFileAfter(this.#files.at(-1)!));
  }

  async #beginFileAfter({ name }: LogFile): Promise<void> {
    if (this.#isClosed || this.#files.at(-1)?.name !== name) return;
    this.#countsAsFull = true;
    await this.#writable();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.rescue.close();
    this.following.stopWaiting();
    await this.deletions.idle();
    await this.scans.idle;
    await this.#exclusively(() => this.#finish());
    await this.indexes.close();
    // Wait again for the scans of damaged files. Building an index may have revealed new damage while the log was
    // closing.
    await this.scans.idle;
    await this.#exclusively(() => this.#finish());
    await this.#bound?.close();
  }
}
