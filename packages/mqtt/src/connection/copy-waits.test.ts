/** Tests a hub that requires a second hub to confirm each message (`--mqtt-copies`), while no other hub is running. */

import { Duplex } from "node:stream";
import { addressUser } from "@meshwork/base";
import { afterEach, expect, test } from "vitest";
import { encodePacket } from "../packets/encode.js";
import { type Packet, Reason } from "../packets/packet.js";
import { type VirtualHub, VirtualHubs } from "../testing/virtual-hubs.js";
import { Connection } from "./connection.js";

const hubs = new VirtualHubs();
const { eventually } = hubs;
afterEach(() => hubs.close());

const MESSAGE = { topic: "t", payload: Buffer.from("on"), qos: 1, retain: false, properties: {} } as const;
const WILL = { ...MESSAGE, topic: "gone" };
const CONNECT = { type: "connect", version: 5, cleanStart: true, keepAliveSeconds: 0, properties: {}, will: WILL };

const start = () => hubs.start({ copies: 1 });

/** Connects a device that sends its messages at once, and ignores the answers. */
function publish({ broker }: VirtualHub, user: string, count: number) {
  const stream = new Duplex({ read: () => {}, write: (_, __, done) => done() });
  const connection = new Connection({
    ...{ stream, broker, stranger: addressUser("127.0.0.1"), newClientId: () => "new" },
    ...{ onConnected: () => {}, onFault: () => {}, onEnd: () => {} },
    login: () => ({ user, rights: () => ({}), mayPublish: () => true, maySubscribe: () => true }),
  });
  const messages = Array.from({ length: count }, (_, n) => ({ type: "publish", ...MESSAGE, packetId: n + 1 }));
  const packets = [{ ...CONNECT, clientId: "device" }, ...messages] as Packet[];
  stream.push(Buffer.concat(packets.map((packet) => encodePacket(packet, 5))));
  return { stream, connection };
}

test("waiting messages count against their user after their connection has ended, until they have copies", async () => {
  const hub = await start();
  const { shares, traffic } = hub.broker;
  shares.configure("mqttCopyWaits", { perUser: 20 * 1024 });
  const { connection } = publish(hub, "plugs", 100);
  await eventually(() => expect(traffic.messagesIn).toBeGreaterThanOrEqual(10));
  expect(traffic.messagesIn).toBe(10);
  connection.end(Reason.sessionTakenOver);
  publish(hub, "plugs", 100);
  publish(hub, "lamps", 1);
  await eventually(() => expect(traffic.messagesIn).toBe(11));
  await start();
  await eventually(() => expect([traffic.messagesIn, shares.pool("mqttCopyWaits").taken]).toEqual([111, 0]));
});

test("the will of a closed connection does not wait for the copies of its messages", async () => {
  const hub = await start();
  const reader = await hub.connect({ clientId: "reader" });
  await reader.subscribe("gone");
  const { stream } = publish(hub, "plugs", 2_100);
  await eventually(() => expect(hub.broker.traffic.messagesIn).toBeGreaterThan(2_000));
  stream.destroy();
  await eventually(() => expect(reader.got).toEqual(["gone on"]));
  expect(hub.broker.traffic.messagesIn).toBe(2_100);
});
