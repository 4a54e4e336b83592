import { expect, test } from "vitest";
import { LostResults } from "./lost-results.js";

test.each([
  ["a large batch that never arrives", 700_000, 100, [0, 0, 1, 2, 4, 8, 16, 32, 60, 60]],
  ["large batches that arrive in the next attempt", 700_000, 700_000, Array(10).fill(0)],
  ["a small batch", 1_000, 0, Array(10).fill(0)],
])("the minutes of pause after %s", (_, lostBytes, keptBytes, expected) => {
  const losses = new LostResults();
  const minutes = expected.map(() => {
    losses.kept(keptBytes);
    losses.lost(lostBytes);
    return (losses.takePause()?.ms ?? 0) / 60_000;
  });
  expect(minutes).toEqual(expected);
  expect(losses.takePause()).toBeUndefined();
});
