import { expect, test, vi } from "vitest";
import type { ClusterNode } from "../cluster/cluster-node.js";
import type { Stage } from "./fault.js";
import { cpuStarvation, diskFull } from "./resources.js";

/**
 * Runs the disk-full fault on a target node that eight other nodes watch. `lostBy` of these nodes drop the target from
 * their directories before the fault kills the target.
 */
async function fillDiskOf(lostBy: number) {
  const did: string[] = [];
  const note = (what: string) => vi.fn(async () => void did.push(what));
  const target = { id: "n1", name: "mesh1.broker-n1", mesh: "mesh1", host: { name: "h1" }, crash: note("killed") };
  const witnesses = Array.from({ length: 8 }, (_, at) => ({
    until: async () => (at < lostBy ? { atMs: 1 } : undefined),
  }));
  const cluster = {
    settle: note("settled"),
    restart: note("started"),
    injector: { fillDisk: note("filled") },
    whoSee: () => [target, ...witnesses],
  };
  const stage = { cluster, pick: () => [target as unknown as ClusterNode] } as unknown as Stage;
  const run = await diskFull.prepare(stage);
  return { did, injected: run.inject() };
}

test("disk-full: a node that survives the full disk is killed, even if another fault separates some witnesses from it", async () => {
  const { did, injected } = await fillDiskOf(3);
  await injected;
  expect(did).toEqual(["settled", "filled", "killed"]);
});

test("disk-full: a node that disappears before it is killed fails the fault", async () => {
  const { did, injected } = await fillDiskOf(8);
  await expect(injected).rejects.toThrow(
    "most witnesses dropped the node while it should have kept running on the full disk",
  );
  expect(did).toEqual(["settled", "filled"]);
});

test.each([
  [0.9, undefined],
  [0.01, "the CPU quota throttled the node for only 1 % of the time: the fault had no effect"],
])(
  "cpu-starvation is proven by the kernel's count of throttled periods, not by slow answers (%d)",
  async (throttled, problem) => {
    const target = { id: "n1", mesh: "mesh1", host: { name: "h1" }, call: async () => ({}) };
    const injector = { limitCpu: async () => {}, unlimit: async () => throttled };
    const cluster = { injector, members: () => [target] };
    const run = await cpuStarvation.prepare({ cluster, pick: () => [target] } as unknown as Stage);
    await run.inject();
    await run.revert(new AbortController().signal);
    expect(await run.verifyHealed?.()).toBe(problem);
  },
);
