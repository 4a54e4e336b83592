/**
 * Decides whether a simulated soak test has passed, using only the results that the run returned. A run that was cut
 * short does not pass.
 */

import { waitsOf } from "../../judge/judge.js";
import { capOf, compareCounts } from "../baseline.js";
import type { Check } from "../check.js";
import { type FinishedVirtualSoak, SOAK_FAULTS, type VirtualVerdict } from "./run.js";

const DEATH_P99_MS = 5_000;
/** The faults of `mesh chaos` that have no equivalent in the simulator, each with the reason. */
const NOT_SIMULATED: Readonly<Record<string, string>> = {
  "disk-full": "the simulator has no disks; kill and restart have the same effect on the mesh",
  "dns-gone": "the simulator does not resolve host names",
  "collector-gone": "the simulator exports no telemetry",
  "collector-hanging": "the simulator exports no telemetry",
};
const MAX_NAMED = 5;
/**
 * A node remembers departed members in these collections, and each entry expires after 24 h. If the simulation runs for
 * longer than that after the last fault, the entries must be gone.
 */
const REMEMBERED = ["directoryTombstones", "directoryDepartures", "healingEntries"];
const REMEMBERED_MS = 24 * 3_600_000;

export interface FaultRow {
  readonly fault: string;
  readonly runs: number;
  readonly failed: number;
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
  readonly maxMs: number | null;
  readonly healedMaxMs: number | null;
}

export interface VirtualSoakReport {
  readonly counts: { readonly passed: number; readonly failed: number; readonly skipped: number };
  readonly checks: readonly Check[];
  readonly faults: readonly FaultRow[];
  readonly withoutTwin: Readonly<Record<string, string>>;
  /** The largest size that each collection had on any node, and its cap if it has one. */
  readonly peaks: Readonly<Record<string, { readonly peak: number; readonly cap?: number }>>;
  readonly figures: Readonly<Record<string, number | string>>;
  readonly failures: readonly { readonly atMs: number; readonly fault: string; readonly reasons: readonly string[] }[];
}

export function buildVirtualReport(run: FinishedVirtualSoak): VirtualSoakReport {
  const faults = SOAK_FAULTS.map((name) => rowOf(name, run)).filter(({ runs }) => runs > 0);
  const checks = [
    ...faults.map((row) => faultCheck(row, run)),
    deathCheck(run),
    check("false deaths", run.falseDeaths.length === 0, deathsText(run)),
    check("no reachable node expires", run.falseExpiries === 0, `${run.falseExpiries}`),
    check(
      "directories agree at the end",
      run.divergentAtEnd === undefined,
      run.divergentAtEnd ?? "every node lists exactly the running nodes",
    ),
    returnCheck(run),
    rememberedCheck(run),
    capCheck(run),
    check("ran its whole time", !run.stopped, `${hours(run.virtualMs)} h of virtual time`),
  ];
  const count = (outcome: Check["outcome"]) => checks.filter((one) => one.outcome === outcome).length;
  return {
    counts: { passed: count("passed"), failed: count("failed"), skipped: count("skipped") },
    checks,
    faults,
    withoutTwin: NOT_SIMULATED,
    peaks: peaksOf(run),
    figures: {
      nodes: run.options.nodes,
      seed: run.options.seed,
      virtualHours: Number(hours(run.virtualMs)),
      faults: run.verdicts.length,
      identities: run.identities,
      events: run.events,
      trace: run.trace,
      cpuSeconds: Math.round(run.cpuSeconds),
      seconds: Math.round(run.seconds),
    },
    failures: run.verdicts.flatMap(({ atMs, fault, reasons }) =>
      reasons.length > 0 ? [{ atMs, fault, reasons }] : [],
    ),
  };
}

function check(id: string, ok: boolean, detail: string): Check {
  return { id, outcome: ok ? "passed" : "failed", detail };
}

const hours = (ms: number) => (ms / 3_600_000).toFixed(1);

function quantilesOf(verdicts: readonly VirtualVerdict[]) {
  const waits = verdicts.flatMap(({ waitsMs }) => waitsMs);
  const { p50, p99, max } = waitsOf(waits) ?? { p50: Number.NaN, p99: Number.NaN, max: Number.NaN };
  return { waits: waits.length, p50Ms: finite(p50), p99Ms: finite(p99), maxMs: finite(max) };
}

const finite = (ms: number) => (Number.isFinite(ms) ? ms : null);
const formatMs = (ms: number | null) => (ms === null ? "never" : `${ms} ms`);

function rowOf(fault: string, { verdicts }: FinishedVirtualSoak): FaultRow {
  const runs = verdicts.filter((verdict) => verdict.fault === fault);
  const { p50Ms, p99Ms, maxMs } = quantilesOf(runs);
  const healed = runs.flatMap(({ healedMs }) => healedMs ?? []);
  const failed = runs.filter(({ reasons }) => reasons.length > 0).length;
  const healedMaxMs = healed.length === 0 ? null : Math.max(...healed);
  return { fault, runs: runs.length, failed, p50Ms, p99Ms, maxMs, healedMaxMs };
}

function faultCheck({ fault, runs, failed, p99Ms, maxMs }: FaultRow, { verdicts }: FinishedVirtualSoak): Check {
  const first = verdicts.find((verdict) => verdict.fault === fault && verdict.reasons.length > 0);
  const why = first === undefined ? "" : `; after ${hours(first.atMs)} h: ${first.reasons[0]}`;
  const known = fault === "kill" ? `; detected after ${formatMs(p99Ms)} (p99), ${formatMs(maxMs)} (maximum)` : "";
  return check(fault, failed === 0, `${runs - failed} of ${runs} passed${known}${why}`);
}

function deathCheck({ verdicts }: FinishedVirtualSoak): Check {
  const deaths = verdicts.filter(({ fault }) => fault === "kill");
  const { waits, p99Ms } = quantilesOf(deaths);
  const detail = `p99 ${formatMs(p99Ms)} over ${waits} waits after ${deaths.length} faults`;
  return check("survivors learn of deaths", p99Ms !== null && p99Ms <= DEATH_P99_MS, detail);
}

function deathsText({ falseDeaths }: FinishedVirtualSoak): string {
  const some = falseDeaths.slice(0, MAX_NAMED);
  const named = some
    .map(({ observer, accused, atMs }) => `${accused} at ${observer} after ${hours(atMs)} h`)
    .join(", ");
  return `${falseDeaths.length}${named === "" ? "" : `: ${named}`}`;
}

const CUT_SHORT = "the soak was stopped before its quiet time";

/**
 * Checks that the nodes' internal collections have returned to the sizes that they had before the faults. It allows the
 * same deviations as `mesh soak` (baseline.ts).
 */
function returnCheck({ before, after, stopped }: FinishedVirtualSoak): Check {
  if (stopped) return { id: "return to the baseline", outcome: "skipped", detail: CUT_SHORT };
  const { compared, differences } = compareCounts(before, after);
  const broken = differences.filter(({ returned }) => !returned).slice(0, MAX_NAMED);
  const named = broken.map((one) => `${one.count} of ${one.process}: ${one.before} before, ${one.after} after`);
  const detail = broken.length === 0 ? `${compared} counts of ${after.size} nodes` : named.join("; ");
  return check("return to the baseline", after.size === before.size && broken.length === 0, detail);
}

function rememberedCheck({ after, options, stopped }: FinishedVirtualSoak): Check {
  const id = "records of departed nodes expire";
  if (stopped) return { id, outcome: "skipped", detail: CUT_SHORT };
  if (options.quietMs <= REMEMBERED_MS) {
    return {
      id,
      outcome: "skipped",
      detail: `the quiet time lasts ${hours(options.quietMs)} h, but the records expire after 24 h`,
    };
  }
  // `healingEntries` counts the peers that a node keeps dialling in order to heal a partition. The node's seeds always
  // stay among these peers. Any member can be a seed, so the check allows one entry per member of the mesh.
  const broken = [...after].flatMap(([node, { counts }]) =>
    REMEMBERED.filter((count) => (counts[count] ?? 0) > (count === "healingEntries" ? options.nodes : 0)).map(
      (count) => `${count} of ${node}: ${counts[count]}`,
    ),
  );
  const detail = `${hours(options.quietMs)} h after the last fault${broken.length === 0 ? "" : `: ${broken.slice(0, MAX_NAMED).join("; ")}`}`;
  return check(id, broken.length === 0, detail);
}

function peaksOf({ peaks }: FinishedVirtualSoak): VirtualSoakReport["peaks"] {
  const entries = Object.entries(peaks).map(([count, peak]) => {
    const cap = capOf(count);
    return [count, cap === undefined ? { peak } : { peak, cap }] as const;
  });
  return Object.fromEntries(entries);
}

function capCheck(run: FinishedVirtualSoak): Check {
  const capped = Object.entries(peaksOf(run)).filter(([, { cap }]) => cap !== undefined);
  const above = capped
    .filter(([, { peak, cap = 0 }]) => peak > cap)
    .map(([count, { peak, cap }]) => `${count}: ${peak} of ${cap}`);
  const detail = above.length === 0 ? `${capped.length} collections with a cap, read once a minute` : above.join("; ");
  return check("every collection below its cap", capped.length > 0 && above.length === 0, detail);
}
