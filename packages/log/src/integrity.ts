/** Checks a log's files for damage, and records which events the log has lost. Each `Log` owns one instance. */
import type { Damage } from "./files/log-file.js";
import type { LogFiles } from "./files/log-files.js";
import { hasEvents, joinLosses, type Loss } from "./files/loss-format.js";
import { scrubFile } from "./files/scrub-file.js";
import type { Position } from "./positions/position.js";
import type { LogRetention } from "./retention.js";

export class LogIntegrity {
  readonly #files: LogFiles;
  readonly #retention: LogRetention;
  /** Throws if the log has closed. */
  readonly #checkOpen: () => void;

  constructor(files: LogFiles, retention: LogRetention, checkOpen: () => void) {
    this.#files = files;
    this.#retention = retention;
    this.#checkOpen = checkOpen;
  }

  /** Reads all files, marks destroyed events as missing, and resolves with the damage found. */
  check(): Promise<Damage[]> {
    return this.#files.check();
  }

  /**
   * Like `check`, but for one file. It awaits `pause` with the size of each chunk before it reads that chunk. Resolves
   * with the names of the files in which it has repaired a signature or a checksum.
   */
  scrubFile(name: string, pause: (bytes: number) => Promise<void>): Promise<string[]> {
    return scrubFile(this.#files, name, (bytes) => pause(bytes).then(() => this.#checkOpen()));
  }

  /**
   * Checks whether somebody has deleted files of the log. Without this check, the loss of a file that nobody reads
   * could go unnoticed.
   */
  checkMissing(): Promise<void> {
    return this.#files.checkMissing();
  }

  /** If a read-only disk has refused the last write, this tries the disk again, and calls `onWritten` if it works. */
  checkWritable(): Promise<void> {
    return this.#files.checkWritable();
  }

  /** Repairs the files that list the log's deleted and lost events. Resolves with the names of the damaged files. */
  restoreRecords(): Promise<string[]> {
    return this.#files.restoreRecords();
  }

  /**
   * Call this if a read has not found events that the log claims to hold. The log scans the files that should contain
   * these events. If events turn out to be lost, the log records that it lacks them.
   */
  reportUnread(events: Position): Promise<void> {
    return this.#files.scans.reportUnread(events);
  }

  /**
   * Waits until all files in which reads found damage have been scanned. Resolves with a counter that grows with each
   * loss of events.
   */
  countLosses(): Promise<number> {
    return this.#files.countLosses();
  }

  /** Calls the listener when events are lost or a loss is given up. Returns a function that stops the calls. */
  onLosses(listener: () => void): () => void {
    const { listeners } = this.#files.records;
    listeners.add(listener);
    return () => listeners.delete(listener);
  }

  /** Whether the missing events may come back from this disk, because its read errors may still pass. */
  get mayRecover(): boolean {
    return this.#files.rescue.hasRecentErrors;
  }

  /**
   * Stores as missing events that are known to exist, although this log has never had them. Events that the log has
   * seen are ignored. `known` is what the caller knows about their period and keys, and the neighbouring events supply
   * the rest. Resolves with true if `Log.missing` has grown.
   */
  recordLoss(events: Position, known: Partial<Omit<Loss, "events">> = {}): Promise<boolean> {
    return this.#files.recordLoss(events, known);
  }

  /**
   * Gives up the missing events, or only those of them that are in `events`. They then count as deleted, and the log
   * never asks for them again. Resolves with the losses that this call has accepted.
   */
  async acceptLoss(events: Position = joinLosses(this.#files.records.missing).events): Promise<readonly Loss[]> {
    const losses = this.#files.records.missing
      .map((loss) => ({ ...loss, events: loss.events.sharedWith(events) }))
      .filter(hasEvents);
    if (losses.length === 0) return losses;
    const accepted = joinLosses(losses).events;
    await this.#retention.forgo(accepted, { reason: "given up", events: accepted, givenUp: events });
    await this.#files.recordAccepted(losses);
    return losses;
  }

  /** Wants these events back from other nodes, although the log has deleted them on purpose. They count as lost. */
  reclaim(events: Position): Promise<void> {
    return this.#files.reclaim(events);
  }
}
