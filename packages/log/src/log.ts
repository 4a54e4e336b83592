/**
 * The events of one topic on one disk: batches in the order of their arrival, whoever wrote them.
 *
 * 1. An event that was confirmed is on disk. What others are told about this log never goes beyond that.
 * 2. Each process draws a random start, so it never names two events alike, even if its disk is an old backup or runs twice.
 * 3. After a failed write, nobody knows what is on disk, and other disks may have it. Its names are never used again.
 *
 * Owner: whoever opened it, and ends it with `close`. The caller makes sure that no other process uses the directory.
 */
import { randomBytes } from "node:crypto";
import { invariant, isLabelled, likelyKeyOf, MeshError, type Verify } from "@meshwork/protocol";
import {
  BATCH_BYTES,
  type Batch,
  type BatchHead,
  countIn,
  encodeBatch,
  HEAD_BYTES,
  isSigned,
  MAX_BATCH_BYTES,
  MAX_EVENT_BYTES,
  NO_HASH,
  type PackedEvents,
  signAgain,
  sizeIn,
  writerOf,
} from "./batches/batch.js";
import type { Disk } from "./disk/disk.js";
import { Arrivals, CommitQueue, type Queued } from "./files/commit-queue.js";
import { placeOf } from "./files/file-names.js";
import type { Damage } from "./files/log-file.js";
import { LogFiles, type LogFilesOptions } from "./files/log-files.js";
import { type Beginning, type LogSource, leftOut, type ReadOptions, readLog } from "./files/read-log.js";
import type { End, Position } from "./positions/position.js";
import { hasRoomForBranch, INCARNATION_BYTES, MAX_NUMBER } from "./positions/position-text.js";
import { countOf } from "./positions/ranges.js";
import { type Clock, REAL_CLOCK } from "./time/clock.js";

const MAX_FILE_BYTES = 64 * 1024 * 1024;
const MAX_WAITING_BYTES = 64 * 1024 * 1024;
/** If many nodes have written within this time, each write waits for further events. */
const RECENT_MS = 100;
const GATHER_MS = 10;
/** While nobody waits for events or reads them live, a keeper writes so often. */
const LAZY_MS = 100;
export const MAX_WRITERS = 10_000;
/** A reader of some keys gets whole batches, because signatures cover them. So events with many keys that come at once are many small batches. */
const MAX_KEYS = 12;
/** A writer that left out every second number would otherwise need ever more memory. */
const MAX_GAPS = 1_000;

export interface LogOptions extends Partial<Pick<LogFilesOptions, "keeps" | "maxFileBytes" | "now" | "onDamage">> {
  readonly disk: Disk;
  readonly topic: string;
  /** The node that appends here. */
  readonly id: string;
  readonly sign: (message: Uint8Array) => Uint8Array;
  /** Finds signatures that the disk has damaged shortly before a crash. */
  readonly verify?: Verify | undefined;
  readonly clock?: Clock;
  readonly randomIncarnation?: () => string;
  /** This node was copied with its memory, and both copies write. */
  readonly onCopied?: (id: string) => void;
}

export interface EventName {
  readonly incarnation: string;
  readonly n: number;
}

/** Gets the name of the last event, or why it is not stored. */
export type Appended = (error: unknown, incarnation: string, n: number) => void;

class OwnItem implements Queued {
  readonly events: Uint8Array | PackedEvents;
  readonly staysUntilStored: boolean;
  readonly bytes: number;
  isUrgent = true;
  /** The start and the last number. */
  incarnation = "";
  n = 0;
  readonly #appended: Appended;

  constructor(events: OwnItem["events"], staysUntilStored: boolean, appended: Appended) {
    this.events = events;
    this.staysUntilStored = staysUntilStored;
    this.bytes = sizeIn(events);
    this.#appended = appended;
  }

  done(error?: unknown): void {
    this.#appended(error, this.incarnation, this.n);
  }
}

interface CopiedItem extends Queued {
  readonly batches: readonly Batch[];
}

type Item = OwnItem | CopiedItem;

/** What this process has written. */
type Run = Pick<BatchHead, "incarnation" | "origin" | "last" | "hash">;

export class Log {
  readonly #options: Required<LogOptions>;
  readonly #queue: CommitQueue<Item>;
  readonly #files: LogFiles;
  /** The last number that this process has given to an event. Keepers can have it before this disk has. */
  #writtenLast = 0;
  #run: Run | undefined;
  /** What keepers have of this node, if it has lost its disk. */
  #before: readonly End[] = [];
  /** Copies to other disks begin before this one has the events. After a failed write they wait for it, because a full disk would refuse what others keep. */
  #givesEarly = true;
  readonly #listeners = new Set<() => void>();
  readonly #arrivals = new Arrivals();
  #isClosed = false;

  private constructor(options: Required<LogOptions>, files: LogFiles) {
    this.#options = options;
    this.#files = files;
    this.#queue = new CommitQueue({
      maxGroupBytes: MAX_BATCH_BYTES - HEAD_BYTES,
      maxWaitingBytes: MAX_WAITING_BYTES,
      clock: options.clock,
      gathering: () => {
        const areMany = this.#arrivals.areMany(options.clock.nowMs() - RECENT_MS);
        return { ms: LAZY_MS, urgentMs: areMany ? GATHER_MS : 0 };
      },
      commit: (items) => this.#commit(items),
      onTake: () => this.onTake(),
    });
  }

  static async open(given: LogOptions): Promise<Log> {
    const options: Required<LogOptions> = {
      keeps: undefined,
      verify: undefined,
      maxFileBytes: MAX_FILE_BYTES,
      now: Date.now,
      clock: REAL_CLOCK,
      randomIncarnation: () => randomBytes(INCARNATION_BYTES).toString("hex"),
      onDamage: () => {},
      onCopied: () => {},
      ...given,
    };
    const { disk, topic, id, sign, verify } = options;
    const logDisk = {
      list: () => disk.list(),
      create: (name: string, content: Uint8Array) => disk.create(name, content),
      open: (name: string) => disk.open(name),
      remove: (name: string) => disk.remove(name),
      isSigned: verify && ((batch: Batch) => isSigned(topic, batch, verify)),
      resign: (batch: Batch) => (batch.id === id ? signAgain(topic, batch, sign) : undefined),
    };
    return new Log(options, await LogFiles.open({ ...options, disk: logDisk }));
  }

  /** Events of this node are on disk. Once for all that were written together, before `append` resolves. */
  onAppended: () => void = () => {};
  /** The next events will be written together. What is appended from now on comes later. */
  onTake: () => void = () => {};
  /** Events of this node have come back from other nodes, because this disk had lost them. */
  onOwnEventsRestored: () => void = () => {};

  /** Somebody may have deleted files that nobody reads. */
  checkMissing(): Promise<void> {
    return this.#files.checkMissing();
  }

  /** What is or was on this disk. It changes with the log; `over` copies it. */
  get seen(): Position {
    return this.#files.seen;
  }

  /** Events that this log has deleted on purpose. They count as seen, so that they do not return. */
  get deleted(): Position {
    return this.#files.deleted;
  }

  /** What is on this disk now. */
  get held(): Position {
    return this.deleted.writerCount === 0 ? this.seen : this.seen.without(this.deleted);
  }

  heldOf(writer: string): Position {
    return this.seen.onlyWriter(writer).without(this.deleted.onlyWriter(writer));
  }

  /** What the signatures of its batches name. */
  get topic(): string {
    return this.#options.topic;
  }

  get bytes(): number {
    return this.#files.bytes;
  }

  /** The size of this file and of all later ones. */
  bytesSince(name: string): number {
    return this.#files.all.reduce((sum, file) => sum + (placeOf(file.name) < placeOf(name) ? 0 : file.size), 0);
  }

  /**
   * Resolves when the event is on this disk. Do not change its bytes before. `staysUntilStored`: no other disk gets it earlier. Where this one lacks it after a
   * crash, all do.
   */
  append(event: Uint8Array, staysUntilStored = false): Promise<EventName> {
    return new Promise((resolve, reject) => {
      this.add(event, staysUntilStored, (error, incarnation, n) =>
        error === undefined ? resolve({ incarnation, n }) : reject(error),
      );
    });
  }

  /** The same for many events, which get consecutive numbers, or for one without a promise. */
  add(events: Uint8Array | PackedEvents, staysUntilStored: boolean, done: Appended): void {
    if (events instanceof Uint8Array && events.length > MAX_EVENT_BYTES) {
      const why = `an event of ${events.length} bytes, at most ${MAX_EVENT_BYTES}`;
      return void done(new MeshError("MESH_E_BODY_TOO_LARGE", why), "", 0);
    }
    if (this.#isClosed) return void done(this.#closed(), "", 0);
    this.#queue.add(new OwnItem(events, staysUntilStored, done));
  }

  /**
   * Copies batches of other nodes, whose signatures the caller has checked. Resolves when they are on this disk, also if they were before. `isUrgent`: somebody
   * waits for them. Otherwise the log writes them together with what comes soon. Returns why it has left out some of them: one writer that exceeds a limit must not
   * keep out the others.
   */
  take(batches: readonly Batch[] | Batch, isUrgent = true): Promise<MeshError | undefined> {
    return new Promise((resolve, reject) => {
      this.#checkOpen();
      let why: MeshError | undefined;
      const accepted = ("bytes" in batches ? [batches] : batches).filter((batch) => {
        const refusal = this.#refusalOf(batch);
        why ??= refusal;
        return refusal === undefined;
      });
      if (accepted.length === 0) return resolve(why);
      const bytes = accepted.reduce((sum, batch) => sum + batch.bytes.length, 0);
      const done = (error?: unknown) => (error === undefined ? resolve(why) : reject(error));
      this.#queue.add({ batches: accepted, bytes, isUrgent, done });
    });
  }

  /** Somebody waits for events that the log gathers. */
  hurry(): void {
    this.#queue.hurry();
  }

  #refusalOf({ id, writer, incarnation, origin, first, last }: Batch): MeshError | undefined {
    const ends = this.seen.endsOf(writer);
    if (ends.length === 0 && this.seen.writerCount >= MAX_WRITERS) {
      return new MeshError("MESH_E_OVERLOADED", `a topic takes the events of ${MAX_WRITERS} nodes`);
    }
    this.seen.incarnations.learn(writer, incarnation, origin);
    const isNewBranch =
      ends.length > 0 && !ends.some((end) => end.incarnation === incarnation || end.incarnation === origin.previous);
    if (isNewBranch && !hasRoomForBranch(this.seen, writer, incarnation)) {
      return new MeshError("MESH_E_OVERLOADED", `the events of ${id} have too many branches`);
    }
    const leavesGap = first > 1 && this.seen.missing(writer, incarnation, first - 1, first - 1).length > 0;
    if (leavesGap && ends.some(({ gaps }) => gaps.length >= MAX_GAPS)) {
      return new MeshError("MESH_E_OVERLOADED", `too many events of ${id} are missing in between`);
    }
    const missing = countOf(this.seen.missing(writer, incarnation, first, last));
    // Two processes have given their events the same names. Readers get the first ones, and what only this batch has.
    if (missing > 0 && missing <= last - first) this.#options.onCopied(id);
    return undefined;
  }

  async #commit(items: readonly Item[]): Promise<void> {
    const own = items.filter((item) => item instanceof OwnItem);
    const copies = new Map<string, Batch>();
    for (const item of items) {
      if (!("batches" in item)) continue;
      for (const batch of item.batches) if (!this.#has(batch)) copies.set(batch.hash, batch);
    }
    const batches = [...copies.values()];
    const haveReturned = batches.some(({ id }) => id === this.#options.id);
    if (own.length > 0) batches.push(...this.#nextBatches(own.map(({ events }) => events)));
    if (batches.length === 0) return;
    // Before anybody can see them: a reader that wants only new events may begin at any time.
    const arrivedAtMs = this.#options.clock.nowMs();
    for (const batch of batches) this.#arrivals.add(batch, arrivedAtMs);
    await this.#write(batches, !own.some(({ staysUntilStored }) => staysUntilStored));
    if (haveReturned) this.onOwnEventsRestored();
    if (own.length > 0) {
      const { incarnation, origin, last, hash } = batches.at(-1)!;
      // Otherwise the start was left meanwhile.
      if (this.#run?.incarnation === incarnation) this.#run = { incarnation, origin, last, hash };
      let n = last - own.reduce((sum, { events }) => sum + countIn(events), 0);
      for (const item of own) {
        n += countIn(item.events);
        item.incarnation = incarnation;
        item.n = n;
      }
      invariant(n === last, "the events of a write have the numbers of its batches");
      this.onAppended();
    }
    this.#notify();
  }

  #has({ writer, incarnation, first, last }: Batch): boolean {
    return this.seen.missing(writer, incarnation, first, last).length === 0;
  }

  #nextBatches(events: OwnItem["events"][]): Batch[] {
    const { topic, id, sign, now, randomIncarnation } = this.#options;
    this.#run ??= this.#newRun(randomIncarnation());
    const { incarnation, origin } = this.#run;
    let { last, hash: before } = this.#run;
    invariant(before === NO_HASH || last === this.#writtenLast, "a batch continues the numbers of the previous one");
    this.#writtenLast = last + events.reduce((sum, each) => sum + countIn(each), 0);
    const timeMs = Math.min(Math.max(0, Math.floor(now())), MAX_NUMBER);
    return groupsOf(events).map((group) => {
      const batch = encodeBatch(
        topic,
        { id, incarnation, origin, first: last + 1, timeMs, before, events: group },
        sign,
      );
      last = batch.last;
      before = batch.hash;
      return batch;
    });
  }

  /** The same batch with a new signature if this node has written it. */
  signedAgain(batch: Batch): Batch {
    const { topic, id, sign } = this.#options;
    return batch.id === id ? signAgain(topic, batch, sign) : batch;
  }

  /**
   * To be called with what a keeper has of this node's events. If it has more of this process's start than this process has written, the machine was copied
   * or set back with its memory, and two processes give their events the same names. Then this one draws a new start and returns true.
   */
  leaveCopiedIncarnation(kept: Position): boolean {
    const run = this.#run;
    const ends = kept.endsOf(writerOf(this.#options.id));
    if (
      run === undefined ||
      !ends.some(({ incarnation, n }) => incarnation === run.incarnation && n > this.#writtenLast)
    )
      return false;
    this.#run = undefined;
    return true;
  }

  /** Whether this disk has had events of this node. */
  get hasWritten(): boolean {
    return this.seen.endsOf(writerOf(this.#options.id)).length > 0;
  }

  /** To be called before the first event, with what a keeper has of this node, which has lost its disk. Otherwise each such start would begin a new branch. */
  goOnAfter(kept: Position): void {
    const writer = writerOf(this.#options.id);
    this.#before = kept.endsOf(writer).filter(({ n }) => n < MAX_NUMBER / 2);
    for (const { incarnation } of this.#before) this.seen.incarnations.adopt(kept.incarnations, writer, incarnation);
  }

  /** Goes on after the last event of this node. */
  #newRun(incarnation: string): Run {
    const ends = [...this.seen.endsOf(writerOf(this.#options.id)), ...this.#before];
    const end = ends.reduce<{ incarnation: string | undefined; n: number }>((a, b) => (b.n > a.n ? b : a), {
      incarnation: undefined,
      n: 0,
    });
    return { incarnation, origin: { from: end.n + 1, previous: end.incarnation }, last: end.n, hash: NO_HASH };
  }

  async #write(batches: readonly Batch[], mayGiveEarly: boolean): Promise<void> {
    try {
      await this.#files.write(batches, this.#givesEarly && mayGiveEarly ? () => this.#notify() : undefined);
      this.#givesEarly = true;
    } catch (error) {
      // Keepers may have the events, so their names must not be used again.
      this.#run = undefined;
      this.#givesEarly = false;
      throw this.#errorOf(error);
    }
  }

  #errorOf(cause: unknown): MeshError {
    return new MeshError("MESH_E_DATA_DIR", `topic ${this.#options.topic}: ${(cause as Error).message}`, { cause });
  }

  /** What a reader leaves out that wants only the last events, or those since a time. */
  async leftOut(beginning: Beginning): Promise<Position> {
    const arrivals = [...this.#arrivals.since(this.#options.clock.nowMs() - (beginning.askedMsAgo ?? 0))];
    const left = await this.#leftOut(beginning, this.seen.copy());
    for (const { writer, incarnation, first, last } of arrivals) left.remove(writer, incarnation, first, last);
    return left;
  }

  /** What arrives from now on is not left out. */
  async #leftOut(beginning: Beginning, asked: Position): Promise<Position> {
    for (let seen = asked; ; seen = this.seen.copy()) {
      const { all, disk } = this.#files;
      const files = all.map((file) => ({ ...file }));
      try {
        const left = await leftOut(disk, files, beginning, seen);
        if (seen !== asked) left.removeAll(seen.without(asked));
        return left;
      } catch (error) {
        // Files can have been deleted meanwhile.
        if ((error as NodeJS.ErrnoException).code !== "ENOENT" || all === this.#files.all) throw error;
      }
    }
  }

  /**
   * Yields batches that the position lacks, in the order of their arrival, and adds them to it. The position has to know this log's starts:
   * `positionFromText(text, log.seen.starts)`.
   */
  read(position: Position, options: ReadOptions = {}): AsyncGenerator<Batch[]> {
    return readLog(this.#source, position, options);
  }

  readonly #source: LogSource = {
    disk: () => this.#files.disk,
    files: () => this.#files.all,
    held: () => this.held,
    isClosed: () => this.#isClosed,
    listeners: this.#listeners,
    report: (damage) => this.#files.report(damage),
    checkFiles: () => this.#files.checkMissing(),
  };

  #notify(): void {
    for (const listener of this.#listeners) listener();
    this.#listeners.clear();
  }

  /** Reads everything. Resolves with the damage, and when what it destroyed counts as missing. */
  check(): Promise<Damage[]> {
    return this.#files.check();
  }

  /**
   * Deletes the oldest files while the log is larger than `maxBytes`. With `keptElsewhere`, what another node has on its disk now, it deletes only those
   * whose events are all there. Positions remember deleted events, so they do not return. Resolves with the number of deleted files.
   */
  trim(maxBytes: number, keptElsewhere?: Position): Promise<number> {
    return this.#files.trim(maxBytes, keptElsewhere);
  }

  /** Deletes the oldest files whose events are all older than this. */
  expire(maxAgeMs: number): Promise<void> {
    return this.#files.expire(maxAgeMs);
  }

  /**
   * Deletes batches whose events all have a newer one with the same key. Events without a key stay, and so do those that are not older than `minAgeMs`. Nothing
   * changes if little would go. Resolves with what is left of the log's size, without events that have come meanwhile.
   */
  compact(minAgeMs = 0): Promise<number> {
    return this.#files.compact(minAgeMs);
  }

  /** The part of the log that earlier compactions have left. */
  get compactedBytes(): number {
    return this.#files.compactedBytes;
  }

  #checkOpen(): void {
    if (this.#isClosed) throw this.#closed();
  }

  #closed(): MeshError {
    return new MeshError("MESH_E_CLOSED", `topic ${this.#options.topic}`);
  }

  /** Stores what was appended before. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#queue.drain();
    await this.#files.close();
    this.#notify();
  }
}

/**
 * Consecutive events with few keys. Those without one count as one, and so do packed ones, which have none. A reader works with one batch while the next one
 * arrives, so none is much larger than what travels ahead.
 */
function groupsOf(events: readonly OwnItem["events"][]): readonly (readonly OwnItem["events"][])[] {
  const hasLabels =
    events.length > MAX_KEYS && events.some((event) => event instanceof Uint8Array && isLabelled(event));
  const groups: OwnItem["events"][][] = [];
  let keys = new Set<string | undefined>();
  let bytes = Number.POSITIVE_INFINITY;
  for (const event of events) {
    const key = hasLabels && event instanceof Uint8Array ? likelyKeyOf(event) : undefined;
    bytes += sizeIn(event);
    const isFull = bytes > BATCH_BYTES || (hasLabels && keys.add(key).size > MAX_KEYS);
    if (isFull) {
      groups.push([]);
      keys = new Set([key]);
      bytes = sizeIn(event);
    }
    groups.at(-1)!.push(event);
  }
  return groups;
}
