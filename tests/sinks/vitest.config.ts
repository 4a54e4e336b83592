import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { BUILT_PACKAGES } from "../kit/built-packages.mjs";

/** Tests of sinks against real servers. scripts/test-sinks.mjs runs them. */
export default defineConfig({
  root: join(import.meta.dirname, "..", ".."),
  test: {
    include: ["tests/sinks/*.test.ts"],
    setupFiles: ["tests/kit/setup.ts"],
    server: { deps: { external: [BUILT_PACKAGES] } },
    testTimeout: 3_600_000,
    hookTimeout: 600_000,
    expect: { poll: { timeout: 110_000, interval: 200 } },
    pool: "forks",
    maxWorkers: 1,
  },
});
