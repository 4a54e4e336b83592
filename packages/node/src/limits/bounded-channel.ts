/**
 * An async iterator over pushed values, with a limit on the queue. A reader that falls behind loses the oldest values.
 * If `lagged` is given, the reader then receives a value that says how many values it missed.
 *
 * Each subscription to a node's directory changes or stats owns one channel. The channel ends when `end()` is called or
 * the reader leaves its loop.
 */
export class BoundedChannel<T> implements AsyncIterableIterator<T> {
  readonly #max: number;
  readonly #lagged: ((missed: number) => T) | undefined;
  readonly #onEnd: () => void;
  #queue: T[] = [];
  #missed = 0;
  #waiting: ((result: IteratorResult<T>) => void) | undefined;
  #ended = false;

  constructor(options: { max: number; lagged?: (missed: number) => T; onEnd?: () => void }) {
    this.#max = options.max;
    this.#lagged = options.lagged;
    this.#onEnd = options.onEnd ?? (() => {});
  }

  get size(): number {
    return this.#queue.length;
  }

  push(value: T): void {
    if (this.#ended) return;
    if (this.#waiting !== undefined) {
      const resolve = this.#waiting;
      this.#waiting = undefined;
      resolve({ value, done: false });
      return;
    }
    if (this.#queue.length >= this.#max) {
      this.#queue.shift();
      this.#missed++;
    }
    this.#queue.push(value);
  }

  /** Stops accepting values. The reader still receives the queued values. */
  end(): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#waiting?.({ value: undefined, done: true });
    this.#waiting = undefined;
    this.#onEnd();
  }

  async next(): Promise<IteratorResult<T>> {
    if (this.#missed > 0 && this.#lagged !== undefined) {
      const missed = this.#missed;
      this.#missed = 0;
      return { value: this.#lagged(missed), done: false };
    }
    const value = this.#queue.shift();
    if (value !== undefined) return { value, done: false };
    if (this.#ended) return { value: undefined, done: true };
    if (this.#waiting !== undefined) throw new Error("a second reader is not allowed");
    return new Promise((resolve) => {
      this.#waiting = resolve;
    });
  }

  async return(): Promise<IteratorResult<T>> {
    this.#queue = [];
    this.end();
    return { value: undefined, done: true };
  }

  [Symbol.asyncIterator](): this {
    return this;
  }
}
