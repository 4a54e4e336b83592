/**
 * Results on their way to this node's disk. They are stored in groups, one after the other: if a disk is full, no later result is stored without the earlier
 * ones.
 *
 * Owner: a Derivation. Bound: twice `MAX_EVENTS` or `MAX_BYTES`, and one more event.
 */

import type { EventName } from "@meshwork/log";
import { allSettled } from "@meshwork/protocol";

const MAX_EVENTS = 1_000;
const MAX_BYTES = 512 * 1024;

export class Outbox {
  readonly #store: (event: Uint8Array) => Promise<EventName>;
  readonly #onFailed: (error: unknown) => void;
  #waiting: Uint8Array[] = [];
  #waitingBytes = 0;
  #sending: Promise<void> | undefined;
  #error: unknown;
  /** The number of the first one, and the name of the last one that is stored. */
  stored: { readonly first: number; readonly last: EventName } | undefined;

  constructor(store: (event: Uint8Array) => Promise<EventName>, onFailed: (error: unknown) => void) {
    this.#store = store;
    this.#onFailed = onFailed;
  }

  get size(): number {
    return this.#waiting.length;
  }

  /** Wait for `drained` if it returns false. */
  add(event: Uint8Array): boolean {
    this.#waiting.push(event);
    this.#waitingBytes += event.length;
    this.#sending ??= this.#send();
    return this.#waiting.length < MAX_EVENTS && this.#waitingBytes < MAX_BYTES;
  }

  async #send(): Promise<void> {
    // Results of the same turn belong together.
    await undefined;
    while (this.#waiting.length > 0 && this.#error === undefined) {
      const group = this.#waiting;
      this.#waiting = [];
      this.#waitingBytes = 0;
      this.#hasRoom();
      const results = await allSettled(group.map((event) => this.#store(event)));
      const failed = results.find((result) => result.status === "rejected");
      const last = results.at(-1);
      if (failed !== undefined) {
        this.#error = failed.reason;
        this.#onFailed(failed.reason);
      } else if (last?.status === "fulfilled") {
        const first = this.stored?.first ?? last.value.n - group.length + 1;
        this.stored = { first, last: last.value };
      }
    }
    this.#sending = undefined;
    this.#hasRoom();
  }

  #hasRoom = () => {};

  /** Resolves when the next results can wait. */
  room(): Promise<void> {
    return new Promise((resolve) => {
      this.#hasRoom = resolve;
    });
  }

  /** Forgets what the disk has not begun with. */
  discard(): void {
    this.#waiting = [];
    this.#waitingBytes = 0;
  }

  /** Resolves when all are stored. Rejects if one is not. */
  async drained(): Promise<void> {
    await this.#sending;
    if (this.#error !== undefined) throw this.#error;
  }
}
