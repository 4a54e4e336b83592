/**
 * Publishes the node's addresses with one discovery method. It publishes them again when they change, before they
 * expire, and after a failure.
 *
 * `NodeDiscovery` owns this object and ends it with `stop`. The object runs one publication at a time, and has one
 * timer.
 */
import { backOffMs } from "@meshwork/base";
import { textOf } from "@meshwork/events/values";
import type { Discovery, Reach } from "./discovery.js";

const FIRST_RETRY_MS = 2_000;
const MAX_RETRY_MS = 300_000;

export class Publisher {
  readonly #discovery: Discovery;
  readonly #onOutcome: (why: string | undefined) => void;
  #wanted: Reach | undefined;
  #isPublishing = false;
  #failures = 0;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  /** After each attempt, `onOutcome` gets the reason of the failure, or undefined. */
  constructor(discovery: Discovery, onOutcome: (why: string | undefined) => void) {
    this.#discovery = discovery;
    this.#onOutcome = onOutcome;
  }

  /**
   * Publishes this node's addresses to the discovery service in the background, unless they are the same as in the
   * previous call.
   */
  publish(reach: Reach): void {
    if (JSON.stringify(reach) === JSON.stringify(this.#wanted)) return;
    this.#wanted = reach;
    this.#failures = 0;
    void this.#run();
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  async #run(): Promise<void> {
    clearTimeout(this.#timer);
    const reach = this.#wanted;
    if (this.#isPublishing || this.#isStopped || reach === undefined) return;
    this.#isPublishing = true;
    let nextMs = this.#discovery.republishMs;
    try {
      await this.#discovery.publish(reach);
      this.#onOutcome(undefined);
      this.#failures = 0;
    } catch (error) {
      nextMs = backOffMs(FIRST_RETRY_MS, MAX_RETRY_MS, this.#failures++);
      if (!this.#isStopped) this.#onOutcome(textOf(error));
    }
    this.#isPublishing = false;
    if (this.#isStopped) return;
    if (this.#wanted !== reach) void this.#run();
    else if (nextMs !== undefined) this.#timer = setTimeout(() => void this.#run(), nextMs).unref();
  }
}
