/** `mesh soak --accelerated`: simulates days of a mesh with one fault after the other, writes the reports and returns the exit code. */

import { randomInt } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { buildVirtualReport, commitOf, machineOf, runVirtualSoak, type VirtualSoakReport } from "@meshwork/chaos";
import { type CommandContext, commandLine, table, unmarked } from "@meshwork/cli";
import { checksText, printChecks, printProgress, type SoakFlags } from "./soak-command.js";

const NODES = 18;
const MAX_DRAWN_SEED = 1_000_000;

export async function acceleratedCommand(
  context: CommandContext,
  flags: SoakFlags & { readonly quiet: number },
): Promise<number> {
  const { io } = context;
  const seed = flags.seed ?? randomInt(MAX_DRAWN_SEED);
  const directory = resolve(io.cwd, flags.out ?? join("out", "soak", `virtual-${seed}`));
  const say = (text: string) => printProgress(context, flags, text);
  say(`seed ${seed}; reports in ${directory}`);
  // Read the commit before the run, because the checkout may change during the run.
  const origin = { commit: commitOf(), machine: machineOf() };
  const options = { seed, nodes: NODES, durationMs: flags.duration, everyMs: flags.interval, quietMs: flags.quiet };
  const run = await runVirtualSoak({ options, progress: say, signal: io.untilInterrupted() });
  const report = buildVirtualReport(run);
  const span = (ms: number) => `${ms / 60_000}m`;
  const times = { duration: span(flags.duration), interval: span(flags.interval), quiet: span(flags.quiet) };
  const command = commandLine(["mesh soak"], { accelerated: true, seed, ...times });
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, "report.json"), `${JSON.stringify({ command, ...origin, ...report }, undefined, 1)}\n`);
  const text = reportText(report, `${command}\ncommit ${origin.commit ?? "unknown"}`);
  writeFileSync(join(directory, "report.txt"), text);
  return printChecks(context, report, flags, text);
}

function reportText(report: VirtualSoakReport, head: string): string {
  const number = (value: number | null) => (value === null ? "–" : `${value}`);
  const rows = table(
    [
      { title: "fault", cell: ({ fault }) => fault },
      { title: "runs", cell: ({ runs }) => `${runs}`, align: "right" },
      { title: "failed", cell: ({ failed }) => `${failed}`, align: "right" },
      { title: "p50 ms", cell: ({ p50Ms }) => number(p50Ms), align: "right" },
      { title: "p99 ms", cell: ({ p99Ms }) => number(p99Ms), align: "right" },
      { title: "max ms", cell: ({ maxMs }) => number(maxMs), align: "right" },
      { title: "max recovery ms", cell: ({ healedMaxMs }) => number(healedMaxMs), align: "right" },
    ],
    report.faults,
    undefined,
  );
  const facts = Object.entries(report.figures).map(([name, value]) => `${name} ${value}`);
  return `${head}\n${facts.join(", ")}\n\n${unmarked(rows)}\n${checksText(report)}`;
}
