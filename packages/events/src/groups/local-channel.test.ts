import { VirtualClock } from "@meshwork/log/testing";
import type { Channel } from "@meshwork/replicator";
import { expect, test } from "vitest";
import { LocalChannel } from "./local-channel.js";

/**
 * Reads from the channel until it ends or fails. Resolves with the chunks, followed by the string "end" or by the
 * error.
 */
async function readAll(channel: Channel): Promise<unknown[]> {
  const chunks: unknown[] = [];
  const outcome = await channel
    .read((chunk) => void chunks.push(chunk.toString()))
    .then(
      () => "end",
      (error) => error,
    );
  return [...chunks, outcome];
}

test("each end reads what the other end has written, in order, and can still write after the other end has ended", async () => {
  const [near, far] = LocalChannel.pair();
  const waiting = readAll(near);
  expect(near.write(Buffer.from("one"))).toBeUndefined();
  near.write(Buffer.from("(two)").subarray(1, 4));
  near.end();
  expect(await readAll(far)).toEqual(["one", "two", "end"]);
  far.write(Buffer.from("answer"));
  far.end();
  expect(await waiting).toEqual(["answer", "end"]);
});

test("a reader gets the next chunk only when it has finished the previous one", async () => {
  const clock = new VirtualClock();
  const [near, far] = LocalChannel.pair();
  for (const text of ["one", "two"]) near.write(Buffer.from(text));
  near.end();
  const taken: string[] = [];
  const take = (chunk: Buffer) => {
    taken.push(`${chunk} at ${clock.nowMs()}`);
    return clock.sleep(10);
  };
  await clock.runUntil(far.read(take), 100);
  expect(taken).toEqual(["one at 0", "two at 10"]);
});

test("a reset drops the unread chunks of its own end, and the other end first reads what was written before", async () => {
  const [near, far] = LocalChannel.pair();
  const error = new Error("the leader has ended");
  near.write(Buffer.from("result"));
  far.write(Buffer.from("job"));
  far.reset(error);
  // Closing the channel afterwards must not replace the first error.
  far.destroy();
  far.end();
  for (const end of [near, far]) await expect(end.write(Buffer.from("late"))).rejects.toBe(error);
  expect([await readAll(near), await readAll(far)]).toEqual([["job", error], [error]]);
});

test("destroy wakes the waiting readers of both ends with an error", async () => {
  const [near, far] = LocalChannel.pair();
  const reads = Promise.all([readAll(near), readAll(far)]);
  near.destroy();
  expect(await reads).toMatchObject(Array(2).fill([{ code: "MESH_E_PEER_LOST" }]));
});

test("a reader still sees a clean end if the other end is destroyed after it has ended", async () => {
  const [near, far] = LocalChannel.pair();
  near.write(Buffer.from("result"));
  near.end();
  near.destroy();
  expect(await readAll(far)).toEqual(["result", "end"]);
});

test("a read rejects with the error of its callback", async () => {
  const [near, far] = LocalChannel.pair();
  near.write(Buffer.from("not a frame"));
  await expect(far.read(() => Promise.reject(new Error("a bad frame")))).rejects.toThrow("a bad frame");
});
