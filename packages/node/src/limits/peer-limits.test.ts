/** Tests that a running node refuses the calls that exceed a peer's share of a pool. */

import { Shares } from "@meshwork/base";
import { encodePosition, Position } from "@meshwork/log";
import { encodeTopicRead, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import type { MeshNode } from "../api/types.js";
import { MemoryNodes } from "../testing/memory-nodes.js";

const PATIENT = { timeoutMs: 100_000 };
const refusalBy = (pool: string) => ({
  code: "MESH_E_OVERLOADED",
  message: expect.stringContaining(`its share of the pool ${pool},`),
});

const nodes = new MemoryNodes();
let keeper: MeshNode;
let caller: MeshNode;
let shares: Shares;
beforeAll(async () => {
  // A node does not expose its pools, so watch which `Shares` the keeper uses while it starts.
  const open = vi.spyOn(Shares.prototype, "open");
  keeper = await nodes.start("keeper", { keep: ["sales"] });
  shares = open.mock.contexts.at(-1) as Shares;
  open.mockRestore();
  caller = await nodes.start("caller");
  await caller.joined({ type: "keeper" });
});
afterAll(() => nodes.close());

test("a peer's streams of topics are refused beyond its share, but its byte streams are not", async () => {
  const body = encodeTopicRead({ topic: "sales", after: encodePosition(new Position()), live: true, isKeeper: false });
  const read = () => caller.openStream(keeper.id, TOPIC_OPERATIONS.read, { body, ...PATIENT });
  const streams = [await read()];
  shares.configure("topicStreams", { perUser: 1 });
  await expect(read().then((stream) => void stream.destroy())).rejects.toMatchObject(refusalBy("topicStreams"));
  keeper.handleStream("hold", (stream) => void stream.resume());
  streams.push(await caller.openStream(keeper.id, "hold", PATIENT));
  for (const stream of streams) stream.destroy();
});

test("a peer's requests are refused while its share of them is running", async () => {
  const ask = (operation: string) => caller.request(keeper.id, operation, "", PATIENT);
  keeper.handle("inner", () => "done");
  // The outer request runs until the inner request has ended.
  keeper.handle("outer", () => {
    shares.configure("requests", { perUser: 1 });
    return ask("inner").then(
      () => ({}),
      ({ code, message }) => ({ code, message }),
    );
  });
  expect((await ask("outer")).json()).toEqual(refusalBy("requests"));
});
