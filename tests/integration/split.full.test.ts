/**
 * Runs a mesh on two hosts, and splits it by pulling the virtual cable between them. Each half must declare the other
 * dead. When the cable is back, the halves must merge by themselves.
 */
import { afterEach, expect, test } from "vitest";
import { listEachOther } from "../kit/listing.mjs";
import { cable, namespaceProblem } from "../kit/namespaces.mjs";
import { type HostedNode, Hosts } from "../kit/node-hosts.mjs";
import { sleep } from "../kit/wait.mjs";
import { ids } from "./hosted-mesh.js";

/**
 * The duration of the partition. It is long enough for each half of the mesh to fail several times at reaching the
 * other half.
 */
const CUT_FOR_MS = 8_000;

const stops: (() => unknown)[] = [];
afterEach(async () => {
  for (const stop of stops.splice(0).reverse()) await stop();
});

test("the halves of a split mesh declare each other dead, and merge when the cable is back", async ({ skip }) => {
  const problem = namespaceProblem();
  if (problem !== undefined) skip(problem);
  const line = cable("mws", "10.98.0");
  stops.push(() => line.remove());
  const hosts = new Hosts();
  stops.push(() => hosts.stop());
  const start = async (end: 0 | 1, seeds: string[]) =>
    (await hosts.spawn({}, line.names[end])).start({ mesh: "mesh1", seeds, bind: `${line.addresses[end]}:0` });
  const first = await start(0, []);
  const others = await Promise.all(([0, 0, 1, 1, 1] as const).map((end) => start(end, [first.seed])));
  const nodes = [first, ...others];
  const halves: [HostedNode[], HostedNode[]] = [nodes.slice(0, 3), nodes.slice(3)];
  await listEachOther(nodes);

  line.pull();
  for (const half of halves) await listEachOther(half);
  await sleep(CUT_FOR_MS);
  line.plug();
  await listEachOther(nodes);

  // Each node must have seen all nodes of the mesh's other half as dead or expired, and no node of its own half.
  for (const [half, other] of [halves, halves.toReversed()]) {
    for (const node of half!) {
      const dead = node.changes.filter(({ kind }) => kind === "dead" || kind === "expired").map(({ id }) => id);
      expect(new Set(dead)).toEqual(new Set(ids(other!)));
    }
  }
  expect(await first.request(nodes.at(-1)!.name, "hello")).toBe("hello");
});
