/**
 * Stores a state that changes more often than the disk can write it. One write runs at a time, and all requests that
 * arrive meanwhile share the next write. If two writes overlapped, the older state could land last and move a cursor
 * back.
 */
import { invariant } from "@meshwork/base";

export class SharedWrite {
  readonly #write: () => Promise<void>;
  /** Resolves when the last requested write has succeeded or failed. */
  #last: Promise<void> = Promise.resolve();
  #next: Promise<void> | undefined;
  #isWriting = false;

  /** `write` has to store the state as it is at the time of the call. */
  constructor(write: () => Promise<void>) {
    this.#write = write;
  }

  /** Resolves when a write that began after this call has succeeded. Rejects if that write fails. */
  request(): Promise<void> {
    if (this.#next !== undefined) return this.#next;
    this.#next = this.#last.then(() => {
      invariant(!this.#isWriting, "only one write of a state runs at a time");
      this.#isWriting = true;
      this.#next = undefined;
      return this.#write();
    });
    const end = () => {
      this.#isWriting = false;
    };
    this.#last = this.#next.then(end, end);
    return this.#next;
  }

  /** Resolves when all writes that were requested so far have ended. */
  idle(): Promise<void> {
    return this.#last;
  }
}
