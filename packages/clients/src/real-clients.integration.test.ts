/** Tests that the HTTP API copes with the habits of real HTTP libraries, proxies and hand-written requests. */
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { get } from "node:http";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { CursorFiles, rewindConsumer } from "@meshwork/events";
import { NodeDisk, positionFromText } from "@meshwork/log";
import { startNode } from "@meshwork/node";
import { afterAll, beforeAll, expect, test } from "vitest";
import { addClient, serveClients } from "./index.js";
import { parseQuery, timeIn } from "./query.js";

const RIGHTS = { append: ["*"], read: ["*"], work: ["*"], call: [], origins: ["https://shop.example"] };
const LINES = { "content-type": "application/x-ndjson" };
const root = mkdtempSync(join(tmpdir(), "meshwork-clients-"));
const nodes = [];

async function start(name, options = {}) {
  const dataDir = join(root, name);
  const node = await startNode({ mesh: "shop", type: "desk", dataDir, sharedProcess: true, ...options });
  nodes.push(node);
  const token = addClient(dataDir, "billing", RIGHTS, { renews: true });
  const port = await serveClients(node, { http: "127.0.0.1:0" });
  const ask = (method, path, body = undefined, headers = {}) =>
    fetch(`http://127.0.0.1:${port}${path}`, {
      method,
      body,
      headers: { authorization: `Bearer ${token}`, ...headers },
    });
  const events = async (topic, query = "") => {
    const text = await (await ask("GET", `/topics/${topic}?live=0${query}`)).text();
    return text.split("\n").flatMap((line) => (line === "" ? [] : [JSON.parse(line)]));
  };
  const texts = async (topic, query = "") => (await events(topic, query)).map(({ text }) => text);
  return { node, port, token, ask, events, texts };
}

const firstChunk = async (reader) => Buffer.from((await reader.read()).value).toString();

let desk: Awaited<ReturnType<typeof start>>;
beforeAll(async () => {
  desk = await start("desk", { keep: ["*"] });
});
afterAll(async () => {
  await Promise.all(nodes.map((node) => node.close({ drainMs: 0 })));
  rmSync(root, { recursive: true });
});

test.each([
  ["jsonl", "application/jsonl", "M\u00fcller \u20ac\nb", {}],
  ["cr", "application/x-ndjson", "M\u00fcller \u20ac\r  \rb\r", {}],
  ["ansi", "application/ndjson; charset=windows-1252", Buffer.from("M\xfcller \x80\r\nb", "latin1"), {}],
  ["java", 'text/x-jsonl; charset="UTF-16"', Buffer.from("\ufeffM\u00fcller \u20ac\nb", "utf16le").swap16(), {}],
  ["gzip", "application/x-ndjson", gzipSync("M\u00fcller \u20ac\nb"), { "content-encoding": "gzip" }],
])("lines in the form %s are the same events", async (topic, type, body, headers) => {
  await desk.ask("POST", `/topics/${topic}`, body, { "content-type": type, ...headers });
  expect(await desk.texts(topic)).toEqual(["M\u00fcller \u20ac", "b"]);
});

test.each([
  ["latin1", ["door", "oven at 210\xb0C", "\xa0", "cut \xe2\x82", "\x85 door"]],
  ["mark", ["\xff\xfe junk", "door!"]],
  ["zeros", ["\0\0door", "a\0b", "\xff"]],
  ["brace", ["{", "door"]],
])("each line of a shipper keeps its bytes: %s", async (topic, lines) => {
  const send = () =>
    desk.ask("POST", `/topics/${topic}`, Buffer.from(`${lines.join("\n")}\n`, "latin1"), {
      ...LINES,
      "idempotency-key": "1",
    });
  expect([(await send()).status, (await send()).status]).toEqual([201, 201]);
  const bodies = (await desk.events(topic)).map(({ text, base64 }) =>
    base64 ? Buffer.from(base64, "base64") : Buffer.from(text),
  );
  expect(bodies.map((body) => body.toString("latin1"))).toEqual(lines);
});

test("a token works as the password of a Basic login, for which only programs are asked", async () => {
  const statusOf = async (login: string) =>
    (await desk.ask("POST", "/topics/basic", "x", { authorization: `Basic ${btoa(login)}` })).status;
  const logins = [`billing:${desk.token}`, `:${desk.token}`, `${desk.token}:`, "billing:wrong", "billing:", desk.token];
  expect(await Promise.all(logins.map(statusOf))).toEqual([201, 201, 201, 401, 401, 401]);
  const url = `http://127.0.0.1:${desk.port}/topics/basic`;
  expect((await fetch(url)).headers.get("www-authenticate")).toBe("Bearer");
  const [response] = await once(get(url, { agent: false }), "response");
  expect(response.resume().headers["www-authenticate"]).toMatch(/^Basic /);
});

test.each([
  [400, "indented JSON", '[\n  {"a": 1}\n]', LINES],
  [400, "is not utf-16", Buffer.from("a\0b"), { "content-type": "application/x-ndjson; charset=utf-16" }],
  [413, "count towards", "x\n".repeat(2_000), { ...LINES, "event-note": "x".repeat(8_000) }],
  [400, "zero byte", Buffer.concat([Buffer.from("ab\n"), Buffer.from("c\n", "utf16le")]), LINES],
  [413, '"stored":0', `a\n${"x".repeat(2 ** 20 + 1)}\nb`, LINES],
  [413, "at most", gzipSync(Buffer.alloc(50_000_000)), { "content-encoding": "gzip" }],
  [415, "br", "x", { "content-encoding": "br" }],
  [415, "klingon", "x", { "content-type": "text/plain; charset=klingon" }],
])("a body is refused with %i and %s, and nothing is stored", async (status, words, body, headers) => {
  const response = await desk.ask("POST", "/topics/refused", body, headers);
  expect([response.status, await response.text()]).toEqual([status, expect.stringContaining(words)]);
  expect(await desk.texts("refused")).toEqual([]);
});

test("a client that reads only after its upload gets its refusal, and its page may see it", async () => {
  const socket = connect(desk.port, "127.0.0.1").pause();
  const head = "POST /topics/a HTTP/1.1\r\nHost: localhost\r\nOrigin: https://shop.example\r\nContent-Length: 20000000";
  socket.write(`${head}\r\n\r\n`);
  await new Promise((resolve, reject) => socket.on("error", reject).write(Buffer.alloc(20_000_000), resolve));
  const [answer] = await once(socket.resume(), "data");
  socket.destroy();
  expect(String(answer)).toMatch(/^HTTP\/1.1 401 .*allow-origin: https:\/\/shop.example/is);
});

test("a CloudEvent keeps its attributes, a quoted name is the bare one, and a line stays one line", async () => {
  const headers = { "ce-specversion": "1.0", "ce-id": "7", "content-type": "text/plain" };
  for (const name of ["one", '"one"'])
    await desk.ask("POST", "/topics/cloud", "a\u2028b\u0085", { ...headers, "idempotency-key": name });
  expect(await desk.events("cloud")).toMatchObject([{ text: "a\u2028b\u0085", headers }]);
  expect(await (await desk.ask("GET", "/topics/cloud?live=0")).text()).not.toMatch(/[\u2028\u0085]/);
});

test.each([
  ["berlin/+", "berlin/+"],
  ["+/+/till", "+/+/till"],
  ["+4930123", "+4930123"],
  ["New+York%2F+1", "New York/ 1"],
])("the key %s in an address is %s", (given, key) => {
  expect(parseQuery(`live=0&key=${given}`).get("key")).toBe(key);
});

test("a plus that could be a space is refused", () => {
  expect(() => parseQuery("key=c++")).toThrow("%2B");
});

test("a time is understood, or refused", () => {
  const timeMs = Date.UTC(2026, 11, 24);
  const read = (text) => timeIn(parseQuery(`since=${text}`), "since", timeMs + 60_000);
  for (const text of [
    "1m",
    timeMs,
    timeMs / 1_000,
    "2026-12-24",
    "2026-12-24T01:00+01:00",
    "2026-12-24T00:00:00.0Z",
    "0h1m",
    "today+UTC",
  ])
    expect([text, read(text)]).toEqual([text, timeMs]);
  for (const text of ["1", "20261224", "01.12.2026", "12/01/2026", "2026-02-31", "2026-12-24T08:00:00"])
    expect(() => read(text), text).toThrow("it must be");
});

test("a table keeps the text of numbers, also in its file, and says if a copy is missing", async () => {
  let shop = await start("numbers", { keep: ["ids"] });
  const text = '{"id":1234567890123456789,"share":1.0,"huge":1e400,"name":"a  b"}';
  const stored = await shop.ask("PUT", "/tables/ids/a?copies=1&timeout=50ms", text.replaceAll(",", ",\n "));
  expect(stored.status).toBe(202);
  await shop.node.close();
  shop = await start("numbers", { keep: ["ids"] });
  expect(await (await shop.ask("GET", "/tables/ids/a")).text()).toBe(`${text}\n`);
  expect(await (await shop.ask("GET", "/tables/ids")).text()).toBe(`{"a":${text}}\n`);
  expect((await shop.node.table("ids")).get("a")).toEqual(JSON.parse(text));
});

test.each([
  ["PUT", "if-match", '"other", TAG', 204],
  ["PUT", "if-match", "W/TAG", 412],
  ["PUT", "if-none-match", '"other"', 204],
  ["PUT", "if-none-match", "W/TAG", 412],
  ["GET", "if-none-match", '"other", W/TAG', 304],
  ["GET", "if-match", '"other"', 412],
  ["HEAD", "if-none-match", '"other"', 200],
])("%s with %s: %s is answered with %i", async (method, name, value, status) => {
  const tag = (await desk.ask("PUT", "/tables/prices/tea", "1")).headers.get("etag");
  const body = method === "PUT" ? "2" : undefined;
  const response = await desk.ask(method, "/tables/prices/tea", body, { [name]: value.replace("TAG", tag) });
  expect(response.status).toBe(status);
});

test.each(["last=0", "last=1&key=new", "since=1ms"])("a page with %s misses nothing after a break", async (query) => {
  const topic = `page.${query.length}`;
  const open = async (headers = {}) =>
    (await desk.ask("GET", `/topics/${topic}?${query}`, undefined, { accept: "text/event-stream", ...headers })).body;
  const first = (await open()).getReader();
  const [, id] = /^id: (.+)/.exec(await firstChunk(first));
  await first.cancel();
  for (const text of ["a", "b"]) await desk.ask("POST", `/topics/${topic}?key=new`, text);
  const second = (await open({ "last-event-id": id })).getReader();
  expect(await firstChunk(second)).toMatch(/^[^}]*"text":"a"/);
  await second.cancel();
});

test("a closing node takes the confirmation of a running job, and hands out no other one", async () => {
  let shop = await start("jobs", { keep: ["jobs"] });
  await shop.ask("POST", "/topics/jobs", "a\nb", LINES);
  const stream = (await shop.ask("GET", "/topics/jobs?group=mail")).body.getReader();
  const job = await firstChunk(stream);
  const closed = shop.node.close({ drainMs: 100_000 });
  expect((await shop.ask("GET", "/topics/jobs?group=mail")).status).toBe(503);
  const page = await shop.ask("GET", "/topics/jobs", undefined, { accept: "text/event-stream" });
  expect([page.status, await page.text()]).toEqual([200, ""]);
  expect((await shop.ask("PUT", "/topics/jobs/groups/mail", job)).status).toBe(204);
  expect(await stream.read()).toMatchObject({ done: true });
  await closed;
  shop = await start("jobs", { keep: ["jobs"] });
  const next = (await shop.ask("GET", "/topics/jobs?group=mail")).body.getReader();
  expect(JSON.parse(await firstChunk(next))).toMatchObject({ text: "b", attempt: 1 });
  await next.cancel();
});

test("an export that a closing node cuts off does not look complete", async () => {
  const shop = await start("export", { keep: ["large"] });
  await shop.node.appendAll("large", Array(300).fill("x".repeat(100_000)));
  const response = await shop.ask("GET", "/topics/large?live=0");
  const closed = shop.node.close({ drainMs: 0 });
  await expect(response.text()).rejects.toThrow();
  await closed;
});

test("a reader goes on at another node, obeys a rewind, and works while its keeper is off", async () => {
  const office = await start("office", { keep: ["sales"] });
  const [one, other] = [await start("one", { seeds: [office.node.seed] }), office];
  await office.node.appendAll("sales", ["a", "b", "c"]);
  const confirm = (at, event) => at.ask("PUT", "/topics/sales/readers/billing", JSON.stringify(event));
  const [a, b] = await one.events("sales", "&reader=billing");
  await confirm(one, a);
  await expect.poll(() => other.texts("sales", "&reader=billing")).toEqual(["b", "c"]);
  await confirm(other, b);
  expect(await one.texts("sales", "&reader=billing")).toEqual(["c"]);
  expect((await office.node.read("sales", { reader: "billing", live: false }).next()).value.text()).toBe("c");
  await rewindConsumer(office.node, "reader", { mesh: "shop", topic: "sales", group: "billing", copies: 0 }, 0);
  expect(await one.texts("sales", "&reader=billing")).toEqual(["a", "b", "c"]);
  await office.node.close();
  expect((await confirm(one, b)).status).toBe(204);
  const back = await start("office", { keep: ["sales"] });
  await expect.poll(() => back.texts("sales", "&reader=billing")).toEqual(["c"]);
});

test("a forgotten reader does not get its position back while its keeper is off", async () => {
  const office = await start("archive", { keep: ["bills"] });
  const one = await start("clerk", { seeds: [office.node.seed] });
  await office.node.appendAll("bills", ["a", "b"]);
  const [, b] = await one.events("bills", "&reader=billing");
  await one.ask("PUT", "/topics/bills/readers/billing", JSON.stringify(b));
  await expect.poll(() => office.texts("bills", "&reader=billing")).toEqual([]);
  await office.ask("DELETE", "/topics/bills/readers/billing");
  expect(await one.texts("bills", "&reader=billing")).toEqual(["a", "b"]);
  await office.node.close();
  await (await one.ask("GET", "/topics/bills?reader=billing")).body.cancel();
  await start("archive", { keep: ["bills"] });
  expect(await one.texts("bills", "&reader=billing")).toEqual(["a", "b"]);
});

test("positions of an earlier version carry over, and two readers of one name stay apart", async () => {
  await desk.node.appendAll("old", ["a", "b", "c"]);
  const [a, b] = await desk.events("old", "&reader=look");
  const upgraded = async (name, { mark }) => {
    const disk = new NodeDisk(join(root, name, "readers"));
    await new CursorFiles(disk, { client: "billing", topic: "shop/old", name: "mail" }).save(positionFromText(mark));
    return start(name, { seeds: [desk.node.seed] });
  };
  await upgraded("berlin", b);
  await expect.poll(() => desk.texts("old", "&reader=mail")).toEqual(["c"]);
  expect(await (await upgraded("lima", a)).texts("old", "&reader=mail")).toEqual(["b", "c"]);
});

test("a named reader that asks for marks gets no positions, and confirms with the marks", async () => {
  await desk.node.appendAll("marked", ["a", "b"]);
  const events = await desk.events("marked", "&reader=billing&marks=1");
  expect(events.map(({ mark, position }) => [typeof mark, position])).toEqual(Array(2).fill(["string", undefined]));
  await desk.ask("PUT", "/topics/marked/readers/billing", JSON.stringify(events[1]));
  expect(await desk.texts("marked", "&reader=billing")).toEqual([]);
  expect((await desk.ask("GET", "/topics/marked?marks=1")).status).toBe(400);
});
