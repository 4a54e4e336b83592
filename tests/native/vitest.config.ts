import { join } from "node:path";
import { defineConfig } from "vitest/config";

/**
 * Runs the transport's tests again on the native library. Also tests meshes in which some nodes use the native library
 * and other nodes use iroh's npm package.
 */
export default defineConfig({
  root: join(import.meta.dirname, "..", ".."),
  test: {
    include: ["packages/transport/src/**/*.test.ts", "tests/native/*.test.ts"],
    exclude: ["**/*.full.test.ts"],
    setupFiles: ["tests/kit/setup.ts"],
    testTimeout: 300_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 110_000, interval: 10 } },
    pool: "forks",
    maxWorkers: 2,
  },
});
