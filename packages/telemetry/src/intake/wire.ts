/**
 * Reads OTLP's protobuf messages field by field, directly into the form in which the console stores them.
 *
 * - It uses the wire reader of `@bufbuild/protobuf` without generated classes. That takes 4 µs per span instead of 16
 *   µs.
 * - A known field with a wrong wire type is skipped like an unknown field, as protobuf requires.
 * - Fields with protobuf's wire type "group" are rejected, because OTLP has none.
 * - A message must end exactly at its declared length.
 *
 * Attribute values become a primitive, or an array of primitives:
 * - An integer beyond 2^53 becomes a string of decimal digits.
 * - Bytes become base64.
 * - Maps and nested arrays become JSON.
 * - A key without a value is left out.
 */
import { BinaryReader, BinaryWriter, type WireType } from "@bufbuild/protobuf/wire";
import type { AttributeValue } from "../types.js";
import { checkLimit, IntakeError, type IntakeLimits, RejectedPartError } from "./limits.js";

type NestedValue = string | number | boolean | null | NestedValue[] | { [key: string]: NestedValue };
export type AttributeRecord = Record<string, AttributeValue>;

/**
 * Converts a decoded value to an attribute value, turning maps and nested arrays into JSON. Returns undefined for null.
 */
function attributeValue(value: NestedValue): AttributeValue | undefined {
  if (value === null) return undefined;
  if (typeof value !== "object") return value;
  if (Array.isArray(value))
    return value.map((item) => (item === null || typeof item === "object" ? JSON.stringify(item) : item));
  return JSON.stringify(value);
}

/** Sets an own property, even for the key `__proto__`. If a key occurs twice, the last value wins. */
function setOwn<T>(record: Record<string, T>, key: string, value: T): void {
  if (key === "__proto__")
    Object.defineProperty(record, key, { value, enumerable: true, configurable: true, writable: true });
  else record[key] = value;
}

/** Returns a 64-bit integer as a number if that is exact, and otherwise as a string of digits. */
export function integerValue(value: bigint | string | number): number | string {
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : String(value);
}

/** Protobuf's wire types, which say how a field's value is encoded. They are the low three bits of the field's tag. */
export const VARINT = 0;
export const FIXED64 = 1;
export const BYTES = 2;

/**
 * Reads an OTLP export request, and calls `readItem` for each span or metric. Trace and metric requests have the same
 * outer structure: resources contain scopes, which contain the spans or metrics. `readItem` also gets an object with
 * the resource's attributes. That object may be filled only after the call, because protobuf fields can come in any
 * order.
 */
export function readItems(
  bytes: Uint8Array,
  limits: IntakeLimits,
  readItem: (reader: BinaryReader, scopeEnd: number, resource: AttributeRecord) => void,
): void {
  const reader = new BinaryReader(bytes);
  let resources = 0;
  const readScope = (parentEnd: number, resource: AttributeRecord) =>
    readMessage(reader, parentEnd, (tag, end) => {
      if (tag === ((2 << 3) | BYTES)) readItem(reader, end, resource);
      else skipField(reader, tag);
    });
  readFields(reader, bytes.length, (outerTag) => {
    if (outerTag !== ((1 << 3) | BYTES)) return skipField(reader, outerTag);
    checkLimit(++resources, limits.maxResources, "resources");
    const resource: AttributeRecord = {};
    readMessage(reader, bytes.length, (tag, end) => {
      if (tag === ((1 << 3) | BYTES)) readAttributes(reader, end, resource, limits);
      else if (tag === ((2 << 3) | BYTES)) readScope(end, resource);
      else skipField(reader, tag);
    });
  });
}

/** Reads the length of the next message and returns its end, which must lie within its parent. */
export function messageEnd(reader: BinaryReader, parentEnd: number): number {
  const end = reader.uint32() + reader.pos;
  if (end > parentEnd) throw new IntakeError(`message at byte ${reader.pos} is longer than its parent`);
  return end;
}

/** Reads the length of the next message, and then its fields. */
export function readMessage(reader: BinaryReader, parentEnd: number, read: (tag: number, end: number) => void): void {
  readFields(reader, messageEnd(reader, parentEnd), read);
}

/**
 * Calls `read` for each field up to the offset `end`, and passes the field's protobuf tag (its number and wire type).
 * `read` must read or skip the field's value.
 */
export function readFields(reader: BinaryReader, end: number, read: (tag: number, end: number) => void): void {
  while (reader.pos < end) read(reader.uint32(), end);
  checkEnd(reader, end);
}

/** Throws if the last field did not end exactly at the end of its message. */
export function checkEnd(reader: BinaryReader, end: number): void {
  if (reader.pos !== end) throw new IntakeError(`a field continues after the end of its message at byte ${end}`);
}

export function skipField(reader: BinaryReader, tag: number): void {
  const wireType = tag & 7;
  if (tag >>> 3 === 0 || wireType === 3 || wireType === 4 || wireType > 5) {
    throw new IntakeError(`illegal tag ${tag} at byte ${reader.pos}`);
  }
  reader.skip(wireType as WireType);
}

/** Reads nanoseconds from a `fixed64` and returns milliseconds, with a precision of 0.25 µs for current dates. */
export function readTimeMs(reader: BinaryReader): number {
  return readFixed64(reader) / 1e6;
}

/** Reads a `fixed64` as a floating-point number. */
export function readFixed64(reader: BinaryReader): number {
  const low = reader.fixed32();
  return reader.fixed32() * 4_294_967_296 + low;
}

/** Reads a `bytes` field of exactly `length` bytes and returns lower-case hex digits. */
export function readId(reader: BinaryReader, length: number, what: string): string {
  const bytes = reader.bytes();
  if (bytes.length !== length) throw new RejectedPartError(`${what} has ${bytes.length} bytes instead of ${length}`);
  return Buffer.from(bytes.buffer, bytes.byteOffset, length).toString("hex");
}

/** Reads the next `KeyValue` and adds it to `record`. */
export function readAttribute(
  reader: BinaryReader,
  parentEnd: number,
  record: AttributeRecord,
  limits: IntakeLimits,
): void {
  const { key, value } = readKeyValue(reader, parentEnd, limits, 0);
  const plain = attributeValue(value);
  if (plain !== undefined) setOwn(record, key, plain);
}

/**
 * Reads a protobuf message whose field 1 is a repeated `KeyValue`, such as OTLP's `Resource` or `KeyValueList`. The
 * message's other fields are skipped.
 */
function readAttributes(reader: BinaryReader, parentEnd: number, record: AttributeRecord, limits: IntakeLimits): void {
  let count = 0;
  readMessage(reader, parentEnd, (tag, end) => {
    if (tag === ((1 << 3) | BYTES)) {
      checkLimit(++count, limits.maxAttributes, "attributes");
      readAttribute(reader, end, record, limits);
    } else skipField(reader, tag);
  });
}

function readKeyValue(reader: BinaryReader, parentEnd: number, limits: IntakeLimits, depth: number) {
  let key = "";
  let value: NestedValue = null;
  readMessage(reader, parentEnd, (tag, end) => {
    if (tag === ((1 << 3) | BYTES)) key = reader.string();
    else if (tag === ((2 << 3) | BYTES)) value = readValue(reader, end, limits, depth);
    else skipField(reader, tag);
  });
  return { key, value };
}

function readValue(reader: BinaryReader, parentEnd: number, limits: IntakeLimits, depth: number): NestedValue {
  let value: NestedValue = null;
  readMessage(reader, parentEnd, (tag, end) => {
    if (tag === ((1 << 3) | BYTES)) value = reader.string();
    else if (tag === ((2 << 3) | VARINT)) value = reader.bool();
    else if (tag === ((3 << 3) | VARINT)) value = integerValue(reader.int64());
    else if (tag === ((4 << 3) | FIXED64)) value = reader.double();
    else if (tag === ((5 << 3) | BYTES)) value = readArray(reader, end, limits, depth + 1);
    else if (tag === ((6 << 3) | BYTES)) value = readMap(reader, end, limits, depth + 1);
    else if (tag === ((7 << 3) | BYTES)) {
      const bytes = reader.bytes();
      value = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("base64");
    } else skipField(reader, tag);
  });
  return value;
}

function readArray(reader: BinaryReader, parentEnd: number, limits: IntakeLimits, depth: number): NestedValue[] {
  checkLimit(depth, limits.maxDepth, "levels of nesting");
  const items: NestedValue[] = [];
  readMessage(reader, parentEnd, (tag, end) => {
    if (tag === ((1 << 3) | BYTES)) {
      checkLimit(items.length + 1, limits.maxAttributes, "array items");
      items.push(readValue(reader, end, limits, depth));
    } else skipField(reader, tag);
  });
  return items;
}

function readMap(reader: BinaryReader, parentEnd: number, limits: IntakeLimits, depth: number): NestedValue {
  checkLimit(depth, limits.maxDepth, "levels of nesting");
  const map: { [key: string]: NestedValue } = {};
  let count = 0;
  readMessage(reader, parentEnd, (tag, end) => {
    if (tag === ((1 << 3) | BYTES)) {
      checkLimit(++count, limits.maxAttributes, "map entries");
      const { key, value } = readKeyValue(reader, end, limits, depth);
      setOwn(map, key, value);
    } else skipField(reader, tag);
  });
  return map;
}

/**
 * Encodes the console's answer to an OTLP/HTTP export request in protobuf. ExportTraceServiceResponse and
 * ExportMetricsServiceResponse have the same form: field 1 is the partial success, with the number of rejected spans or
 * points and the reason. If nothing was rejected, the answer is empty.
 */
export function encodeExportResponse(rejected: number, reason: string): Uint8Array {
  if (rejected === 0) return new Uint8Array();
  const writer = new BinaryWriter().uint32((1 << 3) | BYTES).fork();
  writer.uint32((1 << 3) | VARINT).int64(rejected);
  writer.uint32((2 << 3) | BYTES).string(reason);
  return writer.join().finish();
}

/** Encodes a google.rpc.Status with only a message. OTLP/HTTP does not use its code. */
export function encodeStatus(message: string): Uint8Array {
  return new BinaryWriter()
    .uint32((2 << 3) | BYTES)
    .string(message)
    .finish();
}
