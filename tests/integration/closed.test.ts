/** Tests `mesh up --closed` with real processes: which nodes can join, and that a revoked node cannot return. */
import { spawn } from "node:child_process";
import type {
  AdmissionView,
  Convergence,
  Invitation,
  MessageList,
  NodeList,
  SpawnResult,
} from "@meshwork/console/api-types";
import { startNode } from "meshwork";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Cluster, startCluster } from "../kit/cluster.mjs";
import { firstLine } from "../kit/joined-node.mjs";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { consoleEnv, MESH_BIN, mesh } from "../kit/mesh-command.mjs";
import { eventually } from "../kit/wait.mjs";

let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster(["--closed", "--mesh", "mesh1", "--mesh", "mesh2", "--types", "gateway=1,broker=2"]);
});
afterAll(() => cluster?.stop());

const post = <T>(path: string, body: object = {}) =>
  cluster.api<T>(path, { method: "POST", body: JSON.stringify(body) });
const liveNames = async () =>
  (await cluster.api<NodeList>("/api/nodes?state=live")).nodes.map(({ name }) => name as string);
const brokerOf = (meshName: string) => cluster.nodes.find(({ name }) => name.startsWith(`${meshName}.broker.`))!.name;
/** Waits until every node's own directory lists exactly the live members. */
const untilConverged = () =>
  eventually("all directories agree", async () => (await cluster.api<Convergence>("/api/convergence")).converged);

test("the cluster converges, and every node has a pass", async () => {
  const { meshes, nodes } = await cluster.api<AdmissionView>("/api/admission");
  expect(meshes.map(({ mesh: name, mode }) => [name, mode])).toEqual([
    ["mesh1", "closed"],
    ["mesh2", "closed"],
  ]);
  expect(nodes).toHaveLength(7);
  expect(nodes.filter(({ pass }) => pass === null)).toEqual([]);
});

test("gateways call the brokers of the other mesh, which is linked", async () => {
  for (const from of ["mesh1", "mesh2"])
    await eventually(`a call from ${from} is answered`, async () => {
      const { messages } = await cluster.api<MessageList>("/api/messages");
      return messages.some((sent) => sent.fromMesh === from && sent.toMesh !== from && sent.outcome === "ok");
    });
});

test("a stranger is refused and learns nothing, and a node with a ticket gets in", async () => {
  const seed = (await mesh(["seed"], consoleEnv(cluster))).stdout.trim();
  let refused: (error: { readonly code: string }) => void = () => {};
  const refusal = new Promise<{ readonly code: string }>((resolve) => {
    refused = resolve;
  });
  const dataDir = temporaryDirectory();
  const stranger = await startNode({ mesh: "mesh1", type: "broker", seeds: [seed], dataDir, onRefused: refused });
  try {
    expect((await refusal).code).toBe("MESH_E_NOT_ADMITTED");
    expect(stranger.directory.entries().filter(({ id }) => id !== stranger.id)).toEqual([]);
    expect(await liveNames()).not.toContain(stranger.name);
  } finally {
    await stranger.close();
  }
  const { ticket } = await post<Invitation>("/api/invitations", { mesh: "mesh2", type: "sensor" });
  const guest = spawn(process.execPath, [MESH_BIN, "node", "--json", "--data-dir", temporaryDirectory()], {
    stdio: ["ignore", "pipe", "ignore"],
    env: { ...process.env, MESH_TICKET: ticket },
  });
  killOnExit(guest);
  const { name } = await firstLine(guest);
  await eventually("the guest is listed", async () => (await liveNames()).includes(name));
  guest.kill("SIGTERM");
  await eventually("the guest has left", async () => !(await liveNames()).includes(name));
});

test("a removed node disappears from all directories, and does not return when it or another node restarts", async () => {
  const [removed, other] = [brokerOf("mesh1"), brokerOf("mesh2")];
  await post("/api/revocations", { node: removed });
  await eventually("the node is gone", async () => !(await liveNames()).includes(removed));
  await untilConverged();
  for (const name of [other, removed]) await post(`/api/nodes/${name}/restart`);
  const { spawned } = await post<SpawnResult>("/api/nodes", { mesh: "mesh1", type: "broker" });
  await eventually("the restarted and the new node are listed", async () => {
    const names = await liveNames();
    return names.includes(other) && names.includes(spawned[0]!.name as string);
  });
  await untilConverged();
  expect(await liveNames()).not.toContain(removed);
});

test("the ticket of a removed node admits nobody else", async () => {
  const { ticket } = await post<Invitation>("/api/invitations", { mesh: "mesh1", type: "sensor", uses: 5 });
  const join = () => startNode({ ticket, dataDir: temporaryDirectory(), onRefused: () => {} });
  const [first, second] = [await join(), await join()];
  try {
    await eventually("both are listed", async () => {
      const names = await liveNames();
      return names.includes(first.name) && names.includes(second.name);
    });
    await post("/api/revocations", { node: first.name });
    await expect(join()).rejects.toMatchObject({
      code: "MESH_E_TICKET",
      message: expect.stringContaining(`${first.name} used it too, and was removed`),
    });
    // Other nodes that joined with the same ticket stay in the mesh.
    await untilConverged();
    expect(await liveNames()).toContain(second.name);
  } finally {
    await Promise.all([first.close(), second.close()]);
  }
});

test("a restarted console still admits nodes", async () => {
  const pidOf = async () => (await cluster.api("/api/cluster")).console.pid;
  const pid = await pidOf();
  process.kill(pid, "SIGKILL");
  await eventually("the console is back", async () => (await pidOf()) !== pid);
  const { spawned, failed } = await post<SpawnResult>("/api/nodes", { mesh: "mesh2", type: "broker" });
  expect(failed).toEqual([]);
  await eventually("the new node is listed", async () => (await liveNames()).includes(spawned[0]!.name as string));
});
