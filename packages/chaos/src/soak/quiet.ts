/**
 * Reads resource counts, such as handles and collection sizes, while the cluster is idle. The counts at the end of a
 * soak are compared with a baseline from before the first fault. Only processes that run throughout the soak are
 * compared.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { compareCounts, type QuietCounts, QuietWindow } from "./baseline.js";
import { readProc } from "./proc.js";
import type { SampledSoak } from "./sampler.js";
import type { BaselineReturn } from "./state.js";

/**
 * How long the cluster is left idle before its resource counts are read as the baseline. Idle connections close after
 * 30 s (`idleMs` of the transport), and gossip forgets delivered messages after 90 s.
 */
const SETTLE_MS = 45_000;
const WINDOW_MS = 30_000;
const READ_MS = 2_000;
/**
 * If a count is still above the baseline after this time, it is reported as a leak. The time must exceed 300 s, because
 * a connection stays open that long after its last request (`idleWithStreamsMs` of the transport).
 */
const RETURN_TIMEOUT_MS = 340_000;

export type Baseline = ReadonlyMap<string, QuietCounts>;

/**
 * Waits `SETTLE_MS` for the cluster to become idle, then takes the minimum of each resource count over half a minute.
 */
export async function readBaseline(soak: SampledSoak): Promise<Baseline> {
  await sleep(SETTLE_MS, undefined, { signal: soak.signal });
  const windows = new Map<string, QuietWindow>();
  for (let read = 0; read * READ_MS < WINDOW_MS; read++) {
    await readInto(soak, windows);
    await sleep(READ_MS, undefined, { signal: soak.signal });
  }
  return baselineOf(windows);
}

/**
 * A soak ends by comparing resource counts with their baseline. If a finished soak is extended with `--continue`, it
 * makes a second comparison, which this function merges with the first. Leaks from the first comparison remain in the
 * result.
 */
export function mergeReturns(before: BaselineReturn | null, now: BaselineReturn): BaselineReturn {
  if (before === null) return now;
  return {
    settledMs: Math.max(before.settledMs, now.settledMs),
    compared: before.compared + now.compared,
    differences: [...before.differences, ...now.differences],
  };
}

/** Waits until every resource count has returned to its baseline, but at most for `RETURN_TIMEOUT_MS`. */
export async function awaitReturn(soak: SampledSoak, baseline: Baseline): Promise<BaselineReturn> {
  const windows = new Map<string, QuietWindow>();
  const startedAtMs = performance.now();
  for (;;) {
    await readInto(soak, windows);
    const now = baselineOf(windows);
    const { compared, differences } = compareCounts(baseline, now);
    const settledMs = performance.now() - startedAtMs;
    const answered = [...baseline.keys()].every((key) => now.has(key));
    const returned = answered && differences.every((difference) => difference.returned);
    if ((returned && settledMs >= WINDOW_MS) || settledMs >= RETURN_TIMEOUT_MS)
      return { settledMs, compared, differences };
    await sleep(READ_MS, undefined, { signal: soak.signal });
  }
}

function baselineOf(windows: ReadonlyMap<string, QuietWindow>): Map<string, QuietCounts> {
  return new Map(
    [...windows].flatMap(([key, window]) => {
      const counts = window.read();
      return counts === undefined ? [] : [[key, counts] as const];
    }),
  );
}

async function readInto(soak: SampledSoak, windows: Map<string, QuietWindow>): Promise<void> {
  const steady = soak.processes().filter((process) => process.steady);
  await Promise.all(
    steady.map(async (process) => {
      const { key, kind, pid } = process;
      const proc = readProc(pid);
      const figures = await process.figures(false).catch(() => undefined);
      if (proc === undefined || figures === undefined) return;
      const { handles, connections, sizes, links } = figures;
      const console = kind === "console" ? await soak.consoleSizes().catch(() => ({})) : {};
      const counts = {
        handles,
        fileDescriptors: proc.fileDescriptors,
        tcpConnections: proc.tcpConnections,
        threads: proc.threads,
        ...(connections === null ? {} : { connections }),
        ...sizes,
        ...console,
      };
      const window = windows.get(key) ?? new QuietWindow();
      windows.set(key, window);
      window.add(counts, links.length);
    }),
  );
}
