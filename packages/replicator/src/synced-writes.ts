/**
 * Syncs a leaf's log before each write to a keeper. If a power cut took an event from the card that a keeper has, the
 * leaf's next events would begin a branch, which stays in the topic's position for ever.
 *
 * Owner: a push lane. Bound: the lane waits for the write of a full outbox before it reads further events.
 */
import type { Log } from "@meshwork/log";
import type { Channel } from "./channel.js";

export class SyncedWrites {
  /** Settles when the channel has taken all writes so far. */
  written: Promise<void> = Promise.resolve();
  readonly #log: Log;
  readonly #write: Channel["write"];

  constructor(log: Log, write: Channel["write"]) {
    this.#log = log;
    this.#write = write;
  }

  readonly write = (bytes: Uint8Array): Promise<void> => {
    // The disk reports a failed sync. The events still travel, because the keeper may then have their only copy.
    this.written = this.written.then(() => this.#log.sync().catch(() => {})).then(() => this.#write(bytes));
    return this.written;
  };
}
