/** Parses the query parameters of HTTP requests. */
import { type Quantity, readQuantity } from "@meshwork/base";
import { ClientError } from "./errors.js";

const bad = (name: string, value: string, wanted: string): ClientError =>
  new ClientError("MESH_E_INVALID_INPUT", `${name} is ${JSON.stringify(value.slice(0, 200))}; it must be ${wanted}`);

/** Returns a query parameter, or undefined if it is absent or empty. HTML forms send unused fields as empty. */
export const textIn = (query: URLSearchParams, name: string): string | undefined =>
  query.get(name)?.trim() || undefined;

/** Parses a query parameter as a number with an optional unit. Throws MESH_E_INVALID_INPUT. */
export function quantityIn(
  query: URLSearchParams,
  name: string,
  kind: Quantity,
  min?: number,
  max?: number,
): number | undefined {
  const text = textIn(query, name);
  if (text === undefined) return undefined;
  const value = readQuantity(kind, text, min, max);
  if (typeof value === "number") return value;
  throw bad(name, text, value.wanted);
}

export function switchIn(query: URLSearchParams, name: string): boolean | undefined {
  const text = textIn(query, name);
  if (text === undefined) return undefined;
  if (/^(1|true|yes|on)$/i.test(text)) return true;
  if (/^(0|false|no|off)$/i.test(text)) return false;
  throw bad(name, text, "0 or 1");
}

const UNIX_SECONDS = /^\d{9,10}(\.\d+)?$/;
const UNIX_MS = /^\d{12,13}$/;
/** Matches an ISO date or time. The zone may begin with a space, because an unencoded plus arrives as a space. */
const ISO_TIME = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?)(Z|[-+ ]\d\d:?\d\d))?$/i;
const HTTP_DATE = /^\w{3}, \d\d? \w{3} \d{4} \d\d:\d\d:\d\d GMT$/;

/**
 * Parses a query parameter that holds a time, such as `10m` or `2026-12-24`, and returns it as Unix time in ms.
 * Ambiguous formats, such as a time of day without a zone, are refused.
 */
export function timeIn(query: URLSearchParams, name: string, nowMs: number): number | undefined {
  const text = textIn(query, name);
  if (text === undefined) return undefined;
  const timeMs = timeOf(text, nowMs);
  if (!Number.isNaN(timeMs)) return Math.max(0, Math.round(timeMs));
  throw bad(
    name,
    text,
    "a time such as 10m, 2026-12-24 or 2026-12-24T08:00:00Z with its zone, or Unix time in s or ms",
  );
}

/** Like `timeIn`, but refuses a duration such as `10m`. */
export function dateIn(query: URLSearchParams, name: string): number | undefined {
  const text = textIn(query, name);
  const timeMs = text === undefined ? undefined : timeOf(text, Number.NaN);
  if (!Number.isNaN(timeMs)) return timeMs;
  throw bad(name, text!, "a time such as 2026-12-24 or 2026-12-24T08:00:00Z with its zone, or Unix time in s or ms");
}

function timeOf(text: string, nowMs: number): number {
  if (UNIX_SECONDS.test(text)) return Number(text) * 1_000;
  if (UNIX_MS.test(text) || text === "0") return Number(text);
  if (HTTP_DATE.test(text)) return Date.parse(text);
  const [, day, time = "00:00", zone = "Z"] = ISO_TIME.exec(text) ?? [];
  // Check that the day exists, because `Date.parse` turns 31 February into 3 March.
  if (day !== undefined && new Date(day).toJSON()?.startsWith(day))
    return Date.parse(`${day}T${time}${zone.replace(" ", "+").toUpperCase()}`);
  const spanMs = /[a-z]$/i.test(text) ? readQuantity("time", text) : undefined;
  return typeof spanMs === "number" ? nowMs - spanMs : Number.NaN;
}

/**
 * Matches a `+` in a key that means a plus rather than a space: a wildcard level as in `berlin/+`, or the start of a
 * number as in `+4930123`.
 */
const MEANT_PLUS = /(?<=^|\/)\+(?=$|[/\d])/g;

/**
 * Parses a query string. A `+` in the parameter `key` is ambiguous: libraries use it to encode a space, but people type
 * it for a literal plus. It stays a plus if it is a wildcard (`berlin/+`) or starts a number (`+4930123`). Any other
 * `+` is read as a space. Throws MESH_E_INVALID_INPUT if the key would then begin or end with a space.
 */
export function parseQuery(text: string): URLSearchParams {
  if (!text.includes("+")) return new URLSearchParams(text);
  const withPlus = (_: string, key: string) => {
    const encoded = key.replace(MEANT_PLUS, "%2B");
    if (/^\+|\+$/.test(encoded)) throw bad("key", key, "written with %2B for a plus at its beginning or end");
    return `key=${encoded}`;
  };
  return new URLSearchParams(text.replace(/(?<=^|&)key=([^&]*)/g, withPlus));
}
