import { afterEach, expect, test, vi } from "vitest";
import { WriteBatches } from "./write-batches.js";

afterEach(() => vi.useRealTimers());

test("a quiet hub writes at once, and a busy one once in its time", () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  const batches = new WriteBatches(1_500);
  const writtenAtMs = new Set<number>();
  const waitedMs: number[] = [];
  for (let n = 0; n < 600; n++) {
    const addedAtMs = performance.now();
    batches.add(200, () => {
      writtenAtMs.add(performance.now());
      waitedMs.push(performance.now() - addedAtMs);
    });
    vi.advanceTimersByTime(100);
  }
  expect(Math.max(...waitedMs.slice(0, 4))).toBeLessThanOrEqual(1);
  expect(Math.max(...waitedMs)).toBeLessThanOrEqual(1_500);
  expect(writtenAtMs.size).toBeLessThanOrEqual(60 / 1.5 + 5);
});
