/**
 * Encodes and decodes Kafka's requests and responses, with their headers.
 *
 * On a connection, each message follows its length as an int32. The decoders take a frame without that length, and the
 * encoders return the buffers to send, including the length. The decoders throw a `Refusal` if a frame is malformed.
 * Like Kafka, they ignore bytes behind the end of a message.
 */
import { ByteReader, ByteWriter, malformed } from "./bytes.js";
import { TABLES } from "./generated/tables.js";
import { type Layout, readTags, structLayout } from "./layout.js";
import type { ApiName, ReceivedResponseOf, RequestOf, ResponseOf, SentRequestOf } from "./messages.js";

/** The APIs and versions that the codec knows, in the form in which ApiVersions announces them. */
export const API_VERSIONS: readonly { name: ApiName; apiKey: number; minVersion: number; maxVersion: number }[] =
  Object.entries(TABLES).map(([name, { key, from, to }]) => ({
    name: name as ApiName,
    apiKey: key,
    minVersion: from,
    maxVersion: to,
  }));

const NAMES = new Map(API_VERSIONS.map(({ apiKey, name }) => [apiKey, name]));

/** Identifies a request, and thus the layout of its response. */
export interface Exchange<A extends ApiName = ApiName> {
  readonly api: A;
  readonly version: number;
  readonly correlationId: number;
}

export interface RequestHeader {
  readonly apiKey: number;
  /** Undefined if the codec does not know the key. */
  readonly api: ApiName | undefined;
  readonly version: number;
  /** Whether the codec knows this version of the API. */
  readonly isSupported: boolean;
  readonly correlationId: number;
  /** The client id is empty if the client has sent none. */
  readonly clientId: string;
}

const isSupported = (api: ApiName, version: number): boolean =>
  TABLES[api].from <= version && version <= TABLES[api].to;
const isFlexible = (api: ApiName, version: number): boolean =>
  version >= (TABLES[api].flexibleFrom ?? Number.POSITIVE_INFINITY);
/** A client must be able to read the response to ApiVersions before it knows the broker's versions. */
const hasResponseTags = (api: ApiName, version: number): boolean => api !== "ApiVersions" && isFlexible(api, version);

/** Holds at most one layout for each side of each supported version. A layout is built when it is first used. */
const layouts = { request: new Map<number, Layout>(), response: new Map<number, Layout>() };

function layoutOf(side: "request" | "response", api: ApiName, version: number): Layout {
  if (!isSupported(api, version)) throw malformed(`version ${version} of ${api} is not supported`);
  const key = TABLES[api].key * 256 + version;
  let layout = layouts[side].get(key);
  if (layout === undefined) {
    layout = structLayout(TABLES[api][side], version, isFlexible(api, version));
    layouts[side].set(key, layout);
  }
  return layout;
}

const CLIENT_ID_AT = 10;

export function decodeRequestHeader(frame: Buffer): RequestHeader {
  const reader = new ByteReader(frame, 0);
  reader.skip(CLIENT_ID_AT);
  const apiKey = frame.readInt16BE(0);
  const version = frame.readInt16BE(2);
  const api = NAMES.get(apiKey);
  return {
    apiKey,
    api,
    version,
    isSupported: api !== undefined && isSupported(api, version),
    correlationId: frame.readInt32BE(4),
    clientId: reader.string(Math.max(0, frame.readInt16BE(8))),
  };
}

/**
 * Decodes a request whose header `decodeRequestHeader` has accepted. Before each list is allocated, `charge` gets the
 * memory that the request will then need besides its frame. `charge` may throw.
 */
export function decodeRequest<A extends ApiName>(
  { api, version }: Pick<Exchange<A>, "api" | "version">,
  frame: Buffer,
  charge?: (totalBytes: number) => void,
): RequestOf<A> {
  const reader = new ByteReader(frame, CLIENT_ID_AT + Math.max(0, frame.readInt16BE(8)), charge);
  if (isFlexible(api, version)) readTags(reader);
  return layoutOf("request", api, version).read(reader) as RequestOf<A>;
}

function framed(write: (writer: ByteWriter) => void): Buffer[] {
  const writer = new ByteWriter();
  writer.reserve(4);
  write(writer);
  const parts = writer.finish();
  parts[0]!.writeInt32BE(parts.reduce((sum, part) => sum + part.length, -4));
  return parts;
}

/**
 * Encodes a response. The result refers to large buffers of the response, and does not copy them.
 *
 * Clients begin with the newest ApiVersions that they know. If that version is unknown here, the response has the
 * layout of version 0, and the caller must give it the error UNSUPPORTED_VERSION and the list of versions.
 */
export function encodeResponse<A extends ApiName>(exchange: Exchange<A>, response: ResponseOf<A>): Buffer[] {
  const { api, correlationId } = exchange;
  const version = api === "ApiVersions" && !isSupported(api, exchange.version) ? 0 : exchange.version;
  return framed((writer) => {
    writer.integer(correlationId, 4);
    if (hasResponseTags(api, version)) writer.varint(0);
    layoutOf("response", api, version).write(writer, response);
  });
}

export function encodeRequest<A extends ApiName>(
  { api, version, correlationId }: Exchange<A>,
  clientId: string,
  request: SentRequestOf<A>,
): Buffer[] {
  return framed((writer) => {
    const id = Buffer.from(clientId);
    writer.integer(TABLES[api].key, 2);
    writer.integer(version, 2);
    writer.integer(correlationId, 4);
    // The client id keeps its old form in flexible versions, so that every broker can read it.
    writer.integer(id.length, 2);
    writer.raw(id);
    if (isFlexible(api, version)) writer.varint(0);
    layoutOf("request", api, version).write(writer, request);
  });
}

export function decodeResponse<A extends ApiName>(exchange: Exchange<A>, frame: Buffer): ReceivedResponseOf<A> {
  const { api, version, correlationId } = exchange;
  const reader = new ByteReader(frame, 0);
  if (frame.readInt32BE(reader.skip(4)) !== correlationId) throw malformed("the response belongs to another request");
  if (hasResponseTags(api, version)) readTags(reader);
  return layoutOf("response", api, version).read(reader) as ReceivedResponseOf<A>;
}
