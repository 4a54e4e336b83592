/**
 * Pure functions that analyse the sizes of the nodes' internal collections, such as maps and queues. They find the
 * collections that grow, and sum each collection's size over all nodes.
 */

import { groupsOf } from "../format/groups.js";
import { bytesText, countText } from "../format/texts.js";
import { HANDLES, MEMORY, type RuntimeRow } from "../state/runtime-state.js";
import type { Trend, TrendKind } from "../state/trend.js";

/**
 * The metrics that are never flagged as leaks. Most are sizes of stores that grow by design until they reach their
 * limit. The last four are counters, which can only grow.
 */
const FILLING: ReadonlySet<string> = new Set([
  ...["traces", "spans", "messages", "events", "nodeEvents", "historyEntries", "serviceEdges"].map(
    (name) => `console.${name}`,
  ),
  "recentMessages",
  "receivedIds",
  "cachedMessages",
  "cachedBytes",
  "verifierKeys",
  "telemetryBatchesOverMesh",
  "telemetryBatchesGivenUp",
  "telemetryPassedOn",
  "telemetryRefused",
]);

export interface Growth {
  readonly row: RuntimeRow;
  readonly collection: string;
  readonly trend: Trend;
  readonly trendKind: TrendKind;
}

export function trendKindOf(collection: string, trend: Trend): TrendKind {
  const trendKind = trend.trendKind();
  return trendKind === "leak" && FILLING.has(collection) ? "grows" : trendKind;
}

/**
 * Lists the nodes' internal collections, such as maps and queues, that are growing. Suspected leaks come first. Apart
 * from that, the list is sorted by relative growth. A process's memory use and its number of handles are treated like
 * collections, but are listed only if they are suspected leaks.
 */
export function growing(rows: Iterable<RuntimeRow>): Growth[] {
  const found: Growth[] = [];
  for (const row of rows)
    for (const [collection, trend] of row.view.live ? row.trends : []) {
      const trendKind = trendKindOf(collection, trend);
      if (trendKind === "leak" || (trendKind === "grows" && collection !== MEMORY && collection !== HANDLES))
        found.push({ row, collection, trend, trendKind });
    }
  const share = ({ trend }: Growth) => trend.change / Math.max(1, trend.first.value);
  const leak = ({ trendKind }: Growth) => Number(trendKind === "leak");
  return found.sort((a, b) => leak(b) - leak(a) || share(b) - share(a) || b.trend.change - a.trend.change);
}

/**
 * Nodes report the sizes of their internal collections, such as maps and queues. This function adds up each
 * collection's size over all live nodes. The result is sorted by collection name.
 */
export function collections(rows: readonly RuntimeRow[]) {
  const sizes = rows.flatMap((row) =>
    row.view.live ? [...row.trends].map(([collection, trend]) => ({ row, collection, trend })) : [],
  );
  return [...groupsOf(sizes, ({ collection }) => collection)]
    .filter(([collection]) => collection !== MEMORY && collection !== HANDLES)
    .sort(([a], [b]) => a.localeCompare(b))
    .map(([collection, own]) => {
      const sum = (of: "value" | "change") => own.reduce((total, { trend }) => total + trend[of], 0);
      const largest = own.reduce((one, other) => (other.trend.value > one.trend.value ? other : one));
      const most = largest.trend.value;
      return { collection, nodes: own.length, total: sum("value"), change: sum("change"), most, mostAt: largest.row };
    });
}

/**
 * The total number of items in a node's internal collections, such as maps and queues. Null if the node has not
 * reported their sizes.
 */
export function itemsOf({ view }: RuntimeRow): number | null {
  if (view.sizes === null) return null;
  return Object.entries(view.sizes).reduce((sum, [name, size]) => (isBytes(name) ? sum : sum + size), 0);
}

function isBytes(collection: string): boolean {
  return collection === MEMORY || /bytes$/i.test(collection);
}

/**
 * Formats a collection's size, or a change of that size. Depending on the collection, the value is shown as bytes or as
 * a number of items.
 */
export function sizeText(collection: string, value: number): string {
  return isBytes(collection) ? bytesText(value) : countText(value);
}

export function changeText(collection: string, change: number): string {
  if (change === 0) return "±0";
  return `${change > 0 ? "+" : "−"}${sizeText(collection, Math.abs(change))}`;
}
