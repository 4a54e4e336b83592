/**
 * Runs each scenario at a small size. Each test's title includes its random seed. For the scenario in swarm.ts, `npm
 * run sim -- replay SEED` prints the whole run. `npm run sim -- gates` checks, with 20 seeds, that gossip meets the
 * thresholds that iroh-gossip sets in its own tests.
 */
import { expect, test } from "vitest";
import { components, overlayOf } from "../measure/overlay.js";
import { PLAIN } from "../net/profile.js";
import { Cluster } from "../node/cluster.js";
import { runMassFailure } from "./mass-failure.js";
import { runRounds } from "./rounds.js";
import { runSwarm } from "./swarm.js";

test("seed 1: 100 nodes stay within upstream's limits", () => {
  const options = { seed: 1, nodes: 100, rounds: 10, latencyMaxMs: 100 } as const;
  const single = runRounds({ ...options, rounds: 30, senders: "single" });
  expect([single.ldh.mean < 15, single.rmr.mean < 0.2, single.missed]).toEqual([true, true, 0]);
  // `rmr` is the number of redundant copies of a broadcast per receiver. In the first round, every node forwards the
  // broadcast to all its neighbours, so `rmr` must exceed 1. A lower value would mean that some copies are not counted.
  expect(single.rmr.max).toBeGreaterThan(1);
  const random = runRounds({ ...options, senders: "random" });
  expect([random.ldh.mean < 18, random.rmr.mean < 1, random.missed]).toEqual([true, true, 0]);
});

test("seed 110: the same seed gives the same run, and another seed another run", () => {
  const run = (seed: number) => runSwarm({ seed, kinds: ["kill", "restart", "freeze", "loss", "flap"] });
  const first = run(110);
  expect(run(110)).toEqual(first);
  expect(run(154).trace).not.toBe(first.trace);
});

test("seed 4: 200 nodes that join through one contact at once settle and stop evicting each other", () => {
  const cluster = new Cluster({ seed: 4, profile: PLAIN });
  cluster.bootAll(200);
  cluster.world.runFor(10_000);
  const before = cluster.sentByKind.get("disconnect") ?? 0;
  cluster.world.runFor(10_000);
  expect((cluster.sentByKind.get("disconnect") ?? 0) - before).toBeLessThan(20);
  expect(components(overlayOf(cluster))).toEqual([200]);
});

test("seed 1: after half of 100 nodes died, the survivors form one component", () => {
  const result = runMassFailure({ seed: 1, nodes: 100, killShare: 0.5 });
  expect(result.deliveredAfterTwoCycles).toBe(1);
  expect(result.connectedAfterMs).toBeLessThanOrEqual(30_000);
});

test("seed 3: after 80 % died, the survivors keep asking until they form one component, although dials fail at once", () => {
  expect(runMassFailure({ seed: 3, nodes: 200, killShare: 0.8, dialTimeoutMs: 100 }).deliveredAfter30s).toBe(1);
});

test.each([2, 4, 8, 11])("swarm seed %i keeps the invariants", (seed) => {
  expect(runSwarm({ seed }).violations).toEqual([]);
});

test("without faults, 20 nodes have complete directories, and each broadcast is hashed only once", () => {
  const cluster = new Cluster({
    seed: 9,
    membership: { mesh: "quiet", spoil: { output: ({ kind }) => kind !== "dial" } },
  });
  cluster.bootAll(20);
  cluster.world.runFor(10_000);
  for (const node of cluster.running()) expect(node.membership?.directory.size).toBe(20);
  const { hashesComputed, verificationsComputed } = cluster.crypto;
  const published = cluster.running().reduce((sum, node) => sum + node.membership!.machine.version.sequence, 0);
  expect(hashesComputed).toBe(published + 1); // the extra hash is the id of the gossip swarm
  expect(verificationsComputed).toBe(0); // all signatures were made in this run
});
