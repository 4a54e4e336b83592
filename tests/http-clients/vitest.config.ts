import { join } from "node:path";
import { defineConfig } from "vitest/config";

/** `scripts/test-http-clients.mjs` installs the Python packages and looks for Chromium, and then runs the tests. */
export default defineConfig({
  root: join(import.meta.dirname, "..", ".."),
  test: {
    include: ["tests/http-clients/*.test.ts"],
    globalSetup: process.env.MESH_CHROMIUM ? ["tests/browser/global.ts"] : [],
    setupFiles: ["tests/kit/setup.ts"],
    testTimeout: 600_000,
    pool: "forks",
    // Run one file at a time, because Schemathesis fills a core, and the scenario has to confirm a job within the
    // node's drain time.
    fileParallelism: false,
  },
});
