/** Decides which event bodies the sink tries to store in PostgreSQL as JSON. PostgreSQL may still refuse them. */
import { isUtf8 } from "node:buffer";
import { isJson } from "@meshwork/events";

/**
 * A body is stored as JSON only if it is nested at most this deeply. PostgreSQL's own limit depends on each server's
 * stack size. So one server might accept a deeper value that another server cannot restore from a dump.
 */
const MAX_DEPTH = 1_000;
/**
 * Matches numbers with huge exponents. PostgreSQL prints 1e99999 with all its digits, so a list of such numbers could
 * be stored, but never read or dumped.
 */
const LONG_EXPONENT = /\d[eE][+-]?\d{4}/;

export function suitsJsonb(body: Uint8Array): boolean {
  if (body.length === 0 || !isUtf8(body)) return false;
  // Decode as Latin-1, which is faster than UTF-8. That is safe here, because JSON's syntax depends only on ASCII
  // characters.
  const text = Buffer.from(body.buffer, body.byteOffset, body.length).toString("latin1");
  if (!isJson(text)) return false;
  if (text.length <= 2 * MAX_DEPTH && !LONG_EXPONENT.test(text)) return true;
  const structure = text.replace(/\\./g, "").replace(/"[^"]*"/g, "");
  return !LONG_EXPONENT.test(structure) && !isTooDeep(structure);
}

function isTooDeep(structure: string): boolean {
  let depth = 0;
  for (const character of structure) {
    if (character === "]" || character === "}") depth--;
    else if ((character === "[" || character === "{") && ++depth > MAX_DEPTH) return true;
  }
  return false;
}
