/** The trace in which an event was appended goes on where it is read. */
import { context, ROOT_CONTEXT, type Span, type SpanOptions, trace } from "@opentelemetry/api";
import { expect, test } from "vitest";
import { MemoryNodes } from "../testing/memory-nodes.js";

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
