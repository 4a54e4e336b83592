/**
 * Creates the telemetry of one node: a tracer, a meter, and a span exporter and a metric exporter for each collector.
 *
 * Only OpenTelemetry's context manager is global. Even if several nodes share a process, each has its own OpenTelemetry
 * resource, exporters and sampling. The exporters limit their memory use and the duration of their requests
 * (span-outbox.ts, metric-sink.ts). If a collector is down, the node loses spans but is otherwise unaffected. The node
 * owns its telemetry, and ends it with `shutdown`. Spans can still be created after that, but are counted as dropped.
 */
import { randomBytes } from "node:crypto";
import { allSettled, REAL_CLOCK, within } from "@meshwork/base";
import {
  type Context,
  context,
  createNoopMeter,
  type HrTime,
  INVALID_TRACEID,
  type Meter,
  type Span,
  type SpanOptions,
  SpanStatusCode,
  TraceFlags,
  type Tracer,
  trace,
} from "@opentelemetry/api";
import { millisToHrTime } from "@opentelemetry/core";
import { MeterProvider } from "@opentelemetry/sdk-metrics";
import {
  AlwaysOffSampler,
  AlwaysOnSampler,
  BasicTracerProvider,
  type IdGenerator,
  ParentBasedSampler,
  type Sampler,
  type SpanProcessor,
  type Span as StartedSpan,
  TraceIdRatioBasedSampler,
} from "@opentelemetry/sdk-trace-base";
import { MetricSink } from "./metric-sink.js";
import { NodeResource } from "./node-resource.js";
import { extractHeaders, injectHeaders, installContextManager } from "./propagation.js";
import { SpanOutbox, spansUrl } from "./span-outbox.js";
import type { SinkLimits, SinkStats, TelemetryOptions, TelemetrySink } from "./types.js";
import { ATTR, SINK_METRIC } from "./vocabulary.js";

const SCOPE = "meshwork";

/**
 * The default limits of each exporter:
 * - `queueSpans` equals the default queue size of the OpenTelemetry SDK.
 * - `exportDelayMs` is short, because spans that are still waiting for export are lost if the process is killed.
 * - `exportTimeoutMs` is short enough that the last export does not make a node's `close()` exceed its time limit.
 */
export const DEFAULT_SINK_LIMITS: SinkLimits = {
  queueSpans: 2_048,
  exportDelayMs: 1_000,
  exportTimeoutMs: 2_000,
  identityWaitMs: 10_000,
};

const DEFAULT_METRICS_INTERVAL_MS = 60_000;

/** Limits the size of one span, and thereby the memory of the spans that are queued for export. */
const SPAN_LIMITS = {
  attributeCountLimit: 64,
  attributeValueLengthLimit: 4_096,
  eventCountLimit: 32,
  linkCountLimit: 16,
  attributePerEventCountLimit: 16,
  attributePerLinkCountLimit: 16,
};

interface Sink {
  readonly name: string;
  readonly spans: SpanOutbox;
  readonly metrics: MetricSink | undefined;
}

/** Uses the constant samplers for 0 and 1, because the ratio sampler spends time on parsing each trace id. */
function samplerOf(ratio: number): Sampler {
  if (ratio === 0) return new AlwaysOffSampler();
  return ratio === 1 ? new AlwaysOnSampler() : new TraceIdRatioBasedSampler(ratio);
}

export class Telemetry {
  readonly tracer: Tracer;
  readonly meter: Meter;
  /** If true, a span whose parent is unsampled is not sampled either. */
  readonly #followsParent: boolean;
  readonly #resource: NodeResource;
  readonly #sinks: readonly Sink[];
  readonly #meters: MeterProvider | undefined;
  /**
   * Returns the W3C trace headers of the given span, or of the active span. The headers are empty if there is no span.
   */
  readonly inject = injectHeaders;
  /**
   * Reads a remote caller's trace context from its W3C trace headers. Returns OpenTelemetry's root context if the
   * headers are malformed.
   */
  readonly extract = extractHeaders;
  #ended: Promise<void> | undefined;

  constructor(options: TelemetryOptions) {
    installContextManager();
    const limits = { ...DEFAULT_SINK_LIMITS, ...options.limits };
    const metricsIntervalMs = options.metricsIntervalMs ?? DEFAULT_METRICS_INTERVAL_MS;
    this.#resource = new NodeResource(
      {
        [ATTR.serviceName]: options.serviceName,
        [ATTR.serviceVersion]: options.serviceVersion,
        ...options.resourceAttributes,
        [ATTR.meshId]: options.meshId,
        [ATTR.processPid]: process.pid,
      },
      { [ATTR.nodeName]: options.nodeName, [ATTR.nodeId]: options.nodeId, [ATTR.serviceInstanceId]: options.nodeId },
      limits.identityWaitMs,
    );
    this.#sinks = distinct(options.sinks).map((sink) => ({
      name: sink.name,
      spans: new SpanOutbox(sink, this.#resource, limits, options.onExportReport),
      metrics:
        metricsIntervalMs > 0 && sink.metrics !== false
          ? new MetricSink(sink, limits, metricsIntervalMs, options.onExportReport)
          : undefined,
    }));
    const sampler = samplerOf(options.sampleRatio ?? 1);
    this.#followsParent = options.samplesByParent !== false && options.tracerProvider === undefined;
    const own = new BasicTracerProvider({
      resource: this.#resource,
      idGenerator: new RandomIds(),
      sampler: options.samplesByParent === false ? sampler : new ParentBasedSampler({ root: sampler }),
      spanLimits: SPAN_LIMITS,
      spanProcessors: [new PreciseStart(), ...this.#sinks.map((sink) => sink.spans)],
    });
    this.tracer = (options.tracerProvider ?? own).getTracer(SCOPE, options.serviceVersion) as Tracer;
    const readers = this.#sinks.flatMap((sink) => (sink.metrics ? [sink.metrics.reader] : []));
    this.#meters = readers.length > 0 ? new MeterProvider({ resource: this.#resource, readers }) : undefined;
    this.meter = this.#meters?.getMeter(SCOPE, options.serviceVersion) ?? createNoopMeter();
    if (this.#meters) observeSinks(this.meter, this.#sinks);
  }

  /** Starts a span in the given context, or in the active one. */
  startSpan(name: string, options?: SpanOptions, parent: Context = context.active()): Span {
    const caller = this.#followsParent && options?.root !== true ? trace.getSpan(parent) : undefined;
    // If the parent is unsampled, return the parent instead of creating a child span that would never be exported. That
    // saves about a tenth of a request's time.
    if (caller !== undefined && isUnsampled(caller)) return caller;
    return this.tracer.startSpan(name, options, parent);
  }

  /** Runs `work` in a span and ends the span afterwards. If `work` throws, the span is marked as failed and the error is thrown again. */
  async withSpan<T>(name: string, options: SpanOptions, work: (span: Span) => Promise<T> | T): Promise<T> {
    const span = this.startSpan(name, options);
    try {
      return await context.with(trace.setSpan(context.active(), span), work, undefined, span);
    } catch (error) {
      markFailed(span, error);
      throw error;
    } finally {
      span.end();
    }
  }

  stats(): readonly SinkStats[] {
    return this.#sinks.map(({ name, spans, metrics }) => ({
      name,
      exportedSpans: spans.exportedSpans,
      droppedSpans: spans.droppedSpans,
      queuedSpans: spans.queuedSpans,
      pausedSpans: spans.pausedSpans,
      reroutedSpans: spans.reroutedSpans,
      failedExports: spans.route.failedExports + (metrics?.route.failedExports ?? 0),
    }));
  }

  /**
   * Makes one attempt to export all ended spans, even if the node's name and id are not known yet. Stops waiting after
   * `timeoutMs`. Never rejects.
   */
  async flush(timeoutMs: number): Promise<void> {
    if (this.#ended) return;
    this.#resource.release();
    await within(
      REAL_CLOCK,
      timeoutMs,
      allSettled([...this.#sinks.map((sink) => sink.spans.forceFlush()), this.#meters?.forceFlush()]),
    );
  }

  /**
   * Exports the remaining spans and metrics, and closes the exporters. Takes at most `timeoutMs`, even if a collector
   * hangs. Never rejects.
   */
  shutdown(timeoutMs: number): Promise<void> {
    this.#ended ??= this.#shutdown(timeoutMs);
    return this.#ended;
  }

  async #shutdown(timeoutMs: number): Promise<void> {
    this.#resource.release();
    await within(
      REAL_CLOCK,
      timeoutMs,
      allSettled([...this.#sinks.map((sink) => sink.spans.shutdown()), this.#meters?.shutdown()]),
    );
    for (const sink of this.#sinks) {
      sink.spans.close();
      sink.metrics?.route.close();
    }
  }
}

function isUnsampled(span: Span): boolean {
  if (span.isRecording()) return false;
  const { traceId, traceFlags } = span.spanContext();
  return (traceFlags & TraceFlags.SAMPLED) === 0 && traceId !== INVALID_TRACEID;
}

/** Marks a span as failed and records the error with its stack as an event. Does not end the span. */
export function markFailed(span: Span, error: unknown): void {
  // Avoid `instanceof Error`. Under some test runners, the errors of Node.js itself come from another JavaScript
  // context, which has a different `Error` class.
  const { message, name, code } = (error ?? {}) as { readonly message?: string; name?: string; code?: unknown };
  const failure = typeof message === "string" ? (error as Error) : new Error(String(error));
  span.setAttribute(ATTR.errorType, typeof code === "string" ? code : (name ?? failure.name));
  span.recordException(failure);
  span.setStatus({ code: SpanStatusCode.ERROR, message: failure.message });
}

/**
 * Removes duplicate collectors: if several have the same URL for spans, only the first is kept. Also strips trailing
 * slashes from each base URL.
 */
function distinct(sinks: readonly TelemetrySink[]): readonly TelemetrySink[] {
  const byUrl = new Map<string, TelemetrySink>();
  for (const sink of sinks) {
    const url = new URL(sink.url).href.replace(/\/+$/, "");
    const key = spansUrl({ ...sink, url });
    if (!byUrl.has(key)) byUrl.set(key, { ...sink, url });
  }
  return [...byUrl.values()];
}

function observeSinks(meter: Meter, sinks: readonly Sink[]): void {
  const exported = meter.createObservableCounter(SINK_METRIC.spansExported.name, SINK_METRIC.spansExported);
  const dropped = meter.createObservableCounter(SINK_METRIC.spansDropped.name, SINK_METRIC.spansDropped);
  const size = meter.createObservableGauge(SINK_METRIC.collectionSize.name, SINK_METRIC.collectionSize);
  meter.addBatchObservableCallback(
    (observer) => {
      for (const { name, spans } of sinks) {
        observer.observe(exported, spans.exportedSpans, { [ATTR.sink]: name });
        observer.observe(dropped, spans.droppedSpans, { [ATTR.sink]: name });
        observer.observe(size, spans.queuedSpans, { [ATTR.collection]: `telemetry.${name}` });
      }
    },
    [exported, dropped, size],
  );
}

const RESERVE_BYTES = 6_144;

/** Generates random trace and span ids in bulk. Generating them one by one would cost about 5 % of a request's time. */
export class RandomIds implements IdGenerator {
  #hex = "";
  #at = 0;
  readonly generateTraceId = (): string => this.#next(32);
  readonly generateSpanId = (): string => this.#next(16);

  #next(digits: number): string {
    if (this.#at + digits > this.#hex.length) {
      this.#hex = randomBytes(RESERVE_BYTES).toString("hex");
      this.#at = 0;
    }
    this.#at += digits;
    return this.#hex.slice(this.#at - digits, this.#at);
  }
}

export function createTelemetry(options: TelemetryOptions): Telemetry {
  return new Telemetry(options);
}

/**
 * Provides the time since the epoch with fractions of a millisecond, for the start times of spans.
 *
 * The OpenTelemetry SDK uses `Date.now()`, which returns whole milliseconds. Boot steps and loopback requests take only
 * tenths of a millisecond, so child spans could seem to start before their parents. The monotonic clock is precise
 * enough, but drifts from the wall clock. This class therefore adds an offset to the monotonic clock. It corrects the
 * offset whenever the sum is not between `Date.now()` and `Date.now()` + 1.
 */
export class EpochClock {
  readonly #wallMs: () => number;
  readonly #monotonicMs: () => number;
  #offsetMs: number;

  constructor(wallMs: () => number, monotonicMs: () => number, offsetMs: number) {
    this.#wallMs = wallMs;
    this.#monotonicMs = monotonicMs;
    this.#offsetMs = offsetMs;
  }

  /** Converts a recent reading of the monotonic clock into the time since the epoch, in ms. */
  at(monotonicMs: number): number {
    // The process may pause between two clock readings, which would look like drift. So read the monotonic clock both
    // before and after the wall clock. Correct the offset between the two clocks only if the wall time, minus that
    // offset, lies outside the two monotonic readings.
    const beforeMs = this.#monotonicMs();
    const trueMs = this.#wallMs() - this.#offsetMs;
    const afterMs = this.#monotonicMs();
    if (trueMs > afterMs) this.#offsetMs += trueMs - afterMs;
    else if (trueMs + 1 <= beforeMs) this.#offsetMs += trueMs + 1 - beforeMs;
    return this.#offsetMs + monotonicMs;
  }
}

const clock = new EpochClock(Date.now, () => performance.now(), performance.timeOrigin);

interface SdkSpan {
  startTime: HrTime;
  readonly _performanceStartTime?: number;
  readonly _startTimeProvided?: boolean;
}

/**
 * Gives each span a start time with fractions of a millisecond. The SDK uses whole milliseconds; `EpochClock` explains
 * why that is too coarse.
 *
 * The SDK derives a span's end time and event times from its start, so they become precise too. Passing an explicit
 * `startTime` would not work, because the SDK would then use whole milliseconds for the end time. This class therefore
 * reads two private fields of the pinned SDK version. If these fields are missing, the span keeps the SDK's start time,
 * and create.test.ts fails.
 */
class PreciseStart implements SpanProcessor {
  onStart(span: StartedSpan): void {
    const sdkSpan = span as unknown as SdkSpan;
    if (sdkSpan._startTimeProvided !== false || sdkSpan._performanceStartTime === undefined) return;
    sdkSpan.startTime = millisToHrTime(clock.at(sdkSpan._performanceStartTime));
  }

  onEnd(): void {}

  async forceFlush(): Promise<void> {}

  async shutdown(): Promise<void> {}
}
