/** Tests how spans are queued and retried while their collector is unreachable or busy. */
import { afterEach, expect, test } from "vitest";
import {
  type Collector,
  type CollectorMode,
  closedUrl,
  HANG_LIMIT_MS,
  NEVER_MS,
  startCollector,
} from "../test/collector.js";
import { createTelemetry, type Telemetry } from "./create.js";
import { retryAfterMs } from "./otlp-client.js";
import { REQUEST_SPANS } from "./span-outbox.js";
import type { BatchRoute, RouteAnswer, SinkLimits } from "./types.js";

const open: { close(): Promise<void> }[] = [];
afterEach(async () => {
  for (const item of open.splice(0).reverse()) await item.close();
});

async function collector(mode: CollectorMode, port = 0): Promise<Collector> {
  const made = await startCollector(mode, port);
  open.push(made);
  return made;
}

function telemetry(url: string, limits: Partial<SinkLimits> = {}, route?: BatchRoute): Telemetry {
  const made = createTelemetry({
    serviceName: "broker",
    serviceVersion: "0.1.0",
    meshId: "mesh1",
    nodeName: "n",
    nodeId: "i",
    sinks: [{ name: "sink", url, ...(route && { route, routeOnly: true }) }],
    metricsIntervalMs: 0,
    limits: { exportTimeoutMs: HANG_LIMIT_MS, exportDelayMs: 10, ...limits },
  });
  open.push({ close: () => made.shutdown(HANG_LIMIT_MS) });
  return made;
}

test("spans wait for a collector that is away and arrive when it returns, the oldest first", async () => {
  const url = await closedUrl();
  const node = telemetry(url, { queueSpans: 3 });
  for (const name of ["boot", "second"]) {
    node.startSpan(name).end();
    await node.flush(HANG_LIMIT_MS);
  }
  for (const name of ["third", "fourth"]) node.startSpan(name).end();
  expect(node.stats()[0]).toMatchObject({ exportedSpans: 0, droppedSpans: 1, queuedSpans: 3, pausedSpans: 2 });
  const sink = await collector("ok", Number(new URL(url).port));
  await sink.until(() => sink.spanCount === 3);
  expect(sink.spans.map(({ name }) => name)).toEqual(["boot", "second", "third"]);
  await expect.poll(() => node.stats()[0]).toMatchObject({ exportedSpans: 3, droppedSpans: 1, queuedSpans: 0 });
});

test("spans leave in full requests, and the rest after a flush", async () => {
  const sink = await collector("ok");
  const node = telemetry(sink.url, { exportDelayMs: NEVER_MS });
  for (let at = 0; at < REQUEST_SPANS + 40; at++) node.startSpan(`${at}`).end();
  await sink.until(() => sink.requests.length === 1);
  expect(sink.spanCount).toBe(REQUEST_SPANS);
  await node.flush(HANG_LIMIT_MS);
  expect(sink.requests).toHaveLength(2);
  expect(sink.spans.map(({ name }) => Number(name))).toEqual(Array.from({ length: REQUEST_SPANS + 40 }, (_, at) => at));
});

test("spans wait for another route that has no receiver now, and leave as soon as it is ready", async () => {
  let retry = () => {};
  const answers: RouteAnswer[] = ["later"];
  const bodies: Uint8Array[] = [];
  const node = telemetry(
    "mesh:",
    {},
    {
      offer: async (_, body) => {
        bodies.push(body);
        return answers.shift() ?? "taken";
      },
      onReady: (callback) => {
        retry = callback;
      },
    },
  );
  node.startSpan("boot").end();
  const flushed = node.flush(HANG_LIMIT_MS);
  await expect.poll(() => node.stats()[0]).toMatchObject({ exportedSpans: 0, pausedSpans: 1 });
  retry();
  await flushed; // this flush waits for the spans; with an unreachable collector it would not
  expect(bodies).toHaveLength(2);
  expect(node.stats()[0]).toMatchObject({ exportedSpans: 1, reroutedSpans: 1, queuedSpans: 0, failedExports: 0 });
});

test("a busy collector gets no request during the pause that it asked for, and then all spans in one", async () => {
  const sink = await collector("busy");
  const node = telemetry(sink.url);
  node.startSpan("a").end();
  await sink.until(() => sink.requests.length === 1);
  sink.mode = "ok";
  for (const name of ["b", "c"]) {
    node.startSpan(name).end();
    await node.flush(HANG_LIMIT_MS); // does not wait for the end of the pause
  }
  expect(sink.requests).toHaveLength(1);
  await sink.until(() => sink.spanCount === 3);
  const [first, second] = sink.requests;
  expect(second!.atMs - first!.atMs).toBeGreaterThan(950);
  expect(sink.requests).toHaveLength(2);
});

test("a shutdown waits for a busy collector, but not for one that is away", async () => {
  const sink = await collector("busy");
  const busy = telemetry(sink.url);
  busy.startSpan("a").end();
  await sink.until(() => sink.requests.length === 1);
  sink.mode = "ok";
  await busy.shutdown(HANG_LIMIT_MS);
  expect(busy.stats()[0]).toMatchObject({ exportedSpans: 1, droppedSpans: 0 });
  const away = telemetry(await closedUrl());
  away.startSpan("a").end();
  await away.shutdown(HANG_LIMIT_MS);
  expect(away.stats()[0]).toMatchObject({ exportedSpans: 0, droppedSpans: 1 });
});

test("spans that the collector leaves out of an accepted request count as dropped", async () => {
  const node = telemetry((await collector("partial")).url);
  for (const name of ["a", "b", "c"]) node.startSpan(name).end();
  await node.flush(HANG_LIMIT_MS);
  expect(node.stats()[0]).toMatchObject({ exportedSpans: 2, droppedSpans: 1, failedExports: 0 });
});

test.each([
  ["4", 4_000],
  ["Thu, 01 Jan 1970 00:00:11 GMT", 10_000],
  ["999999999999", 3_600_000],
  ["0", undefined],
  ["-5", undefined],
  ["soon", undefined],
  [undefined, undefined],
])("Retry-After: %s is a pause of %s ms", (header, pauseMs) => {
  expect(retryAfterMs(header, 1_000)).toBe(pauseMs);
});
