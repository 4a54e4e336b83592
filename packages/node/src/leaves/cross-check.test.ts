import { expect, test } from "vitest";
import { CROSS_CHECK_MS, crossCheckDelayMs } from "./cross-check.js";

test.each([
  ["no check", undefined, 1_000, 0],
  ["a recent check", 0, 1_000, CROSS_CHECK_MS - 1_000],
  ["an old check", 0, 2 * CROSS_CHECK_MS, 0],
  ["a check in the future", 2_000, 1_000, 0],
])("the delay after a restart with %s", (_, checkedAtMs, nowMs, delayMs) => {
  expect(crossCheckDelayMs(checkedAtMs, nowMs)).toBe(delayMs);
});
