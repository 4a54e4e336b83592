import { REAL_CLOCK } from "@meshwork/base";
import { expect, test } from "vitest";
import { Arrivals, CommitQueue, type Queued } from "./commit-queue.js";

interface Item extends Queued {
  readonly name: string;
}

function queueThatGathers(ms: number, urgentMs: number) {
  const written: string[][] = [];
  const queue = new CommitQueue<Item>({
    clock: REAL_CLOCK,
    maxGroupBytes: 100,
    maxWaitingBytes: 100,
    gathering: () => ({ ms, urgentMs }),
    commit: async (items) => {
      written.push(items.map(({ name }) => name));
    },
  });
  const add = (name: string, bytes: number, isUrgent = true) =>
    new Promise<void>((resolve, reject) => {
      queue.add({ name, bytes, isUrgent, done: (error) => (error === undefined ? resolve() : reject(error)) });
    });
  return { queue, written, add };
}

test("a group that waits for more is written once", async () => {
  const { written, add } = queueThatGathers(50, 50);
  const first = add("first", 1);
  await new Promise((resolve) => setImmediate(resolve));
  await Promise.all([first, add("second", 1)]);
  expect(written).toEqual([["first", "second"]]);
});

test("a group waits no longer once somebody waits for it", async () => {
  const { queue, written, add } = queueThatGathers(1e9, 0);
  const first = add("first", 1, false);
  await new Promise((resolve) => setImmediate(resolve));
  expect(written).toEqual([]);
  queue.hurry();
  await first;
  const second = add("second", 1, false);
  await new Promise((resolve) => setImmediate(resolve));
  await Promise.all([second, add("third", 1)]);
  const last = add("last", 1, false);
  await queue.drain();
  await last;
  expect(written).toEqual([["first"], ["second", "third"], ["last"]]);
});

test("many nodes have written lately if sixteen have, however often each did", () => {
  const arrivals = new Arrivals();
  const write = (writer: string, atMs: number) => arrivals.add({ writer, incarnation: "s", first: 1, last: 1 }, atMs);
  for (let n = 1; n <= 15; n++) write(`node ${n}`, n);
  write("node 1", 16);
  expect(arrivals.areMany(0)).toBe(false);
  write("node 16", 17);
  expect(arrivals.areMany(2)).toBe(true);
  expect(arrivals.areMany(3)).toBe(false);
});
