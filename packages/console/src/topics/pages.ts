/** Pure functions that search a long list, and select one page of it. */

export interface PageQuery {
  readonly contains?: string | undefined;
  readonly offset?: number | undefined;
}

const ESCAPE = /\\(?:u([\da-f]{4})|(["\\/bfnrt]))/gi;
const CONTROLS: Readonly<Record<string, string>> = { b: "\b", f: "\f", n: "\n", r: "\r", t: "\t" };
/** JSON within a string of JSON is escaped twice. */
const MAX_ESCAPINGS = 2;

/** Decodes the escapes of JSON. It does not parse the text, so it also works on a log line or on truncated JSON. */
const unescaped = (text: string): string =>
  text.replace(ESCAPE, (_, code: string | undefined, sign: string) =>
    code === undefined ? (CONTROLS[sign] ?? sign) : String.fromCharCode(Number.parseInt(code, 16)),
  );

/**
 * Removes the differences that a search ignores: letter case, and the two ways in which Unicode writes an accent.
 * `toLowerCase` alone turns İ into two characters, and gives Σ another form at the end of a word.
 */
export const folded = (text: string): string =>
  /^[ -~]*$/.test(text) ? text.toLowerCase() : text.normalize().replaceAll("İ", "i").toLowerCase().replaceAll("ς", "σ");

/**
 * Returns a function that tests whether its arguments contain the string `contains`, ignoring case. It looks at them as
 * they are stored, and with their escapes decoded, because Python and PHP write "ö" as `\u00f6`.
 */
export function matcherOf(contains = ""): (...texts: string[]) => boolean {
  const wanted = folded(contains);
  const isIn = (text: string, escapings: number): boolean =>
    folded(text).includes(wanted) || (escapings > 0 && text.includes("\\") && isIn(unescaped(text), escapings - 1));
  return (...texts) => wanted === "" || isIn(texts.join(" "), MAX_ESCAPINGS);
}

/**
 * Selects the rows whose key or text contains the string `contains`, and sorts them by key. Returns up to `limit` of
 * them, starting at `offset`.
 */
export function pageByKey<Row extends readonly [key: string, text: string, ...unknown[]]>(
  rows: Iterable<Row>,
  { contains, offset = 0 }: PageQuery,
  limit: number,
): { readonly matching: number; readonly rows: Row[] } {
  const matches = matcherOf(contains);
  const wanted = [...rows].filter(([key, text]) => matches(key, text));
  wanted.sort((one, other) => (one[0] < other[0] ? -1 : 1));
  return { matching: wanted.length, rows: wanted.slice(offset, offset + limit) };
}
