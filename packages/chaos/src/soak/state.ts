/**
 * The state of a soak test, which is saved to `state.json` every minute. `--continue` resumes from that file, and the
 * report is built from it.
 *
 * The state holds one record for each scheduled fault or respawn. For each process that runs throughout the soak, it
 * also holds one number per minute and metric.
 */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { FalseDeath } from "../judge/invariants.js";
import { commitOf, machineOf } from "../provenance.js";
import type { Difference } from "./baseline.js";
import type { Place, SoakPlan } from "./schedule.js";

const STATE_VERSION = 1;

/** Delivery counts, either of requests or of stored events. */
export interface MessageTotals {
  sent: number;
  acknowledged: number;
  verified: number;
  lost: number;
  doubled: number;
  /**
   * The number of requests or events whose delivery cannot be checked, because a process ended or a disk was destroyed
   * before the check.
   */
  unverifiable: number;
  /** Failed requests by error code. */
  failed: Record<string, number>;
}

export const noMessages = (): MessageTotals => {
  return { sent: 0, acknowledged: 0, verified: 0, lost: 0, doubled: 0, unverifiable: 0, failed: {} };
};

export interface SoakState {
  readonly version: number;
  /** The command that started the soak, and those that continued it. */
  readonly command: string;
  readonly commit: string | null;
  readonly machine: Readonly<ReturnType<typeof machineOf>>;
  readonly plan: SoakPlan;
  readonly plantedLeak: { readonly place: number; readonly bytesPerHour: number } | null;
  readonly places: readonly Place[];
  status: "running" | "stopped" | "finished";
  /** The time since the schedule began, summed over all runs if the soak was continued. */
  elapsedMs: number;
  /** The runs of this soak: one entry for the first run, and one for each `--continue`. */
  readonly parts: { readonly startedAt: string; readonly fromMs: number; convergedMs: number }[];
  /** The metrics of each process over time. The keys name the processes, such as `node 4`, `console` or `launcher`. */
  readonly series: Record<string, SeriesState>;
  readonly totals: TotalsState;
  readonly faults: FaultRecord[];
  readonly respawns: RespawnRecord[];
  readonly falseDeaths: FalseDeath[];
  readonly disagreements: string[];
  readonly unexpectedEnds: string[];
  messages: MessageTotals;
  lostMessages: readonly string[];
  /** Delivery counts of stored events. States saved by older versions lack this field. */
  events?: MessageTotals;
  lostEvents?: readonly string[];
  /**
   * Whether the resource counts, such as open handles, returned to their values from before the first fault. If the
   * soak test was continued, this combines the results of all finished runs. Null until a run has finished.
   */
  quiet: BaselineReturn | null;
  consumers: Consumer[];
}

export interface SeriesState {
  label: string;
  readonly kind: "node" | "console" | "launcher";
  /**
   * One entry for the soak test's first run, and one for each `--continue`. An entry maps each metric to its minimum in
   * each minute.
   */
  readonly parts: Record<string, (number | null)[]>[];
}

/** The resource usage of the whole cluster. Each array has one value per minute of the soak. */
export interface TotalsState {
  /** The CPU usage of all processes together, in cores, averaged over each minute. */
  readonly cpuCores: (number | null)[];
  readonly pssBytes: (number | null)[];
  readonly rssBytes: (number | null)[];
  readonly nodes: (number | null)[];
  /** The average CPU usage of a single node in each minute, in cores. The console and the launcher are excluded. */
  readonly nodeCpuCores: (number | null)[];
}

export interface FaultRecord {
  readonly atMs: number;
  readonly fault: string;
  readonly place: number;
  readonly target: string;
  readonly passed: boolean;
  readonly skipped: boolean;
  readonly detail: string;
  /**
   * How long each of the other nodes took to notice the death of the fault's target. An entry is null if that node did
   * not notice it in time.
   */
  readonly deathWaitsMs: readonly (number | null)[];
  readonly returnWaitsMs: readonly (number | null)[];
}

export interface RespawnRecord {
  readonly atMs: number;
  readonly how: "kill" | "leave";
  readonly target: string;
  readonly successor: string | null;
  readonly detail: string;
  readonly waitsMs: readonly (number | null)[];
}

export interface BaselineReturn {
  readonly settledMs: number;
  readonly compared: number;
  /** The resource counts that differ from their values before the first fault. */
  readonly differences: readonly Difference[];
}

export interface Consumer {
  readonly name: string;
  readonly links: number | null;
  readonly cpuCores: number;
  readonly pssBytes: number;
}

/** Returns the initial state of a soak. */
export function newSoakState({
  commit = commitOf(),
  machine = machineOf(),
  plantedLeak = null,
  ...begun
}: Pick<SoakState, "command" | "plan" | "places"> &
  Partial<Pick<SoakState, "commit" | "machine" | "plantedLeak">>): SoakState {
  return {
    ...begun,
    commit,
    machine,
    plantedLeak,
    version: STATE_VERSION,
    status: "running",
    elapsedMs: 0,
    parts: [],
    series: {},
    totals: { cpuCores: [], pssBytes: [], rssBytes: [], nodes: [], nodeCpuCores: [] },
    faults: [],
    respawns: [],
    falseDeaths: [],
    disagreements: [],
    unexpectedEnds: [],
    messages: noMessages(),
    lostMessages: [],
    quiet: null,
    consumers: [],
  };
}

/**
 * Returns the state with which a soak continues. If `furtherMs` is given, the planned duration becomes the elapsed time
 * plus `furtherMs`, even for a finished soak. Otherwise the plan is unchanged. Returns undefined if no time is left.
 */
export function prolonged(state: SoakState, furtherMs?: number): SoakState | undefined {
  const durationMs = furtherMs === undefined ? state.plan.durationMs : state.elapsedMs + furtherMs;
  return durationMs > state.elapsedMs ? { ...state, plan: { ...state.plan, durationMs } } : undefined;
}

const STATE_FILE = "state.json";

export function saveState(directory: string, state: SoakState): void {
  mkdirSync(directory, { recursive: true });
  const path = join(directory, STATE_FILE);
  writeFileSync(`${path}.new`, JSON.stringify(state));
  renameSync(`${path}.new`, path);
}

/** Reads a soak's saved state. Returns undefined if the file is missing or has a different format version. */
export function loadState(directory: string): SoakState | undefined {
  const path = join(directory, STATE_FILE);
  if (!existsSync(path)) return undefined;
  const state = JSON.parse(readFileSync(path, "utf8")) as SoakState;
  return state.version === STATE_VERSION ? state : undefined;
}
