/** Tests that the routes of a real node keep each HTTP client within its share of the pools. */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { request as httpRequest } from "node:http";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { PoolName } from "@meshwork/base";
import { type MeshNode, startNode } from "@meshwork/node";
import { runtimeOf } from "@meshwork/node/parts";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { addClient, serveClients } from "./index.js";

const ALL = { append: ["*"], read: ["*"], work: ["*"], call: ["*"] };
const KEPT = ["kept.a", "kept.b", "kept.c"];
/** Each row has a pool, a method, and two paths. A request for either path takes one slot of the pool. */
const REFUSING = [
  ["httpConnections", "GET", "/topics/kept.a", "/openapi.json"],
  ["httpStreams", "GET", "/topics/kept.a", "/topics/kept.b"],
  ["keeperStreams", "GET", "/topics/far.a", "/topics/far.b"],
  ["httpCalls", "POST", "/call/desk/price", "/call/desk/stock"],
  ["httpReaders", "GET", "/topics/kept.a?last=0&reader=a", "/topics/kept.a?last=0&reader=b"],
  ["httpGroups", "GET", "/topics/kept.a?group=a", "/topics/kept.a?group=b"],
] as const;

const dataDir = mkdtempSync(join(tmpdir(), "meshwork-limits-"));
// Each row has its own client, because readers and groups keep their slots after a test.
const names = ["till", "other", ...REFUSING.map(([pool]) => pool.toLowerCase())];
const tokens = Object.fromEntries(names.map((name) => [name, addClient(dataDir, name, ALL)]));
let node: MeshNode;
let port: number;

beforeAll(async () => {
  node = await startNode({ mesh: "shop", type: "desk", dataDir, keep: KEPT, sharedProcess: true });
  port = (await serveClients(node, { http: "127.0.0.1:0" }))!;
});
afterAll(async () => {
  await node.close();
  rmSync(dataDir, { recursive: true });
});

function limit(pool: PoolName, perUser: number): void {
  const { shares } = runtimeOf(node).events;
  const { limits } = shares.pool(pool);
  shares.configure(pool, { perUser });
  onTestFinished(() => {
    shares.pool(pool).limits = limits;
  });
}

/**
 * Begins a request on a new connection, and leaves the request open. Resolves with "accepted", or with the status and
 * body of a refusal. A POST never sends its body, and counts as accepted when the node asks for the body.
 */
async function begin(client: string, method: string, path: string): Promise<string> {
  const headers = { authorization: `Bearer ${tokens[client]}`, ...(method === "POST" && { expect: "100-continue" }) };
  const request = httpRequest({ host: "127.0.0.1", port, method, path, headers, agent: false }).on("error", () => {});
  onTestFinished(() => void request.destroy());
  request.flushHeaders();
  const [response] = await Promise.race([once(request, "response"), once(request, "continue")]);
  return response === undefined || response.statusCode === 200
    ? "accepted"
    : `${response.statusCode} ${await text(response)}`;
}

test.for(REFUSING)("a client that has its share of %s is refused, and others are served", async (row) => {
  const [pool, method, first, second] = row;
  const client = pool.toLowerCase();
  limit(pool, 1);
  expect(await begin(client, method, first)).toBe("accepted");
  expect(await begin(client, method, second)).toMatch(new RegExp(`^503 .*its share of the pool ${pool},`));
  expect(await begin("other", method, second)).toBe("accepted");
});

test("a connection ends if more of its requests wait than the client's share allows", async () => {
  limit("httpWaiting", 2);
  const head = `POST /topics/kept.c HTTP/1.1\r\nHost: 127.0.0.1\r\nAuthorization: Bearer ${tokens.till}\r\n`;
  const append = (header = "") => `${head}${header}Content-Length: 3\r\n\r\ntea`;
  const answersWith = async (waiting: number) => {
    const socket = connect(port, "127.0.0.1");
    socket.write(append().repeat(waiting) + append("Connection: close\r\n"));
    return (await text(socket).catch(() => "")).match(/HTTP.1.1 201/g)?.length ?? 0;
  };
  expect([await answersWith(2), await answersWith(3)]).toEqual([3, 0]);
});

test("a client that opens more tables than its share allows loses its oldest table", async () => {
  limit("httpTables", 2);
  for (const name of ["a", "b", "c"]) expect(await begin("till", "GET", `/tables/kept.${name}`)).toBe("accepted");
  expect(node.stats().sizes.httpTables).toBe(2);
});
