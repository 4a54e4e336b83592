/**
 * Gets missing events back from the log's own files, for example when a file's read errors have passed.
 *
 * `LogFiles` owns one instance.
 */
import type { Batch } from "../batches/batch.js";
import { Position } from "../positions/position.js";
import type { DamageScans } from "./damage-scans.js";
import type { Following } from "./following.js";
import type { Indexes } from "./indexes.js";
import { type LogDisk, type LogFile, withLogFile } from "./log-file.js";
import { joinLosses } from "./loss-format.js";
import type { LossRecords } from "./loss-records.js";
import { hasAnyOf } from "./losses.js";
import { recordBatch } from "./recovery.js";

/** The public members of `LogFiles` that the search for events uses. */
interface SearchedFiles {
  readonly disk: LogDisk;
  readonly all: readonly LogFile[];
  readonly seen: Position;
  readonly records: LossRecords;
  readonly indexes: Indexes;
  readonly following: Following;
  readonly scans: DamageScans;
  betweenWrites<T>(work: () => Promise<T>): Promise<T>;
  onRestored(batches: readonly Batch[]): void;
}

/** The private parts of `LogFiles` that it needs. `dropIndex` and `write` may run only between other writes. */
interface RestoredLog {
  isClosed(): boolean;
  dropIndex(name: string): Promise<void>;
  write(batches: readonly Batch[]): Promise<void>;
}

export class OwnCopies {
  readonly #files: SearchedFiles;
  readonly #log: RestoredLog;

  constructor(files: SearchedFiles, log: RestoredLog) {
    this.#files = files;
    this.#log = log;
  }

  /** Appends the batches of a file that the log lacks, and resolves with true if there were any. */
  async restoreFrom(name: string): Promise<boolean> {
    let hasRestored = false;
    await this.#files.betweenWrites(() => this.#log.dropIndex(name));
    await withLogFile(this.#files.disk, name, async (file) => {
      const size = this.#files.all.find((each) => each.name === name)?.size ?? (await file.size());
      for (let at = file.firstBatchAt; at < size; ) {
        if (this.#log.isClosed()) throw new Error("the log has closed");
        const { batches, next } = await file.read(at, size);
        at = next;
        if (await this.#files.betweenWrites(() => this.#restore(batches, name))) hasRestored = true;
      }
    });
    return hasRestored;
  }

  /** A missing event may once have been rescued from a file with read errors. That file then still has it. */
  restoreFirstCopies(): Promise<void> {
    const search = async () => {
      const { events } = joinLosses(this.#files.records.missing);
      for (const file of events.count > 0 ? [...this.#files.all] : [])
        if (!this.#log.isClosed() && (await hasAnyOf(await this.#files.indexes.of(file), events)))
          await this.restoreFrom(file.name);
    };
    return this.#files.scans.between(search).catch(() => {});
  }

  async #restore(found: readonly Batch[], name: string): Promise<boolean> {
    const { seen } = this.#files;
    const batches = found.filter((each) => seen.missing(each.writer, each.incarnation, each.first, each.last).length);
    if (batches.length === 0) return false;
    try {
      await this.#log.write(batches);
    } catch (error) {
      // A disk that takes no writes can still deliver the events from where they are. Readers find them there, unless
      // the header of a later file says that the log lacked them.
      const events = new Position(seen.incarnations);
      for (const batch of batches) recordBatch(events, batch);
      const last = this.#files.all.at(-1);
      const head = last && (await withLogFile(this.#files.disk, last.name, async (file) => file.head));
      if (
        !this.#files.all.some((file) => file.name === name) ||
        !(last?.name === name || head?.before.contains(events))
      )
        throw error;
      seen.merge(events);
      this.#files.following.follower?.onChanged();
    }
    this.#files.onRestored(batches);
    return true;
  }
}
