import { join } from "node:path";
import { defineConfig } from "vitest/config";

/**
 * Configures the tests with live Rust and TypeScript peers. The test files run one at a time. `npm run test:interop`
 * builds the Rust peers and runs the tests.
 */
export default defineConfig({
  root: join(import.meta.dirname, "..", ".."),
  test: {
    include: ["tests/interop/**/*.test.ts"],
    setupFiles: ["tests/kit/setup.ts"],
    testTimeout: 300_000,
    hookTimeout: 300_000,
    pool: "forks",
    maxWorkers: 1,
    fileParallelism: false,
  },
});
