/**
 * Tests that every entry point of a closed mesh, such as requests or gossip, checks admission. A node without a pass
 * and a revoked node try each entry point. The tested node accepts their connections only because it also observes an
 * open mesh. A member tries each entry point too, to prove that the entry point works.
 */
import { hexToBytes } from "@meshwork/base";
import {
  decodeReply,
  encodeFrame,
  encodeOneWay,
  encodeProbeFrame,
  encodeRequest,
  encodeSyncFrame,
  encodeTelemetryBatch,
  encodeTopicHeader,
  encodeTopicMessage,
} from "@meshwork/protocol";
import { ALPN_GOSSIP, type LinkConnection, StreamTag, type Transport } from "@meshwork/transport";
import { afterEach, expect, test } from "vitest";
import type { MeshNode } from "../api/types.js";
import { MessageClient } from "../messages/message-client.js";
import { RequestClient } from "../messages/request-client.js";
import { encodeProfileRequest } from "../profile/profile-wire.js";
import { watchStats } from "../stats/stats-client.js";
import { deadlineOf } from "../timers/shared-timer.js";
import { ClosedMesh, connect, enter, listEachOther, OPEN_TOPIC, randomId, TOPIC } from "./testing/closed-mesh.js";
import { LinkedMesh } from "./testing/linked-mesh.js";

let mesh: ClosedMesh;
afterEach(() => mesh.close());

type Way = (peer: Transport, node: MeshNode) => Promise<unknown>;
const JOIN = encodeTopicMessage({ kind: "join", data: undefined });
/** A generous timeout, which only keeps a failing test from hanging. */
const timeoutMs = 60_000;

const request =
  (operation: string, body = ""): Way =>
  async (peer, { id }) => {
    const call = { peerId: id, operation, body: Buffer.from(body), traceparent: undefined, tracestate: undefined };
    const reply = await new RequestClient(peer).exchange({ ...call, timeoutMs, signal: undefined });
    // Any outcome other than `refused` proves that the peer passed the admission check. For example, an admitted
    // request for a CPU profile is answered with `overloaded` while another profile is being recorded.
    return reply.outcome !== "refused";
  };

/**
 * Returns a function that sends `frame` to a node on a new stream. That function resolves with true if the node answers
 * and `isServed` accepts the answer.
 */
const ask =
  (tag: number, frame: Uint8Array, isServed = (_answer: Uint8Array) => true): Way =>
  async (peer, { id }) => {
    const { send, recv } = await peer.openBi(id, tag);
    await send.write(frame);
    const answer = await recv.next();
    return answer !== null && isServed(answer);
  };

const accusation = { mesh: "m", accused: randomId(), generation: 1, sequence: 1 };
const WAYS: Record<string, Way> = {
  sync: ask(StreamTag.sync, encodeSyncFrame({ kind: "root", mesh: "m", live: 1, digest: new Uint8Array(8) })),
  probe: ask(StreamTag.probe, encodeProbeFrame({ kind: "indirect-request", accusation, budgetMs: 200 })),
  stats: async (peer, { id }) => {
    const figures = watchStats(peer, id, { intervalMs: 250 });
    const { done } = await figures.next();
    await figures.return?.();
    return done !== true;
  },
  request: request("echo"),
  // Tries to read the stored events of a topic.
  topic: ask(
    StreamTag.stream,
    encodeRequest({ requestId: 1, operation: "mesh.topic.read", deadlineMs: timeoutMs, body: Buffer.from("") }),
    (answer) => decodeReply(answer).outcome !== "refused",
  ),
  directory: request("mesh.directory"),
  profile: request("mesh.profile", encodeProfileRequest(100)),
  publish: request("mesh.publish"),
  ping: request("mesh.ping"),
};

/**
 * Sends the node a gossip message and a one-way message. The node answers neither, so the tests check their effects
 * afterwards.
 */
async function sendSilently(peer: Transport, node: MeshNode): Promise<void> {
  peer.sendGossip(node.id, hexToBytes(TOPIC), JOIN, false);
  const frame = encodeOneWay({ operation: "echo", body: Buffer.from(peer.id) });
  const deadline = deadlineOf({ operation: "echo", timeoutMs, signal: undefined });
  // Ignore a failed send, because the node may refuse the stream at once.
  await new MessageClient(peer).send(node.id, frame, deadline).catch(() => {});
}

/** Makes `peer` send the node each kind of request in `WAYS`. Returns the names of the kinds that the node serves. */
async function openTo(peer: Transport, node: MeshNode): Promise<string[]> {
  const open: string[] = [];
  for (const [name, way] of Object.entries(WAYS)) if (await way(peer, node).catch(() => false)) open.push(name);
  return open;
}

/**
 * Starts a node of the closed mesh that also observes an open mesh, and records the one-way messages that the node
 * receives.
 */
async function nodeOfTwoMeshes(admission: "ask" | "closed" = "closed") {
  mesh = new ClosedMesh(admission);
  const node = await mesh.issuer({ observe: ["open"], profiling: "mesh" });
  const messages: string[] = [];
  node.handle("echo", ({ body }) => {
    if (body.length > 0) messages.push(Buffer.from(body).toString());
    return { body };
  });
  const [member, stranger, revoked] = [randomId(), randomId(), randomId()];
  const topics = [TOPIC, OPEN_TOPIC];
  const peers = {
    member: mesh.peer({ id: member, topics, pass: mesh.pass(member) }),
    stranger: mesh.peer({ id: stranger, topics }),
    revoked: mesh.peer({ id: revoked, topics, pass: mesh.pass(revoked) }),
  };
  return { node, messages, peers };
}

test("a stranger and a revoked node find every way closed", async () => {
  const { node, messages, peers } = await nodeOfTwoMeshes();
  mesh.revoke(node, peers.revoked.id);
  for (const peer of [peers.stranger, peers.revoked]) {
    await connect(peer, node);
    await sendSilently(peer, node);
    expect(await openTo(peer, node)).toEqual([]);
  }
  await connect(peers.member, node);
  await sendSilently(peers.member, node);
  expect(await openTo(peers.member, node)).toEqual(Object.keys(WAYS));
  await expect.poll(() => [node.neighbors(), messages]).toEqual([[peers.member.id], [peers.member.id]]);
});

test("a node of a linked mesh may call what is offered, and ask for members and its own topics, and finds every other way closed", async () => {
  const { node, messages, peers } = await nodeOfTwoMeshes();
  await listEachOther([node, await mesh.join(node.admission.invite())]);
  const lima = new LinkedMesh(mesh);
  lima.link(node, ["issuer"]);
  await enter(lima.guest(), node);
  const guest = lima.guest({ topics: [TOPIC, OPEN_TOPIC] });
  await connect(guest, node);
  await sendSilently(guest, node);
  // The guest's request to read a topic is admitted, because a guest may read the topics that its own mesh stores at
  // this node. events/tenants.integration.test.ts tests such reads.
  expect(await openTo(guest, node)).toEqual(["request", "topic", "directory"]);
  await expect.poll(() => messages).toEqual([guest.id]);
  expect(node.neighbors()).not.toContain(guest.id);
  await connect(peers.member, node);
  expect(await openTo(peers.member, node)).toEqual(Object.keys(WAYS));
});

test("telemetry: a node takes it from members, and from nobody who is in none of its meshes", async () => {
  mesh = new ClosedMesh();
  const node = await mesh.issuer();
  let taken = 0;
  node.takeTelemetry(() => ++taken > 0);
  const [member, revoked] = [randomId(), randomId()];
  const send = ask(StreamTag.telemetry, encodeTelemetryBatch({ kind: "traces", hops: 0, body: Uint8Array.of(1) }));
  const removed = mesh.peer({ id: revoked, pass: mesh.pass(revoked) });
  await connect(removed, node);
  expect([await send(removed, node), taken]).toEqual([true, 1]);
  mesh.revoke(node, revoked);
  for (const peer of [mesh.peer(), removed]) {
    peer.learnAddresses(node.id, node.addresses);
    await expect(send(peer, node)).rejects.toThrow();
  }
  await listEachOther([node, await mesh.join(node.admission.invite())]);
  const lima = new LinkedMesh(mesh);
  lima.link(node, ["issuer"]);
  await enter(lima.guest(), node);
  const guest = lima.guest({ topics: [TOPIC] });
  await connect(guest, node);
  expect([await send(guest, node), taken]).toEqual([true, 1]);
  const admitted = mesh.peer({ id: member, pass: mesh.pass(member) });
  await connect(admitted, node);
  expect([await send(admitted, node), taken]).toEqual([true, 2]);
});

test("observers need a pass, too; with one for observers they may call, but join as no member", async () => {
  mesh = new ClosedMesh();
  const node = await mesh.issuer();
  const [id, topics] = [randomId(), [OPEN_TOPIC, TOPIC]];
  await expect(connect(mesh.peer({ mesh: "open", topics }), node)).rejects.toMatchObject({
    code: "MESH_E_NOT_ADMITTED",
  });
  const observer = mesh.peer({ id, mesh: "open", topics, pass: mesh.pass(id, "observer") });
  await connect(observer, node);
  expect(await WAYS.directory!(observer, node)).toBe(true);
  expect(node.directory.size).toBe(1);
});

test("connections that were open before the mesh was closed lose every way into it", async () => {
  const { node, peers } = await nodeOfTwoMeshes("ask");
  for (const peer of Object.values(peers)) {
    await connect(peer, node);
    expect(await openTo(peer, node)).toEqual(Object.keys(WAYS));
    peer.sendGossip(node.id, hexToBytes(TOPIC), JOIN, false);
  }
  await expect.poll(() => node.neighbors().length).toBe(3);
  const figures = watchStats(peers.stranger, node.id, { intervalMs: 250 });
  await figures.next();
  mesh.change(node, { admission: "closed", revoked: [peers.revoked.id.slice(0, 32)] });
  await expect.poll(() => node.neighbors()).toEqual([peers.member.id]);
  // Wait until the stats subscription ends, which happens when the connection is closed.
  for await (const _ of figures);
  for (const peer of [peers.stranger, peers.revoked]) {
    await connect(peer, node);
    expect(await openTo(peer, node)).toEqual([]);
  }
  expect(await openTo(peers.member, node)).toEqual(Object.keys(WAYS));
});

test("a peer on /iroh-gossip/1 takes part in the open mesh alone", async () => {
  const { node } = await nodeOfTwoMeshes("ask");
  const dial = async (topics: readonly string[]): Promise<{ id: string; link: LinkConnection }> => {
    const endpoint = mesh.nodes.network.bind({ id: randomId(), alpns: [ALPN_GOSSIP] });
    const link = await endpoint.connect(node.id, node.addresses, ALPN_GOSSIP, { timeoutMs });
    for (const topic of topics) {
      const stream = await link.openUni();
      await stream.write(Buffer.concat([encodeTopicHeader(topic), JOIN].map(encodeFrame)));
    }
    return { id: endpoint.id, link };
  };
  const before = await dial([TOPIC, OPEN_TOPIC]);
  await expect.poll(() => [node.neighbors(), node.neighbors("open")]).toEqual([[before.id], [before.id]]);
  mesh.change(node, { admission: "closed" });
  await before.link.closed;
  await expect.poll(() => node.neighbors()).toEqual([]);
  const after = await dial([TOPIC, OPEN_TOPIC]);
  await expect.poll(() => node.neighbors("open")).toEqual([after.id]);
  expect(node.neighbors()).toEqual([]);
});
