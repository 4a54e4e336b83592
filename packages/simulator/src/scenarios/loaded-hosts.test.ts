/**
 * Tests failure detection on an overloaded machine, whose processes get CPU time so rarely that all their timers fire
 * late.
 */
import { expect, test } from "vitest";
import { MembershipWatch } from "../measure/membership-watch.js";
import { Cluster } from "../node/cluster.js";

const NODES = 20;
const KILLED = 5;

test.each([
  {
    name: "freezes for 0.5 s every 2 s",
    stallMs: { least: 300, most: 600 },
    runMs: { least: 1_000, most: 3_000 },
  },
  { name: "frozen half of the time", stallMs: { least: 100, most: 1_500 }, runMs: { least: 500, most: 1_500 } },
])("dead nodes are detected within a minute, and no live node is declared dead: $name", ({ stallMs, runMs }) => {
  const cluster = new Cluster({ seed: 1, membership: { mesh: "sim" } });
  const { world, network } = cluster;
  const watch = new MembershipWatch(cluster);
  cluster.bootSequentially(NODES, 50);
  world.runFor(30_000);
  const stall = (index: number) => {
    if (cluster.nodes[index] === undefined) return;
    network.freeze(index);
    world.after(world.random.between(stallMs.least, stallMs.most), () => {
      if (cluster.nodes[index] === undefined) return;
      network.thaw(index);
      world.after(world.random.between(runMs.least, runMs.most), () => stall(index));
    });
  };
  for (const { index } of cluster.running()) world.after(world.random.between(0, runMs.most), () => stall(index));
  world.runFor(30_000);
  expect(watch.marks).toBe(0);
  watch.kill(world.random.sample([...cluster.nodes.keys()], KILLED));
  world.runFor(60_000);
  expect(watch.detections().missing).toBe(0);
  // Each survivor declared all killed nodes dead, and no other node.
  expect(watch.marks).toBe(KILLED * (NODES - KILLED));
  expect(Math.max(...watch.floodsPerDeath())).toBeLessThanOrEqual(5);
});
