/**
 * Tests the checks that judge the behaviour of whole meshes. Each check is given made-up observations of a faulty mesh,
 * and must report the fault.
 */
import { expect, test } from "vitest";
import type { Change } from "../cluster/agent-protocol.js";
import { isolationProblems, missingTypes, type ObservedNode, swarmProblems, unanswered } from "./mesh-checks.js";

const seen = (name: string, observes: string[] = []): ObservedNode => ({
  name,
  mesh: name.split(".")[0] ?? "",
  id: `id of ${name}`,
  observes,
});
const change = (id: string, mesh: string, kind: Change["kind"] = "joined"): Change => ({
  kind,
  id,
  mesh,
  generation: 1,
  addresses: [],
  atMs: 0,
});

test("reports a missing answer, and a run without any request", () => {
  expect(unanswered([{ from: "a", to: "b" }])).toEqual([]);
  expect(unanswered([{ from: "a", to: "b", code: "MESH_E_TIMEOUT" }])).toEqual(["b did not answer a: MESH_E_TIMEOUT"]);
  expect(unanswered([])).toEqual(["no request was sent"]);
});

test("reports a type that a node did not reach", () => {
  const nodes = [seen("m.broker.aaaaaa")];
  const answers = [{ from: "m.broker.aaaaaa", to: "m.broker.bbbbbb" }];
  expect(missingTypes(nodes, ["broker"], answers)).toEqual([]);
  expect(missingTypes(nodes, ["broker", "gateway"], answers)).toEqual(["m.broker.aaaaaa reached no gateway"]);
  expect(missingTypes(nodes, ["broker"], [{ from: "m.broker.aaaaaa", to: "other.broker.bbbbbb" }])).toHaveLength(1);
});

const swarm = [
  { name: "a", id: "1", neighbors: ["2"], gossipReceived: 3 },
  { name: "b", id: "2", neighbors: ["1", "3"], gossipReceived: 3 },
  { name: "c", id: "3", neighbors: ["2"], gossipReceived: 3 },
];
const swarmWith = (at: number, more: Partial<(typeof swarm)[number]>) =>
  swarmProblems(
    swarm.map((observation, index) => (index === at ? { ...observation, ...more } : observation)),
    5,
  );

test("reports a swarm that is split, has one-sided links, lacks gossip, has too many neighbours or a single node", () => {
  expect(swarmProblems(swarm, 5)).toEqual([]);
  expect(swarmWith(2, { neighbors: [] })).toEqual(["c has no neighbour", "the overlay connects 2 of 3 nodes"]);
  expect(swarmWith(1, { neighbors: ["1"] })).toEqual(["the overlay connects 2 of 3 nodes"]);
  expect(swarmWith(0, { gossipReceived: 0 })).toEqual(["a received no gossip"]);
  expect(swarmWith(0, { neighbors: ["2", "9"] })).toEqual(["a has a link to an unknown node: 9"]);
  expect(swarmProblems(swarm, 1)).toHaveLength(1);
  expect(swarmProblems(swarm.slice(0, 1), 5).at(-1)).toBe("the overlay connects 1 of 1 nodes");
});

const [broker, gateway, stranger] = [
  seen("m1.broker.aaaaaa"),
  seen("m1.gateway.bbbbbb", ["m2"]),
  seen("m2.broker.cccccc"),
];
const crossing = [{ from: broker.name, to: stranger.name, code: "MESH_E_UNKNOWN_MESH" }];
const isolation = (more: { listed?: string[]; heard?: Change; attempts?: typeof crossing }) =>
  isolationProblems(
    [broker, gateway, stranger],
    [
      { observer: broker, ids: more.listed ?? [broker.id, gateway.id] },
      { observer: gateway, ids: [broker.id, gateway.id, stranger.id] },
    ],
    [{ observer: broker, change: more.heard ?? change(gateway.id, "m1") }],
    more.attempts ?? crossing,
  );

test("reports a mesh that is visible in another one", () => {
  expect(isolation({})).toEqual([]);
  expect(isolation({ listed: [stranger.id] })).toHaveLength(1);
  expect(isolation({ listed: ["nobody's"] })).toHaveLength(1);
  expect(isolation({ heard: change(stranger.id, "m2") })).toHaveLength(1);
  expect(isolation({ attempts: [] })).toEqual(["no request across meshes was tried"]);
  const [attempt] = crossing as [(typeof crossing)[number]];
  expect(isolation({ attempts: [{ ...attempt, code: "MESH_E_TIMEOUT" }] })).toHaveLength(1);
  expect(isolationProblems([], [], [], crossing)).toEqual(["no directory was checked"]);
});
