/**
 * Tests that nodes that use iroh's npm package and nodes that use the native library work together in one mesh.
 * scripts/test-native.mjs builds the library and passes its path in MESH_IROH_BINDING.
 */
import { pathToFileURL } from "node:url";
import { Worker } from "node:worker_threads";
import { afterAll, expect, test } from "vitest";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { Hosts } from "../kit/node-hosts.mjs";

const native = process.env.MESH_IROH_BINDING ?? "native";
const hosts = new Hosts();

afterAll(() => hosts.stop());

test("nodes on both libraries form one mesh, call each other and notice a death", async () => {
  const start = async (binding: string, seeds: string[]) => {
    const host = await hosts.spawn({ MESH_IROH_BINDING: binding });
    return seeds.length === 0 ? host.start({ mesh: "mixed" }) : host.startAndJoin({ mesh: "mixed", seeds });
  };
  const first = await start("npm", []);
  const nodes = [first];
  for (const binding of [native, "npm", native]) nodes.push(await start(binding, [first.seed]));
  for (const node of nodes) {
    for (const other of nodes) if (other !== node) await node.untilListed(other);
  }
  const stats = await Promise.all(nodes.map((node) => node.stats()));
  expect(stats.map(({ binding }) => binding)).toEqual(["npm", "native", "npm", "native"]);
  for (const node of nodes) {
    for (const other of nodes) if (other !== node) await node.request(other.id, "x".repeat(100_000), {});
  }
  const [, victim, ...rest] = nodes;
  await victim!.host.kill();
  for (const node of [first, ...rest])
    await node.until("notices the death", ({ kind, id }) => kind === "dead" && id === victim!.id);
});

test("a worker thread with an open node can be terminated", async () => {
  const program = `
    const { parentPort, workerData } = require("node:worker_threads");
    import(workerData.library).then(async ({ startNode }) => {
      await startNode({ mesh: "m", type: "a", dataDir: workerData.dataDir });
      parentPort.postMessage("ready");
    });`;
  const library = pathToFileURL("packages/meshwork/dist/index.js").href;
  for (let round = 0; round < 3; round++) {
    const env = { ...process.env, MESH_IROH_BINDING: native };
    const workerData = { library, dataDir: temporaryDirectory() };
    const worker = new Worker(program, { eval: true, execArgv: [], env, workerData });
    await new Promise((resolve, reject) => worker.once("message", resolve).once("error", reject));
    await worker.terminate();
  }
});
