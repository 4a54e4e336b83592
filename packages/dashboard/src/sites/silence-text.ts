/** Parses and formats the time for which a site may be silent, in the syntax of `mesh sites expect`. */
import { exactly, readQuantity } from "@meshwork/base";

/**
 * Parses how long a site may be silent. Returns milliseconds for a duration such as "2h", "never" for "never", null for
 * "default", and undefined for any other text.
 */
export function parseSilence(text: string): number | "never" | null | undefined {
  const word = text.trim().toLowerCase();
  if (word === "never") return word;
  if (word === "default") return null;
  const ms = readQuantity("time", word, 1);
  return typeof ms === "number" ? ms : undefined;
}

export const silenceText = (ms: number | null): string => (ms === null ? "any time" : exactly(ms));
