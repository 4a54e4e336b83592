/** Tests HTTP clients and MQTT devices that stay connected to their node while the rules for topics change. */
import { join } from "node:path";
import { addClient, serveClients } from "@meshwork/clients";
import { serveMqtt } from "@meshwork/mqtt";
import { Authority, type MeshNode, type NodeOptions, RulesFile, startNode } from "@meshwork/node";
import type { Rule } from "@meshwork/protocol";
import { connectAsync, type MqttClient } from "mqtt";
import { expect, onTestFinished, test } from "vitest";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { eventually } from "../kit/wait.mjs";
import { textsOf, untilStored } from "./rights-mesh.js";

const NOT_AUTHORIZED = { code: 0x87 };
const COMPACT = { compact: true };
const HUB = { keep: { devices: {}, "devices.retained": COMPACT, "devices.sessions": COMPACT } };

/** Starts a closed mesh, whose nodes close at the end of the test. */
async function startMesh() {
  const nodes = new Set<MeshNode>();
  onTestFinished(async () => void (await Promise.all([...nodes].map((node) => node.close()))));
  const start = async (options: NodeOptions) => {
    const node = await startNode({ dataDir: temporaryDirectory(), sharedProcess: true, ...options });
    nodes.add(node);
    return node;
  };
  const path = join(temporaryDirectory(), "shop.authority");
  Authority.create(path, "shop", "closed");
  const issuer = await start({ mesh: "shop", type: "issuer", authority: path });
  return {
    add: (type: string, options: NodeOptions = {}) =>
      start({ type, ticket: issuer.admission.invite({ type }), ...options }),
    stop: (node: MeshNode) => node.close().then(() => nodes.delete(node)),
    /** Replaces all rules, and resolves when every node has the new rules. */
    sign: async (...rules: Rule[]) => {
      const { bytes, serial } = new RulesFile(Authority.open(path)).change(rules);
      issuer.admission.publish(bytes);
      await eventually("all nodes have the rules", () =>
        [...nodes].every((node) => node.admission.rulesOf()?.serial === serial),
      );
    },
  };
}

/**
 * Waits until a deleted topic can be used again. Even after the deleting rule is removed, the node refuses the topic
 * until its old files are gone.
 */
const untilFree = (node: MeshNode, topic: string) =>
  eventually(`${topic} is empty and can be read`, async () => (await textsOf(node, topic)) === "");

/** Returns a function that sends requests as a client with all rights to `sales`. */
async function serveHttp(node: MeshNode) {
  const token = addClient(node.dataDir, "shop", { read: ["sales"], append: ["sales"], work: ["sales"] });
  const url = `http://127.0.0.1:${await serveClients(node, { http: "127.0.0.1:0" })}`;
  return (path: string, init: RequestInit = {}) =>
    fetch(url + path, { ...init, headers: { ...init.headers, authorization: `Bearer ${token}` } });
}

/** Starts a hub on the node, and connects a device to it. */
async function connectDevice(node: MeshNode, password: string): Promise<MqttClient> {
  const url = `mqtt://127.0.0.1:${await serveMqtt(node, { mqtt: "127.0.0.1:0" })}`;
  const device = await connectAsync(url, { protocolVersion: 5, reconnectPeriod: 0, username: "lamp", password });
  onTestFinished(() => void device.end(true));
  return device;
}

/** Returns the retained messages that a new subscription gets. The hub sends them before any later message. */
async function retainedAt(device: MqttClient): Promise<string[]> {
  const texts: string[] = [];
  const ended = new Promise<void>((resolve) =>
    device.on("message", (topic, body, { retain }) => {
      if (topic === "home/end") resolve();
      else if (retain) texts.push(`${topic} ${body}`);
    }),
  );
  await device.subscribeAsync("home/#", { qos: 1 });
  await device.publishAsync("home/end", "", { qos: 1 });
  await ended;
  await device.unsubscribeAsync("home/#");
  device.removeAllListeners("message");
  return texts.sort();
}

test("a request with an earlier Idempotency-Key is stored anew after its topic was deleted and cleared", async () => {
  const mesh = await startMesh();
  const office = await mesh.add("office", { keep: ["sales"] });
  const ask = await serveHttp(office);
  const post = async () => {
    const answer = await ask("/topics/sales", { method: "POST", body: "tea", headers: { "idempotency-key": "one" } });
    await answer.text();
    return answer.ok;
  };
  const storedCount = async () => (await textsOf(office, "sales")).match(/tea/g)?.length ?? 0;
  expect([await post(), await post(), await storedCount()]).toEqual([true, true, 1]);

  await mesh.sign({ topic: "sales", isDeleted: true });
  expect(await post()).toBe(false);
  await mesh.sign();
  await untilFree(office, "sales");
  expect([await post(), await storedCount()]).toEqual([true, 1]);
  expect([await post(), await storedCount()]).toEqual([true, 1]);
});

test("the stream of a group ends when its node loses the right to read", async () => {
  const mesh = await startMesh();
  const [office, kiosk] = await Promise.all([mesh.add("office", { keep: ["sales"] }), mesh.add("kiosk")]);
  const ask = await serveHttp(kiosk);
  await office.append("sales", "tea");
  const stream = (await ask("/topics/sales?group=fraud")).body!.pipeThrough(new TextDecoderStream());
  for await (const text of stream.values({ preventCancel: true })) if (text.includes("tea")) break;

  await mesh.sign({ topic: "sales", readers: ["billing"], keepers: ["office"] });
  await office.append("sales", "milk");
  for await (const text of stream) expect(text).not.toContain("milk");
  expect(await (await ask("/topics/sales?group=fraud")).json()).toMatchObject({ code: "MESH_E_NOT_ADMITTED" });
});

test("a running hub forgets the retained messages of a deleted topic, and keeps those that come later", async () => {
  const mesh = await startMesh();
  const office = await mesh.add("office", HUB);
  const password = addClient(office.dataDir, "lamp", { mqtt: ["home/#"] });
  const device = await connectDevice(office, password);
  await device.publishAsync("home/old", "on", { qos: 1, retain: true });
  await untilStored(office, "devices.retained", "home/old");
  // For this QoS 0 message, wait for its event in `devices` instead of `devices.retained`. The hub writes QoS 0
  // messages to `devices.retained` only after a delay.
  await device.publishAsync("home/quick", "on", { qos: 0, retain: true });
  await untilStored(office, "devices", "home/quick");
  expect(await retainedAt(device)).toEqual(["home/old on", "home/quick on"]);

  await mesh.sign({ topic: "devices", isDeleted: true });
  const received: string[] = [];
  device.on("message", (topic) => received.push(topic));
  await device.subscribeAsync("home/#", { qos: 1 });
  // This publish only serves as a barrier. The hub handles a client's packets in order, so any retained messages for
  // the subscription above arrive before the hub refuses the publish.
  await expect(device.publishAsync("home/refused", "on", { qos: 1, retain: true })).rejects.toMatchObject(
    NOT_AUTHORIZED,
  );
  await device.unsubscribeAsync("home/#");
  expect(received).toEqual([]);

  await mesh.sign();
  await untilFree(office, "devices");
  await device.publishAsync("home/new", "on", { qos: 1, retain: true });
  // Poll, because the hub needs up to a second to resume reading the topic `devices` after the rule that deleted this
  // topic has been lifted.
  await expect.poll(() => retainedAt(device)).toEqual(["home/new on"]);

  await device.endAsync();
  await mesh.stop(office);
  const restarted = await mesh.add("office", { ...HUB, dataDir: office.dataDir });
  expect(await retainedAt(await connectDevice(restarted, password))).toEqual(["home/new on"]);
});

test("after its topic was deleted and cleared, a running hub delivers each message once and in order", async () => {
  const mesh = await startMesh();
  const office = await mesh.add("office", HUB);
  const device = await connectDevice(office, addClient(office.dataDir, "lamp", { mqtt: ["home/#"] }));
  for (const text of ["first", "second"]) await device.publishAsync("home/lamp", text, { qos: 1 });
  await device.publishAsync("home/lamp", "third", { qos: 0 });
  await untilStored(office, "devices", "third");
  await mesh.sign({ topic: "devices", isDeleted: true });
  await mesh.sign();
  await untilFree(office, "devices");

  const received: string[] = [];
  const ended = new Promise<void>((resolve) =>
    device.on("message", (_topic, body) => {
      received.push(String(body));
      if (String(body) === "end") resolve();
    }),
  );
  await device.subscribeAsync("home/#", { qos: 1 });
  // Event numbers start again after the topic's deletion, so `c` gets the number that the deleted QoS 0 message `third`
  // had. The hub must not mistake `c` for that message.
  const messages = [
    ["a", 1],
    ["b", 0],
    ["c", 1],
    ["end", 1],
  ] as const;
  for (const [text, qos] of messages) await device.publishAsync("home/lamp", text, { qos });
  await ended;
  expect(received).toEqual(messages.map(([text]) => text));
});

test("a hub answers with 'not authorized' while a rule forbids its node to write", async () => {
  const mesh = await startMesh();
  const kiosk = await mesh.add("kiosk", HUB);
  const device = await connectDevice(kiosk, addClient(kiosk.dataDir, "lamp", { mqtt: ["home/#"] }));
  const publish = (text: string) => device.publishAsync("home/lamp", text, { qos: 1 });
  await publish("before");
  await mesh.sign({ topic: "devices", writers: ["till"], keepers: ["office"] });
  await expect(publish("forbidden")).rejects.toMatchObject(NOT_AUTHORIZED);
  await mesh.sign();
  await publish("after");
  expect(await textsOf(kiosk, "devices")).toBe("home/lamp before\nhome/lamp after");
});

test("a shared subscription goes on after its topic was deleted and cleared", async () => {
  const mesh = await startMesh();
  const office = await mesh.add("office", HUB);
  const device = await connectDevice(office, addClient(office.dataDir, "lamp", { mqtt: ["home/#"] }));
  await device.subscribeAsync("$share/checks/home/#", { qos: 1 });
  await mesh.sign({ topic: "devices", isDeleted: true });
  await mesh.sign();
  await untilFree(office, "devices");
  const received = new Promise((resolve) => device.once("message", (_topic, body) => resolve(String(body))));
  await device.publishAsync("home/lamp", "on", { qos: 1 });
  expect(await received).toBe("on");
});
