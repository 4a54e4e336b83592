/**
 * The program behind `.ci/run`. It installs what the test suites need, and runs the same suites on every machine. Then
 * it prints a table of durations and the line "N passed, N failed". A skipped test counts as a failure here.
 *
 * This script must not import any dependency, because it starts before the dependencies are installed.
 */
import { check, checkAll, say, summarize } from "./lib/run-checks.mjs";
import { CI_SUITES, FULL_SUITES, OTHER_NODES } from "./lib/suites.mjs";

const results = await Promise.all([
  check({ name: "tools", command: [".ci/install", ...OTHER_NODES] }),
  check({ name: "build", command: [process.execPath, "scripts/bootstrap.mjs", "prepare"] }),
]);
if (results.every(({ failed }) => failed === 0)) results.push(...(await checkAll(CI_SUITES)));
say(`run only by npm run test:full: ${FULL_SUITES.map(({ name }) => name).join(", ")}`);
process.exitCode = summarize(results, { isStrict: true });
