/** Parses and formats the time for which a site may be silent, in the syntax of `mesh sites expect`. */

const UNITS_MS = { d: 86_400_000, h: 3_600_000, min: 60_000, m: 60_000, s: 1_000 } as const;

/**
 * Parses how long a site may be silent. Returns milliseconds for a duration such as "2h", "never" for "never", null for
 * "default", and undefined for any other text.
 */
export function parseSilence(text: string): number | "never" | null | undefined {
  const word = text.trim().toLowerCase();
  if (word === "never") return word;
  if (word === "default") return null;
  const [, amount, unit] = /^(\d{1,6}(?:\.\d+)?) ?(d|h|min|m|s)$/.exec(word) ?? [];
  const ms = Math.round(Number(amount) * UNITS_MS[unit as keyof typeof UNITS_MS]);
  return ms > 0 ? ms : undefined;
}

/** Formats a duration in the largest unit in which it is a whole number. */
export function silenceText(ms: number | null): string {
  if (ms === null) return "any time";
  const [unit, unitMs] = Object.entries(UNITS_MS).find(([, each]) => ms % each === 0) ?? ["s", UNITS_MS.s];
  return `${ms / unitMs} ${unit}`;
}
