/**
 * Stores the cursor of one group or named reader in the mesh, as a record in `mesh.groups.<topic>`. So the consumer can
 * resume on another machine.
 */
import type { Position } from "@meshwork/log";
import { encodeEvent, MAX_TIME_MS, nextChangeTime } from "@meshwork/protocol";
import type { HostClock } from "../host.js";
import type { ReadQuery } from "../topics/reading/query.js";
import type { ReadEvent } from "../topics/reading/read-event.js";
import { appendTo, type Topic, WITHOUT_COPIES } from "../topics/topic.js";
import type { CursorStore } from "./cursor.js";
import { encodeRecord, type GroupExtras, type GroupRecord, GroupRecords } from "./records.js";

export interface RecordStoreOptions {
  /** The topic that holds the records, such as `mesh.groups.sales`. */
  readonly records: Topic;
  readonly key: string;
  readonly clock: HostClock;
  /** A write waits for this many copies at other nodes. */
  readonly copies: number;
}

export class RecordStore implements CursorStore {
  readonly #options: RecordStoreOptions;
  /** The time of the latest known record. The next record needs a later time, or compaction would drop it. */
  #latestMs = 0;
  #begunMs = 0;
  /** `load` has read the records up to this position. */
  #loaded: Position | undefined;

  constructor(options: RecordStoreOptions) {
    this.#options = options;
  }

  /** Resolves with undefined if the group or reader is new. Call it before the first `save`. */
  async load(query: Pick<ReadQuery, "from" | "timeoutMs" | "signal"> = {}): Promise<GroupRecord | undefined> {
    const { records, key } = this.#options;
    const found = new GroupRecords();
    for await (const events of records.read({ ...query, key })) {
      for (const event of events) found.add(event);
      this.recordsSeen(found.latestMs);
      this.#loaded = events.at(-1)!.reached;
    }
    const known = found.get(key);
    this.#begunMs = known?.begunMs ?? this.#nextTime();
    return known;
  }

  /** Returns the events of this key that `load` has not seen, as they arrive. */
  async *later(signal: AbortSignal): AsyncGenerator<ReadEvent> {
    const { records, key } = this.#options;
    for await (const events of records.read({ key, after: this.#loaded, live: true, includeExpired: true, signal })) {
      for (const event of events) {
        this.recordsSeen(event.changedAtMs);
        yield event;
      }
    }
  }

  /** The next write has to win against a record of this time. */
  recordsSeen(changedAtMs: number): void {
    this.#latestMs = Math.max(this.#latestMs, changedAtMs);
  }

  save(done: Position, extras: Partial<GroupExtras> = {}): Promise<void> {
    const record = { ...extras, done, begunMs: this.#begunMs };
    return this.#append((changedAtMs) => encodeRecord(this.#options.key, record, changedAtMs));
  }

  async remove(): Promise<void> {
    await this.#append((changedAtMs) => encodeEvent({ key: this.#options.key, body: undefined, changedAtMs }));
    this.#begunMs = this.#nextTime();
  }

  async #append(encode: (changedAtMs: number) => Uint8Array): Promise<void> {
    const { records, copies } = this.#options;
    this.#latestMs = this.#nextTime();
    await appendTo(records, encode(this.#latestMs), { ...WITHOUT_COPIES, copies });
  }

  #nextTime(): number {
    return nextChangeTime(this.#options.clock.wallMs(), this.#latestMs) ?? MAX_TIME_MS;
  }
}
