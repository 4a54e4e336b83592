/**
 * Exports metrics to one collector at a fixed interval.
 *
 * A failed export is not retried. The metrics are cumulative, so the next export includes the missed counts. The
 * OpenTelemetry SDK skips an interval while an export is still running, so it never holds more than one set of metrics.
 * `createTelemetry` creates one `MetricSink` for each collector. The object in the field `route` sends the metrics to
 * the collector. Closing that object ends the exports.
 */
import { type ExportResult, ExportResultCode } from "@opentelemetry/core";
import { ProtobufMetricsSerializer } from "@opentelemetry/otlp-transformer";
import {
  AggregationTemporality,
  InstrumentType,
  PeriodicExportingMetricReader,
  type ResourceMetrics,
} from "@opentelemetry/sdk-metrics";
import { CollectorRoute } from "./collector-route.js";
import type { ExportReport, SinkLimits, TelemetrySink } from "./types.js";

/**
 * The maximum number of distinct attribute sets for each metric. The OpenTelemetry SDK combines further sets into a
 * single overflow set.
 */
const CARDINALITY_LIMIT = 256;
/**
 * Each export of metrics has two timeouts: one for its HTTP request, and one in the OpenTelemetry SDK. The SDK's
 * timeout is this much longer, so the request's timeout normally fires first.
 */
const READER_TIMER_MARGIN_MS = 250;

export class MetricSink {
  readonly reader: PeriodicExportingMetricReader;
  readonly route: CollectorRoute;
  /** No request may be sent before this time, because the collector has asked for a pause (`Retry-After`). */
  #notBeforeMs = 0;

  constructor(sink: TelemetrySink, limits: SinkLimits, intervalMs: number, onReport?: (report: ExportReport) => void) {
    const timeoutMs = Math.min(sink.timeoutMs ?? limits.exportTimeoutMs, intervalMs);
    this.route = new CollectorRoute({
      sink,
      signal: "metrics",
      url: `${sink.url}/v1/metrics`,
      timeoutMs,
      onReport,
      readAnswer: (answer) => ProtobufMetricsSerializer.deserializeResponse(answer),
    });
    this.reader = new PeriodicExportingMetricReader({
      exporter: {
        export: (metrics, report) => void this.#export(metrics).then(report),
        forceFlush: async () => {},
        shutdown: async () => {},
        // Export gauges in OpenTelemetry's delta mode, which reports only the values that were measured since the
        // previous export. In cumulative mode, a gauge would keep reporting the last value of a group or reader that no
        // longer exists.
        selectAggregationTemporality: (type) =>
          type === InstrumentType.OBSERVABLE_GAUGE ? AggregationTemporality.DELTA : AggregationTemporality.CUMULATIVE,
      },
      exportIntervalMillis: intervalMs,
      exportTimeoutMillis: Math.min(timeoutMs + READER_TIMER_MARGIN_MS, intervalMs),
      cardinalityLimits: { default: CARDINALITY_LIMIT },
    });
  }

  async #export(metrics: ResourceMetrics): Promise<ExportResult> {
    const done = { code: ExportResultCode.SUCCESS };
    const body = ProtobufMetricsSerializer.serializeRequest(metrics);
    if (body === undefined || performance.now() < this.#notBeforeMs) return done;
    const outcome = await this.route.post(body);
    // If the metrics could not be posted over HTTP, send them through the mesh, and do not wait for the result.
    // Counters are cumulative, so if this export is lost, the next export includes its counts.
    if (outcome === undefined) void this.route.offer(body);
    if (outcome === undefined || outcome.kind === "accepted") return done;
    if (outcome.kind === "unavailable") this.#notBeforeMs = performance.now() + (outcome.retryAfterMs ?? 0);
    return { code: ExportResultCode.FAILED, error: outcome.error };
  }
}
