/**
 * Decides how long events wait for their file. A Parquet file never grows, so a trickle of events that were stored at
 * once would make millions of tiny files. The first files are written quickly, and then the wait doubles with each file.
 */

const FIRST_WAIT_MS = 1_000;
/** The alert M024 is raised when events have waited for five minutes. */
const MAX_WAIT_MS = 240_000;
const QUICK_FILES = 5;
const MAX_DEBT = QUICK_FILES + Math.log2(MAX_WAIT_MS / FIRST_WAIT_MS) + 1;

export class Pace {
  /** Each small file adds 1, and each `MAX_WAIT_MS` takes 1 away. In the long run, that is the rate of small files. */
  #debt = 0;
  #atMs = 0;

  waitMs(nowMs: number): number {
    return Math.min(MAX_WAIT_MS, Math.round(FIRST_WAIT_MS * 2 ** Math.max(0, this.#debtAt(nowMs) - QUICK_FILES)));
  }

  addSmallFile(nowMs: number): void {
    this.#debt = Math.min(MAX_DEBT, this.#debtAt(nowMs) + 1);
    this.#atMs = nowMs;
  }

  #debtAt(nowMs: number): number {
    return Math.max(0, this.#debt - (nowMs - this.#atMs) / MAX_WAIT_MS);
  }
}
