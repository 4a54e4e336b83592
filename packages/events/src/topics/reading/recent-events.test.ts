/** Tests which of the newest events a read with `live: false` includes, although writers buffer their events. */
import { SITES_TOPIC, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { textsOf } from "../../testing/topic-helpers.js";
import { type MachineOptions, VirtualMesh } from "../../testing/virtual-mesh.js";
import type { VirtualNode } from "../../testing/virtual-node.js";

const KEEPER = { keep: ["sales", SITES_TOPIC] };

/** Starts the keeper `office` and the other nodes, and waits until they know each other. */
async function shop<Name extends string>(mesh: VirtualMesh, others: Record<Name, MachineOptions>) {
  const all = Object.entries<MachineOptions>({ office: KEEPER, ...others });
  const nodes = Object.fromEntries(all.map(([name, options]) => [name, mesh.start(name, options)]));
  await mesh.sleep(3_000);
  return nodes as Record<Name | "office", VirtualNode>;
}

async function msOf(mesh: VirtualMesh, work: Promise<unknown>) {
  const startedAtMs = mesh.clock.nowMs();
  await work;
  return mesh.clock.nowMs() - startedAtMs;
}

/** Each of these reads returns the newest sale that it finds. */
const READS = {
  all: async (node: VirtualNode) => (await textsOf(node, "sales")).at(-1),
  last: async (node: VirtualNode) => (await textsOf(node, "sales", { last: 1 })).at(-1),
  key: async (node: VirtualNode) => (await textsOf(node, "sales", { key: "till", last: 1 })).at(-1),
  table: async (node: VirtualNode) => {
    const table = await node.table("sales");
    const value = `${table.get("till")}`;
    await table.close();
    return value;
  },
};

test.each([
  ["a member", "the keeper", {}, undefined],
  ["a member", "a leaf", {}, { leaf: {} }],
  ["a leaf with sendEveryMs", "a second keeper", { leaf: { sendEveryMs: 600_000 } }, KEEPER],
  ["a leaf on a bad uplink", "a node that keeps nothing", { leaf: { hasBadUplink: true } }, {}],
])("what %s has read back is read by %s", (_writer, _reader, writer, options) =>
  VirtualMesh.test(async (mesh) => {
    const { office, till, other } = await shop(mesh, { till: writer, other: options ?? {} });
    let sale = 0;
    for (const [name, read] of Object.entries(READS)) {
      await till.append("sales", ++sale, { key: "till" });
      expect(await read(till), name).toBe(`${sale}`);
      expect(await read(options === undefined ? office : other), name).toBe(`${sale}`);
    }
  }),
);

test("a till that reads back before it knows a keeper hands its events over too", () =>
  VirtualMesh.test(async (mesh) => {
    const till = mesh.start("till");
    await till.append("sales", "tea");
    const reading = textsOf(till, "sales");
    const office = mesh.start("office", KEEPER);
    expect(await reading).toEqual(["tea"]);
    expect(await textsOf(office, "sales", { from: "disk" })).toEqual(["tea"]);
  }));

test("a read sends the buffered events at once", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, till } = await shop(mesh, { till: {} });
    mesh.setLatency(office, till, 1);
    await till.append("sales", "tea", { copies: 1 });
    await till.append("sales", "cake");
    expect(await msOf(mesh, textsOf(till, "sales"))).toBeLessThan(100);
  }));

test("a till still reads while the keeper's disk is full", () =>
  VirtualMesh.test(async (mesh) => {
    const { till } = await shop(mesh, { till: {} });
    await till.append("sales", "tea", { copies: 1 });
    const { drive } = mesh.machine("office");
    drive.space = { ...drive.space, freeBytes: 0 };
    await mesh.sleep(1_000);
    await till.append("sales", "cake");
    const reading = textsOf(till, "sales");
    expect(await msOf(mesh, reading)).toBeLessThan(1_000);
    expect(await reading).toEqual(["tea", "cake"]);
  }));

test.each([
  [30_000, 2_000],
  [1_000, 500],
])("a read with timeoutMs %i waits %i ms for a keeper that confirms nothing", (timeoutMs, waitMs) =>
  VirtualMesh.test(async (mesh) => {
    const { office, till } = await shop(mesh, { till: {} });
    mesh.setLatency(office, till, 1);
    Object.assign(office.events.peerHandlers.streams, { [TOPIC_OPERATIONS.give]: () => new Promise(() => {}) });
    await till.append("sales", "tea");
    const reading = textsOf(till, "sales", { timeoutMs });
    expect((await msOf(mesh, reading)) - waitMs).toSatisfy((extraMs) => extraMs >= 0 && extraMs < 100);
    expect(await reading).toEqual(["tea"]);
  }),
);

test("a keeper's read ends although each pull from a distant keeper takes more than a second", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, distant } = await shop(mesh, { distant: KEEPER });
    mesh.setLatency(office, distant, 600);
    await distant.append("sales", "tea");
    expect(await textsOf(office, "sales")).toEqual(["tea"]);
  }));
