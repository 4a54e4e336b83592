/**
 * Reads the numbers, spans of time and sizes that people type, wherever they type them: in flags, variables, files,
 * options and queries. Letter case and spaces do not matter. docs/reference/values.md describes the grammar.
 */

/**
 * The kinds of value that `readQuantity` parses. A `time` needs a unit, and is returned in milliseconds. The kinds `ms`,
 * `seconds` and `days` also accept a plain number, and are returned in the unit that they name.
 */
export type Quantity = "number" | "whole" | "time" | "ms" | "seconds" | "days" | "bytes";

export interface Misread {
  /** Describes the valid values, in words that can follow "it must be" at the end of an error message. */
  readonly wanted: string;
  /** Says what is wrong, if the mistake is a common one. `wanted` already ends with these words. */
  readonly cause?: string;
}

const DAY_MS = 86_400_000;
const UNIT_MS: readonly (readonly [unit: RegExp, ms: number])[] = [
  [/^(?:ms|milliseconds?)$/, 1],
  [/^(?:s|secs?|seconds?)$/, 1_000],
  [/^(?:m|mins?|minutes?)$/, 60_000],
  [/^(?:h|hrs?|hours?)$/, 3_600_000],
  [/^(?:d|days?)$/, DAY_MS],
  [/^(?:w|wks?|weeks?)$/, 7 * DAY_MS],
  [/^(?:y|yrs?|years?)$/, 365 * DAY_MS],
];
/**
 * Matches digits in groups of three. Such a number is ambiguous: `60.000` is 60 in some countries, and 60,000 in
 * others.
 */
const GROUPED = /^[1-9]\d{0,2}(?:[.,]\d{3})+$/;
const DECIMAL = /^(?:\d+|\d*[.,]\d+)$/;

export function readQuantity(kind: Quantity, text: string, min = 0, max = Number.MAX_SAFE_INTEGER): number | Misread {
  const given = text.trim().toLowerCase();
  const value = PARSERS[kind](given);
  if (value >= min && value <= max) return value;
  const cause = Number.isNaN(value) ? causeOf(kind, given) : undefined;
  return misread(FORMS[kind](min, max), cause);
}

export function misread(forms: string, cause: string | undefined): Misread {
  return cause === undefined ? { wanted: forms } : { wanted: `${forms}; ${cause}`, cause };
}

/**
 * Says how a valid value is read, if the person who typed it may have meant something else. Returns undefined if the
 * value leaves no doubt. The text may also be a list of items such as `name=6M`.
 */
export function remarkOn(kind: Quantity, given: string): string | undefined {
  const text = given.replaceAll(/(?:^|,)[^,=]*=/g, " ");
  const grouped = groupedIn(text);
  if (grouped !== undefined) return `${grouped} is read as ${Number(grouped)}, because the point is a decimal point`;
  if (kind === "bytes") {
    const [typed, amount, prefix = ""] = /([\d.,]+)\s*([kmgt])$/i.exec(text.trim()) ?? [];
    const unit = prefix.toUpperCase();
    return typed && `${typed} is read as ${amount} ${unit}B; for powers of 1,024, write ${amount}${unit}iB`;
  }
  const [typed, amount = ""] = /([\d.,]+)\s*M(?![A-Za-z])/.exec(text) ?? [];
  return typed && `${typed} is read as ${amount} minutes; for months, write ${inDays(amount)}`;
}

const PARSERS: Readonly<Record<Quantity, (given: string) => number>> = {
  number,
  whole,
  time,
  ms: (given) => (hasUnit(given) ? time(given) : plain(given)),
  seconds: (given) => (hasUnit(given) ? time(given) / 1_000 : number(given)),
  days: (given) => (hasUnit(given) ? time(given) / DAY_MS : number(given)),
  bytes: (given) => (hasUnit(given) ? size(given) : whole(given)),
};

const FORMS: Readonly<Record<Quantity, (min: number, max: number) => string>> = {
  number: (min, max) => `a number from ${min} to ${max}`,
  whole: (min, max) => `a whole number from ${min} to ${max}`,
  time: (min, max) =>
    `a time such as 90s, 10m or 2h${max === Number.MAX_SAFE_INTEGER ? "" : `, from ${exactly(min)} to ${exactly(max)}`}`,
  ms: (min, max) => `a number of milliseconds from ${min} to ${max}, or a time such as 10s`,
  seconds: (min, max) => `a number of seconds from ${min} to ${max}, or a time such as 10s`,
  days: (min, max) => `a number of days from ${min} to ${max}, or a time such as 2w`,
  bytes: (min, max) =>
    max === Number.MAX_SAFE_INTEGER
      ? "a size such as 500MB or 2GiB"
      : `a size such as 500MB or 2GiB, from ${min} to ${max} bytes`,
};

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

/** Explains why a value cannot be read, if the mistake is a common one. `given` is in lower case. */
function causeOf(kind: Quantity, given: string): string | undefined {
  const grouped = groupedIn(given);
  if (grouped !== undefined) {
    const [fraction, digits] = [Number(grouped.replace(",", ".")), grouped.replaceAll(/[.,]/g, "")];
    return Number.isNaN(fraction) ? `write ${grouped} as ${digits}` : `${grouped} can mean ${fraction} or ${digits}`;
  }
  if (kind === "number" || kind === "whole" || kind === "bytes") return undefined;
  const [, months] = /^([\d.,]{1,6})\s*(?:mos?|mons?|months?)$/.exec(given) ?? [];
  if (months !== undefined) return `months differ in length, so write days, such as ${inDays(months)}`;
  return /^(?:[\d.,]+\s*[a-z]+\s*)?\d+$/.test(given) ? "each number needs a unit" : undefined;
}

const hasUnit = (given: string): boolean => /[a-z]$/.test(given);
const groupedIn = (text: string): string | undefined => text.match(/[\d.,]+/g)?.find((each) => GROUPED.test(each));
const inDays = (months: string): string => `${Math.round(30 * number(months))}d`;

/** Parses a number with a decimal point or a decimal comma. A comma that may separate thousands is refused. */
function number(given: string): number {
  if (given === "" || (given.includes(",") && GROUPED.test(given))) return Number.NaN;
  return Number(given.replace(",", "."));
}

const plain = (given: string): number => (GROUPED.test(given) ? Number.NaN : number(given));
const amountOf = (digits = ""): number => (DECIMAL.test(digits) ? number(digits) : Number.NaN);

function whole(given: string): number {
  const value = plain(given);
  return Number.isInteger(value) ? value : Number.NaN;
}

/** Parses a span such as `1h30m` into milliseconds. Each unit must be smaller than the unit before it. */
function time(given: string): number {
  let [sumMs, lastUnitMs, length] = [0, Number.POSITIVE_INFINITY, 0];
  for (const [part, digits, unit = ""] of given.matchAll(/([\d.,]+)\s*([a-z]+)\s*/gy)) {
    const unitMs = UNIT_MS.find(([names]) => names.test(unit))?.[1];
    if (unitMs === undefined || unitMs >= lastUnitMs) return Number.NaN;
    [sumMs, lastUnitMs, length] = [sumMs + amountOf(digits) * unitMs, unitMs, length + part.length];
  }
  return length > 0 && length === given.length ? Math.round(sumMs) : Number.NaN;
}

/** Parses a size into bytes. `k` and `kB` mean 1,000 bytes, and `Ki` and `KiB` mean 1,024 bytes. */
function size(given: string): number {
  const [, digits, prefix = " ", binary] = /^([\d.,]+)\s*(?:([kmgt])(i)?b?|b|bytes?)$/.exec(given) ?? [];
  return Math.round(amountOf(digits) * (binary === undefined ? 1_000 : 1_024) ** " kmgt".indexOf(prefix));
}

/** Formats the difference of a clock for people, as in "12 min behind". */
export function clockDifference(aheadMs: number): string {
  const units = [
    ["years", 31_557_600_000],
    ["days", 86_400_000],
    ["h", 3_600_000],
    ["min", 60_000],
  ] as const;
  const [unit, unitMs] = units.find(([, ms]) => Math.abs(aheadMs) >= 2 * ms) ?? ["s", 1_000];
  return `${Math.round(Math.abs(aheadMs) / unitMs)} ${unit} ${aheadMs > 0 ? "ahead" : "behind"}`;
}
