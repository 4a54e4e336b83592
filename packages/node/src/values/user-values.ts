/**
 * Turns values from user code into what the library needs: bytes for bodies, and text for whatever was thrown.
 * Programs in plain JavaScript can pass anything, so nothing here throws, whatever the value does when it is read.
 */
import { Stream } from "node:stream";
import { inspect, types } from "node:util";
import { isThenable, MeshError } from "@meshwork/protocol";
import type { OutgoingReply } from "../api/types.js";

const MAX_SHOWN_CHARS = 120;
const EMPTY = new Uint8Array(0);
const encoder = new TextEncoder();
/** The kinds of objects that short handlers return by accident, such as `() => map.set(key, value)`. */
const RETURNED_BY_ACCIDENT = /^\[object (Object|(Async)?Function|(Weak)?(Map|Set))\]$/;

/** A value as it would stand in the source code, cut to 120 characters. For messages to the programmer. */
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

/** The message of an error, or a description of any other thrown value. Never empty. */
export function textOf(thrown: unknown): string {
  if (typeof thrown === "string" && thrown !== "") return thrown;
  try {
    // Not `instanceof`: an error can come from another realm, such as a `vm` context.
    const { message, code, name } = thrown as { message?: unknown; code?: unknown; name?: unknown };
    // Node's AggregateError of a failed connection has a code, but no message.
    for (const text of [message, code, name]) if (typeof text === "string" && text !== "") return text;
  } catch {
    // Undefined and null have no fields, and a getter can throw.
  }
  return `${describe(thrown)} was thrown`;
}

/** The fields of a `MeshError`, whatever was thrown. */
export function codeOf(thrown: unknown): { readonly code?: unknown; readonly detail?: unknown } {
  try {
    const { code, detail } = thrown as { code?: unknown; detail?: unknown };
    return { code, detail };
  } catch {
    return {};
  }
}

/** An error as it is, and an error with its description for anything else that was thrown. */
export function asError(thrown: unknown): Error {
  return isErrorLike(thrown) ? thrown : new Error(textOf(thrown));
}

/** Not `instanceof`, for the reason above. */
function isErrorLike(thrown: unknown): thrown is Error {
  try {
    const { message, name, stack } = thrown as { message?: unknown; name?: unknown; stack?: unknown };
    return [message, name, stack].every((field) => typeof field === "string");
  } catch {
    return false;
  }
}

/**
 * The bytes of a body: text and bytes as they are, any other value as JSON. If JSON would lose its content, text that completes "the body is …".
 */
export function toBody(value: unknown): Uint8Array | string {
  const bytes = toBytes(value);
  if (bytes !== undefined) return bytes;
  try {
    const text = JSON.stringify(value, withContent);
    if (text === undefined || (text === "{}" && hasMembers(value as object))) throw new TypeError("it has no fields");
    return encoder.encode(text);
  } catch (error) {
    const why = textOf(error).split("\n")[0];
    return `${describe(value)}; expected text, bytes or a value that JSON can express (${why})`;
  }
}

/**
 * `JSON.stringify` calls it for each part of a value, after `toJSON`. JSON alone writes errors without their message, and `{}` for a promise, a map or
 * a blob.
 */
function withContent(name: string, part: unknown): unknown {
  if (typeof part !== "object" || part === null) return part;
  if (isThenable(part)) throw new TypeError(`${name && `${name} is a promise: `}did you forget await?`);
  if (isErrorLike(part)) {
    const { message, cause, errors } = part as AggregateError;
    return { ...part, name: part.name, message, cause, errors };
  }
  if (isOpaque(part)) throw new TypeError(`JSON has no form for ${name && `${name}: `}${describe(part)}`);
  return part;
}

/** Whether an object of Node.js or JavaScript itself has its content elsewhere than in its fields. */
function isOpaque(part: object): boolean {
  if (part instanceof Stream) return true;
  if (Array.isArray(part) || kindOf(part) === "[object Object]") return false;
  return !types.isTypedArray(part) && !types.isBoxedPrimitive(part) && Object.keys(part).length === 0;
}

/** Whether an object that JSON writes as `{}` has functions, or a class whose methods may read private fields. */
function hasMembers(value: object): boolean {
  if ("toJSON" in value) return false;
  if (Object.values(value).some((field) => field !== undefined)) return true;
  const prototype: object | null = Object.getPrototypeOf(value);
  // That of a plain object has no prototype itself, in any realm.
  if (prototype === null || Object.getPrototypeOf(prototype) === null) return false;
  return Reflect.ownKeys(prototype).length > 1 || hasMembers(prototype);
}

/** Such as "[object Map]", also for a proxy of a map. */
const kindOf = (value: unknown): string => Object.prototype.toString.call(value);

/** The value that a body holds as JSON. An empty body is null. */
function jsonOf(body: Uint8Array): unknown {
  if (body.length === 0) return null;
  try {
    return JSON.parse(new TextDecoder().decode(body));
  } catch (error) {
    throw new MeshError("MESH_E_BAD_ARGUMENT", `the body is no JSON (${textOf(error)})`, { cause: error });
  }
}

/** The ways to read a body that every message offers. */
export function readersOf(body: Uint8Array): { readonly text: () => string; readonly json: <T = unknown>() => T } {
  return { text: () => new TextDecoder().decode(body), json: <T>() => jsonOf(body) as T };
}

/** The bytes of a value that is text, bytes, a number or a boolean. Undefined for any other. */
function toBytes(value: unknown): Uint8Array | undefined {
  if (value === undefined || value === null) return EMPTY;
  if (typeof value === "string") return encoder.encode(value);
  if (value instanceof Uint8Array) return value;
  if (ArrayBuffer.isView(value)) return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  if (types.isAnyArrayBuffer(value)) return new Uint8Array(value);
  if (typeof value === "number" || typeof value === "bigint" || typeof value === "boolean")
    return encoder.encode(String(value));
  return undefined;
}

/**
 * The body that a handler's return value stands for: `{ body }`, or the body itself. Text as from `toBody` if JSON would lose content.
 * An object without fields is a reply without a body, if a handler may return it by accident.
 */
export function replyBytes(returned: unknown): Uint8Array | string {
  const itself = toBytes(returned);
  if (itself !== undefined || typeof returned === "symbol") return itself ?? toBody(returned);
  const reply = returned as OutgoingReply;
  if ("body" in reply) return toBody(reply.body);
  // Dates and URLs have no fields, but a form in JSON.
  const isEmpty = Object.keys(reply).length === 0 && !("toJSON" in reply);
  return isEmpty && RETURNED_BY_ACCIDENT.test(kindOf(reply)) ? EMPTY : toBody(returned);
}
