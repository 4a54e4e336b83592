/** Virtual time for code that awaits promises: a log, a replicator. After each timer, everything that it has set off runs to its end. */

import { EventQueue } from "@meshwork/protocol/testing";
import type { Clock } from "../time/clock.js";

export class VirtualClock implements Clock {
  #nowMs = 0;
  readonly #timers = new EventQueue<{ run: (() => void) | undefined }>();

  readonly nowMs = (): number => this.#nowMs;

  readonly after = (ms: number, run: () => void): (() => void) => {
    const timer: { run: (() => void) | undefined } = { run };
    this.#timers.push(this.#nowMs + Math.max(0, ms), timer);
    return () => {
      timer.run = undefined;
    };
  };

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.after(ms, resolve));
  }

  async run(ms: number): Promise<void> {
    const untilMs = this.#nowMs + ms;
    await settled();
    while (this.#timers.nextMs <= untilMs) {
      const atMs = this.#timers.nextMs;
      const run = this.#timers.pop()?.run;
      if (run === undefined) continue;
      this.#nowMs = atMs;
      run();
      await settled();
    }
    this.#nowMs = untilMs;
  }
}

/** Real immediates come after all promises. */
const settled = () => new Promise<void>((resolve) => setImmediate(resolve));
