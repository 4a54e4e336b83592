/**
 * Samples this process's CPU and memory use from Node.js's own counters. One sample takes 11 µs. The node samples every
 * 10 s to compute its load class, which says how busy it is. It also samples whenever it sends its statistics to a
 * subscriber. If several nodes share a process, the figures cover the whole process and say nothing about a single
 * node.
 */
import { orLastKnown } from "../values/last-known.js";

const MIN_WINDOW_MS = 1_000;

export interface ProcessLoad {
  /**
   * The number of CPU cores that the process uses, averaged over at least the last second. Right after sampling has
   * started, the average covers a shorter time.
   */
  readonly cpuUsedCores: number;
  readonly rssBytes: number;
}

export class LoadSampler {
  readonly #rssBytes = orLastKnown(() => process.memoryUsage.rss());
  #previous: { atMs: number; cpuMicros: number };
  #current: { atMs: number; cpuMicros: number };

  constructor() {
    this.#current = this.#read();
    this.#previous = this.#current;
    this.#rssBytes();
  }

  sample(): ProcessLoad {
    const reading = this.#read();
    if (reading.atMs - this.#current.atMs >= MIN_WINDOW_MS) {
      this.#previous = this.#current;
      this.#current = reading;
    }
    const elapsedMs = reading.atMs - this.#previous.atMs;
    const cpuUsedCores = elapsedMs <= 0 ? 0 : (reading.cpuMicros - this.#previous.cpuMicros) / 1_000 / elapsedMs;
    return { cpuUsedCores, rssBytes: this.#rssBytes() };
  }

  #read(): { atMs: number; cpuMicros: number } {
    const { user, system } = process.cpuUsage();
    return { atMs: performance.now(), cpuMicros: user + system };
  }
}
