/**
 * The files of a log, from the oldest one to the one that is being written. Finds lost and damaged ones, also while it is open, and deletes old ones.
 *
 * Owner: a log.
 */

import { invariant } from "@meshwork/protocol";
import { type Batch, joined } from "../batches/batch.js";
import type { Disk, DiskFile } from "../disk/disk.js";
import { Incarnations } from "../positions/incarnations.js";
import { Position } from "../positions/position.js";
import type { Clock } from "../time/clock.js";
import { Absences } from "./absences.js";
import { type Compaction, planCompaction, writeCompaction } from "./compaction.js";
import { isCompacted, logNames, nextName, removeLogFile } from "./file-names.js";
import { completeSums, type Damage, encodeFileHead, type LogDisk, type LogFile } from "./log-file.js";
import { checkFile, isKept, lostEvents, note, recover, timesOf } from "./recovery.js";
import { SumsWriter, sumsOf } from "./signature-sums.js";

/** The last write stays in memory up to this size. Readers that wait for it then need not read the disk. */
const MAX_NEWEST_BYTES = 64 * 1024;
/** How often a log that is written looks whether its files are still there. */
const CHECK_MS = 1_000;

export interface LogFilesOptions {
  readonly disk: Disk & LogDisk;
  readonly maxFileBytes: number;
  /** What the node wants of the events of others. A writer wants nothing: undefined. */
  readonly keeps: "everything" | "within limits" | undefined;
  readonly now: () => number;
  readonly clock: Clock;
  /** Called when the destroyed events count as missing. */
  readonly onDamage: (damage: Damage, lost: Position) => void;
}

export class LogFiles {
  readonly #options: LogFilesOptions;
  /** What is or was on this disk. */
  readonly seen = new Position();
  #files: LogFile[] = [];
  /** Undefined until something is written, and after a full file. */
  #current: DiskFile | undefined;
  /** The next events begin a new file, although the last one is not full. */
  #beginsFile = false;
  /** The time of the newest event that is not from the future, by the clock of its writer. */
  #newestMs = 0;
  #absences!: Absences;
  /** Places whose damage is known. */
  readonly #damaged = new Set<string>();
  /** Damaged files whose events the log is about to count. */
  readonly #looking = new Set<string>();
  /** What this process knows to be lost, by file. It may have come back in another file. */
  readonly #lostFrom = new Map<string, Position>();
  #repair: Promise<void> = Promise.resolve();
  /** Whatever changes the last file happens one after the other. */
  #writing: Promise<unknown> = Promise.resolve();
  /** For the current file. */
  #sums: SumsWriter | undefined;
  #checkedAtMs: number;

  private constructor(options: LogFilesOptions) {
    this.#options = options;
    this.#checkedAtMs = options.clock.nowMs();
  }

  static async open(options: LogFilesOptions): Promise<LogFiles> {
    const { disk, keeps } = options;
    const log = new LogFiles(options);
    const { current, stale } = await logNames(disk);
    log.#replaced.push(...stale);
    // What cannot be removed is ignored.
    await log.#removeReplaced().catch(() => {});
    const last = current.at(-1);
    if (last !== undefined) await completeSums(disk, last);
    const { files, canContinue, damage, incomplete, newestMs } = await recover(disk, log.seen, options.now());
    log.#files = files;
    log.#newestMs = newestMs;
    log.#absences = await Absences.read(disk, files);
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
    return log;
  }

  /** One after the other. */
  #deleting: Promise<unknown> = Promise.resolve();
  /** Files that compactions have replaced, the last one first, and what failed ones have left. The next one begins when they are gone. */
  #replaced: string[] = [];
  /** The disk does not know that some events are lost. */
  #hasUnknownLoss = false;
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

  /** Events that were deleted on purpose. They count as seen, so that they do not return. */
  get deleted(): Position {
    return this.#absences.deleted;
  }

  #exclusively<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#writing.then(work);
    this.#writing = done.catch(() => {});
    return done;
  }

  /** `onEarly`: readers may see the batches before they are on disk. If the write fails, nobody knows what is there. */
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
      // Perhaps the disk is full. What is there now must not be taken for events.
      entry.newest = undefined;
      // Readers that copy to other disks are already behind these events.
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
      at += batch.bytes.length;
    }
    entry.size = newest.read.next;
    entry.newest = bytes.length <= MAX_NEWEST_BYTES ? newest : undefined;
    const nowMs = this.#options.now();
    for (const batch of batches) {
      note(this.seen, batch);
      if (batch.timeMs <= nowMs) this.#newestMs = Math.max(this.#newestMs, batch.timeMs);
    }
  }

  /** The last file, if it takes further batches. */
  get #ready(): DiskFile | undefined {
    const isFull = this.#beginsFile || (this.#files.at(-1)?.size ?? 0) >= this.#options.maxFileBytes;
    return isFull ? undefined : this.#current;
  }

  /** The last file, or a new one if that is full. */
  async #writable(): Promise<DiskFile> {
    if (this.#ready !== undefined) return this.#ready;
    const { disk } = this.#options;
    const last = this.#files.at(-1);
    await this.#finish();
    if (last === undefined) await this.#absences.begin();
    const name = nextName(last?.name);
    const head = encodeFileHead(this.seen);
    this.#current = await disk.create(name, head);
    // Of a file that somebody has deleted.
    await disk.remove(sumsOf(name)).catch(() => {});
    this.#sums = new SumsWriter(disk, name);
    this.#files.push({ name, size: head.length });
    this.#beginsFile = false;
    return this.#current;
  }

  /** Nothing more is written to the last file. */
  async #finish(): Promise<void> {
    const current = this.#current;
    this.#current = undefined;
    await this.#sums?.flush();
    await current?.close();
  }

  /** Damaged events count as missing from now on, so that this node asks others for them. `isGuess`: perhaps nothing is damaged. */
  report(damage: Damage, isGuess = false): void {
    const { file, at } = damage;
    const place = `${file} ${at}`;
    if (this.#damaged.has(place)) return;
    this.#damaged.add(place);
    // One look finds all damage of a file.
    if (this.#looking.has(file)) return;
    this.#looking.add(file);
    let isKnown = false;
    const find = async () => {
      this.#looking.delete(file);
      isKnown = this.#lostFrom.has(file);
      const all = await lostEvents(this.#options.disk, this.#files, file, this.seen, this.deleted);
      const lost = all.without(this.#lostFrom.get(file) ?? new Position());
      this.#lostFrom.set(file, all);
      if (lost.count > 0) await this.#exclusively(() => this.#lose(lost));
      return lost;
    };
    // The file may be deleted meanwhile.
    const found = this.#repair.then(find).catch(() => new Position());
    this.#repair = found.then((lost) => {
      if (lost.count > 0 || !(isGuess || isKnown)) this.#options.onDamage(damage, lost);
    });
  }

  async #lose(events: Position): Promise<void> {
    this.seen.removeAll(events);
    try {
      await this.#absences.lose(events);
      // The head of the newest file tells the next process what the log has.
      this.#beginsFile = true;
      await this.#writable();
    } catch {
      // The disk may be full. The next process finds the damage again.
      this.#hasUnknownLoss = true;
    }
  }

  /** To be called when a file has gone that should be there. */
  checkMissing(): Promise<void> {
    return this.#exclusively(() => this.#checkMissing());
  }

  /** Somebody may delete files below a running node. What is still open is written again, the rest is lost. */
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
    for (const { name, size } of gone) this.report({ file: name, at: 0, bytes: size });
  }

  /** Reads everything. Resolves with the damage, and when what it destroyed counts as missing. */
  async check(): Promise<Damage[]> {
    const damage: Damage[] = [];
    await this.#sums?.flush();
    for (const file of [...this.#files]) damage.push(...(await checkFile(this.#options.disk, file, new Position())));
    for (const each of damage) this.report(each);
    await this.#repair;
    return damage;
  }

  /** Deletes the oldest files while the log is larger. With `keptElsewhere`, only those whose events are all there. Resolves with their number. */
  trim(maxBytes: number, keptElsewhere?: Position): Promise<number> {
    return this.#delete(() => this.#trim(maxBytes, keptElsewhere));
  }

  /** The log must not end before, because another process may open it then. */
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
   * Deletes the oldest files whose events are all older than this. The age counts from now or from the newest event, whatever is earlier, so that neither
   * this node's clock nor that of a writer can delete everything by a jump. Events from the future have no age: their file goes with the next one.
   */
  expire(maxAgeMs: number): Promise<void> {
    return this.#delete(() => this.#expire(maxAgeMs));
  }

  async #expire(maxAgeMs: number): Promise<void> {
    const { disk, now } = this.#options;
    const nowMs = now();
    const ageOf = (timeMs: number) => Math.min(nowMs, this.#newestMs) - timeMs;
    let expired = 0;
    for (const [index, file] of this.#files.slice(0, -1).entries()) {
      const times = await timesOf(disk, file, nowMs);
      if (times === undefined) continue;
      if (ageOf(times.newestMs) <= maxAgeMs) break;
      expired = index + 1;
    }
    for (; expired > 0 && !this.#isClosed; expired--) await this.#removeOldest();
    // Only whole files can go, and a topic with few events would never fill one.
    const [last, ...others] = this.#files;
    if (last === undefined || others.length > 0) return;
    const times = await timesOf(disk, last, nowMs);
    if (times !== undefined && ageOf(times.oldestMs) > maxAgeMs / 2) this.#beginsFile = true;
  }

  /** The size of all files that compactions have written. */
  get compactedBytes(): number {
    return sizeOf(this.#files.filter(({ name }) => isCompacted(name)));
  }

  /** Deletes batches whose events all have a newer one with the same key, and are older than `minAgeMs`. The newest file stays as it is. */
  compact(minAgeMs: number): Promise<number> {
    return this.#delete(() => this.#compact(minAgeMs));
  }

  async #compact(minAgeMs: number): Promise<number> {
    await this.#removeReplaced();
    const { bytes } = this;
    const { disk, now } = this.#options;
    const nowMs = Math.min(now(), this.#newestMs);
    const isYoung = ({ timeMs }: Batch) => {
      if (this.#isClosed) throw new Error("the log has closed");
      return minAgeMs > 0 && nowMs - timeMs <= minAgeMs;
    };
    const compaction = await planCompaction(disk, [...this.#files], isYoung, (damage) => this.report(damage));
    if (compaction === undefined) return bytes;
    // The log first counts what damage has destroyed. Afterwards, nobody could tell it from what was deleted.
    const done = this.#repair.then(() => this.#replace(compaction));
    this.#repair = done.then(
      () => {},
      () => {},
    );
    const freed = await done.finally(() => this.#removeReplaced());
    // The next one goes on with the rest.
    return compaction.isPart ? this.compactedBytes : bytes - freed;
  }

  /** Resolves with the bytes that are free now. */
  async #replace(compaction: Compaction): Promise<number> {
    const { disk, maxFileBytes } = this.#options;
    const { before, files, found, staying } = compaction;
    const isCurrent = () =>
      !this.#isClosed && !this.#hasUnknownLoss && files.every((file, index) => this.#files[index] === file);
    if (!isCurrent()) return 0;
    const lost = this.#absences.lostWithout(found.position(before.incarnations));
    const deleted = before.without(staying.position(before.incarnations)).without(lost);
    const made = await writeCompaction(disk, compaction, deleted, maxFileBytes, (name) => this.#replaced.push(name));
    // A look for missing files must not see the old names and the new ones.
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
      this.#replaced.shift();
    }
  }

  async #removeOldest(): Promise<void> {
    // Readers must not look for it any more.
    const [file, ...left] = this.#files;
    this.#files = left;
    await this.#absences.deleteOldest(file!, left);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#deleting;
    await this.#repair;
    await this.#exclusively(() => this.#finish());
  }
}

const sizeOf = (files: readonly LogFile[]): number => files.reduce((sum, { size }) => sum + size, 0);
