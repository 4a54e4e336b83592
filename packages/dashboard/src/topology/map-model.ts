/**
 * Builds the map's nodes, gossip connections and message flows. card-layout.ts and field-layout.ts add the positions. A
 * connection may refer to a node id that is not in the directory. The map then adds a node marked as unknown, so that
 * every reported connection is drawn.
 */
import type { LinkView, NodeView } from "@meshwork/console/api-types";
import { displayName, idPrefix, shortName } from "../format/texts.js";
import type { Flow } from "../model/flows.js";
import { type LinkKind, type LinkReport, linkKind, linkReport, reportAgeMs } from "../model/link-kind.js";
import { type Ring, ringOf } from "../model/member-state.js";
import type { Received } from "../state/live-state.js";

export interface MapNode {
  /**
   * The node's id, by which connections refer to the node. While the id is unknown, this field holds the supervisor's
   * key for the node's process.
   */
  readonly id: string;
  readonly name: string;
  readonly label: string;
  readonly type: string;
  readonly mesh: string;
  readonly node: NodeView | null;
  /**
   * When the page received the newest update about the node, by the page's clock. It is 0 for a node that is not in the
   * console's directory.
   */
  readonly receivedAtMs: number;
  readonly ring: Ring;
  /** The number of the node's gossip connections to members of its mesh, as reported by either end. */
  readonly degree: number;
  readonly role: Role;
}

export interface MapLink {
  readonly link: LinkView;
  readonly kind: LinkKind;
  readonly report: LinkReport;
  /**
   * If only one of the two nodes reports this connection to the console, this says which one. Null if both nodes report
   * it.
   */
  readonly oneEnd: "a" | "b" | null;
  /** True if the connection runs through a relay, because its ends have no direct path to each other. */
  readonly relayed: boolean;
  /**
   * True if neither of the two nodes has recently reported this connection to the console. The connection may then no
   * longer exist.
   */
  readonly old: boolean;
}

export interface MeshMap {
  /** The names of the meshes, in alphabetical order. */
  readonly meshes: readonly string[];
  readonly nodes: readonly MapNode[];
  readonly links: readonly MapLink[];
  readonly flows: readonly Flow[];
}

export function meshMap(
  rows: Iterable<Received<NodeView>>,
  reported: readonly Received<LinkView>[],
  flows: readonly Flow[],
  { nowMs, oldAfterMs }: { readonly nowMs: number; readonly oldAfterMs: number },
): MeshMap {
  const known = new Map<string, Received<NodeView>>();
  for (const row of rows) known.set(row.value.id ?? row.value.key, row);
  const unknown = new Map<string, string>();
  for (const { value: link } of reported) {
    const { a, b, mesh } = link;
    for (const id of [a, b]) if (!known.has(id)) unknown.set(id, mesh);
  }

  const meshOf = (id: string) => known.get(id)?.value.mesh ?? unknown.get(id);
  const rowOf = (id: string) => known.get(id);
  const links = reported.map((row): MapLink => {
    const link = row.value;
    const oneEnd = link.aReports === link.bReports ? null : link.aReports === true ? "a" : "b";
    const old = reportAgeMs(row, rowOf, nowMs) > oldAfterMs;
    const relayed = link.path?.kind === "relay";
    return { link, kind: linkKind(link, meshOf), report: linkReport(link), oneEnd, relayed, old };
  });
  // Draw the connections to observers first, so that they lie underneath. They are long and would otherwise hide the
  // connections within meshes.
  links.sort((x, y) => Number(x.kind === "member") - Number(y.kind === "member"));

  const degrees = new Map<string, number>();
  for (const { link, kind } of links)
    if (kind === "member") for (const id of [link.a, link.b]) degrees.set(id, (degrees.get(id) ?? 0) + 1);
  const usual = usualDegree(degrees.values());
  const nodes = [...known].map(([id, { value: node, receivedAtMs }]): MapNode => {
    const name = displayName(node);
    const label = node.name === null ? `${node.type} ?` : shortName(name);
    const degree = degrees.get(id) ?? 0;
    const role = node.live ? roleOf(degree, usual) : "usual";
    return { id, name, label, type: node.type, mesh: node.mesh, node, receivedAtMs, ring: ringOf(node), degree, role };
  });
  for (const [id, mesh] of unknown)
    nodes.push({
      id,
      mesh,
      name: `not in the directory (${idPrefix(id)})`,
      label: `? ${idPrefix(id)}`,
      type: "unknown",
      node: null,
      receivedAtMs: 0,
      ring: "unknown",
      degree: degrees.get(id) ?? 0,
      role: "usual",
    });
  const meshes = [...new Set(nodes.map(({ mesh }) => mesh))].sort();
  return { meshes, nodes, links, flows };
}

/** Returns the ids of the node and of all nodes that are connected to it. */
export function nearOf({ links }: MeshMap, id: string): ReadonlySet<string> {
  const near = new Set([id]);
  for (const { link } of links) {
    if (link.a === id) near.add(link.b);
    if (link.b === id) near.add(link.a);
  }
  return near;
}

/**
 * A node's role in the gossip graph. A `hub` has many more connections than most nodes, and a `leaf` has only one.
 * These are graph terms, unrelated to MQTT hubs and leaf nodes.
 */
export type Role = "hub" | "leaf" | "alone" | "usual";

/**
 * Returns the median number of connections per node, ignoring nodes without any. Returns 0 if no node has a connection.
 */
export function usualDegree(degrees: Iterable<number>): number {
  const sorted = [...degrees].filter((degree) => degree > 0).sort((a, b) => a - b);
  return sorted[Math.floor(sorted.length / 2)] ?? 0;
}

/**
 * Classifies a node on the map by its number of connections (`degree`). `usual` is the median degree of all nodes.
 * Here, `hub` means far more connections than usual, and `leaf` means only one. If the median is below three, the mesh
 * is too sparse for either to stand out, so neither is returned.
 */
export function roleOf(degree: number, usual: number): Role {
  if (usual < 3) return degree === 0 && usual > 0 ? "alone" : "usual";
  if (degree === 0) return "alone";
  if (degree === 1) return "leaf";
  return degree >= usual + 3 && degree >= 1.6 * usual ? "hub" : "usual";
}
