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
    // Run one file at a time. Schemathesis uses a whole core, and could make scenario.test.ts miss its deadline for
    // confirming a job while the node shuts down.
    fileParallelism: false,
  },
});
