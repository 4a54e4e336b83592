/**
 * Encodes events that have metadata, called labels, such as a key, headers or an expiry time. A labelled event consists
 * of a fixed prefix (`MARKER`), followed by the protobuf message LabelledEvent (docs/internals/protocol/topics.proto).
 * An event without labels is stored as its plain body. Logs and keepers treat every event as opaque bytes, so every
 * version of meshwork can store and forward labelled events.
 */
import {
  bytes as bytesField,
  type Field,
  flag,
  list,
  Message,
  mapped,
  nested,
  nodeId,
  optional,
  orElse,
  text,
  uint,
} from "../wire/fields.js";
import { sourceField } from "./derived-event.js";
import type { EventLabels, LabelledEvent } from "./event-labels.js";
import { isKey, MAX_KEY_BYTES } from "./keys.js";
import {
  allocate,
  hasOnlyHeaders,
  quickDecode,
  quickKey,
  quickKeyOffset,
  quickSize,
  quickWrite,
  timeSize,
  type ViewSource,
  writePadded,
} from "./quick-event.js";

export { TAG as LABEL_TAG, varintSize, writeVarint } from "./quick-event.js";

export const EVENT_LIMITS = { headers: 64, headerNameBytes: 256, headerBytes: 8_192 } as const;
const MAX_MESSAGE_BYTES = 2 * 1024 * 1024;
/**
 * The latest valid timestamp, which is the end of 31 December 9999. Later timestamps are refused, because in a table
 * the newest change wins. A change with a timestamp beyond this limit could never be overwritten by a change with a
 * real date.
 */
export const MAX_TIME_MS = 253_402_300_799_999;

const MARKER = Uint8Array.of(0xe3, 0x91, 0x5c, 0x0f, 0x7a, 0xd8, 0x26, 0xb4);
/**
 * The first byte of every event with labels (a key, headers or other metadata). An event that begins with another byte
 * is a plain body.
 */
export const FIRST_LABEL_BYTE: number = MARKER[0]!;
export const MARKER_BYTES: number = MARKER.length;
const HEADER = new Message({
  key: text(1, EVENT_LIMITS.headerNameBytes, "name of a header"),
  value: orElse(text(2, EVENT_LIMITS.headerBytes, "header"), ""),
});
const headerField: Field<readonly [string, string]> = mapped(
  nested(3, MAX_MESSAGE_BYTES, "header", HEADER),
  ({ key, value }) => [key, value],
  ([key, value]) => ({ key, value }),
);
function time(number: number): Field<number> {
  const plain = uint(number);
  const write: Field<number>["write"] = (writer, timeMs) => {
    if (!Number.isSafeInteger(timeMs) || timeMs < 0) return plain.write(writer, timeMs);
    const bytes = new Uint8Array(timeSize(timeMs));
    writePadded(bytes, 0, timeMs);
    writer.uint32(plain.tag).raw(bytes);
  };
  return { ...plain, write };
}
const EVENT = new Message({
  body: optional(bytesField(1)),
  key: optional(text(2, MAX_KEY_BYTES, "key", isKey, "the key is not valid")),
  headers: list(EVENT_LIMITS.headers, "headers", headerField),
  expiresAtMs: optional(time(4)),
  changedAtMs: optional(time(5)),
  source: optional(sourceField(6, MAX_MESSAGE_BYTES)),
  isOfProgram: optional(flag(7)),
  appendedFor: optional(nodeId(8, "node")),
  hasOwnRequestName: optional(flag(9)),
  kafka: optional(bytesField(10)),
  notBeforeMs: optional(time(11)),
  fixedTimes: optional(uint(13)),
});

/**
 * Returns the bytes that a log stores for an event. An event with labels (metadata such as a key or headers) is stored
 * as the prefix `MARKER` and a protobuf message. An event without labels is stored as its plain body. If that body
 * happens to begin with `MARKER`, the event is stored like an event with labels.
 */
export function encodeEvent(event: LabelledEvent): Uint8Array {
  return encodeLabelled(event.body, event);
}

/** Like `encodeEvent`, for a caller that has the body and the labels in separate objects. */
export function encodeLabelled(body: Uint8Array | undefined, labels: EventLabels): Uint8Array {
  const { key, headers, expiresAtMs, notBeforeMs, changedAtMs, source, isOfProgram, appendedFor, kafka } = labels;
  const timeMs = expiresAtMs ?? notBeforeMs ?? changedAtMs;
  const isPlain = (key ?? headers ?? timeMs ?? source ?? isOfProgram ?? appendedFor ?? kafka) === undefined;
  if (isPlain && body !== undefined && !isLabelled(body)) return body;
  const size = sizeInPlace(body, labels);
  if (size === undefined) return encodeByTable({ ...labels, body });
  const bytes = allocate(size);
  encodeInPlace(bytes, 0, body, labels);
  return bytes;
}

/**
 * Returns the number of bytes that `encodeInPlace` writes. Returns undefined if the labels are unusual, so that only
 * `encodeLabelled` can encode them.
 */
export function sizeInPlace(body: Uint8Array | undefined, labels: EventLabels): number | undefined {
  const size = quickSize(body, labels);
  return size === undefined ? undefined : MARKER.length + size;
}

/** Writes an event with labels into `bytes` at the offset `at`. `sizeInPlace` must have returned a size for it. */
export function encodeInPlace(bytes: Uint8Array, at: number, body: Uint8Array | undefined, labels: EventLabels): void {
  quickWrite(bytes, writeMarker(bytes, at), body, labels);
}

/** Begins an event with labels at the offset `at`. Returns the offset of its first field. */
export function writeMarker(bytes: Uint8Array, at: number): number {
  for (let index = 0; index < MARKER.length; index++) bytes[at + index] = MARKER[index]!;
  return at + MARKER.length;
}

/**
 * The general encoder, which handles every event. It is exported so that tests can compare it with `quickWrite`, a
 * faster encoder that handles only common events.
 */
export function encodeByTable(event: LabelledEvent): Uint8Array {
  return EVENT.encode({ ...event, headers: Object.entries(event.headers ?? {}) }, [...MARKER]);
}

/**
 * Decodes a stored event. An event with metadata, such as a key or headers, begins with the prefix `MARKER`. Any other
 * bytes are a plain body. If the bytes begin with `MARKER` but cannot be decoded, they are also returned whole as a
 * plain body, so that appended data is never hidden from readers. The result shares memory with `bytes`.
 */
export function decodeEvent(bytes: Uint8Array): LabelledEvent {
  return labelledEventIn(bytes, 0, bytes.length, bytes) ?? { body: bytes };
}

/**
 * Like `decodeEvent` for the event between the offsets `from` and `end`, but returns undefined for a plain body. It needs
 * no view of the whole event, and gets the view of the body from `views`.
 */
export function labelledEventIn(
  bytes: Uint8Array,
  from: number,
  end: number,
  views: ViewSource,
): LabelledEvent | undefined {
  if (!isLabelled(bytes, from, end)) return undefined;
  return quickDecode(bytes, from + MARKER.length, end, views) ?? decodeByTable(views.subarray(from, end));
}

const NO_BYTES = new Uint8Array(0);
const NO_VIEWS: ViewSource = { subarray: () => NO_BYTES };

/**
 * Like `labelledEventIn`, for a caller that needs no body. It also returns undefined if the labels are unusual, so that
 * only the general decoder can read them.
 */
export function quickLabelsIn(bytes: Uint8Array, from: number, end: number): Omit<EventLabels, "kafka"> | undefined {
  return isLabelled(bytes, from, end) ? quickDecode(bytes, from + MARKER.length, end, NO_VIEWS) : undefined;
}

/**
 * The general decoder, which handles every event. It is exported so that tests can compare it with `quickDecode`, a
 * faster decoder that handles only common events.
 */
export function decodeByTable(bytes: Uint8Array): LabelledEvent {
  try {
    const { headers, ...event } = EVENT.decode(bytes.subarray(MARKER.length), MAX_MESSAGE_BYTES, "event");
    return { ...event, body: event.body, headers: headers.length === 0 ? undefined : Object.fromEntries(headers) };
  } catch {
    return { body: bytes };
  }
}

/** Whether the event begins with `MARKER`. The event lies between the offsets `from` and `end`. */
export function isLabelled(bytes: Uint8Array, from = 0, end: number = bytes.length): boolean {
  if (end - from < MARKER.length) return false;
  for (let at = 0; at < MARKER.length; at++) if (bytes[from + at] !== MARKER[at]) return false;
  return true;
}

/** Whether the text has the form of an event's id: `<writer>/<incarnation>/<number>`. */
export const isEventId = (text: string): boolean => /^[\w-]{1,64}\/[\w-]{1,40}\/\d{1,16}$/.test(text);

/** The node that has written the event with this id. */
export const writerOfId = (id: string): string => id.slice(0, id.indexOf("/"));

/**
 * A faster `keyOf` that does not validate the rest of the event. Use it only to group events, because it can return a
 * key for a malformed event.
 */
export function likelyKeyOf(bytes: Uint8Array): string | undefined {
  if (!isLabelled(bytes)) return undefined;
  return quickKey(bytes, MARKER.length) ?? (hasOnlyHeaders(bytes, MARKER.length) ? undefined : decodeEvent(bytes).key);
}

/**
 * Finds the key of the event with labels that lies between the offsets `from` and `end`, without creating a string.
 * Returns the offset of the byte that holds the key's length, after which the key follows. Returns -1 if only
 * `likelyKeyOf` can tell the key.
 */
export const likelyKeyOffset = (bytes: Uint8Array, from: number, end: number): number =>
  quickKeyOffset(bytes, from + MARKER.length, end);

/** Returns the key of an encoded event, or undefined if the event has no key. */
export const keyOf = (bytes: Uint8Array): string | undefined =>
  isLabelled(bytes) ? decodeEvent(bytes).key : undefined;
