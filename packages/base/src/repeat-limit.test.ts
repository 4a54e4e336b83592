import { expect, test } from "vitest";
import { RepeatLimit } from "./repeat-limit.js";

test("a message is allowed once in each pause, and a refusal does not extend the pause", () => {
  const limit = new RepeatLimit(100);
  expect([0, 99, 100, 199].map((nowMs) => limit.allows("full", nowMs))).toEqual([true, false, true, false]);
  limit.forget("full");
  expect(limit.allows("full", 199)).toBe(true);
});

test("the oldest message is forgotten first", () => {
  const limit = new RepeatLimit(100, 2);
  expect([..."abcba"].map((key) => limit.allows(key, 0))).toEqual([true, true, true, false, true]);
  expect(limit.size).toBe(2);
});
