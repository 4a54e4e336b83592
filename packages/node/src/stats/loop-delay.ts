/**
 * Measures the event loop's delay, and determines its cause. Measuring wakes the process ten times a second, which
 * takes 0.0004 CPU cores.
 *
 * The cause is known only on Linux, which counts how long the thread ran and how long it waited for a processor.
 */
import { readFileSync } from "node:fs";
import { monitorEventLoopDelay } from "node:perf_hooks";
import type { LateBecause } from "../api/types.js";

const RESOLUTION_MS = 100;
/** The cause of a delay is reported only if the delay is at least this long. */
const LATE_MS = 100;
/**
 * A delay of at least this length stays in the stats for `REPEATED_MS`. Subscribers that lost their connection during
 * the stall thus still see the delay when they reconnect.
 */
const LONG_MS = 1_000;
const REPEATED_MS = 4_000;

export interface LoopFigures {
  readonly p99Ms: number;
  readonly because?: LateBecause;
}

interface ThreadTimes {
  readonly ranMs: number;
  readonly waitedMs: number;
}

export class LoopDelay {
  readonly #histogram = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
  #sinceMs = performance.now();
  #times = threadTimes();
  #long: { readonly figures: LoopFigures; readonly untilMs: number } | undefined;

  constructor() {
    this.#histogram.enable();
  }

  /**
   * Returns the event loop's delay since the last call, or undefined if nothing was measured. A long delay, of a second
   * or more, is also returned by all calls in the next four seconds, unless a newer long delay replaces it.
   */
  take(): LoopFigures | undefined {
    const figures = this.#measure();
    const nowMs = performance.now();
    if (figures !== undefined && figures.p99Ms >= LONG_MS) this.#long = { figures, untilMs: nowMs + REPEATED_MS };
    else if (this.#long !== undefined && nowMs < this.#long.untilMs) return this.#long.figures;
    return figures;
  }

  #measure(): LoopFigures | undefined {
    const histogram = this.#histogram;
    const [nowMs, before, times] = [performance.now(), this.#times, threadTimes()];
    const passedMs = nowMs - this.#sinceMs;
    const { count } = histogram;
    const msOf = (ns: number) => (count === 0 ? 0 : ns / 1e6);
    if (count === 0 && passedMs < 3 * RESOLUTION_MS) return undefined;
    // The histogram records the intervals between the ticks of a timer. It misses the first interval after a reset, and
    // the interval that is still running. Estimate the total length of these two intervals, because a stall may be
    // hidden in them.
    const openMs = passedMs - count * msOf(histogram.mean) - RESOLUTION_MS;
    // A long stall yields only one sample, so the histogram's 99th percentile can miss it. Compute what the percentile
    // would be with one sample for each timer tick that the stall prevented. That value is the stall's length minus 1 %
    // of the measuring period.
    const longestMs = Math.max(msOf(histogram.max), openMs) - passedMs / 100;
    // The histogram records the whole time between two ticks of a timer. Subtract the timer's interval,
    // `RESOLUTION_MS`, to get the delay.
    const p99Ms = Math.max(0, Math.max(msOf(histogram.percentile(99)), longestMs) - RESOLUTION_MS);
    histogram.reset();
    [this.#sinceMs, this.#times] = [nowMs, times];
    if (p99Ms < LATE_MS || before === undefined || times === undefined) return { p99Ms };
    const because = reasonOf(p99Ms, { ranMs: times.ranMs - before.ranMs, waitedMs: times.waitedMs - before.waitedMs });
    return { p99Ms, because };
  }

  stop(): void {
    this.#histogram.disable();
  }
}

export function reasonOf(lateMs: number, { ranMs, waitedMs }: ThreadTimes): LateBecause {
  if (ranMs + waitedMs < lateMs / 2) return "stopped";
  return waitedMs > ranMs ? "no-processor" : "computing";
}

function threadTimes(): ThreadTimes | undefined {
  if (process.platform !== "linux") return undefined;
  try {
    const [ran, waited] = readFileSync("/proc/thread-self/schedstat", "utf8").split(" ").map(Number);
    return { ranMs: ran! / 1e6, waitedMs: waited! / 1e6 };
  } catch {
    // The kernel keeps no scheduler statistics, or the process is not allowed to read them. The event loop's delay is
    // then reported without a cause.
    return undefined;
  }
}
