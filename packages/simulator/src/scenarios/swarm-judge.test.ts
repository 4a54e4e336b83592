/** Tests the checks of the swarm scenario (swarm.ts). Each test plants a bug, which the checks must report. */
import type { TopicMessage } from "@meshwork/protocol";
import { describe, expect, test } from "vitest";
import type { Cluster } from "../node/cluster.js";
import type { SimNode } from "../node/sim-node.js";
import { runSwarm } from "./swarm.js";

/**
 * With this random seed, the simulated swarm has ten nodes. The runs inject only broadcasts and no faults, so any
 * violation comes from the bug that a test has planted with `spoil`.
 */
const SEED = 27;
const run = (spoil?: (cluster: Cluster) => void) =>
  runSwarm({ seed: SEED, kinds: ["broadcast"], ...(spoil === undefined ? {} : { spoil }) });

const eachNode = (spoil: (node: SimNode, cluster: Cluster) => void) => (cluster: Cluster) => {
  for (const node of cluster.running()) spoil(node, cluster);
};

test(`seed ${SEED}: finds nothing if nothing is broken`, () => {
  const { nodes, kinds, violations, unrecovered } = run();
  expect([nodes, kinds, violations, unrecovered]).toEqual([10, ["broadcast"], [], []]);
});

describe(`seed ${SEED}: reports broken invariants`, () => {
  test.each<[string, string, (node: SimNode, cluster: Cluster) => void]>([
    [
      "the own id among the neighbours",
      "own id in a view",
      ({ router, id }) => {
        const active = router.activeView.bind(router);
        router.activeView = (topic) => [...active(topic).slice(1), id];
      },
    ],
    [
      "a neighbour among the passive peers",
      "a peer is in both views",
      ({ router }) => {
        router.passiveView = (topic) => router.activeView(topic);
      },
    ],
    [
      "a passive view beyond its capacity",
      "a view is too large",
      ({ router }) => {
        router.passiveView = () => Array.from({ length: 31 }, (_, count) => `peer ${count}`);
      },
    ],
    [
      "a lazy peer that is no neighbour",
      "an eager or lazy peer is no neighbour",
      ({ router }) => {
        router.lazyPeers = () => ["a stranger"];
      },
    ],
    [
      "members that do not exist",
      "members of",
      ({ membership }) => {
        Object.defineProperty(membership!.directory, "size", { get: () => 1_000 });
      },
    ],
    [
      "a directory that goes back in time",
      "directory went back",
      ({ membership }) => {
        const { directory } = membership!;
        const entries = directory.entries.bind(directory);
        let looks = 0;
        directory.entries = () => {
          looks++;
          return entries().map((entry) => ({ ...entry, record: { ...entry.record, sequence: -looks } }));
        };
      },
    ],
    [
      "an own record of another life",
      "the node's own record belongs to another life",
      ({ membership, id }) => {
        const { directory } = membership!;
        const get = directory.get.bind(directory);
        directory.get = (of) => {
          const entry = get(of);
          if (of !== id || entry === undefined) return entry;
          return { ...entry, record: { ...entry.record, generation: entry.record.generation + 1 } };
        };
      },
    ],
    [
      "sync sessions without bound",
      "too many sync sessions",
      ({ membership }) => {
        membership!.sizes = () => ({ syncSessions: 33 });
      },
    ],
    [
      "a state machine that throws",
      "Plumtree invariant 2",
      ({ router }) => {
        router.handle = () => {
          throw new Error("Plumtree invariant 2: a peer is eager and lazy");
        };
      },
    ],
  ])("%s", (_what, expected, spoil) => {
    const { violations } = run(eachNode(spoil));
    expect(violations.filter((violation) => violation.includes(expected))).not.toEqual([]);
  });
});

describe(`seed ${SEED}: reports what does not recover`, () => {
  test.each<[string, string, (cluster: Cluster) => void]>([
    [
      "a split that nothing heals",
      "components of",
      ({ network: { paths } }) => {
        paths.partition((host) => host % 2);
        paths.healAll = () => {};
      },
    ],
    [
      "links that only one end knows",
      "one-sided links",
      eachNode((node, cluster) => {
        const neighbors = node.neighbors.bind(node);
        node.neighbors = () => {
          const own = neighbors();
          const strangers = cluster.running().filter(({ id }) => id !== node.id && !own.includes(id));
          return [...own, ...strangers.slice(0, 1).map(({ id }) => id)];
        };
      }),
    ],
    [
      "a directory that forgets",
      "not the newest record at 0 of ",
      (cluster) => {
        const { directory, machine } = cluster.nodes[0]!.membership!;
        expect(machine.version.generation).toBe(1);
        directory.entries = () => [];
      },
    ],
    [
      "a swarm that loses a message",
      "a broadcast reached ",
      eachNode((node) => {
        const onFrame = node.onFrame.bind(node);
        node.onFrame = (from, lane, payload) => {
          const message = payload as TopicMessage;
          if (message.kind === "gossip" && Buffer.from(message.content).toString() === "alive") return;
          onFrame(from, lane, payload);
        };
      }),
    ],
  ])("%s", (_what, expected, spoil) => {
    const { violations, unrecovered } = run(spoil);
    expect(violations).toEqual([]);
    expect(unrecovered.filter((what) => what.includes(expected))).not.toEqual([]);
  });
});
