/** Tests the relay with clients that speak the relay protocol directly. tests/networks tests it with real nodes. */
import { once } from "node:events";
import { connect as openSocket } from "node:net";
import { afterEach, expect, test } from "vitest";
import { WebSocket } from "ws";
import { connectToRelay, newRelayKey } from "../testing/relay-client.js";
import { startRelay } from "./relay-server.js";

const closing = [];
afterEach(async () => {
  for (const close of closing.splice(0)) await close();
});

async function relayFor(standings, limits) {
  const standingOf = (id) => standings.get(id) ?? "stranger";
  const relay = await startRelay({ host: "127.0.0.1", port: 0, standingOf, limits });
  closing.push(() => relay.close());
  return relay;
}

/**
 * Connects a client to the relay, and proves the client's id with a signature. The returned array `messages` collects
 * what the relay sends after that.
 */
async function connect(relay, key, { signer = key } = {}) {
  const { socket, answer } = await connectToRelay(relay.port, key, signer.privateKey);
  closing.push(() => socket.terminate());
  const messages = [];
  const waiting = new Set();
  socket.on("message", (message) => {
    messages.push(message);
    for (const wake of waiting) wake();
  });
  const next = async (type) => {
    for (;;) {
      const at = messages.findIndex((message) => message[0] === type);
      if (at >= 0) return messages.splice(at, 1)[0];
      await new Promise((resolve) => waiting.add(resolve));
    }
  };
  const send = (target, text) => socket.send(Buffer.concat([Uint8Array.of(4), target.id, Buffer.from(text)]));
  return { socket, answer, messages, next, send, id: key.id, hex: key.id.toString("hex") };
}

test("members exchange datagrams, with the source in the place of the destination, and learn when a peer is gone", async () => {
  const [one, two] = [newRelayKey(), newRelayKey()];
  const relay = await relayFor(new Map([one, two].map(({ id }) => [id.toString("hex"), "member"])));
  const [a, b] = [await connect(relay, one), await connect(relay, two)];
  expect([a.answer[0], b.answer[0], relay.sizes().relayClients]).toEqual([2, 2, 2]);
  a.send(b, "hello");
  expect(await b.next(6)).toEqual(Buffer.concat([Uint8Array.of(6), a.id, Buffer.from("hello")]));
  a.socket.close();
  expect(await b.next(8)).toEqual(Buffer.concat([Uint8Array.of(8), a.id]));
  expect(relay.sizes().relayClients).toBe(1);
});

test("a client must prove its id, and a removed node is refused", async () => {
  const [key, other, removed] = [newRelayKey(), newRelayKey(), newRelayKey()];
  const relay = await relayFor(new Map([[removed.id.toString("hex"), "refused"]]));
  const forged = await connect(relay, key, { signer: other });
  expect(forged.answer.toString("latin1")).toContain("the signature is wrong");
  const gone = await connect(relay, removed);
  expect(gone.answer[0]).toBe(3);
  expect(relay.stats()).toEqual({ clients: 0, bytes: 0, droppedDatagrams: 0, refusedClients: 1 });
});

test("a stranger reaches issuers only, and no more than its allowance", async () => {
  const [stranger, member, issuer] = [newRelayKey(), newRelayKey(), newRelayKey()];
  const standings = new Map([
    [member.id.toString("hex"), "member"],
    [issuer.id.toString("hex"), "issuer"],
  ]);
  const relay = await relayFor(standings, { strangerBurstBytes: 200 });
  const [s, m, i] = [await connect(relay, stranger), await connect(relay, member), await connect(relay, issuer)];
  s.send(m, "to a member");
  s.send(i, "to an issuer");
  expect((await i.next(6)).subarray(33).toString()).toBe("to an issuer");
  m.send(s, "from a member");
  i.send(s, "from an issuer");
  expect((await s.next(6)).subarray(33).toString()).toBe("from an issuer");
  s.send(i, "x".repeat(300));
  s.send(i, "short");
  expect((await i.next(6)).subarray(33).toString()).toBe("short");
  expect(relay.stats().droppedDatagrams).toBe(3);
  expect(m.messages.filter(([type]) => type === 6)).toEqual([]);
});

test("the second connection of an id gets its datagrams, and the first one stays open and is told", async () => {
  const [one, two] = [newRelayKey(), newRelayKey()];
  const relay = await relayFor(new Map([one, two].map(({ id }) => [id.toString("hex"), "member"])));
  const [first, sender] = [await connect(relay, one), await connect(relay, two)];
  const second = await connect(relay, one);
  expect(await first.next(13)).toEqual(Buffer.from([13, 1]));
  sender.send(second, "news");
  expect((await second.next(6)).subarray(33).toString()).toBe("news");
  expect(first.socket.readyState).toBe(WebSocket.OPEN);
  second.socket.close();
  await expect.poll(() => relay.sizes().relayClients).toBe(2);
  sender.send(first, "more");
  expect((await first.next(6)).subarray(33).toString()).toBe("more");
});

test("one id leaves room for the others: its quietest connection gives way to a fifth one", async () => {
  const [greedy, member] = [newRelayKey(), newRelayKey()];
  const relay = await relayFor(new Map([greedy, member].map(({ id }) => [id.toString("hex"), "member"])), {
    maxMembers: 6,
  });
  const connections = [];
  for (let count = 0; count < 10; count++) connections.push(await connect(relay, greedy));
  expect(relay.sizes().relayClients).toBe(4);
  expect((await connect(relay, member)).answer[0]).toBe(2);
  await expect.poll(() => connections[0].socket.readyState).toBe(WebSocket.CLOSED);
  expect(connections.at(-1).socket.readyState).toBe(WebSocket.OPEN);
});

test("connections that prove nothing keep nobody out", async () => {
  const relay = await relayFor(new Map(), { maxUnproven: 3 });
  const silent = Array.from({ length: 10 }, () => openSocket(relay.port, "127.0.0.1").on("error", () => {}));
  closing.push(() => {
    for (const socket of silent) socket.destroy();
  });
  await Promise.all(silent.map((socket) => once(socket, "connect")));
  expect((await connect(relay, newRelayKey())).answer[0]).toBe(2);
  await expect.poll(() => silent.filter((socket) => !socket.closed).length).toBeLessThanOrEqual(3);
});

test("invalid frames reach nobody, and one that is too long ends the connection of its sender", async () => {
  const issuer = newRelayKey();
  const relay = await relayFor(new Map([[issuer.id.toString("hex"), "issuer"]]));
  const [receiver, stranger] = [await connect(relay, issuer), await connect(relay, newRelayKey())];
  const emptyBatch = Buffer.concat([Uint8Array.of(5), issuer.id, Uint8Array.of(0)]);
  const pingWithoutPayload = Uint8Array.of(9);
  for (const frame of [emptyBatch, pingWithoutPayload, "text"]) stranger.socket.send(frame);
  stranger.send(receiver, "\0hello");
  expect((await receiver.next(6)).subarray(34).toString()).toBe("hello");
  stranger.socket.send(Buffer.alloc((64 << 10) + 1, 4));
  await once(stranger.socket, "close");
  await receiver.next(8);
  const others = [...receiver.messages, ...stranger.messages].filter(([type]) => type !== 9);
  expect(others).toEqual([]);
});

test("silent connections and strangers beyond the limit give way", async () => {
  const impatient = await relayFor(new Map(), { proofMs: 50 });
  const silent = new WebSocket(`ws://127.0.0.1:${impatient.port}/relay`, ["iroh-relay-v2"]);
  await once(silent, "close");
  const relay = await relayFor(new Map(), { maxStrangers: 2 });
  const clients = [];
  for (const key of [newRelayKey(), newRelayKey(), newRelayKey()]) clients.push(await connect(relay, key));
  if (clients[0].socket.readyState !== WebSocket.CLOSED) await once(clients[0].socket, "close");
  expect(relay.sizes().relayClients).toBe(2);
});

test("iroh's probes are answered, and other requests are not", async () => {
  const relay = await relayFor(new Map());
  const get = (path, headers = {}) => fetch(`http://127.0.0.1:${relay.port}${path}`, { headers });
  const portal = await get("/generate_204", { "x-iroh-challenge": "abc" });
  expect([portal.status, portal.headers.get("x-iroh-response")]).toEqual([204, "response abc"]);
  expect([(await get("/ping")).status, (await get("/")).status, (await get("/relay")).status]).toEqual([200, 404, 404]);
});

test("a taken port is named", async () => {
  const relay = await relayFor(new Map());
  const again = startRelay({ host: "127.0.0.1", port: relay.port, standingOf: () => "member" });
  await expect(again).rejects.toMatchObject({ code: "MESH_E_PORT_TAKEN" });
});
