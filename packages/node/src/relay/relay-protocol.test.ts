/**
 * Tests that iroh's own client can read every frame that the relay forwards. That client disconnects from the relay at
 * the first frame that it cannot read.
 */
import { once } from "node:events";
import { createServer } from "node:http";
import { bindIrohEndpoint } from "@meshwork/transport";
import fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { WebSocketServer } from "ws";
import { newRelayKey } from "../testing/relay-client.js";
import { forward } from "./relay-protocol.js";

const sender = newRelayKey().id;
const receiver = newRelayKey().id;
const bytes = (...parts) => Buffer.concat(parts.map((part) => (typeof part === "number" ? Buffer.of(part) : part)));

/** Starts a relay that admits every client, and connects an iroh endpoint to it. */
async function clientOfIroh() {
  // Answer every HTTP request, because iroh probes a relay over HTTP before it connects.
  const http = createServer((_, response) => response.end()).listen(0, "127.0.0.1");
  const server = new WebSocketServer({ server: http, path: "/relay", handleProtocols: () => "iroh-relay-v2" });
  await once(http, "listening");
  const endpoint = await bindIrohEndpoint({ secretKey: newRelayKey().id, alpns: ["x"], relays: true });
  onTestFinished(async () => {
    await endpoint.close(0, "");
    for (const client of server.clients) client.terminate();
    http.close();
  });
  const connecting = once(server, "connection");
  await endpoint.network.setRelays([`http://127.0.0.1:${http.address().port}/`]);
  const [socket] = await connecting;
  socket.send(bytes(0, Buffer.alloc(16)));
  await once(socket, "message");
  socket.send(bytes(2));
  return socket;
}

/** Whether the client still answers a ping, which shows that no earlier frame has made it disconnect. */
async function isConnected(socket) {
  const payload = Buffer.from("are you?");
  const pong = new Promise((resolve) => {
    socket.on("message", (message) => message.equals(bytes(10, payload)) && resolve(true));
    socket.once("close", () => resolve(false));
  });
  socket.send(bytes(9, payload));
  return pong;
}

const header = fc.constantFrom(4, 5).map((type) => bytes(type, receiver));
const almostValid = fc.tuple(header, fc.uint8Array({ maxLength: 40 })).map((parts) => bytes(...parts));
const anything = fc.uint8Array({ maxLength: 60 }).map((message) => Buffer.from(message));

test("iroh's client accepts all that the relay passes on", async () => {
  const socket = await clientOfIroh();
  let passed = 0;
  fc.assert(
    fc.property(fc.oneof(almostValid, anything), (message) => {
      const datagrams = forward(message, sender);
      if (datagrams === undefined) return;
      passed += 1;
      socket.send(datagrams.forwarded);
    }),
  );
  expect(passed).toBeGreaterThan(10);
  expect(await isConnected(socket)).toBe(true);
});

test.each([
  ["nothing", bytes()],
  ["an unknown type", bytes(77, receiver, 0, 1)],
  ["a type that only relays send", bytes(6, receiver, 0, 1)],
  ["half an id", bytes(4, receiver.subarray(16))],
  ["no datagram", bytes(4, receiver, 0)],
  ["a batch without the size of its datagrams", bytes(5, receiver, 0)],
  ["a batch without datagrams", bytes(5, receiver, 0, 0, 9)],
])("does not pass on %s", (_, message) => {
  expect(forward(message, sender)).toBeUndefined();
});
