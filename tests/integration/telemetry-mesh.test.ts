/** Nodes that cannot reach the console's HTTP port must send their traces over the mesh, even from another mesh. */
import { createServer } from "node:net";
import { expect, inject, test } from "vitest";
import { consoleApi } from "../kit/cluster.mjs";
import { joinCluster } from "../kit/joined-node.mjs";
import { eventually } from "../kit/wait.mjs";

const cluster = inject("cluster");
const api = consoleApi(cluster);
const NOBODY = { MESH_TELEMETRY_URL: "http://127.0.0.1:9", MESH_TELEMETRY_TOKEN: "x" };

const STEPS = ["identity_minted", "endpoint_created", "alpn_registered", "gossip_started", "accept_loop_started"].map(
  (step) => `mesh.boot.${step}`,
);

/** Starts a server that accepts connections and never answers. */
async function silentPort() {
  let connections = 0;
  const server = createServer(() => {
    connections += 1;
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as { port: number };
  return { url: `http://127.0.0.1:${port}`, connections: () => connections, close: () => server.close() };
}

test("a node whose HTTP endpoint is dead or silent still gets its boot trace into the console's store", async () => {
  const silent = await silentPort();
  try {
    const joined = await Promise.all([
      joinCluster(cluster, "mesh1", "walled", { ...NOBODY, MESH_TELEMETRY_URL: silent.url }),
      // These two nodes belong to mesh2. The console is a member of mesh1, so their directories do not list it.
      joinCluster(cluster, "mesh2", "beyond", NOBODY),
      joinCluster(cluster, "mesh2", "without", { MESH_TELEMETRY_MESH: "always" }),
    ]);
    for (const { name } of joined) {
      const boot = await eventually(`the boot trace of ${name}`, () => api(`/api/boot/${name}`));
      expect(boot.state).toBe("ready");
      expect(boot.steps.map((step: { name: string }) => step.name)).toEqual(STEPS);
    }
    expect(silent.connections()).toBeGreaterThan(0);
    const { store } = await api("/api/traces?limit=1");
    expect(store.rejectedSpans ?? 0).toBe(0);
    const metrics = await fetch(`${cluster.url}/metrics`, { headers: { authorization: `Bearer ${cluster.token}` } });
    const count = /meshwork_console_intake_requests_total\{result="tracesOverMesh"\} (\d+)/.exec(await metrics.text());
    expect(Number(count?.[1])).toBeGreaterThanOrEqual(3);
  } finally {
    silent.close();
  }
});

test("with MESH_TELEMETRY_MESH=off no telemetry goes over the mesh", async () => {
  const { name } = await joinCluster(cluster, "mesh1", "quiet", { ...NOBODY, MESH_TELEMETRY_MESH: "off" });
  const sizes = await eventually("the node keeps its spans for the collector", async () => {
    const node = await api(`/api/nodes/${name}`);
    return node.sizes?.telemetrySpansWaiting > 5 ? node.sizes : undefined;
  });
  expect(sizes.telemetryBatchesOverMesh).toBe(0);
  await expect(api(`/api/boot/${name}`)).rejects.toThrow();
});
