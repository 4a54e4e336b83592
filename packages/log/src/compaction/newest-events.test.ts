import { encodeEvent } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { type Batch, encodeBatch, NO_HASH } from "../batches/batch.js";
import { testId } from "../testing/test-log.js";
import { Candidates } from "./candidates.js";
import { NewestEvents } from "./newest-events.js";

/** Returns a batch with one event for each key. */
function batchOf(writer: number, first: number, timeMs: number, keys: readonly string[]): Batch {
  const head = { id: testId(writer), incarnation: "0000000000aa", origin: { from: 1, previous: undefined } };
  const events = keys.map((key) => encodeEvent({ key, body: Buffer.of(1) }));
  return encodeBatch("shop/prices", { ...head, first, timeMs, before: NO_HASH, events }, () => new Uint8Array(64));
}

function stayingOf(batches: readonly Batch[]): number[] {
  const candidates = new Candidates();
  const newest = new NewestEvents(candidates);
  for (const batch of batches) newest.add(batch, () => false);
  newest.free();
  const { stays } = candidates.decide();
  return [...batches.keys()].filter(stays);
}

test("among thousands of keys, the one key without a newer value keeps its batch", () => {
  const keysOf = (batch: number) => Array.from({ length: 100 }, (_, at) => `article-${100 * batch + at}`);
  const old = Array.from({ length: 50 }, (_, batch) => batchOf(1, 100 * batch + 1, 1, keysOf(batch)));
  const keys = old.flatMap((_, batch) => keysOf(batch)).filter((key) => key !== "article-4321");
  expect(stayingOf([...old, batchOf(2, 1, 2, keys)])).toEqual([43, 50]);
});

test("of values with the same time, the highest id and the last one in the log stay", () => {
  const batches = [1, 4, 3, 2].map((writer) => batchOf(writer, 1, 5, ["tea"]));
  expect(stayingOf([...batches, batchOf(5, 1, 4, ["tea"])])).toEqual([1, 3]);
});

test("only the 250 longest runs of a writer's old values go", () => {
  // Each run ends with a batch that stays. Only the first run has a single batch.
  const keys = Array.from({ length: 251 }, (_, run) => [...(run > 0 ? ["tea"] : []), "tea", `own-${run}`]).flat();
  const staying = stayingOf([...keys, "tea"].map((key, at) => batchOf(1, at + 1, at, [key])));
  expect([staying.length, staying.slice(0, 3)]).toEqual([253, [0, 1, 4]]);
});
