import { join } from "node:path";
import { defineConfig } from "vitest/config";
import unit from "../../vitest.config.js";
import { BUILT_PACKAGES, ownBuild } from "../kit/built-packages.mjs";

export default defineConfig({
  root: join(import.meta.dirname, "..", ".."),
  plugins: [ownBuild],
  test: {
    include: ["tests/contract/*.test.ts"],
    server: { deps: { external: [BUILT_PACKAGES] } },
    testTimeout: 120_000,
    // The files share one process, so that it loads and compiles the packages once.
    fileParallelism: false,
    isolate: false,
    pool: "forks",
    execArgv: unit.test?.execArgv,
  },
});
