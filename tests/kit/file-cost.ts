/**
 * Measures the duration and CPU time of each test file, including its imports, for the table of the slowest files. On
 * Linux, the CPU time also includes child processes that have exited.
 */
import { afterAll } from "vitest";
import { endedChildrenSeconds } from "../../scripts/lib/processor-time.mjs";

function processorSeconds() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6 + endedChildrenSeconds();
}

const before = { atMs: performance.now(), processorSeconds: processorSeconds() };

// biome-ignore lint/correctness/noEmptyPattern: vitest demands a pattern for the fixtures, of which this hook needs none.
afterAll(({}, file) => {
  Object.assign(file.meta, {
    cost: {
      seconds: (performance.now() - before.atMs) / 1_000,
      processorSeconds: processorSeconds() - before.processorSeconds,
    },
  });
});
