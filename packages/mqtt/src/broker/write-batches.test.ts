import { expect, test } from "vitest";
import { TestClock } from "../testing/test-clock.js";
import { WriteBatches } from "./write-batches.js";

test("a quiet hub writes at once, and a busy one once in its time", async () => {
  const clock = new TestClock();
  const batches = new WriteBatches(clock, 1_500);
  const writtenAtMs = new Set<number>();
  const waitedMs: number[] = [];
  for (let n = 0; n < 600; n++) {
    const addedAtMs = clock.nowMs();
    batches.add(200, () => {
      writtenAtMs.add(clock.nowMs());
      waitedMs.push(clock.nowMs() - addedAtMs);
    });
    await clock.run(100);
  }
  expect(Math.max(...waitedMs.slice(0, 4))).toBeLessThanOrEqual(1);
  expect(Math.max(...waitedMs)).toBeLessThanOrEqual(1_500);
  expect(writtenAtMs.size).toBeLessThanOrEqual(60 / 1.5 + 5);
});
