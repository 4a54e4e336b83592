/**
 * Tests a real hub that serves both MQTT and HTTP: which event headers programs can set, how clients expire, and how
 * refusals are logged.
 */
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { addClient, serveClients } from "@meshwork/clients";
import { type MeshNode, startNode } from "@meshwork/node";
import { connectAsync, type IClientOptions, type IPublishPacket } from "mqtt";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { serveMqtt } from "./index.js";

const WAIT = { timeout: 20_000 };
const dataDir = mkdtempSync(join(tmpdir(), "meshwork-entrances-"));
const token = addClient(dataDir, "alarm", { append: ["devices"] });
const panel = addClient(dataDir, "panel", { mqtt: ["+/state", "+/+/#"] });
const logged: string[] = [];
const note = (entry: unknown) => logged.push((entry as { message: string }).message);
let node: MeshNode;
let ports: { http: number; mqtt: number };

async function start() {
  const keep = { "*": {}, "devices.retained": { compact: true }, "devices.sessions": { compact: true } };
  node = await startNode({ mesh: "home", type: "hub", dataDir, keep, sharedProcess: true });
  const http = (await serveClients(node, { http: "127.0.0.1:0" }))!;
  ports = { http, mqtt: (await serveMqtt(node, { mqtt: "127.0.0.1:0" }))! };
}

beforeAll(async () => {
  subscribe("meshwork:log", note);
  await start();
});
afterAll(async () => {
  unsubscribe("meshwork:log", note);
  await node.close();
  rmSync(dataDir, { recursive: true });
});

async function device(options: IClientOptions = {}) {
  const url = `mqtt://127.0.0.1:${ports.mqtt}`;
  const client = await connectAsync(url, { protocolVersion: 5, reconnectPeriod: 0, ...options });
  onTestFinished(() => void client.end(true));
  const got: IPublishPacket[] = [];
  client.on("message", (_topic, _payload, packet) => got.push(packet));
  return { client, got, topics: () => got.map(({ topic }) => topic) };
}

const post = (key: string, headers: Record<string, string>, bearer = token, body = "on") =>
  fetch(`http://127.0.0.1:${ports.http}/topics/devices?key=${encodeURIComponent(key)}`, {
    method: "POST",
    body,
    headers: { authorization: `Bearer ${bearer}`, ...headers },
  });

type Headers = Record<string, string>;
/**
 * Converts event headers into HTTP headers. It omits `idempotency-key`, because the server refuses
 * `Event-Idempotency-Key`.
 */
const overHttp = ({ "idempotency-key": _, ...headers }: Headers): Headers =>
  Object.fromEntries(Object.entries(headers).map(([name, value]) => [`event-${name}`, value]));

const ENTRANCES: Readonly<Record<string, (key: string, headers: Headers) => Promise<unknown>>> = {
  append: (key, headers) => node.append("devices", "x", { key, headers }),
  appendAll: (key, headers) => node.appendAll("devices", ["x"], { labels: () => ({ key, headers }) }),
  table: async (key, headers) => {
    const table = await node.table("devices");
    await table.set(key, 1, { headers });
    await table.close();
  },
  derive: (key, headers) => node.append("source", "x", { key, headers }),
  http: (key, headers) => post(key, overHttp(headers)),
  "named-http": (key, headers) => post(key, { ...overHttp(headers), "idempotency-key": `own-${key}` }),
  device: async (key, userProperties) => {
    if (key.startsWith("+")) return;
    await (await device()).client.publishAsync(key, "x", { qos: 1, properties: { userProperties } });
  },
};

test("no entrance lets a program set the headers of the product", { timeout: 60_000 }, async () => {
  const names = Object.keys(ENTRANCES);
  const [plain, shared] = [await device(), await device()];
  await plain.client.subscribeAsync("by/#", { qos: 2, rap: true });
  await shared.client.subscribeAsync("$share/all/by/#", { qos: 2, rap: true });
  const derivation = await node.derive({ from: "source", to: "devices" }, ({ text }) => text());
  for (const [name, enter] of Object.entries(ENTRANCES)) {
    await enter("+large", { "mqtt-parts": `1 by/head-of-${name}` });
    await enter(`by/${name}`, { mqtt: '{"s":"boss/1","q":2,"r":1,"t":"to/me"}', "mqtt-part": "0" });
    await enter(`named/${name}`, { "idempotency-key": `alarm/${name}` });
  }
  for (const { got, topics } of [plain, shared]) {
    await vi.waitFor(() => expect(topics().sort()).toEqual(names.map((name) => `by/${name}`).sort()), WAIT);
    for (const { qos, retain, properties } of got)
      expect([qos, retain, properties?.responseTopic]).toEqual([1, false, undefined]);
  }
  // A program that reads the events must still see the headers that their writer set.
  for (const name of ["append", "derive", "device"])
    for await (const { headers } of node.read("devices", { key: `named/${name}` })) {
      expect(headers["idempotency-key"]).toBe(`alarm/${name}`);
      break;
    }
  await derivation.close();
  await node.close();
  await start();
  for (const name of names)
    expect([name, (await post("siren", { "idempotency-key": name })).status]).toEqual([name, 201]);
  expect((await post("siren", { "idempotency-key": "own-by/named-http" })).status).toBe(422);
  const late = await device();
  await late.client.subscribeAsync("by/#");
  await node.append("devices", "x", { key: "by/last" });
  await vi.waitFor(() => expect(late.topics()).toContain("by/last"), WAIT);
  expect(late.got.filter(({ retain }) => retain)).toEqual([]);
});

test("a wildcard gives no message of a $ topic, on any way", { timeout: 60_000 }, async () => {
  const login = { username: "panel", password: panel };
  const lasting = { ...login, clientId: "sleeper", clean: false, properties: { sessionExpiryInterval: 600 } };
  const sleeper = await device(lasting);
  await sleeper.client.subscribeAsync(["+/state", "$share/night/+/state"], { qos: 1 });
  await sleeper.client.endAsync();
  const [local, live] = [await device(), await device(login)];
  await local.client.publishAsync("$vault/state", "retained", { qos: 1, retain: true });
  await live.client.subscribeAsync(["+/state", "$share/day/+/state"], { qos: 1 });
  for (const filter of ["$vault/state", "$share/day/$vault/state", "$share/day/#", "#", "$share/a/$share/b/+/state"])
    await expect(live.client.subscribeAsync(filter)).rejects.toThrow();
  const will = { topic: "$vault/state", payload: Buffer.from("will"), qos: 1 } as const;
  await expect(device({ ...login, will })).rejects.toThrow();
  await local.client.subscribeAsync("$vault/state", { rh: 2, qos: 1 });
  (await device({ will })).client.stream.destroy();
  await vi.waitFor(() => expect(local.topics()).toEqual(["$vault/state"]), WAIT);
  await local.client.publishAsync("lamp/state", "on", { qos: 1 });
  for (const { topics } of [live, await device(lasting)]) {
    await node.append("devices", "on", { key: "door/state" });
    await vi.waitFor(() => expect(topics()).toContain("door/state"), WAIT);
    expect(topics()).not.toContain("$vault/state");
  }
});

test("a client that expires is warned of, cut off, refused and logged", { timeout: 60_000 }, async () => {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const expiresAtMs = Date.now() + 3_600_000;
  const rights = { append: ["devices"], read: ["devices"], mqtt: ["#"] };
  const brief = addClient(dataDir, "brief", rights, { expiresAtMs, password: "secret" });
  // An expiring client's token and password are stored with the prefix `until:<time>:`. An earlier version, which knows
  // no expiry, reads that prefix as part of the hash, and so refuses this client.
  const stored = JSON.parse(readFileSync(join(dataDir, "clients.json"), "utf8")).clients.at(-1);
  for (const text of [stored.token, stored.password]) expect(text).toMatch(`until:${expiresAtMs}:`);
  await vi.waitFor(async () => expect((await post("a", {}, brief)).status).toBe(201), { ...WAIT, interval: 300 });
  const { client } = await vi.waitFor(() => device({ username: "brief", password: "secret" }), WAIT);
  const stream = await fetch(`http://127.0.0.1:${ports.http}/topics/devices?access_token=${brief}`);
  expect(warn).toHaveBeenCalledWith(expect.stringContaining("the token of brief expires at"), expect.anything());

  const now = Date.now;
  vi.spyOn(Date, "now").mockImplementation(() => now() + 3_600_000);
  onTestFinished(() => void vi.restoreAllMocks());
  const refused = await post("a", {}, brief);
  expect([refused.status, await refused.text()]).toEqual([401, expect.stringContaining("has expired")]);
  await vi.waitUntil(() => !client.connected, WAIT);
  for (const password of ["secret", brief]) await expect(device({ username: "brief", password })).rejects.toThrow();
  await expect(stream.text()).rejects.toThrow();
  expect(logged).toContainEqual(expect.stringMatching(/^HTTP client brief at .*POST \/topics\/devices: 401 .*expired/));
  expect(logged).toContainEqual(expect.stringMatching(/^MQTT client "brief\/.*has expired/));
});

test("refusals are logged at a limited rate, and without tokens", async () => {
  logged.length = 0;
  const get = (path: string) => fetch(`http://127.0.0.1:${ports.http}${path}`).then((answer) => answer.text());
  for (let count = 0; count < 3; count++) await get(`/topics/orders?access_token=${token}`);
  await get(`/topics/${token}`);
  await expect(device({ username: token })).rejects.toThrow();
  expect(logged).toEqual([
    expect.stringMatching(/^HTTP client alarm at .*403 MESH_E_FORBIDDEN.*may not read orders/),
    expect.stringMatching(/^HTTP client without a valid token at .*401/),
    expect.stringMatching(/^MQTT client .*the user name or the password is wrong/),
  ]);
  expect(logged.join()).not.toContain(token.slice(0, 12));
  await Promise.all(Array.from({ length: 100 }, () => get("/topics/other")));
  // The first, the 10th and the 100th refusal have a line.
  expect(logged.slice(3)).toHaveLength(3);
});
