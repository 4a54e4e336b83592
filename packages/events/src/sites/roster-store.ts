/** Reads the topic `mesh.sites` into a `Roster`, and appends records to it. `RosterKeeper` owns the store. */

import { MeshError } from "@meshwork/base";
import { Position } from "@meshwork/log";
import { encodeEvent, nextChangeTime } from "@meshwork/protocol";
import type { EventsHost } from "../host.js";
import type { ReadQuery } from "../topics/reading/query.js";
import { appendTo, type Topic } from "../topics/topic.js";
import { decodeRecord, encodeBody, keyOf, type RosterRecord } from "./records.js";
import { Roster } from "./roster.js";

const OTHER_KEEPERS_MS = 2_000;

export class RosterStore {
  readonly roster = new Roster();
  readonly #topic: Topic;
  readonly #host: EventsHost;
  readonly #signal: AbortSignal;
  readonly #read = new Position();
  /** Whether the latest write has failed. */
  #hasFailed = false;

  constructor(topic: Topic, host: EventsHost, signal: AbortSignal) {
    this.#topic = topic;
    this.#host = host;
    this.#signal = signal;
  }

  /** Reads the records that have reached this disk since the last read. */
  readDisk(): Promise<void> {
    return this.#readOn({ from: "disk" });
  }

  /**
   * Reads new records from this disk and from the other keepers. Resolves with false if a keeper has not answered in
   * time.
   */
  async readMesh(): Promise<boolean> {
    await this.readDisk();
    try {
      await this.#readOn({ timeoutMs: OTHER_KEEPERS_MS });
      return true;
    } catch {
      this.#signal.throwIfAborted();
      return false;
    }
  }

  /**
   * Applies the unread records to the roster. Several calls may run at once, because applying a record twice changes
   * nothing.
   */
  async #readOn(query: ReadQuery): Promise<void> {
    for await (const events of this.#topic.read({ ...query, after: this.#read, signal: this.#signal })) {
      for (const event of events) {
        const { key = "", body, labels } = event;
        const record = labels?.isOfProgram ? undefined : decodeRecord(key, body);
        if (record !== undefined) this.roster.apply(key, record, event, body.length);
      }
      this.#read.merge(events.at(-1)!.reached);
    }
  }

  /** Resolves when the records are on this disk and in the roster. The records are stored in the order of the array. */
  async write(records: readonly RosterRecord[]): Promise<void> {
    if (records.length === 0) return;
    try {
      await Promise.all(records.map((record) => this.#append(record)));
      this.#hasFailed = false;
    } catch (error) {
      this.#hasFailed = true;
      if (!this.#signal.aborted)
        this.#host.report({ kind: "roster-not-written", error }, () => this.#hasFailed && !this.#signal.aborted);
      throw error;
    }
    await this.readDisk();
  }

  async #append(record: RosterRecord): Promise<void> {
    const key = keyOf(record);
    const changedAtMs = nextChangeTime(this.#host.clock.wallMs(), this.roster.changedAtMs(key) ?? 0);
    if (changedAtMs === undefined) throw new MeshError("MESH_E_REFUSED", `${key} of the roster has the highest time`);
    await appendTo(this.#topic, encodeEvent({ key, body: encodeBody(record), changedAtMs }));
  }
}
