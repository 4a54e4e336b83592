/**
 * `npm run sim -- topics [--seeds N]` simulates machines that replicate topics under random faults. Each random seed
 * gives one sequence of faults. `npm run sim -- events` adds programs that use the topics, and `npm run sim -- archive`
 * adds an archive's bucket. These commands print only failures and a summary.
 *
 * `--omit RULE` disables one rule of the algorithm under test. `--trace` prints the faults of one seed. For `topics`,
 * `--trace MACHINE` also prints that machine's replication decisions.
 */
import { PromiseSummary, runParallel } from "../../packages/simulator/dist/index.js";

const LOG_EVERY = 500;

export async function runTopicSeeds({ first, seeds }, report, { commit, workers, kind = "topics", omit, traced }) {
  const tasks = Array.from({ length: seeds }, (_, index) => ({
    kind,
    options: { seed: first + index, omit, traced },
  }));
  const sums = {};
  const faults = {};
  const promises = new PromiseSummary();
  const again = omit === undefined ? "" : ` --omit ${omit}`;
  let done = 0;
  await runParallel(
    tasks,
    ({ task, result, error }) => {
      const { seed } = task.options;
      const wrong = error ?? result.failure;
      if (result?.trace?.length > 0) report.log(result.trace.join("\n"));
      if (wrong === undefined) report.pass(`${kind} seed ${seed}`);
      else
        report.fail(
          `${kind} seed ${seed}`,
          `${wrong} (commit ${commit}; npm run sim -- ${kind} --seed ${seed}${again})`,
        );
      if (++done % LOG_EVERY === 0) report.log(`[${done}/${seeds}]`);
      if (result === undefined) return;
      promises.add(result);
      for (const [name, value] of Object.entries(result))
        if (typeof value === "number") sums[name] = (sums[name] ?? 0) + value;
      for (const [kind, count] of Object.entries(result.faults)) faults[kind] = (faults[kind] ?? 0) + count;
    },
    workers,
  );
  if (seeds >= LOG_EVERY && sums.excerpts === 0)
    report.fail(`${kind} with keys`, "no reader got an excerpt of a wide batch");
  const all = Object.values(faults).reduce((sum, count) => sum + count, 0);
  const counts = Object.entries(sums).map(([name, count]) => `${name}: ${count}`);
  report.log([...counts, `faults: ${all}`].join(", "));
  for (const line of promises.lines()) report.log(line);
  return { ...sums, faults, promises };
}
