/**
 * Tests a running cluster in a lab (`mesh up --chaos --lab`). It injects host and network faults through the console's
 * API, and checks that everything is removed afterwards.
 */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import type {
  ChaosFaultList,
  ChaosRun,
  ClusterSummary,
  EventList,
  NodeData,
  NodeList,
} from "@meshwork/console/api-types";
import { type Abilities, detectAbilities, FAULTS, readLedgers } from "meshwork/chaos";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { type Cluster, startCluster } from "../kit/cluster.mjs";
import { mesh } from "../kit/mesh-command.mjs";
import { isRunning, processesOf } from "../kit/processes.mjs";
import { eventually } from "../kit/wait.mjs";
import { namespacesOf } from "./support/lab-state.js";

const abilities: Abilities = detectAbilities();
const missing = [abilities.namespaces, abilities.cuts].find(({ ok }) => !ok);
const SHAPE = ["--chaos", "--lab", "--mesh", "mesh1", "--mesh", "mesh2", "--types", "gateway=1,broker=3"];
const LIVE = 9;

let cluster: Cluster;
beforeAll(async () => {
  if (missing === undefined) cluster = await startCluster(SHAPE);
});
beforeEach(({ skip }) => {
  if (missing !== undefined) skip(missing.detail);
});
afterAll(() => cluster?.stop());

const labOf = ({ pid }: Cluster) => {
  const lab = readLedgers().find(({ owner }) => owner?.pid === pid);
  if (lab === undefined) throw new Error("the cluster has no lab");
  return lab;
};
const ip = (...args: string[]) => execFileSync("ip", args, { encoding: "utf8" });
const netOf = (pid: number) => readlinkSync(`/proc/${pid}/ns/net`);
const hubRules = (id: string) => ip("netns", "exec", `mwl${id}hub`, "nft", "list", "table", "bridge", "lab");
/** Returns the pairs of addresses between which the lab's central bridge drops packets. */
const cuts = (id: string) => [...hubRules(id).matchAll(/10\.77\.\d+\.\d+ \. 10\.77\.\d+\.\d+/g)].map(([pair]) => pair);
const addresses = (namespace: string) =>
  [...ip("-n", namespace, "-4", "addr", "show", "dev", "eth0").matchAll(/inet ([\d.]+)/g)].map(([, found]) => found);

const start = (order: object) =>
  cluster.api<ChaosRun>("/api/chaos/runs", { method: "POST", body: JSON.stringify(order) });
const until = (id: number, what: string, holds: (run: ChaosRun) => boolean): Promise<ChaosRun> =>
  eventually(what, async () => {
    const run = await cluster.api<ChaosRun>(`/api/chaos/runs/${id}`);
    return holds(run) ? run : undefined;
  });
const isOver = ({ tookMs }: ChaosRun) => tookMs !== null;
const nodes = async () => (await cluster.api<NodeList>("/api/nodes")).nodes.filter(({ live }) => live);
const requests = async (route: string) =>
  Number(
    new RegExp(`http_requests_total\\{method="POST",route="${route}",status="200"\\} (\\d+)`).exec(
      await (await fetch(`${cluster.url}/metrics`, { headers: { authorization: `Bearer ${cluster.token}` } })).text(),
    )?.[1] ?? 0,
  );

test("each process has its own network; the console keeps its address and receives telemetry", async () => {
  const pids = [cluster.consolePid, ...cluster.nodes.flatMap(({ pid }) => (pid === cluster.consolePid ? [] : [pid]))];
  const networks = new Set(pids.map(netOf));
  expect(networks.size).toBe(LIVE);
  expect(networks).not.toContain(netOf(process.pid));
  expect(cluster.url).toMatch(/^http:\/\/127\.0\.0\.1:/);
  expect(await (await fetch(cluster.url)).text()).toContain("<!doctype html>");
  await eventually("spans come by HTTP", async () => (await requests("/v1/traces")) > 0);
  const { faults } = await cluster.api<ChaosFaultList>("/api/chaos/faults");
  const expected = FAULTS.filter(({ needs }) => needs.every((need) => abilities[need].ok)).map(({ name }) => name);
  expect(expected.length).toBeGreaterThan(FAULTS.filter(({ needs }) => needs.length === 0).length);
  expect(faults.filter(({ obstacle }) => obstacle === null).map(({ name }) => name)).toEqual(expected);
});

for (const action of ["slow-link", "partition-pair", "nat-shift"])
  test(`${action}: all witnesses detect it, and it is reverted`, async ({ skip }) => {
    if (action === "slow-link" && !abilities.delay.ok) skip(abilities.delay.detail);
    const { id } = labOf(cluster);
    const before = new Map(namespacesOf(id).map((name) => [name, name.endsWith("hub") ? [] : addresses(name)]));
    const begun = await start({ specs: [{ action, durationMs: 1_000 }], seed: 7 });
    const { verdicts } = await until(begun.id, "it is over", isOver);
    expect(verdicts[0]?.reasons).toEqual([]);
    expect(verdicts[0]).toMatchObject({ fault: action, outcome: "passed", reverted: true });
    expect(verdicts[0]?.witnesses.length).toBeGreaterThanOrEqual(3);
    expect(cuts(id)).toEqual([]);
    for (const [name, own] of before) {
      if (name.endsWith("hub")) continue;
      expect(addresses(name)).toEqual(own);
      expect(ip("-n", name, "route", "show")).not.toContain("detour");
    }
  });

test("a link fault does not pass if the witnesses are blind", async () => {
  const { verdicts } = await start({ specs: [{ action: "partition-pair", durationMs: 0 }], seed: 7, blind: true }).then(
    ({ id }) => until(id, "it is over", isOver),
  );
  expect(verdicts[0]).toMatchObject({ outcome: "failed", reverted: true });
  expect(verdicts[0]?.reasons[0]).toMatch(/^not detected within 10 s by /);
});

test("disk-full: the node returns under its name, and its next start has its normal data directory and all its events", async ({
  skip,
}) => {
  if (!abilities.filesystem.ok) skip(abilities.filesystem.detail);
  const target = (await nodes()).find(({ type, mesh: of }) => type === "broker" && of === "mesh2")!;
  const begun = await start({ specs: [{ action: "disk-full", selector: target.name!, durationMs: 0 }] });
  const { verdicts } = await until(begun.id, "it is over", isOver);
  expect(verdicts[0]?.reasons).toEqual([]);
  // Returns the data directory of the target node's process. Returns an empty string while the console's API still
  // lists the node's previous, dead process. Callers then poll again.
  const homeOf = async () => {
    const pid = (await nodes()).find(({ name }) => name === target.name)?.process?.pid;
    if (pid === undefined || !existsSync(`/proc/${pid}/environ`)) return "";
    return /MESH_DATA_DIR=([^\0]*)/.exec(readFileSync(`/proc/${pid}/environ`, "utf8"))?.[1] ?? "";
  };
  const small = `/mwl${labOf(cluster).id}/disk-`;
  await eventually("it is on the small disk", async () => (await homeOf()).includes(small));
  // The fault `disk-full` has moved the node's data to a small disk. No node keeps this topic, so the event exists only
  // on that disk. The event must survive the restart, which moves the data back to the node's normal directory.
  await mesh(["append", "notes", "--data", "tea", "--node", await homeOf()]);
  await cluster.api(`/api/nodes/${target.name}/restart`, { method: "POST", body: "{}" });
  await eventually("it is in its normal directory", async () =>
    (await homeOf()).startsWith(join(cluster.dataDir, "nodes")),
  );
  const { topics } = await cluster.api<NodeData>(`/api/nodes/${target.name}/data`);
  expect(topics).toContainEqual({ mesh: "mesh2", topic: "notes", events: 1, keepers: [] });
});

test("if the console dies during a fault, the launcher restores the links and the next console reports it", async () => {
  const { id } = labOf(cluster);
  const begun = await start({
    specs: [{ action: "partition-subset", selector: "mesh2", durationMs: 600_000 }],
    seed: 3,
  });
  const { current } = await until(begun.id, "it acts", ({ current }) => current?.phase === "watching");
  expect(cuts(id).length).toBeGreaterThan(0);
  process.kill((await cluster.api<ClusterSummary>("/api/cluster")).console.pid, "SIGKILL");
  await eventually("the links are mended", async () => cuts(id).length === 0);
  const told: EventList = await eventually("the next console tells of it", async () => {
    const list = await cluster.api<EventList>("/api/events?limit=500");
    return list.events.filter(({ kind }) => kind === "chaos.reverted").length >= 3 && list;
  });
  const names = told.events.filter(({ kind }) => kind === "chaos.reverted").map(({ node }) => node);
  expect(names.sort()).toEqual([...(current?.targets ?? [])].sort());
  await eventually("the cluster has recovered", async () => {
    const { live } = await cluster.api<ClusterSummary>("/api/cluster");
    return live === LIVE && (await cluster.api("/api/convergence")).converged;
  });
});

test("`mesh chaos stop` does not end the cluster; when the cluster ends, nothing is left", async () => {
  const { id, directories } = labOf(cluster);
  const stop = await mesh(["chaos", "stop", "--json"]);
  expect(JSON.parse(stop.stdout).stopped).not.toContain(cluster.pid);
  expect(isRunning(cluster.pid)).toBe(true);
  expect(namespacesOf(id).length).toBeGreaterThan(LIVE);
  await cluster.stop();
  expect(namespacesOf(id)).toEqual([]);
  expect(readLedgers().filter((ledger) => ledger.id === id)).toEqual([]);
  expect(directories.filter((path) => existsSync(path))).toEqual([]);
  expect(readFileSync("/proc/self/mounts", "utf8")).not.toContain(`mwl${id}`);
});

test("when the launcher is killed, all its processes die, even frozen ones; `mesh lab down` removes the lab", async () => {
  const other = await startCluster(["--chaos", "--lab", "--mesh", "mesh1", "--types", "broker=3"]);
  const { id } = labOf(other);
  const [frozen] = other.nodes.filter(({ pid }) => pid !== other.consolePid);
  process.kill(frozen!.pid, "SIGSTOP");
  const processes = processesOf(other.dataDir).filter((pid) => pid !== other.pid);
  expect(processes.length).toBeGreaterThanOrEqual(4);
  process.kill(other.pid, "SIGKILL");
  await eventually("all have ended", async () => processes.every((pid) => !isRunning(pid)));
  expect(namespacesOf(id).length).toBeGreaterThan(0);
  const down = await mesh(["lab", "down", id]);
  expect(down.code).toBe(0);
  expect(namespacesOf(id)).toEqual([]);
  await other.stop();
});
