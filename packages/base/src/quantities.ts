/**
 * Reads the numbers, times and sizes that people type, wherever they type them: in flags, variables, files and options. Letter case and
 * spaces do not matter.
 */

/**
 * The kinds of value that `readQuantity` parses. The kind `ms` accepts a time with a unit, or a plain number of
 * milliseconds.
 */
export type Quantity = "number" | "whole" | "time" | "ms" | "bytes";

export interface Misread {
  /** Describes the valid values, in words that can end an error message. */
  readonly wanted: string;
}

const UNIT_MS: readonly (readonly [unit: RegExp, ms: number])[] = [
  [/^(?:ms|milliseconds?)$/, 1],
  [/^(?:s|secs?|seconds?)$/, 1_000],
  [/^(?:m|mins?|minutes?)$/, 60_000],
  [/^(?:h|hrs?|hours?)$/, 3_600_000],
  [/^(?:d|days?)$/, 86_400_000],
];
/**
 * Matches digits in groups of three. Such a number is ambiguous: `60.000` is 60 in some countries, and 60,000 in
 * others.
 */
const GROUPED = /^[1-9]\d{0,2}(?:[.,]\d{3})+$/;

export function readQuantity(kind: Quantity, text: string, min = 0, max = Number.MAX_SAFE_INTEGER): number | Misread {
  const given = text.trim().toLowerCase();
  const value = PARSERS[kind](given);
  if (value >= min && value <= max) return value;
  const both = `${Number.parseFloat(given)} or ${given.replaceAll(/[.,]/g, "")}`;
  const doubt = GROUPED.test(given) ? `; ${given} can mean ${both}` : "";
  return { wanted: `${FORMS[kind](min, max)}${doubt}` };
}

const PARSERS: Readonly<Record<Quantity, (given: string) => number>> = {
  number: (given) => (given === "" ? Number.NaN : Number(given)),
  whole,
  time,
  ms: (given) => (/[a-z]$/.test(given) ? time(given) : plain(given)),
  bytes: (given) => (/[a-z]$/.test(given) ? size(given) : whole(given)),
};

const FORMS: Readonly<Record<Quantity, (min: number, max: number) => string>> = {
  number: (min, max) => `a number from ${min} to ${max}`,
  whole: (min, max) => `a whole number from ${min} to ${max}`,
  time: () => "a time such as 90s, 10m or 2h",
  ms: (min, max) => `a number of milliseconds from ${min} to ${max}, or a time such as 10s`,
  bytes: (min, max) =>
    max === Number.MAX_SAFE_INTEGER
      ? "a size such as 500MB or 2GiB"
      : `a size such as 500MB or 2GiB, from ${min} to ${max} bytes`,
};

function plain(given: string): number {
  return given === "" || GROUPED.test(given) ? Number.NaN : Number(given);
}

function whole(given: string): number {
  const value = plain(given);
  return Number.isInteger(value) ? value : Number.NaN;
}

function time(given: string): number {
  const [, digits, unit = ""] = /^(\d+(?:\.\d+)?)\s*([a-z]+)$/.exec(given) ?? [];
  return Math.round(Number(digits) * (UNIT_MS.find(([names]) => names.test(unit))?.[1] ?? Number.NaN));
}

/** Parses a size into bytes. `kB` means 1,000 bytes, and `KiB` means 1,024 bytes. */
function size(given: string): number {
  const [, digits, prefix = "", binary] = /^(\d+(?:\.\d+)?)\s*([kmgt]?)(i?)b$/.exec(given) ?? [];
  if (prefix === "" && binary === "i") return Number.NaN;
  return Math.round(Number(digits) * (binary === "i" ? 1_024 : 1_000) ** " kmgt".indexOf(prefix || " "));
}
