/**
 * Checks a soak's memory measurements for leaks. Each time series is judged separately (statistics/leak-verdict.ts). A
 * node that leaks on purpose has its own check, and is excluded from the general check.
 */
import type { Check } from "./check.js";
import type { SoakState } from "./state.js";
import {
  HIGH_WATER_MINUTE,
  judgeLeak,
  LEAK_MB_PER_HOUR,
  type LeakFinding,
  SETTLED_FROM_MINUTE,
} from "./statistics/leak-verdict.js";

/**
 * The metrics that are checked for leaks. The total heap size is not checked, because it includes compiled code, which
 * grows for an hour even without a leak.
 */
type MemoryMetric = "heapDataBytes" | "externalBytes" | "pssBytes" | "rssBytes";

/**
 * `hasHighWater` is true for metrics of the whole process. They include memory outside V8's heap, which rises for hours
 * before it levels off, even without a leak.
 */
const METRICS: Readonly<Record<MemoryMetric, { readonly name: string; readonly hasHighWater: boolean }>> = {
  heapDataBytes: { name: "heap without compiled code", hasHighWater: false },
  externalBytes: { name: "external memory", hasHighWater: false },
  pssBytes: { name: "PSS", hasHighWater: true },
  rssBytes: { name: "RSS", hasHighWater: true },
};

export interface SlopeRow extends LeakFinding {
  readonly process: string;
  readonly label: string;
  readonly metric: MemoryMetric;
}

export function slopesOf({ series }: SoakState): SlopeRow[] {
  const all = Object.entries(series).flatMap(([process, { label, parts }]) =>
    (Object.keys(METRICS) as MemoryMetric[])
      // Skip the metric `externalBytes` if it was never measured. That is the case if an older version of meshwork
      // saved this soak test's data.
      .filter((metric) => metric !== "externalBytes" || parts.some((part) => metric in part))
      .map((metric) => ({ process, label, metric, parts: parts.map((part) => pointsOf(part[metric] ?? [])) })),
  );
  return all.map(({ parts, ...row }) => ({
    ...row,
    ...judgeLeak(parts, all.length, METRICS[row.metric].hasHighWater),
  }));
}

const pointsOf = (minima: readonly (number | null)[]) => minima.flatMap((y, x) => (y === null ? [] : [{ x, y }]));

/**
 * A soak test can make one node leak on purpose. Returns whether a series of memory measurements belongs to that node.
 */
export const isPlanted = ({ plantedLeak }: SoakState, { process }: Pick<SlopeRow, "process">) =>
  plantedLeak !== null && process === `node ${plantedLeak.place}`;

/**
 * Combines the leak verdicts of all series of memory measurements into one check. If the result is inconclusive, the
 * check's message suggests `mesh soak --continue` with `directory`, which is this soak test's directory.
 */
export function leakCheck(state: SoakState, slopes: readonly SlopeRow[], directory: string): Check {
  const id = "memory leaks";
  const judged = slopes.filter((row) => !isPlanted(state, row));
  const of = (verdict: LeakFinding["verdict"]) => judged.filter((row) => row.verdict === verdict);
  const leaks = of("leak");
  const excused = excusedText(judged);
  if (leaks.length > 0)
    return { id, outcome: "failed", detail: [leaks.map(slopeText).join("; "), ...excused].join(". ") };
  const open = of("inconclusive");
  if (open.length === 0)
    return {
      id,
      outcome: "passed",
      detail: `${judged.length} series, each with an interval below ${LEAK_MB_PER_HOUR} MB/h`,
    };
  const untold = open.filter(({ slope }) => slope === null).length;
  const wide = open.filter(({ slope, oneStep, rising }) => slope !== null && !oneStep && !rising);
  const named = [
    ...(untold > 0 ? [`${untold} have too few minutes after minute ${SETTLED_FROM_MINUTE}`] : []),
    ...wide.slice(0, 3).map(slopeText),
  ];
  const detail = [
    `inconclusive in ${open.length} of ${judged.length} series${named.length > 0 ? `: ${named.join("; ")}` : ""}`,
    ...excused,
    `A longer run can decide: mesh soak --continue ${directory} --duration ${hoursToTell(open)}h`,
  ].join(". ");
  return { id, outcome: "skipped", detail };
}

/**
 * Describes the series of memory measurements that grow fast enough to count as a leak, but have a harmless
 * explanation, such as a single jump. A series is listed only if even the lower end of its growth's confidence interval
 * would count as a leak. The result has one sentence for each explanation.
 */
function excusedText(rows: readonly SlopeRow[]): string[] {
  const highWater = `memory outside the heap may still rise to its high-water mark before minute ${HIGH_WATER_MINUTE}`;
  const reasons = [
    { why: highWater, excused: rows.filter(({ rising }) => rising) },
    { why: "a single step explains the growth", excused: rows.filter(({ oneStep }) => oneStep) },
  ];
  return reasons
    .filter(({ excused }) => excused.length > 0)
    .map(({ why, excused }) => `Above the limit but excused, because ${why}: ${excused.map(slopeText).join("; ")}`);
}

/**
 * `open` lists the series of memory measurements for which the leak check was inconclusive. Returns how many hours a
 * soak test must run to decide them. PSS and RSS need longer than the other metrics, because they rise until
 * `HIGH_WATER_MINUTE` even without a leak.
 */
function hoursToTell(open: readonly SlopeRow[]): number {
  return open.some(({ metric }) => METRICS[metric].hasHighWater) ? HIGH_WATER_MINUTE / 60 + 2 : 2;
}

/**
 * Checks the leak detection itself. If the soak test has made a node leak on purpose, that leak must have been found.
 */
export function plantedLeakChecks(state: SoakState, slopes: readonly SlopeRow[]): Check[] {
  if (state.plantedLeak === null) return [];
  const id = "the planted leak";
  const rows = slopes.filter((row) => isPlanted(state, row));
  const found = rows.filter(({ verdict }) => verdict === "leak");
  if (found.length > 0) return [{ id, outcome: "passed", detail: `found: ${found.map(slopeText).join("; ")}` }];
  const known = rows.some(({ slope }) => slope !== null);
  const missed = [`missed: ${rows.map(slopeText).join("; ")}`, ...excusedText(rows)].join(". ");
  return [{ id, outcome: known ? "failed" : "skipped", detail: known ? missed : "too few minutes" }];
}

function slopeText({ label, metric, slope, lower, upper }: SlopeRow): string {
  const end = (value: number | null) => (value === null ? "unbounded" : value.toFixed(2));
  const interval = slope === null ? "no interval" : `${slope.toFixed(2)} MB/h [${end(lower)}, ${end(upper)}]`;
  return `${label} ${METRICS[metric].name} ${interval}`;
}
