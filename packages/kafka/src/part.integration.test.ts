/** Tests the port's settings and listeners on a real node, with real sockets, certificates and tokens. */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { networkInterfaces, tmpdir } from "node:os";
import { join } from "node:path";
import { connect as connectTls } from "node:tls";
import { Problems } from "@meshwork/base";
import { addClient, removeClient } from "@meshwork/clients";
import { Authority, type MeshNode, type NodeOptions, startNode } from "@meshwork/node";
import { runtimeOf, settingsOf } from "@meshwork/node/parts";
import { TOPIC_OPERATIONS } from "@meshwork/protocol";
import { expect, onTestFinished, test } from "vitest";
import { serveKafka } from "./index.js";
import { kafkaSettings } from "./options.js";
import { kafkaPart } from "./part.js";
import { ConnectionClosed, TestClient } from "./testing/client.js";
import { batchOf } from "./testing/records.js";

const OWN_ADDRESSES = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
const OUTER_ADDRESS = OWN_ADDRESSES.find(({ internal, family }) => !internal && family === "IPv4")?.address;

function newDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "meshwork-kafka-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

async function start(options: NodeOptions): Promise<MeshNode> {
  const node = await startNode({ dataDir: options.dataDir ?? newDirectory(), sharedProcess: true, ...options });
  onTestFinished(() => node.close());
  return node;
}

async function startPort(options: NodeOptions) {
  const dataDir = newDirectory();
  const token = addClient(dataDir, "till", { read: ["sales"] });
  const node = await start({ mesh: "shop", type: "office", keep: ["sales"], dataDir });
  const runtime = runtimeOf(node);
  const lines: string[] = [];
  const problems = new Problems(runtime.host.clock, ({ text }) => lines.push(text));
  onTestFinished(() => problems.close());
  const host = { ...runtime.host, problems };
  const part = await kafkaPart.start(host, kafkaPart.plan(settingsOf(options))!);
  runtime.attach(part);
  return { node, token, lines, port: part.port!, open: (ip = "127.0.0.1") => clientOn(connect(part.port!, ip)) };
}

function clientOn(socket: Socket): TestClient {
  onTestFinished(() => void socket.destroy());
  return new TestClient(socket);
}

async function advertisedTo(client: TestClient): Promise<string> {
  const { brokers } = await client.call("Metadata", { topics: [] });
  return brokers.map(({ host, port }) => `${host}:${port}`).join();
}

test.each<[NodeOptions, string]>([
  [{ kafka: "0.0.0.0:9092" }, "would send tokens unencrypted"],
  [{ kafka: "9092", kafkaKey: "key.pem" }, "must be given together"],
  [{ kafka: "9092", kafkaHost: "0.0.0.0:9092" }, "no client can connect"],
  [{ kafka: "9092", kafkaHost: "http://office" }, "write it as events.example.org"],
  [{ kafka: "9092", kafkaPartitions: { sales: 1.5 } }, "write it as sales=6"],
  [{ kafka: "9092", kafkaPartitions: { "a/b": 2 } }, "write it as sales=6"],
])("the settings are refused: %j", (options, words) => {
  expect(() => kafkaSettings(settingsOf(options))).toThrow(words);
});

test("variables are read like options", () => {
  const read = (MESH_KAFKA_HOST: string) =>
    kafkaSettings(settingsOf({}, { MESH_KAFKA: "9092", MESH_KAFKA_PARTITIONS: "Items=6, *=2", MESH_KAFKA_HOST }))!;
  expect(Object.fromEntries(read("office").partitions)).toEqual({ Items: 6, "*": 2 });
  expect(["office", "office:19092", "[2001:db8::7]"].map((text) => read(text).advertised)).toEqual([
    { host: "office" },
    { host: "office", port: 19092 },
    { host: "2001:db8::7" },
  ]);
});

test("both addresses of localhost lead to one broker, which counts its requests and frees its port", async () => {
  const { node, port, open } = await startPort({ kafka: "0" });
  const ips = OWN_ADDRESSES.some(({ address }) => address === "::1") ? ["127.0.0.1", "::1"] : ["127.0.0.1"];
  for (const ip of ips) expect(await advertisedTo(open(ip))).toBe(`127.0.0.1:${port}`);
  expect(node.stats()).toMatchObject({
    kafka: { requests: { Metadata: ips.length }, refusals: 0 },
    sizes: { kafkaClients: ips.length },
  });
  await node.close();
  for (const ip of ips) await expect(once(connect(port, ip), "connect")).rejects.toThrow("ECONNREFUSED");
});

test.runIf(OUTER_ADDRESS)(
  "a client from another machine must log in, and is told the address that it used",
  async () => {
    const { node, port, token, open, lines } = await startPort({ kafka: `${OUTER_ADDRESS}:0`, kafkaPlain: true });
    await expect(advertisedTo(open(OUTER_ADDRESS))).rejects.toThrow(ConnectionClosed);
    expect(lines).toEqual([expect.stringContaining("without a login")]);
    const client = open(OUTER_ADDRESS);
    await client.logIn("till", token);
    expect(await advertisedTo(client)).toBe(`${OUTER_ADDRESS}:${port}`);
    removeClient(node.dataDir, "till");
    await client.closed;
  },
);

test("--kafka-host replaces the address, and --kafka-login applies to local programs", async () => {
  const { token, open, lines } = await startPort({ kafka: "0", kafkaHost: "office.example:19092", kafkaLogin: true });
  await expect(advertisedTo(open())).rejects.toThrow(ConnectionClosed);
  expect(await open().logIn(token, "till")).toMatchObject({ errorCode: 58 });
  expect(lines.join()).not.toContain(token);
  const client = open();
  await client.logIn("till", token);
  expect(await advertisedTo(client)).toBe("office.example:19092");
});

test("with TLS, a client is told a name that fits the certificate, and a plain client is explained", async () => {
  const [kafkaCertificate, kafkaKey] = ["chain.pem", "key.pem"].map((name) => join(newDirectory(), name));
  const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", kafkaKey!];
  const names = ["-subj", "/CN=office", "-addext", "subjectAltName=DNS:*.shop.example,DNS:office"];
  execFileSync("openssl", ["req", "-x509", ...key, ...names, "-out", kafkaCertificate!], { stdio: "ignore" });
  const { port, open, lines } = await startPort({
    kafka: "0",
    kafkaCertificate: kafkaCertificate!,
    kafkaKey: kafkaKey!,
  });
  const secure = { port, host: "127.0.0.1", ca: readFileSync(kafkaCertificate!) };
  const named = connectTls({ ...secure, servername: "paris.shop.example" });
  expect(await advertisedTo(clientOn(named))).toBe(`paris.shop.example:${port}`);
  const unnamed = connectTls({ ...secure, checkServerIdentity: () => undefined });
  expect(await advertisedTo(clientOn(unnamed))).toBe(`office:${port}`);
  const plain = open();
  plain.stream.removeAllListeners("data").resume();
  plain.send("ApiVersions", {});
  await plain.closed;
  await expect.poll(() => lines).toEqual([expect.stringMatching(/at 127.0.0.1: it does not use TLS/)]);
});

test("a topic's figures list the clients that have produced and fetched", async () => {
  const { node, token, open } = await startPort({ kafka: "0" });
  const partitionData = [{ records: batchOf([{ value: "tea" }, { value: "milk" }, { value: "cake" }]) }];
  await open().call("Produce", { acks: 1, timeoutMs: 30_000, topicData: [{ name: "sales", partitionData }] });
  const reader = open();
  await reader.logIn("till", token);
  const topics = [{ topic: "sales", partitions: [{ partitionMaxBytes: 1_000 }] }];
  await reader.call("Fetch", { maxWaitMs: 30_000, minBytes: 1, topics });
  const figures = (await node.request(node.id, TOPIC_OPERATIONS.figures, "")).json<{ topic: string }[]>();
  expect(figures.find(({ topic }) => topic === "sales")).toMatchObject({
    kafka: [
      { id: "test", user: "till", address: "127.0.0.1", produced: 0, behind: 0 },
      { id: "test", produced: 3 },
    ],
  });
});

test("a local program may begin with a large request", async () => {
  const { open } = await startPort({ kafka: "0" });
  const topicData = [{ name: "sales", partitionData: [{ records: batchOf([{ value: Buffer.alloc(500_000) }]) }] }];
  const { responses } = await open().call("Produce", { acks: 1, timeoutMs: 30_000, topicData });
  expect(responses[0]?.partitionResponses).toMatchObject([{ errorCode: 0 }]);
});

test("a leaf takes records, and passes them to a keeper", async () => {
  const authority = join(newDirectory(), "shop.authority");
  Authority.create(authority, "shop", "closed");
  const office = await start({ mesh: "shop", type: "office", keep: ["sales"], authority });
  const leaf = await start({ ticket: office.admission.invite({ type: "till" }), leaf: true });
  const client = clientOn(connect((await serveKafka(leaf, { kafka: "0" }))!, "127.0.0.1"));
  const topicData = [{ name: "sales", partitionData: [{ records: batchOf([{ key: "paris", value: "tea" }]) }] }];
  await client.call("Produce", { acks: -1, timeoutMs: 30_000, topicData });
  const { value: event } = await office.read("sales")[Symbol.asyncIterator]().next();
  expect([event.key, event.text()]).toEqual(["paris", "tea"]);
});

test("one user cannot take all connections", async () => {
  const { node, token, open, lines } = await startPort({ kafka: "0" });
  runtimeOf(node).events.shares.configure("kafkaConnections", { perUser: 2 });
  for (const client of [open(), open()]) await advertisedTo(client);
  await expect(advertisedTo(open())).rejects.toThrow(ConnectionClosed);
  expect(lines).toEqual([expect.stringContaining("too many connections")]);
  const other = open();
  await other.call("ApiVersions", {});
  expect(await other.logIn("till", token)).toMatchObject({ errorCode: 0 });
});
