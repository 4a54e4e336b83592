/**
 * Builds the overlay graph, whose edges connect gossip neighbours, from the nodes' active views. The nodes are not
 * changed.
 */
import type { Cluster } from "../node/cluster.js";

/** A member is identified by its host index or by its node id. */
export interface OverlayGraph<Member = number> {
  readonly members: readonly Member[];
  /** The active view of each member. It may contain dead hosts. */
  readonly views: ReadonlyMap<Member, readonly Member[]>;
}

export function overlayOf(cluster: Cluster): OverlayGraph {
  const views = new Map(
    cluster.running().map((node) => [node.index, node.neighbors().map((id) => cluster.indexOf(id))] as const),
  );
  return { members: [...views.keys()], views };
}

/** Returns, for each running member, the neighbours that also have that member in their own active views. */
function mutualLinks<Member>({ members, views }: OverlayGraph<Member>): Map<Member, Member[]> {
  const isMutual = (member: Member, peer: Member) => views.get(peer)?.includes(member) === true;
  return new Map(members.map((member) => [member, views.get(member)!.filter((peer) => isMutual(member, peer))]));
}

/** The sizes of the connected components, largest first. */
export function components<Member>(graph: OverlayGraph<Member>): number[] {
  return partsOf(graph)
    .map(({ length }) => length)
    .sort((a, b) => b - a);
}

/**
 * Returns the members of each connected component. Two members are connected only if each lists the other as a
 * neighbour.
 */
export function partsOf<Member>(graph: OverlayGraph<Member>): Member[][] {
  const links = mutualLinks(graph);
  const seen = new Set<Member>();
  const parts: Member[][] = [];
  for (const start of graph.members) {
    if (seen.has(start)) continue;
    seen.add(start);
    const open = [start];
    const part: Member[] = [];
    for (let member = open.pop(); member !== undefined; member = open.pop()) {
      part.push(member);
      for (const peer of links.get(member)!) {
        if (seen.has(peer)) continue;
        seen.add(peer);
        open.push(peer);
      }
    }
    parts.push(part);
  }
  return parts;
}

export function isolated(graph: OverlayGraph): number {
  return [...mutualLinks(graph).values()].filter(({ length }) => length === 0).length;
}

/** Returns each pair `from>to` in which `from` lists `to` as a neighbour, but `to` does not list `from`. */
export function oneSidedLinks({ members, views }: OverlayGraph): string[] {
  const found: string[] = [];
  for (const member of members) {
    for (const peer of views.get(member)!)
      if (views.get(peer)?.includes(member) !== true) found.push(`${member}>${peer}`);
  }
  return found;
}

export function meanView({ members, views }: OverlayGraph): number {
  return members.reduce((total, member) => total + views.get(member)!.length, 0) / members.length;
}
