/**
 * Parses and builds the URL fragment that selects the current view, such as `#/nodes`, `#/traces/<id>` or
 * `#/directory/<name>`.
 */

/** The operator's pages, in the order of the tab bar. */
export const MAIN_TABS = ["overview", "sites", "topics", "charts", "work", "tables", "devices", "alerts"] as const;
/** These views show the internals of the mesh. They share the tab "Internals". */
export const INTERNAL_TABS = [
  "topology",
  "nodes",
  "traffic",
  "messages",
  "traces",
  "timeline",
  "directory",
  "boot",
  "runtime",
  "profile",
  "chaos",
  "tests",
] as const;
export const TABS = [...MAIN_TABS, ...INTERNAL_TABS] as const;
/** Two views have no tab: `wall` is a full-screen status display, and the person's name in the header opens `people`. */
export type Tab = (typeof TABS)[number] | "wall" | "people";

export const isInternal = (tab: Tab): boolean => INTERNAL_TABS.some((each) => each === tab);

export interface Route {
  readonly tab: Tab;
  /**
   * Identifies the item that is selected in the view. The item is a site or a node (by its name or `key`), a topic (as
   * `<mesh>/<topic>`), a trace (by its id), a line of the traffic map, or a message (by its `key`).
   */
  readonly item: string | null;
}

/** Parses the URL's fragment. If the fragment names no known view, the view given as `home` is used. */
export function parseRoute(hash: string, home: Tab = "topology"): Route {
  const [tab, ...rest] = hash.replace(/^#\/?/, "").split("/");
  if (!isTab(tab)) return { tab: home, item: null };
  const item = rest.join("/");
  try {
    return { tab, item: item === "" ? null : decodeURIComponent(item) };
  } catch {
    return { tab, item: null };
  }
}

export function routeHash(tab: Tab, item: string | null = null): string {
  return item === null ? `#/${tab}` : `#/${tab}/${encodeURIComponent(item)}`;
}

function isTab(text: string | undefined): text is Tab {
  return text === "wall" || text === "people" || TABS.some((tab) => tab === text);
}
