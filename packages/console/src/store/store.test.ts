import fc from "fast-check";
import { expect, test } from "vitest";
import { callOf, spanOf } from "../../test/harness.js";
import { MessageLog } from "./message-log.js";
import { ServiceGraphCounter } from "./service-graph.js";
import { TraceStore } from "./trace-store.js";
import { bootTraceOf, summaryOf, traceOf } from "./trace-view.js";
import { VersionClock } from "./version-clock.js";

const nowMs = () => 0;

test("whole traces are evicted, oldest first, and nothing counts as dropped because of that", () => {
  const store = new TraceStore({ maxSpans: 40, nowMs });
  // The store holds 40 spans, and reserves a quarter of that room for boot traces. That leaves room for 30 spans, or
  // ten traces of three spans each.
  const traces = Array.from({ length: 12 }, (_, i) => {
    const traceId = i.toString(16).padStart(32, "0");
    return [spanOf({ traceId }), spanOf({ traceId }), spanOf({ traceId })];
  });
  for (const spans of traces) store.add(spans);
  expect(store.get(traces[0]![0]!.traceId)).toBeUndefined();
  expect(store.get(traces[1]![0]!.traceId)).toBeUndefined();
  expect(store.get(traces[2]![0]!.traceId)?.spans.size).toBe(3);
  expect(store.stats()).toMatchObject({
    traces: 10,
    spans: 30,
    receivedSpans: 36,
    evictedSpans: 6,
    droppedShare: 0,
  });
});

test("the size stays within its bound, and one huge span or trace cannot empty the store", () => {
  const store = new TraceStore({ maxBytes: 100_000, maxSpansPerTrace: 5, nowMs });
  for (let i = 0; i < 200; i += 1) store.add([spanOf({ attributes: { text: "x".repeat(2_000) } })]);
  expect(store.stats().bytes).toBeLessThanOrEqual(100_000);
  const before = store.stats();
  store.add([spanOf({ attributes: { text: "x".repeat(200_000) } })]);
  expect(store.stats()).toMatchObject({ spans: before.spans, rejectedSpans: 1 });
  const traceId = "f".repeat(32);
  store.add(Array.from({ length: 8 }, () => spanOf({ traceId })));
  expect(store.get(traceId)?.spans.size).toBe(5);
  expect(store.stats()).toMatchObject({ rejectedSpans: 4, droppedShare: 4 / 209 });
});

test("the counted spans and bytes match the contents after any sequence of spans", () => {
  const arbitrary = fc.array(fc.record({ trace: fc.nat(12), span: fc.nat(6), boot: fc.boolean(), size: fc.nat(900) }), {
    maxLength: 200,
  });
  fc.assert(
    fc.property(arbitrary, (steps) => {
      const store = new TraceStore({ maxSpans: 40, maxBytes: 30_000, maxSpansPerTrace: 4, nowMs });
      for (const { trace, span, boot, size } of steps)
        store.add([
          spanOf({
            traceId: trace.toString().padStart(32, "0"),
            spanId: span.toString().padStart(16, "0"),
            name: boot ? "mesh.boot.x" : "y",
            node: `mesh1.broker.${trace}`,
            attributes: { text: "x".repeat(size) },
          }),
        ]);
      const { spans, bytes, traces } = store.stats();
      const kept = store.newestFirst();
      expect([spans, bytes, traces]).toEqual([
        kept.reduce((sum, each) => sum + each.spans.size, 0),
        kept.reduce((sum, each) => sum + each.bytes, 0),
        kept.length,
      ]);
      expect(spans).toBeLessThanOrEqual(40);
      expect(bytes).toBeLessThanOrEqual(30_000);
      for (let i = 0; i <= 12; i += 1) {
        const boot = store.bootOf(`mesh1.broker.${i}`);
        if (boot !== undefined) expect(store.get(boot.traceId)).toBeDefined();
      }
    }),
  );
});

test("traffic does not evict boot traces, and a new boot replaces the previous one", () => {
  const store = new TraceStore({ maxSpans: 400, nowMs });
  const boot = (traceId: string) => [
    spanOf({ traceId, node: "mesh1.broker.aaaaaa", name: "mesh.boot.endpoint_created" }),
    spanOf({ traceId, node: "mesh1.broker.aaaaaa", name: "mesh.node.ready" }),
  ];
  store.add(boot("1".repeat(32)));
  for (let i = 0; i < 1_000; i += 1) store.add([spanOf()]);
  expect(store.bootOf("mesh1.broker.aaaaaa")?.traceId).toBe("1".repeat(32));
  store.add(boot("2".repeat(32)));
  expect(store.bootOf("mesh1.broker.aaaaaa")?.traceId).toBe("2".repeat(32));
});

test("a node's boot is the trace of its own boot, not one in which it only received a message", () => {
  const booted: string[] = [];
  const store = new TraceStore({ nowMs, onBoot: (span) => booted.push(`${span.resource["mesh.node.name"]}`) });
  const [own, ofConsole] = ["1".repeat(32), "2".repeat(32)];
  const ready = (traceId: string, node: string) => spanOf({ traceId, node, name: "mesh.node.ready" });
  const received = () => spanOf({ traceId: ofConsole, node: "mesh1.broker.aaaaaa", name: "mesh.message.received" });
  store.add([ready(own, "mesh1.broker.aaaaaa"), received(), ready(ofConsole, "mesh1.console.cccccc"), received()]);
  expect(store.bootOf("mesh1.broker.aaaaaa")?.traceId).toBe(own);
  expect(booted).toEqual(["mesh1.broker.aaaaaa", "mesh1.console.cccccc"]);
  // The boot trace is complete, although one of its message spans arrived before the boot spans.
  expect(bootTraceOf(store.get(ofConsole)!, "mesh1.console.cccccc", 0)).toMatchObject({ state: "ready" });
});

test("spans are listed depth first, and none is lost through missing parents or cycles", () => {
  const traceId = "a".repeat(32);
  const of = (spanId: string, parent: string | undefined, startMs: number) =>
    spanOf({ traceId, spanId, parentSpanId: parent, startMs, endMs: startMs + 5, name: spanId });
  const store = new TraceStore({ nowMs });
  store.add([of("c", "b", 30), of("a", undefined, 10), of("d", "a", 40), of("b", "a", 20)]);
  store.add([of("orphan", "gone", 50), of("x", "y", 60), of("y", "x", 61), of("a", undefined, 99)]);
  const view = traceOf(store.get(traceId)!, 0);
  expect(view.spans.map(({ name, depth, orphan, offsetMs }) => [name, depth, orphan, offsetMs])).toEqual([
    ["a", 0, false, 0],
    ["b", 1, false, 10],
    ["c", 2, false, 20],
    ["d", 1, false, 30],
    ["orphan", 0, true, 40],
    ["x", 0, true, 50],
    ["y", 1, false, 51],
  ]);
  expect(view).toMatchObject({ rootName: "a", durationMs: 56, spanCount: 7 });
});

test("a call between meshes is one trace with two nodes", () => {
  const store = new TraceStore({ nowMs });
  const call = callOf("mesh1.gateway.aaaaaa", "mesh2.broker.bbbbbb");
  store.add([call[0]]);
  // The summary that is kept with a trace is updated when the trace grows.
  expect(summaryOf(store.get(call[0].traceId)!, 7)).toMatchObject({ spanCount: 1, meshes: ["mesh1"], ageMs: 7 });
  store.add([call[1]]);
  expect(summaryOf(store.get(call[0].traceId)!, 0)).toMatchObject({
    rootName: "mesh.message.sent",
    rootNode: "mesh1.gateway.aaaaaa",
    operation: "produce",
    errorCount: 0,
    nodes: ["mesh1.gateway.aaaaaa", "mesh2.broker.bbbbbb"],
    meshes: ["mesh1", "mesh2"],
    services: ["gateway", "broker"],
  });
});

const booted = (extra: readonly Parameters<typeof spanOf>[0][]) => {
  const store = new TraceStore({ nowMs });
  const traceId = "b".repeat(32);
  store.add(extra.map((span) => spanOf({ traceId, node: "mesh1.broker.aaaaaa", ...span })));
  return bootTraceOf(store.get(traceId)!, "mesh1.broker.aaaaaa", 0);
};
const step = { name: "mesh.boot.identity_loaded", startMs: 100, endMs: 110 };
const stalledStep = {
  name: "mesh.boot.gossip_started",
  startMs: 110,
  endMs: 5_110,
  statusCode: 2,
  statusMessage: "stalled",
  attributes: { "mesh.boot.stalled": true },
};
const stalledRoot = {
  name: "mesh.node.ready",
  startMs: 100,
  endMs: 5_110,
  statusCode: 2,
  statusMessage: "stalled",
  attributes: { "mesh.boot.stalled": true, "mesh.boot.stalled_step": "mesh.boot.gossip_started" },
};
const late = { attributes: { "mesh.boot.late": true } };

test("a boot can be running, ready, stalled, failed, or ready after a stall", () => {
  expect(booted([step])).toMatchObject({ state: "running", step: step.name, durationMs: 10 });
  expect(booted([step, { name: "mesh.node.ready", startMs: 100, endMs: 150 }])).toMatchObject({
    state: "ready",
    step: null,
    durationMs: 50,
    steps: [{ name: step.name, offsetMs: 0, durationMs: 10 }],
  });
  expect(booted([step, stalledStep])).toMatchObject({ state: "stalled", step: stalledStep.name });
  expect(booted([step, stalledStep, stalledRoot])).toMatchObject({
    state: "stalled",
    step: stalledStep.name,
    message: "stalled",
  });
  const lateRoot = { name: "mesh.node.ready", startMs: 5_110, endMs: 6_000, ...late };
  expect(booted([step, stalledStep, stalledRoot, lateRoot])).toMatchObject({ state: "ready", durationMs: 5_900 });
  const failure = { statusCode: 2, statusMessage: "no room", attributes: { "mesh.boot.failed_step": step.name } };
  expect(
    booted([
      { ...step, ...failure },
      { name: "mesh.node.ready", startMs: 100, endMs: 110, ...failure },
    ]),
  ).toMatchObject({
    state: "failed",
    step: step.name,
    message: "no room",
  });
});

function counters() {
  const versions = new VersionClock();
  const graph = new ServiceGraphCounter(versions, 0, { maxEdges: 3, maxNodeEdges: 4 });
  const messages = new MessageLog(versions, 5);
  const store = new TraceStore({
    nowMs,
    onMessage: (arrived, partner) => {
      graph.add(arrived, partner, 0);
      messages.add(arrived, 0);
    },
  });
  return { graph, messages, store };
}

test("a call counts once when its client span and server span have arrived, in either order", () => {
  const { graph, messages, store } = counters();
  const [from, to] = ["mesh1.gateway.aaaaaa", "mesh2.broker.bbbbbb"];
  const inOrder = callOf(from, to);
  // The service graph normally counts a call as soon as its client span arrives. It waits for the server span only if
  // this console has already received spans from the called mesh. The first span here comes from that mesh, so the call
  // of the second span waits as `unpaired`.
  store.add([callOf(to, to)[1], inOrder[0]]);
  expect(graph.view(0)).toMatchObject({ edges: [], unpaired: 1 });
  store.add([inOrder[1]]);
  const failed = callOf(from, to, "produce", true);
  store.add([failed[1], failed[0]]);
  // Retried exports and a second server span of the same client span do not count as further calls.
  store.add([...inOrder, { ...inOrder[1], spanId: "f".repeat(16) }]);
  store.add([callOf(from, to)[0]]);
  expect(graph.view(0)).toMatchObject({
    edges: [
      {
        from: { mesh: "mesh1", service: "gateway" },
        to: { mesh: "mesh2", service: "broker" },
        operation: "produce",
        calls: 2,
        errors: 1,
        meanMs: 10,
        maxMs: 10,
      },
    ],
    nodeEdges: [{ from, to, calls: 2, errors: 1 }],
    unpaired: 1,
    uncounted: 0,
  });
  const views = messages.newestFirst(3, 0);
  expect(views.map(({ from, to, paired, outcome, bytes }) => [from, to, paired, outcome, bytes])).toEqual([
    [from, to, false, "ok", 200],
    [from, to, true, "timeout", 200],
    [from, to, true, "ok", 200],
  ]);
});

test.each([
  ["has failed", "mesh2", true],
  ["leads to a mesh whose nodes send their spans elsewhere", "elsewhere", false],
])("the caller's span is enough for a call that %s, and counts once", (_, mesh, isFailed) => {
  const { graph, store } = counters();
  store.add([callOf("mesh1.gateway.aaaaaa", "mesh2.broker.bbbbbb")[1]]);
  const [sent, received] = callOf("mesh1.gateway.aaaaaa", `${mesh}.broker.cccccc`, "produce", isFailed);
  store.add([sent]);
  const counted = {
    edges: [{ to: { mesh, service: "broker" }, calls: 1, errors: isFailed ? 1 : 0 }],
    nodeEdges: [{ to: `${mesh}.broker.cccccc`, calls: 1 }],
    unpaired: 0,
  };
  expect(graph.view(0)).toMatchObject(counted);
  store.add([received]);
  expect(graph.view(0)).toMatchObject(counted);
});

test("a call that found no node counts for the service that it wanted", () => {
  const { graph, store } = counters();
  const attributes = { "mesh.operation": "produce", "mesh.selector": "mesh1.broker", "mesh.outcome": "no_candidate" };
  store.add([spanOf({ node: "mesh1.gateway.aaaaaa", name: "mesh.message.sent", statusCode: 2, attributes })]);
  const to = { mesh: "mesh1", service: "broker" };
  expect(graph.view(0)).toMatchObject({ edges: [{ to, errors: 1 }], nodeEdges: [], unpaired: 0 });
});

test("edges and messages are bounded, and uncounted calls are reported", () => {
  const { graph, messages, store } = counters();
  for (let i = 0; i < 10; i += 1) store.add(callOf(`m.a.${i}`, `m.b.${i}`, `op-${i % 5}`));
  const view = graph.view(0);
  expect([view.edges.length, view.nodeEdges.length, view.uncounted]).toEqual([3, 4, 4]);
  expect(view.nodeEdges.map((edge) => edge.from)).toEqual(["m.a.6", "m.a.7", "m.a.8", "m.a.9"]);
  expect(messages.size).toBe(5);
});

test("a message is as old as its start, even if its span arrives late, unless the node's clock is wrong", () => {
  const messages = new MessageLog(new VersionClock());
  const sentAgo = (agoMs: number, durationMs: number) => {
    const startMs = Date.now() - agoMs;
    messages.add(spanOf({ name: "mesh.message.sent", startMs, endMs: startMs + durationMs }), 0);
    return messages.newestFirst(1, 0)[0]!.ageMs;
  };
  expect(sentAgo(8_000, 100)).toBeGreaterThanOrEqual(8_000);
  expect(sentAgo(3_600_000, 100)).toBe(100);
  expect(sentAgo(-3_600_000, 100)).toBe(100);
});
