/**
 * Tests that requests and messages keep working while one connection replaces another, after a simultaneous dial or a
 * crash of the peer.
 */
import { idOf } from "@meshwork/protocol/testing";
import { createMemoryTransport, MemoryNetwork, StreamTag, type Transport } from "@meshwork/transport";
import { expect, test } from "vitest";
import { deadlineOf } from "../timers/shared-timer.js";
import { MessageClient } from "./message-client.js";

const helloOf = (bootNonce: number) => ({
  ...({ protocolVersion: 1, mesh: "m", topics: [], role: "member", name: `m.x.${bootNonce}` } as const),
  bootNonce: bootNonce.toString(16).padStart(16, "0"),
});

const send = (messages: MessageClient, to: Transport, text: string) =>
  messages.send(to.id, Buffer.from(text), deadlineOf({ operation: "note", timeoutMs: 100_000, signal: undefined }));

/** Starts a minimal node that records the messages that it receives. */
function start(network: MemoryNetwork, id: string, bootNonce: number) {
  const transport = createMemoryTransport(network, { id, hello: helloOf(bootNonce) });
  const got: string[] = [];
  transport.handleStreams(StreamTag.message, async ({ recv }) => {
    for (let frame = await recv.next(); frame !== null; frame = await recv.next())
      got.push(Buffer.from(frame).toString());
  });
  const messages = new MessageClient(transport);
  transport.onEvent((event) => event.kind === "peer-lost" && messages.peerLost(event.peerId));
  return { transport, messages, got };
}

function meet(one: Transport, other: Transport): void {
  one.learnAddresses(other.id, other.boundAddresses());
  other.learnAddresses(one.id, one.boundAddresses());
}

test("a peer that crashed and came back gets the next message", async () => {
  const network = new MemoryNetwork();
  const near = start(network, idOf(1), 1);
  const first = start(network, idOf(2), 2);
  meet(near.transport, first.transport);
  await send(near.messages, first.transport, "one");
  await expect.poll(() => first.got).toEqual(["one"]);
  network.kill(first.transport.id);
  const second = start(network, idOf(2), 3);
  meet(near.transport, second.transport);
  await second.transport.connect(near.transport.id);
  await expect.poll(() => near.transport.peer(second.transport.id)?.hello?.bootNonce).toBe(helloOf(3).bootNonce);
  for (const text of ["two", "three"]) await send(near.messages, second.transport, text);
  await expect.poll(() => second.got).toEqual(["two", "three"]);
  await Promise.all([near, second].map(({ transport }) => transport.close()));
});

test("two nodes that dialled each other at once lose no message when one of the connections ends", async () => {
  const network = new MemoryNetwork({ latencyMs: () => 5 });
  const [a, b] = [start(network, idOf(1), 1), start(network, idOf(2), 2)];
  meet(a.transport, b.transport);
  await Promise.all([send(a.messages, b.transport, "one"), send(b.messages, a.transport, "one")]);
  await expect
    .poll(() => a.transport.sizes().connections + b.transport.sizes().connections, { timeout: 100_000 })
    .toBe(2);
  await Promise.all([send(a.messages, b.transport, "two"), send(b.messages, a.transport, "two")]);
  await expect
    .poll(() => [a.got, b.got])
    .toEqual([
      ["one", "two"],
      ["one", "two"],
    ]);
  await Promise.all([a, b].map(({ transport }) => transport.close()));
});
