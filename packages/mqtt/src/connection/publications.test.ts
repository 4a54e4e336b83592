/** Tests how a hub handles published messages when it fails or restarts, or when the publisher disconnects. */

import { once } from "node:events";
import { nextTick } from "node:process";
import { PassThrough } from "node:stream";
import { addressUser } from "@meshwork/base";
import { afterEach, expect, test } from "vitest";
import { encodePacket } from "../packets/encode.js";
import { type Packet, Reason } from "../packets/packet.js";
import type { TestClient } from "../testing/test-hub.js";
import { VirtualHubs } from "../testing/virtual-hubs.js";
import type { Access } from "./access.js";
import { Connection } from "./connection.js";

const hubs = new VirtualHubs();
const { eventually } = hubs;
afterEach(() => hubs.close());

test("messages with QoS 2 that a full disk has refused are stored when the client sends them again", async () => {
  const hub = await hubs.start();
  const options = { clientId: "sensor", version: 4 } as const;
  const sensor = await hub.connect(options);
  hub.isDiskFull = true;
  const packetIds = [1, 2, 3];
  for (const packetId of packetIds) sensor.publish("t", `${packetId}`, { qos: 2, packetId });
  await eventually(() => expect(sensor.isEnded).toBe(true));
  hub.isDiskFull = false;
  const back = await hub.connect(options);
  for (const packetId of packetIds) back.publish("t", `${packetId}`, { qos: 2, packetId, dup: true });
  for (const packetId of packetIds) expect((await back.answer(5)).body.readUInt16BE(0)).toBe(packetId);
});

test("a message that is still on its way to a disk that refuses it is answered on the next connection", async () => {
  const hub = await hubs.start();
  const sensor = await hub.connect({ clientId: "sensor" });
  hub.isDiskFull = true;
  sensor.publish("t", "1", { qos: 2, packetId: 1 });
  sensor.break();
  const back = await hub.connect({ clientId: "sensor" });
  back.publish("t", "1", { qos: 2, packetId: 1, dup: true });
  const { body } = await back.answer(5);
  expect([body.readUInt16BE(0), body[2]]).toEqual([1, 0x97]);
});

test("after a crash, a message with QoS 2 is stored once, although the client does not say that it repeats it", async () => {
  const first = await hubs.start();
  const send = async (client: TestClient, text: string) => {
    client.publish("t", text, { qos: 2, packetId: 7 });
    await client.answer(5);
  };
  await send(await first.connect({ clientId: "sensor" }), "1");
  // The hub ends without recording that the client has disconnected.
  const hub = await hubs.restart(first);
  const back = await hub.connect({ clientId: "sensor" });
  await send(back, "1");
  back.send({ type: "pubrel", packetId: 7, reason: Reason.success });
  await back.answer(7);
  await send(back, "2");
  const texts = [];
  for await (const { text } of hub.node.read("devices", { live: false })) texts.push(text());
  expect(texts).toEqual(["1", "2"]);
});

test("a topic name that is too long does not stop a client that cannot learn it", async () => {
  const hub = await hubs.start();
  const sensor = await hub.connect({ clientId: "sensor", version: 4 });
  sensor.publish("t".repeat(1_025), "1", { packetId: 1 });
  sensor.publish("t", "2", { packetId: 2 });
  for (const packetId of [1, 2]) expect((await sensor.answer(4)).body.readUInt16BE(0)).toBe(packetId);
});

test("a burst of 2,500 messages with QoS 2 is confirmed before the client releases any of them", async () => {
  const hub = await hubs.start();
  const sensor = await hub.connect({ clientId: "sensor", version: 4 });
  for (let packetId = 1; packetId <= 2_500; packetId++) sensor.publish("t", "", { qos: 2, packetId });
  await eventually(() => expect(sensor.answers.length).toBe(2_500));
  expect(sensor.isEnded).toBe(false);
});

test("a message with QoS 2 that is stored while the hub stops is not stored again afterwards", async () => {
  const first = await hubs.start();
  const sensor = await first.connect({ clientId: "sensor" });
  sensor.publish("t", "1", { qos: 2, packetId: 7 });
  sensor.send({ type: "disconnect", reason: Reason.success });
  // Simulate a node that closes its topics before the hub can add the message to the stored session.
  await new Promise((resolve) => nextTick(resolve));
  first.isDiskFull = true;
  const hub = await hubs.restart(first);
  const back = await hub.connect({ clientId: "sensor" });
  back.publish("t", "1", { qos: 2, packetId: 7, dup: true });
  await back.answer(5);
  const texts = [];
  for await (const { text } of hub.node.read("devices", { live: false })) texts.push(text());
  expect(texts).toEqual(["1"]);
});

test("a client that has left before its login gets a session only if its packets need one", async () => {
  const hub = await hubs.start();
  const reader = await hub.connect({ clientId: "reader" });
  await reader.subscribe("t");
  const connected: string[] = [];
  const visit = (clientId: string, packet: Packet) => {
    const stream = new PassThrough();
    const connect = { type: "connect", version: 4, clientId, cleanStart: false, keepAliveSeconds: 0, properties: {} };
    const access: Access = { user: "", rights: () => access, mayPublish: () => true, maySubscribe: () => true };
    const ended = new Promise<void>((onEnd) => {
      new Connection({
        ...{ stream, broker: hub.broker, stranger: addressUser("127.0.0.1"), onEnd },
        prepareLogin: () => once(stream.destroy(), "close"),
        login: () => access,
        onConnected: () => connected.push(clientId),
        onFault: (fault) => hub.faults.push(String(fault)),
        newClientId: () => "new",
      });
    });
    stream.write(Buffer.concat([connect as Packet, packet].map((each) => encodePacket(each, 4))));
    return ended;
  };
  const payload = Buffer.from("21");
  await visit("idle", { type: "pingreq" });
  await visit("sensor", { type: "publish", topic: "t", payload, qos: 0, retain: false, properties: {} } as Packet);
  await eventually(() => expect(reader.got).toEqual(["t 21"]));
  expect([connected, hub.faults]).toEqual([["sensor"], []]);
});
