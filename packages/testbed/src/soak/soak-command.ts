/**
 * Runs `mesh soak` and `mesh soak report`. It builds the plan from the options, runs the soak, writes the reports and
 * returns the exit code.
 */

import { randomInt } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { MeshError } from "@meshwork/base";
import {
  buildReport,
  commitOf,
  detectAbilities,
  loadState,
  makePlaces,
  needsLab,
  newSoakState,
  plannedFault,
  prolonged,
  renderReport,
  runSoak,
  SOAK_FAULTS,
  type SoakFault,
  type SoakReport,
  type SoakState,
  saveState,
} from "@meshwork/chaos";
import {
  type CommandContext,
  commandLine,
  DEFAULT_MESHES,
  DEFAULT_TYPES,
  EXIT,
  ownLines,
  parseTypes,
  printJson,
  usage,
} from "@meshwork/cli";
import { launchCluster } from "./launched-cluster.js";

interface Output {
  readonly json?: boolean;
  readonly strict?: boolean;
}

export interface SoakFlags extends Output {
  readonly duration: number;
  readonly seed?: number;
  readonly faults?: readonly string[];
  readonly interval: number;
  readonly churn?: number;
  readonly plantLeak?: boolean;
  readonly lab?: boolean;
  readonly accelerated?: boolean;
  readonly quiet?: number;
  readonly out?: string;
  readonly continue?: string;
  /**
   * How long a soak test runs after it is resumed with `--continue`. By default, it runs for the rest of its originally
   * planned duration.
   */
  readonly further?: number;
}

const PLANTED_BYTES_PER_HOUR = 4e6;
const MAX_DRAWN_SEED = 1_000_000;

export async function soakCommand(context: CommandContext, flags: SoakFlags): Promise<number> {
  const { io } = context;
  const state = flags.continue === undefined ? newState(flags) : resumeState(resolve(io.cwd, flags.continue), flags);
  if (state.plan.lab === true) requireLab();
  const time = new Date().toISOString().slice(0, 19).replaceAll(":", "-");
  const directory = resolve(io.cwd, flags.continue ?? flags.out ?? join("out", "soak", `${state.plan.seed}-${time}`));
  const signal = io.untilInterrupted();
  const say = (text: string) => printProgress(context, flags, text);
  say(`seed ${state.plan.seed}; state and reports in ${directory}`);
  const inLab = state.plan.lab === true;
  say(`starting a console and ${state.places.length} nodes${inLab ? ", each on its own virtual host" : ""}`);
  await runSoak({
    state,
    faults: SOAK_FAULTS,
    progress: say,
    signal,
    launch: (until) =>
      launchCluster({
        bundleUrl: context.bundleUrl,
        env: io.env,
        lab: inLab,
        signal: until,
        // Hides the launcher's warnings about nodes that the soak killed. The soak itself reports nodes that end for other reasons.
        log: (line) => line.endsWith(" ended unexpectedly") || flags.json || io.err(`  ${line}\n`),
      }),
    checkpoint: (latest) => saveState(directory, latest),
  });
  return finish(context, directory, state, flags);
}

export function reportCommand(context: CommandContext, dir: string, output: Output): number {
  const directory = resolve(context.io.cwd, dir);
  const state = loadState(directory);
  if (state === undefined) throw usage(`there is no soak in ${directory}`);
  return finish(context, directory, state, output);
}

function newState(flags: SoakFlags): SoakState {
  const seed = flags.seed ?? randomInt(MAX_DRAWN_SEED);
  const faults = chosenFaults(flags);
  const places = makePlaces(DEFAULT_MESHES, parseTypes(DEFAULT_TYPES));
  return newSoakState({
    command: commandLine(["mesh soak"], {
      lab: flags.lab,
      duration: span(flags.duration),
      seed,
      interval: span(flags.interval),
      faults: flags.faults?.join(","),
      churn: flags.churn === undefined ? undefined : span(flags.churn),
      "plant-leak": flags.plantLeak,
    }),
    plan: {
      seed,
      durationMs: flags.duration,
      intervalMs: flags.interval,
      churnMs: flags.churn ?? null,
      faults: faults.map(plannedFault),
      ...(flags.lab ? { lab: true } : {}),
    },
    plantedLeak: flags.plantLeak
      ? { place: places.find(({ mortal }) => !mortal)?.index ?? 0, bytesPerHour: PLANTED_BYTES_PER_HOUR }
      : null,
    places,
  });
}

/**
 * Throws MESH_E_USAGE if `--faults` names an unknown fault, or if a named fault needs a network lab and `--lab` is not
 * set.
 */
function chosenFaults({ faults: names, lab }: SoakFlags): readonly SoakFault[] {
  const possible = SOAK_FAULTS.filter((fault) => lab || !needsLab(fault));
  if (names === undefined) return possible;
  const list = (inLab: boolean) =>
    SOAK_FAULTS.filter((fault) => needsLab(fault) === inLab)
      .map(({ name }) => name)
      .join(", ");
  for (const name of names) {
    if (possible.some((fault) => fault.name === name)) continue;
    if (SOAK_FAULTS.some((fault) => fault.name === name)) throw usage(`--faults ${name} needs --lab`);
    throw usage(`--faults ${name}: choose from ${list(false)}; with --lab also from ${list(true)}`);
  }
  return possible.filter(({ name }) => names.includes(name));
}

/** Throws MESH_E_LAB_UNABLE if this machine cannot run a lab. */
function requireLab(): void {
  const { namespaces, cuts } = detectAbilities();
  const missing = [namespaces, cuts].find(({ ok }) => !ok);
  if (missing !== undefined) throw new MeshError("MESH_E_LAB_UNABLE", `${missing.ability}: ${missing.detail}`);
}

function resumeState(directory: string, { further }: SoakFlags): SoakState {
  const before = loadState(directory);
  if (before === undefined) throw usage(`--continue: there is no soak in ${directory}`);
  const state = prolonged(before, further);
  if (state === undefined)
    throw usage(`--continue ${directory}: this soak is finished; add --duration 2h to run it for two more hours`);
  const more = further === undefined ? "" : `, then --continue --duration ${span(further)}`;
  const commit = commitOf();
  const isSame = commit === null || before.commit?.endsWith(commit) === true;
  return {
    ...state,
    command: `${before.command}${more}`,
    commit: isSame ? before.commit : `${before.commit}, then ${commit}`,
  };
}

const span = (ms: number) => (ms % 60_000 === 0 ? `${ms / 60_000}m` : `${ms / 1_000}s`);

function finish(context: CommandContext, directory: string, state: SoakState, output: Output): number {
  const report = buildReport(state, relative(context.io.cwd, directory) || ".");
  const path = join(directory, "report.html");
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, "report.json"), `${JSON.stringify(report, undefined, 1)}\n`);
  writeFileSync(path, renderReport(report));
  if (output.json) printJson(context, { event: "report", path });
  else context.io.err(`report: ${path}\n`);
  return printChecks(context, report, output);
}

export function printProgress({ io }: CommandContext, { json }: Output, text: string): void {
  if (json) io.out(`${JSON.stringify({ event: "progress", text })}\n`);
  else io.err(`${text}\n`);
}

/** Prints the results of the checks, and returns the exit code. `text` is the output to use without `--json`. */
export function printChecks(
  { io }: CommandContext,
  report: Pick<SoakReport, "checks" | "counts">,
  output: Output,
  text = checksText(report),
): number {
  const { passed, failed, skipped } = report.counts;
  if (output.json) {
    for (const check of report.checks) io.out(`${JSON.stringify({ event: "check", ...check })}\n`);
    io.out(`${JSON.stringify({ event: "summary", passed, failed, skipped })}\n`);
  } else io.out(ownLines(text));
  return failed > 0 || (output.strict === true && skipped > 0) ? EXIT.failed : EXIT.ok;
}

export function checksText({
  checks,
  counts: { passed, failed, skipped },
}: Pick<SoakReport, "checks" | "counts">): string {
  const lines = checks.map(({ id, outcome, detail }) =>
    outcome === "skipped" ? `SKIPPED ${id}: ${detail}\n` : `${outcome.padEnd(7)} ${id}: ${detail}\n`,
  );
  return `${lines.join("")}${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ""}\n`;
}
