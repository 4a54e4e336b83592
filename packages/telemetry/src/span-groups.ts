/**
 * Encodes spans in small groups, and joins the groups into one export request. The request contains the node's resource
 * attributes only once.
 */
import { BinaryReader, BinaryWriter } from "@bufbuild/protobuf/wire";
import { ProtobufTraceSerializer } from "@opentelemetry/otlp-transformer";
import type { ReadableSpan } from "@opentelemetry/sdk-trace-base";

/**
 * The byte with which protobuf begins field 1 if that field holds a nested message. Both an ExportTraceServiceRequest
 * and its ResourceSpans begin with this byte.
 */
const FIRST_MESSAGE = (1 << 3) | 2;

/** `resource` and `scopes` are encoded fields of a ResourceSpans message. */
export interface EncodedSpans {
  readonly spans: number;
  readonly resource: Uint8Array;
  readonly scopes: Uint8Array;
}

/**
 * Encodes spans, which must all come from one node. Returns undefined if a span contains something that cannot be
 * encoded, for example a name that is not a string.
 */
export function encodeSpans(spans: ReadableSpan[]): EncodedSpans | undefined {
  try {
    const request = ProtobufTraceSerializer.serializeRequest(spans) as Uint8Array;
    const reader = new BinaryReader(request);
    reader.uint32(); // tag and length of the ResourceSpans, which is all that the request contains
    reader.uint32();
    const start = reader.pos;
    reader.uint32();
    const end = reader.uint32() + reader.pos;
    return { spans: spans.length, resource: request.subarray(start, end), scopes: request.subarray(end) };
  } catch {
    return undefined;
  }
}

/**
 * Joins one or more lists of encoded spans from one node. Each list has resource attributes, which describe the node.
 * The result uses those of the last list, because they are the newest.
 */
export function joinSpans(groups: readonly EncodedSpans[]): EncodedSpans {
  const [last] = groups.slice(-1) as [EncodedSpans];
  if (groups.length === 1) return last;
  return {
    spans: groups.reduce((sum, { spans }) => sum + spans, 0),
    resource: last.resource,
    scopes: Buffer.concat(groups.map(({ scopes }) => scopes)),
  };
}

/** Returns an ExportTraceServiceRequest. */
export function requestOf({ resource, scopes }: EncodedSpans): Uint8Array {
  const start = new BinaryWriter().uint32(FIRST_MESSAGE).uint32(resource.length + scopes.length);
  return Buffer.concat([start.finish(), resource, scopes]);
}
