import { expect, test } from "vitest";
import { Pace } from "./stream-store.js";

function shownIn(pace: Pace, atMs: number, ...costsMs: readonly number[]): number {
  for (const costMs of costsMs) {
    pace.begin(atMs)(atMs + costMs);
    atMs += costMs;
  }
  return atMs;
}

test("rendering that fits a frame never waits", () => {
  const pace = new Pace();
  expect(pace.waitMs(0)).toBe(0);
  const nowMs = shownIn(pace, 0, 10, 12, 11);
  expect(pace.waitMs(nowMs)).toBe(0);
});

test("slower rendering waits for a multiple of its cost, at most half a second", () => {
  const pace = new Pace();
  pace.begin(1_000)(1_040);
  // The moving average of the rendering time starts at 0, and is 20 ms after one rendering of 40 ms. Renderings begin
  // 16 times that average apart, so the next one is due at 1,320 ms.
  expect(pace.waitMs(1_040)).toBe(280);
  expect(pace.waitMs(1_320)).toBe(0);
  const endMs = shownIn(pace, 2_000, 400, 400, 400);
  expect(pace.waitMs(endMs)).toBe(100);
});

test("a single slow rendering is soon forgotten", () => {
  const pace = new Pace();
  const nowMs = shownIn(pace, 0, 300, ...Array<number>(6).fill(4));
  expect(pace.waitMs(nowMs)).toBe(0);
});
