/** Runs one suite as a separate process, writes its output to a file, and reads its result. */
import { spawn } from "node:child_process";
import { closeSync, mkdirSync, openSync, readFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { endedChildrenSeconds } from "./processor-time.mjs";

/** No suite takes this long unless it hangs. */
const HANG_LIMIT_MS = 60 * 60_000;
const EXCERPT_LINES = 250;
const MOST_FAILURES = 10;
const LONGEST_FAILURE = 300;
const SUMMARY = /^(\d+) passed, (\d+) failed(?:, (\d+) skipped)?$/;

/**
 * The CPU time that has already been attributed to finished suites. When a suite finishes, its CPU time is
 * `endedChildrenSeconds()` minus this value.
 */
let accountedSeconds = 0;

/**
 * Runs a test suite and counts its results. The counts come from the last line of the suite's output, "N passed, N
 * failed[, N skipped]". A suite without such a line counts as one test, judged by its exit code.
 * @param {import("./suites.mjs").Suite} suite
 * @param {{ onLine?: (line: string) => void }} [options]
 * @returns {Promise<{ name: string, passed: number, failed: number, skipped: number, seconds: number, processorSeconds:
 * number, log: string }>}
 */
export async function runSuite({ name, command: [program, ...args], env = {} }, { onLine } = {}) {
  mkdirSync(join("out", "suites"), { recursive: true });
  const log = join("out", "suites", `${name}.log`);
  const file = openSync(log, "w");
  const startedMs = performance.now();
  const child = spawn(program, args, {
    stdio: ["ignore", "pipe", "pipe"],
    env: { ...process.env, ...env },
    timeout: HANG_LIMIT_MS,
  });
  let last = "";
  const take = (line) => {
    writeSync(file, `${line}\n`);
    onLine?.(line);
  };
  createInterface({ input: child.stderr }).on("line", take);
  createInterface({ input: child.stdout }).on("line", (line) => {
    if (line.trim() !== "") last = line.trim();
    take(line);
  });
  let processorSeconds = 0;
  child.once("exit", () => {
    const total = endedChildrenSeconds();
    processorSeconds = Math.round(total - accountedSeconds);
    accountedSeconds = total;
  });
  const code = await new Promise((resolve) => {
    child.once("error", (error) => {
      take(error.message);
      resolve(1);
    });
    child.once("close", (exitCode) => resolve(exitCode ?? 1));
  });
  closeSync(file);
  const seconds = Math.round((performance.now() - startedMs) / 1_000);
  return { name, ...countsOf(last, code), seconds, processorSeconds, log };
}

/**
 * Parses the counts in a suite's last line. If the exit code is not 0, at least one failure counts, whatever that line
 * says. The function is exported for its test.
 */
export function countsOf(lastLine, code) {
  const [, passed, failed, skipped = 0] = SUMMARY.exec(lastLine) ?? [];
  const counts =
    passed === undefined
      ? { passed: code === 0 ? 1 : 0, failed: 0, skipped: 0 }
      : { passed: Number(passed), failed: Number(failed), skipped: Number(skipped) };
  if (code !== 0 && counts.failed === 0) counts.failed = 1;
  return counts;
}

/** The last lines of a suite's output, where test runners list their failures. */
export function excerpt(log) {
  const lines = readFileSync(log, "utf8").trimEnd().split("\n");
  return lines.slice(-EXCERPT_LINES).join("\n");
}

/** Returns the FAILED and SKIPPED lines of a suite's log, shortened. */
export function failuresIn(log) {
  const lines = readFileSync(log, "utf8").split("\n");
  return lines
    .filter((line) => /^(FAILED|SKIPPED) /.test(line))
    .map((line) => line.slice(0, LONGEST_FAILURE))
    .slice(0, MOST_FAILURES);
}

/** Formats the results as a table with one row per suite. */
export function tableOf(results) {
  const width = Math.max(...results.map(({ name }) => name.length));
  const row = (name, ...cells) => `${name.padEnd(width)}${cells.map((cell) => String(cell).padStart(9)).join("")}`;
  return [
    row("suite", "seconds", "CPU s", "passed", "failed", "skipped"),
    ...results.map(({ name, seconds, processorSeconds, passed, failed, skipped }) =>
      row(name, seconds, processorSeconds, passed, failed, skipped),
    ),
  ].join("\n");
}
