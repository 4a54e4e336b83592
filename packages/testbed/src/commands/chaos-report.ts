/** Prints the verdicts and the summary of a chaos run, writes its report and sets the exit code. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { commitOf, type Fault, machineOf, type SessionReport, type Verdict } from "@meshwork/chaos";
import { type CommandContext, duration, EXIT, printJson, table } from "@meshwork/cli";
import type { ChaosOrder } from "./chaos-order.js";

/** Load average per core above which the machine counts as overloaded. 18 idle nodes and one fault stay well below it on two cores. */
const BUSY_PER_CORE = 3;

export interface ReportFlags {
  readonly json?: boolean;
  readonly strict?: boolean;
  readonly out: string;
}

export type ChaosReport = Pick<SessionReport, "seed" | "nodes" | "verdicts" | "left">;

export function printFaults<
  T extends Pick<Fault, "name" | "expects" | "withinMs"> & { readonly obstacle?: string | null },
>(context: CommandContext, faults: readonly T[], json: boolean, isAvailable: (fault: T) => string): void {
  if (json) {
    printJson(context, { faults });
    return;
  }
  const columns = [
    { title: "fault", cell: ({ name }: T) => name },
    { title: "available", cell: isAvailable },
    { title: "within", cell: ({ withinMs }: T) => duration(withinMs) },
    // The column normally says what the nodes must detect. For a fault that cannot be injected, it says why not
    // (`obstacle`).
    { title: "every other node must detect", cell: ({ expects, obstacle }: T) => obstacle ?? expects },
  ];
  context.io.out(table(columns, faults, context.io.columns));
}

export function printVerdict(context: CommandContext, verdict: Verdict, json: boolean): void {
  if (json) {
    printJson(context, { event: "verdict", ...verdict });
    return;
  }
  const { fault, outcome, reasons, waitedMs, healedMs, loadPerCore = 0 } = verdict;
  if (outcome === "skipped") {
    context.io.out(`SKIPPED ${fault}: ${reasons.join("; ")}\n`);
  } else if (outcome === "failed") {
    const load =
      loadPerCore > BUSY_PER_CORE ? ` (the machine is overloaded: load average ${loadPerCore} per core)` : "";
    context.io.out(`FAILED ${fault}: ${reasons.join("; ")}${load}\n`);
  } else {
    const known =
      waitedMs === undefined ? "" : `detected after ${duration(waitedMs.p50)} (p50), ${duration(waitedMs.max)} (max); `;
    context.io.out(`passed ${fault}: ${known}recovered after ${duration(healedMs ?? undefined)}\n`);
  }
}

/**
 * Returns the run's options together with the commit, the machine and the start time. Call it when the run begins,
 * because the checkout may change during the run.
 */
export function originOf(order: ChaosOrder) {
  return { ...order, commit: commitOf(), machine: machineOf(), startedAt: new Date().toISOString() };
}

/** Writes the report, prints the summary and sets the exit code. */
export function finishRun(
  context: CommandContext,
  flags: ReportFlags,
  report: { readonly seed: number; readonly passed: number; readonly failed: number; readonly skipped: number },
  interrupted: boolean,
): void {
  const { seed, passed, failed, skipped } = report;
  const path = resolve(context.io.cwd, flags.out);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${JSON.stringify(report, null, 2)}\n`);
  context.io.err(`seed ${seed}; report in ${path}\n`);
  if (flags.json === true) printJson(context, { event: "summary", passed, failed, skipped });
  else context.io.out(`${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ""}\n`);
  const bad = failed > 0 || interrupted || (flags.strict === true && skipped > 0);
  context.setExitCode(bad || passed + skipped === 0 ? EXIT.failed : EXIT.ok);
}

export function finishChaos(
  context: CommandContext,
  { seed, nodes, verdicts, left }: ChaosReport,
  origin: ReturnType<typeof originOf>,
  flags: ReportFlags,
  interrupted: boolean,
): void {
  const count = (outcome: Verdict["outcome"]) => verdicts.filter((verdict) => verdict.outcome === outcome).length;
  const summary = { passed: count("passed"), failed: count("failed") + left.length, skipped: count("skipped") };
  const seconds = (Date.now() - Date.parse(origin.startedAt)) / 1_000;
  const figures = { ...origin, seconds, seed, nodes, ...summary, left, verdicts };
  finishRun(context, flags, figures, interrupted);
}
