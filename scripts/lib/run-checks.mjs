/** Runs the suites of `.ci/run` or `npm run check` side by side, and prints their results. */
import { availableParallelism } from "node:os";
import { fillCores } from "./fill-cores.mjs";
import { excerpt, failuresIn, runSuite, tableOf } from "./run-suite.mjs";

/** @param {string} text */
export const say = (text) => process.stdout.write(`${text}\n`);

/**
 * Runs one suite and prints a line with its result. If it fails, the end of its log comes first.
 * @param {Parameters<typeof runSuite>[0]} suite
 */
export async function check(suite) {
  const result = await runSuite(suite);
  const { name, seconds, passed, failed, skipped } = result;
  if (failed > 0) say(`\n${excerpt(result.log)}\n`);
  say(`${name}: ${passed} passed, ${failed} failed, ${skipped} skipped in ${seconds} s`);
  return result;
}

/** @param {readonly import("./suites.mjs").MeasuredSuite[]} suites */
export function checkAll(suites) {
  say(`running ${suites.map(({ name }) => name).join(", ")}; their output goes to out/suites`);
  return fillCores(suites, availableParallelism(), check);
}

/**
 * Prints the table of suites, the failures and skips, and the line "N passed, N failed". Returns the exit code.
 * @param {Awaited<ReturnType<typeof check>>[]} results
 * @param {{ isStrict: boolean }} options If `isStrict`, a skipped test counts as a failure.
 */
export function summarize(results, { isStrict }) {
  /** @param {"passed" | "failed" | "skipped"} key */
  const sum = (key) => results.reduce((total, result) => total + result[key], 0);
  say(`\n${tableOf(results)}`);
  say(`total time: ${Math.round(process.uptime())} s`);
  for (const { name, failed, skipped, log } of results) {
    if (failed > 0 || (isStrict && skipped > 0)) say(`FAILED ${name}: ${failed} failed, ${skipped} skipped`);
    if (failed + skipped > 0) for (const line of failuresIn(log)) say(line);
  }
  const [failed, skipped] = isStrict ? [sum("failed") + sum("skipped"), 0] : [sum("failed"), sum("skipped")];
  say(`${sum("passed")} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ""}`);
  return failed === 0 ? 0 : 1;
}
