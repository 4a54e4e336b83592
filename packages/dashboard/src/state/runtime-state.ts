/**
 * Holds the runtime metrics of all nodes, with their trends since the Runtime tab was opened. The data is discarded
 * when the user leaves that tab. There is one row per node, with at most `MAX_SIZES` trends.
 */
import type { Delta, RuntimeSnapshot, RuntimeView } from "@meshwork/console/api-types";
import type { StreamRules } from "./stream-store.js";
import { Trend } from "./trend.js";

const MAX_SIZES = 128;
export const MEMORY = "memory";
export const HANDLES = "handles";

export interface RuntimeRow {
  readonly view: RuntimeView;
  readonly receivedAtMs: number;
  /**
   * Holds the trends of the node's memory, its handles, and the size of each of its internal collections. Trends start
   * anew when the node restarts.
   */
  readonly trends: ReadonlyMap<string, Trend>;
}

export interface RuntimeData {
  readonly seq: number;
  readonly sinceMs: number;
  readonly rows: ReadonlyMap<string, RuntimeRow>;
}

export const RUNTIME_STREAM: StreamRules<RuntimeData, RuntimeSnapshot, Delta> = {
  url: "/api/stream?only=runtime",
  fromSnapshot: runtimeFrom,
  withDelta: runtimeWith,
  isUrgent: () => false,
};

/**
 * Builds the runtime data from a snapshot. After a reconnect, the trends in `before` are continued instead of reset.
 */
export function runtimeFrom(snapshot: RuntimeSnapshot, nowMs: number, before: RuntimeData | null): RuntimeData {
  const rows = new Map(snapshot.runtime.map((view) => [view.key, rowOf(view, before?.rows.get(view.key), nowMs)]));
  return { seq: snapshot.seq, sinceMs: before?.sinceMs ?? nowMs, rows };
}

/**
 * Applies an update from the console's live stream to the runtime data. Returns undefined if an earlier update was
 * lost.
 */
export function runtimeWith(data: RuntimeData, delta: Delta, nowMs: number): RuntimeData | undefined {
  if (delta.from > data.seq) return undefined;
  if (delta.seq <= data.seq) return data;
  const rows = new Map(data.rows);
  for (const key of delta.removedNodes ?? []) rows.delete(key);
  for (const view of delta.runtime ?? []) rows.set(view.key, rowOf(view, rows.get(view.key), nowMs));
  return { ...data, seq: delta.seq, rows };
}

function rowOf(view: RuntimeView, before: RuntimeRow | undefined, nowMs: number): RuntimeRow {
  // The console may send a node's row again with the same old metrics. So add the metrics to the trends with the time
  // at which they were measured, not the time at which they arrived.
  const aged = view.statsAgeMs === null ? null : nowMs - view.statsAgeMs;
  if (aged === null) return { view, receivedAtMs: nowMs, trends: new Map() };
  const restarted = (before?.view.uptimeMs ?? 0) > (view.uptimeMs ?? 0);
  const trends = new Map(restarted ? [] : before?.trends);
  const follow = (name: string, value: number | null) => {
    if (value === null) return;
    const trend = trends.get(name);
    if (trend !== undefined) trend.add(aged, value);
    else if (trends.size < MAX_SIZES) trends.set(name, new Trend(aged, value));
  };
  follow(MEMORY, view.rssBytes);
  follow(HANDLES, view.handles);
  for (const [name, size] of Object.entries(view.sizes ?? {})) follow(name, size);
  return { view, receivedAtMs: nowMs, trends };
}
