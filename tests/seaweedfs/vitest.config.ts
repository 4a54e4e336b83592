import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { BUILT_PACKAGES } from "../kit/built-packages.mjs";

/** `scripts/test-seaweedfs.mjs` installs the server that these tests need, and then runs the tests. */
export default defineConfig({
  root: join(import.meta.dirname, "..", ".."),
  test: {
    include: ["tests/seaweedfs/*.test.ts"],
    setupFiles: ["tests/kit/setup.ts"],
    testTimeout: 600_000,
    hookTimeout: 600_000,
    pool: "forks",
    fileParallelism: false,
    server: { deps: { external: [BUILT_PACKAGES] } },
  },
});
