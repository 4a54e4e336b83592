/** Sends webhooks from a real node to a real HTTP server, which verifies them with the specification's library. */
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { Problems } from "@meshwork/base";
import type { SinkReport, TargetOptions } from "@meshwork/events/sink";
import { type MeshNode, startNode } from "@meshwork/node";
import { runtimeOf } from "@meshwork/node/parts";
import { Webhook } from "standardwebhooks";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { NodeSinks } from "./node-sinks.js";
import { planSink } from "./targets.js";

const cwd = mkdtempSync(join(tmpdir(), "meshwork-webhook-"));
const [OLD, NEW] = ["old", "new"].map((word) => `whsec_${btoa(word.repeat(10))}`) as [string, string];
let node: MeshNode;

beforeAll(async () => {
  node = await startNode({ mesh: "shop", type: "office", keep: ["*"], bind: "127.0.0.1:0", dataDir: join(cwd, "n") });
});
afterAll(async () => {
  await node.close();
  rmSync(cwd, { recursive: true });
});

const plan = (topic: string, address: string, options: TargetOptions = {}) =>
  planSink("mesh sink", { topic, address, cwd, env: {}, nameOf: (name) => name, ...options });

/** The receiver resets its first `resets` connections, as a proxy does whose server is down. */
async function startHook(
  topic: string,
  options: TargetOptions,
  answer: (to: ServerResponse, count: number) => void,
  resets = 0,
  statusOfOptions = 405,
) {
  const requests: { url: string | undefined; headers: Record<string, string>; body: Buffer }[] = [];
  const server = createServer(async (request, response) => {
    if (request.method !== "POST") return void response.writeHead(statusOfOptions).end();
    const [{ url }, headers] = [request, request.headers as Record<string, string>];
    answer(response, requests.push({ url, headers, body: await buffer(request) }));
  });
  server.on("connection", (socket) => resets-- > 0 && socket.resetAndDestroy());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const sink = await plan(topic, `http://127.0.0.1:${(server.address() as AddressInfo).port}/t0ken#erp`, options);
  const [{ events }, stopped, reports] = [runtimeOf(node), new AbortController(), [] as SinkReport[]];
  const how = { clock: events.clock, random: Math.random, signal: stopped.signal };
  const running = NodeSinks.of(events).run({
    ...sink,
    ...how,
    problems: new Problems(events.clock, () => {}),
    report: (report) => reports.push(report),
  });
  onTestFinished(async () => {
    stopped.abort();
    await running;
    await once(server.close(), "close");
  });
  await expect.poll(() => reports.map(({ kind }) => kind)).toContain("caught-up");
  return { requests, said: sink.target.label + reports.map((each) => ("error" in each ? each.error : "")).join() };
}

test("a binary event is signed, follows no redirect, and gets a replaced login and secret", async () => {
  const body = Buffer.from([8, 0x96, 0xff, 1]);
  const labels = { key: "zürich/ 100%", headers: { Till: "é\r\n", till: "" } };
  await node.append("single", body, labels);
  writeFileSync(join(cwd, "hook.key"), `\ufeff${OLD}\r\n`);
  writeFileSync(join(cwd, "token"), "expired\n");
  const { requests, said } = await startHook("single", { secretFile: "hook.key", passwordFile: "token" }, (to, n) => {
    writeFileSync(join(cwd, "hook.key"), `${OLD}\n${NEW}\n`);
    writeFileSync(join(cwd, "token"), "fresh\n");
    // The answer that accepts the event never ends.
    if (n === 1) to.writeHead(307, { location: "/login" }).end();
    else to.writeHead(200).write("thanks");
  });
  expect(requests).toMatchObject(
    ["expired", "fresh"].map((token) => ({ url: "/t0ken", body, headers: { authorization: `Bearer ${token}` } })),
  );
  const { headers } = requests[1]!;
  for (const secret of [OLD, NEW]) new Webhook(secret).verify(body, headers, { jsonParse: false });
  expect({ key: decodeURIComponent(headers["mesh-key"]!), headers: JSON.parse(headers["mesh-headers"]!) }).toEqual(
    labels,
  );
  expect(headers["idempotency-key"]).toBe(headers["mesh-id"]);
  expect(said).toMatch(/webhook-erp.*307/);
  expect(said).not.toContain("t0ken");
});

test("--batch sends signed JSON Lines", async () => {
  await node.appendAll("batch", [{ item: "tea" }, Buffer.from([0xff])]);
  writeFileSync(join(cwd, "batch.key"), NEW);
  const { requests } = await startHook("batch", { secretFile: "batch.key", batch: true }, (to) => to.end());
  const [{ body, headers }] = requests as [(typeof requests)[number]];
  new Webhook(NEW).verify(body, headers, { jsonParse: false });
  const lines = `${body}`.split("\n").map((line) => line && JSON.parse(line));
  expect(lines).toMatchObject([{ text: '{"item":"tea"}' }, { base64: "/w==" }, ""]);
});

test("headers that the receiver cannot take make one dead letter", async () => {
  const headers = Object.fromEntries(Array.from({ length: 60 }, (_, at) => [`h${at}`, "x".repeat(8_000)]));
  await node.append("large", "first", { headers });
  await node.append("large", "second");
  const { requests } = await startHook("large", {}, (to) => to.end());
  expect(requests.map(({ body }) => `${body}`)).toEqual(["second"]);
  const letters = [];
  for await (const { text } of node.read("large.webhook-erp.failed", { live: false })) letters.push(text());
  expect(letters).toEqual(["first"]);
});

test("an event with large headers waits through an outage that resets connections", async () => {
  await node.append("reset", "first", { headers: { trace: "x".repeat(8_192) } });
  const { requests } = await startHook("reset", {}, (to) => to.end(), 2);
  expect(requests.map(({ body }) => `${body}`)).toEqual(["first"]);
});

test("an event with large headers waits while a proxy says that its server is down", async () => {
  await node.append("proxy", "first", { headers: { trace: "x".repeat(8_192) } });
  const { requests, said } = await startHook("proxy", {}, (to) => to.end(), 1, 502);
  expect(requests.map(({ body }) => `${body}`)).toEqual(["first"]);
  expect(said).toContain("answered 502");
});

test("an idle sink connects without a request, and reports a receiver that fails the TLS handshake", async () => {
  let requests = 0;
  const server = createServer(() => requests++);
  await once(server.listen(0, "127.0.0.1"), "listening");
  const [{ events }, stopped, reports] = [runtimeOf(node), new AbortController(), [] as SinkReport[]];
  const how = { clock: events.clock, random: Math.random, signal: stopped.signal };
  const run = async (scheme: string) => {
    const sink = await plan(`idle-${scheme}`, `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}/`);
    await NodeSinks.of(events).run({
      ...sink,
      ...how,
      problems: new Problems(events.clock, () => {}),
      report: (report) => reports.push(report),
    });
  };
  const failures = () => reports.flatMap((each) => (each.kind === "failed" ? String(each.error) : []));
  const running = [run("http")];
  onTestFinished(async () => {
    stopped.abort();
    await Promise.all([...running, once(server.close(), "close")]);
  });
  await once((await once(server, "connection"))[0], "close");
  expect(failures()).toEqual([]);
  running.push(run("https"));
  await expect.poll(() => failures()[0]).toMatch(/cannot be reached.*SSL/);
  expect(requests).toBe(0);
});

test.each([
  ["https://", {}, "must have the form"],
  ["https://me:s3cret%@erp/", {}, "must have the form"],
  ["https://me:1#s3cret@erp/", {}, "the name after #"],
  ["https://me:s3cret@erp/", { passwordFile: "wrong.key" }, "remove one of them"],
  ["https://erp/s3cret", { secretFile: "wrong.key" }, "whsec_"],
  ["https://erp/s3cret", { table: "sales" }, "does not apply to a webhook"],
])("%s with %o is refused without showing a secret", async (address, options, why) => {
  writeFileSync(join(cwd, "wrong.key"), "my s3cret!");
  await expect(plan("sales", address, options)).rejects.toThrow(why);
  await expect(plan("sales", address, options)).rejects.not.toThrow("s3cret");
});
