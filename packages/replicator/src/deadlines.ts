/**
 * Timers that end a wait. When the topic closes, they all fire at once, so that no wait and no timer outlives it.
 *
 * Owner: a replicator. Bound: one timer for each running wait. A timer is removed when it fires or is cancelled.
 */
import type { Clock } from "@meshwork/log";

export class Deadlines {
  readonly #clock: Clock;
  readonly #running = new Set<() => void>();
  #isOver = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls `end` after `ms`, or earlier if the topic closes. Returns a function that cancels the call. */
  after(ms: number, end: () => void): () => void {
    if (this.#isOver) {
      end();
      return () => {};
    }
    const cancel = () => {
      this.#running.delete(fire);
      cancelTimer();
    };
    const fire = () => {
      cancel();
      end();
    };
    const cancelTimer = this.#clock.after(ms, fire);
    this.#running.add(fire);
    return cancel;
  }

  fireAll(): void {
    this.#isOver = true;
    for (const fire of this.#running) fire();
  }
}
