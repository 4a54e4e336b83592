import type { NodeEdge, NodeView, ServiceEdge } from "@meshwork/console/api-types";
import { expect, test } from "vitest";
import { failedShare, nodeTraffic, quietLines, serviceTraffic, withoutLines } from "./traffic.js";

function edge(from: string, to: string, parts: Partial<ServiceEdge> = {}): ServiceEdge {
  const ref = (text: string) => ({ mesh: text.split(".")[0]!, service: text.split(".")[1]! });
  return {
    key: `${from}>${to}:${parts.operation}`,
    from: ref(from),
    to: ref(to),
    operation: "produce",
    calls: 10,
    errors: 0,
    meanMs: 1,
    maxMs: 9,
    p50Ms: 1,
    p95Ms: 5,
    p99Ms: 9,
    ageMs: 0,
    callsPerMinute: 6,
    failedPerMinute: 0,
    isStream: false,
    ...parts,
  };
}

test("all operations between two services share a line, with the p95 of the slowest", () => {
  const edges = [
    edge("m1.gateway", "m1.broker"),
    edge("m1.gateway", "m1.broker", { operation: "buy", p95Ms: 80, callsPerMinute: 4, failedPerMinute: 1 }),
    // This operation is no longer called, so it must not count as the slowest.
    edge("m1.gateway", "m1.broker", { operation: "old", p95Ms: 900, callsPerMinute: 0 }),
    edge("m1.gateway", "m1.broker", { operation: "file", p95Ms: 8_000, isStream: true }),
    edge("m1.gateway", "m2.broker", { callsPerMinute: null }),
  ];
  const { ends, lines } = serviceTraffic({ services: [{ mesh: "m1", service: "idle" }], edges });
  expect(ends.map(({ key }) => key)).toEqual(["m1.broker", "m1.gateway", "m1.idle", "m2.broker"]);
  expect(lines).toEqual([
    {
      key: "m1.gateway>m1.broker",
      from: "m1.gateway",
      to: "m1.broker",
      isAcross: false,
      perMinute: 16,
      failedPerMinute: 1,
      p95Ms: 80,
      slowest: "buy",
    },
    expect.objectContaining({ isAcross: true, perMinute: null, slowest: "produce" }),
  ]);
  expect(lines.map(failedShare)).toEqual([1 / 16, 0]);
});

test("after a chaos run, the map has neither its lines nor its services any more, unless one is chosen", () => {
  const node = (name: string, live = true) => ({ mesh: "m1", type: name, live }) as NodeView;
  const nodes = [node("gateway"), node("broker"), node("idle"), node("victim", false)];
  const traffic = serviceTraffic({
    services: ["gateway", "broker", "idle", "victim"].map((service) => ({ mesh: "m1", service })),
    edges: [
      edge("m1.gateway", "m1.broker"),
      edge("m1.broker", "m1.gateway", { operation: "chaos.note", callsPerMinute: 0 }),
      edge("m1.victim", "m1.idle", { operation: "chaos.note", callsPerMinute: 0 }),
    ],
  });
  const keysOf = (chosen: string | null) => {
    const { ends, lines } = withoutLines(traffic, quietLines(traffic, chosen), nodes);
    return [ends, lines].map((all) => all.map(({ key }) => key).join(" "));
  };
  expect(keysOf(null)).toEqual(["m1.broker m1.gateway m1.idle", "m1.gateway>m1.broker"]);
  expect(keysOf("m1.victim>m1.idle")).toEqual([
    "m1.broker m1.gateway m1.idle m1.victim",
    "m1.gateway>m1.broker m1.victim>m1.idle",
  ]);
});

test("the map of nodes has all live nodes, and only lines on which something was called lately", () => {
  const between = (from: string, to: string, callsPerMinute: number) =>
    ({ key: `${from}>${to}`, from, to, callsPerMinute, failedPerMinute: 0, p95Ms: 3 }) as NodeEdge;
  const node = (name: string, live = true) => ({ name, type: name.split(".")[1], live }) as NodeView;
  const nodeEdges = [between("m1.a.1", "m2.b.2", 5), between("m1.a.1", "m1.b.3", 0)];
  const { ends, lines } = nodeTraffic({ nodeEdges }, [node("m1.a.1"), node("m1.b.4"), node("m1.b.5", false)]);
  expect(ends.map(({ key, type }) => `${key} ${type}`)).toEqual(["m1.a.1 a", "m1.b.4 b", "m2.b.2 b"]);
  expect(lines).toMatchObject([{ key: "m1.a.1>m2.b.2", isAcross: true }]);
});
