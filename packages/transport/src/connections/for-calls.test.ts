/** Tests connections that are opened only to call nodes of other meshes. They carry no gossip, and require no pass. */
import { idOf } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { type Gatekeeper, OPEN_GATE } from "../admission/gatekeeper.js";
import { createMemoryTransport } from "../create.js";
import { MemoryNetwork } from "../memory/network.js";
import { eventually, helloOf, nextEvent, record } from "../testing/kit.js";
import { StreamTag, type Transport } from "../types.js";

const TOPIC = new Uint8Array(32).fill(0x0a);
/** Refuses every peer, as a closed mesh refuses a peer that has no pass. */
const CLOSED: Gatekeeper = {
  ...OPEN_GATE,
  judge: () => ({ deniedTopics: new Set(helloOf(1).topics), refused: "no-pass" }),
};

function pair(gate: Gatekeeper = OPEN_GATE): readonly [Transport, Transport] {
  const network = new MemoryNetwork();
  const caller = createMemoryTransport(network, { id: idOf(1), hello: helloOf(1), gate });
  const called = createMemoryTransport(network, { id: idOf(2), hello: helloOf(2) });
  caller.learnAddresses(called.id, called.boundAddresses());
  called.handleStreams(StreamTag.request, async ({ recv, send }) => {
    await send?.write((await recv.next()) ?? new Uint8Array());
  });
  return [caller, called];
}

async function ask(caller: Transport, called: Transport): Promise<number | undefined> {
  const { send, recv } = await caller.openBi(called.id, StreamTag.request);
  await send.write(Uint8Array.of(7));
  return (await recv.next())?.[0];
}

test("neither end names a topic, so the connection serves calls and nothing else", async () => {
  const [caller, called] = pair();
  await caller.connect(called.id, { forCalls: true });
  await eventually(() => called.isConnected(caller.id));
  expect([caller.peer(called.id), called.peer(caller.id)].map((peer) => peer?.hello?.topics)).toEqual([[], []]);
  expect(await ask(caller, called)).toBe(7);
  await Promise.all([caller.close(), called.close()]);
});

test("gossip gets a connection of its own, which then also serves the calls", async () => {
  const [caller, called] = pair();
  await caller.connect(called.id, { forCalls: true });
  const arrived = nextEvent(called, ({ kind }) => kind === "gossip");
  caller.sendGossip(called.id, TOPIC, Uint8Array.of(42), false);
  expect(await arrived).toMatchObject({ frame: Uint8Array.of(42) });
  await eventually(() => caller.sizes().connections === 1 && called.sizes().connections === 1);
  expect(caller.peer(called.id)?.hello?.topics).toHaveLength(1);
  expect(await ask(caller, called)).toBe(7);
  // A call reuses the connection that was opened for gossip.
  await caller.connect(called.id, { forCalls: true });
  expect(caller.counters.connectionsOpened.outbound).toBe(2);
  await Promise.all([caller.close(), called.close()]);
});

test("a node of a closed mesh can call strangers, and a change of its charter does not end the call", async () => {
  const [caller, called] = pair(CLOSED);
  const lost = record(caller);
  await caller.connect(called.id, { forCalls: true });
  caller.judgeAgain();
  expect(await ask(caller, called)).toBe(7);
  expect(lost.of("peer-lost")).toEqual([]);
  await expect(caller.connect(called.id)).rejects.toMatchObject({ code: "MESH_E_REFUSED" });
  await Promise.all([caller.close(), called.close()]);
});
