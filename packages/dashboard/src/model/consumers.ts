/**
 * Finds the nodes that use the most CPU or memory, and the live nodes that have no gossip neighbours. A node that is
 * both busy and without neighbours is suspicious, because it may be doing work that no other node receives.
 */
import type { NodeView } from "@meshwork/console/api-types";
import { groupsOf } from "../format/groups.js";

export interface Consumers {
  /** The nodes that use the most CPU and the most memory. Each is identified by the field `key` of its `NodeView`. */
  readonly topCpu: string | null;
  readonly topRam: string | null;
  /** Live nodes that report an empty active view although their mesh has other members. */
  readonly alone: ReadonlySet<string>;
}

/**
 * A node must use at least this much CPU to be marked as the top consumer. Among idle nodes, the highest value is a
 * matter of chance.
 */
const MIN_CPU_CORES = 0.1;

export function consumersOf(nodes: Iterable<NodeView>): Consumers {
  const live = [...nodes].filter((node) => node.live);
  const members = groupsOf(live, ({ mesh }) => mesh);
  const alone = live.filter((node) => peersOf(node) === 0 && members.get(node.mesh)!.length > 1);
  return {
    topCpu: most(live, steadyCpuCores, MIN_CPU_CORES),
    topRam: most(live, ({ ramUsedBytes }) => ramUsedBytes, 1),
    alone: new Set(alone.map(({ key }) => key)),
  };
}

/**
 * A node is `top` if it uses more CPU or more memory than any other node, `alone` if it has no gossip neighbours, and
 * `lonely` if both apply.
 */
export type ConsumerRank = "lonely" | "alone" | "top";

export function consumerRank({ topCpu, topRam, alone }: Consumers, key: string): ConsumerRank | null {
  const top = key === topCpu || key === topRam;
  if (alone.has(key)) return top ? "lonely" : "alone";
  return top ? "top" : null;
}

/** Returns the number of the node's gossip neighbours in its own mesh, or null if the node has not reported them. */
function peersOf({ activeViews, mesh }: NodeView): number | null {
  return activeViews == null ? null : (activeViews[mesh]?.length ?? 0);
}

function most(nodes: readonly NodeView[], pick: (node: NodeView) => number | null, atLeast: number): string | null {
  let top: { readonly key: string; readonly value: number } | null = null;
  for (const node of nodes) {
    const value = pick(node);
    if (value !== null && value >= atLeast && value > (top?.value ?? 0)) top = { key: node.key, value };
  }
  return top?.key ?? null;
}

/**
 * Returns a node's mean CPU use over a minute. Lists display and sort by this mean. `cpuUsedCores` covers only the last
 * second, so sorting by that value would reorder the rows every second.
 */
export function steadyCpuCores({ cpuMeanCores, cpuUsedCores }: NodeView): number | null {
  return cpuMeanCores ?? cpuUsedCores;
}
