/**
 * `npm run bench [-- NAME…|all] [--check] [--json] [--out FILE]` runs benchmarks, prints a table and writes JSON. Keep
 * the machine otherwise idle. A benchmark can define limits that its results must meet, and goals that are only
 * reported. The table shows which limits and goals were missed. With `--check`, the command fails if a limit is missed.
 * `--NAME VALUE` sets an option that a benchmark exports, such as `membership --kills 30`. The value is a whole number,
 * unless the benchmark's `optionTypes` says otherwise.
 *
 * Each benchmark runs in a process of its own, and the report is saved after each benchmark.
 */
import { fork } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { commitOf, machineOf } from "@meshwork/chaos";
import { parseReportFlags, Report } from "../scripts/lib/report.mjs";

const BENCHMARKS = ["boot", "idle", "request", "change"];
/** These benchmarks take minutes each, and run only if they are named. */
const LONG = [
  "admission",
  "age",
  "archive",
  "backbone",
  "card",
  "clients",
  "groups",
  "idle-groups",
  "closing",
  "compression",
  "console",
  "delays",
  "entrances",
  "kafka",
  "keeper",
  "leaves",
  "ledger",
  "lifecycle",
  "membership",
  "memory",
  "messages",
  "mqtt",
  "nats",
  "networks",
  "nodes",
  "outage",
  "overview",
  "parquet",
  "parts",
  "relay",
  "service",
  "sink",
  "sites",
  "strangers",
  "topics",
  "transport",
  "wire",
];
/** An option's `parse` returns undefined if the word is not a valid value. */
const WHOLE_NUMBER = {
  expected: "a whole number",
  parse: (word) => (Number.isInteger(Number(word)) && Number(word) >= 0 ? Number(word) : undefined),
};

if (process.argv.includes("--help") || process.argv.includes("-h")) {
  process.stdout.write(`Usage: npm run bench -- [NAME…|all] [--check] [--json] [--out FILE] [--OPTION VALUE]

Measures on this machine. Run nothing beside it.

  --check   fail if a limit is missed
  --json    print the results as JSON
  --out     also write them to this file

By default: ${BENCHMARKS.join(", ")}
Minutes each, only if named: ${LONG.join(", ")}
`);
  process.exit();
}
const flags = parseReportFlags(process.argv.slice(2));
const { names, options, check } = parse(flags.rest);
const report = new Report("bench", flags);
const measured = {};
const benchmarks = new Map();
for (const name of names.length > 0 ? names : BENCHMARKS) benchmarks.set(name, await import(`./${name}.mjs`));
for (const [option, word] of options) {
  const taker = [...benchmarks.values()].find(({ options = {} }) => option in options);
  if (taker === undefined) usage(`nobody here takes --${option}`);
  const type = taker.optionTypes?.[option] ?? WHOLE_NUMBER;
  options.set(
    option,
    (word === undefined ? undefined : type.parse(word)) ?? usage(`--${option} takes ${type.expected}`),
  );
}
// If the `--out` file exists, keep its results for the benchmarks that do not run this time. A report can thus be
// updated one benchmark at a time.
const former = flags.out !== undefined && existsSync(flags.out) ? JSON.parse(readFileSync(flags.out, "utf8")) : {};
// Ask for the commit only once, because saving the report may change a file of the checkout.
const commit = commitOf();
for (const [name, benchmark] of benchmarks) {
  const own = Object.keys(benchmark.options ?? {}).filter((option) => options.has(option));
  report.log(`\n${benchmark.title}`);
  try {
    const startMs = performance.now();
    const chosen = Object.fromEntries(own.map((option) => [option, options.get(option)]));
    const result = await runInChild(name, { ...benchmark.options, ...chosen });
    const seconds = Math.round((performance.now() - startMs) / 1_000);
    // A benchmark that was skipped as a whole has no figures, and must not replace its earlier results.
    if (Object.keys(result.figures).length > 0)
      measured[name] = { at: new Date().toISOString(), commit, cpu: machineOf().cpu, seconds, ...result };
    for (const [peer, version] of Object.entries(result.peers ?? {})) report.log(`  beside ${peer} ${version}`);
    if (benchmark.tableOf === undefined) table(result.figures);
    else for (const line of benchmark.tableOf(result.figures)) report.log(`  ${line}`);
    for (const { id, ok } of result.checks) {
      if (ok) report.pass(`${name}: ${id}`);
      else if (check) report.fail(`${name}: ${id}`, "limit missed");
      else report.log(`  limit missed: ${id}`);
    }
    for (const { id, reason } of result.skipped ?? []) report.skip(`${name}: ${id}`, reason);
    for (const { id, ok } of result.goals ?? []) report.log(`  ${ok ? "goal met" : "goal missed"}: ${id}`);
    if (result.checks.length === 0 || !check) report.pass(`${name}: measured`);
  } catch (error) {
    report.fail(name, error.message);
  }
  report.save(allResults());
}
process.exitCode = report.finish(allResults());

function allResults() {
  const isPartial = Object.keys(former.measured ?? {}).some((name) => !(name in measured));
  return { machine: isPartial ? former.machine : machineOf(), measured: { ...former.measured, ...measured } };
}

/** Resolves with the benchmark's result when its process has ended. */
async function runInChild(name, options) {
  const program = new URL("./lib/run-child.mjs", import.meta.url);
  // Unlike JSON, this serialisation keeps figures such as `Infinity`.
  const child = fork(program, [JSON.stringify({ name, options })], { serialization: "advanced" });
  let outcome;
  child.once("message", (message) => {
    outcome = message;
  });
  const [code, signal] = await once(child, "close");
  if (outcome?.result === undefined) throw new Error(outcome?.failure ?? `its process ended with ${signal ?? code}`);
  return outcome.result;
}

function table(figures, prefix = "") {
  for (const [key, value] of Object.entries(figures)) {
    if (typeof value === "object") table(value, `${prefix}${key}.`);
    else report.log(`  ${`${prefix}${key}`.padEnd(44)} ${value}`);
  }
}

function parse(words) {
  const names = [];
  const options = new Map();
  let check = false;
  for (let i = 0; i < words.length; i++) {
    const word = words[i];
    if (word === "--check") check = true;
    else if (word.startsWith("--")) options.set(word.slice(2), words[++i]);
    else if (word === "all") names.push(...BENCHMARKS, ...LONG);
    else if ([...BENCHMARKS, ...LONG].includes(word)) names.push(word);
    else usage(`unknown benchmark ${JSON.stringify(word)}; there are ${[...BENCHMARKS, ...LONG, "all"].join(", ")}`);
  }
  return { names, options, check };
}

function usage(text) {
  process.stderr.write(`${text}\n`);
  process.exit(2);
}
