/** Tests how the HTTP connections of clients to a real node end. */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { connect, Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { Shares } from "@meshwork/base";
import { type MeshNode, startNode } from "@meshwork/node";
import { runtimeOf } from "@meshwork/node/parts";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { addClient, serveClients, serveWebSockets } from "../index.js";
import { Connections } from "./connections.js";

const dataDir = mkdtempSync(join(tmpdir(), "meshwork-clients-"));
const token = addClient(dataDir, "test", { append: ["*"], read: ["*"], work: ["*"] });
let node: MeshNode;
let port: number;

beforeAll(async () => {
  node = await startNode({ mesh: "shop", type: "desk", dataDir, keep: ["*"], sharedProcess: true });
  port = (await serveClients(node, { http: "127.0.0.1:0" }))!;
});
afterAll(async () => {
  await node.close();
  rmSync(dataDir, { recursive: true });
});

const open = () => connect({ port, host: "127.0.0.1", allowHalfOpen: true }).on("error", () => {});
const head = (line: string, ...headers: string[]) =>
  [`${line} HTTP/1.1`, "Host: 127.0.0.1", `Authorization: Bearer ${token}`, ...headers, "\r\n"].join("\r\n");

test("a refused WebSocket leaves no connection, although its client has sent further bytes", async () => {
  serveWebSockets(runtimeOf(node).host, { path: "/sockets", serve: () => {} });
  const socket = open();
  socket.write(head("GET /sockets", "Connection: upgrade", "Upgrade: websocket", "Origin: https://other.example"));
  expect(String(await once(socket, "data"))).toContain("403");
  socket.end("more");
  await expect.poll(() => node.stats().sizes.httpConnections).toBe(0);
});

test("a client that half-closes its connection gets the answers to all its requests", async () => {
  const append = `${head("POST /topics/orders", "Content-Length: 3")}tea`;
  const answers = await text(open().end(append + append + head("GET /topics/orders?live=0")));
  expect(answers.match(/(?<=HTTP.1.1 )\d+|"tea"/g)).toEqual(["201", "201", "200", '"tea"', '"tea"']);
});

test.for(["last=0", "group=checks"])(
  "a stream with %s ends with its client's side, although events flow",
  async (query) => {
    // Disable the timeout of half-closed connections, which would also end a stream that falls silent.
    const timeout = vi.spyOn(Socket.prototype, "setTimeout").mockReturnThis();
    onTestFinished(() => timeout.mockRestore());
    const socket = open();
    socket.write(head(`GET /topics/sales?${query}`));
    await once(socket, "data");
    socket.end();
    const streamsAfterAppend = () => node.append("sales", "tea").then(() => node.stats().sizes["pool.httpStreams"]);
    await expect.poll(streamsAfterAppend).toBe(0);
  },
);

test("a half-closed connection does not wait long for an answer", async () => {
  expect(await text(open().end(`${head("POST /topics/late?copies=1&timeout=5m", "Content-Length: 3")}tea`))).toBe("");
});

test("beyond 2,048 connections without a token, the oldest such connection ends", () => {
  const connections = new Connections(new Shares());
  const add = () => {
    const socket = Object.defineProperty(new Socket(), "remoteAddress", { value: "127.0.0.1" });
    connections.add(socket);
    return socket;
  };
  const known = add();
  connections.trust(connections.of(known)!, "till");
  const strangers = Array.from({ length: 2_049 }, add);
  expect([known, ...strangers].flatMap(({ destroyed }, at) => (destroyed ? [at] : []))).toEqual([1]);
});

test("connections that are reset before the node accepts them leave nothing counted", async () => {
  // An append of an earlier test may still wait for its copy.
  const memory = node.stats().sizes["pool.memory"];
  const request = head("GET /topics/quiet", `Padding: ${"x".repeat(8_000)}`);
  // The node accepts one connection in each turn of the event loop, so most of these are reset while they wait.
  const resets = Array.from({ length: 40 }, () => {
    const socket = open();
    socket.write(request + request, () => socket.resetAndDestroy());
    return once(socket, "close");
  });
  await Promise.all(resets);
  // This connection is accepted after the others.
  await text(open().end(head("GET /openapi.json")));
  await expect
    .poll(() => node.stats().sizes)
    .toMatchObject({ httpConnections: 0, "pool.httpStreams": 0, "pool.memory": memory });
});
