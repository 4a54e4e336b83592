/**
 * Events of kept topics that have a key, headers or an expiry. Logs and keepers store every event as bytes. These begin with a marker, and the message
 * LabelledEvent follows (docs/protocol/topics.proto). So all versions store them and pass them on, and plain events stay as they are.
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
import type { LabelledEvent } from "./event-labels.js";
import { isKey, MAX_KEY_BYTES } from "./keys.js";
import { quickDecode, quickEncode, quickKey } from "./quick-event.js";

export const EVENT_LIMITS = { headers: 64, headerNameBytes: 256, headerBytes: 8_192 } as const;
const MAX_MESSAGE_BYTES = 2 * 1024 * 1024;
/** 31 December 9999. A later time is no date, and nothing could win against it. */
export const MAX_TIME_MS = 253_402_300_799_999;

const MARKER = Uint8Array.of(0xe3, 0x91, 0x5c, 0x0f, 0x7a, 0xd8, 0x26, 0xb4);
/** An event that begins with another byte has no labels. */
export const FIRST_LABEL_BYTE: number = MARKER[0]!;
const HEADER = new Message({
  key: text(1, EVENT_LIMITS.headerNameBytes, "name of a header"),
  value: orElse(text(2, EVENT_LIMITS.headerBytes, "header"), ""),
});
const headerField: Field<readonly [string, string]> = mapped(
  nested(3, MAX_MESSAGE_BYTES, "header", HEADER),
  ({ key, value }) => [key, value],
  ([key, value]) => ({ key, value }),
);
const EVENT = new Message({
  body: optional(bytesField(1)),
  key: optional(text(2, MAX_KEY_BYTES, "key", isKey, "the key is not valid")),
  headers: list(EVENT_LIMITS.headers, "headers", headerField),
  expiresAtMs: optional(uint(4)),
  changedAtMs: optional(uint(5)),
  source: optional(sourceField(6, MAX_MESSAGE_BYTES)),
  isOfProgram: optional(flag(7)),
  appendedFor: optional(nodeId(8, "node")),
  hasOwnRequestName: optional(flag(9)),
});

/** The bytes that a log stores. A plain event stays as it is, unless it happens to begin with the marker. */
export function encodeEvent(event: LabelledEvent): Uint8Array {
  const { body, key, headers, expiresAtMs, changedAtMs, source, isOfProgram, appendedFor } = event;
  if ((isOfProgram ?? appendedFor) !== undefined) return encodeByTable(event);
  const isPlain = (key ?? headers ?? expiresAtMs ?? changedAtMs ?? source) === undefined;
  if (isPlain && body !== undefined && !isLabelled(body)) return body;
  return quickEncode(MARKER, event) ?? encodeByTable(event);
}

/** For tests, too. */
export function encodeByTable(event: LabelledEvent): Uint8Array {
  return EVENT.encode({ ...event, headers: Object.entries(event.headers ?? {}) }, [...MARKER]);
}

/** Bytes that are no valid message after the marker are a plain event: nothing that somebody has appended is hidden. The result refers to `bytes`. */
export function decodeEvent(bytes: Uint8Array): LabelledEvent {
  if (!isLabelled(bytes)) return { body: bytes };
  return quickDecode(bytes, MARKER.length) ?? decodeByTable(bytes);
}

/** For tests, too. */
export function decodeByTable(bytes: Uint8Array): LabelledEvent {
  try {
    const { headers, ...event } = EVENT.decode(bytes.subarray(MARKER.length), MAX_MESSAGE_BYTES, "event");
    return { ...event, body: event.body, headers: headers.length === 0 ? undefined : Object.fromEntries(headers) };
  } catch {
    return { body: bytes };
  }
}

export function isLabelled(bytes: Uint8Array): boolean {
  if (bytes[0] !== MARKER[0] || bytes.length < MARKER.length) return false;
  for (let at = 1; at < MARKER.length; at++) if (bytes[at] !== MARKER[at]) return false;
  return true;
}

/** Whether the text has the form of an event's id: `<writer>/<incarnation>/<number>`. */
export const isEventId = (text: string): boolean => /^[\w-]{1,64}\/[\w-]{1,40}\/\d{1,16}$/.test(text);

/** The node that has written the event with this id. */
export const writerOfId = (id: string): string => id.slice(0, id.indexOf("/"));

/** The same as `keyOf`, but without a look at the whole event. Only for those who group valid events: a damaged one can have a key here. */
export const likelyKeyOf = (bytes: Uint8Array): string | undefined =>
  isLabelled(bytes) ? (quickKey(bytes, MARKER.length) ?? decodeEvent(bytes).key) : undefined;

/** Undefined for events without a key. */
export const keyOf = (bytes: Uint8Array): string | undefined =>
  isLabelled(bytes) ? decodeEvent(bytes).key : undefined;
