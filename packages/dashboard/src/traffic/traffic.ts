/**
 * Builds the data of the traffic map: a box for each service or node, and one line for all calls from one box to
 * another. The code has no side effects.
 */
import type { NodeView, ServiceEdge, ServiceGraph } from "@meshwork/console/api-types";
import { groupsOf } from "../format/groups.js";
import { compareText } from "../format/texts.js";

export type Level = "services" | "nodes";

export interface TrafficEnd {
  /** A service as `<mesh>.<type>`, or a node's name. */
  readonly key: string;
  readonly mesh: string;
  readonly type: string;
}

export interface TrafficLine {
  /** Identifies this line of the traffic map. The key consists of `from` and `to`, joined by `>`. */
  readonly key: string;
  readonly from: string;
  readonly to: string;
  readonly isAcross: boolean;
  /** The calls and the failed calls in the last minute. Both are null until the console has counted for long enough. */
  readonly perMinute: number | null;
  readonly failedPerMinute: number | null;
  /**
   * The 95th percentile of the call duration, for the slowest operation on this line of the map. Null if all operations
   * on the line are byte streams.
   */
  readonly p95Ms: number | null;
  /**
   * For a line between two services, this is the name of the slowest operation. It is null for a line between two
   * individual nodes, because their calls are not counted per operation.
   */
  readonly slowest: string | null;
}

export interface Traffic {
  readonly ends: readonly TrafficEnd[];
  readonly lines: readonly TrafficLine[];
}

export function serviceTraffic({ edges, services }: ServiceGraph): Traffic {
  const bundles = groupsOf(edges, ({ from, to }) => `${keyOf(from)}>${keyOf(to)}`);
  const ends = [...services, ...edges.flatMap(({ from, to }) => [from, to])].map(
    (end): TrafficEnd => ({ key: keyOf(end), mesh: end.mesh, type: end.service }),
  );
  return { ends: distinct(ends), lines: [...bundles].map(([key, bundle]) => lineOf(key, bundle)).sort(byKey) };
}

/**
 * Returns the lines of the traffic map that had no calls in the last minute, such as the lines of a finished chaos run.
 * The line whose key is `chosen` is never included.
 */
export function quietLines({ lines }: Traffic, chosen: string | null): ReadonlySet<TrafficLine> {
  return new Set(lines.filter(({ key, perMinute }) => perMinute === 0 && key !== chosen));
}

/**
 * Returns the traffic map without the lines in `left`. A line stands for the calls from one service (a node type in a
 * mesh) to another. A service is dropped too if it has neither a remaining line nor a live node.
 */
export function withoutLines(traffic: Traffic, left: ReadonlySet<TrafficLine>, nodes: Iterable<NodeView>): Traffic {
  const lines = traffic.lines.filter((line) => !left.has(line));
  const live = [...nodes].flatMap(({ live, mesh, type }) => (live ? [`${mesh}.${type}`] : []));
  const needed = new Set([...live, ...lines.flatMap(({ from, to }) => [from, to])]);
  return { ends: traffic.ends.filter(({ key }) => needed.has(key)), lines };
}

function lineOf(key: string, edges: readonly ServiceEdge[]): TrafficLine {
  const [{ from, to }] = edges as readonly [ServiceEdge];
  const timed = edges.filter(({ isStream }) => !isStream);
  // Prefer operations that are still being called, because the duration of an idle operation is outdated.
  const called = timed.filter(({ callsPerMinute }) => callsPerMinute !== 0);
  const slowest = (called.length > 0 ? called : timed).toSorted((a, b) => b.p95Ms - a.p95Ms)[0];
  return {
    key,
    from: keyOf(from),
    to: keyOf(to),
    isAcross: from.mesh !== to.mesh,
    perMinute: sumOf(edges.map(({ callsPerMinute }) => callsPerMinute)),
    failedPerMinute: sumOf(edges.map(({ failedPerMinute }) => failedPerMinute)),
    p95Ms: slowest?.p95Ms ?? null,
    slowest: slowest?.operation ?? null,
  };
}

/**
 * Builds the traffic map of individual nodes. It has all live nodes, even those without calls, and a line for each pair
 * of nodes with a call in the last minute.
 */
export function nodeTraffic({ nodeEdges }: ServiceGraph, nodes: Iterable<NodeView>): Traffic {
  const lines = nodeEdges
    .filter(({ callsPerMinute }) => callsPerMinute !== 0)
    .map(({ key, from, to, callsPerMinute, failedPerMinute, p95Ms }): TrafficLine => {
      const isAcross = endOf(from).mesh !== endOf(to).mesh;
      return { key, from, to, isAcross, failedPerMinute, p95Ms, perMinute: callsPerMinute, slowest: null };
    });
  const live = [...nodes].flatMap(({ live, name, type }) =>
    live && name !== null && type !== "console" ? [name] : [],
  );
  return {
    ends: distinct([...live, ...lines.flatMap(({ from, to }) => [from, to])].map(endOf)),
    lines: lines.sort(byKey),
  };
}

/** Returns the fraction of failed calls on a line of the traffic map, or 0 if the line has no calls. */
export function failedShare({ perMinute, failedPerMinute }: TrafficLine): number {
  return perMinute ? (failedPerMinute ?? 0) / perMinute : 0;
}

function endOf(name: string): TrafficEnd {
  const [mesh = "", type = ""] = name.split(".", 2);
  return { key: name, mesh, type };
}

function keyOf({ mesh, service }: ServiceEdge["from"]): string {
  return `${mesh}.${service}`;
}

/** Returns the sum, or null if any value is unknown, because a partial sum would mislead. */
function sumOf(values: readonly (number | null)[]): number | null {
  return values.reduce((sum, value) => (sum === null || value === null ? null : sum + value), 0);
}

function distinct(ends: readonly TrafficEnd[]): TrafficEnd[] {
  return [...new Map(ends.map((end) => [end.key, end])).values()].sort(byKey);
}

function byKey(a: { readonly key: string }, b: { readonly key: string }): number {
  return compareText(a.key, b.key);
}
