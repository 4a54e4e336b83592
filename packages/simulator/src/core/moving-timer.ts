/**
 * A timer whose deadline changes often. `set` changes the deadline. If an underlying timer is already armed for an
 * earlier time, it is not cancelled. Instead it fires early and then re-arms itself. A state machine can thus postpone
 * its deadline on every input without adding an entry to the event queue each time.
 *
 * Owner: the driver of a state machine. The timer ends when its host stops.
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

  /** Sets the deadline, in the host's own time. Infinity means never. */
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
