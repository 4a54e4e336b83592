/** Runs vitest and adds the result of each test to a report. */
import { spawn } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { createInterface } from "node:readline";

/**
 * Runs vitest. Resolves with the time that each test file took, if the vitest configuration measures it (see
 * tests/kit/file-cost.ts).
 * - `suite` is the name under which a failure of the whole run is reported.
 * - `results` is the name of the file for vitest's results.
 * - `unexplained` is the reason to report for a skipped test that gives none.
 * - `prefix` is printed before each line, to tell concurrent suites apart.
 */
export async function runVitest(
  report,
  {
    config,
    args,
    env = {},
    suite = `test:${report.command}`,
    results: resultsName = "results",
    unexplained = "excluded by the given pattern",
    prefix = "",
  },
) {
  // The file name contains the pid, because CI runs several suites of one command at the same time.
  const resultsFile = resolve("out", report.command, `${resultsName}-${process.pid}.json`);
  mkdirSync(dirname(resultsFile), { recursive: true });
  const reporters = ["--reporter=default", "--reporter=./scripts/lib/vitest-reporter.mjs"];
  const command = [
    join("node_modules", "vitest", "vitest.mjs"),
    "run",
    "--passWithNoTests",
    "--config",
    config,
    ...reporters,
    ...args,
  ];
  // Vitest's output goes to standard error, because standard output is reserved for the summary of the test results.
  const child = spawn(process.execPath, command, {
    stdio: ["ignore", "pipe", "pipe"],
    env: { ...environmentOfTests(), ...env, MESH_VITEST_RESULTS: resultsFile, NO_COLOR: process.env.NO_COLOR ?? "1" },
  });
  for (const stream of [child.stdout, child.stderr])
    createInterface({ input: stream }).on("line", (line) => process.stderr.write(`${prefix}${line}\n`));
  const ended = await new Promise((done) => child.once("close", (status, signal) => done({ status, signal })));
  if (!existsSync(resultsFile)) {
    report.fail(suite, `the test runner ended with ${ended.signal ?? ended.status} before any result`);
    return {};
  }
  const { results, costs } = JSON.parse(readFileSync(resultsFile, "utf8"));
  rmSync(resultsFile);
  for (const { id, state, message, note, durationMs } of results) {
    if (state === "passed") report.pass(id, { durationMs });
    else if (state === "failed") report.fail(id, (message ?? "failed").split("\n")[0]);
    else report.skip(id, note ?? unexplained);
  }
  if (ended.status !== 0 && !results.some((result) => result.state === "failed"))
    report.fail(suite, `the test runner ended with ${ended.signal ?? ended.status}`);
  return costs;
}

/**
 * Returns the environment without NODE_EXTRA_CA_CERTS. That variable makes Node.js load all certificates at startup,
 * which doubles the startup time of each of the tests' thousands of processes. Only the full tests keep the variable,
 * because they install earlier versions from the network.
 */
function environmentOfTests() {
  const { NODE_EXTRA_CA_CERTS: _, ...withoutCertificates } = process.env;
  return process.env.MESH_TEST_FULL === "1" ? process.env : withoutCertificates;
}
