import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test } from "vitest";
import { allSettled } from "./promises.js";
import { inThreadPool } from "./thread-pool.js";

test("at most two computations run at a time, and one that fails makes room for the next", async () => {
  const running: number[] = [];
  let count = 0;
  const work = async () => {
    running.push(++count);
    await nextTurn();
    count--;
    throw new Error("damaged");
  };
  await allSettled(Array.from({ length: 5 }, () => inThreadPool(work)));
  expect(running).toEqual([1, 2, 2, 2, 2]);
});
