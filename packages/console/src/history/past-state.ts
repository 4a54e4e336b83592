/**
 * Holds the members and their gossip connections at one moment, and applies changes to them. `History` owns each
 * `PastState`, which has one entry for each member and connection that the console listed at that moment.
 */
import type { HistoryState, LinkView, NodeView } from "../schemas/api-types.js";
import { isDeparted } from "../schemas/node-states.js";

export type Member = Pick<NodeView, "key" | "id" | "name" | "mesh" | "type" | "state"> & {
  readonly sinceMs: number;
  /**
   * When the member was last written to the history. Entries that an earlier version of the console saved on disk lack
   * this field.
   */
  readonly recordedMs?: number;
};
export type Link = Pick<LinkView, "key" | "mesh" | "a" | "b" | "aReports" | "bReports">;

export type Change =
  | { readonly kind: "member"; readonly member: Member }
  | { readonly kind: "member-gone"; readonly key: string }
  | { readonly kind: "neighbors"; readonly key: string; readonly ids: readonly string[] }
  | { readonly kind: "link"; readonly link: Link }
  | { readonly kind: "link-gone"; readonly key: string }
  | { readonly kind: "watched"; readonly on: boolean };

export class PastState {
  readonly members = new Map<string, Member>();
  /**
   * For each entry of `members`, holds the neighbours that the member's record lists. A record lists only neighbours in
   * the member's own mesh.
   */
  readonly neighbors = new Map<string, readonly string[]>();
  readonly links = new Map<string, Link>();
  watched = false;

  apply(change: Change): void {
    switch (change.kind) {
      case "member":
        this.members.set(change.member.key, change.member);
        return;
      case "member-gone":
        this.members.delete(change.key);
        this.neighbors.delete(change.key);
        return;
      case "neighbors":
        this.neighbors.set(change.key, change.ids);
        return;
      case "link":
        this.links.set(change.link.key, change.link);
        return;
      case "link-gone":
        this.links.delete(change.key);
        return;
      case "watched":
        this.watched = change.on;
        return;
    }
  }

  copy(): PastState {
    const copy = new PastState();
    for (const member of this.members.values()) copy.apply({ kind: "member", member });
    for (const [key, ids] of this.neighbors) copy.apply({ kind: "neighbors", key, ids });
    for (const link of this.links.values()) copy.apply({ kind: "link", link });
    copy.apply({ kind: "watched", on: this.watched });
    return copy;
  }

  /** Returns the members and their gossip connections in the API's format, with ages relative to `atMs`. */
  view(atMs: number): Pick<HistoryState, "members" | "links" | "linksFrom"> {
    return {
      members: [...this.members.values()].map(({ sinceMs, recordedMs: _, ...member }) => ({
        ...member,
        stateAgeMs: Math.max(0, atMs - sinceMs),
      })),
      ...(this.watched
        ? { linksFrom: "reports", links: [...this.links.values()] }
        : { linksFrom: "records", links: this.#namedLinks() }),
    };
  }

  /**
   * Returns the gossip connections of the current members, according to the neighbours in their records. Each entry
   * says for both of its nodes whether the node lists the other as a neighbour. For an observer, that value is unknown
   * (null), because a node's record lists only the neighbours in its own mesh.
   */
  #namedLinks(): Link[] {
    const links = new Map<string, Link>();
    const says = (id: string, mesh: string, peer: string) =>
      this.members.get(id)?.mesh === mesh ? (this.neighbors.get(id)?.includes(peer) ?? null) : null;
    for (const [id, peers] of this.neighbors) {
      const member = this.members.get(id);
      if (member === undefined || isDeparted(member.state)) continue;
      const { mesh } = member;
      for (const peer of peers) {
        if (isDeparted(this.members.get(peer)?.state ?? "alive")) continue;
        const [a, b] = id < peer ? [id, peer] : [peer, id];
        const key = `${mesh}|${a}|${b}`;
        if (!links.has(key))
          links.set(key, { key, mesh, a, b, aReports: says(a, mesh, b), bReports: says(b, mesh, a) });
      }
    }
    return [...links.values()];
  }
}
