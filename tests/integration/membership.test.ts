/**
 * Tests membership with real processes. The other nodes' directories must show which nodes have died, stayed or
 * returned. `npm run bench -- lifecycle` and `npm run bench -- membership` measure how fast the directories change.
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import { listEachOther } from "../kit/listing.mjs";
import { type HostedNode, Hosts, nowMs } from "../kit/node-hosts.mjs";
import { expectDead, ids, startMesh, untilChange, untilConnected, untilGone, without } from "./hosted-mesh.js";

const hosts = new Hosts();
let nodes: HostedNode[];
/** Ids of the nodes that may be declared dead. */
const died = new Set<string>();
beforeAll(async () => {
  nodes = await startMesh(hosts, 5);
});
afterAll(() => hosts.stop());

test("after SIGKILL of the only seed, every survivor lists it as dead, signed by two nodes, and the mesh stays connected", async () => {
  const [seed, ...survivors] = nodes as [HostedNode, ...HostedNode[]];
  died.add(seed.id);
  const generation = (await seed.directory()).find(({ id }) => id === seed.id)?.generation;
  await expectDead(survivors, seed, await seed.host.kill());
  for (const node of survivors) {
    const departed = await node.departed();
    expect(departed).toMatchObject([{ id: seed.id, generation, state: "dead" }]);
    expect(departed[0]!.by).toHaveLength(2);
  }
  await untilConnected(survivors);
});

test("a new node joins through another seed and gets the whole directory; after it closes, it counts as left, not dead", async () => {
  const [dead, ...others] = nodes as [HostedNode, ...HostedNode[]];
  const newcomer = await hosts.node({ mesh: "mesh1", seeds: [dead.seed, others.at(-1)!.seed] });
  await listEachOther([...others, newcomer]);
  await untilConnected([...others, newcomer]);
  const { atMs } = await newcomer.close();
  for (const { kind } of await untilGone(others, newcomer, atMs)) expect(kind).toBe("left");
  await listEachOther(others);
});

test("a node that restarts with its identity keeps its name and gets a new generation; its old record stays dead", async () => {
  const [old, ...survivors] = nodes as [HostedNode, ...HostedNode[]];
  const { generation } = (await survivors[0]!.departed()).find(({ id }) => id === old.id)!;
  const startedAtMs = nowMs();
  const again = await hosts.node({ mesh: "mesh1", dataDir: old.dataDir, seeds: [survivors[0]!.seed] });
  expect([again.id, again.name]).toEqual([old.id, old.name]);
  nodes = [...survivors, again];
  await listEachOther(nodes);
  for (const node of survivors) {
    const changes = node.changes.filter(({ id, atMs }) => id === old.id && atMs >= startedAtMs);
    expect(changes[0]).toMatchObject({ kind: "joined" });
    for (const change of changes) expect(change.generation, change.kind).toBeGreaterThan(generation);
    expect(ids(await node.departed())).not.toContain(old.id);
  }
  expect(await survivors[0]!.request(again.name, "still there?")).toBe("still there?");
});

test("a node that is frozen until it is suspected refutes every suspicion when it resumes", async () => {
  const frozen = nodes[1]!;
  const others = without(nodes, frozen);
  const sinceMs = frozen.host.freeze();
  await Promise.any(untilChange(others, ["suspected"], frozen, sinceMs));
  frozen.host.thaw();
  await listEachOther(nodes);
  for (const node of others) {
    const kinds = node.changes.filter(({ id, atMs }) => id === frozen.id && atMs >= sinceMs).map(({ kind }) => kind);
    const count = (wanted: string) => kinds.filter((kind) => kind === wanted).length;
    expect(count("refuted"), node.name).toBe(count("suspected"));
  }
  // A test below checks that no other node was declared dead. By then, late obituaries have had time to arrive.
});

test("a node that is frozen until it is declared dead returns to every directory when it resumes", async () => {
  const frozen = nodes[2]!;
  const others = without(nodes, frozen);
  died.add(frozen.id);
  const before = (await others[0]!.directory()).find(({ id }) => id === frozen.id)!;
  await expectDead(others, frozen, frozen.host.freeze());
  const sinceMs = frozen.host.thaw();
  for (const { generation, sequence } of await Promise.all(untilChange(others, ["joined"], frozen, sinceMs))) {
    expect(generation).toBe(before.generation);
    expect(sequence).toBeGreaterThan(before.sequence);
  }
  await listEachOther(nodes);
});

test("in all the tests above, no other node was declared dead or expired", () => {
  for (const node of nodes) {
    const wrong = node.changes.filter(({ kind, id }) => kind === "expired" || (kind === "dead" && !died.has(id)));
    expect(wrong, node.name).toEqual([]);
  }
});

test("two separate halves of a mesh merge as soon as one node knows both", async () => {
  const [first, second] = await Promise.all([hosts.node({ mesh: "split" }), hosts.node({ mesh: "split" })]);
  const halves = [
    [first, await hosts.node({ mesh: "split", seeds: [first.seed] })],
    [second, await hosts.node({ mesh: "split", seeds: [second.seed] })],
  ];
  for (const half of halves) await listEachOther(half);
  const bridge = await hosts.node({ mesh: "split", seeds: [first.seed, second.seed] });
  await listEachOther([...halves.flat(), bridge]);
  await untilConnected([...halves.flat(), bridge]);
});
