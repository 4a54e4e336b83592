import { defineConfig } from "vitest/config";
import unit from "./vitest.config.js";

/**
 * Runs the integration tests that lie next to the code, `NAME.integration.test.ts`. They start real nodes and servers in
 * the test's own process, on the real clock. They load the code as unit tests do, but may wait longer.
 */
export default defineConfig({
  ...unit,
  test: {
    ...unit.test,
    include: unit.test!.include!.map((pattern) => pattern.replace("*.test.ts", "*.integration.test.ts")),
    exclude: [],
    testTimeout: 300_000,
    hookTimeout: 300_000,
    expect: { poll: { timeout: 60_000, interval: 10 } },
    maxWorkers: 2,
  },
});
