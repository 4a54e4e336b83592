/**
 * Starts Chromium and one cluster for all test files. A test that kills or stops nodes must start its own cluster.
 * With `MESH_TEST_CLUSTER=none`, only Chromium starts. That is enough for the files that do not use `shared`.
 */
import { chromium } from "playwright-core";
import type { TestProject } from "vitest/node";
import { startCluster } from "../kit/cluster.mjs";

const TYPES = "gateway=1,broker=2,compute=1,registry=1";
const FLAGS = ["--chaos", "--mesh", "mesh1", "--mesh", "mesh2", "--types", TYPES];
const JAEGER = "http://127.0.0.1:16686/jaeger";

export default async function setup(project: TestProject) {
  const executablePath = process.env.MESH_CHROMIUM;
  if (executablePath === undefined) throw new Error("run this by `npm run test:browser`, which looks for Chromium");
  const root = process.getuid?.() === 0;
  const [server, cluster] = await Promise.all([
    chromium.launchServer({
      executablePath,
      headless: true,
      args: [
        ...(root ? ["--no-sandbox"] : []),
        "--disable-gpu",
        "--disable-quic",
        "--no-first-run",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        // Stop Chromium from using /dev/shm, which is often very small in containers.
        "--disable-dev-shm-usage",
      ],
    }),
    process.env.MESH_TEST_CLUSTER === "none" ? undefined : startCluster(FLAGS, { MESH_JAEGER_URL: JAEGER }),
  ]);
  project.provide("chromium", server.wsEndpoint());
  if (cluster !== undefined)
    project.provide("cluster", { url: cluster.url, token: cluster.token, consolePid: cluster.consolePid });
  project.provide("jaeger", JAEGER);
  return async () => {
    await server.close();
    await cluster?.stop();
  };
}
