import { PassThrough } from "node:stream";
import { expect, test, vi } from "vitest";
import { PacketSplitter } from "../packets/packet-splitter.js";
import { TestClock } from "../testing/test-clock.js";
import { Input } from "./input.js";

test("bytes that have waited in the socket count for the keep-alive, but do not date the will", async () => {
  const clock = new TestClock();
  const stream = new PassThrough();
  const ignore = () => undefined;
  let giveTurn = () => {};
  const turns = [
    new Promise<void>((resolve) => {
      giveTurn = resolve;
    }),
  ];
  const input = new Input({
    clock,
    ...{ stream, splitter: new PacketSplitter(1_000), step: () => turns.pop(), isTight: () => true, roomFor: vi.fn() },
    ...{ onChange: ignore, waitFor: ignore, handle: ignore, onBytes: ignore, onError: ignore, onEnd: ignore },
  });
  // The bytes are the beginning of a CONNECT.
  const sendAt = async (ms: number) => {
    await clock.run(ms - clock.nowMs());
    stream.write(Buffer.of(0x10));
    await clock.run(0);
  };
  for (const ms of [1, 2, 3]) await sendAt(ms);
  expect(input.isPaused).toBe(true);
  await clock.run(30_000 - clock.nowMs());
  giveTurn();
  await clock.run(0);
  expect([input.silentSinceMs, input.heardMs]).toEqual([30_000, 2]);
  await sendAt(60_000);
  expect(input.heardMs).toBe(60_000);
});
