/**
 * Formats times in the time zone of the environment in which the user typed the command. This process may have a
 * different time zone, because a command can be executed by a running node.
 */
import { realpathSync } from "node:fs";
import { attempt, TimeZone } from "@meshwork/base";
import type { Place } from "./io.js";

const DAY_MS = 86_400_000;
/** Matches a fixed offset in the form of POSIX, such as `IST-5:30` or `<+03>-3`. */
const POSIX_OFFSET = /^(?:[a-z]{3,}|<[\w+-]+>)([+-]?)(\d\d?)(?::(\d\d)(?::00)?)?$/i;

/**
 * Returns the time zone in `env.TZ`. If that variable is missing or invalid, the zone of this process applies. TZ can
 * also name a zone's file, as in `:/etc/localtime`. Node.js reads that as a fixed offset, without daylight saving time.
 */
export function zoneOf({ TZ = "" }: Place["env"]): TimeZone {
  const [, path] = /^:?(\/.*)/.exec(TZ) ?? [];
  const file = path && (attempt(() => realpathSync(path)) ?? path);
  return TimeZone.local(file?.replace(/^.*\/zoneinfo\/(?:posix\/)?/, "") ?? offsetIn(TZ) ?? TZ);
}

/** Like `zoneOf`, for reading a moment. If TZ cannot be understood, the function returns a string that says so. */
export function zoneToReadIn(env: Place["env"]): TimeZone | string {
  const name = env.TZ?.replace(/^:/, "") ?? "";
  if (name === "" || name.startsWith("/") || TimeZone.named(offsetIn(name) ?? name)) return zoneOf(env);
  const fault = name.includes(",") ? "has a rule for daylight saving time, which is not read" : "is not a known zone";
  return `TZ=${name} ${fault}; set TZ to a name such as Europe/Berlin`;
}

/** Returns `+05:30` for `IST-5:30`. POSIX counts the hours west of Greenwich, so the sign is reversed. */
function offsetIn(tz: string): string | undefined {
  const [, sign, hours, minutes = "00"] = POSIX_OFFSET.exec(tz.replace(/^:/, "")) ?? [];
  return hours && `${sign === "-" || Number(hours + minutes) === 0 ? "+" : "-"}${hours.padStart(2, "0")}:${minutes}`;
}

export class Moments {
  readonly #zone: TimeZone;
  readonly #nowMs: number;

  constructor(env: Place["env"], nowMs: number) {
    this.#zone = zoneOf(env);
    this.#nowMs = nowMs;
  }

  /** Formats a time like `14:10` if it is today, and otherwise like `2026-12-25 14:10`. */
  short(atMs: number): string {
    const [minute, today] = [this.minute(atMs), this.minute(this.#nowMs).slice(0, 11)];
    return minute.startsWith(today) ? minute.slice(11) : minute;
  }

  /** Formats a time to the minute, such as `2026-12-25 14:10`. */
  minute(atMs: number): string {
    return this.#zone.format(atMs).slice(0, -3);
  }

  /** Formats a time with seconds and time zone, such as `2026-12-25 14:10:00 (Europe/Berlin)`. */
  exact(atMs: number): string {
    return `${this.#zone.format(atMs)} (${this.#zone.name})`;
  }
}

/**
 * Formats a duration roughly, such as `40 s`, `14 h` or `3 d`. It picks the largest unit that gives a value of at least
 * 2, and rounds down.
 */
export function roughly(ms: number): string {
  const units = [
    [DAY_MS, "d"],
    [3_600_000, "h"],
    [60_000, "min"],
  ] as const;
  const [unitMs, unit] = units.find(([each]) => ms >= 2 * each) ?? [1_000, "s"];
  return `${Math.floor(ms / unitMs)} ${unit}`;
}
