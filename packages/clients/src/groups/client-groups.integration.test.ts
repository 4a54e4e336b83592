/** Tests HTTP clients that work in a group, against a real node. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { Readable } from "node:stream";
import { type MeshNode, startNode } from "@meshwork/node";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { addClient, allowClient, serveClients } from "../index.js";

let dataDir: string;
let node: MeshNode;
let port: number;
let token: string;

async function start() {
  node = await startNode({ mesh: "shop", type: "desk", dataDir, keep: ["*"], sharedProcess: true });
  port = (await serveClients(node, { http: "127.0.0.1:0" }))!;
}

beforeAll(async () => {
  dataDir = mkdtempSync(join(tmpdir(), "meshwork-groups-"));
  token = addClient(dataDir, "test", { append: ["*"], read: ["*"], work: ["*"] });
  await start();
});
afterAll(async () => {
  await node.close();
  rmSync(dataDir, { recursive: true });
});

const ask = (method: string, path: string, body?: string, as = token, signal?: AbortSignal) =>
  fetch(`http://127.0.0.1:${port}/topics/${path}`, {
    method,
    headers: { authorization: `Bearer ${as}` },
    ...(body !== undefined && { body }),
    ...(signal && { signal }),
  });

interface Line {
  readonly id: string;
  readonly text: string;
  readonly attempt: number;
}

/** A program that works in a group. */
class Program {
  readonly #leaving = new AbortController();
  #lines!: AsyncIterator<string>;

  static async start(address: string, as = token) {
    const program = new Program();
    const response = await ask("GET", address, undefined, as, program.#leaving.signal);
    expect(response.status).toBe(200);
    const input = Readable.fromWeb(response.body as never).on("error", () => {});
    program.#lines = createInterface({ input })[Symbol.asyncIterator]();
    onTestFinished(() => program.leave());
    return program;
  }

  /** Resolves with the next line, or with undefined at the end of the stream. */
  async next(): Promise<Line | undefined> {
    const { value } = await this.#lines.next();
    return value === "" ? this.next() : value && JSON.parse(value);
  }

  leave() {
    this.#leaving.abort();
  }
}

const finish = async (path: string, event: unknown, as = token) => {
  const response = await ask("PUT", path, JSON.stringify(event), as);
  return response.status === 204 ? 204 : `${response.status} ${((await response.json()) as { code: string }).code}`;
};

test("a group holds back an event with a delay or a date", async () => {
  const program = await Program.start("later?group=send");
  expect((await ask("POST", "later?notBefore=10m", "bad")).status).toBe(400);
  expect(await (await ask("POST", "later?notBefore=2999-01-01T00:00Z&delay=1s", "bad")).text()).toContain(
    "delay or notBefore",
  );
  await ask("POST", "later?notBefore=2999-01-01T00:00Z", "never");
  await ask("POST", "later?delay=200ms", "soon");
  const { text, notBefore } = (await program.next()) as Line & { notBefore: number };
  expect([text, notBefore <= Date.now()]).toEqual(["soon", true]);
});

test("programs of a group share the events, each of which has one line", async () => {
  await node.append("shared", "tea", { key: "berlin", headers: { source: "till" } });
  await node.append("shared", "milk");
  const other = addClient(dataDir, "other", { work: ["shared"] });
  // Poll, because the node reloads `clients.json` at most once a second.
  await expect.poll(async () => (await ask("GET", "shared?live=0", undefined, other)).status).toBe(403);
  const programs = [await Program.start("shared?group=fraud"), await Program.start("shared?group=fraud", other)];
  const [first, second] = (await Promise.all(programs.map((program) => program.next()))) as [Line, Line];
  expect([first.text, second.text].sort()).toEqual(["milk", "tea"]);
  const tea = first.text === "tea" ? first : second;
  const whole = { topic: "shared", key: "berlin", headers: { source: "till" }, writer: node.id, n: 1, attempt: 1 };
  expect(tea).toMatchObject({ ...whole, from: node.name, bytes: 3 });
  await node.append("shared", "sugar");
  // A program gets its next event only when it has finished the previous event.
  expect(await finish("shared/groups/fraud", first)).toBe(204);
  expect(await programs[0]!.next()).toMatchObject({ text: "sugar" });
});

test("an event that fails runs again and is set aside at last, and one that comes back untried does not count", async () => {
  await node.append("failing", "tea");
  const program = await Program.start("failing?group=fraud&retries=1");
  const events = [];
  for (const answer of ["back=1", "error=no%20milk", "error="]) {
    const event = await program.next();
    events.push(event);
    expect(await finish(`failing/groups/fraud?${answer}`, event)).toBe(204);
  }
  expect(events.map((event) => event?.attempt)).toEqual([1, 1, 2]);
  expect(await finish("failing/groups/fraud?error=again", events[0])).toBe("409 MESH_E_NOT_HELD");
  const failed = node.read("failing.fraud.failed");
  expect((await failed.next()).value).toMatchObject({ headers: { "failed-error": "no message" } });
  await failed.return!();
});

test("what a program has not finished goes to others when its stream ends, and still counts if it is finished later", async () => {
  await node.append("left", "tea");
  const first = await Program.start("left?group=fraud");
  const event = await first.next();
  first.leave();
  const second = await Program.start("left?group=fraud");
  expect(await second.next()).toEqual({ ...event, attempt: 2 });
  second.leave();
  await expect.poll(() => node.stats().sizes?.httpGroupEvents ?? 0).toBe(0);
  expect(await finish("left/groups/fraud", event)).toBe(204);
  // Confirm again, as a client would after losing the response.
  expect(await finish("left/groups/fraud", event)).toBe(204);
  await node.append("left", "milk");
  expect(await (await Program.start("left?group=fraud")).next()).toMatchObject({ text: "milk" });
});

test("an event that ends each program that runs it is set aside, and the next one gets its turn", async () => {
  for (const text of ["bad", "good"]) await node.append("crashes", text);
  const failed = node.read("crashes.g.failed").next();
  let isOver = false;
  void failed.then(() => {
    isOver = true;
  });
  const done: string[] = [];
  while (!isOver || done.length === 0) {
    const program = await Program.start("crashes?group=g&retries=1");
    // The good event may be delivered before or after the bad event is dead-lettered.
    const event = await (done.length === 0 ? program.next() : Promise.race([program.next(), failed]));
    if (event !== undefined && "text" in event && event.text === "good") {
      done.push(event.text);
      expect(await finish("crashes/groups/g", event)).toBe(204);
    }
    program.leave();
  }
  expect((await failed).value.text()).toBe("bad");
  expect(done).toEqual(["good"]);
});

test("an event that is finished after a restart of the node does not run again", async () => {
  await node.append("restarted", "tea");
  const event = await (await Program.start("restarted?group=fraud")).next();
  await node.close();
  await start();
  expect(await finish("restarted/groups/fraud", event)).toBe(204);
  await node.append("restarted", "milk");
  expect(await (await Program.start("restarted?group=fraud")).next()).toMatchObject({ text: "milk" });
});

test("a program that is late gets nothing more, and its stream ends when it has finished the rest", async () => {
  for (const text of ["tea", "milk"]) await node.append("slow", text);
  const slow = await Program.start("slow?group=fraud&limit=300ms&parallel=2");
  const [tea, milk] = [await slow.next(), await slow.next()];
  expect(await finish("slow/groups/fraud", milk)).toBe(204);
  const other = await Program.start("slow?group=fraud");
  expect(await other.next()).toMatchObject({ text: "tea", attempt: 2 });
  expect(await slow.next()).toBeUndefined();
  expect(await finish("slow/groups/fraud?error=late", tea)).toBe("409 MESH_E_NOT_HELD");
  expect(await finish("slow/groups/fraud", tea)).toBe(204);
  await node.append("slow", "sugar");
  expect(await other.next()).toMatchObject({ text: "sugar" });
});

test("one client cannot take all places in groups, and gets back those of programs that end", async () => {
  // Wait until the programs of the earlier tests have left.
  await expect.poll(() => node.stats().sizes?.httpPrograms).toBe(0);
  const programs = await Promise.all(Array.from({ length: 250 }, () => Program.start("crowded?group=fraud")));
  expect((await ask("GET", "crowded?group=fraud")).status).toBe(503);
  programs[0]!.leave();
  await expect.poll(() => node.stats().sizes?.httpPrograms).toBeLessThan(250);
  await Program.start("crowded?group=fraud");
});

test("a new group can begin with the next event", async () => {
  await node.append("next", "before");
  const program = await Program.start("next?group=fraud&last=0");
  await node.append("next", "after");
  expect(await program.next()).toMatchObject({ text: "after" });
});

test("a client that may only read a topic cannot touch the work of its groups", async () => {
  const page = addClient(dataDir, "page", { read: ["guarded"] });
  // Simulate a `clients.json` of an earlier version, which has no `work` field.
  const file = join(dataDir, "clients.json");
  writeFileSync(file, readFileSync(file, "utf8").replaceAll(/"work":\s*\[\],?|,"checksum":"[^"]*"/g, ""));
  await expect.poll(async () => (await ask("GET", "guarded?live=0", undefined, page)).status).toBe(200);
  await node.append("guarded", "tea");
  const program = await Program.start("guarded?group=ship");
  const event = await program.next();
  for (const answer of ["", "?error=x", "?back=1"])
    expect(await finish(`guarded/groups/ship${answer}`, event, page)).toBe("403 MESH_E_FORBIDDEN");
  const refused = await ask("GET", "guarded?group=ship", undefined, page);
  expect([refused.status, await refused.text()]).toEqual([403, expect.stringContaining("needs --work guarded")]);
  expect(allowClient(dataDir, "page", { work: ["guarded"] })).toBe(true);
  await expect.poll(() => finish("guarded/groups/ship", event, page)).toBe(204);
});

test("the notes of groups and named readers are not among the topics that * stands for", async () => {
  const note = () => ask("POST", "mesh.groups.orders?key=reader/billing", "{}");
  expect((await note()).status).toBe(403);
  const table = await fetch(`http://127.0.0.1:${port}/tables/mesh.groups.orders/reader/billing`, {
    method: "DELETE",
    headers: { authorization: `Bearer ${token}` },
  });
  expect(table.status).toBe(403);
  // A permission for all topics (`*`) does not cover `mesh.groups.orders`, where groups store their progress. A
  // permission for that exact name does, because a user may have an ordinary topic with the same name.
  allowClient(dataDir, "test", { append: ["mesh.groups.orders"] });
  await expect.poll(async () => (await note()).status).toBe(201);
});

test.for([
  ["GET", "sales?group=", undefined, "the name of a group"],
  ["GET", "sales?group=fraud&after=x", undefined, "after is not for groups"],
  ["GET", "sales?group=fraud&last=5", undefined, "last is"],
  ["GET", "sales?group=fraud&parallel=0", undefined, "parallel is"],
  ["GET", "sales?limit=10", undefined, "limit needs"],
  ["PUT", "sales/groups/fraud", "tea", "no id"],
  ["PUT", "sales/groups/fraud?error=x&back=1", "a/b/1", "not both"],
  ["PUT", "sales/groups/fruad", "a/b/1", "no group fruad"],
] as const)("%s %s is refused with a reason", async ([method, path, body, why]) => {
  const response = await ask(method, path, body);
  expect([response.status, await response.text()]).toEqual([400, expect.stringContaining(why)]);
});

test("a program takes only its keys, sets its pauses, asks for a later attempt, and gives up", async () => {
  await node.append("payments", "tea", { key: "paris/1" });
  await node.append("payments", "cake", { key: "berlin/1" });
  const program = await Program.start("payments?group=pay&key=berlin/%23&retries=1&backoff=200ms&maxBackoff=1h");
  let line = await program.next();
  for (const [query, pauseMs] of [
    ["error=down", 200],
    ["retryAfter=150ms", 150],
  ] as const) {
    const [before, sinceMs] = [line!, performance.now()];
    expect(await finish(`payments/groups/pay?${query}`, line)).toBe(204);
    line = await program.next();
    expect(performance.now() - sinceMs).toBeGreaterThanOrEqual(pauseMs);
    expect(line).toMatchObject({ text: "cake", attempt: before.attempt + 1 });
  }
  for (const wrong of ["giveup=1", "retry_after=1s", "retryAfter=soon", "retryAfter=1s&giveUp", "giveUp&back=1"])
    expect(await finish(`payments/groups/pay?${wrong}`, line)).toBe("400 MESH_E_INVALID_INPUT");
  expect(await finish("payments/groups/pay?giveUp=bad+IBAN", line)).toBe(204);
  for await (const { headers } of node.read("payments.pay.failed")) {
    expect(headers).toMatchObject({ "failed-error": "bad IBAN", "failed-attempts": "3" });
    break;
  }
  for (const wrong of ["key=%23/1", "backoff=2s&maxBackoff=1s"])
    expect((await ask("GET", `payments?group=pay&${wrong}`)).status).toBe(400);
  expect(await (await Program.start("payments?group=pay")).next()).toMatchObject({ text: "tea", attempt: 1 });
});
