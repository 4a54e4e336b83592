/**
 * Records the resource usage of the cluster's processes during a soak test. The sampler reads /proc every 5 s, asks
 * each process for its own metrics every 10 s, and forces a garbage collection every 20 s. For a process that runs
 * throughout the test, each metric is stored as a time series of per-minute minima. Other processes count only towards
 * the cluster's totals.
 *
 * The sampler keeps one entry per running process. The time series are saved with the test's progress in `state.json`.
 * A test that is resumed from that file gets a new sampler.
 */
import type { ProcessFigures } from "../cluster/process-figures.js";
import { type ProcFigures, readProc } from "./proc.js";
import type { Consumer, SeriesState, SoakState } from "./state.js";

export interface SampledProcess {
  /** Identifies the process, such as `node 4`, `console` or `launcher`. */
  readonly key: string;
  readonly label: string;
  readonly kind: SeriesState["kind"];
  readonly pid: number;
  figures(collect: boolean): Promise<ProcessFigures>;
  readonly steady: boolean;
}

/** The parts of a soak that the sampler reads. */
export interface SampledSoak {
  readonly signal: AbortSignal;
  processes(): readonly SampledProcess[];
  consoleSizes(): Promise<Readonly<Record<string, number>>>;
}

export const SAMPLE_MS = 5_000;
const PROBES_EVERY = 2;
const COLLECT_EVERY = 4;

interface Last {
  readonly proc: ProcFigures;
  readonly atMs: number;
}

export class Sampler {
  readonly #state: SoakState;
  readonly #soak: SampledSoak;
  readonly #minuteSums = { minute: -1, samples: 0, cpuCores: 0, nodeCpuCores: 0 };
  readonly #part: number;
  readonly #partFromMs: number;
  #last = new Map<number, Last>();
  #ticks = 0;
  #newest: (Consumer & { readonly key: string })[] = [];

  constructor(state: SoakState, soak: SampledSoak) {
    this.#state = state;
    this.#soak = soak;
    this.#part = state.parts.length - 1;
    this.#partFromMs = state.parts.at(-1)?.fromMs ?? 0;
  }

  /**
   * Takes one sample of each process. `elapsedMs` is how long the soak test has been running its schedule of faults.
   */
  async sample(elapsedMs: number): Promise<void> {
    const tick = this.#ticks++;
    const processes = this.#soak.processes();
    this.#sampleProc(processes, elapsedMs);
    if (tick % PROBES_EVERY !== 0) return;
    const collect = tick % COLLECT_EVERY === 0;
    const minute = this.#minuteOfPart(elapsedMs);
    await Promise.all(processes.map((process) => this.#sampleMonitor(process, minute, collect)));
    const consoleProcess = processes.find(({ kind }) => kind === "console");
    if (consoleProcess === undefined) return;
    // Skip this sample if the console is too busy to answer in time. Another sample follows soon.
    const sizes = await this.#soak.consoleSizes().catch(() => ({}));
    for (const [name, size] of Object.entries(sizes)) this.#add(consoleProcess, `size.${name}`, minute, size);
  }

  /** Processes by CPU usage, highest first. */
  consumers(): Consumer[] {
    return this.#newest
      .toSorted((a, b) => b.cpuCores - a.cpuCores)
      .map(({ name, links, cpuCores, pssBytes }) => ({ name, links, cpuCores, pssBytes }));
  }

  #sampleProc(processes: readonly SampledProcess[], elapsedMs: number): void {
    const now = new Map<number, Last>();
    const minute = this.#minuteOfPart(elapsedMs);
    const sums = { cpuCores: 0, nodeCpuCores: 0, pssBytes: 0, rssBytes: 0, nodes: 0, rated: 0 };
    const consumers: (Consumer & { key: string })[] = [];
    for (const process of processes) {
      const proc = readProc(process.pid);
      if (proc === undefined) continue;
      const atMs = performance.now();
      now.set(process.pid, { proc, atMs });
      const before = this.#last.get(process.pid);
      const cpuCores = before === undefined ? null : (proc.cpuMs - before.proc.cpuMs) / (atMs - before.atMs);
      sums.pssBytes += proc.pssBytes;
      sums.rssBytes += proc.rssBytes;
      if (process.kind === "node") sums.nodes += 1;
      if (cpuCores !== null) {
        sums.cpuCores += cpuCores;
        if (process.kind === "node") {
          sums.nodeCpuCores += cpuCores;
          sums.rated += 1;
        }
        this.#add(process, "cpuCores", minute, cpuCores);
        const links = this.#newest.find(({ key }) => key === process.key)?.links ?? null;
        consumers.push({ key: process.key, name: process.label, links, cpuCores, pssBytes: proc.pssBytes });
      }
      const { cpuMs: _, ...levels } = proc;
      for (const [metric, value] of Object.entries(levels)) this.#add(process, metric, minute, value);
    }
    if (this.#last.size > 0) this.#addTotals(Math.floor(elapsedMs / 60_000), sums);
    this.#last = now;
    if (consumers.length > 0) this.#newest = consumers;
  }

  #addTotals(
    minute: number,
    sums: { cpuCores: number; nodeCpuCores: number; pssBytes: number; rssBytes: number; nodes: number; rated: number },
  ): void {
    const { totals } = this.#state;
    keepLeast(totals.pssBytes, minute, sums.pssBytes);
    keepLeast(totals.rssBytes, minute, sums.rssBytes);
    keepLeast(totals.nodes, minute, sums.nodes);
    const mean = this.#minuteSums;
    if (mean.minute !== minute) Object.assign(mean, { minute, samples: 0, cpuCores: 0, nodeCpuCores: 0 });
    mean.samples += 1;
    mean.cpuCores += sums.cpuCores;
    mean.nodeCpuCores += sums.nodeCpuCores / Math.max(1, sums.rated);
    for (const name of ["cpuCores", "nodeCpuCores"] as const) {
      while (totals[name].length <= minute) totals[name].push(null);
      totals[name][minute] = mean[name] / mean.samples;
    }
  }

  async #sampleMonitor(process: SampledProcess, minute: number, collect: boolean): Promise<void> {
    // A frozen or dead process does not answer and leaves a gap in its series.
    const figures = await process.figures(collect && process.steady).catch(() => undefined);
    if (figures === undefined) return;
    const { sizes, links, ...levels } = figures;
    this.#newest = this.#newest.map((consumer) =>
      consumer.key === process.key && process.kind === "node" ? { ...consumer, links: links.length } : consumer,
    );
    for (const [metric, value] of Object.entries(levels)) if (value !== null) this.#add(process, metric, minute, value);
    for (const [name, size] of Object.entries(sizes)) this.#add(process, `size.${name}`, minute, size);
  }

  #add(process: SampledProcess, metric: string, minute: number, value: number): void {
    if (!process.steady) return;
    const series = this.#seriesOf(process);
    const part = series.parts[this.#part] as Record<string, (number | null)[]>;
    part[metric] ??= [];
    keepLeast(part[metric], minute, value);
  }

  #seriesOf({ key, label, kind }: SampledProcess): SeriesState {
    this.#state.series[key] ??= { label, kind, parts: [] };
    const series = this.#state.series[key];
    series.label = label;
    while (series.parts.length <= this.#part) series.parts.push({});
    return series;
  }

  #minuteOfPart(elapsedMs: number): number {
    return Math.floor((elapsedMs - this.#partFromMs) / 60_000);
  }
}

/** The time series of a metric has one value per minute, and covers at most one week. */
const MAX_MINUTES = 10_080;

/**
 * Stores `value` if it is the lowest sample of its minute so far. The minimum shows the memory that a process retains,
 * without short-lived allocations. Minutes without a sample stay null.
 */
export function keepLeast(minima: (number | null)[], minute: number, value: number): void {
  if (minute < 0 || minute >= MAX_MINUTES || !Number.isFinite(value)) return;
  while (minima.length <= minute) minima.push(null);
  minima[minute] = Math.min(minima[minute] ?? Number.POSITIVE_INFINITY, value);
}
