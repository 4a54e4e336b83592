/**
 * Tests groups of nodes that run only the gossip protocol: how nodes join, repair neighbour relations, return, leave
 * and idle.
 */
import { DEFAULT_GOSSIP_CONFIG } from "@meshwork/protocol";
import { describe, expect, test } from "vitest";
import { components, oneSidedLinks, overlayOf } from "../measure/overlay.js";
import { Cluster } from "../node/cluster.js";

const MINUTE_MS = 60_000;

/**
 * Boots host 0, and then all other hosts with host 0 as their seed, `spacingMs` apart. `probeLinks` makes the nodes
 * probe their neighbours. Without these probes, some nodes would keep a neighbour that does not list them in return.
 */
function swarm(seed: number, count: number, spacingMs = 0, probeLinks = true): Cluster {
  const cluster = new Cluster({ seed, probeLinks });
  cluster.addHosts(count);
  for (let index = 0; index < count; index++) {
    cluster.boot(index, index === 0 ? [] : [0]);
    cluster.world.runFor(spacingMs);
  }
  return cluster;
}

const partsOf = (cluster: Cluster) => components(overlayOf(cluster));
const most = (values: readonly number[]) => values.reduce((a, b) => Math.max(a, b), 0);

function expectToReachAll(cluster: Cluster, from: number): void {
  const stat = cluster.broadcast(from, `from ${from}`);
  cluster.world.runFor(5_000);
  expect(stat.deliveries).toBe(cluster.running().length - 1);
}

describe.each([1, 212_312])("seed %i", (seed) => {
  test.each([
    [20, 0],
    [20, 50],
    [100, 0],
    [100, 50],
  ])(
    "%i nodes that join through one contact, %i ms apart, form one swarm within 15 s, without one-sided links",
    (count, spacingMs) => {
      const cluster = swarm(seed, count, spacingMs);
      // If many nodes join through one seed at once, the seed and a node may disagree about whether they are
      // neighbours. The gossip protocol repairs such disagreements after 9 s.
      cluster.world.runFor(15_000);
      expect(partsOf(cluster)).toEqual([count]);
      cluster.world.runFor(3 * MINUTE_MS);
      expect(partsOf(cluster)).toEqual([count]);
      expect(oneSidedLinks(overlayOf(cluster))).toEqual([]);
      for (const node of cluster.running()) expect(node.neighbors().length).toBeGreaterThanOrEqual(2);
    },
  );

  test("an idle swarm only shuffles and does not grow", () => {
    const cluster = swarm(seed, 50);
    const marks = () =>
      most(cluster.running().map(({ router }) => router.sizes().pendingNeighbors! + router.sizes().keepMarks!));
    cluster.world.runFor(5 * MINUTE_MS);
    const before = new Map<string, number>(cluster.sentByKind);
    const marksBefore = marks();
    cluster.world.runFor(10 * MINUTE_MS);
    const after = new Map<string, number>(cluster.sentByKind);
    const perNodeMinute = (kind: string) => ((after.get(kind) ?? 0) - (before.get(kind) ?? 0)) / 500;
    expect(perNodeMinute("shuffle")).toBeLessThanOrEqual(7);
    expect(perNodeMinute("shuffle-reply")).toBeLessThanOrEqual(1.5);
    expect(perNodeMinute("neighbor") + perNodeMinute("disconnect")).toBeLessThanOrEqual(0.5);
    expect(perNodeMinute("join") + perNodeMinute("forward-join")).toBe(0);
    expect(marks()).toBeLessThanOrEqual(marksBefore + 10);
  });

  test("retries find a contact that was down at first", () => {
    const cluster = new Cluster({ seed });
    cluster.addHosts(10);
    for (let index = 1; index < 10; index++) cluster.boot(index, [0]);
    cluster.world.runFor(20_000);
    expect(partsOf(cluster)).toEqual(new Array(9).fill(1));
    cluster.boot(0, []);
    cluster.world.runFor(45_000); // the next retry is at most 36 s away
    expect(partsOf(cluster)).toEqual([10]);
  });

  test("a node rejoins by itself after all others restarted", () => {
    const cluster = swarm(seed, 12);
    cluster.world.runFor(2 * MINUTE_MS);
    const others = cluster.running().flatMap(({ index }) => (index === 5 ? [] : [index]));
    cluster.killMany(others);
    cluster.world.runFor(MINUTE_MS);
    expect(cluster.nodes[5]!.neighbors()).toEqual([]);
    for (const index of others) cluster.boot(index, index === 0 ? [] : [0]);
    cluster.world.runFor(45_000);
    expect(partsOf(cluster)).toEqual([12]);
    expectToReachAll(cluster, 5);
  });

  test("a node that quits leaves all active views, and the others stay connected", () => {
    const cluster = swarm(seed, 30);
    cluster.world.runFor(2 * MINUTE_MS);
    cluster.stop(4);
    cluster.world.runFor(2_000);
    for (const node of cluster.running()) expect(node.neighbors()).not.toContain(cluster.idOf(4));
    expect(partsOf(cluster)).toEqual([29]);
    expectToReachAll(cluster, 9);
  });

  test("a node that is killed and restarted at once becomes a neighbour again", () => {
    const cluster = swarm(seed, 20);
    cluster.world.runFor(MINUTE_MS);
    cluster.restart(3, [0]);
    cluster.world.runFor(2_000);
    expect(cluster.nodes[3]!.neighbors().length).toBeGreaterThan(0);
    cluster.world.runFor(MINUTE_MS);
    expect(oneSidedLinks(overlayOf(cluster))).toEqual([]);
    expectToReachAll(cluster, 3);
  });
});

test("small meshes whose views cannot all be full become as idle as others", () => {
  const rates = [7, 8, 9, 10, 12].flatMap((count) =>
    [1, 2, 3, 4].map((seed) => {
      const cluster = swarm(seed, count, 50, false);
      cluster.world.runFor(5 * MINUTE_MS);
      const requests = () => cluster.sentByKind.get("neighbor")! + (cluster.sentByKind.get("disconnect") ?? 0);
      const before = requests();
      cluster.world.runFor(10 * MINUTE_MS);
      return (requests() - before) / (10 * count);
    }),
  );
  // `rates` counts the messages with which nodes ask for neighbours or disconnect, per node and minute. The rates stay
  // low, because only one or two nodes are refused as neighbours. Such a node sends no new requests after ten refusals.
  // It may get a few more refusals, for requests that it has already sent.
  expect(most(rates)).toBeLessThan(6);
});

describe("links", () => {
  const holds = (cluster: Cluster, node: number, other: number) =>
    cluster.nodes[node]!.neighbors().includes(cluster.idOf(other));
  const linkOf = (cluster: Cluster, a: number, b: number) => {
    if (holds(cluster, a, b) !== holds(cluster, b, a)) return "one-sided";
    return holds(cluster, a, b) ? "two-sided" : "gone";
  };
  type Mend = (cluster: Cluster, holder: number, loser: number) => void;
  const tell = (kind: "repair" | "drop", cluster: Cluster, node: number, other: number) =>
    cluster.nodes[node]!.handle({ kind, peer: cluster.idOf(other) });

  /**
   * Waits until no shuffle (the gossip protocol's periodic exchange of peers) is about to happen. All nodes shuffle at
   * the start of each minute. The tests below repair a one-sided neighbour relation, and a shuffle at the same moment
   * could make it one-sided again.
   */
  const betweenShuffles = ({ world }: Cluster) => {
    if (world.nowMs % MINUTE_MS > 50_000) world.runFor(MINUTE_MS + 5_000 - (world.nowMs % MINUTE_MS));
  };

  /**
   * Repeatedly makes a neighbour relation one-sided: the node `holder` lists the node `loser`, but `loser` does not
   * list `holder`. The callback `mend` then repairs or drops the relation. Returns how often each final state occurred.
   */
  const partAndMend = (count: number, mend: Mend): Map<string, number> => {
    const ends = new Map<string, number>();
    for (let seed = 1; seed <= 4; seed++) {
      const cluster = new Cluster({ seed });
      const { world } = cluster;
      cluster.bootAll(count);
      world.runFor(2 * MINUTE_MS + 5_000);
      for (let holder = 0; holder < count; holder++) {
        betweenShuffles(cluster);
        const loser = cluster.indexOf(cluster.nodes[holder]!.neighbors()[seed % 3]!);
        const goodbye = { kind: "disconnect", alive: true } as const;
        cluster.nodes[loser]!.handle({ kind: "message", from: cluster.idOf(holder), message: goodbye });
        // The node `loser` has just dropped its neighbour `holder`. If there are enough nodes, a third node takes the
        // free place among the neighbours of `loser`.
        const third = cluster.nodes.findIndex(
          (_, index) => ![holder, loser].includes(index) && !holds(cluster, loser, index),
        );
        if (third >= 0) cluster.nodes[third]!.handle({ kind: "join", peers: [cluster.idOf(loser)] });
        world.runFor(1_000);
        if (linkOf(cluster, holder, loser) !== "one-sided") continue;
        mend(cluster, holder, loser);
        world.runFor(2_000);
        const end = linkOf(cluster, holder, loser);
        ends.set(end, (ends.get(end) ?? 0) + 1);
      }
    }
    return ends;
  };

  test.each<[string, Mend]>([
    ["the end that holds it", (cluster, holder, loser) => tell("repair", cluster, holder, loser)],
    ["the end that does not", (cluster, holder, loser) => tell("repair", cluster, loser, holder)],
    [
      "both at once",
      (cluster, holder, loser) => {
        tell("repair", cluster, holder, loser);
        tell("repair", cluster, loser, holder);
      },
    ],
  ])(
    "after a repair by %s, a one-sided link is two-sided if there is room, and otherwise two-sided or gone",
    (_, mend) => {
      const small = partAndMend(5, mend);
      expect(small.get("two-sided")).toBeGreaterThan(10);
      expect([...small.keys()]).toEqual(["two-sided"]);
      const large = partAndMend(30, mend);
      expect(large.get("gone")).toBeGreaterThan(30);
      expect([...large.keys()]).not.toContain("one-sided");
    },
  );

  test("repairing a two-sided link changes nothing, and repairing no link never makes a one-sided one", () => {
    const cluster = swarm(1, 20);
    cluster.world.runFor(2 * MINUTE_MS + 5_000);
    for (let node = 0; node < 20; node++) {
      betweenShuffles(cluster);
      const held = cluster.indexOf(cluster.nodes[node]!.neighbors()[0]!);
      tell("repair", cluster, node, held);
      tell("repair", cluster, node, node);
      cluster.world.runFor(1_000);
      expect(linkOf(cluster, node, held)).toBe("two-sided");
      const other = cluster.nodes.findIndex((_, index) => index !== node && !holds(cluster, node, index));
      tell("repair", cluster, node, other);
      cluster.world.runFor(1_000);
      expect(linkOf(cluster, node, other)).not.toBe("one-sided");
    }
  });

  test.each([
    ["the end that holds it", true],
    ["the end that does not", false],
  ])("a one-sided link that is dropped by %s is gone, or two-sided again after a new request", (_, byHolder) => {
    const drop: Mend = (cluster, holder, loser) => {
      const [node, other] = byHolder ? [holder, loser] : [loser, holder];
      tell("drop", cluster, node, other);
      expect(holds(cluster, node, other)).toBe(false);
    };
    expect([...partAndMend(5, drop).keys()]).not.toContain("one-sided");
    const large = partAndMend(30, drop);
    expect(large.get("gone")).toBeGreaterThan(30);
    expect([...large.keys()]).not.toContain("one-sided");
  });

  test("dropping a link ends it at both ends and keeps both peers as candidates, and its place is taken again", () => {
    const cluster = swarm(3, 20);
    const { topic, world } = cluster;
    // Wait until each node has learned of other nodes through the periodic exchange of peers (shuffle).
    world.runFor(2 * DEFAULT_GOSSIP_CONFIG.shuffleIntervalMs);
    const node = cluster.nodes[4]!;
    const other = cluster.nodes[cluster.indexOf(node.neighbors()[0]!)]!;
    const before = node.neighbors().length;
    node.handle({ kind: "drop", peer: other.id });
    expect(node.router.passiveView(topic)).toContain(other.id);
    world.runFor(200);
    expect(linkOf(cluster, node.index, other.index)).toBe("gone");
    expect(other.router.passiveView(topic)).toContain(node.id);
    world.runFor(5_000);
    expect(node.neighbors().length).toBe(before);
    expect(partsOf(cluster)).toEqual([20]);
  });
});
