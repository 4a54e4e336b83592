/**
 * Receives OTLP/HTTP telemetry at `POST /v1/traces` and `/v1/metrics`, as protobuf or JSON, with or without gzip.
 *
 * These requests bypass the console's HTTP router. Without the router, reading a body takes little more than half the
 * time (82 instead of 141 µs for 130 KB). This module records no spans of its own, because exporting those spans to the
 * console would cause new spans without end.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import { promisify } from "node:util";
import { gunzip } from "node:zlib";
import { encodeExportResponse, type IntakePoint, type OnRejected } from "@meshwork/telemetry/intake";
import { ConsoleError } from "../schemas/errors.js";
import type { TraceStore } from "../store/trace-store.js";
import { contentTypeOf, readBody } from "./body.js";

/** The decoders of OTLP requests. They throw on malformed bytes. */
export type IntakeDecoders = Pick<
  typeof import("@meshwork/telemetry/intake"),
  "decodeTraceRequest" | "decodeTraceRequestJson" | "decodeMetricsRequest"
>;

export interface OtlpReceiverOptions {
  readonly decoders: IntakeDecoders;
  readonly store: TraceStore;
  /** Receives the metric points of a protobuf request, and returns how many it rejected. */
  readonly onPoints: (points: readonly IntakePoint[]) => number;
  /** The maximum size of a request body. The limit applies both before and after decompression. */
  readonly maxBytes: number;
  readonly bodyTimeoutMs: number;
  /**
   * The maximum total size of the request bodies that are being read at once. Above this size, the console refuses
   * telemetry with MESH_E_INTAKE_FULL.
   */
  readonly maxBytesUnderWay: number;
}

const unzip = promisify(gunzip);

export class OtlpReceiver {
  readonly #options: OtlpReceiverOptions;
  #bytesUnderWay = 0;
  /** Accepted and refused requests, for /metrics. */
  readonly counts = { traces: 0, metrics: 0, refused: 0, tracesOverMesh: 0, metricsOverMesh: 0 };

  constructor(options: OtlpReceiverOptions) {
    this.#options = options;
  }

  async handle(kind: "traces" | "metrics", request: IncomingMessage, response: ServerResponse): Promise<void> {
    const type = contentTypeOf(request);
    const json = type === "application/json";
    if (!json && type !== "application/x-protobuf") throw this.#refused("MESH_E_BAD_CONTENT_TYPE", type);
    const encoding = (request.headers["content-encoding"] ?? "identity").toLowerCase();
    if (encoding !== "identity" && encoding !== "gzip") throw this.#refused("MESH_E_BAD_CONTENT_TYPE", encoding);
    // `maxBytesUnderWay` limits the total size of all request bodies that are being read. Reserve this body's size
    // before reading it. Otherwise many bodies that arrive slowly could exceed the limit together.
    const { maxBytes, maxBytesUnderWay, bodyTimeoutMs } = this.#options;
    const declared = Number(request.headers["content-length"]);
    const reserved = encoding === "gzip" || !Number.isFinite(declared) ? maxBytes : Math.min(declared, maxBytes);
    if (this.#bytesUnderWay + reserved > maxBytesUnderWay) throw this.#refused("MESH_E_INTAKE_FULL");
    this.#bytesUnderWay += reserved;
    let answer: Uint8Array;
    try {
      const packed = await readBody(request, { maxBytes, timeoutMs: bodyTimeoutMs });
      const bytes = encoding === "gzip" ? await this.#unpack(packed) : packed;
      const result = kind === "traces" ? this.#takeTraces(bytes, json) : this.#takeMetrics(bytes, json);
      answer = result.encode(kind, json);
    } finally {
      this.#bytesUnderWay -= reserved;
    }
    response.writeHead(200, { "content-type": type, "content-length": answer.length });
    response.end(answer);
  }

  /**
   * Ingests telemetry that arrived over the mesh. The body is always protobuf, and the mesh limits its size. Throws if
   * the body is invalid.
   */
  takeFromMesh(kind: "traces" | "metrics", body: Uint8Array): boolean {
    const bytes = Buffer.from(body.buffer, body.byteOffset, body.byteLength);
    if (kind === "traces") this.#takeTraces(bytes, false);
    else this.#takeMetrics(bytes, false);
    this.counts[kind === "traces" ? "tracesOverMesh" : "metricsOverMesh"] += 1;
    return true;
  }

  async #unpack(packed: Buffer): Promise<Buffer> {
    if (packed.length === 0) return packed;
    try {
      return await unzip(packed, { maxOutputLength: this.#options.maxBytes });
    } catch (error) {
      const tooLarge = (error as { code?: string }).code === "ERR_BUFFER_TOO_LARGE";
      throw this.#refused(
        tooLarge ? "MESH_E_REQUEST_TOO_LARGE" : "MESH_E_BAD_OTLP",
        tooLarge ? `the limit is ${this.#options.maxBytes} bytes after decompression` : "the gzip data is not valid",
      );
    }
  }

  #takeTraces(bytes: Buffer, json: boolean): PartialSuccess {
    const { decoders, store } = this.#options;
    const result = new PartialSuccess();
    const onRejected: OnRejected = (error) => result.reject(1, error.message);
    const spans = this.#decode(() =>
      json
        ? decoders.decodeTraceRequestJson(textOf(bytes), undefined, onRejected)
        : decoders.decodeTraceRequest(bytes, undefined, onRejected),
    );
    store.countRejected(result.rejected);
    result.reject(store.add(spans), "a trace has too many spans, or a span is too large");
    this.counts.traces += 1;
    return result;
  }

  #takeMetrics(bytes: Buffer, json: boolean): PartialSuccess {
    const { decoders, onPoints } = this.#options;
    const result = new PartialSuccess();
    if (json) {
      const points = this.#decode(() => countPointsJson(textOf(bytes)));
      result.reject(points, "the console reads metrics only in protobuf");
    } else {
      const onSkipped = (points: number) =>
        result.reject(points, "the console reads gauges, sums and plain histograms");
      const points = this.#decode(() => decoders.decodeMetricsRequest(bytes, undefined, onSkipped));
      result.reject(onPoints(points), "the console keeps only the metrics of nodes");
    }
    this.counts.metrics += 1;
    return result;
  }

  #decode<T>(decode: () => T): T {
    try {
      return decode();
    } catch (error) {
      const detail = error instanceof Error ? error.message.slice(0, 200) : "";
      throw this.#refused("MESH_E_BAD_OTLP", detail);
    }
  }

  #refused(
    code: "MESH_E_BAD_CONTENT_TYPE" | "MESH_E_INTAKE_FULL" | "MESH_E_BAD_OTLP" | "MESH_E_REQUEST_TOO_LARGE",
    detail = "",
  ): ConsoleError {
    this.counts.refused += 1;
    return new ConsoleError(code, detail);
  }
}

/** Decodes a JSON body. An empty body counts as an empty request, as it does in protobuf. */
function textOf(bytes: Buffer): string {
  return bytes.length === 0 ? "{}" : bytes.toString("utf8");
}

/** The OTLP/JSON field that holds the number of rejected items. */
const FIELD = { traces: "rejectedSpans", metrics: "rejectedDataPoints" } as const;

/**
 * Counts the spans or metric points that the console rejected in an otherwise accepted request. OTLP/HTTP calls this a
 * partial success. The response states the count, and has status 200 so that the sender does not retry.
 */
class PartialSuccess {
  rejected = 0;
  /** The reason for the first rejection. */
  #reason = "";

  reject(count: number, reason: string): void {
    if (count === 0) return;
    if (this.rejected === 0) this.#reason = reason;
    this.rejected += count;
  }

  /** Encodes the answer to the request. The answer is empty if no span or metric point was rejected. */
  encode(kind: "traces" | "metrics", json: boolean): Uint8Array {
    if (!json) return encodeExportResponse(this.rejected, this.#reason);
    // In OTLP/JSON, 64-bit integers are strings.
    const partialSuccess = { [FIELD[kind]]: String(this.rejected), errorMessage: this.#reason };
    return Buffer.from(JSON.stringify(this.rejected === 0 ? {} : { partialSuccess }));
  }
}

/**
 * Counts the metric points of an OTLP/JSON request without decoding them. Counting is enough, because the console
 * stores only points that arrive as protobuf, the format that nodes send. Throws if `text` is not an OTLP/JSON request.
 */
function countPointsJson(text: string): number {
  let points = 0;
  const request: unknown = JSON.parse(text, (name, value) => {
    // Count `dataPoints` at any depth, because the enclosing field depends on the kind of metric: `gauge`, `sum`,
    // `histogram` and others.
    if (name === "dataPoints" && Array.isArray(value)) points += value.length;
    if (name === "resourceMetrics" && !(Array.isArray(value) && value.every((item) => typeof item === "object")))
      throw new Error("resourceMetrics is not a list of objects");
    return value;
  });
  if (typeof request !== "object" || request === null || Array.isArray(request)) throw new Error("it is no object");
  return points;
}
