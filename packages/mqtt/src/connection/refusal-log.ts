/**
 * Writes a line for each refusal. A device that is refused tries again at once, so the same line appears only once a
 * minute. The first refusal by each limit also causes a warning, which the operator sees without a log.
 *
 * Owner: the server. Bounds: `MAX_REMEMBERED` lines, and `LINES_A_SECOND`.
 */
import { setNewest } from "@meshwork/protocol";
import { type Fault, LimitError, type LimitName } from "../limits.js";

const AGAIN_MS = 60_000;
const MAX_REMEMBERED = 2_000;
const LINES_A_SECOND = 50;

export class RefusalLog {
  readonly #write: (line: string) => void;
  readonly #warn: (line: string) => void;
  /** Holds when each line was last written. */
  readonly #written = new Map<string, number>();
  readonly #warned = new Set<LimitName>();
  #second = { sinceMs: Number.NEGATIVE_INFINITY, lines: 0 };
  #leftOut = 0;

  constructor(write: (line: string) => void, warn: (line: string) => void) {
    this.#write = write;
    this.#warn = warn;
  }

  get size(): number {
    return this.#written.size;
  }

  /** `who` names the client, and `about` what it has asked for. */
  add(who: string, fault: Fault, about?: string): void {
    const line = [who, about, typeof fault === "string" ? fault : fault.message].filter(Boolean).join(": ");
    const nowMs = performance.now();
    if (fault instanceof LimitError && !this.#warned.has(fault.limit)) {
      this.#warned.add(fault.limit);
      this.#warn(line);
    }
    if (nowMs - (this.#written.get(line) ?? Number.NEGATIVE_INFINITY) < AGAIN_MS) return;
    if (nowMs - this.#second.sinceMs >= 1_000) this.#second = { sinceMs: nowMs, lines: 0 };
    if (++this.#second.lines > LINES_A_SECOND) return void this.#leftOut++;
    setNewest(this.#written, line, nowMs, MAX_REMEMBERED);
    this.#write(this.#leftOut === 0 ? line : `${line} (${this.#leftOut} earlier lines are left out)`);
    this.#leftOut = 0;
  }
}
