/**
 * Tells whether a text is JSON without building its value. For 1 MiB of empty objects, `JSON.parse` builds 20 MiB,
 * and for deep lists it takes a tenth of a second.
 */

/** `JSON.parse` is faster for a shorter text, and cannot build much. */
const LONG_CHARS = 16 * 1024;
const WORD = /true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const PLAIN_CHARS = /[ !#-[\]-\uffff]*/y;
const ESCAPE = /\\(?:["\\/bfnrt]|u[\da-fA-F]{4})/y;

export function isJson(text: string): boolean {
  if (text.length >= LONG_CHARS) return scansAsJson(text);
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

export function scansAsJson(text: string): boolean {
  let at = 0;
  const peek = () => {
    while (text[at] === " " || text[at] === "\n" || text[at] === "\r" || text[at] === "\t") at++;
    return text[at];
  };
  const take = (char: string) => peek() === char && ++at > 0;
  const match = (pattern: RegExp) => {
    pattern.lastIndex = at;
    const isFound = pattern.test(text);
    if (isFound) at = pattern.lastIndex;
    return isFound;
  };
  const takeString = () => {
    if (!take('"')) return false;
    while (match(PLAIN_CHARS) && match(ESCAPE));
    return text[at++] === '"';
  };
  /** Holds the closing bracket of each list and object that has begun. */
  const open: string[] = [];
  do {
    if (open.at(-1) === "}" && !(takeString() && take(":"))) return false;
    const closing = take("{") ? "}" : take("[") ? "]" : undefined;
    if (closing !== undefined && !take(closing)) {
      open.push(closing);
      continue;
    }
    if (closing === undefined && !(peek() === '"' ? takeString() : match(WORD))) return false;
    while (open.length > 0 && !take(",")) if (!take(open.pop()!)) return false;
  } while (open.length > 0);
  return peek() === undefined;
}
