/** Tests that commands can use a node on the same machine without a console, seed or ticket, even in a closed mesh. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, openSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { startNode } from "meshwork";
import { afterAll, beforeAll, expect, test } from "vitest";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { MESH_BIN } from "../kit/mesh-command.mjs";
import { linesOf } from "../kit/processes.mjs";
import { eventually } from "../kit/wait.mjs";

/**
 * `mesh` commands find running nodes through a list that is stored under HOME. This test uses its own HOME, so that its
 * commands find only its own nodes.
 */
const HOME = temporaryDirectory();
const [cloud, laptop] = [temporaryDirectory(), temporaryDirectory()];
const inbox = join(cloud, "files");
const nodes: ChildProcess[] = [];

function start(cwd: string, args: readonly string[]): ChildProcess {
  const { XDG_CACHE_HOME: _, ...rest } = process.env;
  const child = spawn(process.execPath, [MESH_BIN, ...args], { cwd, env: { ...rest, HOME } });
  killOnExit(child);
  return child;
}

async function mesh(cwd: string, args: readonly string[], input = "") {
  const child = start(cwd, args);
  child.stdin!.end(input);
  const [out, err] = await Promise.all([text(child.stdout!), text(child.stderr!), once(child, "close")]);
  return { out, err, code: child.exitCode };
}

async function startMeshNode(cwd: string, ...args: string[]): Promise<string> {
  const child = start(cwd, ["node", "--json", ...args]);
  nodes.push(child);
  const lines = linesOf(child.stdout!);
  await eventually("the node starts", () => lines.length > 0);
  return JSON.parse(lines[0]!).name;
}

let gateway: string;
let portable: string;
beforeAll(async () => {
  await mesh(cloud, ["authority", "create", "home", "--closed"]);
  // Commands look for a node in ./.mesh first. The gateway's data directory is deliberately somewhere else.
  gateway = await startMeshNode(
    cloud,
    "--mesh",
    "home",
    "--type",
    "gateway",
    "--data-dir",
    "data",
    "--inbox",
    inbox,
    "--keep",
    "sales",
  );
  const { out } = await mesh(cloud, ["invite", "--type", "laptop"]);
  portable = await startMeshNode(laptop, "--ticket", out.trim());
  await eventually("both know each other", async () => (await mesh(laptop, ["members"])).out.includes(gateway));
});
afterAll(async () => {
  const running = nodes.filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null);
  const ended = running.map((node) => once(node, "exit"));
  for (const node of nodes) node.kill("SIGTERM");
  await Promise.all(ended);
});

test("members, events, describe, ping, seed and status ask the node", async () => {
  const { nodes: listed } = JSON.parse((await mesh(laptop, ["members", "--json"])).out);
  expect(listed.map(({ name }: { name: string }) => name).sort()).toEqual([gateway, portable].sort());
  expect((await mesh(laptop, ["events"])).out).toContain(`${gateway} joined`);
  expect((await mesh(laptop, ["describe", gateway])).out).toContain("alive");
  expect(await mesh(laptop, ["ping", "home.gateway", "-c", "1"])).toMatchObject({ code: 0 });
  expect((await mesh(laptop, ["seed", gateway])).out).toMatch(/^[0-9a-f]{64}@/);
  expect((await mesh(laptop, ["status"])).out).toMatch(new RegExp(`^node +${portable} `, "m"));
});

test("a command prints errors and exit codes of the node, and reads standard input", async () => {
  expect(await mesh(laptop, ["describe", "nobody"])).toMatchObject({ code: 1, out: "" });
  expect(await mesh(laptop, ["send", gateway, "ping", "--file", "-"], "from a pipe")).toMatchObject({ code: 0 });
  expect((await mesh(laptop, ["send", gateway, "ping", "--file", "-"], "from a pipe")).out).toContain("from a pipe");
});

test("the node that answers is among the keepers that it lists", async () => {
  const { out } = await mesh(cloud, ["topics", "sales", "--node", "data"]);
  expect(out).toMatch(new RegExp(`^${gateway} `, "m"));
});

test("publish and subscribe work across the closed mesh", async () => {
  const listener = start(cloud, ["subscribe", "prices", "--count", "1", "--json"]);
  const heard = text(listener.stdout!);
  await eventually("the publisher knows the subscriber", async () => {
    const { out } = await mesh(laptop, ["publish", "prices", "--data", "3", "--json"]);
    return JSON.parse(out).subscribers.includes(gateway);
  });
  expect(JSON.parse((await heard).split("\n")[0]!)).toMatchObject({ topic: "prices", from: portable, text: "3" });
});

test("Ctrl+C ends a command, and the node runs on", async () => {
  const listener = start(cloud, ["subscribe", "prices"]);
  const errors = linesOf(listener.stderr!);
  await eventually("the command listens", () => errors.join().includes("waiting for messages"));
  listener.kill("SIGINT");
  await once(listener, "exit");
  expect((await mesh(cloud, ["members"])).out).toContain(gateway);
});

test("cp stores a file whole, replaces none, and is refused without an inbox", async () => {
  writeFileSync(join(laptop, "notes.txt"), "hello");
  for (const name of ["notes.txt", "notes (2).txt"])
    expect((await mesh(laptop, ["cp", "notes.txt", `${gateway}:`])).out).toContain(`stored as ${name}`);
  expect(readdirSync(inbox).sort()).toEqual(["notes (2).txt", "notes.txt"]);
  expect(readFileSync(join(inbox, "notes.txt"), "utf8")).toBe("hello");
  writeFileSync(join(cloud, "to-laptop"), "x");
  const refused = await mesh(cloud, ["cp", "to-laptop", `${portable}:`]);
  expect(refused.code).toBe(1);
  expect(refused.err).toContain("--inbox");
});

test("of several nodes, one of the target's mesh sends the file", async () => {
  const elsewhere = temporaryDirectory();
  await startMeshNode(elsewhere, "--mesh", "garage", "--type", "door", "--data-dir", "data");
  writeFileSync(join(elsewhere, "plan.txt"), "a plan");
  expect(await mesh(elsewhere, ["cp", "plan.txt", `${gateway}:`])).toMatchObject({ code: 0 });
});

test("mesh console shows the page from inside the node, and ends alone", async () => {
  const view = start(laptop, ["console", "--port", "0", "--json"]);
  const lines = linesOf(view.stdout!);
  await eventually("the console serves", () => lines.length > 0);
  const { url, token, pid } = JSON.parse(lines[0]!);
  expect(pid).toBe(view.pid);
  const headers = { authorization: `Bearer ${token}` };
  const cluster = await (await fetch(`${url}/api/cluster`, { headers })).json();
  expect(cluster.console.name).toBe(portable);
  view.kill("SIGTERM");
  await once(view, "exit");
  await eventually("the console ends", () =>
    fetch(url).then(
      () => false,
      () => true,
    ),
  );
  expect((await mesh(laptop, ["members"])).out).toContain(portable);
});

test("the socket is only for the user, and only commands that use a mesh run in the node", async () => {
  const path = join(cloud, "data/control.sock");
  expect(statSync(path).mode & 0o777).toBe(0o600);
  expect((await mesh(cloud, ["members", "--node", "nowhere"])).err).toMatch(
    /no node runs in .*, but these do: .*home\.gateway/,
  );
});

test("a misspelt topic is told from a keeper that is away", async () => {
  expect((await mesh(laptop, ["append", "slaes", "--data", "1"])).err).toContain("keeps slaes (did you mean sales?)");
});

test("a console beside a node keeps its token out of a file that gets its output", async () => {
  const log = join(cloud, "console.log");
  const file = openSync(log, "w");
  const args = [MESH_BIN, "console", "--port", "0", "--node", "data"];
  const child = spawn(process.execPath, args, { cwd: cloud, stdio: ["ignore", file, file] });
  nodes.push(child);
  closeSync(file);
  await eventually("the console starts", () => readFileSync(log, "utf8").includes("Ctrl+C"));
  expect(readFileSync(log, "utf8")).toMatch(/^page +http:\S+\/ \(token in /m);
  child.kill("SIGINT");
  await once(child, "exit");
});

test("control: false opens no socket", async () => {
  const dataDir = temporaryDirectory();
  const node = await startNode({ mesh: "quiet", type: "node", dataDir, control: false });
  expect(existsSync(join(dataDir, "control.sock"))).toBe(false);
  await node.close();
  const open = await startNode({ mesh: "quiet", type: "node", dataDir });
  expect(existsSync(join(dataDir, "control.sock"))).toBe(true);
  await open.close();
  await eventually("the socket is gone", () => !existsSync(join(dataDir, "control.sock")));
});
