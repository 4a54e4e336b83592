import { setTimeout as sleep } from "node:timers/promises";
import { runInThisContext } from "node:vm";
import { expect, test } from "vitest";
import { collectedHeap } from "./process-figures.js";

type Work = (from: Readonly<Record<string, number>>, count: number) => number;

const FUNCTIONS = 1_000;
/**
 * The test runs until compiled code has made the heap grow by this many bytes. This amount is far above the memory that
 * modules of earlier test files may allocate or release during the test.
 */
const COMPILED_BYTES = 2_000_000;
const SETTLED_BYTES = 50_000;

const workOf = (number: number) =>
  runInThisContext(`(from, count) => {
    let sum = ${number};
    const all = [];
    for (let i = 0; i < count; i++) all.push((sum = (sum * 31 + i + from.a${number % 3}) % 100003));
    return all.map((one) => one + ${number}).reduce((a, b) => a + b, 0);
  }`) as Work;

/** Waits until the heap size is stable. Modules of earlier test files in this process may still be releasing memory. */
async function settledHeap(): Promise<ReturnType<typeof collectedHeap>> {
  let last = collectedHeap();
  for (let still = 0; still < 3; ) {
    await sleep(100);
    const next = collectedHeap();
    still = Math.abs(next.heapDataBytes - last.heapDataBytes) < SETTLED_BYTES ? still + 1 : 0;
    last = next;
  }
  return last;
}

test("compiled code increases the heap, but hardly the figure that is judged", async () => {
  const from = { a0: 0, a1: 1, a2: 2 };
  const functions = Array.from({ length: FUNCTIONS }, (_, number) => workOf(number));
  const run = (times: number, count: number) => {
    for (const work of functions) for (let time = 0; time < times; time++) work(from, count);
  };
  run(20, 2);
  const before = await settledHeap();
  let after = before;
  while (after.heapBytes <= before.heapBytes + COMPILED_BYTES) {
    run(50, 100);
    // V8 compiles a function in the background, and installs the compiled code only when the function is called again.
    await sleep(20);
    after = collectedHeap();
  }
  const compiled = after.heapBytes - before.heapBytes;
  expect(Math.abs(after.heapDataBytes - before.heapDataBytes)).toBeLessThan(0.75 * compiled);
});

test("retained data increases both heap figures until it is released", () => {
  const before = collectedHeap();
  let held: number[][] | undefined = Array.from({ length: 1_000 }, () => Array.from({ length: 1_000 }, Math.random));
  const during = collectedHeap();
  expect(held.length).toBe(1_000);
  held = undefined;
  const after = collectedHeap();
  for (const figure of ["heapBytes", "heapDataBytes"] as const) {
    expect(during[figure]).toBeGreaterThan(before[figure] + 7e6);
    expect(after[figure]).toBeLessThan(before[figure] + 1e6);
  }
});

test("buffers count as external memory until they are released", () => {
  const before = collectedHeap();
  let held: Buffer[] | undefined = Array.from({ length: 1_000 }, () => Buffer.alloc(10_000));
  const during = collectedHeap();
  expect(held.length).toBe(1_000);
  held = undefined;
  const after = collectedHeap();
  expect(during.externalBytes).toBeGreaterThan(before.externalBytes + 9e6);
  expect(during.heapBytes).toBeLessThan(before.heapBytes + 2e6);
  expect(after.externalBytes).toBeLessThan(before.externalBytes + 1e6);
});
