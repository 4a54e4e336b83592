/**
 * Tests three nodes that a partition cuts off from the other members of their mesh. A second node must confirm each
 * death, and the three nodes can ask only each other. Each node accepts only a limited number of such questions per
 * second, so the three cannot check all unreachable members at once.
 */
import { expect, test } from "vitest";
import { QUIC } from "../net/profile.js";
import { Cluster } from "../node/cluster.js";

const NODES = 18;
const CUT_OFF = 3;

test.each([1, 2, 3, 4, 5, 6])(
  "three of 18 nodes that are cut off list only themselves after 75 s (seed %i)",
  (seed) => {
    const cluster = new Cluster({ seed, profile: QUIC, membership: { mesh: "mesh1" } });
    cluster.bootSequentially(NODES, 200);
    cluster.world.runFor(60_000);
    cluster.network.paths.partition((host) => (host < CUT_OFF ? 0 : 1));
    cluster.world.runFor(75_000);
    const listed = cluster.running().map(({ membership }) => membership?.directory.size);
    expect(listed).toEqual(cluster.running().map(({ index }) => (index < CUT_OFF ? CUT_OFF : NODES - CUT_OFF)));
  },
);

/**
 * A new node's first record lists only its seed as a neighbour. The seed soon stops being its neighbour, to make room
 * for the next node that joins. The record then names a wrong neighbour until the node renews it, which takes up to 45
 * s.
 */
test.each([1, 2, 3, 4, 5, 6, 7, 8])(
  "a seed and two nodes that are cut off also drop the nodes that have just joined (seed %i)",
  (seed) => {
    const cluster = new Cluster({ seed, profile: QUIC, membership: { mesh: "mesh1" } });
    cluster.bootSequentially(9, 200);
    cluster.world.runFor(20_000);
    for (let newcomers = 0; newcomers < 5; newcomers++) {
      cluster.boot(cluster.addHosts(1), [0]);
      cluster.world.runFor(2_000);
    }
    cluster.network.paths.partition((host) => (host < CUT_OFF ? 0 : 1));
    cluster.world.runFor(75_000);
    const listed = cluster.running().map(({ membership }) => membership?.directory.size);
    expect(listed.slice(0, CUT_OFF)).toEqual([CUT_OFF, CUT_OFF, CUT_OFF]);
  },
);
