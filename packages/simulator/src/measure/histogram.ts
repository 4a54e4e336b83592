/**
 * A histogram of durations, with buckets of 10 ms. A worker thread can thus report hundreds of thousands of
 * measurements as a few hundred bucket counts.
 */
const STEP_MS = 10;

export class Histogram {
  readonly #counts = new Map<number, number>();
  /** The number of measurements in which the awaited event never happened. */
  missing = 0;
  count = 0;

  static of(...parts: readonly HistogramData[]): Histogram {
    const all = new Histogram();
    for (const { steps, missing } of parts) {
      for (const [step, count] of steps) all.#add(step, count);
      all.missing += missing;
    }
    return all;
  }

  /** Adds a measured duration. Pass `Infinity` if the awaited event never happened. */
  add(ms: number): void {
    if (ms === Number.POSITIVE_INFINITY) this.missing++;
    else this.#add(Math.ceil(ms / STEP_MS), 1);
  }

  /**
   * Returns the duration that the fraction `share` of all measurements did not exceed. If a measurement waited for
   * something that never happened, it counts as infinitely long.
   */
  quantileMs(share: number): number {
    let left = Math.ceil(share * (this.count + this.missing));
    if (left > this.count) return Number.POSITIVE_INFINITY;
    for (const [step, count] of this.#sorted()) {
      left -= count;
      if (left <= 0) return step * STEP_MS;
    }
    return 0;
  }

  data(): HistogramData {
    return { steps: this.#sorted(), missing: this.missing };
  }

  #add(step: number, count: number): void {
    this.#counts.set(step, (this.#counts.get(step) ?? 0) + count);
    this.count += count;
  }

  #sorted(): (readonly [number, number])[] {
    return [...this.#counts].sort(([a], [b]) => a - b);
  }
}

export interface HistogramData {
  readonly steps: readonly (readonly [number, number])[];
  readonly missing: number;
}
