/**
 * Runs local NATS JetStream and Redis servers, configured to confirm an event only when it is on disk. Both keep their
 * data in `directory`. `nats-server` is built with Go on first use, and Redis has to be installed.
 */
import { spawn, spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { jetstream, jetstreamManager } from "@nats-io/jetstream";
import { connect, headers } from "@nats-io/transport-node";
import { buildNatsServer, NATS_SERVER } from "../../scripts/lib/nats-server.mjs";
import { killOnExit } from "../../tests/kit/leftovers.mjs";
import { eventually } from "../../tests/kit/wait.mjs";
import { installPeer } from "./install-peer.mjs";

const [NATS_PORT, REDIS_PORT] = [24_222, 26_379];
export const NATS_URL = `nats://127.0.0.1:${NATS_PORT}`;
const TIMEOUT_MS = 30_000;

/**
 * Starts JetStream and Redis, if they are available on this machine. Three fields of the result have one entry per
 * server. In `contestants`, the entry is a function that stores one event. In `batches`, it is a function that stores a
 * list of events with one confirmation. In `peers`, it is the server's version. `pids` has the process id of JetStream.
 */
export async function startQueues(directory, log) {
  const started = {};
  const skipped = [];
  log("looking for nats-server; building it takes a minute");
  if (buildNatsServer()) started.JetStream = await startJetStream(join(directory, "jetstream"));
  else skipped.push({ id: "JetStream", reason: "nats-server cannot be built; it needs Go" });
  if (spawnSync("redis-server", ["--version"]).status !== 0)
    skipped.push({ id: "Redis", reason: "redis-server is not installed" });
  else started.Redis = await startRedis(join(directory, "redis"));
  const byName = (part) =>
    Object.fromEntries(
      Object.entries(started).flatMap(([name, queue]) => (part in queue ? [[name, queue[part]]] : [])),
    );
  return {
    contestants: byName("store"),
    batches: byName("storeBatch"),
    pids: byName("pid"),
    peers: byName("version"),
    skipped,
    close: () => Promise.all(Object.values(started).map(({ connection }) => connection.close())),
  };
}

/** Starts a server that is killed when this process exits, and that does not keep this process alive. */
function startServer(program, args) {
  const server = spawn(program, args, { stdio: "ignore" });
  server.unref();
  killOnExit(server);
  return server;
}

async function startJetStream(directory) {
  mkdirSync(directory, { recursive: true });
  const config = join(directory, "server.conf");
  writeFileSync(
    config,
    `listen: 127.0.0.1:${NATS_PORT}\njetstream { store_dir: "${directory}", sync_interval: always }\n`,
  );
  const { pid } = startServer(NATS_SERVER, ["-c", config]);
  const connection = await eventually("NATS answers", () => connect({ servers: `127.0.0.1:${NATS_PORT}` }));
  const manager = await eventually("JetStream answers", () => jetstreamManager(connection));
  await manager.streams.add({ name: "sales", subjects: ["sales"], storage: "file", allow_atomic: true });
  const client = jetstream(connection, { timeout: TIMEOUT_MS });
  return {
    connection,
    pid,
    version: connection.info.version,
    store: (body) => client.publish("sales", body, { timeout: TIMEOUT_MS }),
    storeBatch: (bodies) => publishBatch(connection, bodies),
  };
}

/**
 * Stores the bodies as one of JetStream's "atomic batches", for which it syncs the disk only once. For single messages,
 * and for its other kind of batch ("fast ingest"), JetStream syncs once per message. This function does not use
 * `startBatch` of the NATS client library, because `startBatch` needlessly waits for a reply to the first message.
 */
async function publishBatch(connection, bodies) {
  const id = randomUUID();
  const headersOf = (sequence) => {
    const fields = headers();
    fields.set("Nats-Batch-Id", id);
    fields.set("Nats-Batch-Sequence", `${sequence}`);
    if (sequence === bodies.length) fields.set("Nats-Batch-Commit", "1");
    return fields;
  };
  for (const [at, body] of bodies.slice(0, -1).entries())
    connection.publish("sales", body, { headers: headersOf(at + 1) });
  const reply = await connection.request("sales", bodies.at(-1), {
    headers: headersOf(bodies.length),
    timeout: TIMEOUT_MS,
  });
  if (reply.json().count !== bodies.length) throw new Error(`JetStream has not stored the batch: ${reply.string()}`);
}

async function startRedis(directory) {
  mkdirSync(directory, { recursive: true });
  const storage = ["--dir", directory, "--appendonly", "yes", "--appendfsync", "always", "--save", ""];
  const args = ["--bind", "127.0.0.1", "--port", String(REDIS_PORT), ...storage];
  startServer("redis-server", args);
  const { createClient } = createRequire(join(installPeer("redis"), "package.json"))("redis");
  const client = createClient({ url: `redis://127.0.0.1:${REDIS_PORT}` });
  client.on("error", () => {});
  await client.connect();
  return {
    connection: client,
    version: /redis_version:(\S+)/.exec(await client.info("server"))?.[1],
    store: (body) => client.xAdd("sales", "*", { body }),
  };
}
