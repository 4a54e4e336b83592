/**
 * The time of a log's newest event, from which retention measures ages. Events with a time in the future do not count.
 * `LogFiles` owns the instance.
 */
import type { LogFile } from "./log-file.js";
import { timesOf } from "./recovery.js";
import type { IndexedLog } from "./seek.js";

/** A smaller step back of the clock does not matter to retention. */
const STEP_MS = 60_000;

type Files = Pick<IndexedLog, "disk" | "indexes"> & { readonly all: readonly LogFile[] };

export class NewestTime {
  readonly #files: Files;
  readonly #now: () => number;
  #ms = 0;

  constructor(files: Files, now: () => number) {
    this.#files = files;
    this.#now = now;
  }

  /** If the clock was set back, the time is 0 until the files have been searched, so that nothing counts as old. */
  get ms(): number {
    if (this.#ms > this.#now() + STEP_MS) void this.search();
    return this.#ms;
  }

  note(timeMs: number, nowMs: number = this.#now()): void {
    if (timeMs <= nowMs) this.#ms = Math.max(this.#ms, timeMs);
  }

  /** Takes the time from the last file that has an event in the past. The promise never rejects. */
  async search(): Promise<void> {
    this.#ms = 0;
    for (const file of this.#files.all.toReversed()) {
      const times = await timesOf(this.#files, file, this.#now()).catch(() => ({ newestMs: 0 }));
      if (times !== undefined) return this.note(times.newestMs);
    }
  }
}
