/**
 * A real-time clock that skips stalls. If the machine suspends the process, this clock advances by only 25 ms. Time
 * limits in the tested code therefore still work, but do not expire just because the machine is busy.
 */
import type { Clock, TimerHandle } from "../clock.js";

const TICK_MS = 5;
const MAX_STEP_MS = 25;

interface Timer {
  readonly atMs: number;
  readonly callback: () => void;
}

export class SteadyClock implements Clock {
  #nowMs = 0;
  #readAtMs = performance.now();
  #ticker: NodeJS.Timeout | undefined;
  readonly #timers = new Set<Timer>();

  now(): number {
    const systemMs = performance.now();
    this.#nowMs += Math.min(systemMs - this.#readAtMs, MAX_STEP_MS);
    this.#readAtMs = systemMs;
    return this.#nowMs;
  }

  setTimer(callback: () => void, afterMs: number): TimerHandle {
    const timer: Timer = { atMs: this.now() + Math.max(0, afterMs), callback };
    this.#timers.add(timer);
    this.#ticker ??= setInterval(() => this.#fireDue(), TICK_MS);
    return timer;
  }

  clearTimer(handle: TimerHandle): void {
    this.#timers.delete(handle as Timer);
    if (this.#timers.size > 0) return;
    clearInterval(this.#ticker);
    this.#ticker = undefined;
  }

  #fireDue(): void {
    const nowMs = this.now();
    const due = [...this.#timers].filter(({ atMs }) => atMs <= nowMs).sort((one, other) => one.atMs - other.atMs);
    for (const timer of due) {
      if (!this.#timers.has(timer)) continue;
      this.clearTimer(timer);
      timer.callback();
    }
  }
}
