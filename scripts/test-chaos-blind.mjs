/**
 * The `chaos-blind` suite of `npm run test:full` is a self-test of the chaos tests. It injects every fault, or those
 * named as arguments, while the nodes are prevented from reporting any change. Each chaos test must then fail. This
 * suite reports two kinds of errors:
 * - A chaos test passes anyway, so it does not really check what the nodes report.
 * - A node still reports the fault, so the suppression of reports is broken.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { parseReportFlags, Report } from "./lib/report.mjs";

const flags = parseReportFlags(process.argv.slice(2));
const report = new Report("chaos-blind", flags);
const faults = flags.rest.length > 0 ? flags.rest : ["--all"];
const args = [
  "packages/meshwork/bin/mesh.js",
  "chaos",
  "run",
  ...faults,
  "--blind",
  "--json",
  "--out",
  "out/chaos-blind/run.json",
];
const run = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
const closed = once(run, "close");
let isOver = false;
for await (const line of createInterface({ input: run.stdout })) {
  const { event, ...verdict } = JSON.parse(line);
  if (event === "verdict") judge(verdict);
  if (event === "summary") isOver = true;
}
await closed;
if (!isOver) report.fail("chaos-blind", "the run ended without a summary");
process.exitCode = report.finish();

function judge({ fault, outcome, reasons, witnesses = [] }) {
  const seeing = witnesses.filter(({ waitedMs }) => waitedMs !== null).map(({ name }) => name);
  if (outcome === "skipped") report.skip(fault, reasons.join("; "));
  else if (outcome === "passed") report.fail(fault, "it passed although detection was off");
  else if (seeing.length > 0) report.fail(fault, `reported by blind witnesses: ${seeing.join(", ")}`);
  else if (reasons.some((reason) => reason.startsWith("not detected within "))) report.pass(fault);
  else report.fail(fault, `it failed for another reason: ${reasons.join("; ")}`);
}
