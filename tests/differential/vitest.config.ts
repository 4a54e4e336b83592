import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { BUILT_PACKAGES } from "../kit/built-packages.mjs";

/**
 * Configures the tests that run random MQTT scripts against hubs and Mosquitto. scripts/test-differential.mjs runs
 * them.
 */
export default defineConfig({
  root: join(import.meta.dirname, "..", ".."),
  test: {
    include: ["tests/differential/*.test.ts"],
    setupFiles: ["tests/kit/setup.ts"],
    server: { deps: { external: [BUILT_PACKAGES] } },
    testTimeout: 600_000,
    // A hook plays the scripts at three hubs, and the tests then judge the results.
    hookTimeout: 600_000,
    pool: "forks",
    maxWorkers: 2,
    // Many MQTT test scripts run at once, because they spend most of their time waiting for the hub's disk or for
    // delayed last-will messages.
    maxConcurrency: 25,
  },
});
