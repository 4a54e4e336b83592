import type { IntakeSpan } from "@meshwork/telemetry";
import { expect, test } from "vitest";
import { spanOf } from "../../test/harness.js";
import { slowCalls } from "./message-log.js";
import { busyIn } from "./slow-reasons.js";
import { TraceStore } from "./trace-store.js";
import { traceOf } from "./trace-view.js";

const [GATEWAY, BROKER, REGISTRY] = ["mesh1.gateway.aaaaaa", "mesh1.broker.bbbbbb", "mesh1.registry.cccccc"];

interface Call {
  readonly from: string;
  readonly to: string;
  readonly operation: string;
  /** Start and end of the caller's span. */
  readonly at: readonly [number, number];
  /** Start and end of the handler's span. */
  readonly ran: readonly [number, number];
  readonly under?: IntakeSpan;
  readonly sent?: IntakeSpan["attributes"];
  readonly received?: IntakeSpan["attributes"];
}

function call({ from, to, operation, at, ran, under, sent = {}, received = {} }: Call): [IntakeSpan, IntakeSpan] {
  const attributes = { "mesh.operation": operation };
  const parent = under === undefined ? {} : { traceId: under.traceId, parentSpanId: under.spanId };
  const client = spanOf({
    node: from,
    name: "mesh.message.sent",
    kind: 3,
    startMs: at[0],
    endMs: at[1],
    ...parent,
    attributes: { ...attributes, ...sent },
  });
  const server = spanOf({
    node: to,
    name: "mesh.message.received",
    kind: 2,
    startMs: ran[0],
    endMs: ran[1],
    traceId: client.traceId,
    parentSpanId: client.spanId,
    attributes: { ...attributes, ...received },
  });
  return [client, server];
}

function reasonsOf(spans: readonly IntakeSpan[], others: readonly IntakeSpan[] = []) {
  const store = new TraceStore({ nowMs: () => 0 });
  store.add([...spans, ...others]);
  const view = traceOf(store.get(spans[0]!.traceId)!, 0, busyIn(store));
  return new Map(view.spans.map(({ spanId, slow }) => [spanId, slow]));
}

const produce: Call = { from: GATEWAY, to: BROKER, operation: "produce", at: [0, 500], ran: [1, 499] };

test.each<[string, Call, string, string]>([
  [
    "computes",
    { ...produce, received: { "mesh.loop.busy_ms": 490 } },
    "event_loop",
    `${BROKER} was blocked for 490 ms`,
  ],
  ["waits for a file", { ...produce, received: { "mesh.loop.busy_ms": 3 } }, "handler", "waited 495 ms for something"],
  ["is of an older version", produce, "unknown", "does not say why"],
  [
    "is fast, but its caller computes",
    { ...produce, ran: [1, 2], sent: { "mesh.loop.busy_ms": 480 } },
    "event_loop",
    `${GATEWAY}, the caller, was blocked`,
  ],
  ["is fast", { ...produce, ran: [1, 2] }, "on_the_way", "499 ms passed between"],
  [
    "refuses because it has too much to do",
    { ...produce, at: [0, 2], ran: [1, 2], sent: { "mesh.outcome": "overloaded" } },
    "queue",
    "no node had a free slot for produce",
  ],
  ["had to wait for its turn", { ...produce, received: { "mesh.queued_ms": 700 } }, "queue", "produce waited 700 ms"],
])("a call is slow or fails if its handler %s", (_, slow, kind, text) => {
  const [sent, received] = call(slow);
  expect(reasonsOf([sent, received]).get(sent.spanId)).toMatchObject({
    kind,
    next: null,
    text: expect.stringContaining(text),
  });
});

test("the reason leads from a handler that waits to the node that computes", () => {
  const [sent, received] = call(produce);
  const inner = { from: BROKER, to: REGISTRY, operation: "schema", under: received };
  const [asked, computed] = call({ ...inner, at: [10, 490], ran: [12, 488], received: { "mesh.loop.busy_ms": 470 } });
  const reasons = reasonsOf([sent, received, asked, computed]);
  expect(reasons.get(sent.spanId)).toEqual({
    kind: "other_node",
    node: BROKER,
    text: `${BROKER} waited 480 ms for schema`,
    next: { traceId: asked.traceId, spanId: asked.spanId },
  });
  expect(reasons.get(asked.spanId)).toMatchObject({ kind: "event_loop", next: null });
});

test("a fast handler waited for another one that blocked its node, whose trace is named", () => {
  const [sent, received] = call({ ...produce, ran: [498, 499] });
  const busy = { "mesh.loop.busy_ms": 480 };
  const others = [
    ...call({ from: GATEWAY, to: BROKER, operation: "waits", at: [1, 900], ran: [2, 899], received: busy }),
    ...call({ from: GATEWAY, to: BROKER, operation: "crunch", at: [1, 490], ran: [5, 489], received: busy }),
    ...call({ from: GATEWAY, to: REGISTRY, operation: "elsewhere", at: [1, 490], ran: [5, 489], received: busy }),
  ];
  const reason = reasonsOf([sent, received], others).get(sent.spanId);
  expect(reason).toMatchObject({
    kind: "event_loop",
    next: { traceId: others[3]!.traceId, spanId: others[3]!.spanId },
  });
  expect(reason?.text).toContain(`crunch blocked the event loop of ${BROKER}`);
});

test("a fast call has no reason", () => {
  const [sent, received] = call({ ...produce, at: [0, 9], ran: [1, 8] });
  expect([...reasonsOf([sent, received]).values()]).toEqual([null, null]);
});

test("the slowest calls are those between two services or nodes, without byte streams", () => {
  const store = new TraceStore({ nowMs: () => 0, onMessage: () => {} });
  const add = (changes: Partial<Call>) => store.add(call({ ...produce, ...changes }));
  add({ at: [0, 5] });
  add({ at: [0, 900] });
  add({ at: [0, 7_000], sent: { "mesh.stream": true } });
  add({ at: [0, 800], to: REGISTRY, operation: "schema" });
  const durations = (filter: Parameters<typeof slowCalls>[1], limit = 10) =>
    slowCalls(store.newestFirst(), filter, limit, 0).map(({ durationMs }) => durationMs);
  expect(durations({})).toEqual([900, 800, 5]);
  expect(durations({ from: "mesh1.gateway", to: "mesh1.broker" })).toEqual([900, 5]);
  expect(durations({ to: REGISTRY })).toEqual([800]);
  expect(durations({ operation: "produce" }, 1)).toEqual([900]);
  expect(durations({ from: "mesh2.gateway" })).toEqual([]);
});
