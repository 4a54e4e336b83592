/**
 * A simulated process that runs on virtual time. Its timers are delayed while the process is frozen, and never fire
 * after the process has ended.
 */
import type { Life, VirtualClock } from "@meshwork/log/testing";
import type { Random } from "@meshwork/protocol/testing";
import type { HostClock } from "../host.js";

export interface ProcessOptions {
  readonly clock: VirtualClock;
  readonly random: Random;
  readonly wallMs: () => number;
  /** Default: `wallMs`. */
  readonly machineMs?: () => number;
  /** Called when a timer throws. A real process would end with this error. */
  readonly onUncaught: (error: unknown) => void;
  readonly crash: () => void;
}

export class VirtualProcess implements Life {
  isAlive = true;
  /** The numbers of pending timers and open files. They reveal leaks after `close`. */
  timers = 0;
  openFiles = 0;
  readonly crash: () => void;
  /** The clock of the code under test. */
  readonly clock: HostClock;
  readonly #options: ProcessOptions;
  #frozenUntilMs = 0;

  constructor(options: ProcessOptions) {
    const { clock, wallMs, machineMs = wallMs, crash } = options;
    const after: HostClock["after"] = (ms, run) => {
      let isPending = true;
      const end = () => {
        if (isPending) this.timers--;
        isPending = false;
      };
      this.timers++;
      const cancel = this.after(ms, () => {
        end();
        run();
      });
      return () => {
        end();
        cancel();
      };
    };
    this.#options = options;
    this.crash = crash;
    this.clock = {
      nowMs: clock.nowMs,
      wallMs,
      machineMs,
      after,
      inBackground: after,
      soon: (run) => void this.after(0, run),
    };
  }

  readonly writeMs = (): number => this.#options.random.intBetween(1, 5);

  /**
   * Sets a timer for the test program or the simulated network. Such a timer is not included in the leak counter
   * `timers`.
   */
  after(ms: number, run: () => void): () => void {
    const { clock, onUncaught } = this.#options;
    const fire = () => {
      if (!this.isAlive) return;
      if (this.isFrozen) cancel = clock.after(this.#frozenUntilMs - clock.nowMs(), fire);
      else
        try {
          run();
        } catch (error) {
          onUncaught(error);
        }
    };
    let cancel = clock.after(ms, fire);
    return () => cancel();
  }

  /** Never resolves if the process ends first. */
  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.after(ms, resolve));
  }

  get isFrozen(): boolean {
    return this.#options.clock.nowMs() < this.#frozenUntilMs;
  }

  freeze(ms: number): void {
    this.#frozenUntilMs = Math.max(this.#frozenUntilMs, this.#options.clock.nowMs() + ms);
  }

  readonly whileFrozen = (): Promise<void> | undefined => (this.isFrozen ? this.sleep(0) : undefined);
}
