/**
 * The console streams its state to the page as snapshots and deltas. This module applies them, and holds the result as
 * one immutable value.
 *
 * Each row, such as a node or an alert, records when the page received it, by the page's monotonic clock. A row's
 * current age is the age that the console reported, plus the time since the row arrived.
 *
 * The page keeps only the newest `KEPT` messages, events and timeline markers. The numbers of nodes, connections and
 * alerts are limited by the console.
 */
import type {
  AlertView,
  ClusterSummary,
  Delta,
  EventView,
  HistoryMark,
  LinkView,
  MessageView,
  NodeView,
  ServiceGraph,
  Snapshot,
} from "@meshwork/console/api-types";
import type { StreamRules } from "./stream-store.js";

export interface Received<T> {
  readonly value: T;
  /** When the page received the value, by its monotonic clock. */
  readonly receivedAtMs: number;
}

export interface LiveData {
  readonly seq: number;
  /**
   * When the page last received a full snapshot of the console's data. After a new snapshot, data that the page loaded
   * earlier with separate API requests may be out of date.
   */
  readonly snapshotAtMs: number;
  readonly cluster: Received<ClusterSummary>;
  readonly nodes: ReadonlyMap<string, Received<NodeView>>;
  readonly links: ReadonlyMap<string, Received<LinkView>>;
  /** The latest messages, newest first. */
  readonly messages: readonly Received<MessageView>[];
  /** The latest events, newest first. */
  readonly events: readonly Received<EventView>[];
  readonly services: Received<ServiceGraph>;
  readonly alerts: ReadonlyMap<string, Received<AlertView>>;
  /**
   * The timeline markers that have arrived since the console last sent a full snapshot, newest first. `GET
   * /api/history` returns earlier markers.
   */
  readonly marks: readonly Received<HistoryMark>[];
}

export const KEPT = 200;
/** Above this number of nodes, events arrive constantly, so a new event no longer triggers an immediate rendering. */
const MANY_NODES = 200;

/**
 * Describes how to read the stream on which the console sends its state to the page. With up to `MANY_NODES` nodes, the
 * page renders at once when a new event arrives.
 */
export const LIVE_STREAM: StreamRules<LiveData, Snapshot, Delta> = {
  url: "/api/stream",
  fromSnapshot,
  withDelta,
  isUrgent: (data, before) => data.nodes.size <= MANY_NODES && data.events !== before?.events,
};

export function fromSnapshot(snapshot: Snapshot, receivedAtMs: number): LiveData {
  const mark = <T>(value: T): Received<T> => ({ value, receivedAtMs });
  return {
    seq: snapshot.seq,
    snapshotAtMs: receivedAtMs,
    cluster: mark(snapshot.cluster),
    nodes: new Map(snapshot.nodes.map((node) => [node.key, mark(node)])),
    links: new Map(snapshot.links.map((link) => [link.key, mark(link)])),
    messages: snapshot.messages.slice(0, KEPT).map(mark),
    events: snapshot.events.slice(0, KEPT).map(mark),
    services: mark(snapshot.services),
    alerts: new Map(snapshot.alerts.map((alert) => [String(alert.id), mark(alert)])),
    marks: [],
  };
}

/**
 * Applies a delta from the console to `data`. If the delta begins after the sequence number of `data`, an earlier delta
 * was lost. The function then returns undefined, and the page must get a new snapshot. A delta may repeat changes that
 * the page already has, because browser tabs forward deltas to each other.
 */
export function withDelta(data: LiveData, delta: Delta, receivedAtMs: number): LiveData | undefined {
  if (delta.from > data.seq) return undefined;
  if (delta.seq <= data.seq) return data;
  const mark = <T>(value: T): Received<T> => ({ value, receivedAtMs });
  return {
    seq: delta.seq,
    snapshotAtMs: data.snapshotAtMs,
    cluster: delta.cluster === undefined ? data.cluster : mark(delta.cluster),
    nodes: changed(data.nodes, delta.nodes, delta.removedNodes, (node) => node.key, receivedAtMs),
    links: changed(data.links, delta.links, delta.removedLinks, (link) => link.key, receivedAtMs),
    messages: newest(data.messages, delta.messages, (message) => message.key, receivedAtMs),
    events: newest(data.events, delta.events, (event) => String(event.id), receivedAtMs),
    services: delta.services === undefined ? data.services : mark(delta.services),
    alerts: changed(data.alerts, delta.alerts, delta.removedAlerts?.map(String), ({ id }) => String(id), receivedAtMs),
    marks: newest(data.marks, delta.marks?.toReversed(), ({ id }) => String(id), receivedAtMs),
  };
}

function changed<T>(
  held: ReadonlyMap<string, Received<T>>,
  rows: readonly T[] | undefined,
  removed: readonly string[] | undefined,
  keyOf: (row: T) => string,
  receivedAtMs: number,
): ReadonlyMap<string, Received<T>> {
  if (rows === undefined && removed === undefined) return held;
  const next = new Map(held);
  // Remove first, then add: a row that left and came back within one delta is in both lists.
  for (const key of removed ?? []) next.delete(key);
  for (const row of rows ?? []) next.set(keyOf(row), { value: row, receivedAtMs });
  return next;
}

/**
 * Merges `rows` into `held`. New rows go to the front. A row whose key is already in `held` replaces the old row in
 * place. For example, the console sends a message's row again when it receives another span of that message's trace.
 */
function newest<T>(
  held: readonly Received<T>[],
  rows: readonly T[] | undefined,
  keyOf: (row: T) => string,
  receivedAtMs: number,
): readonly Received<T>[] {
  if (rows === undefined) return held;
  const fresh = new Map(rows.map((row) => [keyOf(row), row]));
  const kept = held.map((row) => {
    const key = keyOf(row.value);
    const replacement = fresh.get(key);
    if (replacement === undefined) return row;
    fresh.delete(key);
    return { value: replacement, receivedAtMs };
  });
  return [...[...fresh.values()].map((value) => ({ value, receivedAtMs })), ...kept].slice(0, KEPT);
}

/** The props that every view of the page receives. */
export interface TabProps {
  readonly data: LiveData;
  readonly item: string | null;
}
