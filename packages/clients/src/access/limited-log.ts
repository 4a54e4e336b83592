/**
 * Logs refused clients at a limited rate. Refused clients usually retry at once and would flood the log, so the same
 * message is logged only once a minute. No message contains a token.
 *
 * Each HTTP server, HTTP service or hub owns its log. The log remembers at most `MAX_REMEMBERED` lines, and writes at most
 * `linesPerSecond` lines a second.
 */
import { RepeatLimit } from "@meshwork/base";
import { withoutTokens } from "./clients-file.js";

const AGAIN_MS = 60_000;
const MAX_REMEMBERED = 2_000;

export class LimitedLog {
  readonly #write: (line: string) => void;
  readonly #linesPerSecond: number;
  readonly #nowMs: () => number;
  readonly #written = new RepeatLimit(AGAIN_MS, MAX_REMEMBERED);
  #second = { sinceMs: Number.NEGATIVE_INFINITY, lines: 0 };
  #leftOut = 0;

  constructor(write: (line: string) => void, linesPerSecond: number, nowMs = () => performance.now()) {
    this.#nowMs = nowMs;
    this.#write = write;
    this.#linesPerSecond = linesPerSecond;
  }

  get size(): number {
    return this.#written.size;
  }

  add(text: string): void {
    const line = withoutTokens(text);
    const nowMs = this.#nowMs();
    if (!this.#written.allows(line, nowMs)) return;
    if (nowMs - this.#second.sinceMs >= 1_000) this.#second = { sinceMs: nowMs, lines: 0 };
    if (++this.#second.lines > this.#linesPerSecond) {
      this.#leftOut++;
      return void this.#written.forget(line);
    }
    this.#write(this.#leftOut === 0 ? line : `${line} (${this.#leftOut} earlier lines are left out)`);
    this.#leftOut = 0;
  }
}
