/** Ends a read that makes no progress for `timeoutMs`. Each wait of a read for its keepers owns one instance. */
import type { Clock } from "@meshwork/log";

export class IdleTimeout {
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  readonly #signal: AbortSignal;
  #progress = 0;
  #sinceMs: number;

  constructor(clock: Clock, timeoutMs: number, signal: AbortSignal) {
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
    this.#signal = signal;
    this.#sinceMs = this.#nowMs;
  }

  get #nowMs(): number {
    return this.#clock.nowMs();
  }

  get silentMs(): number {
    return this.#nowMs - this.#sinceMs;
  }

  /**
   * Whether the read has made no progress for the whole timeout. `progress` is any number that changes whenever the
   * read advances.
   */
  isOver(progress: number): boolean {
    if (progress !== this.#progress) this.#sinceMs = this.#nowMs;
    this.#progress = progress;
    return this.silentMs >= this.#timeoutMs;
  }

  /**
   * Returns a signal that aborts when the read's idle timeout expires, or when the program's signal aborts. The time
   * that the program spends processing events must not count towards the timeout. The caller therefore stops the timer
   * with `stop`, and restarts it with `renew`.
   */
  limit(): { readonly signal: AbortSignal; stop(): void; renew(): void } {
    const { after } = this.#clock;
    const end = new AbortController();
    const abort = () => {
      // Cancel the timer here instead of leaving that to the caller, which may be stuck waiting for a connection.
      cancel();
      end.abort();
    };
    this.#signal.addEventListener("abort", abort);
    let cancel = after(Math.max(0, this.#timeoutMs - this.silentMs), abort);
    const stop = () => {
      cancel();
      this.#signal.removeEventListener("abort", abort);
    };
    const renew = () => {
      stop();
      this.#signal.addEventListener("abort", abort);
      if (this.#signal.aborted) abort();
      cancel = after(this.#timeoutMs, abort);
    };
    return { signal: end.signal, stop, renew };
  }
}
