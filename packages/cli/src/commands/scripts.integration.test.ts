/** Tests the flags with which a script can be run again: `--position-file`, `--idempotency-key` and `--if-id`. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type MeshNode, startNode } from "@meshwork/node";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import type { Io } from "../terminal/io.js";
import { mesh } from "../testing/command.js";

const cwd = mkdtempSync(join(tmpdir(), "meshwork-scripts-"));
let node: MeshNode;
beforeAll(async () => {
  node = await startNode({
    mesh: "shop",
    type: "office",
    dataDir: join(cwd, "node"),
    keep: ["*"],
    sharedProcess: true,
  });
});
afterAll(async () => {
  await node.close({ drainMs: 0 });
  rmSync(cwd, { recursive: true });
});

const run = (line: string, io: Partial<Io> = {}) => mesh(line.split(" "), { cwd, ...io }, node);
const read = (topic: string, flags = "", io: Partial<Io> = {}) =>
  run(`read ${topic} --json --position-file ${topic}.position ${flags}`.trim(), io);
async function printed(topic: string, flags = ""): Promise<string> {
  const { out, err, exitCode } = await read(topic, flags);
  expect([exitCode, err]).toEqual([0, ""]);
  return out.replace(/.*\n/g, (line) => JSON.parse(line).text);
}

test.each([
  ["all", "", "abc"],
  ["none", "--last 0", ""],
  ["two", "--last 2", "bc"],
  ["many", "--last 9", "abc"],
  ["recent", "--since 1h", "abc"],
  ["keyed", "--last 1 --key a", "a"],
])("each event is printed once, also after a quiet day: %s %s", async (topic, flags, first) => {
  await node.appendAll(topic, [..."abc"], { labels: (event) => ({ key: `${event}` }) });
  expect([await printed(topic, flags), await printed(topic, flags)]).toEqual([first, ""]);
  await node.appendAll(topic, [..."def"], { labels: () => ({ key: "a" }) });
  expect([await printed(topic, flags), await printed(topic, flags)]).toEqual(["def", ""]);
  expect(readdirSync(cwd).filter((name) => name.startsWith(topic))).toEqual([`${topic}.position`]);
});

test.each([true, false])("events whose output has failed are printed again (a file: %s)", async (goesToFile) => {
  const topic = `failed-${goesToFile}`;
  await node.appendAll(topic, [..."abc"]);
  await read(topic, "--last 2", { goesToFile, delivered: async () => false });
  expect(await printed(topic)).toBe("bc");
});

test("a second command is refused, and an interrupted one repeats nothing", async () => {
  await node.append("live", "a");
  const [interrupt, out] = [new AbortController(), vi.fn()];
  const following = read("live", "--follow", { out, untilInterrupted: () => interrupt.signal });
  await vi.waitUntil(() => out.mock.calls.length > 0, { timeout: 20_000 });
  expect(await read("live")).toMatchObject({ exitCode: 1, out: "", err: expect.stringContaining("in use by process") });
  interrupt.abort();
  await following;
  expect(await printed("live")).toBe("");
});

test("a file that is damaged or belongs to another read is refused, and stays as it is", async () => {
  await node.append("first", "a");
  await node.append("second", "b");
  await printed("first");
  const good = readFileSync(join(cwd, "first.position"), "utf8");
  for (const [topic, flags, content, why] of [
    ["second", "", good, "belongs to a read of shop/first"],
    ["first", "--key a", good, "without --key"],
    ["first", "", good.slice(0, -9), "damaged"],
    ["first", "", good.replace("after", "aftes"), "damaged"],
  ] as const) {
    writeFileSync(join(cwd, `${topic}.position`), content);
    expect(await read(topic, flags)).toMatchObject({ out: "", err: expect.stringContaining(why) });
    expect(readFileSync(join(cwd, `${topic}.position`), "utf8")).toBe(content);
  }
  expect(await run("read first --position-file gone/file")).toMatchObject({ exitCode: 1, out: "" });
});

test("a repeated mesh append stores each line once, with its bytes", async () => {
  const append = (text: string) =>
    run("append logs --lines --charset binary --idempotency-key monday", {
      readInput: async () => Buffer.from(text, "latin1"),
    });
  for (const text of ["a\n210\xb0C\n", "a\n210\xb0C\n", "a\n210\xb0C\nb\n"])
    expect((await append(text)).exitCode).toBe(0);
  expect((await append("other\n")).err).toContain("MESH_E_OTHER_REQUEST");
  const bodies: string[] = [];
  for await (const { body } of node.read("logs", { live: false })) bodies.push(Buffer.from(body).toString("latin1"));
  expect(bodies).toEqual(["a", "210\xb0C", "b"]);
  expect((await mesh("append logs --data a --idempotency-key 1 --seed x".split(" "))).err).toContain(
    "needs a running node",
  );
});

test("mesh table changes a value only if it still has the given id", async () => {
  const { id } = JSON.parse((await run("table stock tea --set 1 --if-id none --ids --json")).out).tea;
  expect((await run("table stock tea --set 2 --if-id none")).err).toContain("MESH_E_CHANGED");
  expect((await run(`table stock tea --set 3 --if-id ${id}`)).exitCode).toBe(0);
  expect((await run(`table stock tea --delete --if-id ${id}`)).exitCode).toBe(1);
  expect((await run("table stock --json")).out).toBe('{"tea":3}\n');
});

test("mesh append refuses a delay inside a node that would ignore it", async () => {
  const earlier = new Proxy(node, {
    has: (_, name) => name !== "events" && name in node,
    get: (_, name) => Reflect.get(node, name)?.bind?.(node) ?? Reflect.get(node, name),
  });
  for (const flag of ["--delay 2h", "--not-before 2040-01-01"]) {
    const line = `append mails --data ada ${flag}`;
    expect((await mesh(line.split(" "), {}, earlier)).err).toContain("runs a version that does not know");
    expect((await run(line)).exitCode).toBe(0);
  }
});

test("an import does not set back a field that has changed while the command asked", async () => {
  writeFileSync(join(cwd, "goods.csv"), "article,price\ntea,4\n");
  const setStock = (stock: number) => run(`table goods tea --set {"price":3,"stock":${stock}}`);
  await setStock(9);
  const { err } = await run("table goods --import goods.csv", { confirm: () => setStock(8).then(() => true) });
  expect(err).toContain("run it again");
  await run("table goods --import goods.csv");
  expect((await run("table goods --export")).out).toBe("key,price,stock\ntea,4,8\n");
});

test("mesh table imports a file, shows what changes, and exports what it can import", async () => {
  const values = async () => (await run("table menu --json")).out;
  writeFileSync(join(cwd, "menu.csv"), "article;price\r\ntea;3,50\r\nmilk;1\r\n");
  await run("table menu tea --set 3");
  await run('table menu note --set "a\\n\\u202e"');
  const before = await values();
  expect((await run("table menu --import menu.csv --dry-run")).out).toMatch(/set +tea +3 +3.50\nadd +milk +- +1\n/);
  expect((await run("table menu --import menu.csv", { confirm: async () => false })).exitCode).toBe(1);
  expect((await run("table menu --import menu.csv --delete-missing")).err).toContain("--yes");
  expect(await values()).toBe(before);
  expect((await run("table menu --import menu.csv")).out).toContain("1 added, 1 changed, 0 deleted");
  for (const file of ["out.csv", "out.json", "out.csv"]) {
    await run(`table menu --export ${file}`);
    const { out } = await run(`table menu --import ${file} --delete-missing --json`);
    expect(JSON.parse(out)).toMatchObject({ unchanged: 3, changes: [] });
  }
  await run("table menu --import menu.csv --delete-missing --yes");
  expect((await run("table menu --export")).out).toBe("key,value\nmilk,1\ntea,3.50\n");
  const broken = Buffer.from("key,value\na,1\nb,n/a");
  expect((await run("table menu --import -", { readInput: async () => broken })).exitCode).toBe(2);
  expect(await values()).toBe('{"milk":1,"tea":3.50}\n');
});

test("commands that run in a node print labels, except in JSON", async () => {
  await node.append("labelled", "tea");
  await node.sites.label(node.id, "Head office");
  for (const line of ["read labelled", "topics", "topics labelled"]) {
    expect((await run(line)).out).toContain(`Head office (${node.name})`);
    expect((await run(`${line} --json`)).out).not.toContain("Head office");
  }
});
