/** Tests that confirmed events survive when the processes of writers and keepers are killed repeatedly. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { pathToFileURL } from "node:url";
import { startNode, type TopicEvent } from "meshwork";
import { expect, test } from "vitest";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { linesOf } from "../kit/processes.mjs";

const LIBRARY = pathToFileURL(join(import.meta.dirname, "../../packages/meshwork/dist/index.js")).href;
const MESH_BIN = join(import.meta.dirname, "../../packages/meshwork/bin/mesh.js");
const ROUNDS = 4;

/**
 * Runs `program` in a child process, where the variable `node` is a node with this data directory. `lines` collects the
 * program's output.
 */
function run(directory: string, options: object, program: string): { child: ChildProcess; lines: string[] } {
  const source = `
    const { startNode } = await import(${JSON.stringify(LIBRARY)});
    const node = await startNode(${JSON.stringify({ mesh: "shop", dataDir: directory, ...options })});
    ${program}`;
  const child = spawn(process.execPath, ["--input-type=module", "--eval", source], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  killOnExit(child);
  return { child, lines: linesOf(child.stdout!) };
}

async function kill(child: ChildProcess): Promise<void> {
  const ended = new Promise((resolve) => child.once("exit", resolve));
  child.kill("SIGKILL");
  await ended;
}

test("commands store and print events, and list topics", async () => {
  const directory = temporaryDirectory();
  const office = run(directory, { type: "office", keep: ["sales"] }, "console.log(node.seed);");
  await expect.poll(() => office.lines.length).toBe(1);
  const mesh = (...args: string[]) => meshCommand(...args, "--mesh", "shop", "--seed", office.lines[0]!);
  const meshCommand = async (...args: string[]) => {
    const all = [MESH_BIN, ...args];
    const child = spawn(process.execPath, all, { cwd: temporaryDirectory(), stdio: ["ignore", "pipe", "pipe"] });
    killOnExit(child);
    const [output, errors, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "close")]);
    return { output, errors, code };
  };
  for (const item of ["tea", "milk", "sugar"])
    expect(await mesh("append", "sales", "--data", item)).toEqual({
      code: 0,
      output: "",
      errors: "stored in sales of shop\n",
    });
  const all = await mesh("read", "sales", "--json");
  const events = all.output
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  expect(events.map((event) => event.text)).toEqual(["tea", "milk", "sugar"]);
  expect((await mesh("read", "sales", "--last", "1")).output).toMatch(/^\d{4}-\S+Z {2}\S+ {2}sugar\n$/);
  expect((await mesh("read", "sales", "--after", events[0].position)).output.split("\n")).toHaveLength(3);
  expect((await mesh("topics")).output).toMatch(/^sales +shop\.office\.[0-9a-f]{6} +0$/m);
  const status = await mesh("topics", "sales", "--json");
  expect(JSON.parse(status.output)).toMatchObject({ writers: 1, keepers: [{ lacks: 0 }], waiting: [], forks: [] });
  expect((await mesh("topics", "sales")).output).toMatch(/^shop\.office\.[0-9a-f]{6} +[\d,]+ +0$/m);
  const checked = await mesh("topics", "check", directory);
  expect(checked).toMatchObject({ code: 0, output: expect.stringMatching(/^shop\/sales +3 +1 +0 +[\d,]+$/m) });
  const alone = await meshCommand("append", "jobs", "--data", "1", "--node", directory);
  expect(alone.errors).toContain("no keeper of the topic can be reached");
  const tillDirectory = temporaryDirectory();
  const till = run(tillDirectory, { type: "till", seeds: office.lines }, 'console.log("ready")');
  await expect.poll(() => till.lines.length).toBe(1);
  expect(await meshCommand("append", "lost", "--data", "1", "--node", tillDirectory)).toMatchObject({
    code: 0,
    errors: expect.stringContaining("none of them keeps lost"),
  });
  const silent = spawn(process.execPath, [MESH_BIN, "read", "sales", "--last", "0", "--follow", "--node", directory], {
    stdio: ["ignore", "ignore", "pipe"],
  });
  killOnExit(silent);
  const notes = linesOf(silent.stderr);
  await expect.poll(() => notes.join(), { timeout: 60_000 }).toContain("mesh topics sales");
  await kill(silent);
  const lost = await mesh("topics", "lost");
  expect(lost.output).toMatch(/^no node keeps lost\n1 node has .*\nevents of shop\.till\.\S+ that no keeper has: 1\n$/);
  expect(await mesh("read", "news")).toMatchObject({
    code: 1,
    errors: expect.stringContaining("mesh node --keep news"),
  });
  expect(await mesh("append", "Big News", "--data", "1")).toMatchObject({
    code: 1,
    errors: expect.stringContaining("MESH_E_BAD_OPERATION"),
  });
  expect(await mesh("append", "sales")).toMatchObject({ code: 2, errors: expect.stringContaining("--file") });
});

test("a pipe into mesh append is stored as it arrives, and a signal loses no line", async () => {
  const directory = temporaryDirectory();
  const program = 'console.log(node.seed); for await (const { text } of node.read("sales")) console.log(text());';
  const office = run(directory, { type: "office", keep: ["sales"] }, program);
  await expect.poll(() => office.lines.length).toBe(1);
  for (const [signal, ...flags] of [
    ["SIGINT", "--node", directory],
    ["SIGTERM", "--mesh", "shop", "--seed", office.lines[0]!],
  ] as const) {
    const args = [MESH_BIN, "append", "sales", "--lines", ...flags];
    const child = spawn(process.execPath, args, { cwd: temporaryDirectory(), stdio: ["pipe", "ignore", "pipe"] });
    killOnExit(child);
    child.stdin.write(`tea\n${signal}\nhalf a li`);
    await expect.poll(() => office.lines.slice(-2), { timeout: 60_000 }).toEqual(["tea", signal]);
    child.kill(signal);
    const [errors, [code]] = await Promise.all([text(child.stderr), once(child, "close")]);
    expect(errors).toBe("interrupted within a line, which is left out\n2 events stored in sales of shop\n");
    expect(code).toBe(1);
  }
});

test("killed writers and keepers neither lose nor double an event", async () => {
  const directory = temporaryDirectory();
  const reader = await startNode({
    mesh: "shop",
    type: "reader",
    dataDir: join(directory, "reader"),
    sharedProcess: true,
  });
  const seeds = [reader.seed];
  const keeper = (name: string) =>
    run(join(directory, name), { type: "office", seeds, keep: ["sales"] }, `console.log("ready");`);
  // The writer prints each confirmed event. In every second round, it also waits until a keeper has a copy.
  const writer = (round: number) =>
    run(
      join(directory, "till"),
      { type: "till", seeds },
      `for (let n = 0; ; n += 8) {
         const names = Array.from({ length: 8 }, (_, index) => "${round}/" + (n + index));
         await Promise.all(names.map((name) => node.append("sales", name, { copies: ${round % 2}, timeoutMs: 60_000 })));
         console.log(names.join());
       }`,
    );
  const keepers = [keeper("a"), keeper("b")];
  const confirmed = new Set<string>();
  for (let round = 0; round < ROUNDS; round++) {
    const { child, lines } = writer(round);
    await expect.poll(() => lines.length, { timeout: 60_000 }).toBeGreaterThan(20);
    const index = round % keepers.length;
    await kill(keepers[index]!.child);
    await expect.poll(() => lines.length, { timeout: 60_000 }).toBeGreaterThan(40);
    await kill(child);
    for (const name of lines.flatMap((line) => line.split(","))) confirmed.add(name);
    keepers[index] = keeper(index === 0 ? "a" : "b");
  }
  const last = writer(ROUNDS);
  await expect.poll(() => last.lines.length, { timeout: 60_000 }).toBeGreaterThan(0);

  // The reader stops after every few hundred events, and goes on from the position that it has stored.
  const texts: string[] = [];
  const missing = new Set(confirmed);
  for (let after = ""; missing.size > 0; ) {
    let stored: TopicEvent | undefined;
    for await (const event of reader.read("sales", { after })) {
      texts.push(event.text());
      missing.delete(event.text());
      stored = event;
      if (texts.length % 300 === 0 || missing.size === 0) break;
    }
    after = stored?.position ?? after;
  }
  expect(confirmed.size).toBeGreaterThan(ROUNDS * 200);
  expect(new Set(texts).size).toBe(texts.length);
  await reader.close();
});
