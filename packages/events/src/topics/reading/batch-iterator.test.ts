import { promiseHooks } from "node:v8";
import { expect, test } from "vitest";
import { BatchIterator } from "./batch-iterator.js";

test("the iterator hands out all elements once and in order, also to a program that asks for several at once", async () => {
  async function* chunks() {
    yield [1, 2];
    yield [];
    yield [3];
  }
  const elements = new BatchIterator(chunks());
  const results = await Promise.all(Array.from({ length: 5 }, () => elements.next()));
  expect(results.map(({ value }) => value)).toEqual([1, 2, 3, undefined, undefined]);
  expect(results.map(({ done }) => done)).toEqual([false, false, false, true, true]);
});

test("empty batches leave no promises behind", async () => {
  let unsettled = 0;
  const stop = promiseHooks.createHook({ init: () => unsettled++, settled: () => unsettled-- });
  async function* chunks() {
    for (let count = 0; count < 5_000; count++) yield [];
    yield [unsettled];
  }
  const { value } = await new BatchIterator(chunks()).next().finally(() => stop());
  expect(value).toBeLessThan(100);
});

test("a loop that ends early also ends the source, and gets no further elements", async () => {
  let hasEnded = false;
  async function* chunks() {
    try {
      yield [1, 2, 3];
    } finally {
      hasEnded = true;
    }
  }
  const elements = new BatchIterator(chunks());
  for await (const element of elements) if (element === 2) break;
  expect(hasEnded).toBe(true);
  expect(await elements.next()).toEqual({ done: true, value: undefined });
});

test("a batch has all wanted elements that have arrived, begins where the last loop ended, and is never empty", async () => {
  async function* chunks() {
    yield [1, 2, 3];
    yield [-1];
    yield [4, -2, 5];
  }
  const elements = new BatchIterator(chunks(), { onNext: (element) => element > 0 });
  expect(await elements.next()).toEqual({ done: false, value: 1 });
  const batches = [];
  for await (const batch of elements.batches()) {
    batches.push(batch);
    expect(elements.untaken).toBeGreaterThanOrEqual(batch.length);
  }
  expect(batches).toEqual([
    [2, 3],
    [4, 5],
  ]);
  expect(elements.untaken).toBe(0);
});
