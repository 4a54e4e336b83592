/**
 * Picks the targets of a fault at random among the members of a single mesh. The run's random seed makes the choice
 * repeatable.
 */
import { MeshError } from "@meshwork/base";
import type { Random } from "@meshwork/protocol/testing";
import type { Cluster } from "../cluster/cluster.js";
import type { ClusterNode } from "../cluster/cluster-node.js";
import type { Stage } from "../faults/fault.js";

/** Whether `wanted` is the node's name, a prefix of its name or id, or its type. */
export function fitsTarget(
  {
    name = "",
    id = "",
    type,
  }: { readonly name: string | undefined; readonly id: string | undefined; readonly type: string },
  wanted: string,
): boolean {
  return name.startsWith(wanted) || id.startsWith(wanted) || type === wanted;
}

/**
 * Creates the context in which a fault runs. If `wanted` is given, it selects the fault's first target node by type, or
 * by a prefix of its name or id.
 */
export function stageOf(cluster: Cluster, random: Random, wanted?: string): Stage {
  return { cluster, pick: (count) => pickTargets(cluster, random, count, wanted) };
}

/** Picks `count` targets from one mesh. The first target matches `wanted`, if given. */
export function pickTargets(cluster: Cluster, random: Random, count: number, wanted?: string): readonly ClusterNode[] {
  const candidates = wanted === undefined ? cluster.nodes : cluster.nodes.filter((node) => fitsTarget(node, wanted));
  if (candidates.length === 0) {
    const names = cluster.nodes.map(({ name }) => name).join(", ");
    throw new MeshError("MESH_E_NO_SUCH_TARGET", `${wanted ?? "any node"}; the nodes are ${names || "all gone"}`);
  }
  const first = random.pick(candidates);
  const others = cluster.members(first.mesh).filter((node) => node !== first);
  if (others.length < count - 1)
    throw new MeshError("MESH_E_NO_SUCH_TARGET", `${first.mesh} has fewer than ${count} nodes`);
  return [first, ...random.sample(others, count - 1)];
}
