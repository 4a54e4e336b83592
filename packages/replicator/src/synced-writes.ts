/**
 * Syncs a leaf's log before each write to a keeper. Otherwise a power cut could remove an event from the leaf's disk
 * although a keeper already has that event. The leaf's next events would then begin a new branch, which stays in the
 * topic's position for ever.
 *
 * Owner: a push stream. Bound: the push waits for the write of a full outbox before it reads further events.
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
    // A failed sync is reported elsewhere. The events are sent anyway, because the keeper's copy may be the only one to
    // survive.
    this.written = this.written.then(() => this.#log.sync().catch(() => {})).then(() => this.#write(bytes));
    return this.written;
  };
}
