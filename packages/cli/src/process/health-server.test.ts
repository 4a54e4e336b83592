import { once } from "node:events";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { afterEach, expect, test } from "vitest";
import { serveHealth } from "./health-server.js";
import { Readiness } from "./watch-over.js";

const servers: Awaited<ReturnType<typeof serveHealth>>[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

async function serve(obstacle: () => string | undefined) {
  const server = await serveHealth("localhost:0", obstacle);
  servers.push(server);
  const ask = async (path: string, method = "GET") => {
    const response = await fetch(`http://127.0.0.1:${server.port}${path}`, { method });
    return [response.status, await response.text()];
  };
  return { server, ask };
}

test("readyz says what the node waits for, and livez answers meanwhile", async () => {
  const readiness = new Readiness();
  const { ask } = await serve(readiness.obstacle);
  expect(await ask("/readyz")).toEqual([503, "the node is booting\n"]);
  expect(await ask("/livez")).toEqual([200, "ok\n"]);

  const neighbors: string[] = [];
  const directory = { onChange: () => () => {} };
  const node = { mesh: "m", observes: [], neighbors: () => neighbors, directory } as unknown as Parameters<
    Readiness["booted"]
  >[0];
  readiness.booted(node, true);
  expect(await ask("/readyz")).toEqual([503, "no neighbour yet: none of the seeds has answered\n"]);
  neighbors.push("n");
  expect(await ask("/readyz?verbose")).toEqual([200, "ok\n"]);
  neighbors.pop();
  expect(await ask("/readyz")).toEqual([200, "ok\n"]);
  readiness.stopping();
  expect((await ask("/readyz"))[0]).toBe(503);

  const first = new Readiness();
  first.booted(node, false);
  expect(first.obstacle()).toBeUndefined();
});

test("other paths and methods are refused", async () => {
  const { ask } = await serve(() => undefined);
  expect((await ask("/"))[0]).toBe(404);
  expect((await ask("/livez", "POST"))[0]).toBe(405);
});

test("bytes that are no request get an error and a closed connection", async () => {
  const { server, ask } = await serve(() => undefined);
  const socket = connect(server.port, "127.0.0.1");
  socket.write("nonsense\r\n\r\n");
  expect(await text(socket)).toContain("400 Bad Request");
  expect((await ask("/livez"))[0]).toBe(200);
});

test("silent connections keep no probe out, because only the newest 16 stay open", async () => {
  const { server, ask } = await serve(() => undefined);
  const silent = Array.from({ length: 20 }, () => connect(server.port, "127.0.0.1").on("error", () => {}));
  await Promise.all(silent.map((socket) => once(socket, "connect")));
  expect(await ask("/livez")).toEqual([200, "ok\n"]);
  // A connection that is still open would answer, so the server's timeout cannot make this test pass.
  const answerOn = (socket) => text(socket.end("GET /livez HTTP/1.0\r\n\r\n")).catch(() => "");
  expect(await Promise.all(silent.slice(0, 5).map(answerOn))).toEqual(Array(5).fill(""));
  for (const socket of silent) socket.destroy();
});

test("a wrong address and a port in use have their own errors", async () => {
  await expect(serveHealth("8080", () => undefined)).rejects.toMatchObject({ code: "MESH_E_BAD_OPTION" });
  const { server } = await serve(() => undefined);
  await expect(serveHealth(`127.0.0.1:${server.port}`, () => undefined)).rejects.toMatchObject({
    code: "MESH_E_PORT_TAKEN",
  });
});
