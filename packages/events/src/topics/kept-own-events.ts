/**
 * Finds the events of this node that only the keepers have, as after a restore from a backup. The node needs their
 * idempotency keys. `Repeats` owns one instance for each topic whose keys it knows.
 */
import { type EventName, Position, writerOf } from "@meshwork/log";
import { encodeEvent } from "@meshwork/protocol";
import { askKeeper, type Replicator } from "@meshwork/replicator";
import type { ReadQuery } from "./reading/query.js";
import type { ReadEvent } from "./reading/read-event.js";
import { MAX_REQUESTS } from "./storage/deleted-requests.js";

/** Appends with an idempotency key wait for the fetch, and a leaf pays for it, so it ends at these limits. */
const FETCH_MS = 5_000;
const FETCH_BYTES = 4 * 1024 * 1024;

type Read = (query: ReadQuery) => AsyncIterable<readonly ReadEvent[]>;

export class KeptOwnEvents {
  readonly #replicator: Replicator;
  readonly #read: Read;
  readonly #writer: string;
  readonly #lastOld: number;
  #fetched = new Position();

  /** Events up to the number `lastOld` are too old to matter. */
  constructor(replicator: Replicator, read: Read, lastOld: number) {
    this.#replicator = replicator;
    this.#read = read;
    this.#writer = writerOf(replicator.options.id);
    this.#lastOld = lastOld;
  }

  /** Whether the keepers have reported events that are neither on this disk nor fetched. It sends no message. */
  get areLacking(): boolean {
    const { appender, keepers } = this.#replicator;
    const reports = [appender.keptAtStart, ...keepers.map(({ id }) => this.#replicator.toldBy(id))];
    return reports.some((kept) => kept !== undefined && this.#lackingOf(kept).length > 0);
  }

  #lackingOf(kept: Position) {
    const { log } = this.#replicator.options;
    // A keeper can have the newest events of this process before this disk has them.
    const newest = kept.endsOf(this.#writer).find(({ incarnation }) => incarnation === log.own.incarnation);
    return [...log.seen.lacks(kept.onlyWriter(this.#writer).without(this.#fetched))].filter(
      ([, of, [first, last]]) => first > this.#lastOld && !(of === newest?.incarnation && last === newest.n),
    );
  }

  /** Reads the newest of the lacking events, as far as it can. A keeper gets its events back by replication instead. */
  async fetch(onEvent: (name: EventName, event: Uint8Array) => void): Promise<void> {
    const { options, keepers, deadlines } = this.#replicator;
    if (options.keeps || keepers.length === 0 || !this.areLacking) return;
    const end = new AbortController();
    const { signal } = end;
    const cancel = deadlines.after(FETCH_MS, () => end.abort());
    try {
      const { has } = await askKeeper(this.#replicator, keepers[0]!.id, "all events", { signal });
      if (has === undefined) return;
      const after = has.seen.copy();
      after.merge(options.log.seen);
      for (const [writer, of, [first, last]] of this.#lackingOf(has.seen))
        after.remove(writer, of, Math.max(first, last - MAX_REQUESTS + 1), last);
      this.#fetched = new Position(after.incarnations);
      let bytes = 0;
      for await (const events of this.#read({ after, signal, includeExpired: true })) {
        for (const { id, n, labels, body } of events) {
          const [node, incarnation = ""] = id.split("/");
          bytes += body.length;
          if (node !== options.id) continue;
          this.#fetched.add(this.#writer, incarnation, n);
          if (labels !== undefined) onEvent({ incarnation, n }, encodeEvent(labels));
        }
        if (bytes > FETCH_BYTES) return;
      }
    } catch {
      // This node may lack the right to read, or its uplink has failed. The events then stay lacking, and it warns.
    } finally {
      cancel();
    }
  }
}
