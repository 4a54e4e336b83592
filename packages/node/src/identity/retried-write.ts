/**
 * Runs a disk write that a running node can postpone. If the write fails, for example on a full disk, it is retried
 * after 5 s, after 15 s, and then every minute. The object has at most one timer. The retries stop when a write
 * succeeds or the owner calls `end`.
 */
const RETRY_MS = [5_000, 15_000, 60_000] as const;

export class RetriedWrite {
  readonly #write: () => void;
  readonly #onFailed: (error: unknown) => void;
  #failures = 0;
  #timer: NodeJS.Timeout | undefined;

  /** `onFailed` is called only for the first failure after a success. */
  constructor(write: () => void, onFailed: (error: unknown) => void) {
    this.#write = write;
    this.#onFailed = onFailed;
  }

  /** Whether a failed write waits for its next try. */
  get isPending(): boolean {
    return this.#timer !== undefined;
  }

  /** Returns whether the write succeeded. Does not throw. */
  run(): boolean {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    try {
      this.#write();
      this.#failures = 0;
      return true;
    } catch (error) {
      const pauseMs = RETRY_MS[Math.min(this.#failures, RETRY_MS.length - 1)];
      this.#failures += 1;
      this.#timer = setTimeout(() => this.run(), pauseMs).unref();
      if (this.#failures === 1) this.#onFailed(error);
      return false;
    }
  }

  /** Stops the retries. If a write is still pending, it is attempted one last time. */
  end(): void {
    if (this.#timer !== undefined) this.run();
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }
}
