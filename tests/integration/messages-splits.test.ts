/** Tests published messages, byte streams and retried requests during a network partition. */
import { expect, onTestFinished, test } from "vitest";
import { listEachOther } from "../kit/listing.mjs";
import { cable, namespaceProblem } from "../kit/namespaces.mjs";
import { Hosts } from "../kit/node-hosts.mjs";
import { eventually } from "../kit/wait.mjs";
import { failuresUnderLoad, reaches, subscribeAll } from "./message-nodes.js";

/** Starts two nodes at each end of a virtual cable that the test can pull. */
async function startHalves(skip: (why: string) => void, types = ["a", "b", "c", "d"]) {
  const problem = namespaceProblem();
  if (problem !== undefined) skip(problem);
  const line = cable("mwt", "10.96.0");
  const hosts = new Hosts();
  onTestFinished(async () => {
    await hosts.stop();
    line.remove();
  });
  const start = async (end: 0 | 1, type: string, seeds: string[]) =>
    (await hosts.spawn({}, line.names[end])).start({ mesh: "mesh1", type, seeds, bind: `${line.addresses[end]}:0` });
  const nodes = [await start(0, types[0]!, [])];
  for (const [index, type] of types.entries())
    if (index > 0) nodes.push(await start(index < 2 ? 0 : 1, type, [nodes[0]!.seed]));
  await listEachOther(nodes);
  return { line, nodes, halves: [nodes.slice(0, 2), nodes.slice(2)] };
}

test("a topic reaches its own part during a split, and everybody afterwards", async ({ skip }) => {
  const { line, nodes, halves } = await startHalves(skip);
  await subscribeAll(nodes);
  line.pull();
  for (const half of halves) {
    await listEachOther(half);
    await reaches(half[0]!, half, `half of ${half[0]!.name}`);
  }
  line.plug();
  await listEachOther(nodes);
  for (const half of halves) await reaches(half[0]!, nodes, `together with ${half[0]!.name}`);
});

test("a byte stream breaks when the network splits", async ({ skip }) => {
  const { line, nodes } = await startHalves(skip);
  const [from, to] = [nodes[0]!, nodes[3]!];
  await to.call("takeStreams");
  const outcome = from.call("pour", { target: to.name });
  await eventually("bytes arrive", async () => (await to.stats()).streams !== undefined);
  line.pull();
  expect(await outcome).toBe("MESH_E_PEER_LOST");
});

test("no idempotent request fails if one of two workers is cut off", async ({ skip }) => {
  const { line, nodes } = await startHalves(skip, ["client", "worker", "worker", "other"]);
  for (const worker of nodes.slice(1, 3)) await worker.call("work");
  expect(await failuresUnderLoad(nodes[0]!, nodes[2]!, line.pull, "idempotent")).toEqual([]);
});
