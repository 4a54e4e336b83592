/** Tests connections whose packets the hub cannot handle immediately. */

import { duplexPair } from "node:stream";
import { addressUser, clientUser } from "@meshwork/base";
import type { KnownClients } from "@meshwork/clients";
import { afterEach, expect, test } from "vitest";
import { encodePacket } from "../packets/encode.js";
import { type Connect, type Packet, Reason } from "../packets/packet.js";
import { VirtualHubs } from "../testing/virtual-hubs.js";
import { Logins } from "./logins.js";
import { Server } from "./server.js";

const hubs = new VirtualHubs();
const { eventually, sleep } = hubs;
let closeServer = () => {};
afterEach(() => {
  closeServer();
  return hubs.close();
});

const CONNECT = { type: "connect", version: 5, clientId: "a", cleanStart: true, keepAliveSeconds: 0, properties: {} };
const MESSAGE = { topic: "t", payload: Buffer.alloc(10_000), qos: 0, retain: false, properties: {} } as const;
const BACKLOG: Packet[] = Array(50).fill({ type: "publish", ...MESSAGE });

/** Starts a hub whose disk queue is full, so that messages wait until the test releases `diskQueue`. */
async function start() {
  const hub = await hubs.start();
  const lines: string[] = [];
  hub.node.onLogged(({ text }) => lines.push(text));
  const clients = { named: () => ({ password: "scrypt:00:00" }), withToken: () => undefined };
  const logins = new Logins(clients as unknown as KnownClients, false);
  const server = new Server({ broker: hub.broker, logins });
  const diskQueue = hub.broker.shares.open(clientUser("")).count("diskQueue", 2 ** 30);
  closeServer = () => {
    diskQueue.release();
    server.close();
  };
  const connect = async (options: Partial<Connect>, packets: Packet[] = []) => {
    const [near, stream] = duplexPair();
    const answers: Buffer[] = [];
    near.on("data", (chunk) => answers.push(chunk));
    server.accept({ stream, address: "127.0.0.1", isLocal: true, isOpenTo: () => true, trust: () => true });
    for (const packet of [{ ...CONNECT, ...options } as Packet, ...packets]) near.write(encodePacket(packet, 5));
    await sleep(100);
    return { connackReason: () => answers[0]?.[3] };
  };
  return { hub, lines, diskQueue, connect };
}

test("a client counts as silent only while the hub reads from it", async () => {
  const { lines, diskQueue, connect } = await start();
  await connect({ keepAliveSeconds: 1 }, BACKLOG);
  await sleep(2_500);
  expect(lines).toEqual([]);
  diskQueue.release();
  await eventually(() => expect(lines.join()).toContain("silent for too long"));
});

test("a client that connects again loses no waiting message, and its DISCONNECT cancels its will", async () => {
  const { hub, lines, diskQueue, connect } = await start();
  const reader = await hub.connect({ clientId: "reader" });
  await reader.subscribe("t");
  await connect({ will: MESSAGE }, [...BACKLOG, { type: "disconnect", reason: 0 }]);
  const again = await connect({});
  diskQueue.release();
  await eventually(() => expect(again.connackReason()).toBe(0));
  await eventually(() => expect(reader.got.length).toBe(BACKLOG.length));
  expect(lines).toEqual([]);
});

test("a connection whose packets are stuck is taken over in the end", async () => {
  const { connect } = await start();
  await connect({}, BACKLOG);
  const again = await connect({});
  await eventually(() => expect(again.connackReason()).toBe(0));
});

test("a client whose password cannot be checked learns that the server is busy", async () => {
  const { hub, lines, connect } = await start();
  hub.broker.shares.open(addressUser("127.0.0.1")).count("passwordChecks", 400);
  const lamp = await connect({ username: "lamp", password: Buffer.from("secret") });
  await eventually(() => expect(lamp.connackReason()).toBeDefined());
  expect(lamp.connackReason()).toBe(Reason.serverBusy);
  expect(lines.join()).toContain("passwordChecks");
});
