/**
 * Computes totals over all nodes, such as CPU and memory use, for the summary on the console's web page. Each total
 * states how many nodes it covers.
 */
import type { NodeView } from "@meshwork/console/api-types";
import { isGone } from "./member-state.js";

export interface Sum {
  readonly value: number | null;
  /**
   * The number of live nodes that the sum covers. If several nodes share a process, that process's value covers all of
   * them.
   */
  readonly known: number;
}

export interface Totals {
  readonly live: number;
  /** The number of all nodes, live or not. */
  readonly all: number;
  /** Live nodes that the console suspects. */
  readonly suspected: number;
  /** The number of nodes that left, died, expired or exited. Offline sites have a figure of their own. */
  readonly departed: number;
  readonly meshes: readonly string[];
  readonly cpuCores: Sum;
  readonly ramBytes: Sum;
}

export function totalsOf(nodes: Iterable<NodeView>): Totals {
  const all = [...nodes];
  const live = all.filter((node) => node.live);
  return {
    live: live.length,
    all: all.length,
    suspected: live.filter(({ state }) => state === "suspected").length,
    departed: all.filter((node) => isGone(node) && node.siteState === undefined).length,
    meshes: [...new Set(live.map((node) => node.mesh))].sort(),
    cpuCores: sum(live, (node) => [node.cpuUsedCores, node.process?.cpuUsedCores]),
    ramBytes: sum(live, (node) => [node.ramUsedBytes, node.process?.rssBytes]),
  };
}

/** Mean use per node. Null if no node's use is known. */
export function perNode({ value, known }: Sum): number | null {
  return value === null || known === 0 ? null : value / known;
}

type Amount = number | null | undefined;

/** Sums a metric over the nodes. A process that several nodes share is added only once. */
function sum(nodes: readonly NodeView[], pick: (node: NodeView) => [own: Amount, ofProcess: Amount]): Sum {
  let total: number | null = null;
  let known = 0;
  const counted = new Set<number>();
  for (const node of nodes) {
    const shared = node.process?.shared === true;
    const [own, ofProcess] = pick(node);
    const value = shared ? ofProcess : own;
    if (typeof value !== "number") continue;
    known += 1;
    const pid = node.process?.pid;
    if (shared && typeof pid === "number") {
      if (counted.has(pid)) continue;
      counted.add(pid);
    }
    total = (total ?? 0) + value;
  }
  return { value: total, known };
}
