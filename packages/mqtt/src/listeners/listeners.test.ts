/** Tests TCP, TLS and WebSocket listeners, with a broker that echoes what it gets. */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { request as httpRequest } from "node:http";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { connect as connectTls } from "node:tls";
import { Problems } from "@meshwork/base";
import { PROCESS_CLOCK } from "@meshwork/base/system";
import { addClient, listClients, serveClients } from "@meshwork/clients";
import { type MeshNode, startNode } from "@meshwork/node";
import { runtimeOf, settingsOf } from "@meshwork/node/parts";
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { WebSocket } from "ws";
import { hubProblems } from "../hub-problems.js";
import { mqttSettings } from "../options.js";
import type { Incoming } from "./incoming.js";
import { type Listeners, openListeners } from "./listeners.js";

let dataDir: string;
let node: MeshNode;
let httpPort: number;
let listeners: Listeners;
let newest: Incoming;
let token: string;
const errors: unknown[] = [];
/** The reasons for which connections were closed before their login. They tell a limit from the login's timeout. */
let refusals: unknown[];

const echo = {
  onIncoming: (incoming: Incoming) => {
    newest = incoming;
    incoming.stream.on("data", (chunk) => incoming.stream.write(chunk));
  },
  onRefused: (_: string, fault: unknown) => void refusals.push(fault),
  problems: hubProblems(new Problems(PROCESS_CLOCK, ({ text }) => errors.push(text)), "hub"),
};

beforeAll(async () => {
  dataDir = mkdtempSync(join(tmpdir(), "meshwork-mqtt-"));
  token = addClient(dataDir, "page", { append: ["notes"], mqtt: ["home/#"], origins: ["https://home.example"] });
  addClient(dataDir, "lamp", { mqtt: ["home/lamp/#"] });
  node = await startNode({ mesh: "home", type: "hub", dataDir, sharedProcess: true });
  httpPort = (await serveClients(node, { http: "127.0.0.1:0" }))!;
  listeners = await openListeners(runtimeOf(node).host, mqttSettings(settingsOf({ mqtt: "0" }))!, echo);
  runtimeOf(node).attach(listeners);
});
beforeEach(() => {
  refusals = [];
});
afterAll(async () => {
  await node.close();
  rmSync(dataDir, { recursive: true });
});

function webSocket(headers: Record<string, string> = {}, protocols = ["mqtt"], path = "/mqtt") {
  const socket = new WebSocket(`ws://127.0.0.1:${httpPort}${path}`, protocols, { headers });
  onTestFinished(() => socket.terminate());
  return socket;
}

/** Resolves with the HTTP status with which the server refuses the WebSocket. */
async function refusalOf(socket: WebSocket): Promise<number | undefined> {
  socket.on("error", () => {});
  const [, response] = await once(socket, "unexpected-response");
  return response.statusCode;
}

test("a program on this machine is local", async () => {
  const socket = connect(listeners.port, "127.0.0.1");
  socket.write("hello");
  expect(String((await once(socket, "data"))[0])).toBe("hello");
  expect(newest).toMatchObject({ address: "127.0.0.1", isLocal: true });
  expect(listeners.sizes()).toEqual({ mqttConnections: 1 });
  socket.end();
  await expect.poll(() => listeners.sizes()).toEqual({ mqttConnections: 0 });
});

test("packets travel in binary frames, also large ones", async () => {
  const socket = webSocket({}, ["chat", "mqtt"]);
  await once(socket, "open");
  expect(socket.protocol).toBe("mqtt");
  newest.trust("");
  expect(newest).toMatchObject({ isLocal: false });
  expect(newest.client).toBeUndefined();
  const sent = Buffer.alloc(1_500_000, "mesh");
  socket.send(sent);
  const [answer, isBinary] = await once(socket, "message");
  expect([isBinary, sent.equals(answer)]).toEqual([true, true]);
  newest.stream.end("bye");
  expect(String((await once(socket, "message"))[0])).toBe("bye");
  await Promise.all([once(socket, "close"), once(newest.stream, "close")]);
});

test("a frame of text ends the connection, and its bytes are no packets", async () => {
  const socket = webSocket();
  await once(socket, "open");
  let bytes = 0;
  newest.stream.on("data", (chunk) => {
    bytes += chunk.length;
  });
  socket.send("text");
  socket.send(Buffer.from("binary"));
  await Promise.race([once(socket, "close"), once(socket, "message")]);
  expect([bytes, refusals]).toEqual([0, []]);
});

test("a page needs a client that allows its origin", async () => {
  expect(await refusalOf(webSocket({ origin: "https://other.example" }))).toBe(403);
  await once(webSocket({ origin: "https://home.example" }), "open");
  const allowed = listClients(dataDir).filter((client) => newest.isOpenTo(client));
  expect(allowed.map(({ name }) => name)).toEqual(["page"]);
  await once(webSocket(), "open");
  expect(listClients(dataDir).every((client) => newest.isOpenTo(client))).toBe(true);
});

test("a program can show its token at once", async () => {
  await once(webSocket({ authorization: `Bearer ${token}` }), "open");
  expect(newest.client?.name).toBe("page");
  expect(await refusalOf(webSocket({ authorization: "Bearer mesh_wrong" }))).toBe(401);
});

test("other names of the server, other protocols and other paths are refused", async () => {
  expect(await refusalOf(webSocket({ host: "evil.example" }))).toBe(403);
  expect(await refusalOf(webSocket({}, ["chat"]))).toBe(400);
  expect(await refusalOf(webSocket({}, []))).toBe(400);
  expect(await refusalOf(webSocket({ authorization: `Bearer ${token}` }, ["mqtt"], "/other"))).toBe(404);
});

test("a request that offers HTTP/2, as Java's do, is answered as before", async () => {
  const headers = {
    authorization: `Bearer ${token}`,
    connection: "Upgrade, HTTP2-Settings",
    upgrade: "h2c",
    "http2-settings": "AAMAAABkAAQAAP__",
  };
  const request = httpRequest({ port: httpPort, method: "POST", path: "/topics/notes", headers, agent: false });
  request.end("x".repeat(100_000));
  const [response] = await once(request, "response");
  expect([response.statusCode, await text(response)]).toEqual([201, expect.stringContaining('"id"')]);
});

test("a stranger may send little before it has logged in", async () => {
  // Both clients close their side after sending, so that the test does not wait for the login's timeout.
  const socket = connect(listeners.port, "127.0.0.1");
  socket.on("error", () => {});
  socket.resume().end(Buffer.alloc(200_000));
  // Do not use `events.once` here, because it would reject if the hub resets the connection.
  await new Promise((resolve) => socket.once("close", resolve));
  expect(refusals.splice(0)).toEqual(["it has sent too much before its login"]);
  // A client may send only a limited number of bytes before it logs in. This limit must also stop a WebSocket message
  // that never ends, although the WebSocket layer buffers such a message and never passes it to the MQTT code.
  const webPage = webSocket();
  webPage.on("error", () => {});
  await once(webPage, "open");
  webPage.send(Buffer.alloc(200_000), { fin: false });
  webPage.close();
  await new Promise((resolve) => webPage.once("close", resolve));
  expect(refusals).toEqual(["it has sent too much before its login"]);
});

test("a renewed certificate is used without a restart", async () => {
  const files = { mqttCertificate: join(dataDir, "chain.pem"), mqttKey: join(dataDir, "key.pem") };
  const renew = (name: string) => {
    const out = ["-keyout", files.mqttKey, "-out", files.mqttCertificate, "-days", "30", "-subj", `/CN=${name}`];
    execFileSync("openssl", ["req", "-x509", "-newkey", "rsa:2048", "-nodes", ...out], { stdio: "ignore" });
  };
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  renew("first");
  const settings = mqttSettings(settingsOf({ mqtt: "127.0.0.1:0", ...files }))!;
  const other = await startNode({ mesh: "home", type: "hub", dataDir: join(dataDir, "other"), sharedProcess: true });
  onTestFinished(() => other.close());
  const secured = await openListeners(runtimeOf(other).host, settings, echo);
  runtimeOf(other).attach(secured);
  const nameOf = async () => {
    const socket = connectTls({ port: secured.port, host: "127.0.0.1", rejectUnauthorized: false });
    socket.write("hello");
    expect(String((await once(socket, "data"))[0])).toBe("hello");
    newest.trust("");
    const { subject } = socket.getPeerCertificate();
    socket.destroy();
    return subject.CN;
  };
  expect(await nameOf()).toBe("first");
  renew("second");
  vi.advanceTimersByTime(60_000);
  expect(await nameOf()).toBe("second");
  await expect.poll(() => secured.sizes()).toEqual({ mqttConnections: 0 });
  expect(errors).toEqual([]);
});

test("open connections end with the node", async () => {
  const socket = connect(listeners.port, "127.0.0.1").resume();
  const page = webSocket();
  await Promise.all([once(socket, "connect"), once(page, "open")]);
  const ended = Promise.all([once(socket, "close"), once(page, "close")]);
  await node.close();
  await ended;
  expect(refusals).toEqual([]);
});
