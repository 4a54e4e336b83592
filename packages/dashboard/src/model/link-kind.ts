/**
 * Classifies the connections between gossip neighbours (`LinkView`): by whether one end only observes the mesh, and by
 * which ends report the connection.
 */
import type { LinkView, NodeView, PathView } from "@meshwork/console/api-types";
import { groupsOf } from "../format/groups.js";
import { ageNow } from "../format/texts.js";
import type { Received } from "../state/live-state.js";

/**
 * The kind of a gossip connection. `member` means that both ends are members of the mesh. `observer` means that at
 * least one end only observes the mesh.
 */
export type LinkKind = "member" | "observer";
/**
 * Which ends report a gossip connection. With `both`, each end has the other in its active view. With `one`, only one
 * end does. With `unheard`, one end has not reported its active view at all.
 */
export type LinkReport = "both" | "one" | "unheard";

export function linkKind(link: LinkView, meshOf: (id: string) => string | undefined): LinkKind {
  const home = (id: string) => meshOf(id) ?? link.mesh;
  return home(link.a) === link.mesh && home(link.b) === link.mesh ? "member" : "observer";
}

export function linkReport(link: LinkView): LinkReport {
  if (link.aReports === true && link.bReports === true) return "both";
  return link.aReports === null || link.bReports === null ? "unheard" : "one";
}

/**
 * Returns the time since either of two neighbours last reported their gossip connection. The connection's own `ageMs`
 * goes stale, because the console resends a connection to the page only when it changes. Nodes report connections in
 * their stats, so this function uses the age of the newest stats that list the connection. It falls back to `ageMs` if
 * there are no stats, as in the timeline's view of the past.
 */
export function reportAgeMs(
  { value: { a, b, aReports, bReports, ageMs }, receivedAtMs }: Received<LinkView>,
  rowOf: (id: string) => Received<NodeView> | undefined,
  nowMs: number,
): number {
  const told = (reports: boolean | null, id: string) => {
    const row = reports === true ? rowOf(id) : undefined;
    return (row && ageNow(row.value.statsAgeMs, row.receivedAtMs, nowMs)) ?? Number.POSITIVE_INFINITY;
  };
  const newest = Math.min(told(aReports, a), told(bReports, b));
  return Number.isFinite(newest) ? newest : (ageNow(ageMs, receivedAtMs, nowMs) ?? 0);
}

/** Describes which ends report a gossip connection, from the point of view of the node `id`. */
export function reportText(link: LinkView, id: string): string {
  const [own, other] = id === link.a ? [link.aReports, link.bReports] : [link.bReports, link.aReports];
  if (own === true && other === true) return "reported by both ends";
  if (own === true)
    return other === null ? "reported by this end; no report from the other end yet" : "reported only by this end";
  return own === null ? "reported by the other end; no report from this end yet" : "reported only by the other end";
}

/** Groups gossip connections by node id. Each connection is listed under both of its ends. */
export function linksByEnd(links: Iterable<LinkView>): ReadonlyMap<string, readonly LinkView[]> {
  const ends = [...links].flatMap((link) => [link.a, link.b].map((id) => ({ id, link })));
  return new Map([...groupsOf(ends, ({ id }) => id)].map(([id, own]) => [id, own.map(({ link }) => link)]));
}

/** `direct` or `relayed by <host:port>`. Undefined if the path is not known. */
export function pathText(path: PathView | null | undefined): string | undefined {
  if (path == null) return undefined;
  return path.kind === "direct" ? "direct" : `relayed by ${relayName(path.address)}`;
}

/** A relay's URL without its scheme and the slash at its end. */
export function relayName(url: string | null): string {
  return url === null ? "an unknown relay" : url.replace(/^https?:\/\//, "").replace(/\/$/, "");
}
