import { defineConfig } from "vitest/config";
import { SlowestFirst } from "./scripts/test/slowest-first.mjs";
import { BUILT_PACKAGES } from "./tests/kit/built-packages.mjs";

/**
 * Tests on real processes. They mostly wait, so three files run at a time. `MESH_TEST_FULL=1` runs the slow tests in
 * `NAME.full.test.ts` instead. No test judges speed (`npm run bench` does), so the timeouts only stop tests that hang.
 */
const isFull = process.env.MESH_TEST_FULL === "1";

export default defineConfig({
  test: {
    include: [`tests/integration/*${isFull ? ".full" : ""}.test.ts`],
    exclude: isFull ? [] : ["**/*.full.test.ts"],
    globalSetup: isFull ? [] : ["tests/integration/shared-cluster.ts"],
    setupFiles: ["tests/kit/file-cost.ts", "tests/kit/setup.ts", "tests/kit/waits.ts"],
    testTimeout: isFull ? 1_200_000 : 300_000,
    hookTimeout: 300_000,
    expect: { poll: { timeout: isFull ? 110_000 : 60_000, interval: 50 } },
    server: { deps: { external: [BUILT_PACKAGES] } },
    sequence: { sequencer: SlowestFirst },
    pool: "forks",
    maxWorkers: 3,
  },
});
