/** Tests `examples/bridge.mjs` against one `nats-server`, with various kinds of streams and topics. */
import { generateKeyPairSync, sign } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { encodeBatch, Log, NO_HASH, NodeDisk } from "@meshwork/log";
import { type JetStreamManager, jetstream, jetstreamManager } from "@nats-io/jetstream";
import { connect, headers, type NatsConnection } from "@nats-io/transport-node";
import { type MeshNode, startNode } from "meshwork";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { type Program, startExample } from "../kit/examples.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { NATS_TOKEN, NatsServers, PATIENT } from "../kit/nats-servers.mjs";
import { eventually } from "../kit/wait.mjs";
import { problem } from "./bridge-faults.js";

const WRITERS = 3_000;
const MIB = 1024 ** 2;

let servers: NatsServers;
let connection: NatsConnection;
let streams: JetStreamManager["streams"];
let office: MeshNode;
beforeAll(async () => {
  if (problem !== undefined) return;
  servers = await NatsServers.start(["n1"]);
  connection = await connect({ servers: servers.addresses, token: NATS_TOKEN, waitOnFirstConnect: true });
  ({ streams } = await jetstreamManager(connection, PATIENT));
  const dataDir = temporaryDirectory();
  await fillWithManyWriters(join(dataDir, "topics", "shop", "readings"), "shop/readings");
  const keep = { sales: { bytes: 8 * MIB }, orders: {}, bills: {}, readings: {} };
  office = await startNode({ mesh: "shop", type: "office", dataDir, keep, sharedProcess: true });
});
beforeEach(({ skip }) => {
  if (problem !== undefined) skip(problem);
});
afterAll(async () => {
  await connection?.close();
  await office?.close({ drainMs: 0 });
});

/** Writes a keeper's log as if `WRITERS` nodes had each appended one event. */
async function fillWithManyWriters(directory: string, topic: string): Promise<void> {
  mkdirSync(directory, { recursive: true });
  const id = "0".repeat(64);
  const log = await Log.open({ disk: new NodeDisk(directory), topic, id, sign: () => new Uint8Array(64) });
  const batches = Array.from({ length: WRITERS }, (_, index) => {
    const { publicKey, privateKey } = generateKeyPairSync("ed25519");
    const writer = publicKey.export({ format: "der", type: "spki" }).subarray(-32).toString("hex");
    const origin = { from: 1, previous: undefined };
    const events = [Buffer.from(`${index}`)];
    const batch = {
      id: writer,
      incarnation: "01".repeat(6),
      origin,
      first: 1,
      timeMs: Date.now(),
      before: NO_HASH,
      events,
    };
    return encodeBatch(topic, batch, (message) => sign(null, message, privateKey));
  });
  await Promise.all(batches.map((batch) => log.take(batch)));
  await log.close();
}

function startBridge(args: string[], directory = temporaryDirectory(), token = NATS_TOKEN): Program {
  const env = {
    MESH_ID: "shop",
    MESH_SEED_NODES: office.seed,
    NATS_SERVERS: servers.addresses.join(),
    NATS_TOKEN: token,
  };
  return startExample("bridge.mjs", args, directory, env);
}

async function stop({ child, exited }: Program, signal: NodeJS.Signals = "SIGTERM"): Promise<void> {
  child.kill(signal);
  await exited;
}

const countOf = async (stream: string) => (await streams.info(stream)).state.messages;

test("a topic of 3,000 writers goes on in the stream of an earlier bridge, each event once, although bridges are killed", async () => {
  await streams.add({ name: "READINGS", subjects: ["readings"], allow_atomic: true });
  const js = jetstream(connection, PATIENT);
  const original: string[] = [];
  const published: Promise<unknown>[] = [];
  for await (const event of office.read("readings", { live: false })) {
    if (original.push(event.text()) > WRITERS / 2) continue;
    // Fill the NATS stream as an earlier version of the bridge did. That version stored its position in a header of
    // each batch's last message.
    const options = { headers: headers() };
    if (original.length === WRITERS / 2) options.headers.set("Position", event.position);
    published.push(js.publish("readings", event.body, options));
  }
  await Promise.all(published);
  const directory = temporaryDirectory();
  for (let round = 0; round < 5; round++) {
    const before = await countOf("READINGS");
    const bridge = startBridge(["to-stream", "readings", "READINGS"], directory);
    original.push(`more ${round}`);
    await office.append("readings", `more ${round}`);
    await eventually("the bridge copies", async () => (await countOf("READINGS")) > before);
    await stop(bridge, "SIGKILL");
  }
  const bridge = startBridge(["to-stream", "readings", "READINGS"], directory);
  await eventually("all events arrive", async () => (await countOf("READINGS")) >= original.length);
  await stop(bridge);
  const copy: string[] = [];
  for await (const message of await (await js.consumers.get("READINGS")).consume()) {
    copy.push(message.string());
    if (message.info.pending === 0) break;
  }
  expect(copy.sort()).toEqual(original.sort());
});

test("the bridge says how many events the keeper deleted before they were copied", async () => {
  await streams.add({ name: "SALES", subjects: ["sales"], allow_atomic: true });
  const directory = temporaryDirectory();
  await office.append("sales", "tea");
  const first = startBridge(["to-stream", "sales", "SALES"], directory);
  await eventually("the first event arrives", async () => (await countOf("SALES")) === 1);
  await stop(first);
  for (let count = 0; count < 20; count++) await office.append("sales", Buffer.alloc(MIB));
  const second = startBridge(["to-stream", "sales", "SALES"], directory);
  const missing = await eventually(
    "the bridge tells",
    () => /the keeper lacks (\d+) events/.exec(second.output())?.[1],
  );
  await eventually("the others arrive", async () => (await countOf("SALES")) === 21 - Number(missing));
  await stop(second);
});

test("a topic takes one stream, and the bridge says which messages were deleted before", async () => {
  for (const name of ["ORDERS", "RETURNS"]) {
    await streams.add({ name, subjects: [name.toLowerCase()] });
    for (let count = 1; count <= 3; count++) await jetstream(connection, PATIENT).publish(name.toLowerCase(), "tea");
  }
  await streams.deleteMessage("ORDERS", 2);
  const directory = temporaryDirectory();
  const orders = async () => {
    const sequences: number[] = [];
    for await (const { json } of office.read("orders", { live: false }))
      sequences.push(json<{ sequence: number }>().sequence);
    return sequences;
  };
  for (const copied of [
    [1, 3],
    [1, 3, 4],
  ]) {
    const bridge = startBridge(["to-topic", "orders", "ORDERS"], directory);
    await eventually("the orders arrive", async () => (await orders()).length === copied.length);
    expect(await orders()).toEqual(copied);
    await stop(bridge);
    if (copied.length === 2) expect(bridge.output()).toContain("orders lacks 1 messages that ORDERS had deleted");
    await jetstream(connection, PATIENT).publish("orders", "tea");
  }
  const other = startBridge(["to-topic", "orders", "RETURNS"], directory);
  await eventually("the bridge refuses", () => other.output().includes("orders has messages that are not in RETURNS"));
  await stop(other);
});

test("a stream that is deleted and created again needs a new topic, which the running bridge notices", async () => {
  const add = async (text: string) => {
    await streams.add({ name: "BILLS", subjects: ["bills"] });
    await jetstream(connection, PATIENT).publish("bills", text);
  };
  await add("old");
  await jetstream(connection, PATIENT).publish("bills", "old");
  const bridge = startBridge(["to-topic", "bills", "BILLS"]);
  for await (const { json } of office.read("bills")) if (json<{ sequence: number }>().sequence === 2) break;
  await streams.delete("BILLS");
  await add("new");
  await eventually("the bridge tells", () => bridge.output().includes("bills has messages that are not in BILLS"));
  await stop(bridge);
});

test.each(["interest", "workqueue"] as const)("a stream with %s retention is refused", async (retention) => {
  await streams.add({ name: retention, subjects: [retention], retention });
  for (const direction of ["to-stream", "to-topic"]) {
    const bridge = startBridge([direction, retention, retention]);
    await eventually("the bridge tells", () => bridge.output().includes(`because ${retention} deletes`));
    await stop(bridge);
  }
});

test("a topic that is no subject, and wrong arguments, end the bridge at once", async () => {
  for (const [args, why] of [
    [["to-stream", "a..b", "AB"], "a..b cannot go into a stream"],
    [["to-streams", "sales", "SALES"], "usage: "],
    [["to-topic", "sales"], "usage: "],
  ] as const) {
    const bridge = startBridge([...args]);
    expect([await bridge.exited, bridge.output()]).toEqual([1, expect.stringContaining(why)]);
  }
});

test("the bridge ends if NATS refuses its login, at the start or later", async () => {
  const refused = startBridge(["to-topic", "orders", "ORDERS"], temporaryDirectory(), "wrong");
  expect([await refused.exited, refused.output()]).toEqual([1, expect.stringContaining("Authorization Violation")]);
  const running = startBridge(["to-stream", "sales", "SALES"]);
  await eventually("the bridge runs", () => office.directory.entries({ type: "bridge" }).length > 0);
  await servers.restartAll((directory) => {
    const file = join(directory, "n1.conf");
    writeFileSync(file, readFileSync(file, "utf8").replace(`token: "${NATS_TOKEN}"`, 'token: "new"'));
  });
  expect([await running.exited, running.output()]).toEqual([1, expect.stringContaining("Authorization Violation")]);
});
