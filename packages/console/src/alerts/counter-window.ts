/**
 * Measures how much a counter grew within a time window. If the counter decreases, its process has restarted, so the
 * earlier samples are discarded. A sample is ignored if it follows the previous sample by less than a sixth of the
 * window, so the window holds at most seven samples. `FactsCollector` owns one window per node and counter.
 */
export class CounterWindow {
  readonly #windowMs: number;
  #samples: { readonly atMs: number; readonly value: number }[] = [];

  constructor(windowMs: number) {
    this.#windowMs = windowMs;
  }

  add(atMs: number, value: number): void {
    const last = this.#samples.at(-1);
    if (last !== undefined && value < last.value) this.#samples = [];
    else if (last !== undefined && atMs - last.atMs < this.#windowMs / 6) return;
    this.#samples.push({ atMs, value });
    // Keep one sample at or before the start of the window, because growth is measured from it.
    while (this.#samples.length > 2 && this.#samples[1]!.atMs <= atMs - this.#windowMs) this.#samples.shift();
  }

  /**
   * Returns how much the counter has grown between its oldest and newest stored samples. Returns undefined until there
   * are two samples.
   */
  grown(): { readonly by: number; readonly overMs: number; readonly atMs: number } | undefined {
    const [first, last] = [this.#samples[0], this.#samples.at(-1)];
    if (first === undefined || last === undefined || first === last) return undefined;
    return { by: last.value - first.value, overMs: last.atMs - first.atMs, atMs: last.atMs };
  }
}
