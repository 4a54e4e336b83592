/**
 * A timer whose deadline changes often. `set` gives the new deadline. If a timer is already armed for an earlier time,
 * it stays in the queue. When it fires too early, it arms the next one. A machine that moves its deadline with each
 * input therefore does not add an event each time.
 *
 * Owner: the driver of a machine. It ends when its host stops.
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
