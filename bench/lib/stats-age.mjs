import { eventually } from "../../tests/kit/wait.mjs";
import { percentile } from "./stats.mjs";

/**
 * Polls a console that has had no requests yet, until it has statistics for all nodes. Measures how old the statistics
 * are at that moment.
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
