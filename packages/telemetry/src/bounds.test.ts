/**
 * Tests that a faulty collector costs a node only its spans, and does no other harm. The collector may be down, hang,
 * answer byte by byte, or refuse requests.
 */
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { afterEach, expect, test } from "vitest";
import {
  type Collector,
  type CollectorMode,
  closedUrl,
  HANG_LIMIT_MS,
  NEVER_MS,
  startCollector,
} from "../test/collector.js";
import { createTelemetry, DEFAULT_SINK_LIMITS, type Telemetry } from "./create.js";
import { decodeTraceRequest } from "./intake/index.js";
import type { RouteAnswer, SinkLimits } from "./types.js";
import { ATTR, SPAN } from "./vocabulary.js";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

const SPANS = 10_000;
const collectors: Collector[] = [];
afterEach(async () => {
  for (const collector of collectors.splice(0)) await collector.close();
});

async function collector(mode: CollectorMode): Promise<Collector> {
  const made = await startCollector(mode);
  collectors.push(made);
  return made;
}

function telemetry(
  urls: Readonly<Record<string, string>>,
  metricsIntervalMs = 0,
  limits: Partial<SinkLimits> = {},
): Telemetry {
  return createTelemetry({
    serviceName: "broker",
    serviceVersion: "0.1.0",
    meshId: "mesh1",
    nodeName: "mesh1.broker.239dc9",
    nodeId: "239dc9",
    sinks: Object.entries(urls).map(([name, url]) => ({ name, url })),
    metricsIntervalMs,
    limits: { exportTimeoutMs: NEVER_MS, ...limits },
  });
}

/**
 * Creates and ends `count` typical message spans. Yields to the event loop after every 100, so that exports can run.
 */
async function spans(node: Telemetry, count: number): Promise<void> {
  for (let i = 0; i < count; i++) {
    const span = node.startSpan(SPAN.messageSent, {
      attributes: {
        [ATTR.operation]: "produce",
        [ATTR.peerName]: `mesh1.broker.${i}`,
        [ATTR.bytes]: i,
        [ATTR.outcome]: "ok",
      },
    });
    span.addEvent("queued");
    span.end();
    if (i % 100 === 99) await new Promise((resolve) => setImmediate(resolve));
  }
}

function heapBytes(): number {
  collectGarbage();
  return process.memoryUsage().heapUsed + process.memoryUsage().external;
}

const DEAD: Readonly<Record<string, () => Promise<string>>> = {
  "refuses the connection": closedUrl,
  "accepts and never answers": async () => (await collector("hang")).url,
  "answers a byte at a time, without end": async () => (await collector("trickle")).url,
};

for (const [what, start] of Object.entries(DEAD)) {
  test(`a collector that ${what}: the queue stays within its limit, drops are counted, memory does not grow, and shutdown ends`, async () => {
    const node = telemetry({ dead: await start() }, 1_000);
    await spans(node, 3_000); // fills the queue and warms up
    const before = heapBytes();
    let mostQueued = 0;
    for (let round = 0; round < 20; round++) {
      await spans(node, SPANS / 20);
      mostQueued = Math.max(mostQueued, node.stats()[0]!.queuedSpans);
    }
    const grownBytes = heapBytes() - before;
    expect(mostQueued).toBeLessThanOrEqual(DEFAULT_SINK_LIMITS.queueSpans);
    expect(mostQueued).toBeGreaterThan(0);
    // A full queue of unexported spans takes about 2.5 MB. If the queue were unbounded, the test's 10,000 spans would
    // take about 12.5 MB.
    expect(grownBytes).toBeLessThan(6_000_000);
    await node.shutdown(100);
    const [stats] = node.stats();
    expect(stats).toMatchObject({ exportedSpans: 0, queuedSpans: 0, droppedSpans: SPANS + 3_000 });
  });
}

test("a hanging collector does not delay or reduce the spans of another one", async () => {
  const [good, bad] = [await collector("ok"), await collector("hang")];
  const node = telemetry({ bad: bad.url, good: good.url }, 1_000);
  await spans(node, 1_500);
  await good.until(() => good.spanCount === 1_500); // would never happen if exports waited for the other collector
  await spans(node, 1_500);
  await expect.poll(() => node.stats().find(({ name }) => name === "good")?.exportedSpans).toBe(3_000);
  const byName = Object.fromEntries(node.stats().map((stats) => [stats.name, stats]));
  expect(byName.good!.droppedSpans).toBe(0);
  expect(byName.bad!.exportedSpans).toBe(0);
  await node.shutdown(100);
  expect(node.stats().find(({ name }) => name === "good")).toMatchObject({ exportedSpans: 3_000, queuedSpans: 0 });
});

test("spans that a collector rejects are dropped at once, and it gets the next ones when it recovers", async () => {
  const sink = await collector("refuse");
  const node = telemetry({ sink: sink.url });
  await spans(node, 10);
  await node.flush(HANG_LIMIT_MS);
  expect(node.stats()[0]).toMatchObject({ exportedSpans: 0, droppedSpans: 10, failedExports: 1 });
  sink.mode = "ok";
  await spans(node, 10);
  await node.flush(HANG_LIMIT_MS);
  expect(node.stats()[0]).toMatchObject({ exportedSpans: 10, droppedSpans: 10, queuedSpans: 0, failedExports: 1 });
  await node.shutdown(HANG_LIMIT_MS);
});

test("a span that cannot be encoded is dropped, and later ones arrive", async () => {
  const sink = await collector("ok");
  const node = telemetry({ sink: sink.url });
  const span = node.startSpan("a");
  span.addEvent(undefined as unknown as string);
  span.end();
  await node.flush(HANG_LIMIT_MS);
  await spans(node, 10);
  await node.flush(HANG_LIMIT_MS);
  expect(node.stats()[0]).toMatchObject({ exportedSpans: 10, droppedSpans: 1, queuedSpans: 0 });
  await node.shutdown(HANG_LIMIT_MS);
});

test("the sink recovers after a collector hung", async () => {
  const sink = await collector("trickle");
  const node = telemetry({ sink: sink.url }, 0, { exportTimeoutMs: 200, exportDelayMs: 10 });
  await spans(node, 10);
  await node.flush(HANG_LIMIT_MS); // ends at the export's own deadline
  expect(node.stats()[0]).toMatchObject({ droppedSpans: 0, failedExports: 1, queuedSpans: 10 });
  await sink.until(() => sink.connections === 0); // the node stops reading the endless answer
  sink.mode = "ok";
  // Repeat until a span arrives, because on a busy machine, an export may time out even though the collector works
  // again.
  while (sink.spanCount === 0) {
    await spans(node, 10);
    await node.flush(HANG_LIMIT_MS);
  }
  expect(sink.connections).toBe(1); // the connection is reused
  await node.shutdown(HANG_LIMIT_MS);
  await sink.until(() => sink.connections === 0);
});

test("a flush has a time limit and never rejects", async () => {
  const sink = await collector("hang");
  const node = telemetry({ sink: sink.url }, 1_000);
  await spans(node, 10);
  await node.flush(100);
  await node.shutdown(0);
});

test("batches take the other route if the collector does not answer, but not if it rejects them, and all are counted once", async () => {
  const offered: Uint8Array[] = [];
  let takes = true;
  const route = {
    offer: async (_: "traces" | "metrics", body: Uint8Array): Promise<RouteAnswer> => {
      offered.push(body);
      return takes ? "taken" : "lost";
    },
  };
  const make = (sink: { url: string; routeOnly?: boolean }) =>
    createTelemetry({
      serviceName: "broker",
      serviceVersion: "0.1.0",
      meshId: "mesh1",
      nodeName: "n",
      nodeId: "i",
      sinks: [{ name: "console", route, ...sink }],
      metricsIntervalMs: 0,
    });
  const refused = make({ url: (await collector("refuse")).url });
  await spans(refused, 3);
  await refused.shutdown(HANG_LIMIT_MS);
  expect([offered.length, refused.stats()[0]?.droppedSpans]).toEqual([0, 3]);

  const dead = make({ url: await closedUrl() });
  await spans(dead, 3);
  await dead.flush(HANG_LIMIT_MS);
  expect(dead.stats()[0]).toMatchObject({ exportedSpans: 3, reroutedSpans: 3, droppedSpans: 0, failedExports: 1 });
  expect(decodeTraceRequest(offered[0]!).map(({ name }) => name)).toEqual(Array(3).fill(SPAN.messageSent));
  // After an export over HTTP has failed, the exporter sends spans only through the mesh for a while. If the mesh does
  // not accept them either, the spans are lost.
  takes = false;
  await spans(dead, 2);
  await dead.shutdown(HANG_LIMIT_MS);
  expect(dead.stats()[0]).toMatchObject({ exportedSpans: 3, droppedSpans: 2, queuedSpans: 0, failedExports: 2 });
  const only = make({ url: "mesh:", routeOnly: true });
  takes = true;
  await spans(only, 1);
  await only.shutdown(HANG_LIMIT_MS);
  expect([offered.length, only.stats()[0]?.failedExports]).toEqual([3, 0]);
});
