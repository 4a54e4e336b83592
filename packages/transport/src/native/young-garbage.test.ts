import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { YoungGarbage } from "./young-garbage.js";

const STEP_BYTES = 4 * 2 ** 20;
const heldBytes = () => process.memoryUsage().arrayBuffers;

/**
 * Simulates a fast transfer of `STEP_BYTES`: it allocates buffers, reports their sizes to `garbage`, and drops them.
 */
function pass(garbage: YoungGarbage): void {
  for (let bytes = 0; bytes < STEP_BYTES; bytes += 65_536) garbage.add(new Uint8Array(65_536).length);
}

test("buffers of a fast transfer are freed after each step, and only small traffic leaves them to V8", async () => {
  // Pretend that the heap is empty. With a larger heap, `YoungGarbage` lets more bytes pass between two garbage
  // collections, and other tests in this process may have filled the real heap.
  const garbage = new YoungGarbage(() => 0);
  const beforeBytes = heldBytes();
  pass(garbage);
  garbage.collect();
  expect(heldBytes() - beforeBytes).toBeGreaterThan(STEP_BYTES / 2);
  pass(garbage);
  garbage.collect();
  await expect.poll(() => heldBytes() - beforeBytes).toBeLessThan(STEP_BYTES / 4);
});

test("the program keeps or lacks the function that collects, as before", () => {
  const isVisible = () => runInNewContext("typeof gc") === "function";
  const before = isVisible();
  const garbage = new YoungGarbage();
  for (let step = 0; step < 2; step++) {
    garbage.add(STEP_BYTES);
    garbage.collect();
  }
  expect(isVisible()).toBe(before);
});
