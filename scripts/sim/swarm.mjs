/**
 * `npm run sim -- swarm`: simulates a mesh under random faults, once for each random seed. When the faults end, the
 * nodes must form one connected mesh again.
 */

/**
 * Returns the simulations to run, and a function that checks their results. With `isSafetyOnly`, that function checks
 * only that no invariant was violated. It does not check that the nodes form one mesh again after the faults.
 */
export function swarmPlan({ first = 1, seeds = 100, observers = 0, isSafetyOnly = false } = {}) {
  const tasks = Array.from({ length: seeds }, (_, index) => ({
    kind: "swarm",
    command: "replay",
    options: { seed: first + index, observers },
  }));
  const judge = (finished, { check, log }) => {
    const recoveredMs = [];
    let virtualMs = 0;
    for (const { task, result } of finished) {
      const { violations, unrecovered, recoveredAfterMs } = result;
      const wrong = isSafetyOnly ? violations : [...violations, ...unrecovered];
      check(`swarm seed ${task.options.seed}`, wrong.length === 0, wrong[0], task);
      if (recoveredAfterMs !== undefined) recoveredMs.push(recoveredAfterMs);
      virtualMs += result.virtualMs;
    }
    recoveredMs.sort((a, b) => a - b);
    const p99Ms = recoveredMs[Math.ceil(recoveredMs.length * 0.99) - 1];
    const hours = (virtualMs / 3_600_000).toFixed(1);
    log(`recovered ${recoveredMs.length} of ${finished.length} swarms, p99 ${p99Ms} ms; ${hours} virtual hours`);
    return { recovered: recoveredMs.length, recoveredP99Ms: p99Ms, virtualMs };
  };
  return { tasks, judge };
}
