/**
 * A log stores the events of one topic on one disk. It holds the batches of all writers in the order of their arrival.
 *
 * 1. A confirmed event is on disk. The log never tells other nodes that it has more than what is on disk. On a
 *    leaf with `DeferredSyncs`, a power failure can undo the last events, as the restore of a backup would.
 * 2. Each process draws a random incarnation. Two events therefore never get the same id, even if the disk was
 *    restored from an old backup or was cloned.
 * 3. After a failed write, it is unknown which of its events are on the local disk, and other nodes may already have
 *    them. The ids of these events are never used again.
 *
 * The caller that opens a log must call `close`, and must make sure that no other process uses the directory.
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
import { BadSectors } from "./disk/bad-sectors.js";
import type { Disk } from "./disk/disk.js";
import { BatchAdmission, type MayGrow } from "./files/batch-admission.js";
import { Arrivals, CommitQueue, type Queued } from "./files/commit-queue.js";
import type { Proof } from "./files/deletion-gate.js";
import { NO_GUARD } from "./files/deletion-guard.js";
import type { Confirmed } from "./files/deletions.js";
import { sequenceOf } from "./files/file-names.js";
import { type HistoryOptions, type LogArchive, readHistory } from "./files/history.js";
import { type Beginning, type LeftOut, leftOut } from "./files/left-out.js";
import type { Damage, LogDisk, LogFile } from "./files/log-file.js";
import { LogFiles } from "./files/log-files.js";
import { endOldLosses, endTrimmedLosses } from "./files/loss-expiry.js";
import { hasEvents, joinLosses, type Loss } from "./files/loss-format.js";
import type { LogFilesOptions } from "./files/options.js";
import { ReadHandles } from "./files/read-handles.js";
import { type LogSource, type ReadOptions, readLog } from "./files/read-log.js";
import { timesOf } from "./files/recovery.js";
import { scrubFile } from "./files/scrub-file.js";
import { isNoInode, withSpareRoom } from "./files/spare-room.js";
import { Turns } from "./files/turns.js";
import { IndexCache } from "./indexes/index-cache.js";
import { Incarnations } from "./positions/incarnations.js";
import { type End, Position } from "./positions/position.js";
import { INCARNATION_BYTES, MAX_NUMBER } from "./positions/position-text.js";
import { gateOf, type PositionGate } from "./positions/position-weight.js";
import { countOf } from "./positions/ranges.js";
import { REAL_CLOCK } from "./time/clock.js";

const MAX_FILE_BYTES = 64 * 1024 * 1024;
/**
 * An index divides its log file into blocks of this size. A search always reads whole blocks. Smaller blocks would
 * enlarge the index of a topic with many writers.
 */
const INDEX_BLOCK_BYTES = 256 * 1024;
const LEAST_BLOCKS = 8;
const MAX_WAITING_BYTES = 64 * 1024 * 1024;
/**
 * If events of many writers have arrived within `RECENT_MS`, the log waits `GATHER_MS` for further events before it
 * writes to disk. It does so even if somebody is waiting for the write.
 */
const RECENT_MS = 100;
const GATHER_MS = 10;
/**
 * A keeper delays a write by this long if no sender is waiting for a confirmation and no live reader is waiting for
 * events.
 */
const LAZY_MS = 100;
/**
 * The maximum number of keys in one batch. A reader with a key filter gets whole batches, because a signature covers a
 * whole batch. A write with many keys is therefore split into small batches, so that the reader gets fewer unwanted
 * events.
 */
const MAX_KEYS = 12;

export interface LogOptions extends Partial<Omit<LogFilesOptions, "disk" | "onMissing" | "sectors" | "writer">> {
  readonly disk: Disk;
  /** Syncs all pending appends now. Present only if the disk defers its syncs. */
  readonly syncDeferred?: (() => Promise<void>) | undefined;
  readonly topic: string;
  /** The id of the node that appends to this log. */
  readonly id: string;
  readonly sign: (message: Uint8Array) => Uint8Array;
  /** The log uses this function to find signatures that the disk damaged shortly before a crash. */
  readonly verify?: Verify | undefined;
  /** Called when the node `id` was cloned together with its memory, and both clones write events. */
  readonly onCopied?: (id: string) => void;
}

export interface EventName {
  readonly incarnation: string;
  readonly n: number;
}

/**
 * This callback receives the incarnation and the number of the last appended event, or the error that kept the events
 * from being stored.
 */
export type Appended = (error: unknown, incarnation: string, n: number) => void;

/**
 * A series ties together appends that must be stored without a gap. If one of the appends fails, the caller sets
 * `error` in its callback. The appends of the series that are still queued then fail with that error.
 */
export interface Series {
  readonly error: unknown;
}

class OwnItem implements Queued {
  readonly events: Uint8Array | PackedEvents;
  readonly staysUntilStored: boolean;
  readonly bytes: number;
  isUrgent = true;
  /** The incarnation and the number of the item's last event. Both are set after the write. */
  incarnation = "";
  n = 0;
  /**
   * Set if the log skipped this item because an earlier append of its `Series` failed. Holds the error of that append.
   */
  #withdrawnBy: unknown;
  readonly #appended: Appended;
  readonly #series: Series | undefined;

  constructor(events: OwnItem["events"], staysUntilStored: boolean, appended: Appended, series: Series | undefined) {
    this.events = events;
    this.staysUntilStored = staysUntilStored;
    this.bytes = sizeIn(events);
    this.#appended = appended;
    this.#series = series;
  }

  /**
   * Call this method right before writing the item to disk. If the method returns false, the item must not be written,
   * and `done` reports why.
   */
  admit(): boolean {
    this.#withdrawnBy = this.#series?.error;
    return this.#withdrawnBy === undefined;
  }

  done(error: unknown = this.#withdrawnBy): void {
    this.#appended(error, this.incarnation, this.n);
  }
}

interface CopiedItem extends Queued {
  readonly batches: readonly Batch[];
  /**
   * True if this node has just created the batches in `appendAfter`. Otherwise the batches were received from another
   * node.
   */
  readonly isNew?: boolean;
}

type Item = OwnItem | CopiedItem;

/** This process's incarnation, with the number of its last stored event and the hash of its last stored batch. */
type Run = Pick<BatchHead, "incarnation" | "origin" | "last" | "hash">;

export class Log implements PositionGate {
  /**
   * Decodes a position from a request or an event. Refuses a position that is much more complex than this log's own
   * position (`position-weight.ts`).
   */
  readonly admit = gateOf(this).admit;
  readonly admits = gateOf(this).admits;
  readonly #batchAdmission = new BatchAdmission(() => this.seen);
  readonly #options: Required<LogOptions>;
  /** The prefix of this node's id that identifies it as a writer in positions. */
  readonly #writer: string;
  readonly #queue: CommitQueue<Item>;
  readonly #files: LogFiles;
  /**
   * The last number that this process has assigned to an event. That event can reach keepers before it is on the local
   * disk.
   */
  #writtenLast = 0;
  #run: Run | undefined;
  /**
   * For each branch of this node's log, the last event that a keeper has. If this node has lost its disk, it continues
   * numbering after these events.
   */
  #keptEnds: readonly End[] = [];
  /**
   * Whether events are pushed to keepers before they are on the local disk, which is the normal case. After a failed
   * disk write, this flag is false until a write succeeds. If it stayed true, keepers would keep storing events whose
   * appends have failed.
   */
  #pushesEarly = true;
  readonly #handles: ReadHandles;
  readonly #readDisk: LogDisk;
  readonly #listeners = new Set<() => void>();
  readonly #arrivals = new Arrivals();
  readonly #turns = new Turns(MAX_WAITING_BYTES);
  #isClosed = false;

  private constructor(options: Required<LogOptions>, files: LogFiles, handles: ReadHandles) {
    this.#options = options;
    this.#writer = writerOf(options.id);
    this.#handles = handles;
    this.#readDisk = { ...files.disk, open: (name) => handles.open(name) };
    this.#files = files;
    files.onRestored = (batches) => {
      if (batches.some(({ id }) => id === options.id)) this.onOwnEventsRestored();
      this.onAppended();
      this.#notify();
    };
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
      bound: undefined,
      verify: undefined,
      syncDeferred: undefined,
      maxFileBytes: MAX_FILE_BYTES,
      indexBlockBytes: Math.min(INDEX_BLOCK_BYTES, (given.maxFileBytes ?? MAX_FILE_BYTES) / LEAST_BLOCKS),
      indexCache: new IndexCache(),
      now: Date.now,
      clock: REAL_CLOCK,
      guard: NO_GUARD,
      randomIncarnation: () => randomBytes(INCARNATION_BYTES).toString("hex"),
      onDamage: () => {},
      onCopied: () => {},
      ...given,
    };
    const { disk, topic, id, sign, verify } = options;
    const sectors = new BadSectors(disk);
    const handles = new ReadHandles(sectors, options.clock);
    const logDisk = {
      known: new Incarnations(),
      list: () => disk.list(),
      create: (name: string, content: Uint8Array) => {
        sectors.forget(name);
        const create = () => disk.create(name, content);
        return name.endsWith(".log") ? withSpareRoom(disk, create, isNoInode) : create();
      },
      open: (name: string) => sectors.open(name),
      remove: (name: string) => {
        handles.expire(name);
        sectors.forget(name);
        return disk.remove(name);
      },
      isSigned: verify && ((batch: Batch) => isSigned(topic, batch, verify)),
      resign: (batch: Batch) => (batch.id === id ? signAgain(topic, batch, sign) : undefined),
    };
    return new Log(
      options,
      await LogFiles.open({
        ...options,
        disk: logDisk,
        sectors,
        writer: writerOf(id),
        onMissing: (name) => handles.expire(name),
      }),
      handles,
    );
  }

  /** The archive that holds the events that this log deletes, if the topic has an archive. */
  archive: LogArchive | undefined;
  /** Called when events of this node are on disk: once for each write, and before `append` resolves. */
  onAppended: () => void = () => {};
  /** Called when the queue takes a group of events to write. Events appended after the call go into a later write. */
  onTake: () => void = () => {};
  /** Called when other nodes have sent back events that this node wrote and then lost. */
  onOwnEventsRestored: () => void = () => {};

  /**
   * Checks whether somebody has deleted files of the log. Without this check, the loss of a file that nobody reads
   * could go unnoticed.
   */
  checkMissing(): Promise<void> {
    return this.#files.checkMissing();
  }

  /**
   * The events that the log stores, or has deleted on purpose. The position changes with the log; use `copy` for a
   * snapshot.
   */
  get seen(): Position {
    return this.#files.seen;
  }

  /** The events that this log has deleted on purpose. They count as seen, so that the node does not pull them again. */
  get deleted(): Position {
    return this.#files.deleted;
  }

  /**
   * The events that this log has ever lost, even if it has pulled them again. Events that the log has since deleted on
   * purpose are not included.
   */
  get lost(): Position {
    return this.#files.lost;
  }

  /** The events that this log has lost, and has not received again. */
  get missing(): Position {
    return joinLosses(this.losses).events;
  }

  /** The same events as `missing`, with their periods. Each loss normally holds the events of one writer. */
  get losses(): readonly Loss[] {
    return this.#files.records.missing;
  }

  /** Like `countLosses`, but it does not wait for the scans of damaged files. */
  get lossCount(): number {
    return this.#files.lossCount;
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

  /** The losses that the operator has accepted. Their events count as deleted. */
  get acceptedLosses(): readonly Loss[] {
    return this.#files.records.accepted;
  }

  /**
   * Stores as missing events that are known to exist, although this log has never had them. Events that the log has
   * seen are ignored. `known` is what the caller knows about their period and keys, and the neighbouring events supply
   * the rest. Resolves with true if `missing` has grown.
   */
  recordLoss(events: Position, known: Partial<Omit<Loss, "events">> = {}): Promise<boolean> {
    return this.#files.recordLoss(events, known);
  }

  /**
   * Gives up the missing events, or only those of them that are in `events`. They then count as deleted, and the log
   * never asks for them again. Resolves with the losses that this call has accepted.
   */
  async acceptLoss(events: Position = this.missing): Promise<readonly Loss[]> {
    const losses = this.losses.map((loss) => ({ ...loss, events: loss.events.sharedWith(events) })).filter(hasEvents);
    if (losses.length === 0) return losses;
    const accepted = joinLosses(losses).events;
    await this.forgo(accepted, { reason: "given up", events: accepted, givenUp: events });
    await this.#files.recordAccepted(losses);
    return losses;
  }

  /** Resolves with the time of the newest event in the file that `trim` deletes next, or with 0 if that is unknown. */
  async nextTrimmedMs(): Promise<number> {
    return (await this.#timesOfOldest())?.newestMs ?? 0;
  }

  async #timesOfOldest(): ReturnType<typeof timesOf> {
    const [file] = this.#files.all;
    return file && timesOf(this.#files, file, this.#options.now()).catch(() => undefined);
  }

  /**
   * Returns the age of an event with this timestamp, as retention measures it. The age is relative to the log's newest
   * event, or to the current time if that is earlier.
   */
  ageOf(timeMs: number): number {
    return this.#files.ageOf(timeMs);
  }

  /** Resolves with the size of the oldest files whose timestamps are all older than `maxAgeMs`. */
  async bytesOlderThan(maxAgeMs: number): Promise<number> {
    let bytes = 0;
    for (const file of this.#files.all.slice(0, -1)) {
      const times = await timesOf(this.#files, file, this.#options.now()).catch(() => undefined);
      if (times !== undefined && this.ageOf(times.newestMs) <= maxAgeMs) break;
      bytes += file.size;
    }
    return bytes;
  }

  /** Returns how much time the node has seen pass since this timestamp. */
  passedSince(timeMs: number): number {
    // `ageOf` measures from the newest event. If this node has written no event, that time comes from another clock.
    return this.#options.guard.passedSince(timeMs, !this.hasWritten);
  }

  /** The events that are in the log's files now. */
  get held(): Position {
    return this.deleted.writerCount === 0 ? this.seen : this.seen.without(this.deleted);
  }

  /** The deleted events that no reader can get here, not even from the archive. */
  get gone(): Position {
    return this.#withoutArchived(this.deleted);
  }

  goneOf(writer: string): Position {
    return this.#withoutArchived(this.deleted.onlyWriter(writer), writer);
  }

  #withoutArchived(deleted: Position, writer?: string): Position {
    if (this.archive === undefined) return deleted;
    const { events } = this.archive;
    if (events === undefined) return new Position();
    return deleted.without(writer === undefined ? events : events.onlyWriter(writer));
  }

  /** The events that this log can serve to a reader, from its files or from the archive. */
  get readable(): Position {
    return this.archive === undefined ? this.held : this.seen.without(this.gone);
  }

  /** The size of all batches that the log has stored since it was opened. */
  get writtenBytes(): number {
    return this.#files.writtenBytes;
  }

  heldOf(writer: string): Position {
    return this.seen.onlyWriter(writer).without(this.deleted.onlyWriter(writer));
  }

  /** The topic name that the signatures of this log's batches cover. */
  get topic(): string {
    return this.#options.topic;
  }

  get bytes(): number {
    return this.#files.bytes;
  }

  /** Returns the total size of the file `name` and all later files. */
  bytesSince(name: string): number {
    return this.#files.all.reduce((sum, file) => sum + (sequenceOf(file.name) < sequenceOf(name) ? 0 : file.size), 0);
  }

  /**
   * Appends an event, and resolves when it is on the local disk. Do not change the event's bytes until then.
   *
   * With `staysUntilStored`, the event is pushed to other nodes only after it is stored locally. So if this node lacks
   * the event after a crash, no other node has it either.
   */
  append(event: Uint8Array, staysUntilStored = false): Promise<EventName> {
    return new Promise((resolve, reject) => {
      this.add(event, staysUntilStored, (error, incarnation, n) =>
        error === undefined ? resolve({ incarnation, n }) : reject(error),
      );
    });
  }

  /**
   * Like `append`, but with a callback instead of a promise. This method also accepts several events at once, which get
   * consecutive numbers.
   */
  add(events: Uint8Array | PackedEvents, staysUntilStored: boolean, done: Appended, series?: Series): void {
    if (events instanceof Uint8Array && events.length > MAX_EVENT_BYTES) {
      const why = `an event of ${events.length} bytes, at most ${MAX_EVENT_BYTES}`;
      return void done(new MeshError("MESH_E_BODY_TOO_LARGE", why), "", 0);
    }
    if (this.#isClosed) return void done(this.#closed(), "", 0);
    if (this.#turns.isTaken) this.#addAfterTurn(events, staysUntilStored, done, series);
    else this.#queue.add(new OwnItem(events, staysUntilStored, done, series));
  }

  #addAfterTurn(...[events, staysUntilStored, done, series]: Parameters<Log["add"]>): void {
    if (!this.#turns.wait(sizeIn(events), () => this.add(events, staysUntilStored, done, series)))
      done(new MeshError("MESH_E_OVERLOADED", "too many bytes already wait for the disk"), "", 0);
  }

  /**
   * Numbers and signs the events, passes their batches to `send`, and stores them only after `send` has resolved. Other
   * appends wait meanwhile, but the log goes on storing batches from other nodes. Resolves with the incarnation and
   * number of the last event.
   */
  appendAfter(events: readonly Uint8Array[], send: (batches: readonly Batch[]) => Promise<void>): Promise<EventName> {
    return this.#turns.run(async () => {
      // Wait for the appends that are already queued, so that their events are numbered first.
      await this.#storeOwn([]);
      if (!this.isEndKnown) await this.#files.rescue.attempt(true);
      const batches = this.#nextBatches([...events]);
      const { incarnation, origin, last, hash } = batches.at(-1)!;
      try {
        await send(batches);
        await this.#storeOwn(batches);
      } catch (error) {
        // Begin a new incarnation. Although the append has failed, keepers may already have its events, so the event
        // ids must not be reused.
        this.#run = undefined;
        throw error;
      }
      if (this.#run?.incarnation === incarnation) this.#run = { incarnation, origin, last, hash };
      this.onAppended();
      return { incarnation, n: last };
    });
  }

  /** Resolves when all events that are queued or being written now are on the local disk and in `seen`. */
  flush(): Promise<void> {
    return this.#turns.run(() => this.#storeOwn([]));
  }

  get defersSyncs(): boolean {
    return this.#options.syncDeferred !== undefined;
  }

  /** Like `flush`, but the events survive a power failure even if the disk defers its syncs. */
  async sync(): Promise<void> {
    await this.flush();
    await this.#options.syncDeferred?.();
  }

  #storeOwn(batches: readonly Batch[]): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#checkOpen();
      const bytes = batches.reduce((sum, batch) => sum + batch.bytes.length, 0);
      const done = (error?: unknown) => (error === undefined ? resolve() : reject(error));
      this.#queue.add({ batches, bytes, isUrgent: true, isNew: true, done });
    });
  }

  /**
   * Stores batches from other nodes. The caller must have checked their signatures. Resolves when the batches are on
   * the local disk, even if they were there already.
   *
   * `isUrgent` means that somebody waits for the batches. Otherwise the log delays the write to combine it with batches
   * that arrive soon.
   *
   * A batch is skipped if it would exceed one of the log's limits, such as the number of writers. The promise then
   * resolves with the reason. It does not reject, because one writer that exceeds a limit must not block the other
   * writers.
   */
  take(batches: readonly Batch[] | Batch, isUrgent = true, mayGrow?: MayGrow): Promise<MeshError | undefined> {
    return new Promise((resolve, reject) => {
      this.#checkOpen();
      this.#batchAdmission.begin();
      let why: MeshError | undefined;
      const done = (error?: unknown) => {
        this.#batchAdmission.end();
        if (error === undefined) resolve(why);
        else reject(error);
      };
      const accepted = ("bytes" in batches ? [batches] : batches).filter((batch) => {
        const refusal = this.#batchAdmission.refusalOf(batch, mayGrow);
        why ??= refusal;
        if (refusal === undefined) this.#checkNames(batch);
        return refusal === undefined;
      });
      if (accepted.length === 0) return done();
      const bytes = accepted.reduce((sum, batch) => sum + batch.bytes.length, 0);
      this.#queue.add({ batches: accepted, bytes, isUrgent, done });
    });
  }

  /**
   * Marks the queued events as urgent, so that the log writes them sooner. Call this when somebody begins to wait for
   * them.
   */
  hurry(): void {
    this.#queue.hurry();
  }

  #checkNames({ id, writer, incarnation, first, last }: Batch): void {
    const missing = countOf(this.seen.missing(writer, incarnation, first, last));
    // Batches are stored whole, so the log normally has all of a batch's event ids or none. If it has only some, a
    // cloned process has used the same ids for other events. For each duplicate id, readers get only the event that
    // arrived first.
    if (missing > 0 && missing <= last - first) this.#options.onCopied(id);
  }

  async #commit(items: readonly Item[]): Promise<void> {
    if (!this.isEndKnown && items.some((item) => item instanceof OwnItem)) await this.#files.rescue.attempt(true);
    const own = items.filter((item): item is OwnItem => item instanceof OwnItem && item.admit());
    const copies = new Map<string, Batch>();
    let haveReturned = false;
    for (const item of items) {
      if (!("batches" in item)) continue;
      for (const batch of item.batches) {
        if (this.#has(batch)) continue;
        copies.set(batch.hash, batch);
        haveReturned ||= batch.id === this.#options.id && !item.isNew;
      }
    }
    const batches = [...copies.values()];
    if (own.length > 0) batches.push(...this.#nextBatches(own.map(({ events }) => events)));
    if (batches.length === 0) return;
    // Record the arrival time before readers can see the batches. A read of only new events may begin during the write,
    // and uses the arrival times to decide which events are new.
    const arrivedAtMs = this.#options.clock.nowMs();
    for (const batch of batches) this.#arrivals.add(batch, arrivedAtMs);
    await this.#write(batches, !own.some(({ staysUntilStored }) => staysUntilStored));
    if (haveReturned) this.onOwnEventsRestored();
    if (own.length > 0) {
      const { incarnation, origin, last, hash } = batches.at(-1)!;
      // Do not update `#run` if the log has abandoned this incarnation during the write. That happens when
      // `leaveCopiedIncarnation` detects a clone of this process.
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

  /** Returns the batch with a new signature if this node wrote it, and the unchanged batch otherwise. */
  signedAgain(batch: Batch): Batch {
    const { topic, id, sign } = this.#options;
    return batch.id === id ? signAgain(topic, batch, sign) : batch;
  }

  /**
   * Detects whether this machine was cloned or rolled back together with its memory, so that two processes use the same
   * event ids. `kept` holds the events of this node that a keeper has. If the keeper has more events of the current
   * incarnation than this process has written, another process must have written them. The method then returns true,
   * and the next write begins a new incarnation.
   */
  leaveCopiedIncarnation(kept: Position): boolean {
    const run = this.#run;
    const ends = kept.endsOf(this.#writer);
    if (
      run === undefined ||
      !ends.some(({ incarnation, n }) => incarnation === run.incarnation && n > this.#writtenLast)
    )
      return false;
    this.#run = undefined;
    return true;
  }

  /**
   * False while an unreadable end of the log may hide events of this node. That lasts until the disk reads again, until
   * the next append, or for about a minute. Events that stay hidden then count as missing.
   */
  get isEndKnown(): boolean {
    return !this.#files.rescue.hidesEvents;
  }

  /** Whether the log has seen any event that this node wrote. */
  get hasWritten(): boolean {
    return this.seen.endsOf(this.#writer).length > 0;
  }

  /**
   * Makes the event numbers continue after the last event that a keeper has from this node. Otherwise the node would
   * begin a new branch each time it restarts with an empty disk. Call this before the first append. `kept` holds the
   * events of this node that the keeper has.
   */
  goOnAfter(kept: Position): void {
    const writer = this.#writer;
    this.#keptEnds = kept.endsOf(writer).filter(({ n }) => n < MAX_NUMBER / 2);
    for (const { incarnation } of this.#keptEnds) this.seen.incarnations.adopt(kept.incarnations, writer, incarnation);
  }

  /**
   * Begins an incarnation. Its event numbers continue after this node's highest event number, whether that number is in
   * this log or was reported by a keeper.
   */
  #newRun(incarnation: string): Run {
    const ends = [...this.seen.endsOf(this.#writer), ...this.#keptEnds];
    const end = ends.reduce<{ incarnation: string | undefined; n: number }>((a, b) => (b.n > a.n ? b : a), {
      incarnation: undefined,
      n: 0,
    });
    return { incarnation, origin: { from: end.n + 1, previous: end.incarnation }, last: end.n, hash: NO_HASH };
  }

  async #write(batches: readonly Batch[], mayPushEarly: boolean): Promise<void> {
    try {
      await this.#files.write(batches, this.#pushesEarly && mayPushEarly ? () => this.#notify() : undefined);
      this.#pushesEarly = true;
    } catch (error) {
      // Begin a new incarnation. Although the write has failed, keepers may already have its events, so the event ids
      // must not be reused.
      this.#run = undefined;
      this.#pushesEarly = false;
      throw this.#errorOf(error);
    }
  }

  #errorOf(cause: unknown): MeshError {
    return new MeshError("MESH_E_DATA_DIR", `topic ${this.#options.topic}: ${(cause as Error).message}`, { cause });
  }

  /**
   * A reader may want only the last events, or only the events since a time. Resolves with a position that lists the
   * events that such a reader skips.
   */
  async leftOut(beginning: Beginning & HistoryOptions): Promise<Position> {
    const { archive } = this;
    const askedAtMs = this.#options.clock.nowMs() - (beginning.askedMsAgo ?? 0);
    if (archive !== undefined) await archive.ready(beginning);
    const sinceMs = beginning.askedMsAgo === undefined ? this.#options.clock.nowMs() : askedAtMs;
    const arrivals = [...this.#arrivals.since(sinceMs)];
    const lost = archive?.lost.without(this.seen) ?? new Position();
    let { left, wanted, fromMs } = await this.#leftOut(beginning, this.seen.copy());
    if (lost.count > 0) left.merge(lost);
    // The reader skips older missing events too, so that their loss does not concern it when it resumes later.
    for (const { events, toMs } of this.losses) if (toMs < fromMs) left.merge(events.trimmed());
    if (archive !== undefined && wanted > 0) {
      await this.#files.deletions.removed;
      const deleted = left.sharedWith(this.deleted).rebasedOn(new Incarnations(this.seen.incarnations));
      deleted.merge(lost);
      if (deleted.count > 0)
        left = left.without(await archive.wantedOf(deleted, { ...beginning, last: wanted })).trimmed();
    }
    for (const { writer, incarnation, first, last } of arrivals) left.remove(writer, incarnation, first, last);
    return left;
  }

  /**
   * Searches the log's files for the events that a reader skips because of its option `last` or `since`. `asked` holds
   * the events that the log had seen at the time of the reader's request. Events that arrive later are never skipped.
   */
  async #leftOut(beginning: Beginning, asked: Position): Promise<LeftOut> {
    for (let seen = asked, failures = 0; ; seen = this.seen.copy()) {
      const { all, disk, indexes } = this.#files;
      try {
        const found = await leftOut({ disk, files: [...all], indexes, report: this.#source.report }, beginning, seen);
        if (seen !== asked) found.left.removeAll(seen.without(asked));
        return found;
      } catch (error) {
        // If files were deleted during the search, try again with the current files.
        if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
        await this.#files.checkMissing();
        if (all.every((file) => this.#files.all.includes(file)) && ++failures > 1) throw error;
      }
    }
  }

  /**
   * Yields the batches that the position lacks, in the order of their arrival, and adds them to the position. The
   * position needs this log's list of incarnations, so decode it with `positionFromText(text, log.seen.incarnations)`.
   */
  read(position: Position, options: ReadOptions = {}): AsyncGenerator<Batch[]> {
    return readLog(this.#source, position, options);
  }

  /**
   * Like `read`, but also uses the log's archive, if there is one. Events that the position lacks and that were deleted
   * from this disk are read first, from the archive.
   */
  readHistory(position: Position, options: HistoryOptions = {}): AsyncGenerator<Batch[]> {
    const { archive } = this;
    if (archive === undefined) return this.read(position, options);
    return readHistory({ source: this.#source, files: this.#files, archive }, position, options);
  }

  /**
   * Makes each running `readHistory` check the archive for events that its reader lacks, before it continues with the
   * local files.
   */
  interruptReads(): void {
    this.#files.deletions.interruptions++;
    this.#notify();
  }

  readonly #source: LogSource = {
    disk: () => this.#readDisk,
    files: () => this.#files.all,
    indexes: () => this.#files.indexes,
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

  /** Wants these events back from other nodes, although the log has deleted them on purpose. They count as lost. */
  reclaim(events: Position): Promise<void> {
    return this.#files.reclaim(events);
  }

  /** The names of the log's files, oldest first. */
  get fileNames(): string[] {
    return this.#files.all.map(({ name }) => name);
  }

  /** Repairs the files that list the log's deleted and lost events. Resolves with the names of the damaged files. */
  restoreRecords(): Promise<string[]> {
    return this.#files.restoreRecords();
  }

  /** Like `check`, but for one file. It awaits `pause` with the size of each chunk before it reads that chunk. */
  scrubFile(name: string, pause: (bytes: number) => Promise<void>): Promise<void> {
    return scrubFile(this.#files, name, (bytes) => pause(bytes).then(() => this.#checkOpen()));
  }

  /** Reads all files, marks destroyed events as missing, and resolves with the damage found. */
  check(): Promise<Damage[]> {
    return this.#files.check();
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

  /**
   * Deletes the oldest files while the log is larger than `maxBytes`. `keptElsewhere` holds the events that another
   * node has on its disk now. If it is set, a file is deleted only if that node has all of the file's events.
   *
   * The deleted events stay in `seen`, so the node does not pull them again. Resolves with the number of deleted files.
   */
  async trim(maxBytes: number, keptElsewhere?: Position): Promise<number> {
    const { bytes } = this;
    const trim = () => this.#files.deletions.trim(maxBytes, { confirmed: keptElsewhere });
    const deleted = await withSpareRoom(this.#options.disk, trim);
    if (deleted > 0 && keptElsewhere === undefined && bytes > maxBytes && this.losses.length > 0)
      await endTrimmedLosses(this, bytes, maxBytes, (await this.#timesOfOldest())?.oldestMs ?? 0);
    return deleted;
  }

  /**
   * Deletes the oldest files like `trim`, at a keeper with an archive. `settled` holds the events that the archive has
   * stored permanently. A file goes only after its events have been read back from the archive.
   */
  trimArchived(maxBytes: number, settled: Position): Promise<number> {
    return withSpareRoom(this.#options.disk, () => this.#files.deletions.trim(maxBytes, { settled }));
  }

  /**
   * Begins a new file, so that the current file can be deleted or compacted. A log never deletes or compacts its newest
   * file.
   */
  beginFile(): Promise<void> {
    return withSpareRoom(this.#options.disk, () => this.#files.beginFile());
  }

  get newestFile(): LogFile | undefined {
    return this.#files.all.at(-1);
  }

  get newestFileBytes(): number {
    return this.#files.all.at(-1)?.size ?? 0;
  }

  /**
   * Deletes the oldest files whose events are all older than `maxAgeMs`. If `settled` is set, a file is deleted only if
   * `settled` contains all of the file's events.
   */
  async expire(maxAgeMs: number, settled?: Position): Promise<void> {
    await this.#files.deletions.expire(maxAgeMs, { settled });
    if (this.losses.length > 0) await endOldLosses(this, maxAgeMs);
  }

  /**
   * Deletes old files like `expire`, at a node that writes the topic but does not keep it. A file stays until a keeper
   * has confirmed all of the file's events.
   */
  expireConfirmed(maxAgeMs: number, confirmed: Confirmed): Promise<void> {
    return this.#files.deletions.expire(maxAgeMs, { confirmed: confirmed.seen, keeper: confirmed });
  }

  /**
   * Marks the events as deleted, although this log has never had them. The log then does not accept them from other
   * nodes.
   */
  forgo(events: Position, proof: Proof): Promise<void> {
    const forgoing = this.#files.deletions.forgo(events, proof);
    return this.archive === undefined
      ? forgoing
      : forgoing.then(
          () => this.#notify(),
          (error) => Promise.reject(error instanceof MeshError ? error : this.#errorOf(error)),
        );
  }

  /**
   * Deletes each batch in which every event is superseded by a newer event with the same key. Events without a key
   * stay, and so do events that are not older than `minAgeMs`. Nothing changes if little space would be freed.
   *
   * Resolves with the remaining size of the log, not counting events that arrived during the compaction. A compaction
   * may have to leave some files for the next compaction, for example because it may write only `roomBytes` of new
   * files. The promise then resolves with the total size of the files that compactions have written (`compactedBytes`).
   */
  compact(minAgeMs = 0, roomBytes = Number.POSITIVE_INFINITY): Promise<number> {
    return withSpareRoom(this.#options.disk, () => this.#files.deletions.compact(minAgeMs, roomBytes));
  }

  /** The total size of the files that compactions have written. */
  get compactedBytes(): number {
    return this.#files.deletions.compactedBytes;
  }

  #checkOpen(): void {
    if (this.#isClosed) throw this.#closed();
  }

  #closed(): MeshError {
    return new MeshError("MESH_E_CLOSED", `topic ${this.#options.topic}`);
  }

  /** Stores the events that are still queued, and then closes the log. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#queue.drain();
    await this.#files.close();
    this.#notify();
    await this.#handles.close();
  }
}

/**
 * Splits events into groups of consecutive events, one group for each batch.
 *
 * A group has at most `MAX_KEYS` keys. All events without a key together count as one key. Events that are passed as
 * `PackedEvents` never have a key.
 *
 * A group is also limited to `BATCH_BYTES`, which is about how much data a network stream sends ahead of its reader.
 * The whole next batch can therefore arrive while the reader processes the current batch.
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
