/** Tests that a hub keeps each MQTT user within its share of those pools that no option configures. */

import { Duplex } from "node:stream";
import { addressUser, clientUser, type PoolName } from "@meshwork/base";
import { afterEach, expect, test, vi } from "vitest";
import { Connection } from "./connection/connection.js";
import { encodePacket } from "./packets/encode.js";
import { type Packet, Reason } from "./packets/packet.js";
import type { TestClient } from "./testing/test-hub.js";
import { type VirtualHub, VirtualHubs } from "./testing/virtual-hubs.js";

const hubs = new VirtualHubs();
const { eventually } = hubs;
afterEach(() => hubs.close());

const CONNECT = { type: "connect", version: 5, cleanStart: true, keepAliveSeconds: 0, properties: {} };
const messageOf = (topic: string, bytes: number) =>
  ({ topic, payload: Buffer.alloc(bytes, "x"), qos: 0, retain: false, properties: {} }) as const;
const topicsOf = ({ got }: TestClient) => got.map((message) => message.split(" ", 1)[0]);

async function startWith(pool: PoolName, perUser: number): Promise<VirtualHub> {
  const hub = await hubs.start();
  hub.broker.shares.configure(pool, { perUser });
  return hub;
}

test("a message for many subscribers waits until the hub has passed on its user's earlier messages", async () => {
  const hub = await startWith("mqttDeliveries", 15);
  const { intake } = hub.broker;
  const readers = await Promise.all(Array.from({ length: 10 }, (_, n) => hub.connect({ clientId: `${n}` })));
  await Promise.all(readers.map((reader) => reader.subscribe("news")));
  // The hub checks the right to publish at the moment at which it takes a message.
  const wereEarlierPassedOn: boolean[] = [];
  const mayPublish = () => wereEarlierPassedOn.push(intake.isOffered(intake.count)) > 0;
  const desk = await hub.connect({ clientId: "desk", access: { mayPublish } });
  await Promise.all([1, 2, 3].map((packetId) => desk.publishAndWait("news", "tea", { packetId })));
  expect(wereEarlierPassedOn).toEqual([true, true, true]);
});

test("a large packet is not read while another large packet fills its user's share", async () => {
  const hub = await startWith("mqttLargePackets", 200_000);
  const reader = await hub.connect({ clientId: "reader" });
  await reader.subscribe("#");
  /** Connects a camera that sends the start of a large packet. Resolves with a function that sends the rest. */
  const beginPicture = async (clientId: string) => {
    const write = vi.fn((_, __, done) => done());
    const stream = new Duplex({ read: () => {}, write });
    new Connection({
      ...{ stream, broker: hub.broker, stranger: addressUser("127.0.0.1"), newClientId: () => "new" },
      ...{ onConnected: () => {}, onFault: () => {}, onEnd: () => {} },
      login: () => ({ user: "", rights: () => ({}), mayPublish: () => true, maySubscribe: () => true }),
    });
    stream.push(encodePacket({ ...CONNECT, clientId } as Packet, 5));
    await eventually(() => expect(write).toHaveBeenCalled());
    const packet = encodePacket({ type: "publish", ...messageOf(clientId, 150_000) } as Packet, 5);
    stream.push(packet.subarray(0, 100));
    await reader.subscribe("#");
    return () => stream.push(packet.subarray(100));
  };
  const finishFirst = await beginPicture("first");
  const finishSecond = await beginPicture("second");
  finishSecond();
  await reader.publishAndWait("small", "on");
  finishFirst();
  await eventually(() => expect(reader.got.length).toBe(3));
  expect(topicsOf(reader)).toEqual(["small", "first", "second"]);
});

test("a large message of a shared subscription stays on the disk until its user has room", async () => {
  const hub = await hubs.start();
  const subscriber = async (user: string) => {
    const client = await hub.connect({ clientId: "robot", access: { user } });
    await client.subscribe(`$share/${user}/#`);
    return client;
  };
  const [busy, idle] = [await subscriber("busy"), await subscriber("idle")];
  const loading = hub.broker.shares.open(clientUser("busy")).count("mqttLargeJobs", 16 * 2 ** 20);
  const desk = await hub.connect({ clientId: "desk" });
  await desk.publishAndWait("large", "x".repeat(1_100_000));
  await eventually(() => expect(topicsOf(idle)).toEqual(["large"]));
  await desk.publishAndWait("small", "on");
  await eventually(() => expect(topicsOf(busy)).toContain("small"));
  expect(topicsOf(busy)).toEqual(["small"]);
  loading.release();
  await eventually(() => expect(topicsOf(busy)).toEqual(["small", "large"]));
});

test("a user whose stored sessions fill its share can store no further will", async () => {
  const hub = await startWith("mqttSessionBytes", 12_000);
  const will = messageOf("gone", 6_000);
  await hub.connect({ clientId: "first", will });
  expect(hub.faults).toEqual([]);
  await hub.connect({ clientId: "second", will });
  await hub.connect({ clientId: "third", will, access: { user: "other" } });
  expect(hub.faults).toEqual([expect.stringMatching(/the local user .* mqttSessionBytes/)]);
});

test("a user whose stored sessions fill its share can store no further subscription or packet id", async () => {
  const hub = await hubs.start();
  const lamp = await hub.connect({ clientId: "lamp" });
  hub.broker.shares.configure("mqttSessionBytes", { perUser: 1 });
  expect(await lamp.subscribe("a")).toEqual([Reason.quotaExceeded]);
  // A session may always have a few QoS 2 packet ids that await their PUBREL.
  for (let packetId = 1; packetId <= 202; packetId++) lamp.publish("a", "", { qos: 2, packetId });
  await eventually(() => expect(lamp.answers.length).toBe(202));
  expect(lamp.answers.map(({ body }) => body[2]).indexOf(Reason.quotaExceeded)).toBe(201);
});

test("an offline client gets from the log the messages that did not fit into its user's cache", async () => {
  const hub = await startWith("mqttMailboxes", 10_000);
  const sleeper = await hub.connect({ clientId: "sleeper" });
  await sleeper.subscribe("#");
  await sleeper.disconnect();
  const desk = await hub.connect({ clientId: "desk" });
  const topics = ["a", "b", "c", "d"];
  for (const topic of topics) await desk.publishAndWait(topic, "x".repeat(3_000));
  await new Promise<void>((resolve) => hub.broker.intake.afterAll(resolve));
  const cachedMessages = Math.floor(hub.broker.dispatcher.mailboxes.sizes().mqttMailboxBytes! / 3_000);
  expect(cachedMessages).toBe(2);
  const back = await hub.connect({ clientId: "sleeper" });
  await eventually(() => expect(topicsOf(back)).toEqual(topics));
});
