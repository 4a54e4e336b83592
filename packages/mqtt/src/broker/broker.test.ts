/** Tests which messages a hub delivers to its MQTT clients, and which it must not deliver. */

import { afterEach, expect, test } from "vitest";
import { countedFiguresOf } from "../connection/client-figures.js";
import { VirtualHubs } from "../testing/virtual-hubs.js";
import { groupOf } from "./shared-groups.js";

const hubs = new VirtualHubs();
const { eventually, sleep } = hubs;
afterEach(() => hubs.close());

const retainedAt = (key: string, body: string, changedAtMs: number) => ({
  key,
  body: Buffer.from(body),
  headers: { mqtt: '{"s":"/switch","q":1,"r":1}' },
  changedAtMs,
});

/** Starts the hubs of two sites. */
async function start() {
  const expire = [
    { filter: "+/door", ms: 60_000 },
    { filter: "+/hatch", ms: 50 },
  ];
  const hub = await hubs.start({ expire, mayPublish: (user, topic) => user === "" || topic === "lost/allowed" });
  return { hub, other: await hubs.start() };
}

test("an event that never expires, or has texts that MQTT forbids, does not keep clients from the next one", async () => {
  const { hub } = await start();
  const [topic, clientId] = ["far", "reader"];
  const reader = await hub.connect({ clientId });
  await reader.subscribe(`${topic}/#`);
  await hub.node.append("devices", "1", { key: `${topic}/a`, expiresMs: Number.POSITIVE_INFINITY });
  await hub.node.append("devices", "2", { key: `${topic}/a`, headers: { room: "kit\0chen" } });
  await hub.node.append("devices", "3", { key: `${topic}/a` });
  await eventually(() => expect(reader.got).toEqual([1, 2, 3].map((count) => `${topic}/a ${count}`)));
  expect(hub.warnings).toEqual([]);
});

test("a site that was cut off does not turn the light on again for clients that slept", async () => {
  const { hub, other } = await start();
  const [topic, clientId] = ["lamp", "sleeper"];
  const sleeper = await hub.connect({ clientId });
  await sleeper.subscribe(topic);
  await sleeper.disconnect();
  const changedAtMs = hub.broker.clock.wallMs();
  const button = await hub.connect({ clientId: "button" });
  button.publish(topic, "off", { retain: true });
  await button.answer(4);
  await other.add("devices", retainedAt(topic, "on", changedAtMs - 60_000));
  await other.node.append("devices", "end", { key: `${topic}/end` });
  const watcher = await hub.connect({ clientId: "watcher" });
  await watcher.subscribe(topic);
  const count = async () => {
    const texts = [];
    for await (const { key, text } of hub.node.read("devices", { live: false, from: "disk", key: `${topic}/#` }))
      texts.push(`${key} ${text()}`);
    return texts.length;
  };
  await eventually(async () => expect(await count()).toBe(3));
  const back = await hub.connect({ clientId });
  await hub.node.append("devices", "last", { key: topic });
  await eventually(() => expect(back.got.at(-1)).toBe(`${topic} last`));
  expect(back.got).toEqual([`${topic} off`, `${topic} last`]);
});

test("messages are too old for shared subscriptions and as retained ones, too", async () => {
  const { hub } = await start();
  const house = "house";
  const now = hub.broker.clock.wallMs();
  await hub.add("devices.retained", retainedAt(`${house}/door`, "open", now - 61_000));
  await hub.add("devices.retained", retainedAt(`${house}/lamp`, "on", now - 61_000));
  const late = await hub.connect({ clientId: "late" });
  await eventually(async () => {
    await late.subscribe(`${house}/+`);
    expect(late.got.length).toBeGreaterThan(0);
  });
  expect(new Set(late.got)).toEqual(new Set([`${house}/lamp on`]));

  const [clientId, filter] = ["worker", `$share/${house}/${house}/#`];
  const worker = await hub.connect({ clientId });
  await worker.subscribe(filter);
  await worker.disconnect();
  await hub.node.append("devices", "open", { key: `${house}/hatch` });
  await hub.node.append("devices", "end", { key: `${house}/end` });
  await sleep(60);
  const back = await hub.connect({ clientId });
  await eventually(() => expect(back.got).toEqual([`${house}/end end`]));
});

test("a shared subscription ends when no client and no lasting session has it, and messages no longer wait for it", async () => {
  const { hub, other } = await start();
  const house = "house";
  const [filter, forgotten] = [`$share/${house}/${house}/#`, `$share/old/${house}/#`];
  const look = async () => {
    await hub.broker.unusedGroups.look(0);
    const devices = (await hub.node.events.figures()).find(({ topic }) => /^(shop.)?devices$/.test(topic));
    const names = devices?.groups?.map(({ name }) => name) ?? [];
    return [filter, forgotten].filter((each) => names.includes(groupOf(each)));
  };
  const clientId = "sleeper";
  const sleeper = await other.connect({ clientId });
  await sleeper.subscribe(filter);
  const visitor = await hub.connect({ clientId: "visitor", properties: {} });
  await visitor.subscribe(forgotten);
  await eventually(async () => expect(await look()).toEqual([filter, forgotten]));
  await sleeper.disconnect();
  await visitor.disconnect();
  await eventually(async () => expect(await look()).toEqual([filter]));
  await hub.node.append("devices", "waits", { key: `${house}/lamp` });
  const back = await other.connect({ clientId });
  await eventually(() => expect(back.got).toEqual([`${house}/lamp waits`]));
  back.send({ type: "unsubscribe", packetId: 2, filters: [filter], properties: {} });
  await back.answer(11);
  await eventually(async () => expect(await look()).toEqual([]));
});

test("only the messages that match count as the backlog of a session or shared subscription that is away", async () => {
  const { hub } = await start();
  const { events } = hub.node;
  const sleeper = await hub.connect({ clientId: "sleeper" });
  await sleeper.subscribe(["home/+", "$share/checks/yard/#"]);
  await sleeper.disconnect();
  await sleep(2_000);
  for (const key of ["home/lamp", "home/door", "yard/gate", "shop/till"])
    await hub.node.append("devices", "on", { key });
  await hub.node.append("devices", "old", { key: "home/bell", expiresMs: 1 });
  await eventually(async () => {
    const { groups } = (await events.figures()).find(({ topic }) => topic === "devices")!;
    const { clock, store, dispatcher } = hub.broker;
    const source = { clock, connected: [], away: store.away([]), left: new Map(), followed: dispatcher.feed.position };
    const mqtt = await countedFiguresOf(source, events.backlogCounter(events.topic("devices")));
    expect(groups).toMatchObject([{ filter: "$share/checks/yard/#", waiting: 1 }]);
    expect(mqtt.clients).toMatchObject([{ id: "sleeper", behind: 2 }]);
  });
});

test("a client that has lost a right gets no retained message that it had not confirmed, and its will is not sent", async () => {
  const { hub } = await start();
  const [secret, clientId] = ["secret", "curious"];
  const publisher = await hub.connect({ clientId: "publisher" });
  publisher.publish(`${secret}/code`, "1234", { retain: true });
  await publisher.answer(4);
  const curious = await hub.connect({ clientId, confirms: false });
  await curious.subscribe([`${secret}/#`, "home/#"]);
  await eventually(() => expect(curious.got.length).toBe(1));
  await curious.disconnect();
  const access = { maySubscribe: (filter: string) => filter === "home/#" };
  const back = await hub.connect({ clientId, access });
  await hub.node.append("devices", "last", { key: "home/lamp" });
  await eventually(() => expect(back.got).toEqual(["home/lamp last"]));

  const watcher = await hub.connect({ clientId: "watcher" });
  await watcher.subscribe("lost/#");
  for (const topic of ["lost/forbidden", "lost/allowed"]) {
    const will = { topic, payload: Buffer.from("gone"), qos: 1, retain: false, properties: {} } as const;
    (await hub.connect({ clientId: topic, access: { user: "ann" }, will })).break();
    await sleep(20);
  }
  await eventually(() => expect(watcher.got).toEqual(["lost/allowed gone"]));
});

test("a client that subscribes again and again without reading gets its retained messages once", async () => {
  const { hub } = await start();
  const state = "state";
  const publisher = await hub.connect({ clientId: "publisher" });
  for (let topic = 0; topic < 50; topic++) {
    publisher.publish(`${state}/${topic}`, "x", { retain: true });
    await publisher.answer(4);
  }
  const greedy = await hub.connect({ clientId: "greedy", confirms: false, properties: { receiveMaximum: 10 } });
  for (let times = 0; times < 100; times++) await greedy.subscribe(`${state}/#`);
  // Further messages wait until the client acknowledges the first ten.
  expect(greedy.got).toHaveLength(10);
  expect(hub.broker.sizes().mqttWaiting).toBeLessThanOrEqual(5_010);
});

test("a filter may be as long as a topic name", async () => {
  const { hub } = await start();
  const client = await hub.connect({ clientId: "deep" });
  expect(await client.subscribe(["a".repeat(1_025), `a${"/".repeat(1_023)}`])).toEqual([0x8f, 1]);
});

test("a session lasts 30 days at most, also if the client asks for more when it leaves", async () => {
  const { hub } = await start();
  const clientId = "eternal";
  await (await hub.connect({ clientId })).disconnect(2 ** 32 - 1);
  const records = async () => {
    const seconds = [];
    for await (const { json, body } of hub.node.read("devices.sessions", { live: false })) {
      if (body.length === 0) continue;
      const record = json() as { clientId: string; expirySeconds: number; endedAtMs?: number };
      if (record.clientId === `/${clientId}` && record.endedAtMs) seconds.push(record.expirySeconds);
    }
    return seconds;
  };
  await eventually(async () => expect(await records()).toEqual([30 * 86_400]));
});
