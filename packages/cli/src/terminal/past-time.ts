/** Reads the value of `--since`, which is a date or a time span before now. */
import { readQuantity } from "@meshwork/base";
import { usage } from "./failure.js";

/** Returns a Unix time. `name` is the flag, for the error message. */
export function pastTimeIn(name: string, text: string): number {
  const spanMs = /^\d+$/.test(text) ? undefined : readQuantity("time", text);
  const timeMs = typeof spanMs === "number" ? Date.now() - spanMs : dateOf(text);
  if (Number.isNaN(timeMs))
    throw usage(`${name} is ${JSON.stringify(text)}; it must be a date such as 2026-12-22, or a time such as 2h`);
  return Math.max(0, Math.floor(timeMs));
}

/** Returns the Unix time of a date such as 2026-12-22T08:00Z, or NaN. */
export const dateOf = (text: string): number =>
  /^\d{4}-/.test(text) && !isNoDay(text) ? Date.parse(text) : Number.NaN;

/**
 * Returns true if the string begins with a date that does not exist. `Date.parse` would read 31 February as 3 March.
 */
function isNoDay(text: string): boolean {
  const [day] = /^\d{4}-\d\d-\d\d/.exec(text) ?? [];
  return day !== undefined && new Date(day).toJSON()?.startsWith(day) !== true;
}
