import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { createWorkbench, isRunning, nextEvent, respawn, until, type Workbench } from "../test/harness.js";
import { Supervisor } from "./supervisor.js";
import type { ManagedNode, SupervisorEvent, SupervisorOptions } from "./types.js";

let bench: Workbench;
const open: Supervisor[] = [];
beforeAll(() => {
  bench = createWorkbench();
});
afterEach(async () => {
  await Promise.all(open.splice(0).map((supervisor) => supervisor.close()));
});
afterAll(() => bench.close());

function start(options: Partial<SupervisorOptions> = {}): Supervisor & { dataDir: string } {
  const { inlineEntry: _, ...base } = bench.options;
  const dataDir = options.dataDir ?? bench.dataDir();
  const supervisor = new Supervisor({ ...base, dataDir, ...options });
  open.push(supervisor);
  return Object.assign(supervisor, { dataDir });
}

const nodeDirs = (dataDir: string): string[] => readdirSync(join(dataDir, "nodes"));
const storeEvent = (dataDir: string): void => {
  mkdirSync(join(dataDir, "topics", "mesh1", "orders"), { recursive: true });
  writeFileSync(join(dataDir, "topics", "mesh1", "orders", "0000000001.log"), "");
};
const environmentOf = ({ dataDir }: ManagedNode): { env: Record<string, string>; execArgv: string[] } =>
  JSON.parse(readFileSync(join(dataDir, "environment.json"), "utf8"));

test("parallel spawns never exceed the pool, and a freed place can be used again", async () => {
  const supervisor = start({ maxNodes: 3 });
  const calls = Array.from({ length: 8 }, () => supervisor.spawn({ mesh: "mesh1", type: "broker" }));
  const results = await Promise.allSettled(calls);
  const up = results.flatMap((result) => (result.status === "fulfilled" ? [result.value] : []));
  const refused = results.flatMap((result) => (result.status === "rejected" ? [result.reason.code] : []));
  expect(up).toHaveLength(3);
  expect(refused).toEqual(Array(5).fill("MESH_E_POOL_FULL"));
  await expect(supervisor.spawnMany({ mesh: "mesh1", type: "broker", count: 1 })).rejects.toMatchObject({
    code: "MESH_E_POOL_FULL",
  });
  expect(await supervisor.stop(up[0]!.name)).toBe("graceful");
  await supervisor.spawn({ mesh: "mesh1", type: "broker" });
  expect(supervisor.list().map(({ state }) => state)).toEqual(["stopped", "ready", "ready", "ready"]);
});

test("a new node gets the tickets of its meshes, and a restarted one needs none", async () => {
  const asked: unknown[] = [];
  const ticketsFor: SupervisorOptions["ticketsFor"] = async ({ mesh, type }) => {
    asked.push([mesh, type]);
    return ["a", "b"];
  };
  const supervisor = start({ ticketsFor });
  const node = await supervisor.spawn({ mesh: "mesh1", type: "gateway" });
  expect(environmentOf(node).env.MESH_TICKET).toBe("a,b");
  await supervisor.restart(node.name);
  expect(environmentOf(node).env.MESH_TICKET).toBeUndefined();
  expect(asked).toEqual([["mesh1", "gateway"]]);
});

test("a node without a ticket does not start, and leaves nothing behind", async () => {
  const ticketsFor = () => Promise.reject(new Error("no console"));
  const supervisor = start({ ticketsFor });
  await expect(supervisor.spawn({ mesh: "mesh1", type: "broker" })).rejects.toThrow("no console");
  expect([supervisor.list(), nodeDirs(supervisor.dataDir)]).toEqual([[], []]);
});

test("spawnMany starts all nodes or none", async () => {
  const supervisor = start({ maxNodes: 4 });
  await supervisor.spawn({ mesh: "mesh1", type: "broker" });
  await expect(supervisor.spawnMany({ mesh: "mesh1", type: "broker", count: 4 })).rejects.toMatchObject({
    code: "MESH_E_POOL_FULL",
  });
  expect(supervisor.list()).toHaveLength(1);
  const { spawned, failed } = await supervisor.spawnMany({ mesh: "mesh1", type: "broker", count: 3 });
  expect([spawned.length, failed.length]).toEqual([3, 0]);
});

test("the supervisor validates each request itself", async () => {
  const supervisor = start();
  const bad: unknown[] = [
    undefined,
    {},
    { mesh: "Mesh1", type: "broker" },
    { mesh: "mesh1", type: "../x" },
    { mesh: "mesh1", type: "broker", cpuBudgetCores: -1 },
    { mesh: "mesh1", type: "broker", ramBudgetBytes: 1.5 },
    { mesh: "mesh1", type: "broker", env: { LD_PRELOAD: "x" } },
  ];
  for (const request of bad) {
    await expect(supervisor.spawn(request as never)).rejects.toMatchObject({ code: "MESH_E_BAD_REQUEST" });
  }
  for (const count of [0, -1, 1.5, "3"]) {
    const request = { mesh: "mesh1", type: "broker", count } as never;
    await expect(supervisor.spawnMany(request)).rejects.toMatchObject({ code: "MESH_E_BAD_REQUEST" });
  }
  for (const name of ["", "..", "mesh1.broker", "mesh1.broker.zzzzzz", "../../etc/passwd"]) {
    await expect(supervisor.stop(name)).rejects.toMatchObject({ code: "MESH_E_BAD_REQUEST" });
    await expect(supervisor.kill(name)).rejects.toMatchObject({ code: "MESH_E_BAD_REQUEST" });
  }
  await expect(supervisor.kill("mesh1.broker.abcdef")).rejects.toMatchObject({ code: "MESH_E_NO_SUCH_NODE" });
  expect(supervisor.list()).toEqual([]);
});

test("a node's environment contains only the allowed variables", async () => {
  const env = {
    ...process.env,
    LD_PRELOAD: "/nowhere.so",
    NODE_OPTIONS: "--inspect",
    RUST_BACKTRACE: "1",
    SECRET: "x",
    MESH_DATA_DIR: "/elsewhere",
    MESH_STALENESS_MS: "60000",
    OTEL_EXPORTER_OTLP_ENDPOINT: "http://127.0.0.1:9",
  };
  const supervisor = start({ env, intake: { url: "http://127.0.0.1:1", token: "secret" } });
  const first = await supervisor.spawn({ mesh: "mesh1", type: "broker", cpuBudgetCores: 4, ramBudgetBytes: 2e9 });
  const second = await supervisor.spawn({ mesh: "mesh2", type: "broker" });
  const gateway = await supervisor.spawn({ mesh: "mesh1", type: "gateway" });
  const { env: seen, execArgv } = environmentOf(first);
  expect(execArgv).toEqual([]);
  expect(seen).toMatchObject({
    MESH_ID: "mesh1",
    MESH_NODE_TYPE: "broker",
    MESH_DATA_DIR: join(supervisor.dataDir, "nodes", "mesh1.broker.1"),
    MESH_CPU_BUDGET: "4",
    MESH_RAM_BUDGET: "2000000000",
    MESH_STALENESS_MS: "60000",
    MESH_TELEMETRY_URL: "http://127.0.0.1:1",
    MESH_TELEMETRY_TOKEN: "secret",
    OTEL_EXPORTER_OTLP_ENDPOINT: "http://127.0.0.1:9",
    TOKIO_WORKER_THREADS: "1",
    MALLOC_ARENA_MAX: "1",
    MALLOC_MMAP_THRESHOLD_: "131072",
    MALLOC_TRIM_THRESHOLD_: "131072",
  });
  for (const key of ["LD_PRELOAD", "NODE_OPTIONS", "RUST_BACKTRACE", "SECRET", "MESH_SEED_NODES", "MESH_CONTACTS"]) {
    expect(seen).not.toHaveProperty(key);
  }
  const ofGateway = environmentOf(gateway).env;
  expect(ofGateway).toMatchObject({ MESH_CONTACTS: `mesh2=${second.seed}`, MESH_SEED_NODES: first.seed });
  expect(ofGateway).not.toHaveProperty("MESH_OBSERVE");
});

test("placeFor is called before each start, and its command replaces itself with the node", async () => {
  const asked: string[][] = [];
  const placeFor = (slot: string, dataDir: string) => {
    asked.push([slot, dataDir]);
    const prefix = ["env", `PLACE=${asked.length}`, "sh", "-c", 'exec "$@"', "sh"];
    return { prefix, env: { MESH_ID: "mesh1", LD_LIBRARY_PATH: `/place/${asked.length}` } };
  };
  const supervisor = start({ placeFor });
  const node = await supervisor.spawn({ mesh: "mesh1", type: "broker" });
  const { slot, name, pid, dataDir } = node;
  const { env } = environmentOf(node);
  expect(env).toMatchObject({ PLACE: "1", LD_LIBRARY_PATH: "/place/1" });
  expect(isRunning(pid)).toBe(true);
  await supervisor.restart(name);
  expect(environmentOf(node).env).toMatchObject({ PLACE: "2", LD_LIBRARY_PATH: "/place/2" });
  expect(asked).toEqual([1, 2].map(() => [slot, dataDir]));
  await supervisor.kill(name);
});

test("nodes that are started together boot in an order in which gateways get contacts of the other mesh", async () => {
  const supervisor = start({ bootConcurrency: 2 });
  const specs = ["mesh1", "mesh2"].flatMap((mesh) => ["gateway", "broker", "broker"].map((type) => ({ mesh, type })));
  const nodes = await Promise.all(specs.map((spec) => supervisor.spawn(spec)));
  for (const node of nodes.filter(({ type }) => type === "gateway")) {
    const [other, seeds = ""] = environmentOf(node).env.MESH_CONTACTS?.split("=") ?? [];
    expect(other).toBe(node.mesh === "mesh1" ? "mesh2" : "mesh1");
    for (const seed of seeds.split(",")) expect(nodes.find((each) => each.seed === seed)?.mesh).toBe(other);
  }
  const founders = nodes.filter((node) => !environmentOf(node).env.MESH_SEED_NODES);
  expect(founders.map(({ mesh }) => mesh).sort()).toEqual(["mesh1", "mesh2"]);
});

test("a failed boot rejects with the node's own error and leaves nothing behind", async () => {
  const supervisor = start();
  const before = supervisor.sizes();
  await expect(supervisor.spawn({ mesh: "mesh1", type: "failing" })).rejects.toMatchObject({
    code: "MESH_E_SPAWN_FAILED",
    hint: "make room",
    message: expect.stringContaining("(in identity_loaded)"),
    child: { code: "MESH_E_DATA_DIR", message: "no room" },
  });
  await expect(supervisor.spawn({ mesh: "mesh1", type: "crashing" })).rejects.toThrow(
    /exit code 101.*panic: the reason/s,
  );
  await expect(supervisor.spawn({ mesh: "mesh1", type: "misnamed" })).rejects.toMatchObject({
    code: "MESH_E_SPAWN_FAILED",
  });
  expect(supervisor.list()).toEqual([]);
  expect(nodeDirs(supervisor.dataDir)).toEqual([]);
  expect(supervisor.sizes()).toEqual(before);
});

test("a boot that takes too long is aborted", async () => {
  const supervisor = start({ bootTimeoutMs: 300 });
  const spawned = nextEvent(supervisor, "spawned");
  await expect(supervisor.spawn({ mesh: "mesh1", type: "silent" })).rejects.toMatchObject({
    code: "MESH_E_BOOT_TIMEOUT",
  });
  expect(isRunning((await spawned).node.pid!)).toBe(false);
});

test("stop can be repeated, leaves the directory, and returns whether the node exited cleanly", async () => {
  const supervisor = start();
  const types = ["broker", "unclean"];
  const [good, unclean] = await Promise.all(types.map((type) => supervisor.spawn({ mesh: "mesh1", type })));
  expect(statSync(good!.dataDir).mode & 0o777).toBe(0o700);
  const twice = await Promise.all([supervisor.stop(good!.name), supervisor.stop(good!.name)]);
  expect(twice).toEqual(["graceful", "graceful"]);
  expect(await supervisor.stop(good!.name)).toBe("already-gone");
  expect(await supervisor.stop(unclean!.name)).toBe("forced");
  expect(supervisor.list().map(({ state }) => state)).toEqual(["stopped", "stopped"]);
  expect(nodeDirs(supervisor.dataDir)).toHaveLength(2);
});

test("a stopped node starts again with its identity, and one that died can be stopped", async () => {
  const supervisor = start();
  const exited = nextEvent(supervisor, "exited");
  const node = await supervisor.spawn({ mesh: "mesh1", type: "dying" });
  await exited;
  expect(await supervisor.stop(node.name)).toBe("already-gone");
  expect(supervisor.get(node.name)?.state).toBe("stopped");
  expect(await supervisor.restart(node.name)).toMatchObject({ name: node.name, id: node.id, state: "ready" });
});

test("only a node that does not run can be deleted, with its directory, and once", async () => {
  const supervisor = start({ directoryName: ({ type }) => type, directoryLasts: () => true });
  const node = await supervisor.spawn({ mesh: "mesh1", type: "broker" });
  storeEvent(node.dataDir);
  expect(() => supervisor.delete(node.name)).toThrow(expect.objectContaining({ code: "MESH_E_BAD_STATE" }));
  expect(() => supervisor.release(node.name)).toThrow(expect.objectContaining({ code: "MESH_E_BAD_STATE" }));
  await supervisor.stop(node.name);
  expect([supervisor.delete(node.name), supervisor.delete(node.name)]).toEqual([true, false]);
  expect([supervisor.list(), nodeDirs(supervisor.dataDir)]).toEqual([[], []]);
  await expect(supervisor.restart(node.name)).rejects.toMatchObject({ code: "MESH_E_NO_SUCH_NODE" });
});

test("the next node gets the events of one that was released, and the directory of one without events goes", async () => {
  const supervisor = start({ directoryName: ({ type }) => type, directoryLasts: ({ type }) => type === "broker" });
  const [broker, compute] = await Promise.all(
    ["broker", "compute"].map((type) => supervisor.spawn({ mesh: "mesh1", type })),
  );
  storeEvent(broker!.dataDir);
  for (const { name } of [broker!, compute!]) {
    await supervisor.stop(name);
    supervisor.release(name);
  }
  expect(nodeDirs(supervisor.dataDir)).toEqual(["broker.1"]);
  expect((await supervisor.spawn({ mesh: "mesh1", type: "broker" })).id).toBe(broker!.id);
});

test("a node that does not stop is killed after the grace period, not earlier", async () => {
  const supervisor = start({ stopGraceMs: 300 });
  const unresponsive = await supervisor.spawn({ mesh: "mesh1", type: "unresponsive" });
  const startedAt = performance.now();
  expect(await supervisor.stop(unresponsive.name)).toBe("forced");
  expect(performance.now() - startedAt).toBeGreaterThan(290);
  expect(isRunning(unresponsive.pid)).toBe(false);
});

test("an unexpected exit is reported with its code, and a restart keeps the identity", async () => {
  const supervisor = start();
  const exited = nextEvent(supervisor, "exited");
  const node = await supervisor.spawn({ mesh: "mesh1", type: "dying" });
  expect(await exited).toMatchObject({ expected: false, exit: { code: 7, signal: null }, node: { name: node.name } });
  expect(supervisor.get(node.name)).toMatchObject({ state: "exited", pid: undefined });
  expect(supervisor.pickSeeds("mesh1", 3)).toEqual([]);
  const again = await supervisor.restart(node.name);
  expect(again).toMatchObject({ name: node.name, id: node.id, restarts: 1 });
  expect(again.pid).not.toBe(node.pid);
});

test("a restart keeps the identity, also after a kill", async () => {
  const supervisor = start();
  const node = await supervisor.spawn({ mesh: "mesh1", type: "broker" });
  const again = await supervisor.restart(node.name);
  expect(again.name).toBe(node.name);
  expect(again.pid).not.toBe(node.pid);
  const exited = nextEvent(supervisor, "exited");
  await supervisor.kill(node.name);
  expect(await exited).toMatchObject({ expected: true, exit: { code: null, signal: "SIGKILL" } });
  expect(supervisor.get(node.name)?.state).toBe("exited");
  expect((await supervisor.restart(node.name)).id).toBe(node.id);
});

test("a stop interrupts a restart and a boot", async () => {
  const supervisor = start();
  const node = await supervisor.spawn({ mesh: "mesh1", type: "broker" });
  const restart = supervisor.restart(node.name).catch((error) => error.code);
  const outcome = await supervisor.stop(node.name);
  expect(["graceful", "forced"]).toContain(outcome);
  expect(await restart).toBe("MESH_E_BAD_STATE");
  expect(supervisor.list()).toMatchObject([{ name: node.name, state: "stopped" }]);
  const spawned = nextEvent(supervisor, "spawned");
  const boot = supervisor.spawn({ mesh: "mesh1", type: "slow" }).catch((error) => error.code);
  await supervisor.stop((await spawned).node.slot);
  expect(["MESH_E_BAD_STATE", "MESH_E_SPAWN_FAILED"]).toContain(await boot);
  // The node that was stopped during its start had no identity yet, so the supervisor neither lists it nor keeps its
  // directory.
  expect(supervisor.list()).toHaveLength(1);
  expect(nodeDirs(supervisor.dataDir)).toHaveLength(1);
});

test("freeze pauses the process, thaw continues it, and a frozen node can be stopped", async () => {
  const supervisor = start();
  const node = await supervisor.spawn({ mesh: "mesh1", type: "broker" });
  const stateOf = () => execFileSync("ps", ["-o", "state=", "-p", `${node.pid}`], { encoding: "utf8" })[0];
  supervisor.freeze(node.name);
  await until(() => stateOf() === "T", "stopped");
  expect(supervisor.pickSeeds("mesh1", 3)).toEqual([]);
  expect(supervisor.get(node.name)?.state).toBe("frozen");
  supervisor.thaw(node.name);
  await until(() => stateOf() !== "T", "running");
  expect(supervisor.pickSeeds("mesh1", 3)).toEqual([node.seed]);
  supervisor.freeze(node.name);
  expect(await supervisor.stop(node.name)).toBe("graceful");
});

test("thaw also continues a process that somebody else has stopped", async () => {
  const supervisor = start();
  const node = await supervisor.spawn({ mesh: "mesh1", type: "broker" });
  const stateOf = () => execFileSync("ps", ["-o", "state=", "-p", `${node.pid}`], { encoding: "utf8" })[0];
  process.kill(node.pid, "SIGSTOP");
  await until(() => stateOf() === "T", "stopped");
  supervisor.thaw(node.name);
  await until(() => stateOf() !== "T", "running");
});

test("no collection grows when nodes come and go", async () => {
  const supervisor = start();
  await supervisor.spawn({ mesh: "mesh1", type: "broker" });
  const baseline = supervisor.sizes();
  await respawn(supervisor, 4);
  expect(supervisor.sizes()).toEqual(baseline);
  expect(nodeDirs(supervisor.dataDir)).toHaveLength(1);
});

test("old entries of nodes that have ended are forgotten, but not their events", async () => {
  const supervisor = start({ maxNodes: 2 });
  let first = "";
  for (let round = 0; round < 5; round++) {
    const exited = nextEvent(supervisor, "exited");
    const { name, dataDir } = await supervisor.spawn({ mesh: "mesh1", type: round % 2 === 0 ? "dying" : "broker" });
    if (round === 0) {
      storeEvent(dataDir);
      first = dataDir;
    }
    if (round % 2 === 1) await supervisor.stop(name);
    await exited;
  }
  expect(supervisor.sizes()).toMatchObject({ nodes: 2, exited: 2, watchedDirectories: 2 });
  // The first node's data directory holds an event and is kept. It does not add a third directory, because another node
  // of the same type has reused it.
  expect(nodeDirs(supervisor.dataDir)).toHaveLength(2);
  expect(existsSync(join(first, "topics"))).toBe(true);
});

test("close ends all nodes, including unresponsive and frozen ones, and leaves no directory and no watchdog", async () => {
  const supervisor = start({ stopGraceMs: 300 });
  const types = ["broker", "unresponsive", "broker"];
  const nodes = await Promise.all(types.map((type) => supervisor.spawn({ mesh: "mesh1", type })));
  supervisor.freeze(nodes[2]!.name);
  const booting = supervisor.spawn({ mesh: "mesh1", type: "silent" }).catch((error) => error.code);
  await nextEvent(supervisor, "step");
  const watchdogPid = supervisor.watchdogPid!;
  await supervisor.close();
  expect(["MESH_E_SUPERVISOR_CLOSED", "MESH_E_SPAWN_FAILED"]).toContain(await booting);
  for (const pid of [watchdogPid, ...nodes.map((node) => node.pid)]) expect(isRunning(pid)).toBe(false);
  expect(existsSync(join(supervisor.dataDir, "nodes"))).toBe(false);
  await expect(supervisor.spawn({ mesh: "mesh1", type: "broker" })).rejects.toMatchObject({
    code: "MESH_E_SUPERVISOR_CLOSED",
  });
});

test("inline nodes share a process: each can be stopped alone, but not killed or frozen", async () => {
  const supervisor = start({ inlineEntry: bench.options.inlineEntry });
  const nodes = await Promise.all([1, 2, 3].map(() => supervisor.spawn({ mesh: "mesh1", type: "broker" })));
  expect(new Set(nodes.map((node) => node.pid)).size).toBe(1);
  const [first, second] = nodes;
  await expect(supervisor.kill(first!.name)).rejects.toMatchObject({ code: "MESH_E_SHARED_PROCESS" });
  expect(() => supervisor.freeze(first!.name)).toThrow(expect.objectContaining({ code: "MESH_E_SHARED_PROCESS" }));
  expect(await supervisor.stop(first!.name)).toBe("graceful");
  expect(isRunning(second!.pid)).toBe(true);
  await expect(supervisor.spawn({ mesh: "mesh1", type: "failing" })).rejects.toMatchObject({
    child: { message: "no room" },
  });
  const exits: SupervisorEvent[] = [];
  supervisor.on((event) => event.kind === "exited" && exits.push(event));
  process.kill(second!.pid, "SIGKILL");
  await until(() => exits.length === 2, "both nodes exited");
  const fresh = await supervisor.spawn({ mesh: "mesh1", type: "broker" });
  expect(fresh.pid).not.toBe(second!.pid);
  await supervisor.close();
  expect(isRunning(fresh.pid)).toBe(false);
});

test("the start removes what crashed launchers left, but for directories that last or contain events", async () => {
  const first = start();
  await first.spawn({ mesh: "mesh1", type: "broker" });
  const nodes = join(first.dataDir, "nodes");
  const crashed = { pid: 999_999, start: "1" };
  const add = (name: string, marker?: object): string => {
    const path = join(nodes, name);
    mkdirSync(path);
    if (marker !== undefined) writeFileSync(join(path, ".meshwork-node.json"), JSON.stringify(marker));
    return path;
  };
  add("mesh1.compute.1", { ...crashed, lasts: false });
  add("mesh1.gateway.1", { ...crashed, lasts: true });
  storeEvent(add("mesh1.compute.2", { ...crashed, lasts: false }));
  add("mesh1.unknown.1");
  // In these two directories, the file `.meshwork-node.json` has the format of version 0.1. It lacks the field `lasts`,
  // which says whether the directory is kept after the cluster stops.
  add("n9-00000000", crashed);
  add("mesh1.gateway.2", crashed);
  const outside = join(bench.dir, "outside");
  mkdirSync(outside);
  writeFileSync(join(outside, ".meshwork-node.json"), JSON.stringify({ ...crashed, lasts: false }));
  symlinkSync(outside, join(nodes, "mesh1.link.1"));
  start({ dataDir: first.dataDir });
  const left = ["broker.1", "compute.2", "gateway.1", "gateway.2", "link.1", "unknown.1"];
  expect(nodeDirs(first.dataDir).sort()).toEqual(left.map((name) => `mesh1.${name}`));
  expect(existsSync(join(outside, ".meshwork-node.json"))).toBe(true);
});

test("lasting directories stay for the next cluster, also those of stopped and killed nodes", async () => {
  const directoryLasts: SupervisorOptions["directoryLasts"] = ({ type }) => type === "broker";
  const first = start({ directoryLasts });
  const { dataDir } = first;
  const order = { mesh: "mesh1", type: "broker" };
  const [one, two, three] = await Promise.all([order, order, order].map((request) => first.spawn(request)));
  await first.spawn({ mesh: "mesh1", type: "compute" });
  expect(nodeDirs(dataDir)).toHaveLength(4);
  await Promise.all([first.stop(one!.name), first.kill(two!.name)]);
  await first.close();
  expect(nodeDirs(dataDir)).toHaveLength(3);

  const second = start({ dataDir, directoryLasts });
  const { spawned } = await second.spawnMany({ ...order, count: 3 });
  expect(spawned.map(({ name }) => name).sort()).toEqual([one, two, three].map((node) => node!.name).sort());
});

test("the next cluster gets the events of any node", async () => {
  const supervisor = start();
  const nodes = await Promise.all([1, 2].map(() => supervisor.spawn({ mesh: "mesh1", type: "broker" })));
  storeEvent(nodes[0]!.dataDir);
  await supervisor.close();
  expect(nodeDirs(supervisor.dataDir)).toHaveLength(1);
  const next = start({ dataDir: supervisor.dataDir });
  expect((await next.spawn({ mesh: "mesh1", type: "broker" })).id).toBe(nodes[0]!.id);
});

test("a node that cannot start leaves its lasting directory alone", async () => {
  const supervisor = start({ directoryName: ({ type }) => type, directoryLasts: () => true });
  const path = join(supervisor.dataDir, "nodes", "failing.1");
  mkdirSync(path);
  writeFileSync(join(path, "events"), "");
  await expect(supervisor.spawn({ mesh: "mesh1", type: "failing" })).rejects.toThrow("no room");
  expect(readdirSync(path)).toContain("events");
});

test("a data directory in which `nodes` is a link is rejected", () => {
  const dataDir = bench.dataDir();
  execFileSync("mkdir", [dataDir]);
  symlinkSync(bench.dir, join(dataDir, "nodes"));
  expect(() => start({ dataDir })).toThrow(expect.objectContaining({ code: "MESH_E_NODES_DIR" }));
});
