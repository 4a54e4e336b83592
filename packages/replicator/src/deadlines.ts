/**
 * Manages the timeouts of a replicator's waits. When the topic closes, all timeouts fire at once, so that no wait or
 * timer outlives the topic.
 *
 * Each replicator owns one instance, which holds one timer per running wait. A timer is removed when it fires or is
 * cancelled.
 */
import { LazySet } from "@meshwork/base";
import type { Clock } from "@meshwork/log";

export class Deadlines {
  readonly #clock: Clock;
  readonly #running = new LazySet<() => void>();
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
