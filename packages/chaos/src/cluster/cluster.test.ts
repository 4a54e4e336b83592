/**
 * Attaches a `Cluster` to a real node in this process. Tests the reports and answers of the chaos agent, which runs
 * inside the node. Also tests that the cluster notices changes that the chaos run did not cause.
 */
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type MeshNode, startNode } from "@meshwork/node";
import { afterEach, beforeEach, expect, test } from "vitest";
import { monotonicMs } from "../clock.js";
import { serveNodeAgent } from "./agent-server.js";
import { Cluster } from "./cluster.js";
import type { Processes, RunningProcess } from "./owner.js";
import { chaosDirectory } from "./places.js";
import { harmless, harmlessProcesses } from "./testing/harmless.js";

const directory = chaosDirectory(process.ppid);
let dataDir: string;
let node: MeshNode;
let listed: RunningProcess[];
let cluster: Cluster | undefined;
const processes: Processes = { list: async () => listed, ...harmlessProcesses };

beforeEach(async () => {
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { mode: 0o700 });
  dataDir = mkdtempSync(join(tmpdir(), "meshwork-attached-"));
  node = await startNode({ mesh: "mesh1", type: "broker", dataDir });
  await serveNodeAgent(node);
  const { id, name, mesh, type } = node;
  listed = [{ slot: "s1", pid: process.pid, state: "ready", mesh, type, id, name, observes: [], shared: false }];
});
afterEach(async () => {
  cluster?.close();
  cluster = undefined;
  await node.close();
  for (const path of [directory, dataDir]) rmSync(path, { recursive: true, force: true });
});

test("a node reports changes of its directory and answers questions about its counters and messages", async () => {
  cluster = await Cluster.open(processes, harmless, directory);
  const [attached] = cluster.nodes;
  expect(attached?.name).toBe(node.name);
  expect(await cluster.whole(0)).toBeUndefined();
  expect(await attached?.call("stats", {})).toMatchObject({ id: node.id, connectionsOpened: 0 });
  const sinceMs = monotonicMs();
  const otherDir = mkdtempSync(join(tmpdir(), "meshwork-attached-"));
  const other = await startNode({ mesh: "mesh1", type: "compute", dataDir: otherDir, seeds: [node.seed] });
  try {
    const joined = await attached?.until(
      ({ kind, id }) => kind === "joined" && id === other.id,
      sinceMs,
      sinceMs + 110_000,
    );
    expect(joined?.atMs).toBeGreaterThanOrEqual(sinceMs);
    // `other` was started outside this cluster. The cluster must not report its directory entry as stale, and must send
    // it no test messages.
    expect(await cluster.whole(0)).toBeUndefined();
    expect(cluster.noteTargets).toEqual([node.id]);
    // Wait until `other` has joined. `node` already lists `other`, but `other` may not list `node` yet.
    await other.joined();
    await other.request(node.id, "chaos.note", "a-1");
    expect(cluster.receivedNotes()).toEqual(["a-1"]);
    await expect(other.request(node.id, "chaos.note", "x".repeat(129))).rejects.toThrow("no room");
    cluster.forget();
    expect([cluster.receivedNotes(), attached?.changes]).toEqual([[], []]);
  } finally {
    await other.close();
    rmSync(otherDir, { recursive: true, force: true });
  }
});

test("a node that someone else froze is reported and leaves the cluster until it is thawed", async () => {
  cluster = await Cluster.open(processes, harmless, directory);
  const [process_] = listed;
  listed = [{ ...(process_ as RunningProcess), state: "frozen" }];
  await cluster.whole(0);
  expect(cluster.disturbances()).toEqual([expect.stringContaining(node.name)]);
  expect(cluster.nodes).toEqual([]);
  listed = [process_ as RunningProcess];
  await cluster.whole(0);
  expect(cluster.nodes.map(({ name }) => name)).toEqual([node.name]);
  cluster.forget();
  expect(cluster.disturbances()).toEqual([]);
});

test.each(["retire", "destroy"] as const)(
  "a node that is still listed during %s is not taken for a new one",
  async (end) => {
    const slowly = () => new Promise<void>(() => {});
    cluster = await Cluster.open(processes, { ...harmless, dismiss: slowly, destroy: slowly }, directory);
    void cluster[end](cluster.nodes[0]!);
    await cluster.look();
    expect(cluster.nodes).toEqual([]);
    listed = [];
    await cluster.look();
    expect(cluster.disturbances()).toEqual([]);
  },
);

test("nodes that share a process, have none or still boot are ignored", async () => {
  const [own] = listed as [RunningProcess];
  listed = [
    { ...own, slot: "s2", shared: true },
    { ...own, slot: "s3", pid: undefined, state: "exited" },
    { ...own, slot: "s4", state: "booting" },
  ];
  cluster = await Cluster.open(processes, harmless, directory);
  expect(cluster.nodes).toEqual([]);
});

test("a blind node reports its last known state and refuses requests", async () => {
  cluster = await Cluster.open(processes, harmless, directory);
  const [attached] = cluster.nodes;
  await attached?.call("blind", { shut: true });
  await expect(attached?.call("echo", { target: node.id, timeoutMs: 1_000 })).rejects.toThrow("blind");
  expect(await attached?.call("directory", {})).toHaveLength(1);
  cluster.close();
  // Blind mode, in which the node refuses the test's requests, ended when the previous `Cluster` disconnected. So the
  // node accepts requests again.
  cluster = await Cluster.open(processes, harmless, directory);
  await cluster.nodes[0]?.call("echo", { target: node.id, timeoutMs: 60_000 });
});
