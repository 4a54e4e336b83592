/**
 * Tests that a node does not contact a member after learning of the member's death. If nodes sent the dead member the
 * gossip message `Disconnect`, every node would have to dial it. If the member then returned, it would get connections
 * from all nodes at once.
 */
import { expect, test } from "vitest";
import { Cluster } from "../node/cluster.js";

const NODES = 30;

test("after a death or a leave, only healing dials the node that is gone", () => {
  const cluster = new Cluster({ seed: 3, membership: { mesh: "sim" } });
  const { world, network } = cluster;
  cluster.bootSequentially(NODES, 50);
  world.runFor(60_000);
  for (const goes of ["kill", "stop"] as const) {
    const [victim] = world.random.sample(
      cluster.running().map(({ index }) => index),
      1,
    ) as [number];
    const id = cluster.idOf(victim);
    const dialled: number[] = [];
    const send = network.send.bind(network);
    network.send = (from, to, ...rest) => {
      if (to === victim && !network.connected(from, to)) dialled.push(from);
      send(from, to, ...rest);
    };
    cluster[goes](victim);
    const isKnown = () => cluster.running().every(({ membership }) => !membership!.directory.versionOf(id));
    expect(world.runFor(10_000, isKnown)).toBe(true);
    world.runFor(5_000);
    network.send = send;
    // Allow five attempts to connect to the dead node. It had up to five neighbours, and each may have sent it a
    // message before learning of its death.
    expect(dialled.length).toBeLessThanOrEqual(5);
  }
});
