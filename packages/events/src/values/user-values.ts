/**
 * Turns values from user code into what meshwork needs: bytes for bodies, and text for whatever was thrown. Programs in
 * plain JavaScript can pass any value, even an object whose getters throw. These conversions nevertheless never throw.
 */
import { setMaxListeners } from "node:events";
import { Stream } from "node:stream";
import { inspect, types } from "node:util";
import { isThenable, MeshError } from "@meshwork/base";
import { JsonParser } from "./json/parser.js";
import { isErrorLike } from "./json/plain-parts.js";
import { JsonWriter } from "./json/writer.js";

const MAX_SHOWN_CHARS = 120;
const EMPTY = new Uint8Array(0);
const encoder = new TextEncoder();
const EMPTY_OBJECT = encoder.encode("{}");
const decoder = new TextDecoder();

/** Formats a value for an error message as it would appear in source code, cut to 120 characters. */
export function describe(value: unknown): string {
  try {
    const text = inspect(value, {
      depth: 1,
      breakLength: Number.POSITIVE_INFINITY,
      maxArrayLength: 5,
      maxStringLength: MAX_SHOWN_CHARS,
      customInspect: false,
    });
    return text.length > MAX_SHOWN_CHARS ? `${text.slice(0, MAX_SHOWN_CHARS - 1)}…` : text;
  } catch {
    return `a value of type ${typeof value}`;
  }
}

/** Returns the message of an error, or a description of any other thrown value. The result is never empty. */
export function textOf(thrown: unknown): string {
  if (typeof thrown === "string" && thrown !== "") return thrown;
  try {
    // Read the fields directly, because `instanceof Error` is false for errors from another JavaScript context, such as
    // `vm`.
    const { message, code, name } = thrown as { message?: unknown; code?: unknown; name?: unknown };
    // Fall back to the error's code. When a connection fails, Node.js can throw an AggregateError that has a code but
    // no message.
    for (const text of [message, code, name]) if (typeof text === "string" && text !== "") return text;
  } catch {
    // Reading the fields throws for undefined and null, and if a getter throws. Fall back to describing the value.
  }
  return `${describe(thrown)} was thrown`;
}

/** Reads the fields of a `MeshError` from whatever was thrown. */
export function codeOf(thrown: unknown): { readonly code?: unknown; readonly detail?: unknown } {
  try {
    const { code, detail } = thrown as { code?: unknown; detail?: unknown };
    return { code, detail };
  } catch {
    return {};
  }
}

/** Returns an error as it is, and wraps any other thrown value in an error that describes it. */
export function asError(thrown: unknown): Error {
  return isErrorLike(thrown) ? thrown : new Error(textOf(thrown));
}

/**
 * Returns the bytes of a body: strings and bytes as they are, and any other value as JSON. If JSON cannot express the
 * value, the function returns a string for an error message instead. That string completes the sentence "the body is
 * …".
 */
export function toBody(value: unknown): Uint8Array | string {
  const bytes = toBytes(value);
  if (bytes !== undefined) return bytes;
  const json = borrowedJson(value);
  return typeof json === "string" ? json : json.slice();
}

const jsonWriter = new JsonWriter(withContent);
const jsonParser = new JsonParser();

/** Returns the number of fields and arrays for which this process has generated JSON code. */
export const jsonShapeFields = (): number => jsonWriter.learner.size + jsonParser.learner.size;

/** Like `toBody` for a value that becomes JSON, but the next call of either function overwrites the returned bytes. */
export function borrowedJson(value: unknown): Uint8Array | string {
  try {
    const json = jsonWriter.write(value);
    if (json !== undefined && (json.length !== 2 || json[0] !== EMPTY_OBJECT[0])) return json;
    if (json === undefined || hasMembers(value as object)) throw new TypeError("it has no fields");
    return EMPTY_OBJECT;
  } catch (error) {
    const why = textOf(error).split("\n")[0];
    return `${describe(value)}; expected text, bytes or a value that JSON can express (${why})`;
  }
}

/**
 * `JSON.stringify` calls this function for each part of a value, after `toJSON`. Without it, JSON would write errors
 * without their message, and `{}` for a promise, a map or a blob.
 */
export function withContent(name: string, part: unknown): unknown {
  if (typeof part !== "object" || part === null) return part;
  if (isThenable(part)) throw new TypeError(`${name && `${name} is a promise: `}did you forget await?`);
  if (isErrorLike(part)) {
    const { message, cause, errors } = part as AggregateError;
    return { ...part, name: part.name, message, cause, errors };
  }
  if (isOpaque(part)) throw new TypeError(`JSON has no form for ${name && `${name}: `}${describe(part)}`);
  return part;
}

/** Whether this is a built-in object, such as a Map or a stream, whose content is not in its own fields. */
function isOpaque(part: object): boolean {
  if (part instanceof Stream) return true;
  if (Array.isArray(part) || kindOf(part) === "[object Object]") return false;
  return !types.isTypedArray(part) && !types.isBoxedPrimitive(part) && Object.keys(part).length === 0;
}

/**
 * Whether an object that JSON writes as `{}` may still have content. That is the case if its fields are functions, or
 * if its class has methods, which may read private fields.
 */
function hasMembers(value: object): boolean {
  if ("toJSON" in value) return false;
  if (Object.values(value).some((field) => field !== undefined)) return true;
  const prototype: object | null = Object.getPrototypeOf(value);
  // A plain object has no class with methods. Recognise it by the fact that its prototype has no further prototype.
  // This test also works for objects from other JavaScript contexts.
  if (prototype === null || Object.getPrototypeOf(prototype) === null) return false;
  return Reflect.ownKeys(prototype).length > 1 || hasMembers(prototype);
}

/** Returns a string such as "[object Map]", even for a proxy of a map. */
export const kindOf = (value: unknown): string => Object.prototype.toString.call(value);

/** Parses a body as JSON. An empty body is null. */
function jsonOf(body: Uint8Array): unknown {
  if (body.length === 0) return null;
  try {
    return jsonParser.parse(body);
  } catch (error) {
    throw new MeshError("MESH_E_BAD_ARGUMENT", `the body is not JSON (${textOf(error)})`, { cause: error });
  }
}

/** Bind these functions to a body. Bound functions are made faster than the closures that `readersOf` returns. */
export const BODY_READERS = {
  text(this: Uint8Array): string {
    return decoder.decode(this);
  },
  json(this: Uint8Array): unknown {
    return jsonOf(this);
  },
};

/** Returns the `text()` and `json()` methods for a message's or event's body. */
export function readersOf(body: Uint8Array): { readonly text: () => string; readonly json: <T = unknown>() => T } {
  return { text: () => decoder.decode(body), json: <T>() => jsonOf(body) as T };
}

/**
 * Converts a value to bytes. Binary data keeps its bytes, and strings, numbers and booleans become UTF-8 text. Null and
 * undefined become an empty array. Returns undefined for any other value.
 */
export function toBytes(value: unknown): Uint8Array | undefined {
  if (value === undefined || value === null) return EMPTY;
  if (typeof value === "string") return encoder.encode(value);
  if (value instanceof Uint8Array) return value;
  if (ArrayBuffer.isView(value)) return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  // Fast path: most values have no `byteLength`, which saves them a call into Node.js.
  if (typeof value === "object" && !mayBeBuffer(value)) return undefined;
  if (types.isAnyArrayBuffer(value)) return new Uint8Array(value);
  if (typeof value === "number" || typeof value === "bigint" || typeof value === "boolean")
    return encoder.encode(String(value));
  return undefined;
}

function mayBeBuffer(value: object): boolean {
  try {
    return "byteLength" in value;
  } catch {
    // Only a proxy can throw here.
    return false;
  }
}

/**
 * Validates an `AbortSignal` from a user's program, and stops Node.js from warning that the signal has too many
 * listeners. The warning would be false: many calls may share one signal, and each call removes its listener again.
 */
export function checkedSignal(signal: AbortSignal | undefined | null): AbortSignal | undefined {
  if (signal === undefined || signal === null) return undefined;
  if (typeof signal.aborted !== "boolean" || typeof signal.addEventListener !== "function") {
    const expected = "an AbortSignal, such as the `signal` of an AbortController";
    throw new MeshError("MESH_E_BAD_ARGUMENT", `signal is ${describe(signal)}; it must be ${expected}`);
  }
  if (signal instanceof EventTarget) setMaxListeners(0, signal);
  return signal;
}
