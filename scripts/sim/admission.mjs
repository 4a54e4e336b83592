/**
 * `npm run sim -- admission [--seeds N]`: runs N random simulations of a closed mesh, each with its own random seed.
 * Prints only failures and a summary.
 */
import { runParallel } from "../../packages/simulator/dist/index.js";

export async function runAdmissionSeeds({ first, seeds }, report, { commit, workers }) {
  const tasks = Array.from({ length: seeds }, (_, index) => ({ kind: "admission", options: { seed: first + index } }));
  const sums = { charters: 0, refusals: 0, virtualMs: 0 };
  const recoveredMs = [];
  let longestListedMs = 0;
  await runParallel(
    tasks,
    ({ task, result, error }) => {
      const id = `admission seed ${task.options.seed}`;
      const wrong = error ?? result.violations[0];
      if (wrong === undefined) report.pass(id, result);
      else report.fail(id, `${wrong} (commit ${commit}; npm run sim -- admission --seed ${task.options.seed})`, result);
      if (result === undefined) return;
      for (const name of Object.keys(sums)) sums[name] += result[name];
      longestListedMs = Math.max(longestListedMs, result.longestListedMs);
      if (result.recoveredAfterMs !== undefined) recoveredMs.push(result.recoveredAfterMs);
    },
    workers,
  );
  const slowestMs = Math.max(0, ...recoveredMs);
  report.log(
    `${sums.charters} charters, ${sums.refusals} refusals, ${(sums.virtualMs / 3_600_000).toFixed(1)} virtual hours; ` +
      `revoked nodes were gone within ${longestListedMs} ms; ${recoveredMs.length} of ${seeds} meshes were right again, ` +
      `the slowest after ${slowestMs} ms`,
  );
  return { ...sums, longestListedMs, recovered: recoveredMs.length, slowestMs };
}
