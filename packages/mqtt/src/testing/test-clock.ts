/** A host's clock on virtual time, for tests of classes that need no hub. Time passes only while a test awaits `run`. */
import type { HostClock } from "@meshwork/events";
import { VirtualClock } from "@meshwork/log/testing";

/** The wall clock begins at the first moment of 2026. */
const EPOCH_MS = 1_767_225_600_000;

export class TestClock extends VirtualClock implements HostClock {
  /** The number of background timers that have neither fired nor been cancelled. */
  get backgroundTimers(): number {
    return this.#pending.size;
  }

  readonly #pending = new Set<object>();
  readonly wallMs = (): number => Math.floor(EPOCH_MS + this.nowMs());
  readonly machineMs = this.wallMs;
  readonly soon = (run: () => void): void => void this.after(0, run);

  readonly inBackground = (ms: number, run: () => void): (() => void) => {
    const cancel = this.after(ms, () => {
      this.#pending.delete(cancel);
      run();
    });
    this.#pending.add(cancel);
    return () => {
      this.#pending.delete(cancel);
      cancel();
    };
  };
}
