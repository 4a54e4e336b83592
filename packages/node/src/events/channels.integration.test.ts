import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { PassThrough } from "node:stream";
import { encodeBatch, encodePosition, NO_HASH, Position } from "@meshwork/log";
import { encodeTopicGive, encodeTopicRead, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { MeshNode } from "../api/types.js";
import { MemoryNodes } from "../testing/memory-nodes.js";
import { textsOf } from "../testing/topic-texts.js";
import { channelOf } from "./channels.js";

const PATIENT = { timeoutMs: 100_000 };

test("a chunk is handled before the next one, and before the end", async () => {
  const stream = new PassThrough();
  const channel = channelOf(stream);
  const seen: string[] = [];
  const reading = channel.read(async (chunk) => {
    seen.push(`${chunk}`);
    await new Promise(setImmediate);
    seen.push(`${chunk} done`);
  });
  channel.write(Buffer.from("a"));
  await once(stream, "readable");
  channel.write(Buffer.from("b"));
  channel.end();
  await reading;
  expect(seen).toEqual(["a", "a done", "b", "b done"]);
});

test("reads and writes fail when their stream closes", async () => {
  const stream = new PassThrough({ highWaterMark: 1 });
  const channel = channelOf(stream);
  const writing = channel.write(Buffer.alloc(10));
  const reading = channelOf(new PassThrough().destroy()).read(() => undefined);
  channel.destroy();
  await expect(writing).rejects.toThrow("the stream has closed");
  await expect(reading).rejects.toThrow("the stream has closed");
  await expect(channel.write(Buffer.alloc(1))).rejects.toThrow("the stream has closed");
});

test("a read ends with the error of the function that takes its chunks", async () => {
  const stream = new PassThrough();
  const reading = channelOf(stream).read(() => Promise.reject(new Error("full")));
  stream.write("a");
  await expect(reading).rejects.toThrow("full");
});

test("a read ends at once if its stream has already ended", async () => {
  const stream = new PassThrough();
  stream.end();
  stream.resume();
  await once(stream, "end");
  await channelOf(stream).read(() => undefined);
});

test("finishing a stream that has failed does not reject", async () => {
  await expect(channelOf(new PassThrough().destroy()).finish!()).resolves.toBeUndefined();
});

test("a writer has its confirmation when its keeper has closed", async () => {
  const shop = new MemoryNodes();
  try {
    const [office, till] = [await shop.start("office", { keep: ["sales"] }), await shop.start("till")];
    await till.joined({ type: "office" });
    await till.append("sales", "tea", { copies: 1, ...PATIENT });
    await till.append("sales", "cake");
    await expect.poll(() => textsOf(office, "sales")).toEqual(["tea", "cake"]);
    await office.close();
    const figures = (await till.request(till.id, TOPIC_OPERATIONS.figures)).json();
    expect(figures).toMatchObject([{ topic: "sales", waiting: 0 }]);
  } finally {
    await shop.close();
  }
});

// The following tests check that a keeper's memory stays bounded when peers send incomplete events, or never read what
// the keeper sends.

const MIB = 2 ** 20;
const BYTES_PER_PEER = 64 * MIB;
const after = encodePosition(new Position());
const nodes = new MemoryNodes();
let keeper: MeshNode;
let greedy: MeshNode;
let other: MeshNode;

beforeAll(async () => {
  keeper = await nodes.start("keeper", { keep: ["sales"] });
  [greedy, other] = [await nodes.start("greedy"), await nodes.start("other")];
  for (const node of [greedy, other]) await node.joined({ type: "keeper" });
});
afterAll(() => nodes.close());

const heldBytes = () => keeper.stats().sizes.topicHeldBytes!;

test("a peer has 48 MiB for unfinished events, and other peers can still append", async () => {
  const head = { id: greedy.id, incarnation: "a1".repeat(6), origin: { from: 1, previous: undefined }, timeMs: 0 };
  const event = randomBytes(MIB);
  const { bytes } = encodeBatch(
    "m/sales",
    { ...head, first: 1, before: NO_HASH, events: [event] },
    () => new Uint8Array(64),
  );
  const body = encodeTopicGive({ topic: "sales", position: after });
  const give = async () => {
    const stream = await greedy.openStream(keeper.id, TOPIC_OPERATIONS.give, { body, ...PATIENT });
    const ended = new Promise<unknown>((resolve) => stream.on("error", resolve).on("close", resolve));
    stream.resume().write(bytes.subarray(0, -1));
    return { stream, ended };
  };
  const given = await Promise.all(Array.from({ length: 80 }, give));
  expect(await Promise.race(given.map(({ ended }) => ended))).toMatchObject({ code: "MESH_E_OVERLOADED" });
  await expect.poll(() => heldBytes() > 46 * MIB).toBe(true);
  expect(heldBytes()).toBeLessThanOrEqual(48 * MIB);
  expect(await other.append("sales", "tea", { copies: 1, ...PATIENT })).toBe(1);
  for (const { stream } of given) stream.destroy();
  await expect.poll(heldBytes).toBe(0);
  expect(await textsOf(other, "sales")).toEqual(["tea"]);
});

test("a reader that takes nothing holds no more than the limit for one peer", async () => {
  for (let count = 0; count < 4; count++) await other.append("sales", randomBytes(MIB), { copies: 1, ...PATIENT });
  const body = encodeTopicRead({ topic: "sales", after, live: false, isKeeper: false });
  const streams = await Promise.all(
    Array.from({ length: 100 }, () => greedy.openStream(keeper.id, TOPIC_OPERATIONS.read, { body, ...PATIENT })),
  );
  for (const stream of streams) stream.on("error", () => {});
  // The readers take turns, so all of them have asked for memory by the time that one has received an event.
  await expect.poll(() => streams.some((stream) => stream.readableLength > 10_000)).toBe(true);
  await expect.poll(heldBytes).toBeGreaterThan(10 * MIB);
  expect(heldBytes()).toBeLessThanOrEqual(BYTES_PER_PEER);
  for (const stream of streams) stream.destroy();
  await expect.poll(heldBytes).toBe(0);
});
