/** Tests that a hub loses and repeats no message when faults meet. `npm run sim -- hubs` tries random combinations. */

import { damageText } from "@meshwork/events/testing";
import { afterEach, expect, test } from "vitest";
import { type VirtualHub, VirtualHubs } from "../testing/virtual-hubs.js";

const YEAR_MS = 365 * 86_400_000;
const [PUBREC, PUBREL, PUBCOMP] = [5, 6, 7];
const RETAINED = { mqtt: '{"q":1,"r":1}' };
const hubs = new VirtualHubs();
const { eventually, sleep } = hubs;
afterEach(() => hubs.close());

const driveOf = ({ node }: VirtualHub) => hubs.mesh.machine(node.name).drive;

async function subscribed(hub: VirtualHub, clientId = "lamp") {
  const client = await hub.connect({ clientId });
  await client.subscribe("#");
  return client;
}

/** Adds a retained value with QoS 1 whose event does not come. */
const addValue = (hub: VirtualHub, text: string, changedAtMs: number) =>
  hub.add("devices.retained", {
    key: "lamp",
    body: Buffer.from(text),
    headers: RETAINED,
    changedAtMs,
  });

test("a repaired message goes only to the sessions that have missed it", async () => {
  let hub = await hubs.start();
  await hubs.start();
  await (await subscribed(hub, "sleeper")).disconnect();
  const lamp = await subscribed(hub);
  await lamp.publishAndWait("lamp", "vanishes");
  await sleep(1_000);
  await lamp.disconnect();
  await hubs.stop(hub);
  await damageText(hubs.mesh, hub.node.name, "devices", "vanishes");
  hubs.mesh.split(hub.node.name);
  hub = await hubs.start({}, hub.node.name);
  const clients = [await hub.connect({ clientId: "lamp" }), await subscribed(hub, "new")];
  const sleeper = await hub.connect({ clientId: "sleeper" });
  hubs.mesh.heal();
  await eventually(() => expect(sleeper.got).toEqual(["lamp vanishes"]));
  expect(clients.flatMap(({ got }) => got)).toEqual([]);
});

test("another hub's message with QoS 0 is not delivered again when it is repaired after a crash", async () => {
  let hub = await hubs.start();
  const desk = await (await hubs.start()).connect({ clientId: "desk" });
  let lamp = await subscribed(hub);
  await sleep(6_000);
  desk.publish("lamp", "vanishes", { qos: 0 });
  await eventually(() => expect(lamp.got).toEqual(["lamp vanishes"]));
  desk.publish("lamp", "stays", { qos: 0 });
  await sleep(3_000);
  hubs.crash(hub);
  await damageText(hubs.mesh, hub.node.name, "devices", "vanishes");
  hubs.mesh.split(hub.node.name);
  hub = await hubs.start({}, hub.node.name);
  lamp = await hub.connect({ clientId: "lamp" });
  hubs.mesh.heal();
  await sleep(20_000);
  await desk.publishAndWait("door", "open");
  await eventually(() => expect(lamp.got).toEqual(["door open"]));
});

test("a session survives a jump of the clock although its record is written after the jump", async () => {
  const hub = await hubs.start();
  const lamp = await subscribed(hub);
  hub.isDiskFull = true;
  await lamp.disconnect();
  await sleep(100);
  hubs.setClockError(hub, YEAR_MS);
  hub.isDiskFull = false;
  await sleep(6_000);
  expect(hub.broker.store.get("/lamp")).toBeDefined();
});

test("a session that began while the clock was far behind survives the clock's correction", async () => {
  const starting = hubs.start({}, "hub");
  hubs.mesh.machine("hub").clockErrorMs = -YEAR_MS;
  const hub = await starting;
  await (await subscribed(hub)).disconnect();
  await sleep(100);
  hubs.setClockError(hub, 0);
  expect(hub.broker.store.get("/lamp")).toBeDefined();
});

test("a hub delivers a message that it has written while its clock was behind for a moment", async () => {
  const hub = await hubs.start();
  const lamp = await subscribed(hub);
  await lamp.publishAndWait("lamp", "on");
  hubs.setClockError(hub, -YEAR_MS);
  const appended = hub.node.append("devices", "off", { key: "lamp" });
  await sleep(0.5);
  hubs.setClockError(hub, 0);
  await appended;
  await eventually(() => expect(lamp.got).toEqual(["lamp on", "lamp off"]));
});

test("a slow client gets a retained message once, although an outdated one arrives behind it", async () => {
  const [hub, other] = [await hubs.start({ limits: { queuedBytes: 1_024 } }), await hubs.start()];
  const lamp = await hub.connect({ clientId: "lamp", confirms: false });
  await lamp.subscribe("#");
  lamp.publish("lamp", "new", { qos: 0, retain: true });
  const desk = await other.connect({ clientId: "desk" });
  for (let n = 0; n < 20; n++) await desk.publishAndWait("door", `${n}`);
  await other.add("devices", { key: "lamp", body: Buffer.from("old"), headers: RETAINED, changedAtMs: 1 });
  await desk.publishAndWait("door", "last");
  await sleep(1_000);
  lamp.confirmAll();
  await sleep(1_000);
  expect(lamp.got.filter((each) => !/^door \d/.test(each))).toEqual(["lamp new", "door last"]);
});

test.each(["stays away", "returns"])(
  "a will survives a crash while the hub's first append waits for another hub, if its client %s",
  async (how) => {
    let hub = await hubs.start();
    const other = await hubs.start();
    await subscribed(hub, "desk");
    const will = { topic: "lamp", payload: Buffer.from("gone"), qos: 1, retain: false, properties: {} } as const;
    const lamp = await hub.connect({ clientId: "lamp", will });
    await sleep(1_000);
    hubs.crash(other);
    lamp.break();
    await sleep(100);
    if (how === "returns") await hub.connect({ clientId: "lamp" });
    await sleep(100);
    hubs.crash(hub);
    hub = await hubs.start({}, hub.node.name);
    const desk = await hub.connect({ clientId: "desk" });
    await eventually(() => expect(desk.got).toEqual(["lamp gone"]));
    await sleep(1_000);
    expect(hub.broker.store.keptWills()).toEqual([]);
  },
);

test("a will that was sent on a full disk does not replace a later message after a crash", async () => {
  let hub = await hubs.start();
  const will = { topic: "lamp", payload: Buffer.from("gone"), qos: 1, retain: true, properties: {} } as const;
  let lamp = await hub.connect({ clientId: "lamp", will });
  await sleep(100);
  hub.isDiskFull = true;
  lamp.break();
  await sleep(100);
  lamp = await hub.connect({ clientId: "lamp" });
  await sleep(100);
  hub.isDiskFull = false;
  await lamp.publishAndWait("lamp", "back", { retain: true });
  await sleep(100);
  hubs.crash(hub);
  hub = await hubs.start({}, hub.node.name);
  await sleep(1_000);
  const desk = await subscribed(hub, "desk");
  await eventually(() => expect(desk.got).toEqual(["lamp back"]));
});

test("a DISCONNECT cancels the will although it waits behind a message that a full disk refuses", async () => {
  const hub = await hubs.start();
  const desk = await subscribed(hub, "desk");
  const will = { topic: "lamp", payload: Buffer.from("gone"), qos: 1, retain: false, properties: {} } as const;
  const lamp = await hub.connect({ clientId: "lamp", version: 4, will });
  hub.isDiskFull = true;
  lamp.publish("lamp", "off", { qos: 1 });
  lamp.send({ type: "unsubscribe", packetId: 9, filters: ["door"], properties: {} });
  lamp.send({ type: "disconnect", reason: 0 });
  await sleep(10_000);
  expect({ got: desk.got, isEnded: lamp.isEnded }).toEqual({ got: [], isEnded: true });
});

test("a PUBCOMP waits until a full disk has stored the release", async () => {
  const hub = await hubs.start();
  const meter = await hub.connect({ clientId: "meter" });
  meter.publish("meter", "7", { qos: 2 });
  await meter.answer(PUBREC);
  hub.isDiskFull = true;
  for (const _ of ["first", "repeated"]) meter.send({ type: "pubrel", packetId: 1, reason: 0 });
  await sleep(10_000);
  expect({ answers: meter.answers, isEnded: meter.isEnded }).toEqual({ answers: [], isEnded: false });
  hub.isDiskFull = false;
  await meter.answer(PUBCOMP);
});

test.each(["before", "after"])(
  "no message with QoS 2 is lost if reads fail %s the start that follows a crash",
  async (when) => {
    let hub = await hubs.start();
    await subscribed(hub, "desk");
    let meter = await hub.connect({ clientId: "meter" });
    const failReads = () => driveOf(hub).setFailingReads((path) => /\/devices\/.*\.log$/.test(path));
    const release = async () => {
      meter = await hub.connect({ clientId: "meter" });
      meter.send({ type: "pubrel", packetId: 1, reason: 0 });
      await meter.answer(PUBCOMP);
    };
    meter.publish("meter", "7", { qos: 2 });
    await meter.answer(PUBREC);
    hubs.crash(hub);
    if (when === "before") failReads();
    hub = await hubs.start({}, hub.node.name);
    failReads();
    const isReleased = await release().then(
      () => true,
      () => false,
    );
    driveOf(hub).setFailingReads(false);
    if (isReleased) hub = await hubs.restart(hub);
    else await release();
    meter = await hub.connect({ clientId: "meter" });
    meter.publish("meter", "8", { qos: 2 });
    const desk = await hub.connect({ clientId: "desk" });
    await eventually(() => expect(desk.got).toContain("meter 8"));
  },
);

test.each([
  ["is stored once if another hub has it", true],
  ["causes a warning if no hub has it", false],
])("a resent message with QoS 2 whose event is damaged %s", async (_, hasCopy) => {
  let hub = await hubs.start();
  if (hasCopy) await hubs.start();
  let meter = await hub.connect({ clientId: "meter" });
  meter.publish("meter", "vanishes", { qos: 2 });
  await meter.answer(PUBREC);
  await meter.publishAndWait("meter", "later", { packetId: 2 });
  await sleep(500);
  hubs.crash(hub);
  hub = await hubs.start({}, hub.node.name);
  await damageText(hubs.mesh, hub.node.name, "devices", "vanishes");
  meter = await hub.connect({ clientId: "meter" });
  meter.publish("meter", "vanishes", { qos: 2, dup: true });
  await meter.answer(PUBREC);
  expect(hub.appends.devices).toBe(hasCopy ? undefined : 1);
  expect(hub.warnings).toEqual(hasCopy ? [] : [expect.stringContaining("may be stored twice")]);
});

test("a message does not overtake one with QoS 2 whose connection ends during the search after a crash", async () => {
  let hub = await hubs.start();
  await subscribed(hub, "desk");
  await hub.connect({ clientId: "meter" });
  await sleep(500);
  hubs.crash(hub);
  hub = await hubs.start({}, hub.node.name);
  const meter = await hub.connect({ clientId: "meter" });
  hub.broker.received.recall = () => new Promise(() => {});
  meter.publish("meter", "7", { qos: 2 });
  meter.publish("meter", "8", { packetId: 2 });
  const desk = await hub.connect({ clientId: "desk" });
  await hub.connect({ clientId: "meter" });
  await sleep(500);
  expect(desk.got).toEqual([]);
});

test("an unacknowledged message keeps QoS 2 after a restart, although only a subscription with QoS 1 is left", async () => {
  let hub = await hubs.start();
  let lamp = await hub.connect({ clientId: "lamp", confirms: false });
  await lamp.subscribe("#", { qos: 2 });
  await lamp.subscribe("lamp");
  lamp.publish("lamp", "on", { qos: 2 });
  await eventually(() => expect(lamp.got).toEqual(["lamp on"]));
  lamp.send({ type: "unsubscribe", packetId: 2, filters: ["#"], properties: {} });
  await lamp.disconnect();
  hub = await hubs.restart(hub);
  // The client answers with a PUBREC only if the message has QoS 2.
  lamp = await hub.connect({ clientId: "lamp" });
  await eventually(() => expect(lamp.answers.map(({ type }) => type)).toEqual([PUBREL]));
});

test("the retained message of a hub whose clock is behind arrives once and in order", async () => {
  const [hub, other] = [await hubs.start(), await hubs.start({ clockErrorMs: -60_000 })];
  await sleep(5_000);
  const [lamp, desk] = [await subscribed(hub), await other.connect({ clientId: "desk" })];
  await addValue(other, "on", other.broker.clock.wallMs());
  await sleep(500);
  await desk.publishAndWait("door", "open");
  await desk.publishAndWait("lamp", "on", { retain: true });
  await sleep(10_000);
  expect(lamp.got).toEqual(["door open", "lamp on"]);
});

test("a retained value waits for its event while its hub is cut off", async () => {
  const [hub, other] = [await hubs.start(), await hubs.start()];
  const [lamp, desk] = [await subscribed(hub), await other.connect({ clientId: "desk" })];
  await addValue(other, "on", other.broker.clock.wallMs());
  await eventually(() => expect(hub.broker.dispatcher.retained.early.size).toBe(1));
  hubs.mesh.split(other.node.name);
  await desk.publishAndWait("door", "open");
  await desk.publishAndWait("lamp", "on", { retain: true });
  await sleep(30_000);
  hubs.mesh.heal();
  await eventually(() => expect(lamp.got).toEqual(["door open", "lamp on"]));
});

test("a late event does not replace the newer retained value that a subscriber has got", async () => {
  const [hub, other] = [await hubs.start(), await hubs.start()];
  const [lamp, desk] = [await subscribed(hub), await other.connect({ clientId: "desk" })];
  const changedAtMs = other.broker.clock.wallMs();
  await addValue(other, "new", changedAtMs + 1);
  await eventually(() => expect(lamp.got).toEqual(["lamp new"]));
  await other.add("devices", { key: "lamp", body: Buffer.from("old"), headers: RETAINED, changedAtMs });
  await desk.publishAndWait("door", "open");
  await eventually(() => expect(lamp.got).toEqual(["lamp new", "door open"]));
});

test("a client that returns while its node stops keeps its shared subscription", async () => {
  let hub = await hubs.start();
  const worker = await hub.connect({ clientId: "worker" });
  await worker.subscribe("$share/checks/#");
  await worker.disconnect();
  await hub.node.events.groups.close(0);
  await (await hub.connect({ clientId: "worker" })).disconnect();
  hub = await hubs.restart(hub);
  const back = await hub.connect({ clientId: "worker" });
  await back.publishAndWait("door", "open");
  await eventually(() => expect(back.got).toEqual(["door open"]));
});

test("a packet id of an outdated session does not hide a new message with QoS 2", async () => {
  let hub = await hubs.start();
  let desk = await hub.connect({ clientId: "desk" });
  desk.publish("lamp", "old", { qos: 2, packetId: 1 });
  await desk.answer(PUBREC);
  await desk.disconnect();
  await sleep(100);
  hub.isDiskFull = true;
  await hub.connect({ clientId: "desk", cleanStart: true });
  hubs.crash(hub);
  hub = await hubs.start({}, hub.node.name);
  const lamp = await subscribed(hub);
  desk = await hub.connect({ clientId: "desk" });
  desk.publish("lamp", "new", { qos: 2, packetId: 1 });
  await eventually(() => expect(lamp.got).toEqual(["lamp new"]));
});
