/** Runs each of Kafka's clients through the same scenarios, with its default settings where possible. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { pipeline } from "node:stream";
import { describe, expect, onTestFinished, test } from "vitest";
import { TestClient } from "../../packages/kafka/dist/testing/client.js";
import { CLIENTS, type Client, KCAT } from "./clients.js";
import { type Command, needs, type Program } from "./program.js";
import { numbered, Site } from "./site.js";

const PARTITIONS = 3;
const KEYS = 10;
/** Each codec shrinks this string, so a compressed value does not appear on the wire. */
const PADDING = "x".repeat(200);
/** Matches the beginning of a Fetch in hex: a length below 256, the API's key, and a version from 10 to 12. */
const FETCH_REQUEST = /000000[4-9a-f].0001000[a-c]/g;

/** Returns lines with a key and a value. */
const salesOf = (label: string): string[] =>
  numbered(label, 6 * KEYS).map((name, index) => `shop-${index % KEYS} ${name}-${PADDING}`);

function order(site: Site, client: Client, env: Command["env"], ...args: string[]): Program {
  const command = client.command();
  return site.run({ words: [...command.words, ...args], env: { ...command.env, ...env } });
}

function parse(line: string) {
  const [partition, offset, key, value] = line.split(" ");
  return { partition, offset: Number(offset), sale: `${key} ${value}` };
}

/** Orders sales by their key alone. Two lists are then equal if they have the sales of each key in the same order. */
const byKey = (sales: readonly string[]) => sales.toSorted((a, b) => a.split(" ")[0]!.localeCompare(b.split(" ")[0]!));

/** Forwards connections to a port, as a NAT would, and records what the clients send. */
async function forwardTo(port: number) {
  const sent: Buffer[] = [];
  const server = createServer({ noDelay: true }, (socket) => {
    pipeline(socket, connect({ port, host: "127.0.0.1", noDelay: true }), socket, () => {});
    socket.on("data", (chunk: Buffer) => sent.push(chunk));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return { address: `127.0.0.1:${(server.address() as AddressInfo).port}`, sent: () => Buffer.concat(sent) };
}

/** Starts a node that asks for a login over TLS, and returns the variables with which a client logs in. */
async function startWithLogin(site: Site) {
  const openssl = `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost
    -addext subjectAltName=IP:127.0.0.1,DNS:localhost -keyout key.pem -out chain.pem`;
  await site.run({ words: openssl.split(/\s+/) }).finish();
  await site.start(["--keep", "sales", "--kafka-login", "--kafka-certificate", "chain.pem", "--kafka-key", "key.pem"]);
  const [token = ""] = await site.mesh("client", "add", "till", "--append", "sales", "--read", "sales");
  return { SERVER: site.server, TOKEN: token, CERTIFICATE: "chain.pem" };
}

describe.each(CLIENTS)("$name", (client) => {
  test("produces with each codec, consumes in a group, and resumes at its commit after a kill", async (context) => {
    needs(context, client.command);
    const site = await Site.create();
    const { address, sent } = await forwardTo(site.port);
    await site.start(["--keep", "sales", "--kafka-partitions", `sales=${PARTITIONS}`, "--kafka-host", address]);
    const run = (...args: string[]) => order(site, client, { SERVER: address }, ...args).finish();

    for (const codec of client.codecs) site.write(codec, salesOf(codec));
    const early = client.codecs.flatMap(salesOf);
    await run("produce", client.codecs.join());
    const uncompressed = client.codecs.filter((codec) => sent().includes(`${codec}-${5 * KEYS}-${PADDING}`));
    expect(uncompressed).toEqual(["none"]);
    const before = (await run("consume", `${early.length}`)).map(parse);
    expect(byKey(before.map(({ sale }) => sale))).toEqual(byKey(early));

    await site.crash();
    const late = salesOf("late");
    site.write("none", late);
    await run("produce", "none");
    const after = (await run("consume", `${late.length}`)).map(parse);
    expect(byKey(after.map(({ sale }) => sale))).toEqual(byKey(late));

    const records = [...before, ...after];
    const partitions = new Set(records.map(({ partition }) => partition));
    expect(partitions.size).toBe(PARTITIONS);
    for (const partition of partitions) {
      const offsets = records.filter((record) => record.partition === partition).map(({ offset }) => offset);
      expect(offsets).toEqual(offsets.map((_, index) => offsets[0]! + index));
    }
    const events = (await site.mesh("read", "sales", "--json")).map((line) => JSON.parse(line));
    expect(byKey(events.map(({ key, text }) => `${key} ${text}`))).toEqual(byKey([...early, ...late]));
  });

  test("logs in over TLS, and is told that there are no transactions", async (context) => {
    needs(context, client.command);
    const site = await Site.create();
    const login = await startWithLogin(site);
    const sales = salesOf("secret");
    site.write("none", sales);
    await order(site, client, login, "produce", "none").finish();
    const lines = await order(site, client, login, "consume", `${sales.length}`).finish();
    expect(byKey(lines.map((line) => parse(line).sale))).toEqual(byKey(sales));

    if (!client.hasTransactions) return;
    const refused = order(site, client, login, "transact");
    expect(await refused.ended).toBe(1);
    expect(refused.stderr).toMatch(/transactional.?id.?authorization|no transactions/i);
    await site.node.printed(/transaction/);
  });

  if (process.env.MESH_TEST_FULL !== "1") return;
  test("begins at the offset 0, and passes holes at the end", async (context) => {
    needs(context, client.command);
    const site = await Site.create();
    const { address, sent } = await forwardTo(site.port);
    await site.start(["--keep", "sales", "--kafka-host", address]);
    await site.mesh("append", "sales", "--data", "expired", "--expires", "1ms");
    const admin = new TestClient(connect(site.port, "127.0.0.1"));
    const topics = [{ name: "sales", partitions: [{ partitionIndex: 0, committedOffset: 0 }] }];
    const committed = await admin.call("OffsetCommit", { groupId: "billing", topics });
    admin.close();
    expect(committed.topics[0]?.partitions[0]?.errorCode).toBe(0);

    const consumer = order(site, client, { SERVER: address }, "consume", "1");
    await expect.poll(() => sent().toString("hex").match(FETCH_REQUEST)?.length ?? 0).toBeGreaterThan(1);
    await site.kcat("-P", "-K:", "-t", "sales").finish("berlin:tea\n");
    expect((await consumer.finish()).map((line) => parse(line).sale)).toEqual(["berlin tea"]);
  });
});

test("kcat is told that its token is wrong", async (context) => {
  needs(context, KCAT.command);
  const site = await Site.create();
  const login = await startWithLogin(site);
  await order(site, KCAT, { ...login, TOKEN: "wrong" }, "consume", "1").printed(/SASL authentication error/);
});
