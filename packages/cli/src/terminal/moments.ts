/**
 * Parses and formats times such as `yesterday 18:00`. The time zone comes from the environment in which the user typed
 * the command. This process may have a different time zone, because a command can be executed by a running node.
 */
import { readQuantity } from "@meshwork/base";
import type { Place } from "./io.js";

const DAY_MS = 86_400_000;
const MOMENT = /^(?:(today|yesterday|\d{4}-\d\d-\d\d)(?:[ t]+|$))?(?:(\d\d?):(\d\d)(?::(\d\d))?)?$/;
const WITH_ZONE = /^(\d{4}-\d\d-\d\d)[ t](\d\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(z|[+-]\d\d:?\d\d)$/;

export class Moments {
  readonly #format: Intl.DateTimeFormat;
  readonly #nowMs: number;

  /** Uses the time zone in `env.TZ`. If that variable is missing or invalid, the machine's time zone applies. */
  constructor(env: Place["env"], nowMs: number) {
    this.#nowMs = nowMs;
    try {
      this.#format = formatIn(env.TZ?.replace(/^:/, "") || undefined);
    } catch {
      this.#format = formatIn(undefined);
    }
  }

  /**
   * Parses a time into milliseconds since 1970, or returns undefined if the string is not a time. A time without a date
   * means today. A date without a time means the last millisecond of that day, and `2h` means two hours ago.
   */
  read(given: string): number | undefined {
    const text = given.trim().toLowerCase();
    if (text === "now") return this.#nowMs;
    const spanMs = /^\d.*[a-y]$/.test(text) ? readQuantity("time", text) : undefined;
    if (typeof spanMs === "number") return Math.max(0, Math.floor(this.#nowMs - spanMs));
    const [, date, time, zone] = WITH_ZONE.exec(text) ?? [];
    const ms =
      date === undefined
        ? this.#readLocal(text)
        : midnightOf(date) && Date.parse(`${date}T${time}${zone}`.toUpperCase());
    return ms !== undefined && ms > 0 ? ms : undefined;
  }

  #readLocal(text: string): number | undefined {
    const [whole, day = "today", hours, minutes = "0", seconds = "0"] = MOMENT.exec(text) ?? [];
    if (!whole) return undefined;
    const todayMs = Math.floor(this.#localOf(this.#nowMs) / DAY_MS) * DAY_MS;
    const midnightMs = day === "today" ? todayMs : day === "yesterday" ? todayMs - DAY_MS : midnightOf(day);
    const inDayMs =
      hours === undefined ? DAY_MS : 1_000 * (3_600 * Number(hours) + 60 * Number(minutes) + Number(seconds));
    if (midnightMs === undefined || inDayMs > DAY_MS || Number(minutes) > 59 || Number(seconds) > 59) return undefined;
    return this.#instantOf(midnightMs + inDayMs) - (hours === undefined ? 1 : 0);
  }

  /** Formats a time like `14:10` if it is today, and otherwise like `2026-12-25 14:10`. */
  short(atMs: number): string {
    const [minute, today] = [this.minute(atMs), this.minute(this.#nowMs).slice(0, 11)];
    return minute.startsWith(today) ? minute.slice(11) : minute;
  }

  /** Formats a time to the minute, such as `2026-12-25 14:10`. */
  minute(atMs: number): string {
    return this.#format.format(atMs).slice(0, -3);
  }

  /** Formats a time with seconds and time zone, such as `2026-12-25 14:10:00 (Europe/Berlin)`. */
  exact(atMs: number): string {
    return `${this.#format.format(atMs)} (${this.#format.resolvedOptions().timeZone})`;
  }

  /**
   * Returns the local wall-clock time at `atMs`, encoded as a UTC timestamp. For example, 14:00 in Berlin is returned
   * as 14:00 UTC.
   */
  #localOf(atMs: number): number {
    return Date.parse(`${this.#format.format(atMs).replace(" ", "T")}Z`);
  }

  /**
   * Converts a local time to an instant. When daylight saving time ends, a local time can occur twice. The later
   * instant is chosen, so that a range up to that time includes both occurrences.
   */
  #instantOf(localMs: number): number {
    const candidates = [localMs - DAY_MS, localMs + DAY_MS].map((near) => localMs - (this.#localOf(near) - near));
    const exact = candidates.filter((atMs) => this.#localOf(atMs) === localMs);
    return Math.max(...(exact.length > 0 ? exact : candidates));
  }
}

/** The Swedish locale is used because it formats dates like ISO 8601. */
const formatIn = (timeZone: string | undefined) =>
  new Intl.DateTimeFormat("sv-SE", { dateStyle: "short", timeStyle: "medium", timeZone });

/**
 * Returns the date's midnight in UTC, or undefined if the date does not exist. `Date.parse` alone would read 31
 * February as 3 March.
 */
function midnightOf(date: string): number | undefined {
  const ms = Date.parse(date);
  return !Number.isNaN(ms) && new Date(ms).toISOString().startsWith(date) ? ms : undefined;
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

/** Formats a duration in the largest unit that needs no rounding, as in `90 min` or `1 h`. */
export function exactly(ms: number): string {
  const units = [
    [DAY_MS, "d"],
    [3_600_000, "h"],
    [60_000, "min"],
    [1_000, "s"],
  ] as const;
  const [unitMs, unit] = units.find(([each]) => ms % each === 0) ?? [1, "ms"];
  return `${ms / unitMs} ${unit}`;
}
