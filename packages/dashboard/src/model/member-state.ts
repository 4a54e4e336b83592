/**
 * Decides how the page presents a member's state. The displayed state and all counts come from the console's own
 * directory. If other nodes report a different state, their reports are shown beside it.
 */
import type { ClusterSummary, NodeState, NodeView, ObserverView } from "@meshwork/console/api-types";
import { groupsOf } from "../format/groups.js";
import { ageNow, byType, compareText } from "../format/texts.js";
import type { LiveData, Received } from "../state/live-state.js";

/**
 * Departed members are shown for this long. A member with an unresolved death alert is shown until it returns. The
 * Nodes tab can show members that departed earlier.
 */
export const DEPARTED_SHOWN_MS = 900_000;
/**
 * The map of nodes shows at most this many recently departed members per mesh, plus any member with an unresolved alert
 * about its death. When many nodes come and go, departed members would otherwise crowd out the live members.
 */
export const MAX_DEPARTED_DRAWN = 12;

/**
 * The web page draws a ring for each node, which shows one of these states. `doubted` means that the console considers
 * the node alive, but another node considers it suspected or dead.
 */
export type Ring = NodeState | "doubted" | "unknown";

export function ringOf(node: NodeView | null): Ring {
  if (node === null) return "unknown";
  // An offline site is normal, so it is drawn like a node that has left on purpose.
  if (node.siteState === "offline") return "left";
  return node.state === "alive" && node.observers.some(({ state }) => isDoubt(state)) ? "doubted" : node.state;
}

function isDoubt(state: string): boolean {
  return state === "suspected" || state === "dead";
}

export function isGone({ state }: NodeView): boolean {
  return state === "left" || state === "dead" || state === "expired" || state === "exited";
}

/**
 * Returns a predicate that is true if a member is gone and its death alert (M012) is unresolved. The number of these
 * members is limited, because the console limits the number of alerts.
 */
function missedIn({ alerts }: LiveData): (node: NodeView) => boolean {
  const deaths = [...alerts.values()].filter(({ value }) => value.code === "M012" && value.state !== "resolved");
  const names = new Set(deaths.map(({ value }) => value.node));
  return (node) => isGone(node) && names.has(node.name ?? node.key);
}

/**
 * Returns a filter for the members that views show by default. A stopped node that the launcher can restart is shown
 * until it is deleted.
 */
export function shownByDefault(
  data: LiveData,
  nowMs: number,
): ({ value, receivedAtMs }: Received<NodeView>) => boolean {
  const isMissed = missedIn(data);
  return ({ value, receivedAtMs }) =>
    !isGone(value) ||
    value.process?.state === "stopped" ||
    value.process?.state === "exited" ||
    (ageNow(value.stateAgeMs, receivedAtMs, nowMs) ?? 0) <= DEPARTED_SHOWN_MS ||
    isMissed(value);
}

/**
 * Returns the rows for the map: all current members, all members with an unresolved death alert, and each mesh's most
 * recently departed members.
 */
export function drawnRows(data: LiveData, nowMs: number): Received<NodeView>[] {
  const isMissed = missedIn(data);
  const shown = [...data.nodes.values()].filter(shownByDefault(data, nowMs));
  const age = ({ value, receivedAtMs }: Received<NodeView>) => ageNow(value.stateAgeMs, receivedAtMs, nowMs) ?? 0;
  const gone = shown.filter(({ value }) => isGone(value) && !isMissed(value)).sort((a, b) => age(a) - age(b));
  const inMeshes = [...groupsOf(gone, ({ value }) => value.mesh).values()];
  const left = new Set(inMeshes.flatMap((rows) => rows.slice(MAX_DEPARTED_DRAWN).map(({ value }) => value.key)));
  return shown.filter(({ value }) => !left.has(value.key));
}

/** A state of a member, with the nodes that report this state. The console may be one of these nodes. */
export interface Opinion {
  readonly state: string;
  readonly by: readonly { readonly name: string; readonly stateAgeMs: number; readonly toldAgeMs: number | null }[];
}

/**
 * Groups the nodes by the state that they report for a member. Returns an empty list if all nodes agree. The states
 * `suspected` and `dead` come first, because they need attention.
 */
export function opinionsOf(node: NodeView, consoleName: string): readonly Opinion[] {
  if (node.observers.length === 0) return [];
  const byState = new Map<string, Opinion["by"][number][]>();
  const say = (state: string, voice: Opinion["by"][number]) =>
    byState.set(state, [...(byState.get(state) ?? []), voice]);
  say(node.state, { name: consoleName, stateAgeMs: node.stateAgeMs, toldAgeMs: null });
  for (const { observer, state, stateAgeMs, toldAgeMs } of node.observers)
    say(state, { name: observer, stateAgeMs, toldAgeMs });
  return [...byState]
    .map(([state, by]) => ({ state, by }))
    .sort((a, b) => Number(isDoubt(b.state)) - Number(isDoubt(a.state)));
}

/**
 * Returns the names of the nodes that suspected the member or declared it dead. The web page shows these names after
 * the member's state. The state `suspected` is always the console's own opinion, so the console is then the only
 * accuser. If other nodes disagree with that suspicion, the result is empty, because the web page then lists each
 * node's opinion separately.
 */
export function ownAccusers({ state, accusedBy, observers }: NodeView): readonly string[] {
  return state === "suspected" && observers.length > 0 ? [] : accusedBy;
}

export function opinionText(state: string): string {
  return state === "suspected" ? "suspected by" : `${state} according to`;
}

/** Returns the opinions of those nodes, other than the console, that suspect the member or consider it dead. */
export function doubtsOf({ observers }: NodeView): readonly ObserverView[] {
  return observers.filter(({ state }) => isDoubt(state));
}

/** The default order of nodes in every list: mesh, type, name. It does not depend on metrics, so rows do not jump. */
export function inOrder(rows: Iterable<Received<NodeView>>): Received<NodeView>[] {
  return [...rows].sort(
    ({ value: a }, { value: b }) =>
      compareText(a.mesh, b.mesh) || byType(a.type, b.type) || compareText(a.name ?? a.key, b.name ?? b.key),
  );
}

/**
 * Whether the console lists the members of a mesh. The console can start nodes in any mesh, but watches only the meshes
 * that it was started with.
 */
export function watches({ mesh, observes }: ClusterSummary["console"], wanted: string): boolean {
  return mesh === wanted || observes.includes(wanted);
}
