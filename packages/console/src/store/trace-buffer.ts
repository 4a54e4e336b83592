/**
 * Holds whole traces, up to a limit of spans and bytes. At the limit, it evicts the trace whose first span arrived
 * earliest. Traces are never removed otherwise. `TraceStore` has one buffer for boot traces and one for all other
 * traces.
 */
import type { AttributeValue, IntakeSpan } from "@meshwork/telemetry";
import type { TraceSummary } from "../schemas/api-types.js";

export interface StoredTrace {
  readonly traceId: string;
  /** The trace's cached summary, which is built on demand and discarded when a span is added. */
  summary?: TraceSummary | undefined;
  readonly spans: Map<string, IntakeSpan>;
  /**
   * Pairs the two ends of each call. It maps the id of the sender's span to the receiver's span, or to the first such
   * span if there are several. The map is undefined until the trace has a span that belongs to a call.
   */
  receivedOf?: Map<string, IntakeSpan>;
  bytes: number;
  readonly firstSeenMs: number;
  lastSeenMs: number;
}

export interface TraceBufferLimits {
  readonly maxSpans: number;
  readonly maxBytes: number;
  /**
   * The maximum number of spans in one trace. Further spans are rejected, so that one trace cannot evict all others.
   */
  readonly maxSpansPerTrace: number;
}

/**
 * The heap size of a decoded span without its strings, as measured in a console under load. The size includes the
 * span's object, its ids and its array slots. It also includes a fraction of the OpenTelemetry resource object, which
 * several spans share.
 */
const SPAN_BASE_BYTES = 550;
/**
 * The heap size of a trace without its spans. It covers the trace's two `Map` objects with their hash tables. It was
 * measured in a console under load, where most traces have one or two spans.
 */
const TRACE_BASE_BYTES = 240;

function sizeOf(value: AttributeValue): number {
  if (typeof value === "string") return value.length + 16;
  return Array.isArray(value) ? value.reduce<number>((sum, item) => sum + sizeOf(item), 16) : 8;
}

/** Estimated heap size of a span. */
function spanBytes(span: IntakeSpan): number {
  let bytes = SPAN_BASE_BYTES + span.statusMessage.length;
  for (const [key, value] of Object.entries(span.attributes)) bytes += 16 + key.length + sizeOf(value);
  for (const event of span.events) {
    bytes += 64 + event.name.length;
    for (const [key, value] of Object.entries(event.attributes)) bytes += 16 + key.length + sizeOf(value);
  }
  return bytes;
}

export class TraceBuffer {
  readonly #traces = new Map<string, StoredTrace>();
  readonly #limits: TraceBufferLimits;
  readonly #onEvict: (trace: StoredTrace) => void;
  spans = 0;
  bytes = 0;
  evictedSpans = 0;

  constructor(limits: TraceBufferLimits, onEvict: (trace: StoredTrace) => void = () => {}) {
    this.#limits = limits;
    this.#onEvict = onEvict;
  }

  get traces(): number {
    return this.#traces.size;
  }

  get(traceId: string): StoredTrace | undefined {
    return this.#traces.get(traceId);
  }

  /** Returns the traces, newest first by the arrival of their first span. */
  newestFirst(): StoredTrace[] {
    return [...this.#traces.values()].reverse();
  }

  /**
   * Returns `duplicate` if an exporter has sent the span before. Returns `full` if the span's trace already has the
   * maximum number of spans, or if the span alone is too large for this buffer.
   */
  add(span: IntakeSpan, nowMs: number): "added" | "duplicate" | "full" {
    const bytes = spanBytes(span);
    if (bytes + TRACE_BASE_BYTES > this.#limits.maxBytes) return "full";
    let trace = this.#traces.get(span.traceId);
    if (trace === undefined) {
      const times = { firstSeenMs: nowMs, lastSeenMs: nowMs };
      trace = { traceId: span.traceId, spans: new Map(), bytes: TRACE_BASE_BYTES, ...times };
      this.#traces.set(span.traceId, trace);
      this.bytes += TRACE_BASE_BYTES;
    } else {
      if (trace.spans.has(span.spanId)) return "duplicate";
      if (trace.spans.size >= this.#limits.maxSpansPerTrace) return "full";
    }
    trace.spans.set(span.spanId, span);
    trace.bytes += bytes;
    trace.lastSeenMs = nowMs;
    trace.summary = undefined;
    this.spans += 1;
    this.bytes += bytes;
    this.#evict();
    return "added";
  }

  #evict(): void {
    while (this.spans > this.#limits.maxSpans || this.bytes > this.#limits.maxBytes) {
      const oldest = this.#traces.values().next().value;
      if (oldest === undefined) return;
      this.#traces.delete(oldest.traceId);
      this.spans -= oldest.spans.size;
      this.bytes -= oldest.bytes;
      this.evictedSpans += oldest.spans.size;
      this.#onEvict(oldest);
    }
  }
}
