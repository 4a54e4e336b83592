/**
 * Deletes events from the files of a log: by size, by age, and by compaction.
 *
 * Each `LogFiles` owns one instance.
 */
import type { Batch } from "../batches/batch.js";
import { Incarnations } from "../positions/incarnations.js";
import type { Position } from "../positions/position.js";
import type { Absences } from "./absences.js";
import { type Compaction, planCompaction, writeCompaction } from "./compaction.js";
import { type Confirmed, countExpired } from "./confirmed-expiry.js";
import { isCompacted, removeLogFile } from "./file-names.js";
import type { Indexes } from "./indexes.js";
import { type Damage, type LogFile, withLogFile } from "./log-file.js";
import type { LogFilesOptions } from "./log-files.js";
import { snapshotOf } from "./losses.js";
import { isKept, timesOf } from "./recovery.js";

/** The parts of `LogFiles` that deletions need. */
export interface DeletingLog {
  readonly seen: Position;
  readonly indexes: Indexes;
  files(): readonly LogFile[];
  setFiles(files: LogFile[]): void;
  absences(): Absences;
  /** Returns the time of the log's newest event. */
  newestMs(): number;
  isClosed(): boolean;
  hasUnrecordedLoss(): boolean;
  report(damage: Damage): void;
  /** Runs `work` while nothing is written to the log. */
  exclusively<T>(work: () => Promise<T>): Promise<T>;
  /** Runs `work` after the queued scans of damaged files, and before any later scan. */
  betweenScans<T>(work: () => Promise<T>): Promise<T>;
  endFileAtNextWrite(): void;
  /** Begins a new file, if `file` is still the last file. */
  beginFileAfter(file: LogFile): Promise<void>;
}

export class Deletions {
  readonly #options: LogFilesOptions;
  readonly #log: DeletingLog;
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
  /**
   * This counter tells running reads to check the archive again. It is incremented whenever they may need archived
   * events, for example after a file was deleted.
   */
  interruptions = 0;
  /** Resolves when the events of the most recently removed file have been recorded as deleted. */
  removed: Promise<void> = Promise.resolve();

  constructor(options: LogFilesOptions, log: DeletingLog) {
    this.#options = options;
    this.#log = log;
  }

  get #bytes(): number {
    return sizeOf(this.#log.files());
  }

  /** Removes the files that an interrupted compaction has left behind. */
  removeStale(names: readonly string[]): Promise<void> {
    this.#replaced.push(...names);
    return this.#removeReplaced();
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
      for (; this.#bytes > maxBytes && (await this.#isOldestIn(settled)); deleted++) await this.#removeOldest();
      return deleted;
    });
  }

  /**
   * Whether `events` contains every event that would count as deleted once the oldest file is removed. Returns false if
   * the log has only one file.
   */
  async #isOldestIn(events: Position): Promise<boolean> {
    const { disk } = this.#options;
    await this.#log.betweenScans(async () => {});
    const [oldest, next] = this.#log.files();
    if (this.#log.isClosed() || oldest === undefined || next === undefined) return false;
    const known = events.rebasedOn(new Incarnations(this.#log.seen.incarnations));
    const before = await withLogFile(disk, next.name, async ({ head }) => head?.before);
    const isIn = before
      ? known.contains(before.sharedWith(this.#log.seen).without(this.#log.absences().deleted))
      : await isKept(disk, oldest, known);
    return isIn && this.#log.files()[0] === oldest;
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
    const known = keptElsewhere?.rebasedOn(new Incarnations(this.#log.seen.incarnations));
    while (!this.#log.isClosed() && this.#bytes > maxBytes && this.#log.files().length > 1) {
      if (known !== undefined) {
        if (!(await isKept(this.#options.disk, this.#log.files()[0]!, known))) break;
        await this.#log.absences().rememberElsewhere();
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
    const ageOf = (timeMs: number) => Math.min(nowMs, this.#log.newestMs()) - timeMs;
    let expired = 0;
    let hasYoungFile = false;
    for (const [index, file] of this.#log.files().slice(0, -1).entries()) {
      const times = await timesOf({ disk: this.#options.disk, indexes: this.#log.indexes }, file, nowMs);
      if (times === undefined) continue;
      hasYoungFile = ageOf(times.newestMs) <= maxAgeMs;
      if (hasYoungFile) break;
      expired = index + 1;
    }
    for (; expired > 0 && !this.#log.isClosed(); expired--) {
      if (settled !== undefined && !(await this.#isOldestIn(settled))) break;
      await this.#removeOldest();
    }
    // Only whole files can be deleted, and never the file that is being written. In a topic with few events, that file
    // would never fill up, so its events would never be deleted. Therefore begin a new file when the oldest event of
    // the last file has reached half the maximum age. This step is skipped if an earlier file has events that are too
    // young to expire (`hasYoungFile`). An empty file, which a full disk can leave behind, does not set that flag.
    const last = this.#log.files().at(-1);
    if (last === undefined || hasYoungFile) return;
    const times = await timesOf({ disk: this.#options.disk, indexes: this.#log.indexes }, last, nowMs);
    if (times !== undefined && ageOf(times.oldestMs) > maxAgeMs / 2) this.#log.endFileAtNextWrite();
  }

  /**
   * Deletes the oldest files whose events are older than `maxAgeMs`, on a node that writes the topic but does not keep
   * it. A file stays until a keeper has confirmed all of the file's events.
   */
  expireConfirmed(maxAgeMs: number, confirmed: Confirmed): Promise<void> {
    return this.#delete(async () => {
      const { disk, now } = this.#options;
      const log = snapshotOf(disk, this.#log.files(), this.#log.seen);
      const ages = { maxAgeMs, nowMs: now(), newestMs: this.#log.newestMs() };
      const { count, endsLastFile } = await countExpired(log, this.#log.indexes, ages, confirmed);
      if (endsLastFile) await this.#log.beginFileAfter(log.files.at(-1)!);
      for (const { name, size } of log.files.slice(0, count)) {
        const [oldest, next] = this.#log.files();
        // Stop if the file has grown since the expired files were counted above, because no keeper has confirmed the
        // added events.
        if (this.#log.isClosed() || next === undefined || oldest?.name !== name || oldest.size !== size) return;
        await this.#log.absences().rememberElsewhere();
        await this.#removeOldest();
      }
    });
  }

  /**
   * Treats these events as if the log had stored and then deleted them, so that the node does not pull them. Events
   * that the log has already seen are not affected.
   */
  forgo(events: Position): Promise<void> {
    return this.#delete(() =>
      this.#log.exclusively(async () => {
        const unseen = events.rebasedOn(this.#log.seen.incarnations).without(this.#log.seen);
        if (this.#log.isClosed() || unseen.count === 0) return;
        await this.#log.absences().forgo(unseen);
        this.#log.seen.merge(unseen);
        this.interruptions++;
      }),
    );
  }

  /** The total size of the files that compactions have written. */
  get compactedBytes(): number {
    return sizeOf(this.#log.files().filter(({ name }) => isCompacted(name)));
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
    const bytes = this.#bytes;
    const { disk, now } = this.#options;
    const nowMs = Math.min(now(), this.#log.newestMs());
    const isYoung = ({ timeMs }: Batch) => {
      if (this.#log.isClosed()) throw new Error("the log has closed");
      return minAgeMs > 0 && nowMs - timeMs <= minAgeMs;
    };
    const compaction = await planCompaction(
      disk,
      [...this.#log.files()],
      isYoung,
      (damage) => this.#log.report(damage),
      roomBytes,
    );
    if (compaction === undefined) return bytes;
    // Before the files are replaced, wait until all damaged events are recorded as lost. Otherwise the log would
    // mistake them for events that the compaction has deleted.
    const done = this.#log.betweenScans(() => this.#replace(compaction));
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
      !this.#log.isClosed() &&
      !this.#log.hasUnrecordedLoss() &&
      files.every((file, index) => this.#log.files()[index] === file);
    if (!isCurrent()) return 0;
    const lost = this.#log.absences().lostWithout(found.position(before.incarnations));
    const deleted = before.without(staying.position(before.incarnations)).without(lost);
    const made = await writeCompaction(disk, compaction, deleted, maxFileBytes, (name) => this.#replaced.push(name));
    // Swap the files under the write lock, so that a check for missing files does not see a mix of old and new names.
    return this.#log.exclusively(async () => {
      if (!isCurrent()) return 0;
      await this.#log.absences().compacted(deleted, lost);
      this.#log.setFiles([...made, ...this.#log.files().slice(files.length)]);
      this.#replaced = files.map(({ name }) => name).reverse();
      return sizeOf(files) - sizeOf(made);
    });
  }

  async #removeReplaced(): Promise<void> {
    for (let name = this.#replaced[0]; name !== undefined; name = this.#replaced[0]) {
      await removeLogFile(this.#options.disk, name).catch((error) => {
        if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
      });
      void this.#log.indexes.remove(name);
      this.#replaced.shift();
    }
  }

  async #removeOldest(): Promise<void> {
    // Remove the file from the list first, so that readers no longer try to open it.
    const [file, ...left] = this.#log.files();
    this.#log.setFiles(left);
    void this.#log.indexes.remove(file!.name);
    const removing = this.#log.absences().deleteOldest(file!, left);
    this.interruptions++;
    this.removed = removing.catch(() => {});
    await removing;
  }

  /** Resolves when the queued deletions have ended. */
  async idle(): Promise<void> {
    await this.#deleting;
  }
}

export const sizeOf = (files: readonly LogFile[]): number => files.reduce((sum, { size }) => sum + size, 0);
