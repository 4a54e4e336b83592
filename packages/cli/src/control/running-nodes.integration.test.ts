/** Tests which running node answers a command, and which message the command prints if a node cannot answer. */
import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ownMark } from "@meshwork/telemetry/process";
import { expect, onTestFinished, test, vi } from "vitest";
import { nodesNear } from "../authority/local-nodes.js";
import { fakeConsole, mesh } from "../testing/command.js";
import { listenForCommands } from "./lasting-socket.js";
import { write } from "./messages.js";
import { addressOf, socketOf } from "./socket.js";

function temporaryDirectory(): string {
  const path = mkdtempSync(join(tmpdir(), "meshwork-control-"));
  onTestFinished(() => rmSync(path, { recursive: true, force: true }));
  vi.stubEnv("XDG_CACHE_HOME", join(path, "cache"));
  onTestFinished(() => void vi.unstubAllEnvs());
  return path;
}

/** Simulates a node that answers every command with the output `ran by NAME`. */
const answering = (name: string, dataDir: string, links?: readonly string[]) => (socket: Socket) => {
  socket.on("error", () => {});
  write(socket, { name, mesh: name.split(".")[0]!, observes: [], dataDir, version: "1", ...(links && { links }) });
  socket.once("data", () => {
    write(socket, { kind: "out", text: `ran by ${name}` });
    write(socket, { kind: "exit", code: 0 });
  });
};

async function play(dataDir: string, onConnection: (socket: Socket) => void, checkMs?: number): Promise<void> {
  mkdirSync(dataDir, { recursive: true });
  const sockets = new Set<Socket>();
  const server = await listenForCommands(
    dataDir,
    (socket) => {
      sockets.add(socket);
      onConnection(socket);
    },
    checkMs,
  );
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
}

/** Simulates a suspended node: the kernel accepts its connections, but nothing answers. */
const silent = () => {};

test("a stopped node does not keep others from answering, and is named", async () => {
  const cwd = temporaryDirectory();
  await play(join(cwd, ".mesh/frozen"), silent);
  await play(join(cwd, ".mesh/other"), answering("shop.other.aaaaaa", "other"));
  const { exitCode, out, err } = await mesh(["members"], { cwd });
  expect({ exitCode, out }).toEqual({ exitCode: 0, out: "ran by shop.other.aaaaaa" });
  expect(err).toContain(join(cwd, ".mesh/frozen"));
});

test("a node with a link answers for topics of the linked mesh if no member runs here", async () => {
  const cwd = temporaryDirectory();
  await play(join(cwd, ".mesh/office"), answering("shop.office.aaaaaa", "office", ["lima"]));
  expect(await mesh(["read", "toys", "--mesh", "lima"], { cwd })).toMatchObject({ out: "ran by shop.office.aaaaaa" });
  expect((await mesh(["members", "--mesh", "lima"], { cwd })).out).toBe("");
  await play(join(cwd, ".mesh/desk"), answering("lima.desk.bbbbbb", "desk"));
  expect(await mesh(["read", "toys", "--mesh", "lima"], { cwd })).toMatchObject({ out: "ran by lima.desk.bbbbbb" });
});

test("a command that only stopped nodes could answer names them", async () => {
  const cwd = temporaryDirectory();
  await play(join(cwd, ".mesh/frozen"), silent);
  const runs = await Promise.all([mesh(["members"], { cwd }), mesh(["members", "--node", ".mesh/frozen"], { cwd })]);
  for (const { exitCode, err } of runs) {
    expect(exitCode).toBe(3);
    expect(err).toContain(`the node in ${join(cwd, ".mesh/frozen")} does not answer`);
  }
});

test("a command ends if its node is killed while it runs", async () => {
  const cwd = temporaryDirectory();
  await play(join(cwd, ".mesh/a"), (socket) => {
    write(socket, { name: "shop.a.aaaaaa", mesh: "shop", observes: [], dataDir: "a", version: "1" });
    socket.once("data", () => socket.destroy());
  });
  expect((await mesh(["members"], { cwd })).err).toContain("shop.a.aaaaaa has ended");
});

test("a command that a node elsewhere answers says which, unless the mesh was named", async () => {
  const cwd = temporaryDirectory();
  const dataDir = join(cwd, "elsewhere");
  const env = { XDG_CACHE_HOME: join(cwd, "cache") };
  await play(dataDir, answering("shop.a.aaaaaa", dataDir));
  expect(await mesh(["topics"], { cwd, env })).toEqual({
    exitCode: 0,
    out: "ran by shop.a.aaaaaa",
    err: `no node runs below .mesh; asking shop.a.aaaaaa of mesh shop in ${dataDir}\n`,
  });
  expect((await mesh(["topics", "--mesh", "shop"], { cwd, env })).err).toBe("");
});

test("a command that an older node does not know names the cause", async () => {
  const cwd = temporaryDirectory();
  await play(join(cwd, "old"), (socket) => {
    write(socket, { name: "shop.a.aaaaaa", mesh: "shop", observes: [], dataDir: "old", version: "1" });
    write(socket, {
      kind: "err",
      text: "error MESH_E_USAGE: the command was not understood: unknown command 'groups'\n",
    });
    socket.on("error", () => {});
  });
  const { exitCode, err } = await mesh(["groups", "--node", "old"], { cwd });
  expect([exitCode, err]).toEqual([
    2,
    expect.stringContaining("earlier version of meshwork, which does not know groups"),
  ]);
});

test("no node answers in place of a named console that is down", async () => {
  const cwd = temporaryDirectory();
  const [office, env] = [join(cwd, "office"), { XDG_CACHE_HOME: join(cwd, "cache") }];
  await play(office, answering("shop.office.aaaaaa", office));
  expect(await mesh(["status"], { cwd, env })).toMatchObject({ out: "ran by shop.office.aaaaaa" });
  const { exitCode, err } = await mesh(["status", "--data-dir", "console"], { cwd, env });
  expect(err).toContain("MESH_E_NO_CONSOLE");
  expect(exitCode).not.toBe(0);
});

test("the file that gets a new client's token becomes private", async () => {
  const cwd = temporaryDirectory();
  const office = join(cwd, "office");
  let isPrivate = false;
  await play(office, answering("shop.office.aaaaaa", office));
  await mesh(["client", "add", "lamp", "--node", office], { cwd, keepPrivate: () => (isPrivate = true) });
  expect(isPrivate).toBe(true);
});

test("a command that changes something does not reach a node by chance", async () => {
  const cwd = temporaryDirectory();
  const env = { XDG_CACHE_HOME: join(cwd, "cache") };
  const [one, two, other] = ["one", "two", "other"].map((name) => join(cwd, name)) as [string, string, string];
  const run = (line: string) => mesh(line.split(" "), { cwd, env });
  const repairs = ["retry", "discard", "rewind", "forget"].flatMap((verb) => [
    `topics sales --${verb} a`,
    `groups ${verb} sales a${verb === "rewind" ? " --since 2h" : ""}`,
  ]);
  const changes = ["append sales", "publish sales", "table prices tea --set 1", "accept-loss sales", ...repairs];
  const forNode = ["client add lamp", "client remove lamp"];
  const refused = { exitCode: 2, out: "" };

  await play(one, answering("shop.one.aaaaaa", one));
  for (const line of [...changes, ...forNode]) expect(await run(line)).toMatchObject({ out: "ran by shop.one.aaaaaa" });

  await play(two, answering("shop.two.bbbbbb", two));
  for (const line of changes) expect(await run(line)).toMatchObject({ out: "ran by shop.one.aaaaaa" });
  for (const line of forNode) expect(await run(line)).toMatchObject(refused);

  await play(other, answering("bench.other.cccccc", other));
  for (const line of changes) {
    expect(await run(line)).toMatchObject({ ...refused, err: expect.stringContaining("--node DIR or --mesh MESH") });
    expect(await run(`${line} --mesh shop`)).toMatchObject({ out: "ran by shop.one.aaaaaa" });
  }
  expect(await run("client add lamp --node two")).toMatchObject({ out: "ran by shop.two.bbbbbb" });
});

test("a command that changes something goes to no other place while the node of its directory is stopped", async () => {
  const cwd = temporaryDirectory();
  const dataDir = join(cwd, "elsewhere");
  const stopped = join(cwd, ".mesh/home.hub");
  const run = (line: string) => mesh(line.split(" "), { cwd, env: { XDG_CACHE_HOME: join(cwd, "cache") } });
  await play(dataDir, answering("bench.a.aaaaaa", dataDir));
  mkdirSync(stopped, { recursive: true });
  writeFileSync(join(stopped, "identity.json"), "{}");
  for (const line of ["append sales", "client add lamp"])
    expect(await run(line)).toMatchObject({ exitCode: 2, out: "", err: expect.stringContaining(stopped) });
  for (const line of ["topics sales", "append sales --mesh bench", "client add lamp --node elsewhere"])
    expect(await run(line)).toMatchObject({ out: "ran by bench.a.aaaaaa" });
});

test("a command does not fall back to another mesh than that of mesh.env", async () => {
  const cwd = temporaryDirectory();
  const run = (line: string) => mesh(line.split(" "), { cwd, env: { XDG_CACHE_HOME: join(cwd, "cache") } });
  writeFileSync(join(cwd, "mesh.env"), "MESH_ID=shop\nMESH_DATA_DIR=data\n");
  for (const path of ["other", ".mesh/other"]) await play(join(cwd, path), answering("bench.a.aaaaaa", path));
  for (const line of ["topics", "read sales", "append sales --data tea"])
    expect(await run(line)).toMatchObject({ out: "", err: expect.stringContaining("no node of shop runs here") });
  for (const line of ["topics --mesh bench", "topics --node other"])
    expect(await run(line)).toMatchObject({ out: "ran by bench.a.aaaaaa" });
  await play(join(cwd, "till"), answering("shop.till.bbbbbb", "till"));
  expect(await run("topics")).toMatchObject({ out: "ran by shop.till.bbbbbb" });
});

test("a removed socket and the node's entry in the list come back", async () => {
  const cwd = temporaryDirectory();
  const dataDir = join(cwd, "elsewhere");
  const env = { XDG_CACHE_HOME: join(cwd, "cache") };
  await play(dataDir, answering("shop.a.aaaaaa", dataDir), 10);
  rmSync(socketOf(dataDir));
  rmSync(join(cwd, "cache"), { recursive: true });
  await vi.waitFor(async () => expect((await mesh(["topics"], { cwd, env })).out).toBe("ran by shop.a.aaaaaa"), 5_000);
});

test("a node in a deep directory takes commands, and leaves nothing behind", async () => {
  const cwd = temporaryDirectory();
  const dataDir = join(cwd, "d".repeat(100));
  mkdirSync(dataDir);
  const server = await listenForCommands(dataDir, answering("shop.a.aaaaaa", dataDir));
  expect((await mesh(["members", "--node", dataDir], { cwd })).out).toBe("ran by shop.a.aaaaaa");
  const address = addressOf(socketOf(dataDir))!;
  expect(existsSync(address)).toBe(true);
  server.close();
  expect([existsSync(address), existsSync(join(address, "..")), existsSync(socketOf(dataDir))]).toEqual([
    false,
    false,
    false,
  ]);
});

test.skipIf(process.getuid?.() !== 0)(
  "directories that `sudo` has left are skipped, unless they are named",
  async () => {
    const cwd = temporaryDirectory();
    const closed = join(cwd, ".mesh/closed");
    const open = join(cwd, ".mesh/open");
    await play(closed, answering("shop.closed.aaaaaa", closed));
    await play(open, answering("shop.open.aaaaaa", open));
    chmodSync(closed, 0o700);
    for (const path of [cwd, open]) chmodSync(path, 0o755);
    chmodSync(socketOf(open), 0o666);
    mkdirSync(join(cwd, "cache/meshwork/running"), { recursive: true });
    writeFileSync(join(cwd, "cache/meshwork/running/unreadable"), closed, { mode: 0o600 });
    writeFileSync(join(cwd, "cache/meshwork/running/closed"), closed, { mode: 0o644 });
    for (const part of ["cache", "cache/meshwork", "cache/meshwork/running"]) chmodSync(join(cwd, part), 0o755);
    process.seteuid!(65_534);
    try {
      expect((await mesh(["members"], { cwd })).out).toBe("ran by shop.open.aaaaaa");
      // `nodesNear` must also skip the node that this user cannot access. Commands that start a temporary node use that
      // function to find the nodes on this machine.
      expect(nodesNear(join(cwd, "elsewhere"), { env: { XDG_CACHE_HOME: join(cwd, "cache") }, cwd })).toEqual([]);
      expect((await mesh(["members", "--node", closed], { cwd })).err).toContain("belongs to another user");
      expect((await mesh(["members"], { cwd, env: { MESH_DATA_DIR: closed } })).err).toContain(
        "belongs to another user",
      );
    } finally {
      process.seteuid!(0);
    }
  },
);

test("while the console here is down, a node answers", async () => {
  const cwd = temporaryDirectory();
  const closed = await fakeConsole({});
  await closed.close();
  await play(join(cwd, ".mesh/nodes/a"), answering("shop.a.aaaaaa", "a"));
  const file = { url: closed.url, token: closed.token, ...ownMark() };
  writeFileSync(join(cwd, ".mesh/console.json"), JSON.stringify(file));
  expect((await mesh(["status"], { cwd })).out).toBe("ran by shop.a.aaaaaa");
  // If the user names a console with `--url`, the command fails instead of falling back to a node.
  expect((await mesh(["status", "--url", closed.url, "--token", closed.token], { cwd })).exitCode).toBe(3);
});

test("a command says that its node has fallen silent", async () => {
  const cwd = temporaryDirectory();
  await play(join(cwd, ".mesh/a"), (socket) => {
    write(socket, { name: "shop.a.aaaaaa", mesh: "shop", observes: [], dataDir: "a", version: "1", beats: true });
    socket.on("error", () => {});
  });
  const said = new Promise<string>((err) => void mesh(["read", "sales"], { cwd, err }));
  expect(await said).toContain("shop.a.aaaaaa is silent");
});

test("if a node stops while it runs a command, another one runs it, unless it changes something", async () => {
  const cwd = temporaryDirectory();
  await play(join(cwd, ".mesh/a"), (socket) => {
    write(socket, { name: "shop.a.aaaaaa", mesh: "shop", observes: [], dataDir: "a", version: "1" });
    socket.once("data", () => {
      write(socket, { kind: "err", text: "error MESH_E_CLOSED: the node closes\n" });
      write(socket, { kind: "exit", code: 1 });
    });
  });
  await play(join(cwd, ".mesh/b"), answering("shop.b.bbbbbb", "b"));
  expect((await mesh(["topics"], { cwd })).out).toBe("ran by shop.b.bbbbbb");
  expect((await mesh(["append", "sales"], { cwd })).err).toContain("MESH_E_CLOSED");
});
