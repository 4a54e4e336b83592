import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { BUILT_PACKAGES } from "../kit/built-packages.mjs";

const isFull = process.env.MESH_TEST_FULL === "1";

/** Tests of sinks against a real PostgreSQL. scripts/test-postgres.mjs runs them. */
export default defineConfig({
  root: join(import.meta.dirname, "..", ".."),
  test: {
    include: [`tests/postgres/*${isFull ? ".full" : ""}.test.ts`],
    exclude: isFull ? [] : ["**/*.full.test.ts"],
    setupFiles: ["tests/kit/setup.ts"],
    server: { deps: { external: [BUILT_PACKAGES] } },
    testTimeout: isFull ? 1_200_000 : 300_000,
    hookTimeout: 300_000,
    expect: { poll: { timeout: 110_000, interval: 200 } },
    pool: "forks",
    maxWorkers: 2,
  },
});
