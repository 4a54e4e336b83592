import type { LinkView, NodeView, ServiceGraph } from "@meshwork/console/api-types";
import { expect, test } from "vitest";
import { CellAllocator } from "../layout/cell-allocator.js";
import { crossFlows } from "../model/flows.js";
import { fieldMap } from "./field-layout.js";
import { meshMap } from "./map-model.js";

const MESHES = ["m1", "m2", "m3"];

const nodes = Array.from({ length: 300 }, (_, at) => {
  const [key, mesh] = [`n${at}`, MESHES[at % 3]!];
  const parts = { key, id: key, name: `${mesh}.broker.${at}`, mesh, type: "broker", state: "alive", live: true };
  return {
    value: { ...parts, observers: [], statsAgeMs: at < 6 ? 9_000 : 400 } as unknown as NodeView,
    receivedAtMs: 0,
  };
});

function fieldOf(
  edges: readonly (readonly [from: string, to: string, perMinute: number | null])[],
  ends: readonly (readonly [string, string])[],
) {
  const nodeEdges = edges.map(([from, to, callsPerMinute]) => ({
    key: `${from}>${to}`,
    from,
    to,
    calls: 1,
    errors: 0,
    ageMs: 0,
    callsPerMinute,
  }));
  const flows = crossFlows({ value: { nodeEdges } as unknown as ServiceGraph, receivedAtMs: 0 }, 0);
  const links = ends.map(([a, b]) => ({
    value: { key: `${a} ${b}`, mesh: "m1", a, b, aReports: true, bReports: true, ageMs: 90_000 } as LinkView,
    receivedAtMs: 0,
  }));
  const map = meshMap(nodes, links, flows, { nowMs: 0, oldAfterMs: 6_000 });
  return fieldMap(map, new CellAllocator(), { width: 1_200, height: 700 });
}

test("a pair of meshes has one curve with its total rate, however many nodes exchange messages", () => {
  const edges = nodes.slice(0, 90).map(({ value }, at) => {
    const to = nodes[at + 1]!.value.name!;
    return [value.name!, to, value.mesh === "m1" ? 2 : null] as const;
  });
  const { flows, sent } = fieldOf([...edges, ["m2.broker.1", "m1.broker.0", 5]], []);
  // 30 nodes of the mesh m1 each send 2 messages a minute to m2, and m2 sends 5 back, which makes 65. The totals of the
  // other two pairs of meshes are null, because each includes an unknown rate.
  expect(flows.map(({ perMinute }) => perMinute)).toEqual([65, null, null]);
  expect(sent.map(({ fromMesh, toMesh }) => `${fromMesh} ${toMesh}`)).toEqual(["m1 m2", "m2 m1", "m2 m3", "m3 m1"]);
  expect(fieldOf([], []).flows).toEqual([]);
});

test("a link is outdated if neither end has reported lately", () => {
  const { links } = fieldOf(
    [],
    [
      ["n0", "n3"],
      ["n3", "n6"],
    ],
  );
  expect(links.map(({ old }) => old)).toEqual([true, false]);
});
