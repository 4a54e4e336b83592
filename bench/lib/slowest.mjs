/**
 * Records the slowest time of each measurement over all rounds, and compares that time with the measurement's limit.
 */
import { nowMs } from "../../tests/kit/node-hosts.mjs";
import { round } from "./stats.mjs";

export class Slowest {
  #limits;
  #timesMs = {};

  /** `limits` maps the name of each figure to its description and its limit in milliseconds. */
  constructor(limits) {
    this.#limits = limits;
  }

  note(name, ms) {
    this.#timesMs[name] = Math.max(this.#timesMs[name] ?? 0, ms);
  }

  /** Returns the figures and checks for a benchmark's result. Figures that were not measured are left out. */
  result() {
    const measured = Object.entries(this.#limits).filter(([name]) => name in this.#timesMs);
    return {
      figures: Object.fromEntries(measured.map(([name]) => [name, round(this.#timesMs[name], 0)])),
      checks: measured.map(([name, [what, limitMs]]) => ({
        id: `${what} ≤ ${limitMs.toLocaleString("en")} ms`,
        ok: this.#timesMs[name] <= limitMs,
      })),
    };
  }
}

export async function elapsed(work) {
  const startMs = nowMs();
  await work();
  return nowMs() - startMs;
}
