/**
 * Stores the cursor of one group or named reader in the mesh, as a record in `mesh.groups.<topic>`. So the consumer can
 * resume on another machine.
 */
import type { Position } from "@meshwork/log";
import { encodeEvent, MAX_TIME_MS, MeshError, nextChangeTime, type Share } from "@meshwork/protocol";
import type { HostClock } from "../host.js";
import type { ReadQuery } from "../topics/reading/query.js";
import { appendTo, type Topic, WITHOUT_COPIES } from "../topics/topic.js";
import type { CursorStore } from "./cursor.js";
import { GroupPosition } from "./group-position.js";
import { type RecordContent, recordToJson } from "./record-format.js";
import { type GroupRecord, GroupRecords } from "./records.js";

export interface RecordStoreOptions {
  /** The topic that holds the records, such as `mesh.groups.sales`. */
  readonly records: Topic;
  /** The topic that the group or reader reads. Without it, the store takes the records of the keepers as they are. */
  readonly topic?: Pick<Topic, "gateOfRecords">;
  readonly key: string;
  readonly clock: HostClock;
  /** A write waits for this many copies at other nodes. */
  readonly copies: number;
  /** A write fails if the copies take longer than this. Default 10,000. */
  readonly timeoutMs?: number | undefined;
}

export class RecordStore implements CursorStore {
  /** The time at which an earlier group or reader of this name was deleted, or 0. */
  deletedMs = 0;
  readonly #options: RecordStoreOptions;
  /** The time of the latest known record. The next record needs a later time, or compaction would drop it. */
  #latestMs = 0;
  #begunMs = 0;
  #rewinds = 0;
  #found = new GroupRecords();
  /** `load` has read the records up to this position. */
  #loaded: Position | undefined;

  constructor(options: RecordStoreOptions) {
    this.#options = options;
  }

  /** Resolves with undefined if the group or reader is new. Call it before the first `save`. */
  async load(query: Pick<ReadQuery, "from" | "timeoutMs" | "signal" | "share"> = {}): Promise<GroupRecord | undefined> {
    const { records, key, topic } = this.#options;
    const found = new GroupRecords(await topic?.gateOfRecords());
    this.#found = found;
    for await (const events of records.read({ ...query, key })) {
      for (const event of events) found.add(event);
      this.recordsSeen(found.latestMs);
      this.#loaded = events.at(-1)!.reached;
    }
    const known = found.toResume(key);
    this.#begunMs = known?.begunMs ?? this.#nextTime();
    this.#rewinds = known?.rewinds ?? 0;
    this.deletedMs = found.deletedAtMs(key);
    return known;
  }

  /**
   * Returns what others store under this key after `load`, as it arrives. Rejects if somebody deletes or rewinds the
   * group or reader, because this store's records no longer count then.
   */
  async *later(self: string, signal: AbortSignal, share?: Share): AsyncGenerator<GroupRecord> {
    const { records, key } = this.#options;
    const found = this.#found;
    const query = { key, after: this.#loaded, live: true, includeExpired: true, signal, share };
    for await (const events of records.read(query)) {
      // An operator's command can run on this node, too. Its record is later than all that this store has written.
      const foreign = events.filter(
        ({ from, changedAtMs, body }) => from.id !== self || changedAtMs > this.#latestMs || body.length === 0,
      );
      for (const event of foreign) found.add(event);
      this.recordsSeen(found.latestMs);
      const record = found.get(key);
      if (found.deletedAtMs(key) >= this.#begunMs || (record?.rewinds ?? 0) > this.#rewinds)
        throw new MeshError("MESH_E_CLOSED", "the group begins anew");
      if (foreign.length > 0 && record !== undefined) yield record;
    }
  }

  /** The next write has to win against a record of this time. */
  recordsSeen(changedAtMs: number): void {
    this.#latestMs = Math.max(this.#latestMs, changedAtMs);
  }

  async save(done: Position): Promise<void> {
    await this.saveGroup({ position: new GroupPosition(done) });
  }

  /** Resolves with the size of the record. */
  async saveGroup(content: Partial<RecordContent> & Pick<RecordContent, "position">): Promise<number> {
    const json = recordToJson({
      ...content,
      begunMs: this.#begunMs,
      deletedMs: this.deletedMs,
      rewinds: this.#rewinds,
    });
    const body = Buffer.from(JSON.stringify(json));
    await this.#append((changedAtMs) => encodeEvent({ key: this.#options.key, changedAtMs, body }));
    return body.length;
  }

  async remove(): Promise<void> {
    await this.#append((changedAtMs) => encodeEvent({ key: this.#options.key, body: undefined, changedAtMs }));
    this.deletedMs = this.#latestMs;
    this.#begunMs = this.#nextTime();
  }

  async #append(encode: (changedAtMs: number) => Uint8Array): Promise<void> {
    const { records, copies, timeoutMs = WITHOUT_COPIES.timeoutMs } = this.#options;
    this.#latestMs = this.#nextTime();
    await appendTo(records, encode(this.#latestMs), { copies, timeoutMs });
  }

  #nextTime(): number {
    return nextChangeTime(this.#options.clock.wallMs(), this.#latestMs) ?? MAX_TIME_MS;
  }
}
