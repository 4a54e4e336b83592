/**
 * Computes frames per minute from a counter of frames. The rate normally covers the last 60 s, or the node's uptime if
 * that is shorter. The counter is sampled only when somebody reads the node's statistics, and at most 13 samples are
 * kept. If the last sample is more than a minute old, the rate covers the whole time since that sample.
 */
export class RateWindow {
  readonly #windowMs: number;
  #samples: { atMs: number; total: number }[];

  constructor(startMs: number, windowMs = 60_000) {
    this.#windowMs = windowMs;
    this.#samples = [{ atMs: startMs, total: 0 }];
  }

  /** Samples the running total, and returns how much it grows per minute. */
  sample(nowMs: number, total: number): number {
    const last = this.#samples.at(-1);
    if (last === undefined || nowMs - last.atMs >= 5_000) this.#samples.push({ atMs: nowMs, total });
    while (this.#samples.length > 1 && nowMs - (this.#samples[1]?.atMs ?? nowMs) >= this.#windowMs)
      this.#samples.shift();
    const oldest = this.#samples[0];
    if (oldest === undefined) return 0;
    const elapsedMs = nowMs - oldest.atMs;
    return elapsedMs <= 0 ? 0 : ((total - oldest.total) / elapsedMs) * 60_000;
  }
}
