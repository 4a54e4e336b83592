/** Tests a hub that requires a second hub to confirm each message (`--mqtt-copies`), while no other hub is running. */
import { Duplex } from "node:stream";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { addressUser } from "@meshwork/protocol";
import { expect, onTestFinished, test } from "vitest";
import { encodePacket } from "../packets/encode.js";
import { type Packet, Reason } from "../packets/packet.js";
import { TestHub } from "../testing/test-hub.js";
import { Connection } from "./connection.js";

setFlagsFromString("--expose-gc");

const MESSAGE = { topic: "t", payload: Buffer.from("on"), qos: 1, retain: false, properties: {} } as const;
const WILL = { ...MESSAGE, topic: "gone" };
const CONNECT = { type: "connect", version: 5, cleanStart: true, keepAliveSeconds: 0, properties: {}, will: WILL };

async function start(options: Parameters<typeof TestHub.start>[0] = {}): Promise<TestHub> {
  const hub = await TestHub.start({ copies: 1, ...options });
  onTestFinished(() => hub.close());
  return hub;
}

/** Connects a device that sends its messages at once, and ignores the answers. */
function publish({ broker }: TestHub, user: string, count: number) {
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

test("a message that waits for its copy keeps no payload in memory", async () => {
  const hub = await start();
  const camera = await hub.connect({ clientId: "camera" });
  const bytes = () => {
    runInNewContext("gc()");
    return process.memoryUsage().arrayBuffers;
  };
  const before = bytes();
  for (let packetId = 1; packetId <= 60; packetId++) camera.publish("t", "x".repeat(500_000), { packetId });
  await expect.poll(() => hub.broker.intake.isOffered(60)).toBe(true);
  await expect.poll(() => bytes() - before).toBeLessThan(25_000_000);
});

test("waiting messages count against their user after their connection has ended, until they have copies", async () => {
  const hub = await start();
  const { shares, traffic } = hub.broker;
  shares.configure("mqttCopyWaits", { perUser: 20 * 1024 });
  const { connection } = publish(hub, "plugs", 100);
  await expect.poll(() => traffic.messagesIn).toBeGreaterThanOrEqual(10);
  expect(traffic.messagesIn).toBe(10);
  connection.end(Reason.sessionTakenOver);
  publish(hub, "plugs", 100);
  publish(hub, "lamps", 1);
  await expect.poll(() => traffic.messagesIn).toBe(11);
  await start({ seeds: [hub.node.seed] });
  await expect.poll(() => [traffic.messagesIn, shares.pool("mqttCopyWaits").taken]).toEqual([111, 0]);
});

test("the will of a closed connection does not wait for the copies of its messages", async () => {
  const hub = await start();
  const reader = await hub.connect({ clientId: "reader" });
  await reader.subscribe("gone");
  const { stream } = publish(hub, "plugs", 2_100);
  await expect.poll(() => hub.broker.traffic.messagesIn).toBeGreaterThan(2_000);
  stream.destroy();
  await expect.poll(() => reader.got).toEqual(["gone on"]);
  expect(hub.broker.traffic.messagesIn).toBe(2_100);
});
