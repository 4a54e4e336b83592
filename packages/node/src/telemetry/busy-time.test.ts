import { setTimeout as delay } from "node:timers/promises";
import { POOLS } from "@meshwork/base";
import { INVALID_SPAN_CONTEXT, type Span, type SpanOptions, trace } from "@opentelemetry/api";
import { afterAll, expect, test } from "vitest";
import { MemoryNodes } from "../testing/memory-nodes.js";

/** The recorded span attributes, by attribute name and then by the span's name and operation. */
const noted = new Map<string, Map<string, unknown>>();
const note = (key: string, span: string, value: unknown) => {
  noted.set(key, (noted.get(key) ?? new Map<string, unknown>()).set(span, value));
};

const startSpan = (name: string, { attributes = {} }: SpanOptions) => {
  const of = `${name} ${attributes["mesh.operation"]}`;
  for (const [key, value] of Object.entries(attributes)) note(key, of, value);
  const span: Span = trace.wrapSpanContext(INVALID_SPAN_CONTEXT);
  const setAttribute = (key: string, value: unknown) => {
    note(key, of, value);
    return span;
  };
  return Object.assign(Object.create(span) as Span, { isRecording: () => true, setAttribute });
};
const telemetry = { tracerProvider: { getTracer: () => ({ startSpan }) } };

const nodes = new MemoryNodes();
afterAll(() => nodes.close());

/** Computes without a pause, as a user's handler may do. */
function compute(durationMs: number): void {
  for (const endMs = performance.now() + durationMs; performance.now() < endMs; );
}

test("the spans of a slow call say for how long the event loop was busy", async () => {
  const shop = await nodes.start("shop", { telemetry });
  shop.handle("compute", () => compute(200));
  // The handler `wait` must show up as mostly idle. It waits a whole second, because an overloaded machine could keep
  // the event loop busy throughout a shorter wait.
  shop.handle("wait", () => delay(1_000));
  shop.handle("both", () => delay(100).then(() => compute(200)));
  for (const operation of ["compute", "wait", "both"]) await shop.request(shop.id, operation);
  const busy = noted.get("mesh.loop.busy_ms")!;
  for (const name of ["mesh.message.sent", "mesh.message.received"]) {
    expect(busy.get(`${name} compute`)).toBeGreaterThanOrEqual(199);
    expect(busy.get(`${name} both`)).toBeGreaterThanOrEqual(199);
    expect(busy.get(`${name} wait`)).toBeLessThan(999);
  }
});

test("the span of a message says how long it waited for a place among the handlers", async () => {
  const shop = await nodes.start("shop", { telemetry });
  let finish = () => {};
  const finished = new Promise<void>((resolve) => {
    finish = resolve;
  });
  let running = 0;
  shop.handle("pack", () => {
    running += 1;
    return finished;
  });
  const sent = Array.from({ length: POOLS.messages.perUser! + 1 }, () => shop.send(shop.id, "pack", ""));
  await Promise.all(sent);
  await expect.poll(() => running).toBe(POOLS.messages.perUser!);
  expect(noted.get("mesh.queued_ms")).toBeUndefined();
  await delay(50);
  finish();
  await expect.poll(() => running).toBe(POOLS.messages.perUser! + 1);
  expect(noted.get("mesh.queued_ms")?.get("mesh.message.received pack")).toBeGreaterThanOrEqual(49);
});
