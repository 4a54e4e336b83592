import { expect, test } from "vitest";
import { ageMsOf } from "./age.js";

const MINUTE_MS = 60_000;
const at = (wall: number, steady: number, run = 1) => ({ wallMs: wall * MINUTE_MS, steadyMs: steady * MINUTE_MS, run });

// The last contact is at minute 0, the sale at minute 10, and the next contact at minute 60.
test.each([
  ["nothing happens", at(10, 10), at(60, 60), 60],
  ["the device sleeps", at(10, 10), at(60, 11), 60],
  ["the page is reloaded", at(10, 10), at(60, 1, 2), 60],
  ["the clock jumps ahead after the sale", at(10, 10), at(999, 60), 60],
  ["the clock is reset at a restart after the sale", at(10, 10), at(-999, 1, 2), 60],
  ["the clock jumps ahead before the sale and a reload", at(910, 10), at(960, 1, 2), 60],
  ["the clock jumps back before the sale and a reload", at(-990, 10), at(-940, 1, 2), 60],
  ["the node's clock jumps ahead", at(10, 10), at(60, 60), 999],
  ["the node's clock jumps back, and the page is reloaded", at(10, 10), at(60, 1, 2), -999],
])("a sale has its true age if %s", (_, made, now, nodeMinute) => {
  const before = { ...at(0, 0), stamp: "", nodeMs: 1e12 };
  const latest = { ...now, stamp: "", nodeMs: 1e12 + nodeMinute * MINUTE_MS };
  expect(ageMsOf(made, before, latest, now)).toBe(50 * MINUTE_MS);
});

test.each([
  [undefined, 1e12],
  [1e12, undefined],
])("the device's clock gives the age if the node has told the times %s and %s", (first, second) => {
  const now = { ...at(60, 1, 2), stamp: "", nodeMs: second };
  expect(ageMsOf(at(10, 10), { ...at(0, 0), stamp: "", nodeMs: first }, now, now)).toBe(50 * MINUTE_MS);
});
