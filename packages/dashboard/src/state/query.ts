import type { Tab } from "./route.js";

/**
 * The URL parameters of the node filter, on the map and in lists. In each filter of this file, the first parameter is
 * the search text.
 */
export const NODE_FILTER = ["q", "mesh", "type", "state"] as const;
/**
 * The URL parameters of the site filter. `site` is the search text, and `show` selects a category of sites, such as
 * `missing`.
 */
export const SITE_FILTER = ["site", "show"] as const;
export const MESSAGE_FILTER = ["text", "outcome", "between"] as const;
/**
 * The URL parameters of the trace filter. `min` is the shortest duration in milliseconds. `errors=only` selects traces
 * with an error, and `meshes=across` selects traces with spans from several meshes.
 */
export const TRACE_FILTER = ["operation", "kind", "service", "min", "errors", "meshes"] as const;

/** The URL parameters of a chart of events. The API has parameters of the same names. */
export const CHART_PARAMS = ["key", "where", "field", "stat", "by", "since", "until", "step"] as const;

/** The URL parameters that each view uses. Views that are not listed use none. */
const KEYS: Partial<Record<Tab, readonly string[]>> = {
  overview: ["span"],
  sites: SITE_FILTER,
  charts: CHART_PARAMS,
  topology: NODE_FILTER,
  nodes: [...NODE_FILTER, "sort", "view"],
  messages: MESSAGE_FILTER,
  traces: TRACE_FILTER,
  traffic: ["level"],
  timeline: [...NODE_FILTER, "at", "span", "lanes", "markmesh", "marknode"],
};

/** Parameter values are cut to this length, which is several times the longest node name. */
const MAX_CHARS = 200;

/** Returns the values of the given parameters of a URL query. A missing parameter is an empty string. */
export function valuesIn<K extends string>(search: string, keys: readonly K[]): Readonly<Record<K, string>> {
  const query = new URLSearchParams(search);
  const pairs = keys.map((key) => [key, (query.get(key) ?? "").slice(0, MAX_CHARS)] as const);
  return Object.fromEntries(pairs) as Record<K, string>;
}

export function isFiltering(values: object): boolean {
  return Object.values(values).some((value) => value.trim() !== "");
}

/** Returns the query without the parameters of other views, so that a shared URL does not carry an old filter. */
export function queryOf(tab: Tab, search: string): string {
  const keys = KEYS[tab] ?? [];
  const others = [...new URLSearchParams(search).keys()].filter((key) => !keys.includes(key));
  return withValues(search, Object.fromEntries(others.map((key) => [key, ""])));
}

/** Sets the given parameters of a URL query. An empty value removes its parameter. */
export function withValues(search: string, values: object): string {
  const query = new URLSearchParams(search);
  for (const [key, value] of Object.entries(values)) {
    if (value === "") query.delete(key);
    else query.set(key, value);
  }
  const text = query.toString();
  return text === "" ? "" : `?${text}`;
}

/**
 * Parses the time in the URL (`?at=1797610689000`). The time is in milliseconds, by the clock with which the console
 * timestamps the mesh's past states. If the value is empty or invalid, returns null, which stands for the present.
 */
export function parseMoment(text: string): number | null {
  return /^\d{1,15}$/.test(text) ? Number(text) : null;
}

/** Formats a time for the URL, rounded up to whole milliseconds. */
export function momentText(momentMs: number | null): string {
  return momentMs === null ? "" : String(Math.ceil(momentMs));
}
