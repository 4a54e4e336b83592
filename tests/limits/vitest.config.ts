import { mergeConfig } from "vitest/config";
import unit from "../../vitest.config.js";
import { loadEdited } from "./edits.mjs";

/**
 * Runs unit tests without a limit (see scripts/test-limits.mjs). The plugin edits the sources that Vitest loads itself.
 * These tests are expected to fail, so their waits end sooner than usual.
 */
export default mergeConfig(unit, {
  plugins: [{ name: "remove-limit", enforce: "pre", load: loadEdited }],
  test: { testTimeout: 60_000, hookTimeout: 30_000, expect: { poll: { timeout: 10_000 } } },
});
