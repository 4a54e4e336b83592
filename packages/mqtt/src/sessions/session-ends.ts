/**
 * Measures with the monotonic clock how long ago the connections of stored sessions have ended. A step of the wall
 * clock therefore neither shortens nor lengthens a session.
 *
 * `SessionStore` owns the instance. It has one entry for each stored session that has ended in this process.
 */
import type { HostClock } from "@meshwork/events";

/** A smaller step of the clock is not worth writing the sessions again. */
const STEP_MS = 60_000;

export class SessionEnds {
  readonly #clock: HostClock;
  readonly #ends = new Map<string, { readonly atMs: number; readonly lifeMs: number }>();
  /** The Unix time minus the monotonic time, when `hasStepped` last returned true. */
  #offsetMs = Number.NEGATIVE_INFINITY;

  constructor(clock: HostClock) {
    this.#clock = clock;
  }

  /** Notes that a session has ended `agoMs` ago, and expires `lifeMs` after that. */
  set(key: string, agoMs: number, lifeMs: number): void {
    this.#ends.set(key, { atMs: this.#clock.nowMs() - agoMs, lifeMs });
  }

  delete(key: string): void {
    this.#ends.delete(key);
  }

  agoMs(key: string): number | undefined {
    const end = this.#ends.get(key);
    return end && this.#clock.nowMs() - end.atMs;
  }

  leftMs(key: string): number | undefined {
    const end = this.#ends.get(key);
    return end && end.atMs + end.lifeMs - this.#clock.nowMs();
  }

  /** Returns true at the first call, and once after each step of the Unix time `nowMs`. */
  hasStepped(nowMs: number): boolean {
    const offsetMs = nowMs - this.#clock.nowMs();
    if (Math.abs(offsetMs - this.#offsetMs) <= STEP_MS) return false;
    this.#offsetMs = offsetMs;
    return true;
  }

  /** Returns a better time for a stored end, if there is one. An earlier process's end cannot lie in the future. */
  corrected(key: string, endedAtMs: number, nowMs: number): number | undefined {
    const agoMs = this.agoMs(key) ?? Math.max(0, nowMs - endedAtMs);
    return Math.abs(nowMs - agoMs - endedAtMs) > STEP_MS ? Math.max(0, Math.round(nowMs - agoMs)) : undefined;
  }
}
