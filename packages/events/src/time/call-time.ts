/** Remembers when a program made a call, in a way that survives a step of the clock. */
import type { HostClock } from "../host.js";
import { isPlausible } from "./mesh-clock.js";

type Clocks = Pick<HostClock, "nowMs" | "wallMs">;

export class CallTime {
  readonly #clock: Clocks;
  readonly #atMs: number;
  readonly #wallMs: number;

  constructor(clock: Clocks) {
    this.#clock = clock;
    this.#atMs = clock.nowMs();
    this.#wallMs = clock.wallMs();
  }

  get agoMs(): number {
    return this.#clock.nowMs() - this.#atMs;
  }

  /**
   * The Unix time of the call. After a step, either the old or the new time may be the true one. The earlier time
   * counts, so that a read since the call skips no later event. The time of an unset clock does not count.
   */
  get wallMs(): number {
    const wallMs = this.#clock.wallMs() - Math.floor(this.agoMs);
    const times = [this.#wallMs, wallMs].filter(isPlausible);
    return times.length === 0 ? this.#wallMs : Math.min(...times);
  }
}
