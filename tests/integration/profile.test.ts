/** Tests taking CPU profiles of real nodes over the mesh, both from a program and with `mesh profile`. */
import { type MeshNode, startNode } from "meshwork";
import { afterEach, expect, inject, test } from "vitest";
import { consoleApi } from "../kit/cluster.mjs";
import { listedByConsole } from "../kit/joined-node.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { consoleEnv, mesh } from "../kit/mesh-command.mjs";
import { type HostedNode, Hosts } from "../kit/node-hosts.mjs";
import { eventually } from "../kit/wait.mjs";

const hosts = new Hosts();
const stops: (() => Promise<unknown> | unknown)[] = [];
afterEach(async () => {
  for (const stop of stops.splice(0).reverse()) await stop();
  await hosts.stop();
});

/** Starts a node whose process uses CPU in `burnCyclesHere`. */
async function startBurner(options: object = {}, env: Record<string, string> = {}): Promise<HostedNode> {
  const node = await hosts.node({ mesh: "mesh1", type: "burner", ...options }, env);
  await node.call("burn");
  return node;
}

async function startAsking(seed: string, options: object = {}): Promise<MeshNode> {
  const node = await startNode({
    mesh: "mesh1",
    type: "asking",
    seeds: [seed],
    dataDir: temporaryDirectory(),
    ...options,
  });
  stops.push(() => node.close());
  return node;
}

const listed = (node: MeshNode, name: string) =>
  eventually(`${node.name} lists ${name}`, async () => node.directory.entries().some((entry) => entry.name === name));
const selfTimes = ({ profile }: Awaited<ReturnType<MeshNode["profileOf"]>>) => {
  const hits = new Map<string, number>();
  for (const { callFrame, hitCount } of profile.nodes)
    if (!callFrame.functionName.startsWith("("))
      hits.set(callFrame.functionName, (hits.get(callFrame.functionName) ?? 0) + hitCount);
  return [...hits].sort(([, a], [, b]) => b - a);
};

test("a member profiles another and finds the busy function on top; a second profile at the same time is refused", async () => {
  const burner = await startBurner();
  const asking = await startAsking(burner.seed);
  await listed(asking, burner.name);
  const asked = [1, 2].map(() => asking.profileOf(burner.name, { durationMs: 1_000 }));
  // The node refuses the request that arrives second, which may be either of them.
  await expect(Promise.all(asked)).rejects.toMatchObject({ code: "MESH_E_OVERLOADED" });
  const taking = Promise.any(asked);
  const taken = await taking;
  expect(taken).toMatchObject({ node: burner.name, process: { pid: burner.host.pid, shared: false } });
  expect(selfTimes(taken)[0]?.[0]).toBe("burnCyclesHere");
  expect(taken.quiet.cpuMs).toBeGreaterThan(0);
  expect(taken.quiet.connectionsOpened).toBe(0);
  if (process.platform === "linux") {
    const [first] = taken.quiet.threads ?? [];
    expect(first?.role).toBe("main");
    expect(taken.quiet.threads?.some(({ role }) => role === "profiler")).toBe(false);
    expect(taken.sampled.threads?.some(({ role }) => role === "profiler")).toBe(true);
  }
});

test("an observer may profile a node, but no node with MESH_PROFILING=off", async () => {
  const burner = await startBurner();
  const observer = await startAsking(burner.seed, { mesh: "mesh2", observe: ["mesh1"] });
  await listed(observer, burner.name);
  const taken = await observer.profileOf(burner.name, { durationMs: 100 });
  expect(taken.node).toBe(burner.name);
  const closed = await startBurner({ seeds: [burner.seed] }, { MESH_PROFILING: "off" });
  await listed(observer, closed.name);
  await expect(observer.profileOf(closed.name, { durationMs: 100 })).rejects.toMatchObject({
    code: "MESH_E_REFUSED",
    message: expect.stringContaining("MESH_PROFILING"),
  });
});

test("mesh profile: the table, the file and the folded stacks of a node that joined a cluster", async () => {
  const cluster = inject("cluster");
  const env = consoleEnv(cluster);
  const seed = (await mesh(["seed"], env)).stdout.trim();
  const burner = await startBurner({ seeds: seed.split(",") });
  const asking = await startAsking(burner.seed);
  for (const { name } of [burner, asking]) await listedByConsole({ api: consoleApi(cluster) }, name);
  const folded = await mesh(["profile", burner.name, "--seconds", "1", "--folded"], env);
  expect([folded.code, folded.stderr]).toEqual([0, ""]);
  expect(folded.stdout.split("\n")[0]).toMatch(
    /;busyTick kit\/node-host\.mjs:\d+;burnCyclesHere kit\/node-host\.mjs:\d+ \d+$/,
  );
  const ending = new AbortController();
  const busy = expect(asking.profileOf(asking.name, { durationMs: 60_000, signal: ending.signal })).rejects.toThrow();
  const refused = await mesh(["profile", asking.name, "--seconds", "1"], env);
  expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining("MESH_E_OVERLOADED")]);
  ending.abort();
  await busy;
  const own = await mesh(["profile", "mesh1.console", "--seconds", "0.5", "--json"], env);
  expect(JSON.parse(own.stdout)).toMatchObject({ process: { pid: cluster.consolePid, shared: false } });
  const gateway = await mesh(["profile", "mesh1.gateway", "--seconds", "0.5"], env);
  expect([gateway.code, gateway.stderr]).toEqual([0, ""]);
  expect(gateway.stdout).toMatch(/^profile of mesh1\.gateway\.[0-9a-f]{6} \(pid \d+\)\n/);
  expect(gateway.stdout).toContain("connections opened");
});
