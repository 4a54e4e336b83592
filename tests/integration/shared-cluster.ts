/**
 * Starts one shared cluster for all tests that do not kill or stop its nodes. It has two meshes and no demo traffic,
 * and does not allow chaos. Several test files add nodes to it at the same time, so no test may rely on the number of
 * nodes. The cluster starts only if a selected test file calls `inject("cluster")`.
 */
import { readFileSync } from "node:fs";
import type { TestProject } from "vitest/node";
import { startCluster } from "../kit/cluster.mjs";

export default async function setup({ provide, vitest }: TestProject) {
  if (!vitest.state.getPaths().some((file) => readFileSync(file, "utf8").includes('inject("cluster")'))) return;
  const { pid, dataDir, url, token, consolePid, nodes, converged, stop } = await startCluster([
    "--types",
    "gateway=1,broker=2",
    "--no-traffic",
  ]);
  provide("cluster", { pid, dataDir, url, token, consolePid, nodes, converged });
  return stop;
}
