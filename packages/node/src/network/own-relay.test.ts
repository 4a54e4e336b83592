/**
 * Tests that a node's relay admits the members of the node's own mesh, and that being a member of an observed mesh is
 * not enough. The node belongs to the closed mesh `m`, and also observes an open mesh.
 */
import { once } from "node:events";
import { createServer } from "node:net";
import { afterEach, expect, test } from "vitest";
import { ClosedMesh, connect, OPEN_TOPIC, TOPIC } from "../admission/testing/closed-mesh.js";
import type { MeshNode } from "../api/types.js";
import { FRAME } from "../relay/relay-protocol.js";
import { connectToRelay, newRelayKey, type RelayKey } from "../testing/relay-client.js";

const closing: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0)) await close();
});

async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as { port: number };
  server.close();
  await once(server, "close");
  return port;
}

async function nodeWithRelay() {
  const mesh = new ClosedMesh();
  const port = await freePort();
  const node = await mesh.issuer({ observe: ["open"], relay: `127.0.0.1:${port}` });
  closing.push(() => mesh.close());
  const toRelay = async (key: RelayKey) => {
    const client = await connectToRelay(port, key);
    closing.unshift(() => client.socket.terminate());
    return client;
  };
  return { mesh, node, toRelay };
}

/**
 * Connects a new peer to the node, and returns the peer's key. If `hasPass` is true, the peer has a pass for the node's
 * closed mesh.
 */
async function peerOf(mesh: ClosedMesh, node: MeshNode, hasPass: boolean): Promise<RelayKey> {
  const key = newRelayKey();
  const id = key.id.toString("hex");
  const pass = hasPass ? mesh.pass(id) : undefined;
  await connect(mesh.peer({ id, topics: [TOPIC, OPEN_TOPIC], pass }), node);
  return key;
}

test("a node that the relay's mesh has removed is refused, although it still belongs to the other mesh", async () => {
  const { mesh, node, toRelay } = await nodeWithRelay();
  const key = await peerOf(mesh, node, true);
  expect((await toRelay(key)).answer[0]).toBe(FRAME.admitted);
  mesh.revoke(node, key.id.toString("hex"));
  expect((await toRelay(key)).answer[0]).toBe(FRAME.refused);
});

test("a peer from the other mesh is a stranger to the relay", async () => {
  const { mesh, node, toRelay } = await nodeWithRelay();
  const [memberKey, guestKey] = [await peerOf(mesh, node, true), await peerOf(mesh, node, false)];
  const [member, guest] = [await toRelay(memberKey), await toRelay(guestKey)];
  const arrived: Buffer[] = [];
  member.socket.on("message", (message: Buffer) => arrived.push(message));
  guest.socket.send(Buffer.concat([Uint8Array.of(4), memberKey.id, Buffer.from("hello")]));
  await expect.poll(() => node.stats().relay?.droppedDatagrams).toBe(1);
  expect(arrived).toEqual([]);
});
