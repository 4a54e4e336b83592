import { setImmediate as nextTurn } from "node:timers/promises";
import { peerUser, Shares } from "@meshwork/base";
import { encodeBatch, NO_HASH, QUESTION } from "@meshwork/log";
import { expect, test } from "vitest";
import { PushIntake } from "./push-intake.js";

const KIB = 2 ** 10;
const HEAD = { id: "aa".repeat(32), incarnation: "a1".repeat(6), origin: { from: 1, previous: undefined } };
const batchOf = (first: number, bytes = 3) =>
  encodeBatch(
    "sales",
    { ...HEAD, first, timeMs: 0, before: NO_HASH, events: [Buffer.alloc(bytes)] },
    () => new Uint8Array(64),
  ).bytes;

/** Returns an intake whose writes last until the test ends them. `steps` lists the writes and the confirmations. */
function setUp(memoryBytes = 2 ** 34) {
  const share = new Shares({ memoryBytes }).open(peerUser(HEAD.id));
  const steps: unknown[] = [];
  const writes: ((error?: Error) => void)[] = [];
  const intake = new PushIntake({
    store: (batches) => {
      steps.push(batches.map(({ first }) => first));
      return new Promise((resolve, reject) => writes.push((error) => (error ? reject(error) : resolve())));
    },
    confirm: () => void steps.push("confirmed"),
    confirmsAll: () => false,
    hasLiveReaders: () => false,
    hurry: () => {},
    share,
  });
  const endWrite = (error?: Error) => {
    writes.shift()!(error);
    return nextTurn();
  };
  return { intake, steps, endWrite, share };
}

test("the batches that arrive during a write share the next write, and are confirmed only after it", async () => {
  const { intake, steps, endWrite, share } = setUp();
  const unfinished = batchOf(4).subarray(0, 50);
  for (const chunk of [batchOf(1), QUESTION, batchOf(2), QUESTION, QUESTION, batchOf(3), unfinished])
    expect(intake.push(chunk)).toBeUndefined();
  await endWrite();
  expect(steps).toEqual([[1], [2, 3]]);
  await endWrite();
  expect(steps).toEqual([[1], [2, 3], "confirmed"]);
  expect(share.takenOf("pushedBatches")).toBe(unfinished.length);
});

test("a long push is confirmed on the way, before the writer's question arrives", async () => {
  const { intake, steps, endWrite } = setUp();
  for (let first = 1; first <= 5; first++) {
    intake.push(batchOf(first, 40 * KIB));
    await endWrite();
  }
  expect(steps).toEqual([[1], [2], "confirmed", [3], [4], "confirmed", [5]]);
});

test.each([
  ["a large keeper", 2 ** 34, 0, 9],
  ["a large keeper with other pushes of the writer", 2 ** 34, 2_048 * KIB, 8],
  ["a small keeper with other pushes of the writer", 2 ** 29, 2_048 * KIB, 1],
])("during a write, %s reads only a little in advance", async (_, memoryBytes, otherBytes, count) => {
  const { intake, steps, endWrite, share } = setUp(memoryBytes);
  share.hold("pushedBatches", otherBytes);
  let [pause, first]: [Promise<void> | undefined, number] = [undefined, 0];
  while (pause === undefined) pause = intake.push(batchOf(++first, 128 * KIB));
  expect(first).toBe(count);
  const groups = () => steps.filter(Array.isArray);
  for (let ended = 0; ended < groups().length; ended++) await endWrite();
  await pause;
  expect(groups().flat()).toHaveLength(count);
});

test("after a failed write, nothing more is stored or confirmed", async () => {
  const { intake, steps, endWrite } = setUp();
  for (const chunk of [batchOf(1), batchOf(2), QUESTION]) void intake.push(chunk);
  const failing = expect(intake.failed).rejects.toThrow("the disk is full");
  await endWrite(new Error("the disk is full"));
  await failing;
  expect(steps).toEqual([[1]]);
});
