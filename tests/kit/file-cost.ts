/**
 * Measures what each test file costs, its imports included, for the table of the slowest files. The processor time
 * counts this process and, on Linux, the processes that it has started and that have ended.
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
