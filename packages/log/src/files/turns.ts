/**
 * A lock that lets only one caller at a time assign numbers to a log's new events. Holding the lock is called having a
 * turn. Meanwhile, other appends wait in the order of their arrival.
 *
 * Each log has one lock. The waiting appends may total at most `maxWaitingBytes`.
 */
export class Turns {
  readonly #maxWaitingBytes: number;
  /** The callbacks that run when the lock is released. Undefined while nobody holds the lock. */
  #waiting: (() => void)[] | undefined;
  #waitingBytes = 0;

  constructor(maxWaitingBytes: number) {
    this.#maxWaitingBytes = maxWaitingBytes;
  }

  get isTaken(): boolean {
    return this.#waiting !== undefined;
  }

  /**
   * Queues an append of size `bytes`, and calls `retry` when the lock on appending is released. Returns false instead
   * if the queued appends would exceed `maxWaitingBytes`.
   */
  wait(bytes: number, retry: () => void): boolean {
    if (this.#waitingBytes + bytes > this.#maxWaitingBytes) return false;
    this.#waitingBytes += bytes;
    this.#waiting!.push(retry);
    return true;
  }

  async run<T>(work: () => Promise<T>): Promise<T> {
    while (this.isTaken) await new Promise<void>((resolve) => this.wait(0, resolve));
    const waiting: (() => void)[] = [];
    this.#waiting = waiting;
    try {
      return await work();
    } finally {
      this.#waiting = undefined;
      this.#waitingBytes = 0;
      for (const retry of waiting) retry();
    }
  }
}
