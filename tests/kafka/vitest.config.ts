import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { BUILT_PACKAGES } from "../kit/built-packages.mjs";
import { HANG_LIMIT_MS } from "../kit/wait.mjs";

const isFull = process.env.MESH_TEST_FULL === "1";

/** Tests of the Kafka port with real clients and engines. scripts/test-kafka.mjs runs them, one JVM at a time. */
export default defineConfig({
  root: join(import.meta.dirname, "..", ".."),
  test: {
    include: ["tests/kafka/*.test.ts"],
    exclude: isFull ? [] : ["**/*.full.test.ts"],
    setupFiles: ["tests/kit/setup.ts"],
    server: { deps: { external: [BUILT_PACKAGES] } },
    testTimeout: isFull ? 900_000 : 300_000,
    hookTimeout: 300_000,
    expect: { poll: { timeout: HANG_LIMIT_MS, interval: 1_000 } },
    pool: "forks",
    maxWorkers: 1,
  },
});
