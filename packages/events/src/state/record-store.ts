/**
 * Stores the cursor of one group or named reader in the mesh, as a record in `mesh.groups.<topic>`. The group or reader
 * can then resume on another machine.
 */

import { MeshError, type Share } from "@meshwork/base";
import type { Position } from "@meshwork/log";
import { encodeEvent, MAX_TIME_MS, nextChangeTime } from "@meshwork/protocol";
import type { HostClock } from "../host.js";
import type { ReadQuery } from "../topics/reading/query.js";
import type { ReadEvent } from "../topics/reading/read-event.js";
import { appendTo, type Topic, WITHOUT_COPIES } from "../topics/topic.js";
import type { CursorStore } from "./cursor.js";
import { GroupPosition } from "./group-position.js";
import { RecordChain } from "./record-chain.js";
import type { ConsumerAbout, RecordDraft } from "./record-format.js";
import { type GroupRecord, GroupRecords, incrementKey, newestOf, withIncrements } from "./records.js";

/** A record holds a reader's beginning only up to this many writers, because it doubles the size of the record. */
const MAX_SKIPPED_WRITERS = 1_000;

export interface RecordStoreOptions {
  /** The topic in which the group or reader stores its progress, such as `mesh.groups.sales`. */
  readonly records: Topic;
  /**
   * The topic that the group or reader reads. The store uses the topic to validate the positions that it loads. If the
   * topic is not given, the positions are not validated.
   */
  readonly topic?: Pick<Topic, "gateOfRecords">;
  readonly key: string;
  readonly clock: HostClock;
  /** A write waits for this many copies at other nodes. */
  readonly copies: number;
  /** A write fails if other nodes take longer than this to confirm their copies. Default 10,000. */
  readonly timeoutMs?: number | undefined;
  /**
   * Called before each write. If it returns true, the store may write only the changes since its last write. If this
   * option is not set, the store always writes a full snapshot of the progress.
   */
  readonly mayIncrement?: () => boolean;
}

export class RecordStore implements CursorStore {
  /** The time at which an earlier group or reader of this name was deleted, or 0. */
  deletedMs = 0;
  /** Each write stores this description of the consumer. `load` sets it to the stored description. */
  about: ConsumerAbout | undefined;
  /**
   * Set this if other nodes may have newer progress than `load` has found. Each write is then dated just after the
   * record before it, so that compaction keeps the newer progress.
   */
  mayBeOutdated = false;
  readonly #options: RecordStoreOptions;
  /**
   * The timestamp of the newest progress record that this store has read or written. The next record needs a later
   * timestamp, or compaction would drop it.
   */
  #latestMs = 0;
  /**
   * The timestamp of the last full snapshot of the progress that this store has written. Incremental updates do not
   * count.
   */
  #wholeAtMs = 0;
  /**
   * The timestamp of the newest full snapshot of the progress that `load` has found. Incremental updates do not count.
   */
  #loadedWholeAtMs = 0;
  #begunMs = 0;
  #rewinds = 0;
  /** The events that a reader has skipped because it began at the topic's end. */
  #skipped: Position | undefined;
  #found = new GroupRecords();
  /** The position up to which `load` has read the companion topic that stores the progress. */
  #loaded: Position | undefined;
  /**
   * The incremental updates that this store has written since its last full snapshot of the progress. Undefined if the
   * next write must be a full snapshot.
   */
  #chain: RecordChain | undefined;
  #isFinished = false;

  constructor(options: RecordStoreOptions) {
    this.#options = options;
  }

  /**
   * Loads the stored progress of the group or reader, or resolves with undefined if the group or reader is new. Call
   * this before the first `save`.
   */
  async load(query: Pick<ReadQuery, "from" | "timeoutMs" | "signal" | "share"> = {}): Promise<GroupRecord | undefined> {
    const { records, key, topic } = this.#options;
    const found = new GroupRecords(await topic?.gateOfRecords());
    this.#found = found;
    for await (const events of newestOf(records.read({ ...query, key: withIncrements(key) }))) {
      for (const event of events) {
        found.add(event);
        if (event.key === key) this.#loadedWholeAtMs = Math.max(this.#loadedWholeAtMs, event.changedAtMs);
      }
      this.recordsSeen(found.latestMs);
      this.#loaded = events.at(-1)!.reached;
    }
    const known = found.toResume(key);
    this.#begunMs = known?.begunMs ?? this.#nextTime();
    this.#rewinds = known?.rewinds ?? 0;
    this.deletedMs = found.deletedAtMs(key);
    this.about = known?.about;
    this.#skipped = known?.skipped;
    return known;
  }

  /**
   * Call this before the first `save` of a reader that begins at `end`. The reader may only seem to be new, because the
   * keepers with its cursor are away. When their record is merged with this one, the reader gets its backlog after all.
   */
  beginAt(end: Position): void {
    if (end.writerCount <= MAX_SKIPPED_WRITERS) this.#skipped = end.copy();
  }

  /**
   * Continues the sequence of incremental updates that the store `earlier` has begun, so that the next write need not
   * be a full snapshot. The sequence is continued only if nobody else has stored progress since the last write of
   * `earlier`. Call this after `load`.
   */
  succeed(earlier: RecordStore): void {
    if (earlier.#latestMs === this.#latestMs && earlier.#wholeAtMs === this.#loadedWholeAtMs) {
      this.#chain = earlier.#chain;
      this.#wholeAtMs = earlier.#wholeAtMs;
    }
    earlier.#chain = undefined;
  }

  /**
   * Yields the stored progress of the group or reader whenever another writer changes it after `load`. Rejects if
   * somebody deletes or rewinds the group or reader, because the progress that this store has loaded is then invalid.
   */
  async *later(self: string, signal: AbortSignal, share?: Share): AsyncGenerator<GroupRecord> {
    const { records, key } = this.#options;
    const found = this.#found;
    const query = {
      key: withIncrements(key),
      after: this.#loaded,
      live: true,
      includeExpired: true,
      isFrugal: true,
      signal,
      share,
    };
    for await (const events of records.read(query)) {
      // Events with this node's id normally come from this store, and are skipped. But an operator's command, such as a
      // rewind, can run on this node too, and its event must not be skipped. A command's event is either a deletion (an
      // empty body), or a full snapshot of the progress that is newer than this store's last snapshot. This store
      // may have written again right after a rewind, so a rewind is also recognised by its number.
      const rewind = `"rewinds":${this.#rewinds + 1}`;
      const isCommand = ({ key: changed, changedAtMs, body, text }: ReadEvent) =>
        changed === key && (changedAtMs > this.#wholeAtMs || body.length === 0 || text().includes(rewind));
      const foreign = events.filter((event) => event.from.id !== self || isCommand(event));
      for (const event of foreign) found.add(event);
      // If another writer has stored progress, make this store's next write a full snapshot instead of an incremental
      // update. An update depends on this store's earlier events, which compaction may now delete in favour of the
      // other writer's newer events.
      if (foreign.length > 0) this.#chain = undefined;
      this.recordsSeen(found.latestMs);
      const record = found.get(key);
      if (found.deletedAtMs(key) >= this.#begunMs || (record?.rewinds ?? 0) > this.#rewinds)
        throw new MeshError("MESH_E_CLOSED", "the group begins anew");
      if (foreign.length > 0 && record !== undefined) yield record;
    }
  }

  /** Ensures that the next write has a timestamp after `changedAtMs`. */
  recordsSeen(changedAtMs: number): void {
    this.#latestMs = Math.max(this.#latestMs, changedAtMs);
  }

  /** Makes the next write replace the stored progress. Other writes can only add events to it. */
  rewind(): void {
    this.#rewinds++;
  }

  /** `copies` overrides the option of that name for this write. */
  async save(done: Position, copies?: number): Promise<void> {
    await this.saveGroup(
      { position: new GroupPosition(done), ...(this.#skipped && { skipped: this.#skipped }) },
      copies,
    );
  }

  /** Stores the progress of the group or reader. Resolves with the size of the written record in bytes. */
  async saveGroup(content: RecordDraft, copies?: number): Promise<number> {
    const { key, mayIncrement } = this.#options;
    const state = {
      ...content,
      about: this.about,
      begunMs: this.#begunMs,
      deletedMs: this.deletedMs,
      rewinds: this.#rewinds,
    };
    const increment = !this.#isFinished && mayIncrement?.() ? this.#chain?.extend(state) : undefined;
    const { body, slot, chain } = increment ?? RecordChain.begin(state);
    // Clear `#chain` until the append has succeeded. Without `#chain`, the next write is a full snapshot instead of an
    // incremental update. That is necessary after a failed append, because an update must not build on a record that
    // may not have been stored.
    this.#chain = undefined;
    const atMs = this.#takeTime();
    if (slot === undefined) this.#wholeAtMs = atMs;
    await this.#append(slot === undefined ? key : incrementKey(key, slot), body, atMs, copies);
    if (this.#latestMs === atMs) this.#chain = chain;
    return body.length;
  }

  /**
   * Call this when the group or reader stops cleanly. If the cursor was last stored as an incremental update, this
   * method stores it again as a full snapshot, because earlier versions of meshwork read only snapshots. All later
   * writes are snapshots too.
   *
   * The call waits for this node's disk, but not for copies at other nodes. It never rejects: if the write fails, the
   * incremental updates still hold the same cursor.
   */
  async finish(): Promise<void> {
    const chain = this.#chain;
    this.#isFinished = true;
    this.#chain = undefined;
    if (!chain?.hasIncrements) return;
    // Reuse the timestamp of the last incremental update, so that this record cannot override a later rewind or another
    // node's later record.
    this.#wholeAtMs = this.#latestMs;
    await this.#append(this.#options.key, RecordChain.begin(chain.state).body, this.#latestMs, 0).catch(() => {});
  }

  async remove(): Promise<void> {
    this.#chain = this.#skipped = undefined;
    await this.#append(this.#options.key, undefined, this.#takeTime());
    this.deletedMs = this.#latestMs;
    this.#begunMs = this.#nextTime();
  }

  async #append(key: string, body: Uint8Array | undefined, changedAtMs: number, copies = this.#options.copies) {
    const { records, timeoutMs = WITHOUT_COPIES.timeoutMs } = this.#options;
    await appendTo(records, encodeEvent({ key, body, changedAtMs }), { copies, timeoutMs });
  }

  #takeTime(): number {
    this.#latestMs = this.#nextTime();
    return this.#latestMs;
  }

  #nextTime(): number {
    return nextChangeTime(this.mayBeOutdated ? 0 : this.#options.clock.wallMs(), this.#latestMs) ?? MAX_TIME_MS;
  }
}
