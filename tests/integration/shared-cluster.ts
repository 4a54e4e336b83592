/**
 * One cluster for all tests that do not damage it. It has two meshes and no traffic, and does not allow chaos. Several test files use it at
 * the same time and add nodes, so no test may rely on the number of nodes. It starts only if one of the chosen files asks for it.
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
