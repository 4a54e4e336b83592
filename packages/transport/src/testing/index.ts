/**
 * Exports the acceptance suite for `LinkEndpoint`, test clocks and helpers. Only tests may import this module, because
 * it imports vitest.
 */
export * from "./acceptance.js";
export * from "./kit.js";
export * from "./manual-clock.js";
export * from "./steady-clock.js";
