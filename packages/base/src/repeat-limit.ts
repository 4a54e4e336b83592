/**
 * Limits how often the same warning or log line is repeated.
 *
 * The code that writes the messages owns this object. The object remembers at most `maxKeys` messages, and forgets the
 * oldest message first.
 */
export class RepeatLimit {
  readonly #pauseMs: number;
  readonly #maxKeys: number;
  readonly #allowedAtMs = new Map<string, number>();

  constructor(pauseMs: number, maxKeys = 100) {
    this.#pauseMs = pauseMs;
    this.#maxKeys = maxKeys;
  }

  get size(): number {
    return this.#allowedAtMs.size;
  }

  /** Whether the message `key` may be written now. If so, the same message is refused for the next `pauseMs`. */
  allows(key: string, nowMs: number): boolean {
    const times = this.#allowedAtMs;
    if (nowMs - (times.get(key) ?? Number.NEGATIVE_INFINITY) < this.#pauseMs) return false;
    times.delete(key);
    times.set(key, nowMs);
    if (times.size > this.#maxKeys) times.delete(times.keys().next().value!);
    return true;
  }

  /** Ends the pause of a message, so that it may be written again at once. */
  forget(key: string): void {
    this.#allowedAtMs.delete(key);
  }
}
