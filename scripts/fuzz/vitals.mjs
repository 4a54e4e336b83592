/**
 * Checks that a process does not leak memory or handles during fuzzing. Open handles and resident memory come from
 * /proc, and the process reports its own heap.
 *
 * We skip the first fifth of the samples, because a process first fills its buffers and caches. Then we compare the
 * first and the second half of the remaining samples. For the heap we compare the lowest value of each half, because V8
 * can postpone garbage collection when memory is plentiful. (After 48,000 requests, one console had 365 MB of resident
 * memory, but held only 47 MB after a collection.)
 */
import { existsSync, readdirSync } from "node:fs";
import { memory } from "../../bench/lib/proc.mjs";
import { percentile } from "../../bench/lib/stats.mjs";
import { sleep } from "../../tests/kit/wait.mjs";

const SAMPLE_MS = 1_000;
const MIN_SAMPLES = 10;
const MB = 1_048_576;

/**
 * How much the heap may grow during a fuzzing run. Stores with a size limit, such as the console's trace store, are
 * allowed to fill up, so their growth does not count. Each byte in such a store takes 1.7 bytes of heap. The check
 * therefore subtracts two bytes from the heap's growth for each byte by which the stores have grown.
 */
export const MAX_HEAP_GROWTH_BYTES = 32 * MB;
/** The allowed growth of resident memory, which includes uncollected garbage. */
export const MAX_RSS_GROWTH_BYTES = 256 * MB;
export const MAX_HANDLE_GROWTH = 32;

export class VitalSigns {
  #pid;
  #read;
  #samples = [];
  #timer;

  /**
   * `read` returns the process's `heapBytes`. If the process has stores with a size limit, such as the console's trace
   * store, `read` also returns their size as `storedBytes`.
   */
  constructor(pid, read) {
    this.#pid = pid;
    this.#read = read;
  }

  start() {
    this.#timer = setInterval(() => void this.#sample(), SAMPLE_MS);
  }

  async #sample() {
    try {
      const figures = { storedBytes: 0, ...(await this.#read()) };
      const handles = readdirSync(`/proc/${this.#pid}/fd`).length;
      this.#samples.push({ ...figures, handles, rssBytes: memory(this.#pid).rssMB * MB });
    } catch {
      // Skip this sample, because the process has ended. Other checks report the exit as a failure.
    }
  }

  /** Stops sampling and reports the result. Reports nothing if `start` was never called. */
  async judge(report) {
    if (this.#timer === undefined) return;
    clearInterval(this.#timer);
    if (!existsSync("/proc/self/statm")) return report.skip("no growth", "this system has no /proc");
    for (let more = MIN_SAMPLES - this.#samples.length; more > 0; more--) {
      await sleep(SAMPLE_MS);
      await this.#sample();
    }
    const { complaints, growth } = judgeGrowth(this.#samples);
    if (complaints.length === 0) report.pass("no growth", growth);
    else report.fail("no growth", complaints.join("; "), growth);
  }
}

/**
 * Checks from the samples whether a process's memory or open handles have grown too much. In the result, `complaints`
 * is empty if they have not.
 */
export function judgeGrowth(samples) {
  const settled = samples.slice(Math.ceil(samples.length / 5));
  if (settled.length < 4) return { complaints: [`too few samples (${samples.length})`], growth: undefined };
  const half = Math.floor(settled.length / 2);
  const halves = [settled.slice(0, half), settled.slice(half)];
  const [before, after] = halves.map((part) => part.reduce((low, one) => (one.heapBytes < low.heapBytes ? one : low)));
  const grown = (key) => {
    const [was, is] = halves.map((part) =>
      percentile(
        part.map((sample) => sample[key]),
        0.5,
      ),
    );
    return is - was;
  };
  const growth = {
    heldBytes: after.heapBytes - before.heapBytes,
    storedBytes: after.storedBytes - before.storedBytes,
    rssBytes: grown("rssBytes"),
    handles: grown("handles"),
  };
  const unaccounted = growth.heldBytes - 2 * Math.max(0, growth.storedBytes);
  const complaints = [
    ["heap (bytes)", unaccounted, MAX_HEAP_GROWTH_BYTES],
    ["resident memory (bytes)", growth.rssBytes, MAX_RSS_GROWTH_BYTES],
    ["open handles", growth.handles, MAX_HANDLE_GROWTH],
  ].flatMap(([what, by, bound]) => (by > bound ? [`${what} grew by ${by}; the limit is ${bound}`] : []));
  return { complaints, growth };
}
