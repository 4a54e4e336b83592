/** Tests that a client receives messages in order, regardless of their QoS and of their path through the hub. */

import { Random } from "@meshwork/protocol/testing";
import { afterEach, expect, test } from "vitest";
import { VirtualHubs } from "../testing/virtual-hubs.js";

const hubs = new VirtualHubs();
const { eventually } = hubs;
afterEach(() => hubs.close());

test.each([
  ["keeps up", 100, 1_000, true],
  ["confirms late", 300, 1, false],
  ["falls behind and reads the log", 3_000, 5, false],
])("a client that %s gets all messages in their order", async (_, count, receiveMaximum, confirms) => {
  const hub = await hubs.start();
  const random = new Random(count, "order");
  const reader = await hub.connect({ clientId: "reader", confirms, properties: { receiveMaximum } });
  const writer = await hub.connect({ clientId: "writer" });
  await reader.subscribe("press");
  for (let n = 0; n < count; n++) writer.publish("press", `${n}`, { qos: random.pick([0, 1]), packetId: n + 1 });
  await writer.subscribe("all-are-offered");
  if (!confirms) reader.confirmAll();
  await eventually(() => expect(reader.got.length).toBeGreaterThanOrEqual(count));
  await hub.broker.intake.flush();
  await hub.node.append("devices", `${count}`, { key: "press" });
  await eventually(() => expect(reader.got.at(-1)).toBe(`press ${count}`));
  expect(reader.got).toEqual(Array.from({ length: count + 1 }, (_, n) => `press ${n}`));
});

test.each([false, true])(
  "a client that returns gets an old will before the current state; restart: %s",
  async (restarts) => {
    let hub = await hubs.start();
    const flows = await hub.connect({ clientId: "flows" });
    await flows.subscribe("plug");
    await flows.disconnect();
    const plug = await hub.connect({ clientId: "plug" });
    await plug.publishAndWait("plug", "offline", { retain: true });
    plug.publish("plug", "online", { qos: 0, retain: true });
    await plug.disconnect();
    if (restarts) hub = await hubs.restart(hub);
    const back = await hub.connect({ clientId: "flows" });
    await back.subscribe("plug");
    await eventually(() => expect(back.got).toEqual(["plug offline", "plug online"]));
  },
);

test("a slow client loses readings with QoS 0, but learns the last state of each lamp", async () => {
  const hub = await hubs.start({ limits: { queuedMessages: 3 } });
  const slow = await hub.connect({ clientId: "slow", confirms: false, properties: { receiveMaximum: 1 } });
  const house = await hub.connect({ clientId: "house" });
  await slow.subscribe("#");
  for (const text of ["1", "2"]) await house.publishAndWait("first", text);
  for (let n = 0; n < 3_000; n++) {
    house.publish("meter", `${n}`, { qos: 0 });
    house.publish(`lamp/${n % 2}`, `${n}`, { qos: 0, retain: true });
  }
  await house.subscribe("all-are-offered");
  slow.confirmAll();
  await eventually(() => expect(slow.got.slice(-2)).toEqual(["lamp/0 2998", "lamp/1 2999"]));
  expect(slow.got.length).toBeLessThan(10);
});

test("a retained change whose event never comes reaches connected clients", async () => {
  const hub = await hubs.start();
  const dashboard = await hub.connect({ clientId: "dashboard" });
  await dashboard.subscribe("lamp");
  const headers = { mqtt: '{"s":"/switch","q":0,"r":1}' };
  await hub.add("devices.retained", {
    key: "lamp",
    body: Buffer.from("on"),
    headers,
    changedAtMs: hub.broker.clock.wallMs(),
  });
  await eventually(() => expect(dashboard.got).toEqual(["lamp on"]));
});

test("with a full disk, QoS 0 and wills still reach connected clients, and the state is stored later", async () => {
  let hub = await hubs.start();
  const lamp = await hub.connect({ clientId: "lamp" });
  hub.isDiskFull = true;
  await lamp.subscribe("lamp/#");
  const will = { topic: "lamp/switch", payload: Buffer.from("gone"), qos: 1, retain: false, properties: {} } as const;
  const wall = await hub.connect({ clientId: "wall", will });
  wall.publish("lamp/set", "on", { qos: 0, retain: true });
  wall.break();
  await eventually(() => expect(lamp.got).toEqual(["lamp/set on", "lamp/switch gone"]));
  hub.isDiskFull = false;
  hub = await hubs.restart(hub);
  const late = await hub.connect({ clientId: "late" });
  await late.subscribe("lamp/set");
  await eventually(() => expect(late.got).toEqual(["lamp/set on"]));
});

// A write to the full disk fails after 20 ms, so the second message arrives while the first retained value is in flight.
test.each([1, 2])("%i retained messages with QoS 0 are stored seconds after a full disk has room", async (count) => {
  const hub = await hubs.start();
  const wall = await hub.connect({ clientId: "wall", properties: {} });
  await hubs.sleep(10_000);
  hub.isDiskFull = true;
  for (let n = 0; n < count; n++) {
    wall.publish(`lamp/${n}`, "on", { qos: 0, retain: true });
    await hubs.sleep(30);
  }
  await hubs.sleep(100);
  hub.isDiskFull = false;
  await hubs.sleep(4_000);
  const keys = [];
  for await (const { key } of hub.node.read("devices.retained", { live: false, from: "disk" })) keys.push(key);
  expect(keys.sort()).toEqual(["lamp/0", "lamp/1"].slice(0, count));
});

test("the packets before the end of a stream count, also behind a SUBSCRIBE that waits for the disk", async () => {
  const hub = await hubs.start();
  const watcher = await hub.connect({ clientId: "watcher" });
  await watcher.subscribe("garden/#");
  const will = { topic: "garden/will", payload: Buffer.from("lost"), qos: 0, retain: false, properties: {} } as const;
  const sensor = await hub.connect({ clientId: "sensor", will });
  sensor.publish("garden/status", "awake");
  sensor.subscribe("commands").catch(() => {});
  sensor.publish("garden/moisture", "7", { qos: 0 });
  sensor.send({ type: "disconnect", reason: 0 });
  sensor.break();
  await eventually(() => expect(sensor.isEnded).toBe(true));
  await hub.node.append("devices", "", { key: "garden/end" });
  await eventually(() => expect(watcher.got).toEqual(["garden/status awake", "garden/moisture 7", "garden/end "]));
});
