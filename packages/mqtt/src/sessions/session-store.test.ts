/**
 * Tests that MQTT sessions survive a restart of their hub. In these tests, the clock is wrong, the disk is full, or
 * other writers have put events among the hub's stored sessions.
 */

import { afterEach, expect, test } from "vitest";
import { VirtualHubs } from "../testing/virtual-hubs.js";

const HOUR_MS = 3_600_000;
const hubs = new VirtualHubs();
const { eventually } = hubs;
afterEach(() => hubs.close());

test("a hub whose clock was an hour ahead at its first start delivers messages once the clock is right", async () => {
  let hub = await hubs.start({ clockErrorMs: HOUR_MS });
  const lamp = await hub.connect({ clientId: "lamp" });
  await lamp.subscribe("lamp");
  hubs.setClockError(hub, 0);
  await hub.node.append("devices", "on", { key: "lamp" });
  await eventually(() => expect(lamp.got).toEqual(["lamp on"]));
  await lamp.disconnect();
  hub = await hubs.restart(hub);
  const back = await hub.connect({ clientId: "lamp" });
  await hub.node.append("devices", "off", { key: "lamp" });
  await eventually(() => expect(back.got).toEqual(["lamp off"]));
});

test("a client that is back before the link gets what another site has published meanwhile", async () => {
  let hub = await hubs.start({ clockErrorMs: -HOUR_MS / 2 });
  const lamp = await hub.connect({ clientId: "lamp" });
  await lamp.subscribe("lamp");
  await lamp.disconnect();
  hubs.setClockError(hub, 0);
  // A split applies only to machines that exist already.
  hubs.mesh.machine("other");
  hubs.mesh.split("other");
  const other = await hubs.start({ clockErrorMs: -60_000 }, "other");
  await other.node.append("devices", "on", { key: "lamp" });
  hubs.setClockError(other, 0);
  hub = await hubs.restart(hub);
  const back = await hub.connect({ clientId: "lamp" });
  hubs.mesh.heal();
  await eventually(() => expect(back.got).toEqual(["lamp on"]));
});

test.each(["connected", "asleep"])(
  "a new hub warns if the clocks make it skip a message for a client that is %s",
  async (state) => {
    const hub = await hubs.start();
    const lamp = await hub.connect({ clientId: "lamp" });
    await lamp.subscribe("lamp");
    if (state === "asleep") await lamp.disconnect();
    hubs.mesh.machine("other");
    hubs.mesh.split("other");
    const other = await hubs.start({ clockErrorMs: -HOUR_MS }, "other");
    for (const text of ["on", "off"]) await other.node.append("devices", text, { key: "lamp" });
    hubs.mesh.heal();
    await eventually(() => expect(hub.warnings).toEqual([expect.stringContaining("check the clocks")]));
  },
);

test("after a full disk at the moment of a disconnect, old commands do not come again", async () => {
  const hub = await hubs.start();
  const door = await hub.connect({ clientId: "door" });
  await door.subscribe("door");
  const publisher = await hub.connect({ clientId: "publisher" });
  for (const text of ["open 1", "open 2"]) {
    publisher.publish("door", text);
    await publisher.answer(4);
  }
  await eventually(() => expect(door.got).toEqual(["door open 1", "door open 2"]));
  hub.isDiskFull = true;
  await door.disconnect();
  await eventually(() => expect(hub.warnings.length).toBeGreaterThan(0));
  hub.isDiskFull = false;
  const back = await hub.connect({ clientId: "door" });
  await hub.node.append("devices", "end", { key: "door" });
  await eventually(() => expect(back.got.at(-1)).toBe("door end"));
  expect(back.got).toEqual(["door end"]);
});

test("what others write among a hub's notes does not count, and does not keep it from starting", async () => {
  let hub = await hubs.start();
  const other = await hubs.start();
  const lamp = await hub.connect({ clientId: "lamp" });
  await lamp.subscribe("lamp");
  await lamp.disconnect();
  const key = `${hub.node.id}/x/y`;
  for (const { node } of [hub, other]) await node.append("devices.sessions", '{"version":1}', { key });
  const distant = { key: `${hub.node.id}/x/z`, body: Buffer.from("{}"), changedAtMs: Number.MAX_SAFE_INTEGER };
  for (const site of [hub, other]) {
    await site.add("devices.sessions", distant);
    await site.add("devices.retained", { ...distant, key: "lamp" });
  }
  const count = async () => {
    let found = 0;
    const filter = `${hub.node.id}/x/+`;
    for await (const _ of hub.node.read("devices.sessions", { key: filter, live: false, from: "disk" })) found++;
    return found;
  };
  await eventually(async () => expect(await count()).toBe(4));
  hub = await hubs.restart(hub);
  await hub.node.append("devices", "on", { key: "lamp" });
  const back = await hub.connect({ clientId: "lamp" });
  await eventually(() => expect(back.got).toEqual(["lamp on"]));
  back.publish("lamp", "off", { retain: true });
  await back.answer(4);
  hub = await hubs.restart(hub);
  const late = await hub.connect({ clientId: "late" });
  await late.subscribe("lamp");
  await eventually(() => expect(late.got).toEqual(["lamp off"]));
});

test("a session does not end because the clock began in 1970", async () => {
  let hub = await hubs.start();
  const lamp = await hub.connect({ clientId: "lamp" });
  await lamp.subscribe("lamp");
  // With a full disk, the hub cannot record that the client has disconnected. The restart then looks like a power
  // failure.
  hub.isDiskFull = true;
  hub = await hubs.restart(hub, { clockErrorMs: -hub.broker.clock.wallMs() });
  const other = await hub.connect({ clientId: "other" });
  await other.subscribe("lamp");
  await other.disconnect();
  hubs.setClockError(hub, 0);
  await hub.node.append("devices", "on", { key: "lamp" });
  for (const clientId of ["lamp", "other"]) {
    const back = await hub.connect({ clientId });
    await eventually(() => expect(back.got).toEqual(["lamp on"]));
  }
});

test("a new hub delivers the new messages of a hub whose clock is an hour behind, and none from before", async () => {
  const other = await hubs.start({ clockErrorMs: -HOUR_MS });
  await other.node.append("devices", "old", { key: "lamp" });
  const hub = await hubs.start();
  const lamp = await hub.connect({ clientId: "lamp" });
  await lamp.subscribe("lamp");
  await eventually(() => expect(hub.broker.store.readNote("begun")).toHaveProperty("met", [other.node.id]));
  await other.node.append("devices", "new", { key: "lamp" });
  await eventually(() => expect(lamp.got).toEqual(["lamp new"]));
});

const YEAR_MS = 365 * 24 * HOUR_MS;
const UNSET_MS = -56 * YEAR_MS;

test.each([
  ["is a year ahead at the first start", YEAR_MS, YEAR_MS, false],
  ["jumps a year ahead", 0, YEAR_MS, false],
  ["jumps a year ahead before a restart", 0, YEAR_MS, true],
  ["shows last night", -12 * HOUR_MS, -12 * HOUR_MS, false],
  ["shows last night before a restart", -12 * HOUR_MS, -12 * HOUR_MS, true],
  ["is unset", UNSET_MS, UNSET_MS, true],
])("sessions last as long as their clients ask if the clock %s", async (_, clockErrorMs, laterErrorMs, restarts) => {
  let hub = await hubs.start({ clockErrorMs });
  const visit = async (clientId: string) => {
    await (await hub.connect({ clientId, properties: { sessionExpiryInterval: 100 } })).disconnect();
    await hubs.sleep(100);
  };
  hubs.setClockError(hub, laterErrorMs);
  await hubs.sleep(15_000);
  await visit("early");
  hubs.setClockError(hub, 0);
  await hubs.sleep(20_000);
  if (restarts) hub = await hubs.restart(hub);
  await visit("late");
  await hubs.sleep(60_000);
  expect(hub.broker.store.count).toBe(2);
  await hubs.sleep(50_000);
  expect(hub.broker.store.count).toBe(0);
});

test("a hub whose clock was unset at its first start delivers no messages from before that start", async () => {
  const old = await hubs.start();
  await old.node.append("devices", "old", { key: "lamp" });
  await hubs.sleep(60_000);
  hubs.mesh.machine("new");
  hubs.mesh.split("new");
  const hub = await hubs.start({ clockErrorMs: UNSET_MS }, "new");
  const lamp = await hub.connect({ clientId: "lamp" });
  await lamp.subscribe("lamp");
  hubs.setClockError(hub, 0);
  hubs.mesh.heal();
  await old.node.append("devices", "new", { key: "lamp" });
  await eventually(() => expect(lamp.got).toEqual(["lamp new"]));
});
