/** Checks what programs pass to `append`, `read` and `table`. An error names the value and what is expected instead. */
import { types } from "node:util";
import { DecodeError, MeshError } from "@meshwork/base";
import { MAX_EVENT_BYTES, Position, positionFromText } from "@meshwork/log";
import {
  EVENT_LIMITS,
  type EventLabels,
  FIXED_TIMES,
  isGroupName,
  isKey,
  isKeyFilter,
  isReservedKey,
  labelsForHeaders,
  MAX_TIME_MS,
} from "@meshwork/protocol";
import type { AppendOptions } from "../api/types.js";
import type { EventsHost, HostClock } from "../host.js";
import { isPlausible } from "../time/mesh-clock.js";
import { borrowedJson, describe, toBytes } from "./user-values.js";

const COPIES_MS = 10_000;
const MAX_COPIES = 3;
const MAX_TIMEOUT_MS = 3_600_000;

export function badOption(name: string, value: unknown, expected: string, cause?: unknown): MeshError {
  return new MeshError("MESH_E_BAD_OPTION", `${name} is ${describe(value)}; it must be ${expected}`, { cause });
}

/** Reports unknown options, so that a misspelt option is not silently ignored. */
export function reportUnknown(host: EventsHost, call: string, options: object, known: readonly string[]): void {
  const names = Object.keys(options).filter((name) => !known.includes(name));
  if (names.length > 0) host.report({ kind: "unknown-options", call, names, known });
}

/** Returns how many copies an append waits for, and how long. */
export function checkedCopies({ copies = 0, timeoutMs }: Pick<AppendOptions, "copies" | "timeoutMs"> = {}) {
  if (!(Number.isInteger(copies) && copies >= 0 && copies <= MAX_COPIES)) {
    throw badOption("copies", copies, `a whole number from 0 to ${MAX_COPIES}`);
  }
  return { copies, timeoutMs: checkedTimeout(timeoutMs) ?? COPIES_MS };
}

/**
 * An internal option of `append`. It is set if the node itself has added the header `idempotency-key` to the event.
 */
export const HAS_OWN_REQUEST_NAME = Symbol("hasOwnRequestName");

export function checkedLabels(
  clock: Pick<HostClock, "wallMs">,
  options: AppendOptions & { readonly [HAS_OWN_REQUEST_NAME]?: boolean } = {},
): EventLabels {
  const { key, expiresMs } = options;
  if (key !== undefined) checkKey(key);
  if (expiresMs !== undefined && !(typeof expiresMs === "number" && expiresMs > 0))
    throw badOption("expiresMs", expiresMs, "a number above 0");
  const expiresAtMs = expiresMs && Math.min(Math.ceil(clock.wallMs() + expiresMs), MAX_TIME_MS);
  const headers = options.headers && checkedHeaders(options.headers);
  const authorship = headers ? labelsForHeaders(headers, options[HAS_OWN_REQUEST_NAME]) : undefined;
  const notBeforeMs = checkedDueTime(clock, options);
  if (expiresAtMs !== undefined && expiresAtMs <= (notBeforeMs ?? 0))
    throw badOption("expiresMs", expiresMs, "longer than the delay, because it also counts from the append");
  const fixedTimes = options.notBefore === undefined ? undefined : FIXED_TIMES.due;
  const labels = { key, headers, expiresAtMs, notBeforeMs, fixedTimes };
  return authorship === undefined ? labels : Object.assign(labels, authorship);
}

/** Returns the Unix time until which groups hold an event back, or undefined if the event has no delay. */
export function checkedDueTime(
  clock: Pick<HostClock, "wallMs">,
  { delayMs, notBefore }: Pick<AppendOptions, "delayMs" | "notBefore">,
): number | undefined {
  if (notBefore !== undefined) {
    if (delayMs !== undefined) throw badOption("delayMs", delayMs, "left out, because notBefore is set too");
    const timeMs = types.isDate(notBefore) ? notBefore.getTime() : notBefore;
    // An early time is probably in seconds, and the job would run at once.
    if (typeof timeMs === "number" && isPlausible(timeMs) && timeMs <= MAX_TIME_MS) return Math.ceil(timeMs);
    throw badOption("notBefore", notBefore, "a Date or a Unix time in ms, between the years 2002 and 9999");
  }
  if (delayMs === undefined) return undefined;
  const nowMs = clock.wallMs();
  if (!(Number.isFinite(delayMs) && nowMs + delayMs <= MAX_TIME_MS))
    throw badOption("delayMs", delayMs, "a number of milliseconds that ends before the year 10000");
  return delayMs <= 0 ? undefined : Math.ceil(nowMs + delayMs);
}

export function checkKey(key: unknown): asserts key is string {
  if (typeof key === "string" && isKey(key) && !isReservedKey(key)) return;
  throw badOption("key", key, "text of 1 to 1,024 bytes, of which no level is +, # or $meshwork");
}

/** Throws unless the name is valid for a group or named reader. */
export function checkGroupName(option: "group" | "reader", name: unknown): asserts name is string {
  if (typeof name === "string" && isGroupName(name)) return;
  const expected = "1 to 32 lower-case letters, digits, - and _";
  throw new MeshError("MESH_E_BAD_OPTION", `${option} is ${describe(name)}; it must have ${expected}`);
}

/** Validates a key filter. `null`, as from a form or a database, means no filter. */
export function checkedFilter(key: string | null | undefined): string | undefined {
  if (key === undefined || key === null) return undefined;
  if (typeof key === "string" && isKeyFilter(key)) return key;
  throw badOption("key", key, "a key, or levels with + and # such as berlin/#, of at most 1,024 bytes");
}

function checkedHeaders(headers: unknown): Readonly<Record<string, string>> {
  const { headers: max, headerNameBytes, headerBytes } = EVENT_LIMITS;
  // A program may set two headers fewer than the maximum, because two are reserved for OpenTelemetry's trace context.
  const expected = `up to ${max - 2} texts by their names, of at most ${headerBytes} bytes each`;
  if (typeof headers !== "object" || headers === null || Array.isArray(headers))
    throw badOption("headers", headers, expected);
  const pairs = Object.entries(headers as Readonly<Record<string, unknown>>).filter(([, value]) => value !== undefined);
  const isValid = ([name, value]: [string, unknown]) =>
    typeof value === "string" &&
    name !== "" &&
    Buffer.byteLength(name) <= headerNameBytes &&
    Buffer.byteLength(value) <= headerBytes;
  if (pairs.length > max - 2 || !pairs.every(isValid)) throw badOption("headers", headers, expected);
  return Object.fromEntries(pairs as [string, string][]);
}

/** Validates the option `timeoutMs`. Returns undefined if it is not set. */
export function checkedTimeout(timeoutMs: number | null | undefined): number | undefined {
  if (timeoutMs === undefined || timeoutMs === null) return undefined;
  if (typeof timeoutMs === "number" && timeoutMs > 0 && timeoutMs <= MAX_TIMEOUT_MS) return timeoutMs;
  throw badOption("timeoutMs", timeoutMs, `a number above 0 and at most ${MAX_TIMEOUT_MS}`);
}

/**
 * Converts a value to an event's body. The bytes are a copy, because the program could modify its own bytes before the
 * write has finished. `Buffer.from` is a cheap way to copy, because Node.js allocates small Buffers from a shared pool.
 */
export function eventBody(value: unknown): Uint8Array {
  return checkedSize(Buffer.from(typeof value === "string" ? value : borrowedBody(value)));
}

/** Like `eventBody`, but without a copy. The caller must copy the bytes before it runs any code of the program. */
export function borrowedBody(value: unknown): Uint8Array {
  const body = toBytes(value) ?? borrowedJson(value);
  if (typeof body === "string") throw new MeshError("MESH_E_BAD_ARGUMENT", `the event is ${body}`);
  return checkedSize(body);
}

export function checkedSize(event: Uint8Array): Uint8Array {
  if (event.length <= MAX_EVENT_BYTES) return event;
  throw new MeshError("MESH_E_BODY_TOO_LARGE", `an event of ${event.length} bytes, at most ${MAX_EVENT_BYTES}`);
}

/** Parses the option `after`, which is one position or the marks of several writers. */
export function positionAfter(after: string | readonly string[] = []): Position {
  const position = new Position();
  for (const text of typeof after === "string" ? [after] : after) {
    try {
      position.merge(positionFromText(text));
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      throw badOption("after", text, "the `position` of an event, or the `mark` of each writer's last one", error);
    }
  }
  return position;
}
