/**
 * Tracks the events that are no longer on the local disk. There are two kinds:
 *
 * 1. Deleted events were removed on purpose. They still count as seen, so that the node does not pull them again.
 * 2. Lost events disappeared with a part of the disk. They do not count as seen, so the node pulls them again.
 *
 * The header of the oldest log file lists all events that came before that file, and does not tell the two kinds apart.
 * The file `lost` lists the events that the node wants back, and the file `deleted` lists those that it does not want.
 * A log written by an older version of meshwork has no file `deleted` until the log deletes something.
 *
 * A writer that is not a keeper may delete events once a keeper has them. The empty file `elsewhere` records that this
 * has happened, because the node wants these events back if it becomes a keeper itself.
 *
 * A new keeper can treat events as deleted although it never stored them, for example if the other keepers have already
 * deleted them. The file `forgone` lists these events. Older versions of meshwork ignore that file, and treat these
 * events as lost when a read does not find them on disk.
 *
 * The file `missing` says which of the wanted events readers must be told about (`loss-records.ts`).
 */
import { Serial } from "@meshwork/base";
import { type Disk, withFile } from "../disk/disk.js";
import { Position } from "../positions/position.js";
import { removeLogFile } from "./file-names.js";
import { encodeFileHead, type LogDisk, type LogFile, readFileHead } from "./log-file.js";
import { joinLosses, type Loss } from "./loss-format.js";
import { LossRecords } from "./loss-records.js";
import { inAllHeads } from "./losses.js";
import { beforeOldest, checkFile } from "./recovery.js";

const LOST = "lost";
const DELETED = "deleted";
const ELSEWHERE = "elsewhere";
const FORGONE = "forgone";

/**
 * Returns the events of the log's newest files, if those files no longer exist. The file `deleted` then lists events
 * that no remaining file knows of. That happens in a copy that was made while a compaction replaced the files.
 */
export function missingAtEnd(deleted: Position, known: Position): Position {
  const missing = deleted.without(known);
  // A branch without any missing event proves nothing. Its gaps may be events that the log has never received.
  for (const writer of [...missing.writers])
    for (const { incarnation, n, gaps } of missing.endsOf(writer))
      if (gaps.count < n) missing.add(writer, incarnation, 1, n);
  return missing.without(known);
}

/** What the lists and the headers say about a log's absent events when the log opens. */
export interface AbsenceEvidence {
  readonly lost: Position;
  /** The forgone events, and the events before the oldest file that are not lost. */
  readonly deleted: Position;
  /** The forgone events whose loss the operator has accepted. */
  readonly accepted: Position;
  /** The part of `deleted` for whose deletion the log has no record. */
  readonly unrecorded: Position;
  /** The events that were lost once, and were pulled again into files that no longer exist. */
  readonly lostAgain: Position;
  /** The events of the newest files, if those files no longer exist. */
  readonly missingAtEnd: Position;
  /** Whether the file `deleted` exists. */
  readonly hasDeletedList: boolean;
  /** Whether the file `elsewhere` exists. */
  readonly isElsewhere: boolean;
}

export class Absences {
  readonly #disk: Disk & LogDisk;
  /** A list is empty for a moment while it is written, so its checks and its writes take turns. */
  readonly #turns = new Serial();
  #lost = new Position();
  #forgone = new Position();
  #isElsewhere = false;
  /** The events that the log has deleted on purpose. */
  deleted = new Position();
  readonly records: LossRecords;

  private constructor(disk: Disk & LogDisk, seen: Position) {
    this.#disk = disk;
    this.records = new LossRecords(disk, seen);
  }

  /** `seen` is the log's own position. This method adds the forgone events to it. */
  static async read(
    disk: Disk & LogDisk,
    files: readonly LogFile[],
    seen: Position,
    nowMs: number,
  ): Promise<{ absences: Absences; evidence: AbsenceEvidence }> {
    const absences = new Absences(disk, seen);
    const names = await disk.list();
    absences.#isElsewhere = names.includes(ELSEWHERE);
    const read = async (name: string) => {
      if (!names.includes(name)) return undefined;
      const file = await disk.open(name);
      try {
        return (await readFileHead(file, disk.known))?.before;
      } finally {
        await file.close();
      }
    };
    absences.#lost = (await read(LOST)) ?? absences.#lost;
    absences.#forgone = (await read(FORGONE)) ?? absences.#forgone;
    const deleted = await read(DELETED);
    await absences.#loadRecords(names, seen, deleted, nowMs);
    await absences.#update(files);
    const lost = absences.#lost;
    const lostBeforeOldest = lost.count > 0 ? lost.sharedWith(await beforeOldest(disk, files)) : new Position();
    const evidence: AbsenceEvidence = {
      lost,
      deleted: absences.deleted,
      accepted: joinLosses(absences.records.accepted).events,
      unrecorded: absences.deleted.without(deleted ?? absences.deleted).without(absences.#forgone),
      lostAgain: await inAllHeads(disk, files, lostBeforeOldest),
      missingAtEnd: missingAtEnd(deleted ?? new Position(), seen),
      hasDeletedList: names.includes(DELETED),
      isElsewhere: absences.#isElsewhere,
    };
    return { absences, evidence };
  }

  /** Loads the file `missing`. That file and the file `lost` each restore what the other file lacks. */
  async #loadRecords(names: readonly string[], seen: Position, deleted: Position | undefined, nowMs: number) {
    const { records } = this;
    await records.load(names);
    const accepted = joinLosses(records.accepted).events;
    this.#forgone.merge(accepted);
    this.#lost.removeAll(accepted);
    seen.merge(this.forgone);
    const wanted = this.#lost.without(seen);
    const period = { fromMs: 0, toMs: nowMs };
    // An older version adds deleted events to the file `lost` when it wants them back, and ignores the file `missing`.
    const onPurpose = this.#forgone.copy();
    if (deleted !== undefined) onPurpose.merge(deleted);
    records.add("reclaimed", [{ ...period, events: wanted.sharedWith(onPurpose) }]);
    records.add("missing", [{ ...period, events: wanted }]);
    const missing = joinLosses(records.missing).events;
    const isLostStored = this.#lost.contains(missing);
    this.#lost.merge(missing);
    // The log must open on a full or read-only disk too. Its next start then restores the files again.
    await records.store().catch(() => {});
    if (!isLostStored) await this.#store(LOST, this.#lost).catch(() => {});
  }

  async #update(files: readonly LogFile[]): Promise<void> {
    this.deleted = (await beforeOldest(this.#disk, files)).without(this.#lost);
    this.deleted.merge(this.forgone);
  }

  /** The events that the log treats as seen and deleted, although it never stored them. */
  get forgone(): Position {
    return this.#forgone.without(this.#lost);
  }

  /** Records that the node lacks these events and does not want them. */
  async forgo(events: Position): Promise<void> {
    const forgone = this.#forgone.copy();
    forgone.merge(events);
    await this.#store(FORGONE, forgone);
    const lost = this.lostWithout(events);
    if (lost !== this.#lost) await this.#store(LOST, lost);
    const deleted = this.deleted.copy();
    deleted.merge(events);
    if (lost.count < this.#lost.count) this.records.announce();
    this.#forgone = forgone;
    this.#lost = lost;
    this.deleted = deleted;
  }

  /** Stores an empty list of deleted events. Call this before the log creates its first file. */
  async begin(): Promise<void> {
    await this.#store(DELETED, new Position());
  }

  /** The events that the log has lost at some time and has not deleted since. Some may have been pulled again. */
  get lost(): Position {
    return this.#lost;
  }

  /**
   * Records that these events are not on the disk, and that the node wants them back. `losses` describes the events
   * that readers must be told about. The log has deleted the remaining events on purpose.
   */
  async lose(events: Position, losses: readonly Loss[]): Promise<void> {
    this.records.add("missing", losses);
    this.records.add("reclaimed", [{ events, fromMs: 0, toMs: 0 }]);
    this.#lost.merge(events);
    this.deleted = this.deleted.without(events);
    await this.records.store();
    await this.#store(LOST, this.#lost);
  }

  /** Writes those of the files again that are damaged, from what is in memory. Resolves with their names. */
  async restoreFiles(): Promise<string[]> {
    const names = await this.#disk.list();
    const restored: string[] = [];
    for (const name of [LOST, DELETED, FORGONE].filter((each) => names.includes(each))) {
      await this.#turns.run(async () => {
        if (await withFile(this.#disk, name, readFileHead)) return;
        await this.#write(
          name,
          encodeFileHead(name === LOST ? this.#lost : name === DELETED ? this.deleted : this.#forgone),
        );
        restored.push(name);
      });
    }
    if (!names.includes("missing") || (await new LossRecords(this.#disk, new Position()).load(names))) return restored;
    this.records.isStored = false;
    await this.records.store();
    return [...restored, "missing"];
  }

  #store(name: string, events: Position): Promise<void> {
    const content = encodeFileHead(events);
    return this.#turns.run(() => this.#write(name, content));
  }

  async #write(name: string, content: Uint8Array): Promise<void> {
    await (await this.#disk.create(name, content)).close();
  }

  /** Records on disk that this node deletes events because a keeper has them. Call this before such a deletion. */
  async rememberElsewhere(): Promise<void> {
    if (!this.#isElsewhere) await (await this.#disk.create(ELSEWHERE, new Uint8Array(0))).close();
    this.#isElsewhere = true;
  }

  async forgetElsewhere(): Promise<void> {
    if (this.#isElsewhere) await this.#disk.remove(ELSEWHERE);
    this.#isElsewhere = false;
  }

  /**
   * Returns a position that lists the events that are still lost. `found` lists the lost events that the log has
   * received again.
   */
  lostWithout(found: Position): Position {
    return this.#lost.count === 0 ? this.#lost : this.#lost.without(found);
  }

  /**
   * Records which events count as deleted, and which as lost, after a compaction. Call this before the compaction
   * removes the old files.
   *
   * If the process crashes after this call but before the removal, the log reopens with the old files. Some events in
   * those files are then already recorded as deleted. That is harmless, because newer events have superseded them.
   */
  async compacted(deleted: Position, lost: Position): Promise<void> {
    if (lost !== this.#lost) await this.#store(LOST, lost);
    await this.#store(DELETED, deleted);
    this.#lost = lost;
    this.deleted = deleted.copy();
    this.deleted.merge(this.forgone);
  }

  /**
   * Deletes the oldest file. `left` holds the files that remain. If a read error keeps the file's events from counting
   * as deleted, `onKept` is called and the file stays.
   */
  async deleteOldest(file: LogFile, left: readonly LogFile[], onKept: () => void): Promise<void> {
    let isLostStored = true;
    try {
      if (this.#lost.count > 0) isLostStored = await this.#forgetLostIn(file, left);
      // Add the file's events to `this.deleted` before the file is removed, because other nodes may ask at any time
      // which events the log still has.
      await this.#update(left);
    } catch (error) {
      onKept();
      throw error;
    }
    // Store the list before the file is removed, or a crash in between would look like the loss of that file.
    const isStored = await this.#store(DELETED, this.deleted).then(
      () => true,
      () => false,
    );
    await removeLogFile(this.#disk, file.name);
    if (!isLostStored) await this.#store(LOST, this.#lost);
    // A full disk has no room for the list until the log file is gone.
    if (!isStored) await this.#store(DELETED, this.deleted);
  }

  /**
   * The file may hold events that were once lost and then pulled again. They are now deleted on purpose, so they leave
   * the list of lost events. An event that the header of a later file lacks was lost after this file got it, so it stays
   * in the list: the log misses it, or has it in a later file. Resolves with false if the list could not be stored, as
   * on a full disk.
   */
  async #forgetLostIn(file: LogFile, left: readonly LogFile[]): Promise<boolean> {
    const found = new Position();
    await checkFile(this.#disk, file, new Position(), ({ writer, incarnation, origin, first, last }) => {
      found.incarnations.learn(writer, incarnation, origin);
      found.add(writer, incarnation, first, last);
    });
    const leaving = await inAllHeads(this.#disk, left, this.#lost.sharedWith(found));
    this.#lost = this.#lost.without(leaving);
    return this.#store(LOST, this.#lost).then(
      () => true,
      () => false,
    );
  }
}
