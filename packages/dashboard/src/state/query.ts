import type { Tab } from "./route.js";

/** The filter for nodes, on the map and in lists. The text comes first, here and below. */
export const NODE_FILTER = ["q", "mesh", "type", "state"] as const;
/** `site` is the search text, and `show` names a group of sites. */
export const SITE_FILTER = ["site", "show"] as const;
export const MESSAGE_FILTER = ["text", "outcome", "between"] as const;
/**
 * `min`: the shortest duration in milliseconds. `errors=only`: traces with an error. `meshes=across`: traces with spans from several meshes.
 */
export const TRACE_FILTER = ["operation", "kind", "service", "min", "errors", "meshes"] as const;

/** The parameters of each view. All other views have none. */
const KEYS: Partial<Record<Tab, readonly string[]>> = {
  sites: SITE_FILTER,
  topology: NODE_FILTER,
  nodes: [...NODE_FILTER, "sort", "view"],
  messages: MESSAGE_FILTER,
  traces: TRACE_FILTER,
  traffic: ["level"],
  timeline: [...NODE_FILTER, "at", "span", "lanes", "markmesh", "marknode"],
};

/** Several times the longest node name. */
const MAX_CHARS = 200;

/** Some parameters of a URL query. One that it does not contain is empty. */
export function valuesIn<K extends string>(search: string, keys: readonly K[]): Readonly<Record<K, string>> {
  const query = new URLSearchParams(search);
  const pairs = keys.map((key) => [key, (query.get(key) ?? "").slice(0, MAX_CHARS)] as const);
  return Object.fromEntries(pairs) as Record<K, string>;
}

export function isFiltering(values: object): boolean {
  return Object.values(values).some((value) => value.trim() !== "");
}

/** Without the parameters of other views, so that a shared address carries no old filter. */
export function queryOf(tab: Tab, search: string): string {
  const keys = KEYS[tab] ?? [];
  const others = [...new URLSearchParams(search).keys()].filter((key) => !keys.includes(key));
  return withValues(search, Object.fromEntries(others.map((key) => [key, ""])));
}

/** Sets some parameters of a URL query. An empty value removes one. */
export function withValues(search: string, values: object): string {
  const query = new URLSearchParams(search);
  for (const [key, value] of Object.entries(values)) {
    if (value === "") query.delete(key);
    else query.set(key, value);
  }
  const text = query.toString();
  return text === "" ? "" : `?${text}`;
}

/** The time in the page's address (`?at=1797610689000`), in ms by the history's clock. Null means now, also for an invalid text. */
export function parseMoment(text: string): number | null {
  return /^\d{1,15}$/.test(text) ? Number(text) : null;
}

/** In whole milliseconds. */
export function momentText(momentMs: number | null): string {
  return momentMs === null ? "" : String(Math.ceil(momentMs));
}
