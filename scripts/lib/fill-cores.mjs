/** Decides when each suite starts, so that the suites together keep the processor busy without overloading it. */

/**
 * The suites may together ask for this many times the cores that exist. A suite's load is a mean, so with a factor of 1
 * a core would be idle whenever a suite waits.
 */
const OVERBOOKING = 1.15;

/**
 * Runs all suites, and resolves with their results. A suite's load is the number of cores that it keeps busy on
 * average. Whenever a suite ends, each waiting suite whose load fits starts, the longest first.
 * @template {{ seconds: number, processorSeconds: number }} Suite
 * @template Result
 * @param {readonly Suite[]} suites
 * @param {number} cores
 * @param {(suite: Suite) => Promise<Result>} run
 * @returns {Promise<Result[]>}
 */
export async function fillCores(suites, cores, run) {
  /** @param {Suite} suite */
  const loadOf = ({ seconds, processorSeconds }) => processorSeconds / seconds;
  const waiting = new Set(suites.toSorted((one, other) => other.seconds - one.seconds));
  /** @type {Map<Suite, Promise<unknown>>} */
  const running = new Map();
  /** @type {Result[]} */
  const results = [];
  while (waiting.size + running.size > 0) {
    for (const suite of waiting) {
      const load = [suite, ...running.keys()].reduce((sum, each) => sum + loadOf(each), 0);
      if (running.size > 0 && load > cores * OVERBOOKING) continue;
      waiting.delete(suite);
      const ended = run(suite).then((result) => results.push(result));
      running.set(
        suite,
        ended.finally(() => running.delete(suite)),
      );
    }
    await Promise.race(running.values());
  }
  return results;
}
