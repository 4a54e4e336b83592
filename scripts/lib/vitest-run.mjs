/** Runs vitest and adds the result of each test to a report. */
import { spawn } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";

/**
 * Runs vitest. Resolves with the time that each test file took, if the vitest configuration measures it (see
 * tests/kit/file-cost.ts).
 * @param {import("./report.mjs").Report} report
 * @param {object} options
 * @param {string} options.config
 * @param {string[]} options.args
 * @param {Record<string, string>} [options.env]
 * @param {string} [options.suite] The name under which a failure of the whole run is reported.
 * @param {string} [options.unexplained] The reason to report for a skipped test that gives none.
 * @param {(line: string) => void} [options.onOutput] Gets each line that vitest or a test prints.
 * @param {import("../test/screen.mjs").Screen} [options.screen] Shows the progress and the details of failures.
 */
export async function runVitest(
  report,
  {
    config,
    args,
    env = {},
    suite = `test:${report.command}`,
    unexplained = "excluded by the given pattern",
    onOutput = report.log,
    screen,
  },
) {
  const reporters = ["--reporter=default", "--reporter=./scripts/lib/vitest-reporter.mjs"];
  const vitest = join("node_modules", "vitest", "vitest.mjs");
  const child = spawn(
    process.execPath,
    [vitest, "run", "--passWithNoTests", "--config", config, ...reporters, ...args],
    {
      stdio: ["ignore", "pipe", "pipe", "pipe"],
      env: { ...environmentOfTests(), ...env, NO_COLOR: process.env.NO_COLOR ?? "1" },
    },
  );
  for (const input of [child.stdout, child.stderr]) createInterface({ input }).on("line", onOutput);

  const costs = {};
  let hasFailed = false;
  let hasEnded = false;
  createInterface({ input: child.stdio[3] }).on("line", (line) => {
    const { files, file, cost, results = [], isEnd = false } = JSON.parse(line);
    for (const { id, state, message, detail, note, durationMs } of results) {
      if (state === "passed") report.pass(id, { durationMs });
      else if (state === "failed") {
        hasFailed = true;
        report.fail(id, message);
        screen?.explainFailure(detail);
      } else report.skip(id, note ?? unexplained);
    }
    if (files !== undefined) screen?.expectFiles(files);
    if (file !== undefined) screen?.countFile();
    if (cost !== undefined) costs[file] = cost;
    hasEnded ||= isEnd;
  });
  const ending = await new Promise((done) => child.once("close", (status, signal) => done(signal ?? status)));
  if (!hasEnded) report.fail(suite, `the test runner ended with ${ending} before its last result`);
  else if (ending !== 0 && !hasFailed) report.fail(suite, `the test runner ended with ${ending}`);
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
