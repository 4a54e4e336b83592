import { listsExactly } from "@meshwork/protocol";
import { stepUntil } from "../core/times.js";
import type { Cluster } from "../node/cluster.js";
import { components, overlayOf } from "./overlay.js";

/** Whether the graph of gossip neighbours is connected and every node's directory is correct. */
export function isWhole(cluster: Cluster): boolean {
  return components(overlayOf(cluster)).length === 1 && countDivergentDirectories(cluster) === 0;
}

/**
 * Runs the simulation until gossip connects all nodes and every directory is correct. Returns how long that took, or
 * undefined if it takes longer than `limitMs`.
 */
export function untilWhole(cluster: Cluster, limitMs: number): number | undefined {
  return stepUntil(cluster.world, () => isWhole(cluster), { limitMs });
}

/** Counts the directories that do not list exactly the running members with their current generations. */
export function countDivergentDirectories(cluster: Cluster): number {
  const lister = { mesh: cluster.topic };
  const members = cluster.members().map(({ id }) => ({ id, ...lister }));
  const generations = new Map(
    cluster.members().map(({ id, membership }) => [id, membership?.machine.version.generation]),
  );
  return cluster.running().filter(({ membership }) => {
    if (membership === undefined) return false;
    const { directory } = membership;
    const has = (id: string) => directory.versionOf(id)?.generation === generations.get(id);
    return !listsExactly(lister, { size: directory.size, has }, members);
  }).length;
}
