/**
 * The Outbox buffers the results of a derivation until they are stored. It stores them in batches, one batch at a time.
 *
 * 1. After a failure, such as a full disk, it starts no further batch, so that no batch is stored after a missing
 *    result.
 * 2. Within one incarnation, each batch gets higher numbers than the batch before it. A checkpoint covers all results
 *    up to the last number.
 *
 * A `Derivation` owns the outbox. The outbox holds the batch that is being stored, and the next batch. The next batch
 * is full once it reaches one of its limits. The outbox then relies on the caller to await `room()` before
 * adding more results.
 */

import { invariant } from "@meshwork/base";
import type { EventName } from "@meshwork/log";

const LIMITS = { events: 1_000, bytes: 512 * 1024 };

export class Outbox {
  readonly #store: (events: readonly Uint8Array[]) => Promise<EventName>;
  readonly #onFailed: (error: unknown) => void;
  readonly #limits: typeof LIMITS;
  #waiting: Uint8Array[] = [];
  #waitingBytes = 0;
  #storing: Promise<void> | undefined;
  #error: unknown;
  /**
   * The range of events in which this outbox has stored its results so far. `first` is the event number of the first
   * result. `last` is the incarnation and event number of the last result in the last fully stored batch.
   */
  stored: { readonly first: number; readonly last: EventName } | undefined;

  /** `store` stores a batch of results, and resolves with the incarnation and number of the last result. */
  constructor(
    store: (events: readonly Uint8Array[]) => Promise<EventName>,
    onFailed: (error: unknown) => void,
    limits = LIMITS,
  ) {
    this.#limits = limits;
    this.#store = store;
    this.#onFailed = onFailed;
  }

  get size(): number {
    return this.#waiting.length;
  }

  /**
   * Adds a result to the next batch. Returns false if that batch is now full. The caller should then await `room()`
   * before it adds more results.
   */
  add(event: Uint8Array): boolean {
    this.#waiting.push(event);
    this.#waitingBytes += event.length;
    this.#storing ??= this.#storeBatches();
    return this.#waiting.length < this.#limits.events && this.#waitingBytes < this.#limits.bytes;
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
        const before = this.stored?.last;
        invariant(before?.incarnation !== last.incarnation || last.n > before.n, "results are stored in their order");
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
   * Resolves when the outbox starts to store the queued results, which makes room for more. Also resolves when the
   * outbox has finished storing or has failed. Only one caller may wait at a time.
   */
  room(): Promise<void> {
    return new Promise((resolve) => {
      this.#signalRoom = resolve;
    });
  }

  /** Drops the results that are waiting to be stored. The batch that is already being stored is not affected. */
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
