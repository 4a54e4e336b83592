import { defineConfig } from "vitest/config";
import unit from "../../vitest.config.js";
import { loadEdited } from "./edits.mjs";

/**
 * Runs the tests beside the code without a limit (see scripts/test-limits.mjs). The plugin edits the sources that Vitest loads itself.
 * These tests are expected to fail, so their waits end sooner than usual.
 */
export default defineConfig({
  plugins: [...unit.plugins!, { name: "remove-limit", enforce: "pre", load: loadEdited }],
  test: { ...unit.test, exclude: [], hookTimeout: 30_000, expect: { poll: { timeout: 10_000, interval: 10 } } },
});
