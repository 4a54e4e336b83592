/**
 * Tests a mesh that mixes nodes of earlier versions and of the current version. All nodes must notice a crash, a
 * departure and a network partition, and must form one mesh again afterwards.
 */
import { afterEach, beforeEach, expect, test } from "vitest";
import { hasCommit, hostOfCommit, RELEASED_COMMITS } from "../kit/earlier-version.mjs";
import { listEachOther } from "../kit/listing.mjs";
import { cable, namespaceProblem } from "../kit/namespaces.mjs";
import { type HostedNode, Hosts } from "../kit/node-hosts.mjs";
import { sleep } from "../kit/wait.mjs";

/**
 * The duration of the partition. It is long enough for each half of the mesh to fail several times at reaching the
 * other half.
 */
const CUT_FOR_MS = 8_000;

const stops: (() => unknown)[] = [];
beforeEach(({ skip }) => {
  const missing = RELEASED_COMMITS.find((commit) => !hasCommit(commit));
  const problem = missing === undefined ? namespaceProblem() : `commit ${missing} is missing`;
  if (problem !== undefined) skip(problem);
});
afterEach(async () => {
  for (const stop of stops.splice(0).reverse()) await stop();
});

test.each(RELEASED_COMMITS)(
  "nodes of commit %s and new ones agree on a crash, a leave, a split and its end, with a seed of another version",
  async (commit) => {
    const other = RELEASED_COMMITS.find((each) => each !== commit) as string;
    const line = cable("mwo", "10.98.1");
    stops.push(() => line.remove());
    const hosts = new Hosts();
    stops.push(() => hosts.stop());
    const programs = { old: await hostOfCommit(commit), other: await hostOfCommit(other), new: undefined };
    const start = async (end: 0 | 1, version: keyof typeof programs, seeds: string[]) => {
      const host = await hosts.spawn({}, line.names[end], programs[version]);
      return host.start({ mesh: "mesh1", type: version, seeds, bind: `${line.addresses[end]}:0` });
    };
    const first = await start(0, "other", []);
    const nodes = [first];
    for (const end of [0, 1] as const) {
      for (const version of ["new", "old", "new", "old"] as const) nodes.push(await start(end, version, [first.seed]));
    }
    await listEachOther(nodes);
    const lastChange = ({ changes }: HostedNode, id: string) => changes.findLast((change) => change.id === id)?.kind;

    for (const [index, kind] of [
      [1, "dead"],
      [2, "dead"],
      [3, "left"],
      [4, "left"],
    ] as const) {
      const gone = nodes[index]!;
      if (kind === "dead") await gone.host.kill();
      else await gone.close();
      const others = nodes.slice(index + 1).concat(first);
      await listEachOther(others);
      for (const node of others) expect([gone.type, lastChange(node, gone.id)]).toEqual([gone.type, kind]);
    }

    // The test is about to split the network in two. Add two nodes of the current version on the side of the node
    // `first`.
    const extra = await Promise.all([start(0, "new", [first.seed]), start(0, "new", [first.seed])]);
    const halves = [[first, ...extra], nodes.slice(5)];
    await listEachOther(halves.flat());
    line.pull();
    for (const half of halves) await listEachOther(half);
    await sleep(CUT_FOR_MS);
    line.plug();
    await listEachOther(halves.flat());
  },
);
