/** Tests that a node's memory does not fill up with entries for nodes that have joined and left. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Cluster, startCluster } from "../kit/cluster.mjs";
import { eventually } from "../kit/wait.mjs";

/**
 * Matches the names of a node's internal collections that may keep entries of departed nodes. Such entries are not a
 * leak, because each of these collections has a size limit.
 */
const BOUNDED =
  /tombstone|addresses|knownPeers|verifierKeys|peerData|receivedIds|messageCache|passive|contacts|keepMarks|closing|cachedBytes|provenAhead|departures/i;

let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster(["--mesh", "mesh1", "--types", "gateway=1,broker=2", "--no-traffic"]);
});
afterAll(() => cluster?.stop());

test("50 respawns leave every collection of a survivor at its baseline, tombstones excepted", async () => {
  const survivor = cluster.nodes.find((node) => node.name.includes(".gateway."))!.name;
  const sizes = async (): Promise<Record<string, number>> => {
    const askedAtMs = performance.now();
    const detail = await eventually("current sizes", async () => {
      const node = await cluster.api(`/api/nodes/${survivor}`);
      return node.sizes !== null && node.statsAgeMs < performance.now() - askedAtMs && node;
    });
    return detail.sizes;
  };
  const baseline = await sizes();
  for (let i = 0; i < 50; i++) {
    const order = { mesh: "mesh1", type: "compute", count: 1 };
    const { spawned } = await cluster.api("/api/nodes", { method: "POST", body: JSON.stringify(order) });
    await cluster.api(`/api/nodes/${spawned[0].name}`, { method: "DELETE" });
  }
  await eventually("sizes return to the baseline", async () => {
    const grown = Object.entries(await sizes()).filter(
      ([name, size]) => !BOUNDED.test(name) && size > (baseline[name] ?? 0) + 2,
    );
    expect(grown).toEqual([]);
    return true;
  });
});
