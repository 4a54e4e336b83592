/**
 * Tests that an event carries its trace from the writer to the reader. The trace must not include the calls that
 * replicate the event.
 */
import { context, ROOT_CONTEXT, type Span, type SpanOptions, trace } from "@opentelemetry/api";
import { expect, test } from "vitest";
import { MemoryNodes, untilDirectory } from "../testing/memory-nodes.js";

test("the span of a reader belongs to the trace of the writer, and lasts until the program wants the next event", async () => {
  const nodes = new MemoryNodes();
  try {
    const spans: { operation: unknown; parent: string | undefined; hasEnded: boolean }[] = [];
    const startSpan = (_: string, { attributes }: SpanOptions, parent = ROOT_CONTEXT): Span => {
      const span = { operation: attributes?.["mesh.operation"], parent: "", hasEnded: false };
      spans.push(Object.assign(span, { parent: trace.getSpanContext(parent)?.traceId }));
      const spanId = spans.length.toString(16).padStart(16, "0");
      const started = trace.wrapSpanContext({ traceId: "1".repeat(32), spanId, traceFlags: 1 });
      return Object.assign(started, {
        end: () => {
          span.hasEnded = true;
        },
      });
    };
    const telemetry = { tracerProvider: { getTracer: () => ({ startSpan }) } } as object;
    const office = await nodes.start("office", { keep: ["sales"], telemetry });
    const sale = trace.wrapSpanContext({ traceId: "2".repeat(32), spanId: "f".repeat(16), traceFlags: 1 });
    await context.with(trace.setSpan(ROOT_CONTEXT, sale), async () => {
      await office.append("sales", "tea", { key: "berlin" });
      await office.append("sales", "plain");
    });
    const read = () => spans.filter(({ operation }) => operation === "sales");
    for await (const { key, headers } of office.read("sales", { live: false })) {
      expect(headers.traceparent?.slice(3, 35)).toBe(key === undefined ? undefined : "2".repeat(32));
      expect(read()).toMatchObject([{ parent: "2".repeat(32), hasEnded: key === undefined }]);
    }
  } finally {
    await nodes.close();
  }
});

test("each call between nodes for a topic or a group begins a trace of its own", async () => {
  const nodes = new MemoryNodes();
  try {
    const calls: { operation: string; parent: string | undefined }[] = [];
    let count = 0;
    const startSpan = (name: string, { attributes }: SpanOptions, parent = ROOT_CONTEXT): Span => {
      const operation = `${attributes?.["mesh.operation"]}`;
      const parentTrace = trace.getSpanContext(parent)?.traceId;
      if (name === "mesh.system.sent" && operation.startsWith("mesh.topic."))
        calls.push({ operation, parent: parentTrace });
      const id = (++count).toString(16).padStart(32, "0");
      return trace.wrapSpanContext({ traceId: parentTrace ?? id, spanId: id.slice(16), traceFlags: 1 });
    };
    const telemetry = { tracerProvider: { getTracer: () => ({ startSpan }) } } as object;
    for (const type of ["office", "cloud"]) await nodes.start(type, { keep: ["sales"], telemetry });
    const till = await nodes.start("till", { telemetry });
    await untilDirectory(till, () => till.directory.size === 3);
    const sale = trace.wrapSpanContext({ traceId: "2".repeat(32), spanId: "f".repeat(16), traceFlags: 1 });
    await context.with(trace.setSpan(ROOT_CONTEXT, sale), async () => {
      await till.append("sales", "tea", { copies: 2 });
      await new Promise((resolve, reject) => till.work("sales", { group: "billing" }, resolve).catch(reject));
    });
    const operations = calls.map(({ operation }) => operation);
    expect(operations).toEqual(expect.arrayContaining(["mesh.topic.give", "mesh.topic.compare", "mesh.topic.work"]));
    expect(calls.filter(({ parent }) => parent !== undefined)).toEqual([]);
  } finally {
    await nodes.close();
  }
});
