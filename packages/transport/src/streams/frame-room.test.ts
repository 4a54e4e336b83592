/** Tests that no stream fails when many peers send long requests at once. */
import { idOf } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { createMemoryTransport } from "../create.js";
import { MemoryNetwork } from "../memory/network.js";
import { helloOf } from "../testing/kit.js";
import { ManualClock, settle } from "../testing/manual-clock.js";
import { SteadyClock } from "../testing/steady-clock.js";
import { StreamTag } from "../types.js";
import { FrameRoom } from "./frame-room.js";

const MIB = 2 ** 20;

test("the long requests of many honest peers all arrive, and stay within the room for all", async () => {
  const network = new MemoryNetwork({ clock: new SteadyClock() });
  const limits = { totalBufferBytes: 4 * MIB, peerBufferBytes: 4 * MIB, maxFrameBytes: MIB };
  const server = createMemoryTransport(network, { id: idOf(1), hello: helloOf(1), limits });
  let most = 0;
  server.handleStreams(StreamTag.request, async ({ recv, send }) => {
    const frame = await recv.next();
    most = Math.max(most, server.sizes().bufferedBytes ?? 0);
    await send?.write(Uint8Array.of(frame?.length === MIB ? 1 : 0));
    await send?.finish();
  });
  const peers = Array.from({ length: 12 }, (_, at) =>
    createMemoryTransport(network, { id: idOf(at + 2), hello: helloOf(at + 2) }),
  );
  const upload = async (peer: (typeof peers)[0]) => {
    const { send, recv } = await peer.openBi(server.id, StreamTag.request);
    await send.write(new Uint8Array(MIB));
    return (await recv.next())?.[0];
  };
  for (const peer of peers) peer.learnAddresses(server.id, server.boundAddresses());
  const answers = await Promise.allSettled(peers.flatMap((peer) => [1, 2, 3, 4].map(() => upload(peer))));
  expect(answers.filter((answer) => answer.status !== "fulfilled" || answer.value !== 1)).toEqual([]);
  expect([most <= 4 * MIB, server.counters.violations]).toEqual([true, 0]);
  await Promise.all([server, ...peers].map((transport) => transport.close()));
});

test("the peer with the least room is next, and a frame that never ends gives up its room after a minute", async () => {
  const clock = new ManualClock();
  const room = new FrameRoom(clock, 4, 60_000);
  const [greedy, other] = [{ name: "greedy" }, { name: "other" }];
  const begun: string[] = [];
  const givenUp: number[] = [];
  const leaves: (() => void)[] = [];
  const enter = async (peer: typeof greedy, at: number) => {
    leaves.push(await room.enter(peer, 1, () => givenUp.push(at)));
    begun.push(peer.name);
  };
  for (let at = 0; at < 8; at++) void enter(greedy, at);
  void enter(other, 8);
  await settle();
  expect(begun).toEqual(["greedy", "greedy", "greedy", "greedy"]);
  leaves[0]?.();
  await settle();
  expect(begun.at(-1)).toBe("other");
  await clock.advance(59_000);
  expect(givenUp).toEqual([]);
  await clock.advance(2_000);
  expect([givenUp[0], begun.length > 5]).toEqual([1, true]);
  room.stop();
});

test("long frames of a linked mesh with many nodes leave half of the room to members", async () => {
  const room = new FrameRoom(new ManualClock(), 4, 60_000);
  const begun: string[] = [];
  const enter = async (linkedMesh?: string) => {
    await room.enter({ linkedMesh }, 1, () => {});
    begun.push(linkedMesh ?? "member");
  };
  for (let at = 0; at < 8; at++) void enter("acme");
  await settle();
  expect(begun).toEqual(["acme", "acme"]);
  void enter();
  void enter();
  await settle();
  expect(begun).toEqual(["acme", "acme", "member", "member"]);
  room.stop();
});
