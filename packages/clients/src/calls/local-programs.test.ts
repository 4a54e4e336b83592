/** Tests `--serve`, with which a node forwards calls from other nodes to a local HTTP server. */
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { type IncomingRequest, type MeshNode, startNode } from "@meshwork/node";
import { runtimeOf } from "@meshwork/node/parts";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { serveClients } from "../index.js";
import { LocalPrograms } from "./local-programs.js";

let shop: MeshNode;
let caller: MeshNode;
let answer: (request: IncomingMessage, response: ServerResponse) => void;
const program = createServer((request, response) => answer(request, response));

beforeAll(async () => {
  await once(program.listen(0, "127.0.0.1"), "listening");
  const { port } = program.address() as AddressInfo;
  const unused = createServer();
  await once(unused.listen(0, "127.0.0.1"), "listening");
  const free = (unused.address() as AddressInfo).port;
  await once(unused.close(), "close");
  shop = await startNode({ mesh: "shop", type: "desk", sharedProcess: true });
  await serveClients(shop, { serve: { price: `http://127.0.0.1:${port}/price`, gone: `http://127.0.0.1:${free}` } });
  caller = await startNode({ mesh: "shop", type: "till", seeds: [shop.seed], sharedProcess: true });
  await vi.waitUntil(() => caller.directory.entries().some(({ id }) => id === shop.id), { timeout: 30_000 });
});
afterAll(async () => {
  await Promise.all([shop.close(), caller.close()]);
  program.close();
});

const ask = (operation = "price", timeoutMs = 10_000) => caller.request(shop.id, operation, "tea", { timeoutMs });

test("a program answers calls, and learns who asks, for how long, and in which trace", async () => {
  let seen: IncomingMessage | undefined;
  let body = "";
  answer = async (request, response) => {
    seen = request;
    for await (const chunk of request) body += chunk;
    response.end('{"price":3.2}');
  };
  expect((await ask()).json()).toEqual({ price: 3.2 });
  expect([seen?.method, seen?.url, body]).toEqual(["POST", "/price", "tea"]);
  expect(seen?.headers).toMatchObject({
    "mesh-from": caller.name,
    "mesh-from-id": caller.id,
    "mesh-operation": "price",
    traceparent: expect.stringMatching(/^00-[0-9a-f]{32}-/),
  });
  expect(Number(seen?.headers["mesh-timeout-ms"])).toBeGreaterThan(5_000);
});

test.for([
  [503, "MESH_E_OVERLOADED"],
  [429, "MESH_E_OVERLOADED"],
  [404, "MESH_E_REFUSED"],
  [302, "MESH_E_HANDLER_FAILED"],
  [500, "MESH_E_HANDLER_FAILED"],
] as const)("if the program answers %d, its caller gets %s and the text", async ([status, code]) => {
  answer = (_, response) => response.writeHead(status, { location: "/elsewhere" }).end("no tea today");
  await expect(ask()).rejects.toMatchObject({ code, message: expect.stringContaining("no tea today") });
});

test("a program that does not run counts as overloaded, so that callers choose another node", async () => {
  await expect(ask("gone")).rejects.toMatchObject({ code: "MESH_E_OVERLOADED" });
});

test("a program that takes too long hears that nobody waits any more", async () => {
  const left = new Promise((resolve) => {
    answer = (request) => request.socket.once("close", resolve);
  });
  await expect(ask("price", 200)).rejects.toMatchObject({ code: "MESH_E_TIMEOUT" });
  await left;
});

test("a program that breaks off its answer has failed", async () => {
  answer = (_, response) => {
    response.writeHead(200, { "content-length": "100" }).write("half");
    setImmediate(() => response.destroy());
  };
  await expect(ask()).rejects.toMatchObject({ code: "MESH_E_HANDLER_FAILED" });
});

test.for([
  ["a member of an open mesh", {}, {}],
  ["a member with a pass", { type: "till" }, { "mesh-from-type": "till" }],
  ["a guest", { guest: { mesh: "lima", type: "till" } }, { "mesh-from-guest": "lima" }],
] as const)("a program can tell %s, and only members learn its errors", async ([, proven, expected]) => {
  const handle = vi.fn((_operation: string, _handler: (request: unknown) => unknown) => () => {});
  const url = new URL(`http://127.0.0.1:${(program.address() as AddressInfo).port}`);
  const programs = new LocalPrograms({ handle } as never, new Map([["price", url]]), runtimeOf(shop).events.shares);
  onTestFinished(() => programs.close());
  const from: IncomingRequest["from"] = { id: caller.id, name: caller.name, mesh: "shop", ...proven };
  const request = { operation: "price", from, body: Buffer.from("tea"), remainingMs: () => 5_000 };
  for (const status of [404, 503]) {
    let seen: [string, unknown][] = [];
    answer = ({ headers }, response) => {
      seen = Object.entries(headers).filter(([name]) => /^mesh-from-(type|guest)/.test(name));
      response.writeHead(status).end("no file /srv/prices");
    };
    const asked = handle.mock.calls[0]![1]({ ...request, signal: new AbortController().signal }) as Promise<never>;
    const { message } = await asked.catch((error: Error) => error);
    expect(Object.fromEntries(seen)).toEqual(expected);
    expect(message.includes("/srv/prices")).toBe(from.guest === undefined);
  }
});
