/**
 * Decodes `POST /v1/traces` in protobuf: an ExportTraceServiceRequest becomes a list of spans (opentelemetry-proto 1.x,
 * trace/v1/trace.proto).
 *
 * Span links, scopes, trace state and the fields `dropped_*_count` are skipped, because the console does not use them.
 * All spans of one resource share the same `resource` object. A span is rejected if its ids have the wrong length or
 * are zero, or if it exceeds one of the limits in limits.ts.
 */
import type { BinaryReader } from "@bufbuild/protobuf/wire";
import type { IntakeSpan } from "../types.js";
import {
  checkLimit,
  DEFAULT_INTAKE_LIMITS,
  decoding,
  type IntakeLimits,
  type OnRejected,
  RejectedPartError,
  rejectWhole,
} from "./limits.js";
import * as wire from "./wire.js";

type IntakeEvent = IntakeSpan["events"][number];

/**
 * Decodes a trace request. An invalid span is skipped and reported to `onRejected`. If `onRejected` is omitted, one
 * invalid span fails the whole request.
 * @throws only IntakeError
 */
export function decodeTraceRequest(
  bytes: Uint8Array,
  limits: IntakeLimits = DEFAULT_INTAKE_LIMITS,
  onRejected: OnRejected = rejectWhole,
): IntakeSpan[] {
  return decoding("trace request", () => {
    const spans: IntakeSpan[] = [];
    wire.readItems(bytes, limits, (reader, scopeEnd, resource) => {
      const end = wire.messageEnd(reader, scopeEnd);
      try {
        checkLimit(spans.length + 1, limits.maxSpans, "spans");
        spans.push(readSpan(reader, end, resource, limits));
      } catch (error) {
        if (!(error instanceof RejectedPartError)) throw error;
        onRejected(error);
        reader.pos = end;
      }
    });
    return spans;
  });
}

function readSpan(reader: BinaryReader, end: number, resource: wire.AttributeRecord, limits: IntakeLimits): IntakeSpan {
  let traceId = "";
  let spanId = "";
  let parentSpanId: string | undefined;
  let name = "";
  let kind = 0;
  let startMs = 0;
  let endMs = 0;
  let attributeCount = 0;
  const attributes: wire.AttributeRecord = {};
  const events: IntakeEvent[] = [];
  const status = { code: 0, message: "" };
  wire.readFields(reader, end, (tag) => {
    if (tag === ((1 << 3) | wire.BYTES)) traceId = wire.readId(reader, 16, "trace id");
    else if (tag === ((2 << 3) | wire.BYTES)) spanId = wire.readId(reader, 8, "span id");
    else if (tag === ((4 << 3) | wire.BYTES)) parentSpanId = readParentId(reader);
    else if (tag === ((5 << 3) | wire.BYTES)) name = reader.string();
    else if (tag === ((6 << 3) | wire.VARINT)) kind = reader.int32();
    else if (tag === ((7 << 3) | wire.FIXED64)) startMs = wire.readTimeMs(reader);
    else if (tag === ((8 << 3) | wire.FIXED64)) endMs = wire.readTimeMs(reader);
    else if (tag === ((9 << 3) | wire.BYTES)) {
      checkLimit(++attributeCount, limits.maxAttributes, "attributes");
      wire.readAttribute(reader, end, attributes, limits);
    } else if (tag === ((11 << 3) | wire.BYTES)) {
      checkLimit(events.length + 1, limits.maxEvents, "events");
      events.push(readEvent(reader, end, limits));
    } else if (tag === ((15 << 3) | wire.BYTES)) readStatus(reader, end, status);
    else wire.skipField(reader, tag);
  });
  checkIds(traceId, spanId);
  return {
    traceId,
    spanId,
    parentSpanId,
    name,
    kind,
    startMs,
    endMs,
    attributes,
    events,
    statusCode: status.code,
    statusMessage: status.message,
    resource,
  };
}

/**
 * Reads the parent's span id. Returns undefined for a root span, whose parent id is empty or, from some senders, eight
 * zero bytes.
 */
function readParentId(reader: BinaryReader): string | undefined {
  const start = reader.pos;
  if (reader.uint32() === 0) return undefined;
  reader.pos = start;
  const id = wire.readId(reader, 8, "parent span id");
  return isZero(id) ? undefined : id;
}

function readEvent(reader: BinaryReader, parentEnd: number, limits: IntakeLimits): IntakeEvent {
  let timeMs = 0;
  let name = "";
  let attributeCount = 0;
  const attributes: wire.AttributeRecord = {};
  wire.readMessage(reader, parentEnd, (tag, end) => {
    if (tag === ((1 << 3) | wire.FIXED64)) timeMs = wire.readTimeMs(reader);
    else if (tag === ((2 << 3) | wire.BYTES)) name = reader.string();
    else if (tag === ((3 << 3) | wire.BYTES)) {
      checkLimit(++attributeCount, limits.maxAttributes, "attributes");
      wire.readAttribute(reader, end, attributes, limits);
    } else wire.skipField(reader, tag);
  });
  return { name, timeMs, attributes };
}

function readStatus(reader: BinaryReader, parentEnd: number, status: { code: number; message: string }): void {
  wire.readMessage(reader, parentEnd, (tag) => {
    if (tag === ((2 << 3) | wire.BYTES)) status.message = reader.string();
    else if (tag === ((3 << 3) | wire.VARINT)) status.code = reader.int32();
    else wire.skipField(reader, tag);
  });
}

/** Both ids are required and must not be zero (W3C Trace Context). */
function checkIds(traceId: string, spanId: string): void {
  if (traceId === "" || isZero(traceId)) throw new RejectedPartError("a span has no trace id");
  if (spanId === "" || isZero(spanId)) throw new RejectedPartError("a span has no span id");
}

function isZero(id: string): boolean {
  return /^0+$/.test(id);
}
