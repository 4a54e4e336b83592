/**
 * A chaos run checks certain invariants. These tests violate each invariant on purpose, and expect the violation to be
 * reported.
 */
import { expect, test } from "vitest";
import type { Cluster } from "../cluster/cluster.js";
import type { ClusterNode } from "../cluster/cluster-node.js";
import type { FaultRun } from "../faults/fault.js";
import { checkInvariants } from "./invariants.js";

interface Fake {
  readonly name: string;
  readonly mesh: string;
  readonly changes?: readonly { readonly kind: string; readonly id: string; readonly mesh: string }[];
  readonly notes?: readonly object[];
  readonly received?: readonly string[];
  readonly opened?: number;
  readonly sizes?: Readonly<Record<string, number>>;
}

const acknowledged = (note: string) => ({ kind: "acknowledged", note, to: "b", sentAtMs: 1 });

async function violationsOf(fakes: readonly Fake[], excuses?: FaultRun["excuses"], changing: readonly string[] = []) {
  const nodes = fakes.map(({ name, mesh, changes = [], notes = [], opened = 0, sizes = {} }) => ({
    id: name,
    name,
    mesh,
    changes,
    notes,
    isRunning: true,
    call: async () => ({ connectionsOpened: opened, sizes }),
  })) as unknown as ClusterNode[];
  const cluster = {
    nodes,
    everybody: nodes,
    disturbances: () => [],
    isChanging: (id: string) => changing.includes(id),
    receivedNotes: () => fakes.flatMap(({ received = [] }) => received),
  } as unknown as Cluster;
  const run = { targets: nodes.slice(0, 1), excuses } as unknown as FaultRun;
  const before = new Map(nodes.map((node) => [node, { connectionsOpened: 0, sizes: {} }]));
  return (await checkInvariants(cluster, run, before, 0)).violations;
}

const a: Fake = { name: "a", mesh: "mesh1" };

test("a healthy cluster has no violations", async () => {
  const b = { name: "b", mesh: "mesh1", notes: [acknowledged("1")], received: ["1", "unacknowledged"] };
  expect(await violationsOf([a, b])).toEqual([]);
});

test("a death counts as false unless the fault excuses it", async () => {
  const b = { name: "b", mesh: "mesh1", changes: [{ kind: "dead", id: "a", mesh: "mesh1" }] };
  expect(await violationsOf([a, b])).toEqual(["false death: b considers a dead"]);
  expect(await violationsOf([a, b], (_, id) => id === "a")).toEqual([]);
  expect(await violationsOf([a, b], undefined, ["a"])).toEqual([]);
});

test("the other mesh must lose neither members nor messages", async () => {
  const c = {
    name: "c",
    mesh: "mesh2",
    changes: [{ kind: "left", id: "d", mesh: "mesh2" }],
    notes: [{ kind: "failed", to: "d", code: "MESH_E_TIMEOUT", sentAtMs: 1 }],
  };
  expect(await violationsOf([a, c])).toEqual([
    "mesh2 was affected: c lost d (left)",
    "mesh2 was affected: 1 messages of c failed (to d: MESH_E_TIMEOUT)",
  ]);
  expect(await violationsOf([a, c], undefined, ["d"])).toEqual([]);
  // An observer in mesh2 also reports changes of mesh1, which the fault hit. These reports do not mean that the fault
  // has spread to mesh2.
  expect(
    await violationsOf([a, { name: "c", mesh: "mesh2", changes: [{ kind: "left", id: "a", mesh: "mesh1" }] }]),
  ).toEqual([]);
});

test("acknowledged messages that were lost or processed twice are found", async () => {
  const b = { name: "b", mesh: "mesh1", notes: [acknowledged("1"), acknowledged("2")], received: ["2", "2"] };
  expect(await violationsOf([a, b])).toEqual(["1 acknowledged messages lost", "1 messages processed twice"]);
});

test("a connection storm is found", async () => {
  expect(await violationsOf([a, { name: "b", mesh: "mesh1", opened: 1_000 }])).toEqual([
    "connection storm: b opened 1000 (bound 12)",
  ]);
});

test("a queue that does not drain is found on any node", async () => {
  expect(await violationsOf([a, { name: "c", mesh: "mesh2", sizes: { bufferedBytes: 1 << 20 } }])).toEqual([
    "growing queue: c has 1048576 bufferedBytes, 0 before the fault",
  ]);
});
