/**
 * The Outbox buffers the results of a derivation until they are stored. It stores them in batches, one batch at a time.
 * After a failure, such as a full disk, it starts no further batch, so that no batch is stored after a missing result.
 *
 * A `Derivation` owns the outbox. The outbox holds one batch that is being stored and one batch that is waiting. If the
 * caller waits for `room`, a batch stops growing with the event that reaches `MAX_EVENTS` or `MAX_BYTES`.
 */

import type { EventName } from "@meshwork/log";

const MAX_EVENTS = 1_000;
const MAX_BYTES = 512 * 1024;

export class Outbox {
  readonly #store: (events: readonly Uint8Array[]) => Promise<EventName>;
  readonly #onFailed: (error: unknown) => void;
  #waiting: Uint8Array[] = [];
  #waitingBytes = 0;
  #storing: Promise<void> | undefined;
  #error: unknown;
  /**
   * `first` is the number of the first stored result. `last` is the incarnation and number of the last result in the
   * last fully stored batch.
   */
  stored: { readonly first: number; readonly last: EventName } | undefined;

  /** `store` stores a batch of results, and resolves with the incarnation and number of the last result. */
  constructor(store: (events: readonly Uint8Array[]) => Promise<EventName>, onFailed: (error: unknown) => void) {
    this.#store = store;
    this.#onFailed = onFailed;
  }

  get size(): number {
    return this.#waiting.length;
  }

  /** Queues a result. Returns false if the waiting batch is full; the caller should then wait for `room`. */
  add(event: Uint8Array): boolean {
    this.#waiting.push(event);
    this.#waitingBytes += event.length;
    this.#storing ??= this.#storeBatches();
    return this.#waiting.length < MAX_EVENTS && this.#waitingBytes < MAX_BYTES;
  }

  async #storeBatches(): Promise<void> {
    // This await lets the results that are added synchronously after the first result join the same batch.
    await undefined;
    while (this.#waiting.length > 0 && this.#error === undefined) {
      const batch = this.#waiting;
      this.#waiting = [];
      this.#waitingBytes = 0;
      this.#signalRoom();
      try {
        const last = await this.#store(batch);
        this.stored = { first: this.stored?.first ?? last.n - batch.length + 1, last };
      } catch (error) {
        this.#error = error;
        this.#onFailed(error);
      }
    }
    this.#storing = undefined;
    this.#signalRoom();
  }

  #signalRoom = () => {};

  /**
   * Resolves when the outbox starts to store the waiting batch, or stops storing. Only one caller may wait at a time.
   */
  room(): Promise<void> {
    return new Promise((resolve) => {
      this.#signalRoom = resolve;
    });
  }

  /** Drops the waiting results. The batch that is already being stored is not affected. */
  discard(): void {
    this.#waiting = [];
    this.#waitingBytes = 0;
  }

  /** Resolves when all queued results are stored. Rejects if a result could not be stored. */
  async drained(): Promise<void> {
    await this.#storing;
    if (this.#error !== undefined) throw this.#error;
  }
}
