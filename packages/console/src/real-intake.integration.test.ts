import { createTelemetry } from "@meshwork/telemetry";
import * as intake from "@meshwork/telemetry/intake";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HANG_LIMIT_MS, type Harness, startHarness, TOKEN } from "../test/harness.js";
import type { TraceList, TraceView } from "./schemas/api-types.js";

test("the API shows the spans that a node's exporter sends", async () => {
  const harness = await startHarness({ decoders: intake });
  const telemetry = createTelemetry({
    serviceName: "broker",
    serviceVersion: "0.1.0",
    meshId: "mesh1",
    nodeName: "mesh1.broker.aaaaaa",
    nodeId: "a".repeat(64),
    metricsIntervalMs: 0,
    limits: { exportTimeoutMs: HANG_LIMIT_MS },
    sinks: [{ name: "console", url: harness.console.url, headers: { authorization: `Bearer ${TOKEN}` } }],
  });
  await telemetry.withSpan("outer", {}, async () => {
    await telemetry.withSpan("inner", { attributes: { "mesh.operation": "x" } }, () => {});
  });
  await telemetry.flush(HANG_LIMIT_MS);
  const { traces } = await harness.get<TraceList>("/api/traces");
  expect(traces).toMatchObject([
    { rootName: "outer", rootNode: "mesh1.broker.aaaaaa", meshes: ["mesh1"], spanCount: 2 },
  ]);
  const trace = await harness.get<TraceView>(`/api/traces/${traces[0]!.traceId}`);
  expect(trace.spans.map(({ name, depth, service }) => [name, depth, service])).toEqual([
    ["outer", 0, "broker"],
    ["inner", 1, "broker"],
  ]);
  expect(telemetry.stats()[0]).toMatchObject({ exportedSpans: 2, droppedSpans: 0 });
  await telemetry.shutdown(1_000);
  await harness.console.close();
});

const PROTOBUF = "application/x-protobuf";
const JSON_TYPE = "application/json";

describe("OTLP/HTTP", () => {
  let harness: Harness;
  beforeAll(async () => {
    harness = await startHarness({ decoders: intake });
  });
  afterAll(() => harness.console.close());

  const offer = async (kind: string, type: string, body: Uint8Array | string, headers: Record<string, string> = {}) => {
    const init = { method: "POST", body, headers: { "content-type": type, ...headers } };
    const response = await harness.call(`/v1/${kind}`, init);
    expect(response.headers.get("content-type")).toBe(type);
    return { status: response.status, body: Buffer.from(await response.arrayBuffer()) };
  };

  test("an error has the encoding of the request, before the intake too", async () => {
    const malformed = new Uint8Array([0x0a, 0xff, 0xff]);
    for (const kind of ["traces", "metrics"]) {
      for (const [status, code, headers] of [
        [400, "MESH_E_BAD_OTLP", {}],
        [401, "MESH_E_UNAUTHORIZED", { authorization: "Bearer wrong" }],
      ] as const) {
        const inProtobuf = await offer(kind, PROTOBUF, malformed, headers);
        // Field 2 of google.rpc.Status is the message.
        expect([inProtobuf.status, inProtobuf.body[0]]).toEqual([status, 0x12]);
        expect(inProtobuf.body.toString()).toContain(code);
        const inJson = await offer(kind, JSON_TYPE, "{", headers);
        expect([inJson.status, JSON.parse(inJson.body.toString()).code]).toEqual([status, code]);
      }
    }
  });

  test("empty requests succeed", async () => {
    for (const kind of ["traces", "metrics"]) {
      expect(await offer(kind, PROTOBUF, "")).toEqual({ status: 200, body: Buffer.alloc(0) });
      expect(await offer(kind, PROTOBUF, "", { "content-encoding": "gzip" })).toMatchObject({ status: 200 });
      for (const body of ["", "{}", '{"unknown":1}'])
        expect(await offer(kind, JSON_TYPE, body)).toEqual({ status: 200, body: Buffer.from("{}") });
    }
  });

  test("valid spans are stored, and the answer says how many others were rejected", async () => {
    const traceId = "ab".repeat(16);
    const spans = [{ traceId, spanId: "cd".repeat(8), name: "valid" }, { traceId: "ab", spanId: "cd" }, { traceId }];
    const inJson = await offer("traces", JSON_TYPE, JSON.stringify({ resourceSpans: [{ scopeSpans: [{ spans }] }] }));
    expect([inJson.status, JSON.parse(inJson.body.toString())]).toEqual([
      200,
      { partialSuccess: { rejectedSpans: "2", errorMessage: "trace id has 1 bytes instead of 16" } },
    ]);
    expect((await harness.get<TraceView>(`/api/traces/${traceId}`)).spans).toMatchObject([{ name: "valid" }]);
    // One span without ids: resource_spans { scope_spans { spans {} } }
    const inProtobuf = await offer("traces", PROTOBUF, new Uint8Array([0x0a, 4, 0x12, 2, 0x12, 0]));
    expect(inProtobuf).toEqual({
      status: 200,
      body: Buffer.from(intake.encodeExportResponse(1, "a span has no trace id")),
    });
  });

  test("the answer says how many points of metrics were rejected", async () => {
    const gauge = { name: "g", gauge: { dataPoints: [{ asInt: "1" }, { asInt: "2" }] } };
    const metrics = JSON.stringify({ resourceMetrics: [{ scopeMetrics: [{ metrics: [gauge] }] }] });
    const inJson = await offer("metrics", JSON_TYPE, metrics);
    expect(JSON.parse(inJson.body.toString()).partialSuccess).toMatchObject({ rejectedDataPoints: "2" });
    // The request holds a gauge with one point and a summary with two points. Its sender is not a node.
    const points = [0x12, 4, 0x2a, 2, 0x0a, 0, 0x12, 6, 0x5a, 4, 0x0a, 0, 0x0a, 0];
    const body = new Uint8Array([0x0a, points.length + 2, 0x12, points.length, ...points]);
    const inProtobuf = await offer("metrics", PROTOBUF, body);
    const reason = "the console reads gauges, sums and plain histograms";
    expect(inProtobuf).toEqual({ status: 200, body: Buffer.from(intake.encodeExportResponse(3, reason)) });
  });
});
