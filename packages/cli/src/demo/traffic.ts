/**
 * Generates demo traffic by cycling through a list of operations, such as sending a request. One operation runs every
 * few seconds, and operations never overlap. A failure is counted, and the next operation follows as usual.
 *
 * Each operation should start a new trace, so operations are scheduled outside the async context of the code that calls
 * `start()`. Otherwise the span of the request `demo.start`, which turns the traffic on, would be the parent of all
 * later operations.
 *
 * The function `behave` (index.ts) owns the `Traffic` object. The traffic ends when the node closes or `stop()` is
 * called, which also cancels the current operation.
 */
import { AsyncResource } from "node:async_hooks";

/** Runs one operation until it is done or `signal` aborts. Resolves with false if there is no node to send a request to. */
export type Operation = (signal: AbortSignal) => Promise<boolean>;

/**
 * The mean pause between two operations. Actual pauses last 2 to 4 s. The demo's 18 nodes then send about three
 * requests a second, which is visible in the console but causes no real load.
 */
export const TRAFFIC_INTERVAL_MS = 3_000;

export class Traffic {
  readonly #operations: readonly Operation[];
  readonly #intervalMs: number;
  readonly #random: () => number;
  readonly #detached: (work: () => void) => void;
  #abort: AbortController | undefined;
  #timer: NodeJS.Timeout | undefined;
  #turn = 0;
  #done = 0;
  #failed = 0;

  /** `intervalMs` is the mean pause between two operations. Each pause is random, from 2/3 to 4/3 of the mean. */
  constructor(operations: readonly Operation[], intervalMs: number, random = Math.random) {
    this.#operations = operations;
    this.#intervalMs = intervalMs;
    this.#random = random;
    this.#detached = AsyncResource.bind((work: () => void) => work());
  }

  /** True between `start` and `stop`, even if the list of operations to run is empty. */
  get running(): boolean {
    return this.#abort !== undefined;
  }

  /** How many operations have succeeded and failed. */
  get counts(): { readonly done: number; readonly failed: number } {
    return { done: this.#done, failed: this.#failed };
  }

  start(): void {
    if (this.#abort !== undefined) return;
    const abort = new AbortController();
    this.#abort = abort;
    if (this.#operations.length === 0) return;
    // The first operation comes early, so that a new cluster shows traffic at once.
    this.#detached(() => this.#arm(abort.signal, this.#intervalMs * (0.1 + 0.3 * this.#random())));
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#abort?.abort();
    this.#abort = undefined;
  }

  #arm(signal: AbortSignal, delayMs: number): void {
    this.#timer = setTimeout(() => void this.#tick(signal), delayMs);
    this.#timer.unref();
  }

  async #tick(signal: AbortSignal): Promise<void> {
    // Skip operations that have no node to send to, so that they do not delay the remaining operations.
    for (let tried = 0; tried < this.#operations.length && !signal.aborted; tried++) {
      const operation = this.#operations[this.#turn++ % this.#operations.length];
      try {
        if (await operation?.(signal)) {
          this.#done += 1;
          break;
        }
      } catch {
        if (!signal.aborted) this.#failed += 1;
        break;
      }
    }
    if (signal.aborted) return;
    this.#arm(signal, this.#intervalMs * (2 / 3 + (2 / 3) * this.#random()));
  }
}
