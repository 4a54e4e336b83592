/**
 * Warns the operator when publishing devices are blocked because no other hub confirms their messages
 * (`--mqtt-copies`).
 *
 * `Broker` owns this object and calls `close`.
 */
import { every } from "@meshwork/base";
import type { HostClock } from "@meshwork/events";
import type { HubProblems } from "../hub-problems.js";

const PATIENCE_MS = 10_000;

export class CopyWatch {
  readonly #clock: HostClock;
  readonly #problems: HubProblems;
  #waiting = 0;
  #hasProgress = false;
  #stopLooking: (() => void) | undefined;

  constructor(clock: HostClock, problems: HubProblems) {
    this.#clock = clock;
    this.#problems = problems;
  }

  /** Call this when this hub has stored a message and begins to wait for other hubs to confirm it. */
  begin(): void {
    this.#waiting++;
    this.#stopLooking ??= every(this.#clock, PATIENCE_MS, () => this.#look());
  }

  /** Call this when other hubs have confirmed a message, or when the wait for them is abandoned. */
  end(isCopied: boolean): void {
    this.#waiting--;
    if (!isCopied) return;
    this.#hasProgress = true;
    this.#problems.clear("mqtt-copies-missing", "");
  }

  #look(): void {
    if (this.#waiting === 0) {
      this.#problems.clear("mqtt-copies-missing", "");
      this.close();
    } else if (!this.#hasProgress) {
      const messages = this.#waiting === 1 ? "1 message waits" : `${this.#waiting} messages wait`;
      this.#problems.raise(
        "mqtt-copies-missing",
        "",
        `${messages} for a copy, so devices get no answer: no other hub confirms messages (--mqtt-copies)`,
      );
    }
    this.#hasProgress = false;
  }

  close(): void {
    this.#stopLooking?.();
    this.#stopLooking = undefined;
  }
}
