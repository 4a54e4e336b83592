/** Tests the splitting of a stream into batches. A stream can arrive in chunks of any size. */
import { deepStrictEqual } from "node:assert";
import { expect, test } from "vitest";
import { encodeBatch, eventsOf, joined, NO_HASH } from "./batch.js";
import { BatchSplitter, QUESTION } from "./batch-stream.js";

const origin = { from: 1, previous: undefined };
const head = { id: "ab".repeat(32), incarnation: "cd".repeat(6), origin, timeMs: 0, before: NO_HASH };
const batchOf = (first: number) =>
  encodeBatch("m/sales", { ...head, first, events: [Buffer.from(`event ${first}`)] }, () => new Uint8Array(64)).bytes;

test("batches and questions are found wherever a stream is cut", () => {
  const stream = Buffer.concat([batchOf(1), QUESTION, batchOf(2), batchOf(3), QUESTION]);
  const end = batchOf(1).length + QUESTION.length;
  for (let cut = 0; cut <= stream.length; cut++) {
    const splitter = new BatchSplitter();
    const found = [stream.subarray(0, cut), stream.subarray(cut)].map((chunk) => {
      const numbers = splitter.push(chunk).map(({ first }) => first);
      return { numbers, isAsked: splitter.isAsked };
    });
    splitter.end();
    expect(found.flatMap(({ numbers }) => numbers)).toEqual([1, 2, 3]);
    expect(found.map(({ isAsked }) => isAsked)).toEqual([cut >= end, cut < stream.length]);
  }
});

test("a stream may arrive in pieces of any size", () => {
  const stream = Buffer.concat([batchOf(1), batchOf(2), QUESTION, batchOf(3)]);
  for (const size of [1, 3, 7, 100, 250]) {
    const splitter = new BatchSplitter();
    const numbers: number[] = [];
    for (let at = 0; at < stream.length; at += size)
      numbers.push(...splitter.push(stream.subarray(at, at + size)).map(({ first }) => first));
    splitter.end();
    expect(numbers).toEqual([1, 2, 3]);
  }
});

test("events are ordinary buffers, and parts that lie behind each other are not copied", () => {
  const bytes = Buffer.concat([batchOf(1), batchOf(2)]);
  const batches = new BatchSplitter().push(bytes);
  deepStrictEqual(batches.flatMap(eventsOf), [Buffer.from("event 1"), Buffer.from("event 2")]);
  const parts = batches.map((batch) => batch.bytes);
  expect(joined(parts).buffer).toBe(bytes.buffer);
  expect(joined(parts)).toEqual(bytes);
  expect(joined([...parts].reverse())).toEqual(Buffer.concat([batchOf(2), batchOf(1)]));
  expect(joined([])).toHaveLength(0);
});
