/**
 * Tests nodes behind NATs in an open mesh without a relay. Such a node can be reached only by nodes that it has
 * contacted first.
 */
import { Cluster, type ClusterNode, detectAbilities, Lab, NAT_KINDS, type Nat, type NatKind } from "meshwork/chaos";
import { afterEach, beforeEach, expect, test } from "vitest";
import { eventually } from "../kit/wait.mjs";

const MESH = "natted";
const ECHO = { timeoutMs: 60_000 };

const abilities = detectAbilities();
const clusters: Cluster[] = [];
beforeEach(({ skip }) => {
  for (const kind of NAT_KINDS) if (!abilities[`nat-${kind}`].ok) skip(abilities[`nat-${kind}`].detail);
});
afterEach(async () => {
  for (const cluster of clusters.splice(0)) {
    await cluster.down();
    expect(await cluster.lab?.down()).toEqual([]);
  }
});

/** Starts a node without a NAT, then one behind each NAT. */
async function meshBehind(...kinds: NatKind[]) {
  const lab = await Lab.up({
    hosts: 1 + kinds.length,
    nats: kinds.map((kind, index) => ({ kind, hosts: [index + 1] })),
    abilities,
  });
  const cluster = await Cluster.up({ lab, meshes: [MESH], types: {} });
  clusters.push(cluster);
  const nodes: ClusterNode[] = [];
  for (const host of lab.hosts.slice(0, 1 + kinds.length)) nodes.push(await cluster.add(MESH, "broker", host));
  const [open, ...hidden] = nodes as [ClusterNode, ...ClusterNode[]];
  return { lab, cluster, open, hidden, nodes, nats: lab.nats as readonly Nat[] };
}

/** Returns the ids in each node's directory. They include the node's own id, but no suspected members. */
async function listed(nodes: readonly ClusterNode[]): Promise<string[][]> {
  const directories = await Promise.all(nodes.map((node) => node.call("directory", {})));
  return directories.map((entries) =>
    entries
      .filter(({ suspected }) => !suspected)
      .map(({ id }) => id)
      .sort(),
  );
}

async function listEachOther(nodes: readonly ClusterNode[]): Promise<void> {
  const all = nodes.map(({ id }) => id).sort();
  await eventually("every node lists every other", async () =>
    (await listed(nodes)).every((ids) => ids.join() === all.join()),
  );
}

for (const kinds of [
  ["port-restricted", "full-cone"],
  ["symmetric", "symmetric"],
] as const) {
  test(`two nodes behind NATs (${kinds.join(" and ")}) and one without a NAT form a mesh, but the two cannot reach each other`, async () => {
    const { nodes, open, hidden, nats } = await meshBehind(...kinds);
    const [one, two] = hidden as [ClusterNode, ClusterNode];
    await listEachOther(nodes);
    for (const [index, node] of hidden.entries()) {
      await node.call("echo", { target: open.id, ...ECHO });
      const { address } = await open.call("echo", { target: node.id, ...ECHO });
      expect(address).toMatch(new RegExp(`^${nats[index]?.router.address}:`));
    }
    for (const [from, to] of [
      [one, two],
      [two, one],
    ] as const) {
      await expect(from.call("echo", { target: to.id, ...ECHO })).rejects.toMatchObject({
        code: "MESH_E_UNREACHABLE",
      });
    }
    // Nodes that cannot reach each other must not declare each other dead.
    const all = nodes.map(({ id }) => id).sort();
    expect(await listed(nodes)).toEqual([all, all, all]);
  });
}

test("a new node can join by the public address of a node behind a NAT only if the NAT is a full cone", async () => {
  const { cluster, open, hidden, nats } = await meshBehind("port-restricted");
  const [member] = hidden as [ClusterNode];
  const [nat] = nats as [Nat];
  await listEachOther([open, member]);
  const { address } = await open.call("echo", { target: member.id, ...ECHO });
  const before = nat.dropped;
  const stranger = cluster.place(MESH, "broker");
  await stranger.start([`${member.id}@${address}`]);
  await eventually("the NAT has dropped what the stranger sent", async () => nat.dropped >= before + 3);
  const [known, knownToStranger] = await listed([open, stranger]);
  expect([known?.includes(stranger.id), knownToStranger]).toEqual([false, [stranger.id]]);
  nat.become("full-cone");
  await listEachOther([open, member, stranger]);
});
