/** Tests which messages a hub delivers to its MQTT clients, and which it must not deliver. */
import { runtimeOf } from "@meshwork/node/parts";
import { afterAll, beforeAll, expect, test } from "vitest";
import { TestHub } from "../testing/test-hub.js";
import { groupOf } from "./shared-groups.js";

let hub: TestHub;
/** The hub of a second site, which has no clients in these tests. */
let other: TestHub;
let number = 0;
/** Returns a unique name, because the tests share one hub. */
const unique = (name: string) => `${name}${++number}`;
const retainedAt = (key: string, body: string, changedAtMs: number) => ({
  key,
  body: Buffer.from(body),
  headers: { mqtt: '{"s":"/switch","q":1,"r":1}' },
  changedAtMs,
});

beforeAll(async () => {
  const expire = [
    { filter: "+/door", ms: 60_000 },
    { filter: "+/hatch", ms: 50 },
  ];
  hub = await TestHub.start({ expire, mayPublish: (user, topic) => user === "" || topic === "lost/allowed" });
  other = await TestHub.start({ seeds: [hub.node.seed] });
});
afterAll(() => Promise.all([hub.close(), other.close()]));

test("an event that never expires, or has texts that MQTT forbids, does not keep clients from the next one", async () => {
  const [topic, clientId] = [unique("far"), unique("reader")];
  const reader = await hub.connect({ clientId });
  await reader.subscribe(`${topic}/#`);
  await hub.node.append("devices", "1", { key: `${topic}/a`, expiresMs: Number.POSITIVE_INFINITY });
  await hub.node.append("devices", "2", { key: `${topic}/a`, headers: { room: "kit\0chen" } });
  await hub.node.append("devices", "3", { key: `${topic}/a` });
  await expect.poll(() => reader.got).toEqual([1, 2, 3].map((count) => `${topic}/a ${count}`));
  expect(hub.warnings).toEqual([]);
});

test("a site that was cut off does not turn the light on again for clients that slept", async () => {
  const [topic, clientId] = [unique("lamp"), unique("sleeper")];
  const sleeper = await hub.connect({ clientId });
  await sleeper.subscribe(topic);
  await sleeper.disconnect();
  const changedAtMs = Date.now();
  const button = await hub.connect({ clientId: unique("button") });
  button.publish(topic, "off", { retain: true });
  await button.answer(4);
  await other.add("devices", retainedAt(topic, "on", changedAtMs - 60_000));
  await other.node.append("devices", "end", { key: `${topic}/end` });
  const watcher = await hub.connect({ clientId: unique("watcher") });
  await watcher.subscribe(topic);
  const count = async () => {
    const texts = [];
    for await (const { key, text } of hub.node.read("devices", { live: false, from: "disk", key: `${topic}/#` }))
      texts.push(`${key} ${text()}`);
    return texts.length;
  };
  await expect.poll(count).toBe(3);
  const back = await hub.connect({ clientId });
  await hub.node.append("devices", "last", { key: topic });
  await expect.poll(() => back.got.at(-1)).toBe(`${topic} last`);
  expect(back.got).toEqual([`${topic} off`, `${topic} last`]);
});

test("messages are too old for shared subscriptions and as retained ones, too", async () => {
  const house = unique("house");
  const now = Date.now();
  await hub.add("devices.retained", retainedAt(`${house}/door`, "open", now - 61_000));
  await hub.add("devices.retained", retainedAt(`${house}/lamp`, "on", now - 61_000));
  const late = await hub.connect({ clientId: unique("late") });
  await expect
    .poll(async () => {
      await late.subscribe(`${house}/+`);
      return late.got.length;
    })
    .toBeGreaterThan(0);
  expect(new Set(late.got)).toEqual(new Set([`${house}/lamp on`]));

  const [clientId, filter] = [unique("worker"), `$share/${house}/${house}/#`];
  const worker = await hub.connect({ clientId });
  await worker.subscribe(filter);
  await worker.disconnect();
  await hub.node.append("devices", "open", { key: `${house}/hatch` });
  await hub.node.append("devices", "end", { key: `${house}/end` });
  await new Promise((resolve) => setTimeout(resolve, 60));
  const back = await hub.connect({ clientId });
  await expect.poll(() => back.got).toEqual([`${house}/end end`]);
});

test("a shared subscription ends when no client and no lasting session has it, and messages no longer wait for it", async () => {
  const house = unique("house");
  const [filter, forgotten] = [`$share/${house}/${house}/#`, `$share/old/${house}/#`];
  const look = async () => {
    await hub.broker.unusedGroups.look(0);
    const devices = (await runtimeOf(hub.node).events.figures()).find(({ topic }) => /^(home.)?devices$/.test(topic));
    const names = devices?.groups?.map(({ name }) => name) ?? [];
    return [filter, forgotten].filter((each) => names.includes(groupOf(each)));
  };
  const clientId = unique("sleeper");
  const sleeper = await other.connect({ clientId });
  await sleeper.subscribe(filter);
  const visitor = await hub.connect({ clientId: unique("visitor"), properties: {} });
  await visitor.subscribe(forgotten);
  await expect.poll(look, { timeout: 10_000 }).toEqual([filter, forgotten]);
  await sleeper.disconnect();
  await visitor.disconnect();
  await expect.poll(look, { timeout: 10_000 }).toEqual([filter]);
  await hub.node.append("devices", "waits", { key: `${house}/lamp` });
  const back = await other.connect({ clientId });
  await expect.poll(() => back.got, { timeout: 10_000 }).toEqual([`${house}/lamp waits`]);
  back.send({ type: "unsubscribe", packetId: 2, filters: [filter], properties: {} });
  await back.answer(11);
  await expect.poll(look, { timeout: 10_000 }).toEqual([]);
});

test("a client that has lost a right gets no retained message that it had not confirmed, and its will is not sent", async () => {
  const [secret, clientId] = [unique("secret"), unique("curious")];
  const publisher = await hub.connect({ clientId: unique("publisher") });
  publisher.publish(`${secret}/code`, "1234", { retain: true });
  await publisher.answer(4);
  const curious = await hub.connect({ clientId, confirms: false });
  await curious.subscribe([`${secret}/#`, "home/#"]);
  await expect.poll(() => curious.got.length).toBe(1);
  await curious.disconnect();
  const access = { maySubscribe: (filter: string) => filter === "home/#" };
  const back = await hub.connect({ clientId, access });
  await hub.node.append("devices", "last", { key: "home/lamp" });
  await expect.poll(() => back.got).toEqual(["home/lamp last"]);

  const watcher = await hub.connect({ clientId: unique("watcher") });
  await watcher.subscribe("lost/#");
  for (const topic of ["lost/forbidden", "lost/allowed"]) {
    const will = { topic, payload: Buffer.from("gone"), qos: 1, retain: false, properties: {} } as const;
    (await hub.connect({ clientId: unique("w"), access: { user: "ann" }, will })).break();
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  await expect.poll(() => watcher.got).toEqual(["lost/allowed gone"]);
});

test("a client that subscribes again and again without reading gets its retained messages once", async () => {
  const state = unique("state");
  const publisher = await hub.connect({ clientId: unique("publisher") });
  for (let topic = 0; topic < 50; topic++) {
    publisher.publish(`${state}/${topic}`, "x", { retain: true });
    await publisher.answer(4);
  }
  const greedy = await hub.connect({ clientId: unique("greedy"), confirms: false, properties: { receiveMaximum: 10 } });
  for (let times = 0; times < 100; times++) await greedy.subscribe(`${state}/#`);
  // Further messages wait until the client acknowledges the first ten.
  expect(greedy.got).toHaveLength(10);
  expect(hub.broker.sizes().mqttWaiting).toBeLessThanOrEqual(5_010);
});

test("a filter may be as long as a topic name", async () => {
  const client = await hub.connect({ clientId: unique("deep") });
  expect(await client.subscribe(["a".repeat(1_025), `a${"/".repeat(1_023)}`])).toEqual([0x8f, 1]);
});

test("a session lasts 30 days at most, also if the client asks for more when it leaves", async () => {
  const clientId = unique("eternal");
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
  await expect.poll(records).toEqual([30 * 86_400]);
});
