import { eventually } from "../../tests/kit/wait.mjs";
import { percentile } from "./stats.mjs";

/**
 * Measures how old the figures of nodes are when a console that nobody has watched first shows them all.
 * @param {import("../../tests/kit/cluster.mjs").Cluster} cluster
 * @returns {Promise<number>} The median age in milliseconds.
 */
export async function firstStatsAgeMs(cluster) {
  const ages = await eventually("figures of all nodes", async () => {
    const all = (await cluster.api("/api/nodes")).nodes.map(({ statsAgeMs }) => statsAgeMs);
    return !all.includes(null) && all;
  });
  return percentile(ages, 0.5);
}
