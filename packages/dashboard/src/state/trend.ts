/**
 * Tracks how a size, such as that of a collection, has changed since it was first seen. A `Trend` keeps at most
 * `MAX_SAMPLES` samples. At that limit, it drops every second sample and doubles the sampling interval, so the samples
 * always cover the whole time.
 */
const MAX_SAMPLES = 32;
const FIRST_SPACING_MS = 1_000;

/**
 * The thresholds for a suspected leak. A size must have been growing for a minute, and must hardly ever have decreased.
 * It must also have grown by at least 50 % and by at least 10 units.
 */
const LEAK = { spanMs: 60_000, factor: 1.5, by: 10, rising: 0.6, fallen: 0.1 } as const;

/**
 * How a tracked size, such as that of a collection, has changed. `leak` means that it grows steadily and strongly (see
 * `LEAK`). `grows` means that it is merely larger than at first.
 */
export type TrendKind = "leak" | "grows" | "shrinks" | "steady";

interface Sample {
  readonly atMs: number;
  readonly value: number;
}

export class Trend {
  #samples: Sample[];
  #spacingMs = FIRST_SPACING_MS;
  #last: Sample;
  /** The sum of all decreases of the tracked size. Values that were not kept as samples count too. */
  #fallen = 0;
  readonly first: Sample;

  constructor(atMs: number, value: number) {
    this.first = { atMs, value };
    this.#last = this.first;
    this.#samples = [this.first];
  }

  get value(): number {
    return this.#last.value;
  }

  get change(): number {
    return this.#last.value - this.first.value;
  }

  /** Returns the samples, oldest first. The newest value is always included. */
  get samples(): readonly Sample[] {
    return this.#samples.at(-1) === this.#last ? this.#samples : [...this.#samples, this.#last];
  }

  add(atMs: number, value: number): void {
    this.#fallen += Math.max(0, this.#last.value - value);
    this.#last = { atMs, value };
    if (atMs - this.#samples.at(-1)!.atMs < this.#spacingMs) return;
    this.#samples.push(this.#last);
    if (this.#samples.length <= MAX_SAMPLES) return;
    this.#samples = this.#samples.filter((_, index) => index % 2 === 0);
    this.#spacingMs *= 2;
  }

  trendKind(): TrendKind {
    const { change, samples } = this;
    if (change === 0) return "steady";
    if (change < 0) return "shrinks";
    const steps = samples.slice(1).map(({ value }, index) => value - samples[index]!.value);
    const spanMs = this.#last.atMs - this.first.atMs;
    const rising = steps.filter((step) => step > 0).length / Math.max(1, steps.length);
    const much = change >= LEAK.by && this.#last.value >= this.first.value * LEAK.factor;
    return much && this.#fallen <= change * LEAK.fallen && rising >= LEAK.rising && spanMs >= LEAK.spanMs
      ? "leak"
      : "grows";
  }
}
