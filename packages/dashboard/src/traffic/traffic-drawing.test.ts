import { expect, test } from "vitest";
import { typeColumns } from "./places.js";
import type { Traffic, TrafficLine } from "./traffic.js";
import { LABEL, NODE_BOX, SERVICE_BOX, type TrafficDrawing, trafficDrawing } from "./traffic-drawing.js";

const TYPES = ["gateway", "broker", "compute", "registry"];
const CALLS = [
  ["gateway", "broker"],
  ["gateway", "compute"],
  ["compute", "broker"],
  ["broker", "registry"],
] as const;

/** Builds traffic data for `count` nodes of each type in each mesh. The nodes call each other as in the demo. */
function trafficOf(count: number, meshes = ["m1", "m2"]): Traffic {
  const nodes = (mesh: string, type: string) => Array.from({ length: count }, (_, at) => `${mesh}.${type}.${at}`);
  const ends = meshes.flatMap((mesh) => TYPES.flatMap((type) => nodes(mesh, type).map((key) => ({ key, mesh, type }))));
  const line = (from: string, to: string): TrafficLine => ({
    key: `${from}>${to}`,
    from,
    to,
    isAcross: from.slice(0, 2) !== to.slice(0, 2),
    perMinute: 9,
    failedPerMinute: 0,
    p95Ms: 40,
    slowest: null,
  });
  const all = (from: readonly string[], to: readonly string[]) => from.flatMap((a) => to.map((b) => line(a, b)));
  const lines = meshes.flatMap((mesh) => CALLS.flatMap(([from, to]) => all(nodes(mesh, from), nodes(mesh, to))));
  const across = meshes.flatMap((mesh) =>
    meshes.flatMap((other) => (other === mesh ? [] : all(nodes(mesh, "gateway"), nodes(other, "broker")))),
  );
  return { ends, lines: [...lines, ...across] };
}

/** Returns the pairs of boxes or labels that overlap, and the boxes and labels that extend beyond the drawing. */
function faultsOf({ ends, lines, width, height }: TrafficDrawing): string[] {
  const labels = lines.flatMap(({ key, label }) => (label === null ? [] : [{ key, ...label, ...LABEL }]));
  const rects = [...ends, ...labels];
  return rects.flatMap((a, at) => [
    ...(a.x - a.width / 2 < 0 || a.x + a.width / 2 > width ? [`${a.key} x`] : []),
    ...(a.y - a.height / 2 < 0 || a.y + a.height / 2 > height ? [`${a.key} y`] : []),
    ...rects
      .slice(at + 1)
      .filter((b) => Math.abs(a.x - b.x) < (a.width + b.width) / 2 && Math.abs(a.y - b.y) < (a.height + b.height) / 2)
      .map((b) => `${a.key} covers ${b.key}`),
  ]);
}

test.each([
  [1, SERVICE_BOX, 366],
  [1, SERVICE_BOX, 728],
  [1, SERVICE_BOX, 900],
  [1, SERVICE_BOX, 1_540],
  [2, NODE_BOX, 366],
  [2, NODE_BOX, 900],
  [10, NODE_BOX, 900],
  [10, NODE_BOX, 1_540],
])("%d nodes of each type: boxes and labels cover nothing, at a width of %o and %d px", (count, box, width) => {
  const drawing = trafficDrawing(trafficOf(count), box, width);
  expect(faultsOf(drawing)).toEqual([]);
  expect(drawing.lines.some(({ label }) => label !== null)).toBe(true);
});

test("two meshes of services fit on phones and tablets, and fill a wide screen", () => {
  for (const width of [366, 728])
    expect(trafficDrawing(trafficOf(1), SERVICE_BOX, width).width).toBeLessThanOrEqual(width);
  expect(trafficDrawing(trafficOf(1), SERVICE_BOX, 1_540).width).toBe(1_540);
});

test("a phone also has room for a type that stands beside another on wide screens, and for many nodes", () => {
  const { ends, lines } = trafficOf(1);
  const own = { key: "m1.console.0", mesh: "m1", type: "console" };
  const call = { ...lines[0]!, key: "own", from: own.key, to: "m1.broker.0" };
  const drawing = trafficDrawing({ ends: [...ends, own], lines: [...lines, call] }, SERVICE_BOX, 366);
  expect(drawing.width).toBeLessThanOrEqual(366);
  expect(faultsOf(drawing)).toEqual([]);
  expect(trafficDrawing(trafficOf(10), NODE_BOX, 366).width).toBeLessThanOrEqual(366);
});

test("callers stand before those that they call, even in cycles", () => {
  const calls = CALLS.map(([from, to]) => ({ from, to }));
  expect([...typeColumns(TYPES, calls)].sort(([, a], [, b]) => a - b).map(([type]) => type)).toEqual([
    "gateway",
    "compute",
    "broker",
    "registry",
  ]);
  const looped = typeColumns(
    ["a", "b"],
    [
      { from: "a", to: "b" },
      { from: "b", to: "a" },
      { from: "b", to: "b" },
    ],
  );
  expect([...looped.values()].sort()).toEqual([0, 1]);
});
