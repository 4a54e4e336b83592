/**
 * Event keys and key filters. A key consists of levels, as in `berlin/till-1`. Filters work as in MQTT: `+` matches
 * exactly one level, and a final `#` matches any number of levels, including none.
 */
export const MAX_KEY_BYTES = 1_024;
const encoder = new TextEncoder();

/** Fast path: nearly all keys are ASCII, and need no check for lone surrogates, which is much slower. */
const IS_ASCII = /^[\x20-\x7e]+$/;
const isText = (text: string) => text !== "" && isShort(text) && (IS_ASCII.test(text) || !/\p{Surrogate}/u.test(text));
/** One UTF-16 code unit takes at most three bytes in UTF-8, so a short string need not be encoded to check its size. */
const isShort = (text: string) =>
  text.length <= MAX_KEY_BYTES / 3 || (text.length <= MAX_KEY_BYTES && encoder.encode(text).length <= MAX_KEY_BYTES);
const isWild = (level: string) => level === "+" || level === "#";
const HAS_WILD_LEVEL = /(^|\/)[+#](\/|$)/;

/**
 * Whether the string is a valid key. No level may be `+` or `#`. Filters treat these as wildcards, so no filter could
 * select only that key.
 */
export function isKey(text: string): boolean {
  return isText(text) && !HAS_WILD_LEVEL.test(text);
}

/** Whether the string is a short ASCII key without `+`, `#` and `$`. Such a key is valid, and is not reserved. */
export function isPlainKey(text: string): boolean {
  const { length } = text;
  for (let at = 0; at < length; at++) {
    const code = text.charCodeAt(at);
    if (code < 0x20 || code > 0x7e || code === 0x2b || code === 0x23 || code === 0x24) return false;
  }
  return length > 0 && length < 0x80;
}

export function isKeyFilter(text: string): boolean {
  return isText(text) && !text.split("/").slice(0, -1).includes("#");
}

/** Returns a function that tests keys against a filter, which must be valid. Events without a key match no filter. */
export function keyMatcher(filter: string): (key: string | undefined) => boolean {
  const levels = filter.split("/");
  if (!levels.some(isWild)) return (key) => key === filter;
  const isOpen = levels.at(-1) === "#";
  const fixed = isOpen ? levels.slice(0, -1) : levels;
  return (key) => {
    if (key === undefined) return false;
    const found = key.split("/");
    if (found.length < fixed.length || (!isOpen && found.length > fixed.length)) return false;
    return fixed.every((level, at) => level === "+" || level === found[at]);
  };
}
