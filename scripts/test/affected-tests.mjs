/**
 * Decides which tests `npm test -- changed` runs. This file does no I/O; changed.mjs reads the checkout.
 *
 * A test is affected if it uses a changed file, directly or through other files. A change in a low-level package
 * affects nearly all tests. Tests are therefore selected in this order, until their estimated run time reaches a
 * minute:
 *
 * 1. Changed test files, and the test beside each changed file. These always run.
 * 2. The tests of the changed package.
 * 3. The simulator's tests, whose random schedules find most bugs in the simulated packages.
 * 4. The integration test that capabilities.mjs assigns to the changed source.
 * 5. All other tests.
 *
 * Within each step, tests that are fewer folders away from the change come first. Among equally near tests, the fastest
 * comes first.
 */
import { posix } from "node:path";

/**
 * The budget for a run of about a minute on two cores. Both values are sums over the selected test files. `seconds`
 * exceeds 60 because several files run at a time.
 */
export const MINUTE = { processorSeconds: 80, seconds: 280 };
/** A change of these files, or of a file that they use, can affect every test. */
const SETTINGS = /^(package(-lock)?\.json|tsconfig[^/]*\.json|vitest[^/]*\.ts|scripts\/build\.mjs)$/;
/**
 * Matches the sources of the programs that integration tests start. The tests do not import these files, so the import
 * graph misses this dependency.
 */
const PROGRAM_SOURCE = /^packages\/(?!simulator\/|iroh-native\/src\/|.*\.test\.tsx?$|.*\/testing\/)/;

/**
 * @typedef {object} Checkout
 * @property {readonly string[]} tests All test files that can be chosen.
 * @property {ReadonlyMap<string, ReadonlySet<string>>} users The files that use each file directly.
 * @property {readonly { file: string, sources: readonly string[] }[]} capabilities
 * @property {(file: string) => import("./costs.mjs").Cost} costOf
 */

/**
 * Finds the tests that the changed files affect. `chosen` lists the tests that fit into the time budget, and `left`
 * lists the rest.
 * @param {readonly string[]} changed
 * @param {Checkout} checkout
 * @returns {{ chosen: string[], left: string[] }}
 */
export function affectedTests(changed, { tests, users, capabilities, costOf }, budget = MINUTE) {
  const distances = distancesFrom(changed, users);
  /** @type {Map<string, number>} The distance of the nearest affected file in each folder. */
  const folders = new Map();
  for (const [file, distance] of distances)
    folders.set(posix.dirname(file), Math.min(distance, folders.get(posix.dirname(file)) ?? distance));

  const changesAll = [...distances.keys()].some((file) => SETTINGS.test(file));
  const changesPrograms = changed.some((file) => PROGRAM_SOURCE.test(file));
  /** @param {string} test */
  const isAffected = (test) => changesAll || distances.has(test) || (changesPrograms && isIntegration(test));
  /** @param {string} test */
  const stepOf = (test) => {
    if (changed.some((file) => stemOf(file) === stemOf(test))) return 1;
    if (!isIntegration(test) && changed.some((file) => packageOf(file) === packageOf(test))) return 2;
    if (packageOf(test) === "packages/simulator") return 3;
    const { sources = [] } = capabilities.find(({ file }) => file === test) ?? {};
    return changed.some((file) => sources.some((source) => file.startsWith(source))) ? 4 : 5;
  };
  /**
   * Returns a test's distance from the changed files: the number of folder boundaries that the chain of imports between
   * them crosses. A unit test gets the smallest distance of any file in its folder. An integration test gets its own
   * distance, because all integration tests share one folder.
   * @param {string} test
   */
  const distanceOf = (test) =>
    (isIntegration(test) ? distances.get(test) : folders.get(posix.dirname(test))) ?? Number.MAX_SAFE_INTEGER;

  const ranked = tests
    .filter(isAffected)
    .map((test) => ({ test, step: stepOf(test), distance: distanceOf(test), ...costOf(test) }))
    .sort((one, other) => one.step - other.step || one.distance - other.distance || one.seconds - other.seconds);
  const result = { chosen: [], left: [] };
  const used = { processorSeconds: 0, seconds: 0 };
  for (const { test, step, seconds, processorSeconds } of ranked) {
    const fits =
      used.processorSeconds + processorSeconds <= budget.processorSeconds && used.seconds + seconds <= budget.seconds;
    if (step === 1 || fits) {
      used.processorSeconds += processorSeconds;
      used.seconds += seconds;
      result.chosen.push(test);
    } else result.left.push(test);
  }
  return result;
}

/**
 * Returns each file that depends on a changed file, with the smallest number of folder boundaries on an import path
 * between them.
 * @param {readonly string[]} changed
 * @param {Checkout["users"]} users
 */
function distancesFrom(changed, users) {
  const distances = new Map(changed.map((file) => [file, 0]));
  const waiting = [...changed];
  for (const file of waiting) {
    for (const user of users.get(file) ?? []) {
      const distance = distances.get(file) + (posix.dirname(user) === posix.dirname(file) ? 0 : 1);
      if (distance >= (distances.get(user) ?? Number.POSITIVE_INFINITY)) continue;
      distances.set(user, distance);
      waiting.push(user);
    }
  }
  return distances;
}

/** @param {string} file */
const isIntegration = (file) => file.startsWith("tests/integration/");
/** @param {string} file */
const packageOf = (file) => file.split("/", 2).join("/");
/** A file and the test beside it have the same stem. @param {string} file */
const stemOf = (file) => file.replace(/((\.integration)?\.test)?\.\w+$/, "");
