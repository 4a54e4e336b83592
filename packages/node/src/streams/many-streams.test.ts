import { randomBytes } from "node:crypto";
import type { Duplex } from "node:stream";
import { afterAll, expect, test } from "vitest";
import { MemoryNodes } from "../testing/memory-nodes.js";

const nodes = new MemoryNodes();
afterAll(() => nodes.close());

test("of a thousand streams that a peer opens at once, 256 are accepted, and their places become free again", async () => {
  const [caller, server] = await nodes.pair();
  let running = 0;
  server.handleStream("hold", (stream) => {
    running++;
    stream.resume().once("close", () => running--);
  });
  const opening = Array.from({ length: 1_000 }, () => caller.openStream(server.id, "hold", { timeoutMs: 60_000 }));
  const outcomes = await Promise.allSettled(opening);
  const opened = outcomes.flatMap((outcome) => (outcome.status === "fulfilled" ? [outcome.value] : []));
  const codes = outcomes.flatMap((outcome) => (outcome.status === "rejected" ? [outcome.reason.code] : []));
  await expect.poll(() => running).toBe(256);
  expect([opened.length, new Set(codes)]).toEqual([256, new Set(["MESH_E_OVERLOADED"])]);
  for (const stream of opened) stream.destroy();
  await expect.poll(() => running).toBe(0);
  const again: Duplex = await caller.openStream(server.id, "hold");
  again.destroy();
});

test("the first 64 streams of a peer have large buffers, and all others still work with small ones", async () => {
  const [caller, server] = [await nodes.start("c"), await nodes.start("d")];
  await caller.joined({ type: "d" });
  const buffers: number[] = [];
  server.handleStream("echo", (stream) => {
    buffers.push(stream.readableHighWaterMark);
    stream.pipe(stream);
  });
  const streams = [];
  for (let count = 0; count < 70; count++) streams.push(await caller.openStream(server.id, "echo"));
  await expect.poll(() => buffers).toEqual([...Array(64).fill(512 * 1024), ...Array(6).fill(32 * 1024)]);
  const sent = randomBytes(3 * 1024 * 1024);
  const last = streams.pop()!;
  last.end(sent);
  expect(Buffer.concat(await last.toArray()).equals(sent)).toBe(true);
  for (const stream of streams) stream.destroy();
});

test("the bodies with which a peer opens streams may have 64 MiB together, as long as the streams are open", async () => {
  const [caller, server] = [await nodes.start("e"), await nodes.start("f")];
  await caller.joined({ type: "f" });
  server.handleStream("hold", (stream) => void stream.resume());
  const body = new Uint8Array(2 ** 20);
  const opened = [];
  for (let count = 0; count < 64; count++) opened.push(await caller.openStream(server.id, "hold", { body }));
  const further = () => caller.openStream(server.id, "hold", { body });
  await expect(further()).rejects.toMatchObject({ code: "MESH_E_OVERLOADED" });
  opened.push(await caller.openStream(server.id, "hold"));
  opened[0]!.destroy();
  await expect
    .poll(() =>
      further().then(
        (stream) => opened.push(stream),
        () => 0,
      ),
    )
    .toBeGreaterThan(0);
  for (const stream of opened) stream.destroy();
});
