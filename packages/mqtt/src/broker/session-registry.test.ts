/** Tests large sessions, offline sessions, and sessions across restarts of their hub. */

import { afterEach, expect, test, vi } from "vitest";
import { VirtualHubs } from "../testing/virtual-hubs.js";

const hubs = new VirtualHubs();
const { eventually, sleep } = hubs;
afterEach(() => hubs.close());

const filtersOf = (count: number) => Array.from({ length: count }, (_, n) => `zigbee/device ${n}/availability`);
const willOf = (topic: string, more = {}) =>
  ({ topic, payload: Buffer.from("offline"), qos: 1, retain: true, properties: {}, ...more }) as const;

test("a lasting session keeps 10,000 subscriptions across a restart, and one more costs two writes", async () => {
  let hub = await hubs.start();
  const server = await hub.connect({ clientId: "server" });
  const filters = filtersOf(10_001);
  expect(new Set(await server.subscribe(filters.slice(0, 9_999)))).toEqual(new Set([1]));
  const before = hub.appends["devices.sessions"]!;
  expect(await server.subscribe(filters.slice(9_999))).toEqual([1, 0x97]);
  expect(hub.appends["devices.sessions"]! - before).toBe(2);
  server.send({ type: "unsubscribe", packetId: 2, filters: [filters[5_000]!], properties: {} });
  await server.answer(11);
  hub = await hubs.restart(hub);
  for (const n of [0, 5_000, 9_999]) await hub.node.append("devices", "online", { key: filters[n] });
  const back = await hub.connect({ clientId: "server" });
  await eventually(() => expect(back.got).toEqual([`${filters[0]} online`, `${filters[9_999]} online`]));
  await back.disconnect(0);
  hub.broker.store.removeOrphans();
  await eventually(() => expect(hub.broker.store.partOf("/server", "page-1")).toBeUndefined());
});

test.each([
  ["resumes the session", false, ["door/state offline", "door/state open", "end now"]],
  ["starts clean", true, ["end now"]],
])("a takeover that %s reads no stored subscription, and leaves none behind", async (_, cleanStart, expected) => {
  const hub = await hubs.start();
  const { store, dispatcher } = hub.broker;
  const first = await hub.connect({ clientId: "server", will: willOf("door/state", { retain: false }) });
  await first.subscribe([...filtersOf(100), "door/+"]);
  const pagesOf = vi.spyOn(store, "pagesOf");
  const second = await hub.connect({ clientId: "server", cleanStart });
  await second.subscribe("end");
  expect(pagesOf).not.toHaveBeenCalled();
  expect(dispatcher.subscriptions.size).toBe(cleanStart ? 1 : 102);
  await second.publishAndWait("door/state", "open");
  await second.publishAndWait("end", "now");
  await eventually(() => expect(second.got).toEqual(expected));
  await second.disconnect();
  await eventually(() => expect(dispatcher.subscriptions.size).toBe(0));
});

test.each([
  ["fit into its mailbox", 3, 0],
  ["overflow its mailbox", 2_000, 1],
])("a sleeping client gets its commands once and in order if they %s", async (_, count, readers) => {
  const hub = await hubs.start();
  const valve = await hub.connect({ clientId: "valve" });
  await valve.subscribe("valve");
  await valve.disconnect();
  const texts = Array.from({ length: 2 * count }, (_, n) => `${n}`);
  await hub.node.appendAll("devices", texts, { labels: (n) => ({ key: Number(n) % 2 === 0 ? "valve" : "meter" }) });
  await (await hub.connect({ clientId: "desk" })).publishAndWait("all-are-offered", "");
  const { catchUps } = hub.broker.dispatcher;
  const add = catchUps.add.bind(catchUps);
  let mostBehind = 0;
  vi.spyOn(catchUps, "add").mockImplementation((session) => {
    add(session);
    mostBehind = Math.max(mostBehind, catchUps.size);
  });
  const back = await hub.connect({ clientId: "valve" });
  await hub.node.append("devices", "end", { key: "valve" });
  await eventually(() => expect(back.got.at(-1)).toBe("valve end"));
  expect(mostBehind).toBe(readers);
  expect(back.got.slice(0, -1)).toEqual(texts.filter((n) => Number(n) % 2 === 0).map((n) => `valve ${n}`));
});

test("a will from before a crash does not replace what the device has said at another hub since", async () => {
  const north = await hubs.start();
  const south = await hubs.start();
  const watcher = await north.connect({ clientId: "watcher" });
  await watcher.subscribe("plug/#");
  await (await south.connect({ clientId: "plug", will: willOf("plug/state") })).publishAndWait("plug/state", "south", {
    retain: true,
  });
  await eventually(() => expect(watcher.got).toEqual(["plug/state south"]));
  await south.broker.end();
  await (await north.connect({ clientId: "plug" })).publishAndWait("plug/state", "north", { retain: true });
  await south.startBroker();
  await (await south.connect({ clientId: "other" })).publishAndWait("plug/end", "");
  await eventually(() => expect(watcher.got).toEqual(["plug/state south", "plug/state north", "plug/end "]));
});

test.each([
  ["resumes its session", false, []],
  ["starts clean", true, ["pump offline"]],
])("a will with a delay outlasts a restart, until the device %s", async (_, cleanStart, expected) => {
  let hub = await hubs.start();
  const pump = await hub.connect({
    clientId: "pump",
    will: willOf("pump", { properties: { willDelayInterval: 600 } }),
  });
  await pump.subscribe("stored");
  hub = await hubs.restart(hub);
  const pager = await hub.connect({ clientId: "pager" });
  await pager.subscribe("pump");
  expect(hub.broker.sizes().mqttWills).toBe(1);
  await (await hub.connect({ clientId: "pump", cleanStart })).publishAndWait("pump", "back");
  await eventually(() => expect(pager.got).toEqual([...expected, "pump back"]));
});

test.each([false, true])(
  "a retained message with QoS 2 comes again with its packet id; restart: %s",
  async (restarts) => {
    let hub = await hubs.start();
    const desk = await hub.connect({ clientId: "desk" });
    desk.publish("order", "drill", { qos: 2, retain: true });
    await desk.answer(5);
    const robot = await hub.connect({ clientId: "robot", confirms: false });
    await robot.subscribe("order", { qos: 2 });
    await eventually(() => expect(robot.got).toEqual(["order drill"]));
    await robot.disconnect();
    if (restarts) hub = await hubs.restart(hub);
    const back = await hub.connect({ clientId: "robot", confirms: false });
    await hub.node.append("devices", "end", { key: "order" });
    await eventually(() => expect(back.got).toEqual(["order drill", "order end"]));
    expect(back.packetIds[0]).toBe(robot.packetIds[0]);
  },
);

test.each([false, true])(
  "a sleeper gets the change of another site that has replaced its message; restart: %s",
  async (restarts) => {
    let north = await hubs.start();
    const south = await hubs.start();
    const [sleeper, watcher] = [
      await north.connect({ clientId: "sleeper" }),
      await north.connect({ clientId: "watcher" }),
    ];
    for (const client of [sleeper, watcher]) await client.subscribe("lamp");
    await sleeper.disconnect();
    await watcher.publishAndWait("lamp", "on", { retain: true });
    const wall = await south.connect({ clientId: "wall" });
    await wall.subscribe("lamp");
    await eventually(() => expect(wall.got).toEqual(["lamp on"]));
    wall.publish("lamp", "off", { qos: 0, retain: true });
    await eventually(() => expect(watcher.got).toEqual(["lamp on", "lamp off"]));
    if (restarts) north = await hubs.restart(north);
    const back = await north.connect({ clientId: "sleeper" });
    await eventually(() => expect(back.got).toEqual(["lamp off"]));
  },
);

test("a sleeper that subscribes again with QoS 0 still gets what has waited", async () => {
  let hub = await hubs.start();
  const sleeper = await hub.connect({ clientId: "sleeper" });
  await sleeper.subscribe("lamp");
  await sleeper.disconnect();
  const wall = await hub.connect({ clientId: "wall" });
  for (const text of ["on", "off"]) await wall.publishAndWait("lamp", text);
  hub = await hubs.restart(hub);
  const back = await hub.connect({ clientId: "sleeper", confirms: false });
  await back.subscribe("lamp", { qos: 0 });
  await back.disconnect();
  hub = await hubs.restart(hub);
  const again = await hub.connect({ clientId: "sleeper" });
  await eventually(() => expect(again.got).toEqual(["lamp on", "lamp off"]));
});

test("an unconfirmed retained message keeps its place before a later change", async () => {
  let hub = await hubs.start();
  let wall = await hub.connect({ clientId: "wall" });
  wall.publish("lamp", "on", { qos: 2, retain: true });
  await wall.answer(5);
  const panel = await hub.connect({ clientId: "panel", confirms: false });
  await panel.subscribe("lamp", { qos: 2 });
  await eventually(() => expect(panel.got).toEqual(["lamp on"]));
  await panel.disconnect();
  hub = await hubs.restart(hub);
  wall = await hub.connect({ clientId: "other" });
  await wall.publishAndWait("lamp", "off", { retain: true });
  const back = await hub.connect({ clientId: "panel" });
  await eventually(() => expect(back.got).toEqual(["lamp on", "lamp off"]));
});

test("a connection that breaks among many retained messages with QoS 2 gets each once, and in its place", async () => {
  const hub = await hubs.start();
  const wall = await hub.connect({ clientId: "wall" });
  for (let n = 0; n < 600; n++) wall.publish(`lamp/${n}`, "old", { retain: true, qos: 2, packetId: n + 1 });
  await wall.publishAndWait("other", "stored", { packetId: 601 });
  const properties = { sessionExpiryInterval: 3_600, receiveMaximum: 10 };
  const panel = await hub.connect({ clientId: "panel", confirms: false, properties });
  await panel.subscribe("lamp/#", { qos: 2 });
  await wall.publishAndWait("lamp/599", "new", { packetId: 602 });
  await panel.disconnect();
  const back = await hub.connect({ clientId: "panel", confirms: false });
  await eventually(() => expect(back.got.at(-1)).toBe("lamp/599 new"));
  expect([back.got.length, new Set(back.got).size]).toEqual([601, 601]);
});

test("a hub that drains waits for confirmations, and sends a lasting session nothing new", async () => {
  const hub = await hubs.start();
  const robot = await hub.connect({ clientId: "robot", confirms: false });
  await robot.subscribe("order");
  const desk = await hub.connect({ clientId: "desk" });
  await desk.publishAndWait("order", "drill");
  await eventually(() => expect(robot.got).toEqual(["order drill"]));
  const drained = hub.broker.sessions.drain(600_000);
  await desk.publishAndWait("order", "weld");
  robot.send({ type: "puback", packetId: robot.packetIds[0], reason: 0, properties: {} });
  await drained;
  expect(robot.got).toEqual(["order drill"]);
  await robot.disconnect();
  const back = await (await hubs.restart(hub)).connect({ clientId: "robot" });
  await eventually(() => expect(back.got).toEqual(["order weld"]));
});

const YEAR_MS = 365 * 86_400_000;

test.each([
  ["while the hub runs", false],
  ["at a restart", true],
])("a clock that jumps a year ahead %s ends no session, and later sessions still expire", async (_, restarts) => {
  let hub = await hubs.start();
  const lamp = await hub.connect({ clientId: "lamp" });
  await lamp.subscribe("lamp");
  await lamp.disconnect();
  await hub.node.append("devices", "on", { key: "lamp" });
  if (restarts) await hubs.stop(hub);
  hubs.setClockError(hub, YEAR_MS);
  if (restarts) hub = await hubs.start({}, hub.node.name);
  const back = await hub.connect({ clientId: "lamp" });
  await eventually(() => expect(back.got).toEqual(["lamp on"]));

  await back.disconnect(1);
  await eventually(() => expect(hub.broker.store.get("/lamp")?.endedAtMs).toBeDefined());
  await sleep(1_100);
  expect(hub.broker.store.get("/lamp")).toBeUndefined();
});

test("a clock that jumps a year ahead does not delete what waits for a shared subscription", async () => {
  const hub = await hubs.start();
  const worker = await hub.connect({ clientId: "worker" });
  await worker.subscribe("$share/checks/jobs");
  await worker.disconnect();
  await hub.node.append("devices", "waits", { key: "jobs" });
  const { groups } = hub.node.events;
  while ((await groups.idle(hub.node.events.topic("devices"))).length === 0) await sleep(100);
  hubs.setClockError(hub, YEAR_MS);
  const forget = vi.spyOn(groups, "forget");
  await hub.broker.unusedGroups.look(0);
  expect(forget).not.toHaveBeenCalled();
  const back = await hub.connect({ clientId: "worker" });
  await eventually(() => expect(back.got).toEqual(["jobs waits"]));
});
