/**
 * Manages the files of a log, from the oldest file to the file that is being written. It detects lost and damaged
 * files, even while the log is open, and deletes old files.
 *
 * Each `Log` owns one instance.
 */

import { invariant } from "@meshwork/protocol";
import { type Batch, joined } from "../batches/batch.js";
import type { Disk, DiskFile } from "../disk/disk.js";
import type { IndexCache } from "../indexes/index-cache.js";
import { Incarnations } from "../positions/incarnations.js";
import { Position } from "../positions/position.js";
import type { Clock } from "../time/clock.js";
import { Absences } from "./absences.js";
import { type Compaction, planCompaction, writeCompaction } from "./compaction.js";
import { type Confirmed, countExpired } from "./confirmed-expiry.js";
import { isCompacted, logNames, nextName, removeLogFile } from "./file-names.js";
import { Indexes, indexHeadOf } from "./indexes.js";
import { completeSums, type Damage, encodeFileHead, type LogDisk, type LogFile, withLogFile } from "./log-file.js";
import { filesWith, lostEvents, snapshotOf } from "./losses.js";
import { checkFile, isKept, recordBatch, recover, timesOf } from "./recovery.js";
import { SumsWriter, sumsOf } from "./signature-sums.js";

/** The last write stays in memory if it is at most this large, so that waiting readers need not read the disk. */
const MAX_NEWEST_BYTES = 64 * 1024;
/** Before a write, the log checks that its files still exist, unless it has checked within this time. */
const CHECK_MS = 1_000;

export interface LogFilesOptions {
  readonly disk: Disk & LogDisk;
  readonly maxFileBytes: number;
  /** An index describes its file in blocks of this size. */
  readonly indexBlockBytes: number;
  readonly indexCache: IndexCache;
  /** Which events of other nodes this node keeps. Undefined for a node that only writes. */
  readonly keeps: "everything" | "within limits" | undefined;
  readonly now: () => number;
  readonly clock: Clock;
  /** Called when damage was found, after the destroyed events have been marked as missing. */
  readonly onDamage: (damage: Damage, lost: Position) => void;
  /** Called for each file that somebody else has deleted. */
  readonly onMissing: (name: string) => void;
}

export class LogFiles {
  readonly #options: LogFilesOptions;
  /** The events that the log stores, or has stored and then deleted on purpose. */
  readonly seen: Position;
  readonly indexes: Indexes;
  #files: LogFile[] = [];
  /** The last file, open for writing. Undefined while the log has no file that it can append to. */
  #current: DiskFile | undefined;
  /** If true, the next write begins a new file even if the last file is not full. */
  #beginsFile = false;
  /** The time of the newest event, by its writer's clock. Events with a timestamp in the future are ignored. */
  #newestMs = 0;
  #absences!: Absences;
  /** The locations of the damage that was already reported, each as a file name and an offset. */
  readonly #damaged = new Set<string>();
  /** The damaged files that are queued to be scanned for lost events. */
  readonly #pendingScans = new Set<string>();
  /** The files that this process has scanned for lost events. */
  readonly #scanned = new Set<string>();
  /** Counts how often the log has marked events as lost. */
  #losses = 0;
  #repair: Promise<void> = Promise.resolve();
  /** This promise chain serializes all operations that change the last file. */
  #writing: Promise<unknown> = Promise.resolve();
  /** For each batch of the current file, this object writes a checksum of the batch's signature to a separate file. */
  #sums: SumsWriter | undefined;
  #checkedAtMs: number;
  /** The size of all batches that this process has written. */
  writtenBytes = 0;
  /**
   * This counter tells running reads to check the archive again. It is incremented whenever they may need archived
   * events, for example after a file was deleted.
   */
  interruptions = 0;
  /** Resolves when the events of the most recently removed file have been recorded as deleted. */
  removed: Promise<void> = Promise.resolve();

  private constructor(options: LogFilesOptions) {
    const { disk, indexBlockBytes: blockBytes, indexCache: cache } = options;
    this.#options = options;
    this.seen = new Position(disk.known);
    this.indexes = new Indexes({ disk, blockBytes, cache, onDamage: (damage) => this.report(damage) });
    this.#checkedAtMs = options.clock.nowMs();
  }

  static async open(options: LogFilesOptions): Promise<LogFiles> {
    const { disk, keeps } = options;
    const log = new LogFiles(options);
    const { current, stale } = await logNames(disk);
    log.#replaced.push(...stale);
    // A failure to remove stale files must not keep the log from opening. The next compaction tries again.
    await log.#removeReplaced().catch(() => {});
    const last = current.at(-1);
    if (last !== undefined) await completeSums(disk, last);
    const { files, canContinue, damage, incomplete, newestMs } = await recover(
      disk,
      log.seen,
      log.indexes,
      options.now(),
    );
    await log.indexes.removeOrphans(files);
    log.#files = files;
    log.#newestMs = newestMs;
    // A full disk can leave a last file without events. In that case, take the newest event time from the previous
    // file.
    if (newestMs === 0 && files.length > 1)
      log.#newestMs = (await timesOf(log, files.at(-2)!, options.now()))?.newestMs ?? 0;
    log.#absences = await Absences.read(disk, files);
    log.seen.merge(log.#absences.forgone);
    if (canContinue) {
      const { name } = files.at(-1)!;
      log.#current = await disk.open(name);
      log.#sums = new SumsWriter(disk, name);
    }
    if (keeps !== undefined) {
      const wanted = log.#absences.wantedBy(keeps);
      if (wanted.count > 0) await log.#lose(wanted);
      await log.#absences.forgetElsewhere();
    }
    for (const each of damage) log.report(each);
    for (const file of incomplete) log.report({ file, at: 0, bytes: 0 }, true);
    // Store the last file's index now. Storing it only on close would not be enough, because a machine that is simply
    // switched off never closes its logs.
    if (damage.length === 0) log.indexes.checkpoint();
    return log;
  }

  /**
   * This promise chain serializes the operations that delete files: deletion by size, deletion by age, and compaction.
   */
  #deleting: Promise<unknown> = Promise.resolve();
  /**
   * The files that still have to be removed. These are old files that a compaction has replaced, listed from newest to
   * oldest, and new files that a failed compaction has left behind. The next compaction begins only when all these
   * files are gone.
   */
  #replaced: string[] = [];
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

  #exclusively<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#writing.then(work);
    this.#writing = done.catch(() => {});
    return done;
  }

  /**
   * Appends batches to the last file. If `onEarly` is set, it is called as soon as readers may see the batches, which
   * is before they are on disk. After a failed write, it is unknown which of the batches are on disk.
   */
  write(batches: readonly Batch[], onEarly: (() => void) | undefined): Promise<void> {
    return this.#exclusively(() => this.#write(batches, onEarly));
  }

  async #write(batches: readonly Batch[], onEarly: (() => void) | undefined): Promise<void> {
    if (this.#options.clock.nowMs() - this.#checkedAtMs > CHECK_MS) await this.#checkMissing();
    const file = this.#ready ?? (await this.#writable());
    const entry = this.#files.at(-1)!;
    const bytes = joined(batches.map((batch) => batch.bytes));
    const newest = { at: entry.size, read: { batches, next: entry.size + bytes.length, damagedBytes: 0 } };
    if (onEarly !== undefined) {
      entry.newest = newest;
      onEarly();
    }
    try {
      await file.write(bytes, entry.size);
    } catch (error) {
      // The write failed, perhaps because the disk is full. Discard its bytes, so that they are not read as events.
      entry.newest = undefined;
      // If `onEarly` is set, readers may have seen the batches before the write failed. The reader that pushes events
      // to a keeper may already be past these batches in the file. It would miss any new batches that were written in
      // their place, so write later batches to a new file.
      this.#beginsFile ||= onEarly !== undefined;
      await file.truncate(entry.size).catch(() => {
        this.#beginsFile = true;
      });
      throw error;
    }
    invariant(entry.size === newest.at, "events count as stored only at the offset where they were written");
    let at = entry.size;
    for (const batch of batches) {
      this.#sums?.add(at, batch);
      this.indexes.add(batch, at);
      at += batch.bytes.length;
    }
    entry.size = newest.read.next;
    this.writtenBytes += bytes.length;
    entry.newest = bytes.length <= MAX_NEWEST_BYTES ? newest : undefined;
    const nowMs = this.#options.now();
    for (const batch of batches) {
      recordBatch(this.seen, batch);
      if (batch.timeMs <= nowMs) this.#newestMs = Math.max(this.#newestMs, batch.timeMs);
    }
  }

  /** The last file, or undefined if it cannot take more batches. */
  get #ready(): DiskFile | undefined {
    const [size, { maxFileBytes }] = [this.#files.at(-1)?.size ?? 0, this.#options];
    // A file counts as full only if its batches take at least as many bytes as its header. The header lists the log's
    // earlier events, and grows with each restart of a writer. If `maxFileBytes` is small, the header alone could
    // otherwise fill a file.
    const isFull = this.#beginsFile || (size >= maxFileBytes && size >= 2 * this.indexes.headBytes);
    return isFull ? undefined : this.#current;
  }

  /** Returns the last file, or creates a new file if the last one cannot take more batches. */
  async #writable(): Promise<DiskFile> {
    if (this.#ready !== undefined) return this.#ready;
    const { disk } = this.#options;
    const last = this.#files.at(-1);
    await this.#finish();
    if (last === undefined) await this.#absences.begin();
    else this.indexes.seal(last.size);
    const name = nextName(last?.name);
    const head = encodeFileHead(this.seen);
    const indexHead = indexHeadOf(this.seen, head.length);
    this.#current = await disk.create(name, head);
    // Remove old checksums, which remain if somebody has deleted an earlier log file of the same name.
    await disk.remove(sumsOf(name)).catch(() => {});
    this.indexes.begin(name, indexHead);
    this.#sums = new SumsWriter(disk, name);
    this.#files.push({ name, size: head.length });
    this.#beginsFile = false;
    return this.#current;
  }

  /** Flushes the checksums of the last file and closes it. Nothing more is written to that file. */
  async #finish(): Promise<void> {
    const current = this.#current;
    this.#current = undefined;
    await this.#sums?.flush();
    await current?.close();
  }

  /**
   * Scans the damaged file and marks the destroyed events as missing, so that this node pulls them from other nodes.
   * `isGuess` means that the file may turn out to be intact.
   */
  report(damage: Damage, isGuess = false): void {
    const location = `${damage.file} ${damage.at}`;
    if (this.#damaged.has(location)) return;
    this.#damaged.add(location);
    this.#scan(damage, isGuess);
  }

  /**
   * Scans the files that should contain these events, which a read has failed to find. A file can lose events without
   * any visible damage, for example if it is replaced with an older copy. Resolves when the lost events are marked as
   * missing.
   */
  async reportUnread(events: Position): Promise<void> {
    const files = await filesWith(snapshotOf(this.#options.disk, this.#files, this.seen), events);
    if (!this.#isClosed) for (const { name } of files) this.#scan({ file: name, at: 0, bytes: 0 }, true);
    await this.#repair;
  }

  /** Waits until all reported damage has been scanned. Resolves with a number that grows with each loss of events. */
  async countLosses(): Promise<number> {
    await this.#repair;
    return this.#losses;
  }

  #scan(damage: Damage, isGuess: boolean): void {
    const { file } = damage;
    // One scan finds all damage in a file, so a file is queued only once.
    if (this.#pendingScans.has(file)) return;
    this.#pendingScans.add(file);
    let isKnown = false;
    const find = async () => {
      this.#pendingScans.delete(file);
      isKnown = this.#scanned.has(file);
      const snapshot = snapshotOf(this.#options.disk, this.#files, this.seen);
      const all = (await lostEvents(snapshot, file, this.#absences.lost)).without(this.deleted);
      // If this file was scanned before, report only newly lost events. The earlier scan removed the lost events that
      // it found from `seen`, so a lost event that is still in `snapshot.seen` is a new loss.
      const lost = isKnown ? all.sharedWith(snapshot.seen) : all;
      this.#scanned.add(file);
      await this.#exclusively(async () => {
        await this.#dropIndex(file);
        if (lost.count > 0) await this.#lose(lost);
      });
      return lost;
    };
    // The scan fails if the file is deleted in the meantime. A failed scan counts as finding no lost events.
    const found = this.#repair.then(find).catch(() => new Position());
    this.#repair = found.then((lost) => {
      if (lost.count > 0 || !(isGuess || isKnown)) this.#options.onDamage(damage, lost);
    });
  }

  /** Removes the index of a damaged file, because the index may list events that the file no longer has. */
  async #dropIndex(name: string): Promise<void> {
    // Stop writing to the damaged file, because an index can be rebuilt only for a file that no longer grows.
    this.#beginsFile ||= this.#files.at(-1)?.name === name;
    await this.indexes.remove(name);
  }

  async #lose(events: Position): Promise<void> {
    this.seen.removeAll(events);
    this.#losses++;
    try {
      await this.#absences.lose(events);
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
    const names = new Set(await disk.list());
    const gone = this.#files.filter(({ name }) => !names.has(name));
    const last = this.#files.at(-1);
    if (this.#current !== undefined && last !== undefined && gone.at(-1) === last) {
      gone.pop();
      const again = await disk.create(last.name, await this.#current.read(0, last.size));
      await this.#current.close();
      this.#current = again;
    }
    this.#files = this.#files.filter((file) => !gone.includes(file));
    for (const { name, size } of gone) {
      this.#options.onMissing(name);
      void this.indexes.remove(name);
      this.report({ file: name, at: 0, bytes: size });
    }
  }

  /** Reads all files, marks destroyed events as missing, and resolves with the damage found. */
  async check(): Promise<Damage[]> {
    const damage: Damage[] = [];
    await this.#sums?.flush();
    for (const file of [...this.#files]) damage.push(...(await checkFile(this.#options.disk, file, new Position())));
    for (const each of damage) this.report(each);
    await this.#repair;
    return damage;
  }

  /**
   * Deletes the oldest files while the log is larger than `maxBytes`. If `keptElsewhere` is set, a file is deleted only
   * if that position contains all of the file's events. Resolves with the number of deleted files.
   */
  trim(maxBytes: number, keptElsewhere?: Position): Promise<number> {
    return this.#delete(() => this.#trim(maxBytes, keptElsewhere));
  }

  /**
   * Deletes the oldest files while the log is larger than `maxBytes`. A file is deleted only if all its events are in
   * `settled`, the safely archived events. The log never pulls the deleted events again, because its archive has them.
   */
  trimArchived(maxBytes: number, settled: Position): Promise<number> {
    return this.#delete(async () => {
      let deleted = 0;
      for (; this.bytes > maxBytes && (await this.#isOldestIn(settled)); deleted++) await this.#removeOldest();
      return deleted;
    });
  }

  /**
   * Whether `events` contains every event that would count as deleted once the oldest file is removed. Returns false if
   * the log has only one file.
   */
  async #isOldestIn(events: Position): Promise<boolean> {
    const { disk } = this.#options;
    await this.#repair;
    const [oldest, next] = this.#files;
    if (this.#isClosed || oldest === undefined || next === undefined) return false;
    const known = events.rebasedOn(new Incarnations(this.seen.incarnations));
    const before = await withLogFile(disk, next.name, async ({ head }) => head?.before);
    const isIn = before
      ? known.contains(before.sharedWith(this.seen).without(this.deleted))
      : await isKept(disk, oldest, known);
    return isIn && this.#files[0] === oldest;
  }

  /**
   * Queues work that deletes files. `close` waits for this work, because another process may open the log as soon as it
   * is closed.
   */
  #delete<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#deleting.then(work);
    this.#deleting = done.catch(() => {});
    return done;
  }

  async #trim(maxBytes: number, keptElsewhere: Position | undefined): Promise<number> {
    let deleted = 0;
    const known = keptElsewhere?.rebasedOn(new Incarnations(this.seen.incarnations));
    while (!this.#isClosed && this.bytes > maxBytes && this.#files.length > 1) {
      if (known !== undefined) {
        if (!(await isKept(this.#options.disk, this.#files[0]!, known))) break;
        await this.#absences.rememberElsewhere();
      }
      await this.#removeOldest();
      deleted++;
    }
    return deleted;
  }

  /**
   * Deletes the oldest files whose events are all older than `maxAgeMs`.
   *
   * An event's age is measured against the current time or the timestamp of the log's newest event, whichever is
   * earlier. If this node's clock or a writer's clock jumps forward, only one of these two times jumps, so the jump
   * cannot make all events expire. Timestamps in the future are ignored when ages are computed. A file that has only
   * such timestamps is deleted when a later file expires.
   */
  expire(maxAgeMs: number, settled?: Position): Promise<void> {
    return this.#delete(() => this.#expire(maxAgeMs, settled));
  }

  async #expire(maxAgeMs: number, settled: Position | undefined): Promise<void> {
    const nowMs = this.#options.now();
    const ageOf = (timeMs: number) => Math.min(nowMs, this.#newestMs) - timeMs;
    let expired = 0;
    let hasYoungFile = false;
    for (const [index, file] of this.#files.slice(0, -1).entries()) {
      const times = await timesOf(this, file, nowMs);
      if (times === undefined) continue;
      hasYoungFile = ageOf(times.newestMs) <= maxAgeMs;
      if (hasYoungFile) break;
      expired = index + 1;
    }
    for (; expired > 0 && !this.#isClosed; expired--) {
      if (settled !== undefined && !(await this.#isOldestIn(settled))) break;
      await this.#removeOldest();
    }
    // Only whole files can be deleted, and never the file that is being written. In a topic with few events, that file
    // would never fill up, so its events would never be deleted. Therefore begin a new file when the oldest event of
    // the last file has reached half the maximum age. This step is skipped if an earlier file has events that are too
    // young to expire (`hasYoungFile`). An empty file, which a full disk can leave behind, does not set that flag.
    const last = this.#files.at(-1);
    if (last === undefined || hasYoungFile) return;
    const times = await timesOf(this, last, nowMs);
    if (times !== undefined && ageOf(times.oldestMs) > maxAgeMs / 2) this.#beginsFile = true;
  }

  /**
   * Deletes the oldest files whose events are older than `maxAgeMs`, on a node that writes the topic but does not keep
   * it. A file stays until a keeper has confirmed all of the file's events.
   */
  expireConfirmed(maxAgeMs: number, confirmed: Confirmed): Promise<void> {
    return this.#delete(async () => {
      const { disk, now } = this.#options;
      const log = snapshotOf(disk, this.#files, this.seen);
      const ages = { maxAgeMs, nowMs: now(), newestMs: this.#newestMs };
      const { count, endsLastFile } = await countExpired(log, this.indexes, ages, confirmed);
      if (endsLastFile) await this.#exclusively(() => this.#beginFileAfter(log.files.at(-1)!));
      for (const { name, size } of log.files.slice(0, count)) {
        const [oldest, next] = this.#files;
        // Stop if the file has grown since the expired files were counted above, because no keeper has confirmed the
        // added events.
        if (this.#isClosed || next === undefined || oldest?.name !== name || oldest.size !== size) return;
        await this.#absences.rememberElsewhere();
        await this.#removeOldest();
      }
    });
  }

  /** Begins a new file, so that the file before it can be deleted or compacted. */
  beginFile(): Promise<void> {
    return this.#exclusively(async () => this.#files.at(-1) && this.#beginFileAfter(this.#files.at(-1)!));
  }

  async #beginFileAfter({ name }: LogFile): Promise<void> {
    if (this.#isClosed || this.#files.at(-1)?.name !== name) return;
    this.#beginsFile = true;
    await this.#writable();
  }

  /**
   * Treats these events as if the log had stored and then deleted them, so that the node does not pull them. Events
   * that the log has already seen are not affected.
   */
  forgo(events: Position): Promise<void> {
    return this.#delete(() =>
      this.#exclusively(async () => {
        const unseen = events.rebasedOn(this.seen.incarnations).without(this.seen);
        if (this.#isClosed || unseen.count === 0) return;
        await this.#absences.forgo(unseen);
        this.seen.merge(unseen);
        this.interruptions++;
      }),
    );
  }

  /** The total size of the files that compactions have written. */
  get compactedBytes(): number {
    return sizeOf(this.#files.filter(({ name }) => isCompacted(name)));
  }

  /**
   * Deletes the batches that contain only obsolete events. An event is obsolete if it is older than `minAgeMs` and a
   * newer event has the same key. The newest file is never changed.
   */
  compact(minAgeMs: number, roomBytes: number): Promise<number> {
    return this.#delete(() => this.#compact(minAgeMs, roomBytes));
  }

  async #compact(minAgeMs: number, roomBytes: number): Promise<number> {
    await this.#removeReplaced();
    const { bytes } = this;
    const { disk, now } = this.#options;
    const nowMs = Math.min(now(), this.#newestMs);
    const isYoung = ({ timeMs }: Batch) => {
      if (this.#isClosed) throw new Error("the log has closed");
      return minAgeMs > 0 && nowMs - timeMs <= minAgeMs;
    };
    const compaction = await planCompaction(
      disk,
      [...this.#files],
      isYoung,
      (damage) => this.report(damage),
      roomBytes,
    );
    if (compaction === undefined) return bytes;
    // Before the files are replaced, wait until all damaged events are recorded as lost. Otherwise the log would
    // mistake them for events that the compaction has deleted.
    const done = this.#repair.then(() => this.#replace(compaction));
    this.#repair = done.then(
      () => {},
      () => {},
    );
    const freed = await done.finally(() => this.#removeReplaced());
    // Normally, return the remaining size of the log. If the compaction covered only some of the files, return only the
    // size of the compacted files. The next compaction continues with the other files.
    return compaction.isPart ? this.compactedBytes : bytes - freed;
  }

  /** Replaces the old files with compacted files. Resolves with the number of bytes that this frees. */
  async #replace(compaction: Compaction): Promise<number> {
    const { disk, maxFileBytes } = this.#options;
    const { before, files, found, staying } = compaction;
    const isCurrent = () =>
      !this.#isClosed && !this.#hasUnrecordedLoss && files.every((file, index) => this.#files[index] === file);
    if (!isCurrent()) return 0;
    const lost = this.#absences.lostWithout(found.position(before.incarnations));
    const deleted = before.without(staying.position(before.incarnations)).without(lost);
    const made = await writeCompaction(disk, compaction, deleted, maxFileBytes, (name) => this.#replaced.push(name));
    // Swap the files under the write lock, so that a check for missing files does not see a mix of old and new names.
    return this.#exclusively(async () => {
      if (!isCurrent()) return 0;
      await this.#absences.compacted(deleted, lost);
      this.#files = [...made, ...this.#files.slice(files.length)];
      this.#replaced = files.map(({ name }) => name).reverse();
      return sizeOf(files) - sizeOf(made);
    });
  }

  async #removeReplaced(): Promise<void> {
    for (let name = this.#replaced[0]; name !== undefined; name = this.#replaced[0]) {
      await removeLogFile(this.#options.disk, name).catch((error) => {
        if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
      });
      void this.indexes.remove(name);
      this.#replaced.shift();
    }
  }

  async #removeOldest(): Promise<void> {
    // Remove the file from the list first, so that readers no longer try to open it.
    const [file, ...left] = this.#files;
    this.#files = left;
    void this.indexes.remove(file!.name);
    const removing = this.#absences.deleteOldest(file!, left);
    this.interruptions++;
    this.removed = removing.catch(() => {});
    await removing;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#deleting;
    await this.#repair;
    await this.#exclusively(() => this.#finish());
    await this.indexes.close();
    // Wait again for the scans of damaged files. Building an index may have revealed new damage while the log was
    // closing.
    await this.#repair;
  }
}

const sizeOf = (files: readonly LogFile[]): number => files.reduce((sum, { size }) => sum + size, 0);
