/**
 * The program behind `.ci/run`. It installs what the test suites need, and runs the same suites on every machine. Then
 * it prints a table of durations and the line "N passed, N failed". A skipped test counts as a failure here.
 *
 * This script must not import any dependency, because it starts before the dependencies are installed.
 */
import { check, checkAll, say, summarize } from "./lib/run-checks.mjs";
import { ALL_CI_SUITES, CI_SUITES, FULL_SUITES, OTHER_NODES } from "./lib/suites.mjs";

const [flag, ...surplus] = process.argv.slice(2);
if ((flag ?? "--all") !== "--all" || surplus.length > 0) {
  say("Usage: .ci/run [--all]\n\n  --all  also run the suites with real processes, networks and third-party programs");
  process.exit(flag === "--help" ? 0 : 2);
}
const suites = flag === "--all" ? ALL_CI_SUITES : CI_SUITES;
const namesOf = (list) => list.map(({ name }) => name).join(", ");

const results = await Promise.all([
  check({ name: "tools", command: [".ci/install", ...(flag === "--all" ? OTHER_NODES : [])] }),
  check({ name: "build", command: [process.execPath, "scripts/bootstrap.mjs", "prepare"] }),
]);
if (results.every(({ failed }) => failed === 0)) results.push(...(await checkAll(suites)));
if (suites === CI_SUITES) say(`run only by .ci/run --all: ${namesOf(ALL_CI_SUITES.slice(CI_SUITES.length))}`);
say(`run only by npm run test:full: ${namesOf(FULL_SUITES)}`);
process.exitCode = summarize(results, { isStrict: true });
