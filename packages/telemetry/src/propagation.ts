/**
 * Propagates the trace context. Within a process, AsyncLocalStorage carries it across `await`. Between nodes, the W3C
 * headers `traceparent` and `tracestate` carry it.
 *
 * The context manager is the only global object of this package, because the active span belongs to the call stack and
 * not to a node. If the program has already installed a context manager, this package uses it.
 */
import {
  type Context,
  context,
  createTraceState,
  INVALID_SPAN_CONTEXT,
  INVALID_TRACEID,
  ROOT_CONTEXT,
  type Span,
  type SpanContext,
  trace,
} from "@opentelemetry/api";
import { AsyncLocalStorageContextManager } from "@opentelemetry/context-async-hooks";

export interface TraceHeaders {
  readonly traceparent?: string;
  readonly tracestate?: string;
}

const TRACEPARENT = /^(?!ff)[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}(?:-|$)/;
/** The length of a `traceparent` of version 00. Later versions may append fields. */
const VERSION_00_CHARS = 55;
let installed = false;

/** Installs OpenTelemetry's context manager, unless the process already has one. */
export function installContextManager(): void {
  if (installed) return;
  installed = true;
  const key = Symbol("meshwork.probe");
  const present = context.with(ROOT_CONTEXT.setValue(key, true), () => context.active().getValue(key)) === true;
  if (!present) context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
}

/**
 * Returns the W3C trace headers of `span`, or of the active span. They are empty if there is no span. OpenTelemetry's
 * propagator is not used because it needs a `Context` object, and creating one takes longer than building the headers.
 */
export function injectHeaders(span: Span | undefined = trace.getActiveSpan()): TraceHeaders {
  const { traceId, spanId, traceFlags, traceState } = span?.spanContext() ?? INVALID_SPAN_CONTEXT;
  if (traceId === INVALID_TRACEID) return {};
  const traceparent = `00-${traceId}-${spanId}-${traceFlags.toString(16).padStart(2, "0")}`;
  return traceState === undefined ? { traceparent } : { traceparent, tracestate: traceState.serialize() };
}

/** Runs `work` as part of a remote caller's trace, if the headers contain a valid trace context. */
export function continueTrace<T>(headers: TraceHeaders, work: () => T): T {
  return context.with(extractHeaders(headers), work);
}

/**
 * Reads a remote caller's trace context from its W3C trace headers. Returns OpenTelemetry's root context if the headers
 * are missing or malformed. The headers are parsed by hand, because OpenTelemetry's propagator is slower.
 */
export function extractHeaders({ traceparent = "", tracestate }: TraceHeaders): Context {
  const text = traceparent.trim();
  if (!TRACEPARENT.test(text) || (text.startsWith("00") && text.length !== VERSION_00_CHARS)) return ROOT_CONTEXT;
  const caller: SpanContext = {
    traceId: text.slice(3, 35),
    spanId: text.slice(36, 52),
    traceFlags: Number.parseInt(text.slice(53, 55), 16),
    isRemote: true,
  };
  return trace.setSpanContext(
    ROOT_CONTEXT,
    tracestate === undefined ? caller : { ...caller, traceState: createTraceState(tracestate) },
  );
}
