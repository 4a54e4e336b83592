/**
 * Syncs a leaf's log to disk before each write to a keeper. Otherwise a power cut could remove an event from the leaf's
 * disk although a keeper already has that event. The leaf's next events would then begin a new branch, which stays in
 * the topic's position for ever.
 *
 * Each push stream owns its instance. The queue of writes stays short, because the push stops reading the log until a
 * full `Outbox` has been written.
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
    // A failed sync is reported elsewhere. The events are sent anyway, because the keeper's copy may be the only one to
    // survive.
    this.written = this.written.then(() => this.#log.sync().catch(() => {})).then(() => this.#write(bytes));
    return this.written;
  };
}
