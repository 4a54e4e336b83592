import { expect, test } from "vitest";
import { CallTime } from "./call-time.js";

const TODAY_MS = 1_767_225_600_000;
const NEXT_YEAR_MS = TODAY_MS + 365 * 86_400_000;

test.each([
  [0, TODAY_MS],
  [TODAY_MS, 0],
  [NEXT_YEAR_MS, TODAY_MS],
  [TODAY_MS, NEXT_YEAR_MS],
])("a call keeps its true time when the clock steps from %i to %i", (beforeMs, afterMs) => {
  let [nowMs, offsetMs] = [0, beforeMs];
  const call = new CallTime({ nowMs: () => nowMs, wallMs: () => offsetMs + nowMs });
  [nowMs, offsetMs] = [500, afterMs];
  expect([call.agoMs, call.wallMs]).toEqual([500, TODAY_MS]);
});
