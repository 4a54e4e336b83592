/**
 * Syncs a leaf's log to disk before the leaf sends anything to a keeper. Otherwise a power cut could remove an event
 * from the leaf's disk although a keeper already has that event. The leaf's next events would then begin a new branch,
 * and the topic's positions would have to list that branch for ever.
 *
 * Each push stream has one instance. The queue of writes stays short: when the stream's send buffer (`Outbox`) is full,
 * the leaf stops reading its log until that buffer has been sent.
 */
import type { Log } from "@meshwork/log";
import type { Channel } from "./channel.js";

export class SyncedWrites {
  /** Settles when all writes so far have been passed to the channel. */
  written: Promise<void> = Promise.resolve();
  readonly #log: Log;
  readonly #write: Channel["write"];

  constructor(log: Log, write: Channel["write"]) {
    this.#log = log;
    this.#write = write;
  }

  readonly write = (bytes: Uint8Array): Promise<void> => {
    // Ignore a failed disk sync, because it is reported elsewhere. Send the events anyway: if this disk is failing, the
    // keeper's copy may be the only one to survive.
    this.written = this.written.then(() => this.#log.sync().catch(() => {})).then(() => this.#write(bytes));
    return this.written;
  };
}
