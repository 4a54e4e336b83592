import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { BUILT_PACKAGES, ownBuild } from "../kit/built-packages.mjs";

/**
 * Configures the flood tests. `MESH_TEST_FULL=1` adds a test in which peers and clients of all kinds flood a node that
 * has little memory.
 */
export default defineConfig({
  root: join(import.meta.dirname, "..", ".."),
  plugins: [ownBuild],
  test: {
    include: ["tests/shares/*.test.ts"],
    exclude: process.env.MESH_TEST_FULL === "1" ? [] : ["**/*.full.test.ts"],
    setupFiles: ["tests/kit/setup.ts"],
    server: { deps: { external: [BUILT_PACKAGES] } },
    testTimeout: 900_000,
    hookTimeout: 120_000,
    fileParallelism: false,
    pool: "forks",
  },
});
