/**
 * Converts between Unix time and the wall clock of a time zone. A wall time is encoded like a time in UTC, so 14:00 in
 * Berlin is the number that stands for 14:00 UTC.
 */
// biome-ignore-all lint/style/noRestrictedGlobals: `Date` only converts here, and reads no clock
import { attempt } from "./optional.js";

const DAY_MS = 86_400_000;
const OFFSET = /^([+-])([01]\d|2[0-3]):([0-5]\d)(?::(\d\d))?$/;

/**
 * Caches the zones that have a name, because each holds much memory outside the heap. The key is a valid name in lower
 * case, so the time zone database limits the cache to some 600 entries.
 */
const named = new Map<string, TimeZone>();

export class TimeZone {
  /** A name such as `Europe/Berlin`, or an offset such as `+01:00`. `TimeZone.named` accepts both. */
  readonly name: string;
  readonly #offsetMsAt: (atMs: number) => number;

  private constructor(name: string, offsetMsAt: (atMs: number) => number) {
    this.name = name;
    this.#offsetMsAt = offsetMsAt;
  }

  /** Returns undefined if no zone has this name. Letter case does not matter. */
  static named(name: string): TimeZone | undefined {
    if (/^[+-]/.test(name)) return OFFSET.test(name) ? new TimeZone(name, () => offsetMsOf(name)) : undefined;
    const key = name.toLowerCase();
    if (named.has(key)) return named.get(key);
    const format = attempt(() => new Intl.DateTimeFormat("en-US", { timeZone: name, timeZoneName: "longOffset" }));
    if (format === undefined) return undefined;
    const offsetMsAt = (atMs: number) => offsetMsOf(format.format(atMs).split("GMT")[1] ?? "");
    named.set(key, new TimeZone(format.resolvedOptions().timeZone, offsetMsAt));
    return named.get(key);
  }

  /**
   * Returns the zone that `tz` names, which is the value of the variable TZ. Otherwise it returns the zone of this
   * process or browser. If that zone has no name, as with `TZ=JST-9`, its fixed offset stands in for it.
   */
  static local(tz = ""): TimeZone {
    const zone =
      TimeZone.named(tz.replace(/^:/, "")) ??
      TimeZone.named(new Intl.DateTimeFormat().resolvedOptions().timeZone ?? "");
    if (zone !== undefined) return zone;
    const minutes = -new Date(0).getTimezoneOffset();
    return TimeZone.named(`${minutes < 0 ? "-" : "+"}${new Date(Math.abs(minutes) * 60_000).toJSON().slice(11, 16)}`)!;
  }

  wallMsAt(atMs: number): number {
    return atMs + this.#offsetMsAt(atMs);
  }

  /**
   * Returns the instants at which the wall clock shows this time, the earlier one first. There are two instants in the
   * hour that repeats when daylight saving time ends. If the clocks skip the time, the offset from before the change
   * applies, so 02:30 becomes 03:30.
   */
  instantsOf(wallMs: number): readonly number[] {
    const [before, after] = [wallMs - DAY_MS, wallMs + DAY_MS].map((nearMs) => wallMs - this.#offsetMsAt(nearMs));
    const exact = [...new Set([before!, after!])].filter((atMs) => this.wallMsAt(atMs) === wallMs);
    return exact.length > 0 ? exact : [before!];
  }

  /** Formats a time like `2026-12-25 14:10:00`. */
  format(atMs: number): string {
    return new Date(this.wallMsAt(atMs)).toISOString().slice(0, -5).replace("T", " ");
  }
}

function offsetMsOf(offset: string): number {
  const [, sign, hours = 0, minutes = 0, seconds = 0] = OFFSET.exec(offset) ?? [];
  return (sign === "-" ? -1_000 : 1_000) * (3_600 * Number(hours) + 60 * Number(minutes) + Number(seconds));
}

/** Formats a Unix time for a message, in packages that may not use `Date`. */
export const isoTimeOf = (unixMs: number): string => new Date(unixMs).toISOString();
