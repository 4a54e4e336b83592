/**
 * Decodes `POST /v1/traces` in OTLP/JSON. It converts the request to protobuf, and lets the protobuf decoder
 * (traces.ts) decode and check it.
 *
 * In OTLP/JSON, names are in lower camel case, ids are hex digits, 64-bit integers and doubles are strings or numbers,
 * and enums are numbers. `null` means that a field is absent. Unknown fields are ignored.
 */
import { BinaryWriter } from "@bufbuild/protobuf/wire";
import type { IntakeSpan } from "../types.js";
import { decoding, IntakeError, type IntakeLimits, type OnRejected } from "./limits.js";
import { decodeTraceRequest } from "./traces.js";
import { BYTES, FIXED64, VARINT } from "./wire.js";

/**
 * Values nested deeper than this are left out, so that they cannot overflow the stack. The protobuf decoder has a lower
 * limit anyway.
 */
const MAX_DEPTH = 64;

/**
 * `limits` and `onRejected` work as in `decodeTraceRequest`.
 * @throws only IntakeError
 */
export function decodeTraceRequestJson(text: string, limits?: IntakeLimits, onRejected?: OnRejected): IntakeSpan[] {
  return decoding("trace request", () => {
    const writer = new BinaryWriter();
    writeMessage(writer, REQUEST, JSON.parse(text), "request", 0);
    return decodeTraceRequest(writer.finish(), limits, onRejected);
  });
}

interface Scalar {
  readonly wireType: number;
  /** Describes the expected value in error messages. */
  readonly what: string;
  readonly isValid: (value: unknown) => boolean;
  readonly write: (writer: BinaryWriter, value: never) => void;
}

/** Maps the JSON name of each field to its protobuf number and its type. */
interface Message {
  readonly [name: string]: readonly [field: number, type: Scalar | (() => Message), isList?: "list"];
}

function scalar<T>(
  wireType: number,
  what: string,
  isValid: Scalar["isValid"],
  write: (to: BinaryWriter, value: T) => void,
) {
  return { wireType, what, isValid, write };
}

const isText = (value: unknown) => typeof value === "string";
const isWhole = (value: unknown) => /^-?\d+$/.test(String(value));
const isDouble = (value: unknown) =>
  typeof value === "number" || (isText(value) && /^(NaN|-?Infinity|-?\d+(\.\d+)?(e[+-]?\d+)?)$/i.test(String(value)));

const TEXT = scalar(BYTES, "a string", isText, (to, value: string) => to.string(value));
const ID = scalar(BYTES, "a string", isText, (to, value: string) => to.bytes(Buffer.from(value, "hex")));
const BASE64 = scalar(BYTES, "a string", isText, (to, value: string) => to.bytes(Buffer.from(value, "base64")));
const BOOLEAN = scalar(
  VARINT,
  "a boolean",
  (value) => typeof value === "boolean",
  (to, value: boolean) => to.bool(value),
);
const INT32 = scalar(VARINT, "a 32-bit integer", Number.isInteger, (to, value: number) => to.int32(value));
const INT64 = scalar(VARINT, "a 64-bit integer", isWhole, (to, value: string) => to.int64(value));
const TIME = scalar(FIXED64, "a time in nanoseconds", isWhole, (to, value: string) => to.fixed64(value));
const DOUBLE = scalar(FIXED64, "a number", isDouble, (to, value: string) => to.double(Number(value)));

const ANY_VALUE: Message = {
  stringValue: [1, TEXT],
  boolValue: [2, BOOLEAN],
  intValue: [3, INT64],
  doubleValue: [4, DOUBLE],
  arrayValue: [5, () => ({ values: [1, () => ANY_VALUE, "list"] })],
  kvlistValue: [6, () => ({ values: [1, () => KEY_VALUE, "list"] })],
  bytesValue: [7, BASE64],
};
const KEY_VALUE: Message = { key: [1, TEXT], value: [2, () => ANY_VALUE] };
const EVENT: Message = { timeUnixNano: [1, TIME], name: [2, TEXT], attributes: [3, () => KEY_VALUE, "list"] };
const SPAN: Message = {
  traceId: [1, ID],
  spanId: [2, ID],
  parentSpanId: [4, ID],
  name: [5, TEXT],
  kind: [6, INT32],
  startTimeUnixNano: [7, TIME],
  endTimeUnixNano: [8, TIME],
  attributes: [9, () => KEY_VALUE, "list"],
  events: [11, () => EVENT, "list"],
  status: [15, () => ({ message: [2, TEXT], code: [3, INT32] })],
};
const RESOURCE_SPANS: Message = {
  resource: [1, () => ({ attributes: [1, () => KEY_VALUE, "list"] })],
  scopeSpans: [2, () => ({ spans: [2, () => SPAN, "list"] }), "list"],
};
const REQUEST: Message = { resourceSpans: [1, () => RESOURCE_SPANS, "list"] };

function writeMessage(writer: BinaryWriter, message: Message, value: unknown, what: string, depth: number): void {
  if (typeof value !== "object" || value === null || Array.isArray(value))
    throw new IntakeError(`${what} is not an object`);
  for (const [name, [field, type, isList]] of Object.entries(message)) {
    const given = (value as Readonly<Record<string, unknown>>)[name];
    if (given == null || depth > MAX_DEPTH) continue;
    if (isList && !Array.isArray(given)) throw new IntakeError(`${name} is not an array`);
    for (const item of isList ? (given as readonly unknown[]) : [given]) {
      if (typeof type === "function") {
        writer.tag(field, BYTES).fork();
        writeMessage(writer, type(), item, name, depth + 1);
        writer.join();
      } else {
        if (!type.isValid(item)) throw new IntakeError(`${name} is not ${type.what}`);
        type.write(writer.tag(field, type.wireType), item as never);
      }
    }
  }
}
