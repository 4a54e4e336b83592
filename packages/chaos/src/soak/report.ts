/**
 * Builds a soak's report from its saved state alone, so the report can be rebuilt at any time, even for a stopped soak.
 * Each check passes, fails or is skipped. A skipped check says why it could not decide.
 */
import type { Check } from "./check.js";
import { leakCheck, plantedLeakChecks, type SlopeRow, slopesOf } from "./memory-checks.js";
import type { SoakState } from "./state.js";
import { quantileOf } from "./statistics/slope.js";

/**
 * Statistics of how many milliseconds the surviving nodes needed to notice a change, such as a kill. Each survivor
 * contributes one value per change. `never` is the number of cases in which a survivor did not notice before the
 * timeout.
 */
export interface WaitFigures {
  readonly count: number;
  readonly p50: number | null;
  readonly p99: number | null;
  readonly max: number | null;
  readonly never: number;
}

export interface Moment {
  readonly title: string;
  readonly minute: number | null;
  readonly cpuCores: number | null;
  readonly pssBytes: number | null;
  readonly rssBytes: number | null;
  readonly nodeCpuCores: number | null;
}

export interface SoakReport {
  readonly counts: { readonly passed: number; readonly failed: number; readonly skipped: number };
  readonly checks: readonly Check[];
  readonly moments: readonly Moment[];
  readonly slopes: readonly SlopeRow[];
  readonly deaths: WaitFigures;
  readonly leaves: WaitFigures;
  readonly returns: WaitFigures;
  readonly state: SoakState;
}

export const DEATH_BOUND_MS = 5_000;
/**
 * The report shows two readings of the resource usage. The second reading is taken this many minutes into the soak
 * test. The project's earliest soak tests used the same minute, so their figures can be compared with new ones.
 */
const SECOND_READING_MINUTE = 32;

/**
 * Builds a soak test's report. `directory` holds the test's saved state. The report needs that path to suggest a `mesh
 * soak --continue` command.
 */
export function buildReport(state: SoakState, directory = "DIR"): SoakReport {
  const slopes = slopesOf(state);
  const deaths = figuresOf([
    ...state.faults.flatMap(({ deathWaitsMs }) => deathWaitsMs),
    ...state.respawns.filter(({ how }) => how === "kill").flatMap(({ waitsMs }) => waitsMs),
  ]);
  const leaves = figuresOf(state.respawns.filter(({ how }) => how === "leave").flatMap(({ waitsMs }) => waitsMs));
  const returns = figuresOf(state.faults.flatMap(({ returnWaitsMs }) => returnWaitsMs));
  const checks = [
    ...faultChecks(state),
    learntCheck("kills", deaths),
    ...(state.plan.churnMs === null ? [] : [learntCheck("leaves", leaves)]),
    falseDeathCheck(state),
    ...messageChecks(state),
    ...eventChecks(state),
    ...respawnChecks(state),
    leakCheck(state, slopes, directory),
    ...plantedLeakChecks(state, slopes),
    returnCheck(state),
    agreementCheck(state),
    completeCheck(state),
  ];
  const count = (outcome: Check["outcome"]) => checks.filter((check) => check.outcome === outcome).length;
  const counts = { passed: count("passed"), failed: count("failed"), skipped: count("skipped") };
  return { counts, checks, moments: momentsOf(state), slopes, deaths, leaves, returns, state };
}

function figuresOf(waits: readonly (number | null)[]): WaitFigures {
  const known = waits.filter((wait): wait is number => wait !== null).sort((a, b) => a - b);
  const at = (quantile: number) => (known.length === 0 ? null : quantileOf(known, quantile));
  return { count: waits.length, p50: at(0.5), p99: at(0.99), max: at(1), never: waits.length - known.length };
}

function faultChecks({ faults }: SoakState): Check[] {
  return faults.map(({ atMs, fault, target, passed, skipped, detail }) => ({
    id: `${fault} of ${target || "no node"} at ${seconds(atMs)}`,
    outcome: skipped ? "skipped" : passed ? "passed" : "failed",
    detail,
  }));
}

/**
 * Checks how quickly the remaining nodes noticed that a node was killed ("kills") or had left the mesh ("leaves"). A
 * few late detections are tolerated, but no detection may be missing.
 */
function learntCheck(what: "kills" | "leaves", { count, p50, p99, max, never }: WaitFigures): Check {
  const id = `survivors learn of ${what}`;
  if (count === 0) return { id, outcome: "skipped", detail: `the soak had no ${what}` };
  const passed = never === 0 && p99 !== null && p99 <= DEATH_BOUND_MS;
  const told = `p50 ${seconds(p50)}, p99 ${seconds(p99)}, max ${seconds(max)} over ${count} pairs of node and survivor`;
  const detail = `${told}${never > 0 ? `; ${never} never` : ""} (limit: p99 ${seconds(DEATH_BOUND_MS)})`;
  return { id, outcome: passed ? "passed" : "failed", detail };
}

function falseDeathCheck({ falseDeaths }: SoakState): Check {
  const named = falseDeaths.slice(0, 3).map(({ observer, accused }) => `${observer} of ${accused}`);
  const detail = falseDeaths.length === 0 ? "none" : `${falseDeaths.length}: ${named.join("; ")}`;
  return { id: "false deaths", outcome: falseDeaths.length === 0 ? "passed" : "failed", detail };
}

function messageChecks({ messages, lostMessages }: SoakState): Check[] {
  const { acknowledged, verified, lost, doubled, unverifiable, sent, failed } = messages;
  const codes = Object.entries(failed).map(([code, count]) => `${count} ${code}`);
  const told = `${acknowledged} acknowledged, ${verified} verified at their receivers, ${lost} lost`;
  const ended = unverifiable === 0 ? "" : `; ${unverifiable} could not be verified because their receivers ended first`;
  const without = codes.length === 0 ? "" : `; failed requests: ${codes.join(", ")}`;
  const none = acknowledged === 0;
  return [
    {
      id: "acknowledged messages lost",
      outcome: none ? "skipped" : lost === 0 ? "passed" : "failed",
      detail: `${told}${lost > 0 ? ` (${lostMessages.join("; ")})` : ""}, of ${sent} sent${ended}${without}`,
    },
    { id: "messages doubled", outcome: none ? "skipped" : doubled === 0 ? "passed" : "failed", detail: `${doubled}` },
  ];
}

function eventChecks({ events, lostEvents = [] }: SoakState): Check[] {
  if (events === undefined) return [];
  const { acknowledged, verified, lost, doubled, unverifiable } = events;
  const none = acknowledged === 0;
  const named = lost > 0 ? ` (${lostEvents.join("; ")})` : "";
  const ended =
    unverifiable === 0 ? "" : `; ${unverifiable} could not be verified because the soak or their reader ended first`;
  return [
    {
      id: "confirmed events lost",
      outcome: none ? "skipped" : lost === 0 ? "passed" : "failed",
      detail: `${acknowledged} confirmed by a keeper, ${verified} read, ${lost} lost${named}${ended}`,
    },
    { id: "events read twice", outcome: none ? "skipped" : doubled === 0 ? "passed" : "failed", detail: `${doubled}` },
  ];
}

function respawnChecks({ plan, respawns }: SoakState): Check[] {
  if (plan.churnMs === null) return [];
  const wrong = respawns.filter(({ detail }) => detail !== "");
  const named = wrong.slice(0, 3).map(({ how, target, detail }) => `${how} of ${target}: ${detail}`);
  const detail = `${respawns.length} with a new identity${wrong.length === 0 ? "" : `; ${wrong.length} failed: ${named.join("; ")}`}`;
  return [{ id: "respawns", outcome: wrong.length === 0 ? "passed" : "failed", detail }];
}

function returnCheck({ quiet, status }: SoakState): Check {
  const id = "return to the baseline";
  const kept = quiet?.differences.filter(({ returned }) => !returned) ?? [];
  // Skip this check for a soak test that was stopped early, unless leaks (`kept`) were already found. Leaks can be
  // known if the test finished once, and was then continued and stopped.
  if (quiet === null || (status !== "finished" && kept.length === 0))
    return { id, outcome: "skipped", detail: "the soak was stopped before this check" };
  const { compared, settledMs } = quiet;
  const named = kept.slice(0, 8).map(({ process, count, before, after }) => `${process} ${count} ${before} → ${after}`);
  const detail =
    kept.length === 0
      ? `all ${compared} counts returned within ${seconds(settledMs)}`
      : `${kept.length} of ${compared} counts did not return within ${seconds(settledMs)}: ${named.join("; ")}`;
  return { id, outcome: kept.length === 0 ? "passed" : "failed", detail };
}

function agreementCheck({ disagreements, status, unexpectedEnds }: SoakState): Check {
  const id = "directories agree at the end";
  const wrong = [...disagreements, ...unexpectedEnds];
  if (wrong.length > 0) return { id, outcome: "failed", detail: wrong.slice(0, 5).join("; ") };
  if (status !== "finished") return { id, outcome: "skipped", detail: "the soak was stopped before this check" };
  return { id, outcome: "passed", detail: "every node lists exactly the nodes that it should" };
}

function completeCheck({ status, elapsedMs, plan }: SoakState): Check {
  const id = "ran its whole time";
  const detail = `${seconds(elapsedMs)} of ${seconds(plan.durationMs)}`;
  return { id, outcome: status === "finished" ? "passed" : "skipped", detail };
}

function momentsOf({ totals }: SoakState): Moment[] {
  const last = totals.cpuCores.length - 1;
  const at = (title: string, minute: number): Moment => {
    const there = minute >= 0 && minute <= last;
    const of = (values: readonly (number | null)[]) => (there ? (values[minute] ?? null) : null);
    return {
      title,
      minute: there ? minute : null,
      cpuCores: of(totals.cpuCores),
      pssBytes: of(totals.pssBytes),
      rssBytes: of(totals.rssBytes),
      nodeCpuCores: of(totals.nodeCpuCores),
    };
  };
  return [at("t = 0", 0), at(`+ ${SECOND_READING_MINUTE} min`, SECOND_READING_MINUTE), at(`now, + ${last} min`, last)];
}

function seconds(ms: number | null): string {
  return ms === null ? "unknown" : `${(ms / 1_000).toFixed(ms < 10_000 ? 2 : 0)} s`;
}
