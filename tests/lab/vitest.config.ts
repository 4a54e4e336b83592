import { defineConfig } from "vitest/config";
import { BUILT_PACKAGES } from "../kit/built-packages.mjs";

/**
 * Tests of the network lab. They need Linux and root and run one file at a time. With `MESH_TEST_FULL=1`, the files `NAME.full.test.ts` run instead,
 * which take minutes.
 */
const isFull = process.env.MESH_TEST_FULL === "1";

export default defineConfig({
  test: {
    include: [`tests/lab/*${isFull ? ".full" : ""}.test.ts`],
    exclude: isFull ? [] : ["**/*.full.test.ts"],
    globalSetup: ["tests/lab/own-runs.ts"],
    setupFiles: ["tests/kit/setup.ts"],
    testTimeout: isFull ? 1_200_000 : 600_000,
    hookTimeout: 600_000,
    server: { deps: { external: [BUILT_PACKAGES] } },
    pool: "forks",
    maxWorkers: 1,
    fileParallelism: false,
  },
});
