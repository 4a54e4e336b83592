/**
 * A fast codec for events that have metadata, such as a key, headers or an expiry time. It handles the common case in
 * which the key and the headers are short ASCII strings. All other events are left to the general codec in
 * labelled-event.ts. Both codecs produce the same bytes, but the general codec takes five times as long.
 */
import type { EventLabels, LabelledEvent } from "./event-labels.js";
import { isKey } from "./keys.js";

/**
 * The byte that starts each protobuf field of `LabelledEvent` (topics.proto). It encodes the field's number and wire
 * type.
 */
export const TAG = {
  body: 0x0a,
  key: 0x12,
  header: 0x1a,
  expiresAtMs: 0x20,
  changedAtMs: 0x28,
  isOfProgram: 0x38,
  appendedFor: 0x42,
  kafka: 0x52,
  notBeforeMs: 0x58,
  slices: 0x62,
  fixedTimes: 0x68,
  name: 0x0a,
  value: 0x12,
} as const;
/**
 * The maximum length of a string in this fast codec. Events with longer strings are rare, and are left to the general
 * codec, which also checks the size limits.
 */
const MAX_TEXT = 250;
const MAX_HEADERS = 8;
const NO_NAMES: readonly string[] = [];
const CHUNK = 0x80;
const PLUS = "+".charCodeAt(0);
const NUMBER_SIGN = "#".charCodeAt(0);
const UTF8 = new TextDecoder("utf-8", { fatal: false, ignoreBOM: true });
/**
 * The size of the shared buffer into which small events are encoded. Node.js uses the same size for its own buffer
 * pool. The buffer must be small, because all of it stays in memory while any of its events is in use.
 */
const POOL_BYTES = 8_192;
const MAX_POOLED_BYTES = 1_024;

let pool = new Uint8Array(0);
let pooled = 0;

/** Takes small buffers from a pool, because a separate allocation takes longer than encoding a short event. */
export function allocate(size: number): Uint8Array {
  if (size > MAX_POOLED_BYTES) return new Uint8Array(size);
  if (pooled + size > pool.length) {
    pool = new Uint8Array(POOL_BYTES);
    pooled = 0;
  }
  pooled += size;
  return pool.subarray(pooled - size, pooled);
}

const isShortAscii = (text: string): boolean => {
  if (text.length > MAX_TEXT) return false;
  for (let at = 0; at < text.length; at++) if (text.charCodeAt(at) >= CHUNK) return false;
  return true;
};

export function varintSize(value: number): number {
  let size = 1;
  for (let rest = value; rest >= CHUNK; rest = Math.floor(rest / CHUNK)) size++;
  return size;
}

export function writeVarint(to: Uint8Array, at: number, value: number): number {
  let rest = value;
  let end = at;
  for (; rest >= CHUNK; rest = Math.floor(rest / CHUNK)) to[end++] = (rest % CHUNK) | CHUNK;
  to[end++] = rest;
  return end;
}

/**
 * The times from 1971 to 2109 take six bytes. An earlier time is padded to that size, so that the time of a clock that
 * was not set can be corrected in place.
 */
export const timeSize = (timeMs: number): number => (timeMs < 2 ** 42 ? 6 : varintSize(timeMs));

/** Writes a varint of exactly `size` bytes, and returns the offset after it. */
export function writePadded(to: Uint8Array, at: number, value: number, size: number = timeSize(value)): number {
  for (let end = writeVarint(to, at, value); end < at + size; end++) {
    to[end - 1]! |= CHUNK;
    to[end] = 0;
  }
  return at + size;
}

const textSize = (text: string): number => 1 + varintSize(text.length) + text.length;

function writeText(to: Uint8Array, at: number, tag: number, text: string): number {
  to[at] = tag;
  let end = writeVarint(to, at + 1, text.length);
  for (let index = 0; index < text.length; index++) to[end++] = text.charCodeAt(index);
  return end;
}

const bytesSize = (bytes: Uint8Array): number => 1 + varintSize(bytes.length) + bytes.length;

function writeBytes(to: Uint8Array, at: number, tag: number, bytes: Uint8Array): number {
  to[at] = tag;
  const from = writeVarint(to, at + 1, bytes.length);
  to.set(bytes, from);
  return from + bytes.length;
}

const namesOf = (headers: EventLabels["headers"]): readonly string[] =>
  headers === undefined ? NO_NAMES : Object.keys(headers);

const isQuickTime = (time: number | undefined): boolean =>
  time === undefined || (Number.isSafeInteger(time) && time >= 0);

/**
 * Returns the number of bytes that `quickWrite` writes. Returns undefined if the event needs the slower, general
 * encoder in labelled-event.ts.
 */
export function quickSize(body: Uint8Array | undefined, labels: EventLabels): number | undefined {
  const { key, headers, expiresAtMs, changedAtMs, source, isOfProgram, appendedFor, kafka, notBeforeMs } = labels;
  if ((source ?? isOfProgram ?? appendedFor) !== undefined) return undefined;
  if (key !== undefined && !isShortAscii(key)) return undefined;
  if (!isQuickTime(expiresAtMs) || !isQuickTime(changedAtMs) || !isQuickTime(notBeforeMs)) return undefined;
  let size = 0;
  if (body !== undefined) size += bytesSize(body);
  if (key !== undefined) size += textSize(key);
  const names = namesOf(headers);
  if (names.length > MAX_HEADERS) return undefined;
  for (const name of names) {
    const value = headers![name]!;
    if (name === "" || value === "" || !isShortAscii(name) || !isShortAscii(value)) return undefined;
    const inner = textSize(name) + textSize(value);
    size += 1 + varintSize(inner) + inner;
  }
  if (expiresAtMs !== undefined) size += 1 + timeSize(expiresAtMs);
  if (changedAtMs !== undefined) size += 1 + timeSize(changedAtMs);
  if (kafka !== undefined) size += bytesSize(kafka);
  if (notBeforeMs !== undefined) size += 1 + timeSize(notBeforeMs);
  if (labels.fixedTimes !== undefined) size += 1 + varintSize(labels.fixedTimes);
  return size;
}

/** Writes the fields of an event for which `quickSize` has returned a size, beginning at the offset `from`. */
export function quickWrite(bytes: Uint8Array, from: number, body: Uint8Array | undefined, labels: EventLabels): void {
  const { key, headers, expiresAtMs, changedAtMs, kafka, notBeforeMs } = labels;
  let at = from;
  if (body !== undefined) at = writeBytes(bytes, at, TAG.body, body);
  if (key !== undefined) at = writeText(bytes, at, TAG.key, key);
  for (const name of namesOf(headers)) {
    const value = headers![name]!;
    bytes[at] = TAG.header;
    at = writeVarint(bytes, at + 1, textSize(name) + textSize(value));
    at = writeText(bytes, at, TAG.name, name);
    at = writeText(bytes, at, TAG.value, value);
  }
  if (expiresAtMs !== undefined) {
    bytes[at] = TAG.expiresAtMs;
    at = writePadded(bytes, at + 1, expiresAtMs);
  }
  if (changedAtMs !== undefined) {
    bytes[at] = TAG.changedAtMs;
    at = writePadded(bytes, at + 1, changedAtMs);
  }
  if (kafka !== undefined) at = writeBytes(bytes, at, TAG.kafka, kafka);
  if (notBeforeMs !== undefined) {
    bytes[at] = TAG.notBeforeMs;
    at = writePadded(bytes, at + 1, notBeforeMs);
  }
  if (labels.fixedTimes !== undefined) {
    bytes[at] = TAG.fixedTimes;
    writeVarint(bytes, at + 1, labels.fixedTimes);
  }
}

/**
 * Finds the key among the fields between the offsets `from` and `end`. Returns the offset of the byte that holds the
 * key's length, after which the key follows. Returns -1 unless the key has fewer than 128 bytes, and comes first or
 * right after the body.
 */
export function quickKeyOffset(bytes: Uint8Array, from: number, end: number): number {
  let at = from;
  if (bytes[at] === TAG.body) {
    let length = 0;
    // Three bytes are enough for the length of any event.
    for (let shift = 0, byte = CHUNK; byte >= CHUNK; shift += 7) {
      if (shift > 14 || ++at >= end) return -1;
      byte = bytes[at]!;
      length |= (byte & (CHUNK - 1)) << shift;
    }
    at += 1 + length;
  }
  if (at + 2 > end || bytes[at] !== TAG.key) return -1;
  const length = bytes[at + 1]!;
  return length < CHUNK && at + 2 + length <= end ? at + 1 : -1;
}

/** Caches the last string of each length, because successive events mostly repeat their keys and headers. */
const lastOfLength: string[] = Array.from({ length: MAX_TEXT + 1 }, () => "");

/** Returns undefined if the bytes are not ASCII. */
function asciiOf(bytes: Uint8Array, from: number, end: number): string | undefined {
  const last = lastOfLength[end - from]!;
  let same = 0;
  while (same < last.length && last.charCodeAt(same) === bytes[from + same]) same++;
  if (same === end - from) return last;
  const codes = new Array<number>(end - from);
  for (let at = from; at < end; at++) {
    if (bytes[at]! >= CHUNK) return undefined;
    codes[at - from] = bytes[at]!;
  }
  const text = String.fromCharCode(...codes);
  lastOfLength[text.length] = text;
  return text;
}

/**
 * Reads the fields of one encoded event. Sets `isBroken` if the event needs the slower, general decoder in
 * labelled-event.ts. Each decoding call creates its own reader.
 */
export class Reader {
  readonly #bytes: Uint8Array;
  readonly #limit: number;
  at: number;
  isBroken = false;

  constructor(bytes: Uint8Array, at: number, limit = bytes.length) {
    this.#bytes = bytes;
    this.#limit = limit;
    this.at = at;
  }

  varint(): number {
    let value = 0;
    let factor = 1;
    for (let count = 0; count < 7 && this.at < this.#limit; count++, factor *= CHUNK) {
      const byte = this.#bytes[this.at++]!;
      value += (byte % CHUNK) * factor;
      if (byte < CHUNK) return value;
    }
    this.isBroken = true;
    return 0;
  }

  /**
   * Reads the length of a field, and returns the offset of the field's end. `at` then points to the field's content.
   */
  end(): number {
    const length = this.varint();
    if (this.at + length > this.#limit) this.isBroken = true;
    return this.at + length;
  }

  view(views: ViewSource): Uint8Array | undefined {
    const end = this.end();
    if (this.isBroken) return undefined;
    const view = views.subarray(this.at, end);
    this.at = end;
    return view;
  }

  text(): string {
    const end = this.end();
    if (this.isBroken || end - this.at > MAX_TEXT) {
      this.isBroken = true;
      return "";
    }
    const text = asciiOf(this.#bytes, this.at, end);
    this.at = end;
    if (text === undefined) this.isBroken = true;
    return text ?? "";
  }
}

/**
 * Reads only the key of an encoded event, and ignores the fields after it. Returns undefined if the event has no key,
 * or needs the slower, general decoder in labelled-event.ts.
 */
export function quickKey(bytes: Uint8Array, from: number): string | undefined {
  const reader = new Reader(bytes, from);
  if (bytes[from] === TAG.body) {
    reader.at++;
    reader.at = reader.end();
  }
  if (reader.isBroken || bytes[reader.at++] !== TAG.key) return undefined;
  const keyAt = reader.at;
  const key = reader.text();
  if (!reader.isBroken) return key;
  // The key may be long or not ASCII. Decode it here instead of falling back to the slow general decoder, because a
  // log's index reads the key of every event.
  const again = new Reader(bytes, keyAt);
  const end = again.end();
  return again.isBroken ? undefined : UTF8.decode(bytes.subarray(again.at, end));
}

/** Whether an encoded event has nothing but a body and headers, so that it certainly has no key. */
export function hasOnlyHeaders(bytes: Uint8Array, from: number): boolean {
  const reader = new Reader(bytes, from);
  while (!reader.isBroken && (bytes[reader.at] === TAG.body || bytes[reader.at] === TAG.header)) {
    reader.at++;
    reader.at = reader.end();
  }
  return !reader.isBroken && reader.at === bytes.length;
}

/** Makes views of some bytes, as these bytes themselves do. */
export interface ViewSource {
  subarray(from: number, end: number): Uint8Array;
}

/** A faster `isKey` for ASCII. Its regular expressions would take as long as decoding the rest of the event. */
function isAsciiKey(text: string): boolean {
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === PLUS || code === NUMBER_SIGN) return isKey(text);
  }
  return text !== "";
}

/** Returns undefined unless the bytes, of which there are at most `MAX_TEXT`, are a valid ASCII key. */
export function asciiKeyOf(bytes: Uint8Array, from: number, end: number): string | undefined {
  const text = asciiOf(bytes, from, end);
  return text !== undefined && isAsciiKey(text) ? text : undefined;
}

/**
 * Decodes the fields of an event, which lie between `from` and `limit`. Returns undefined if the event needs the slower,
 * general decoder in labelled-event.ts. The event's body shares memory with `bytes`.
 */
export function quickDecode(
  bytes: Uint8Array,
  from: number,
  limit: number = bytes.length,
  views: ViewSource = bytes,
): LabelledEvent | undefined {
  const reader = new Reader(bytes, from, limit);
  let body: Uint8Array | undefined;
  let key: string | undefined;
  let headers: Record<string, string> | undefined;
  let expiresAtMs: number | undefined;
  let changedAtMs: number | undefined;
  let kafka: Uint8Array | undefined;
  let notBeforeMs: number | undefined;
  let fixedTimes: number | undefined;
  let count = 0;
  while (reader.at < limit && !reader.isBroken) {
    const tag = bytes[reader.at++]!;
    if (tag === TAG.body && body === undefined) body = reader.view(views);
    else if (tag === TAG.kafka && kafka === undefined) kafka = reader.view(views);
    else if (tag === TAG.key && key === undefined) {
      key = reader.text();
      if (!isAsciiKey(key)) return undefined;
    } else if (tag === TAG.header && count++ < MAX_HEADERS) {
      const end = reader.end();
      if (bytes[reader.at++] !== TAG.name) return undefined;
      const name = reader.text();
      if (name === "" || name === "__proto__" || bytes[reader.at++] !== TAG.value) return undefined;
      headers ??= {};
      headers[name] = reader.text();
      if (reader.at !== end) return undefined;
    } else if (tag === TAG.expiresAtMs && expiresAtMs === undefined) expiresAtMs = reader.varint();
    else if (tag === TAG.changedAtMs && changedAtMs === undefined) changedAtMs = reader.varint();
    else if (tag === TAG.notBeforeMs && notBeforeMs === undefined) notBeforeMs = reader.varint();
    else if (tag === TAG.fixedTimes) fixedTimes = reader.varint();
    else if (tag === TAG.slices) reader.at = reader.end();
    else return undefined;
  }
  if (reader.isBroken) return undefined;
  return { body, key, headers, expiresAtMs, changedAtMs, kafka, notBeforeMs, fixedTimes };
}
