import { expect, test } from "vitest";
import { movedChangeTime } from "./move-times.js";

const TRUE_MS = Date.UTC(2026, 0);

test.each([120_000, 400 * 86_400_000])("a clock that was %i ms ahead moves only the times that it has given", (ms) => {
  const moved = (changedAtMs: number) => movedChangeTime(changedAtMs, TRUE_MS + ms, -ms);
  expect(moved(TRUE_MS + ms - 90_000)).toBe(TRUE_MS - 90_000);
  expect(moved(TRUE_MS - 20_000)).toBe(TRUE_MS - 20_000);
});
