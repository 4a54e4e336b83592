import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { type Collector, type CollectorMode, HANG_LIMIT_MS, startCollector } from "../test/collector.js";
import type { Telemetry } from "./create.js";
import { createTelemetry } from "./create.js";
import { ExportHealth, NONE_REJECTED } from "./export-health.js";
import type { OtlpOutcome } from "./otlp-client.js";
import type { ExportReport } from "./types.js";

describe("The operator hears", () => {
  beforeEach(() => vi.useFakeTimers());
  afterEach(() => vi.useRealTimers());

  const MINUTE_MS = 60_000;
  const works: OtlpOutcome = { kind: "accepted", answer: new Uint8Array() };
  const refuses = (status: number): OtlpOutcome => ({ kind: "refused", error: new Error(`${status}`), status });
  const isAway: OtlpOutcome = { kind: "unavailable", error: new Error("away"), retryAfterMs: undefined };

  /** Feeds these export outcomes to an `ExportHealth`, `stepMs` apart, and returns the reports that it makes. */
  function reportsOf(stepMs: number, ...outcomes: OtlpOutcome[]): string[] {
    const reports: string[] = [];
    const onReport = (report: ExportReport) => void reports.push(report.works ? "works" : report.why);
    const health = new ExportHealth({ sink: "otlp", signal: "traces", url: "http://collector/", onReport });
    for (const outcome of outcomes) {
      health.judge(outcome, NONE_REJECTED);
      vi.advanceTimersByTime(stepMs);
    }
    return reports;
  }

  test("once that a collector refuses, and once that it works again", () => {
    expect(reportsOf(1_000, works, refuses(401), refuses(401), works, works)).toEqual(["401", "works"]);
  });

  test("of a collector that is away only after half a minute", () => {
    expect(reportsOf(10_000, isAway, isAway, works, isAway, isAway)).toEqual([]);
    expect(reportsOf(10_000, isAway, isAway, isAway, isAway, isAway, works)).toEqual(["away", "works"]);
  });

  test("that a collector which has returned refuses now", () => {
    expect(reportsOf(MINUTE_MS, isAway, isAway, refuses(404), refuses(404))).toEqual(["away", "404"]);
  });

  test("of a failure that returns", () => {
    const flapping = Array.from({ length: 4 }, (_, at) => (at % 2 === 0 ? refuses(413) : works));
    expect(reportsOf(MINUTE_MS, ...flapping)).toEqual(["413", "works", "413", "works"]);
  });
});

describe("A collector that takes nothing is reported for traces and for metrics", () => {
  let collector: Collector;
  let node: Telemetry;
  let reports: ExportReport[];
  async function start(mode: CollectorMode): Promise<void> {
    collector = await startCollector(mode);
    reports = [];
    node = createTelemetry({
      serviceName: "a",
      serviceVersion: "1",
      meshId: "m",
      nodeName: "m.a.1",
      nodeId: "1",
      sinks: [{ name: "otlp", url: collector.url.replace("//", "//user:secret@"), headers: { key: "secret" } }],
      limits: { exportTimeoutMs: HANG_LIMIT_MS },
      onExportReport: (report) => reports.push(report),
    });
  }
  async function send(): Promise<void> {
    node.startSpan("a").end();
    await node.flush(HANG_LIMIT_MS);
  }
  afterEach(async () => {
    await node.shutdown(HANG_LIMIT_MS);
    await collector.close();
  });

  test.each([
    ["refuse", "the collector answered 401"],
    ["page", "the collector answered a web page"],
    ["elsewhere", "the collector answered 308 and names https://collector.example/otlp"],
    ["partial", "the collector rejected a part: "],
  ] as const)("%s", async (mode, why) => {
    await start(mode);
    await send();
    await send();
    const failing = reports.map(({ signal, url, works, why }) => [signal, url, works, why]).sort();
    expect(failing).toEqual([
      ["metrics", `${collector.url}/v1/metrics`, false, why],
      ["traces", `${collector.url}/v1/traces`, false, why],
    ]);
    collector.mode = "ok";
    await send();
    expect(reports.slice(2).map(({ works }) => works)).toEqual([true, true]);
    expect(JSON.stringify(reports)).not.toContain("secret");
  });

  test("and its spans count as dropped, also if it answers a web page", async () => {
    await start("page");
    await send();
    expect(node.stats()[0]).toMatchObject({ droppedSpans: 1, exportedSpans: 0 });
  });
});
