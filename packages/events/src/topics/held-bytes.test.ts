import { VirtualClock } from "@meshwork/log/testing";
import { expect, test } from "vitest";
import { HeldBytes, TOPIC_BYTES } from "./held-bytes.js";

const MIB = 2 ** 20;

test("a peer may hold 64 MiB, as the tests on real streams assume", () => {
  expect(TOPIC_BYTES.perPeer).toBe(64 * MIB);
});

test("a writer waits while its events wait for the disk", async () => {
  const all = new HeldBytes();
  const held = all.forStream({ id: "writer" });
  let push: (chunk: Buffer) => Promise<void> | undefined = () => undefined;
  let stored = () => {};
  const unused = { write: () => undefined, end: () => {}, destroy: () => {}, reset: () => {} };
  const read = async (take: typeof push) => {
    push = take;
  };
  const storing = new Promise<void>((resolve) => {
    stored = resolve;
  });
  const [channel, receive] = held.ofWriter({ ...unused, read }, () => storing);
  await channel.read(() => undefined);
  void receive([], async () => {});
  expect(push(Buffer.alloc(MIB / 2))).toBeUndefined();
  const paused = push(Buffer.alloc(MIB));
  expect(paused).toBeInstanceOf(Promise);
  expect(all.size).toBe(1.5 * MIB);
  // Events that reach the disk after the end of their stream must not hold a slot for ever.
  held.end();
  stored();
  await paused;
  await new VirtualClock().run(0);
  expect(all.size).toBe(0);
});
