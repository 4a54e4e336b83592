/**
 * Logs the requests that the hub refuses, at a limited rate. When a limit of the hub is hit for the first time, this
 * class also emits a warning. The operator sees that warning even if logging is off.
 *
 * The hub's `Server` owns this object. Lines are written through a `LimitedLog`, whose memory use is bounded.
 */

import { LimitedLog } from "@meshwork/clients";
import type { HostClock } from "@meshwork/events";
import { type Fault, LimitError, type LimitName } from "../limits.js";

const LINES_A_SECOND = 50;

export class RefusalLog {
  readonly #log: LimitedLog;
  readonly #warn: (line: string) => void;
  readonly #warned = new Set<LimitName>();

  constructor(clock: HostClock, write: (line: string) => void, warn: (line: string) => void) {
    this.#log = new LimitedLog(write, LINES_A_SECOND, clock.nowMs);
    this.#warn = warn;
  }

  get size(): number {
    return this.#log.size;
  }

  /** Logs a refusal. `who` identifies the client, and `about` describes the refused request. */
  add(who: string, fault: Fault, about?: string): void {
    const line = [who, about, typeof fault === "string" ? fault : fault.message].filter(Boolean).join(": ");
    if (fault instanceof LimitError && !this.#warned.has(fault.limit)) {
      this.#warned.add(fault.limit);
      this.#warn(line);
    }
    this.#log.add(line);
  }
}
