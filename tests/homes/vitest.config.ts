import { join } from "node:path";
import { defineConfig } from "vitest/config";

/** `scripts/test-homes.mjs` installs the programs that these tests need, and then runs the tests. */
export default defineConfig({
  root: join(import.meta.dirname, "..", ".."),
  test: {
    include: ["tests/homes/*.test.ts"],
    setupFiles: ["tests/kit/setup.ts"],
    testTimeout: 600_000,
    hookTimeout: 600_000,
    pool: "forks",
  },
});
