/** Tests sinks whose processes are killed, and sinks whose database connections stop responding. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { type MeshNode, startNode } from "meshwork";
import { afterAll, beforeAll, expect, test } from "vitest";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { startPostgres } from "../kit/postgres.mjs";
import { eventually, sleep } from "../kit/wait.mjs";
import { startMesh } from "./programs.js";

const KILLS = 100;
const EVENTS_PER_KILL = 2_000;
let db: Awaited<ReturnType<typeof startPostgres>>;
let office: MeshNode;

beforeAll(async () => {
  db = await startPostgres();
  office = await startNode({
    mesh: "shop",
    type: "office",
    keep: ["*"],
    bind: "127.0.0.1:0",
    dataDir: temporaryDirectory(),
  });
});
afterAll(async () => {
  await office?.close();
  await db?.stop();
});

const startSink = (topic: string, url = db.url, cwd = temporaryDirectory()) =>
  startMesh(["node", "--mesh", "shop", "--type", "sink", "--seed", office.seed, "--bind", "127.0.0.1:0"], cwd, {
    ...{ MESH_SINK: topic, MESH_SINK_URL: url, MESH_SINK_PASSWORD_FILE: db.passwordFile },
  });

const countsOf = async (table: string) =>
  (await db.sql(`SELECT count(*)::int AS rows, count(DISTINCT body)::int AS bodies FROM ${table}`))[0];

test(`two sinks store each event once through ${KILLS} kills and some crashes of the database`, async () => {
  const directories = [temporaryDirectory(), temporaryDirectory()];
  const sinks = directories.map((cwd) => startSink("sales", db.url, cwd));
  await sinks[0]!.says("caught up");
  // Drop the primary key, because it would hide duplicates.
  await db.sql("ALTER TABLE sales DROP CONSTRAINT sales_pkey");
  let appended = 0;
  for (let kill = 1; kill <= KILLS; kill++) {
    const at = kill % 2;
    await eventually("the sink reads the topic", () => /stored|caught up|spare/.test(sinks[at]!.output()));
    await office.appendAll(
      "sales",
      Array.from({ length: EVENTS_PER_KILL }, () => ({ sale: appended++ })),
    );
    // Vary the delay, so that the sink is killed before, during or after the database transaction that stores these
    // events.
    await sleep((kill * 37) % 200);
    await Promise.all([sinks[at]!.stop("SIGKILL"), kill % 25 === 0 && db.stop().then(db.start)]);
    sinks[at] = startSink("sales", db.url, directories[at]);
  }
  expect((await countsOf("sales")).rows, "the sinks worked between the kills").toBeGreaterThan(appended / 2);
  await eventually("all events are stored", async () => (await countsOf("sales")).bodies === appended);
  await Promise.all(sinks.map((sink) => sink.stop()));
  expect(await countsOf("sales")).toEqual({ rows: appended, bodies: appended });
});

test("a connection that falls silent before its COMMIT blocks neither the sink nor the position", async () => {
  const sockets: Socket[] = [];
  let state: "waiting" | "inserting" | "done" = "waiting";
  const proxy = createServer((client) => {
    const server = connect(db.port, "127.0.0.1");
    for (const socket of [client, server]) sockets.push(socket.on("error", () => {}));
    server.pipe(client);
    client.on("data", (chunk) => {
      if (state === "waiting" && chunk.includes("unnest")) state = "inserting";
      if (state !== "inserting" || !chunk.includes("COMMIT\0")) return void server.write(chunk);
      state = "done";
      server.unpipe(client);
      client.pause();
    });
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  await office.appendAll("visits", [1, 2, 3]);
  const sink = startSink(
    "visits",
    `postgres://mesh@127.0.0.1:${(proxy.address() as AddressInfo).port}/shop?sslmode=disable`,
  );
  await sink.says("has not answered for 30 s");
  await sink.says("caught up with 3 events");
  expect(await countsOf("visits")).toEqual({ rows: 3, bodies: 3 });
  await sink.stop();
  for (const socket of sockets) socket.destroy();
  proxy.close();
});

test("the console shows the lag of a stuck sink, and alerts after five minutes", async () => {
  const [cwd, token] = [temporaryDirectory(), "t".repeat(32)];
  const page = startMesh(["console", "--mesh", "shop", "--seed", office.seed, "--port", "0"], cwd, {
    ...{ MESH_CONSOLE_TOKEN: token, MESH_BIND_ADDR: "127.0.0.1:0" },
  });
  const sink = startSink("orders");
  await Promise.all([sink.says("caught up"), page.says("http://")]);
  const [url] = /http:\/\/[\w.]+:\d+/.exec(page.output())!;
  const shows = (path: string, pattern: RegExp) =>
    eventually(`${path} has ${pattern}`, async () => {
      await sleep(2_000);
      return pattern.test(
        await (await fetch(`${url}${path}`, { headers: { authorization: `Bearer ${token}` } })).text(),
      );
    });
  await db.stop();
  await office.appendAll("orders", [1, 2, 3]);
  await shows("/api/topics", /"sink [^"]*orders","node":[^}]*\}[^}]*"behind":3\b/);
  await shows("/api/alerts", /has not taken 3 events of orders/);
  await db.start();
  await shows("/api/topics", /"sink [^"]*orders","node":[^}]*\}[^}]*"behind":0/);
  await Promise.all([sink.stop(), page.stop()]);
});
