import { expect, test } from "vitest";
import { Growth } from "./growth.js";

const MINUTE = 60_000;
const DAY = 1_440 * MINUTE;

test("a week of minutes takes little space, and the last hours stay precise", () => {
  const growth = new Growth();
  for (let minute = 0; minute <= 7 * 1_440; minute++) growth.add(minute * MINUTE, minute);
  expect(growth.points.length).toBeLessThanOrEqual(300);
  const nowMs = 7 * DAY;
  const errorAt = (agoMs: number) => Math.abs(growth.firstAbove((nowMs - agoMs) / MINUTE)! - (nowMs - agoMs));
  expect(errorAt(30 * MINUTE)).toBeLessThanOrEqual(5 * MINUTE);
  expect(errorAt(6 * DAY)).toBeLessThanOrEqual(DAY / 4);
  expect(growth.at(nowMs)).toBe(7 * 1_440);
});

test("only the last of the counts that are older than eight days stays", () => {
  const growth = new Growth();
  for (const [day, count] of [
    [0, 4],
    [1, 5],
    [20, 6],
    [21, 7],
  ] as const)
    growth.add(day * DAY, count);
  expect(growth.points).toEqual([
    [DAY, 5],
    [20 * DAY, 6],
    [21 * DAY, 7],
  ]);
});

test("lost events leave the history as it was", () => {
  const growth = new Growth([[1, 100]]);
  growth.add(2, 97);
  growth.add(3, 100);
  expect(growth.points).toEqual([
    [1, 100],
    [2, 97],
    [3, 100],
  ]);
  expect(growth.firstAbove(100)).toBeUndefined();
});
