/** Pure functions that select one page of a long list. */

export interface PageQuery {
  readonly contains?: string | undefined;
  readonly offset?: number | undefined;
}

/** Returns a function that tests whether its arguments contain the string `contains`, ignoring case. */
export function matcherOf(contains = ""): (...texts: string[]) => boolean {
  const wanted = contains.toLowerCase();
  return (...texts) => wanted === "" || texts.join(" ").toLowerCase().includes(wanted);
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
