/**
 * Events that were on this disk and are not any more.
 *
 * A log has deleted some on purpose. They still count as seen, so that they do not return from other nodes. Others were lost with a part of the disk. They do
 * not count, so the node gets them again. The head of the oldest file names both: everything that was there before. The file `lost` says which of them are
 * wanted, and the file `deleted` which are not. Logs of earlier versions have no `deleted` until they delete something.
 *
 * A node that only writes deletes events because a keeper has them. The empty file `elsewhere` remembers that, because the node wants them back when it
 * becomes a keeper itself.
 */
import type { Disk } from "../disk/disk.js";
import { Position } from "../positions/position.js";
import { removeLogFile } from "./file-names.js";
import { encodeFileHead, type LogDisk, type LogFile, readFileHead } from "./log-file.js";
import { beforeOldest, checkFile } from "./recovery.js";

const LOST = "lost";
const DELETED = "deleted";
const ELSEWHERE = "elsewhere";

export class Absences {
  readonly #disk: Disk & LogDisk;
  #lost = new Position();
  /** Events that nobody has deleted, and that were before the oldest file. */
  #unexplained = new Position();
  #isElsewhere = false;
  /** Deleted on purpose. */
  deleted = new Position();

  private constructor(disk: Disk & LogDisk) {
    this.#disk = disk;
  }

  static async read(disk: Disk & LogDisk, files: readonly LogFile[]): Promise<Absences> {
    const absences = new Absences(disk);
    const names = await disk.list();
    absences.#isElsewhere = names.includes(ELSEWHERE);
    const read = async (name: string) => {
      if (!names.includes(name)) return undefined;
      const file = await disk.open(name);
      try {
        return (await readFileHead(file))?.before;
      } finally {
        await file.close();
      }
    };
    absences.#lost = (await read(LOST)) ?? absences.#lost;
    await absences.#update(files);
    absences.#unexplained = absences.deleted.without((await read(DELETED)) ?? absences.deleted);
    return absences;
  }

  async #update(files: readonly LogFile[]): Promise<void> {
    this.deleted = (await beforeOldest(this.#disk, files)).without(this.#lost);
  }

  /** To be called before the first file of the log begins. */
  async begin(): Promise<void> {
    await this.#store(DELETED, new Position());
  }

  /** What a keeper wants back: what its oldest files had, if these are lost. One without limits deletes nothing, so its log may have been that of a writer. */
  wantedBy(keeps: "everything" | "within limits"): Position {
    return keeps === "everything" || this.#isElsewhere ? this.deleted : this.#unexplained;
  }

  /** These events are not on the disk, and wanted. */
  async lose(events: Position): Promise<void> {
    this.#lost.merge(events);
    this.deleted = this.deleted.without(events);
    await this.#store(LOST, this.#lost);
  }

  async #store(name: string, events: Position): Promise<void> {
    await (await this.#disk.create(name, encodeFileHead(events))).close();
  }

  /** To be called before events are deleted because a keeper has them. */
  async rememberElsewhere(): Promise<void> {
    if (!this.#isElsewhere) await (await this.#disk.create(ELSEWHERE, new Uint8Array(0))).close();
    this.#isElsewhere = true;
  }

  async forgetElsewhere(): Promise<void> {
    if (this.#isElsewhere) await this.#disk.remove(ELSEWHERE);
    this.#isElsewhere = false;
  }

  /** What is lost without these events, which have come back. */
  lostWithout(found: Position): Position {
    return this.#lost.count === 0 ? this.#lost : this.#lost.without(found);
  }

  /**
   * To be called before a compaction removes files. Until they are gone, a crash brings back the old ones, and with them what they had deleted. Newer events have
   * taken the place of what counts as deleted too early.
   */
  async compacted(deleted: Position, lost: Position): Promise<void> {
    if (lost !== this.#lost) await this.#store(LOST, lost);
    await this.#store(DELETED, deleted);
    this.#lost = lost;
    this.deleted = deleted;
  }

  /** Deletes the oldest file. `left` are the others. */
  async deleteOldest(file: LogFile, left: readonly LogFile[]): Promise<void> {
    if (this.#lost.count > 0) {
      // Some that came back may be among them.
      const found = new Position();
      await checkFile(this.#disk, file, new Position(), ({ writer, incarnation, origin, first, last }) => {
        found.incarnations.learn(writer, incarnation, origin);
        found.add(writer, incarnation, first, last);
      });
      this.#lost = this.#lost.without(found);
      await this.#store(LOST, this.#lost);
    }
    // First, because others may ask at any time what is still here.
    await this.#update(left);
    await removeLogFile(this.#disk, file.name);
    // Only now, because a full disk has no room before. After a crash in between, a keeper gets the events of this file once more.
    await this.#store(DELETED, this.deleted);
  }
}
