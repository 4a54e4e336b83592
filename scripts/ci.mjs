/**
 * The program behind `.ci/run`. It installs what the test suites need, and runs them in the order of lib/suites.mjs.
 * Then it prints a table of durations and the line "N passed, N failed". A skipped test counts as a failure here.
 *
 * Some suites declare their input files. Such a suite is left out if those files have not changed since it last passed
 * on this machine. `--all` runs it anyway.
 *
 * This script must not import any dependency, because it starts before the dependencies are installed.
 */
import { stampOf } from "./lib/passed-suites.mjs";
import { excerpt, failuresIn, runSuite, tableOf } from "./lib/run-suite.mjs";
import { CI_SUITES, FULL_SUITES, OTHER_NODES } from "./lib/suites.mjs";

/** The number of suites that run at once. With only three, two cores would be idle for a quarter of the time. */
const SLOTS = 4;
/**
 * If `npm test` takes more seconds than this, the machine counts as slow, and the other suites run one at a time. With
 * parallel suites, nodes and browser pages would run into their timeouts on such a machine.
 */
const SLOW_TEST_S = 300;

const say = (text) => process.stdout.write(`${text}\n`);
const startedMs = performance.now();
const results = [];

async function run(suite) {
  const { hasPassed, markPassed } = stampOf(suite);
  if (hasPassed && !process.argv.includes("--all")) {
    say(`${suite.name}: left out, because it has passed on this machine and its inputs are unchanged`);
    return suite.substitute === undefined || run(suite.substitute);
  }
  const substitute = suite.substitute && stampOf(suite.substitute);
  const result = await runSuite(suite);
  results.push(result);
  const { name, seconds, passed, failed, skipped } = result;
  if (failed + skipped === 0) {
    markPassed();
    substitute?.markPassed();
  } else say(`\n${excerpt(result.log)}\n`);
  say(`${name}: ${passed} passed, ${failed} failed, ${skipped} skipped in ${seconds} s`);
  return failed === 0;
}

const ready = await Promise.all([
  run({ name: "tools", command: [".ci/install", ...OTHER_NODES] }),
  run({ name: "build", command: [process.execPath, "scripts/bootstrap.mjs", "prepare"] }),
]);
if (ready.every(Boolean)) {
  for (const suite of CI_SUITES.filter(({ isFirst }) => isFirst)) await run(suite);
  const isSlow = results.at(-1).seconds > SLOW_TEST_S;
  if (isSlow) say("this machine is slow, so one suite runs at a time");
  const waiting = CI_SUITES.filter(({ isFirst, isBeside }) => !isFirst && (isSlow || !isBeside));
  const worker = async () => {
    while (waiting.length > 0) await run(waiting.shift());
  };
  const beside = CI_SUITES.filter(({ isBeside }) => isBeside && !isSlow).map(run);
  await Promise.all([...Array.from({ length: isSlow ? 1 : SLOTS }, worker), ...beside]);
}

const sum = (key) => results.reduce((total, result) => total + result[key], 0);
say(`\n${tableOf(results)}`);
say(`total time: ${Math.round((performance.now() - startedMs) / 1_000)} s`);
say(`run only by npm run test:full: ${FULL_SUITES.map(({ name }) => name).join(", ")}`);
for (const { name, failed, skipped, log } of results) {
  if (failed + skipped === 0) continue;
  say(`FAILED ${name}: ${failed} failed, ${skipped} skipped`);
  for (const line of failuresIn(log)) say(`  ${line}`);
}
const failed = sum("failed") + sum("skipped");
say(`${sum("passed")} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
