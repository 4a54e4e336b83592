/** Tests `kill-node` on a running cluster, through the console's API. chaos.full.test.ts tests the other faults. */
import { readdirSync } from "node:fs";
import { tmpdir } from "node:os";
import type { ClusterSummary, EventList, TraceList } from "@meshwork/console/api-types";
import { afterAll, beforeAll, expect, inject, test } from "vitest";
import { consoleApi } from "../kit/cluster.mjs";
import { consoleEnv, mesh } from "../kit/mesh-command.mjs";
import { isRunning } from "../kit/processes.mjs";
import { eventually } from "../kit/wait.mjs";
import {
  type ChaosCluster,
  failuresExceptTiming,
  isHeld,
  isOver,
  LONG_MS,
  startChaosCluster,
} from "./chaos-cluster.js";

let cluster: ChaosCluster;
beforeAll(async () => {
  cluster = await startChaosCluster("gateway=1,broker=2");
});
afterAll(() => cluster?.stop());

test("kill-node: every survivor drops the node, it returns under its name, and events and spans record it", async () => {
  const target = await cluster.brokerOf("mesh2");
  const members = (await cluster.nodes()).filter(({ mesh }) => mesh === "mesh2");
  const survivors = members.flatMap(({ name }) => (name === null || name === target.name ? [] : [name])).sort();
  expect(survivors).toHaveLength(2);

  const run = await cluster.run({ specs: [{ action: "kill-node", selector: target.name, durationMs: LONG_MS }] });
  await cluster.until("the fault is active", run, isHeld);
  expect(isRunning(target.pid)).toBe(false);
  await expect(cluster.run({ specs: [{ action: "kill-node" }] })).rejects.toMatchObject({ code: "MESH_E_CHAOS_BUSY" });
  expect((await cluster.api<ClusterSummary>("/api/cluster")).chaos?.running).toBe(1);
  for (const name of survivors) {
    await eventually(`${name} no longer lists it`, async () => {
      const { entries } = await cluster.api(`/api/directory?as=${name}`);
      return !entries.some((entry: { name: string; state: string }) => entry.name === target.name);
    });
  }
  await cluster.revert(run);
  const { verdicts } = await cluster.until("the run is over", run, isOver);
  const [verdict] = verdicts;
  expect(failuresExceptTiming(verdict!)).toEqual([]);
  expect(verdict).toMatchObject({ reverted: true, targets: [target.name], withinMs: 5_000 });
  expect(verdict!.witnesses.map(({ name }) => name).sort()).toEqual(survivors);
  // No node can detect the kill at once, because a member is suspected only after 1.5 s of silence.
  for (const { waitedMs } of verdict!.witnesses) expect(waitedMs ?? 5_000).toBeGreaterThan(1_000);
  expect(verdict!.notes!.acknowledged).toBeGreaterThan(0);
  expect(verdict!.notes).toMatchObject({ lost: 0, doubled: 0 });
  await cluster.allAlive();
  expect((await cluster.nodes()).filter(({ name, live }) => live && name === target.name)).toHaveLength(1);

  const { events } = await cluster.api<EventList>("/api/events?limit=1000");
  const told = events.map(({ kind }) => kind).filter((kind) => kind.startsWith("chaos."));
  expect(told.reverse()).toEqual(
    ["injected", "detected", "reverted", "verdict", "ended"].map((kind) => `chaos.${kind}`),
  );
  const { console: own } = await cluster.api<ClusterSummary>("/api/cluster");
  const spans = await eventually("the spans have arrived", async () => {
    const { traces } = await cluster.api<TraceList>(`/api/traces?limit=500&kind=other&node=${own.name}`);
    const found = traces.find(({ rootName }) => rootName === "mesh.chaos.injected");
    return found !== undefined && (await cluster.api(`/api/traces/${found.traceId}`)).spans;
  });
  expect(spans.map(({ name }: { name: string }) => name).sort()).toEqual(
    ["detected", "injected", "reverted"].map((name) => `mesh.chaos.${name}`),
  );
});

test("neither the console nor an unknown node can be a target", async () => {
  const { console: own } = await cluster.api<ClusterSummary>("/api/cluster");
  for (const selector of [own.name, "console", "mesh9.broker.abcdef"])
    await expect(cluster.run({ specs: [{ action: "kill-node", selector }] })).rejects.toMatchObject({
      code: "MESH_E_UNKNOWN_NAME",
    });
});

test("without --chaos everything is refused; with it, the temporary files are gone after the stop", async () => {
  const plain = inject("cluster");
  const api = consoleApi(plain);
  await expect(api("/api/chaos/faults")).rejects.toMatchObject({ code: "MESH_E_NO_CHAOS" });
  const order = { method: "POST", body: JSON.stringify({ specs: [{ action: "kill-node" }] }) };
  await expect(api("/api/chaos/runs", order)).rejects.toMatchObject({ code: "MESH_E_NO_CHAOS" });
  const run = await mesh(["chaos", "run", "kill-node", "--attach", plain.dataDir], consoleEnv(plain));
  expect([run.code, run.stderr]).toEqual([1, expect.stringContaining("MESH_E_NO_CHAOS")]);
  const both = await mesh(["up", "--chaos", "--read-only"]);
  expect([both.code, both.stderr]).toEqual([2, expect.stringContaining("--read-only")]);
  const senses = ({ pid }: { pid: number }) => readdirSync(tmpdir()).includes(`meshwork-senses-${pid}`);
  expect([senses(plain), senses(cluster)]).toEqual([false, true]);
  await cluster.stop();
  expect(senses(cluster)).toBe(false);
});
