/**
 * Reads the value of a table's key. JavaScript rounds long numbers, and turns `1.0` into `1`. Programs in other
 * languages must get back what they have stored, so such a value keeps its text.
 */
import type { Change } from "./table-file.js";

const STRING_OR_SPACE = /("[^"\\]*(?:\\.[^"\\]*)*")|\s+/g;

/** If a program has appended something else than JSON, the value is its text. */
export function contentOf(body: Uint8Array | undefined): Pick<Change, "value" | "text"> {
  if (body === undefined) return { value: undefined };
  const given = new TextDecoder().decode(body);
  let value: unknown;
  try {
    value = JSON.parse(given);
  } catch {
    return { value: given };
  }
  const usual = JSON.stringify(value);
  const text = given === usual ? usual : given.replace(STRING_OR_SPACE, "$1");
  return text === usual ? { value } : { value, text };
}

/** Returns the value as JSON in one line. */
export const textOf = ({ value, text }: Pick<Change, "value" | "text">): string => text ?? JSON.stringify(value);
