/**
 * A timer whose deadline changes often. When `set` postpones the deadline, the underlying timer is not cancelled. That
 * timer fires at the old time, and is then re-armed for the new deadline. A state machine can thus postpone its
 * deadline on every input without adding an entry to the event queue each time.
 *
 * The driver of a state machine owns the timer. The timer ends when its host stops.
 */
import type { Host, HostTimer } from "./host.js";

/** The shortest delay, like that of a real timer. */
const MIN_DELAY_MS = 1;

export class MovingTimer {
  readonly #host: Host;
  readonly #work: () => void;
  #dueAtMs = Number.POSITIVE_INFINITY;
  #armedForMs = Number.POSITIVE_INFINITY;
  #timer: HostTimer | undefined;

  constructor(host: Host, work: () => void) {
    this.#host = host;
    this.#work = work;
  }

  /** Sets the time at which the timer fires, by the clock of the simulated host. Infinity means never. */
  set(dueAtMs: number): void {
    this.#dueAtMs = dueAtMs;
    if (dueAtMs >= this.#armedForMs) return;
    this.#timer?.cancel();
    this.#armedForMs = dueAtMs;
    this.#timer = this.#host.timer(Math.max(MIN_DELAY_MS, dueAtMs - this.#host.now()), this.#fire);
  }

  readonly #fire = (): void => {
    this.#armedForMs = Number.POSITIVE_INFINITY;
    if (this.#host.now() < this.#dueAtMs) this.set(this.#dueAtMs);
    else this.#work();
  };
}
