/** Tests devices that use an ordinary MQTT client, at one site and at two sites. */

import { startNode } from "meshwork";
import mqtt from "mqtt";
import { afterEach, expect, test } from "vitest";
import { freePort } from "../kit/free-port.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { Hosts } from "../kit/node-hosts.mjs";
import { eventually } from "../kit/wait.mjs";

const hosts = new Hosts();
const clients = [];

afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.endAsync(true)));
  await hosts.stop();
});

/** Connects a device. If `lasting` is set, its session outlives the connection. */
async function device(port, clientId, { lasting = false, ...options } = {}) {
  const client = await mqtt.connectAsync(`mqtt://127.0.0.1:${port}`, {
    clientId,
    protocolVersion: 5,
    clean: !lasting,
    reconnectPeriod: 50,
    ...(lasting && { properties: { sessionExpiryInterval: 3_600 } }),
    ...options,
  });
  clients.push(client);
  return client;
}

/** Collects all messages that a client receives, including those that arrive before it has subscribed. */
function messagesOf(client) {
  const messages = [];
  client.on("message", (topic, payload, { retain }) =>
    messages.push(`${topic} ${payload}${retain ? " retained" : ""}`),
  );
  return messages;
}

const hub = (port, options = {}) => hosts.node({ mesh: "home", type: "hub", mqtt: `${port}`, ...options });

test("a message reaches clients of both sites, and a later one gets the retained value", async () => {
  const [one, other] = [await freePort(), await freePort()];
  const first = await hub(one);
  await hub(other, { seeds: [first.seed] });
  const lamp = await device(other, "lamp");
  const got = messagesOf(lamp);
  await lamp.subscribeAsync("home/+/lamp", { qos: 1 });
  const button = await device(one, "button");
  await button.publishAsync("home/kitchen/lamp", "on", { qos: 1, retain: true });
  await eventually("the lamp is on", () => got.length > 0);
  expect(got).toEqual(["home/kitchen/lamp on"]);
  const late = await device(other, "late");
  const gotLate = messagesOf(late);
  await late.subscribeAsync("home/#");
  await eventually("it knows the lamp", () => gotLate.length > 0);
  expect(gotLate).toEqual(["home/kitchen/lamp on retained"]);
});

test("a client that sleeps while its hub is killed gets every message once it is back", async () => {
  const port = await freePort();
  const dataDir = temporaryDirectory();
  const node = await hub(port, { dataDir });
  const sleeper = await device(port, "sleeper", { lasting: true });
  await sleeper.subscribeAsync("a/#", { qos: 1 });
  await sleeper.endAsync();
  const sensor = await device(port, "sensor");
  const sent = Array.from({ length: 300 }, (_, number) => `a/x ${number}`);
  await Promise.all(sent.map((_, number) => sensor.publishAsync("a/x", `${number}`, { qos: 1 })));
  await node.host.kill();
  await hub(port, { dataDir });
  const client = mqtt.connect(`mqtt://127.0.0.1:${port}`, {
    clientId: "sleeper",
    protocolVersion: 5,
    clean: false,
    properties: { sessionExpiryInterval: 3_600 },
  });
  clients.push(client);
  const got = messagesOf(client);
  await eventually("all have come", () => got.length >= sent.length);
  expect(got).toEqual(sent);
});

test("with QoS 2, each message comes exactly once, although the hub is killed", async () => {
  const port = await freePort();
  const dataDir = temporaryDirectory();
  let node = await hub(port, { dataDir });
  const reader = await device(port, "reader", { lasting: true });
  const got = messagesOf(reader);
  await reader.subscribeAsync("q", { qos: 2 });
  const writer = await device(port, "writer", { lasting: true });
  const sent = Array.from({ length: 60 }, (_, number) => `q ${number}`);
  const sending = Promise.all(sent.map((_, number) => writer.publishAsync("q", `${number}`, { qos: 2 })));
  await eventually("some have come", () => got.length > 5);
  await node.host.kill();
  node = await hub(port, { dataDir });
  await sending;
  await eventually("all have come", () => got.length >= sent.length);
  expect(got.toSorted()).toEqual(sent.toSorted());
});

test("a killed client's will is sent, and that of one that says goodbye is not", async () => {
  const port = await freePort();
  await hub(port);
  const watcher = await device(port, "watcher");
  const got = messagesOf(watcher);
  await watcher.subscribeAsync("status/#", { qos: 1 });
  const will = (name) => ({ will: { topic: `status/${name}`, payload: "gone", qos: 1 }, reconnectPeriod: 0 });
  const [polite, killed] = [await device(port, "polite", will("polite")), await device(port, "killed", will("killed"))];
  await polite.endAsync();
  killed.stream.destroy();
  await eventually("the will has come", () => got.length > 0);
  expect(got).toEqual(["status/killed gone"]);
});

test("a shared subscription gives each message to one client of all sites", async () => {
  const [one, other] = [await freePort(), await freePort()];
  const first = await hub(one);
  await hub(other, { seeds: [first.seed] });
  const workers = [await device(one, "w1"), await device(one, "w2"), await device(other, "w3")];
  const got = workers.map(messagesOf);
  for (const worker of workers) await worker.subscribeAsync("$share/checks/work/#", { qos: 1 });
  const sender = await device(one, "sender");
  const sent = Array.from({ length: 60 }, (_, number) => `work/x ${number}`);
  // A shared subscription receives only the messages that are published after its first client has subscribed.
  await eventually("the group gives out work", async () => {
    await sender.publishAsync("work/begin", "", { qos: 1 });
    return got.flat().length > 0;
  });
  await Promise.all(sent.map((_, number) => sender.publishAsync("work/x", `${number}`, { qos: 1 })));
  const all = () => got.flat().filter((text) => text.startsWith("work/x"));
  await eventually("all are done", () => all().length >= sent.length);
  expect(all().toSorted()).toEqual(sent.toSorted());
});

test("programs of the mesh read what devices send, and devices get their events", async () => {
  const port = await freePort();
  const node = await startNode({
    mesh: "home",
    type: "hub",
    dataDir: temporaryDirectory(),
    mqtt: `${port}`,
    control: false,
  });
  try {
    const lamp = await device(port, "lamp");
    const got = messagesOf(lamp);
    await lamp.subscribeAsync("home/lamp", { qos: 1 });
    await node.append("devices", "off", { key: "home/lamp" });
    await eventually("the lamp is off", () => got.length > 0);
    expect(got).toEqual(["home/lamp off"]);
    const properties = { contentType: "text/plain", userProperties: { room: "kitchen" } };
    await lamp.publishAsync("home/state", "off", { qos: 1, properties });
    const events = [];
    for await (const { key, text, headers } of node.read("devices", { key: "home/state", live: false }))
      events.push([key, text(), headers.room, headers["content-type"]]);
    expect(events).toEqual([["home/state", "off", "kitchen", "text/plain"]]);
  } finally {
    await node.close({ drainMs: 0 });
  }
});
