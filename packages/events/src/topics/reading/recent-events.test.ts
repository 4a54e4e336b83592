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

/** Makes every stream of this operation fail at the node. Returns a function that ends the fault. */
function refuse(node: VirtualNode, operation: string): () => void {
  const { streams } = node.events.peerHandlers;
  const working = { ...streams };
  Object.assign(streams, { [operation]: () => Promise.reject(new Error("the stream fails")) });
  return () => void Object.assign(streams, working);
}

/** Appends a sale every 100 ms until the work has ended. */
async function sellDuring<Result>(mesh: VirtualMesh, till: VirtualNode, work: Promise<Result>): Promise<Result> {
  let hasEnded = false;
  const ended = work.finally(() => (hasEnded = true));
  ended.catch(() => {});
  for (let sales = 0; !hasEnded; await mesh.sleep(100)) {
    if (++sales > 600) throw new Error("the work has not ended within a minute");
    await till.append("sales", "more");
  }
  return ended;
}

test("a read of the last events takes them from all keepers if the topic has no more", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, depot, desk } = await shop(mesh, { depot: KEEPER, desk: {} });
    for (const keeper of [office, depot]) {
      refuse(keeper, TOPIC_OPERATIONS.give);
      Object.assign(keeper.events.peerHandlers.requests, { [TOPIC_OPERATIONS.compare]: () => new Promise(() => {}) });
    }
    for (const item of ["a", "b", "c"]) await office.append("sales", item);
    for (const item of ["x", "y"]) await depot.append("sales", item);
    expect(await textsOf(desk, "sales", { last: 100 })).toEqual(["a", "b", "c", "x", "y"]);
    expect(await textsOf(desk, "sales", { last: 2 })).toEqual(["b", "c"]);
  }));

test("a read of the last events fails if its keeper falls silent after its first answer", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, desk } = await shop(mesh, { desk: {} });
    await office.append("sales", "tea");
    const { streams } = office.events.peerHandlers;
    const serve = streams[TOPIC_OPERATIONS.read]!;
    let reads = 0;
    const serveOnce: typeof serve = (...request) => (reads++ === 0 ? serve(...request) : new Promise(() => {}));
    Object.assign(streams, { [TOPIC_OPERATIONS.read]: serveOnce });
    const reading = textsOf(desk, "sales", { last: 1, timeoutMs: 5_000 });
    await expect(reading).rejects.toMatchObject({ code: "MESH_E_TIMEOUT" });
  }));

test("a keeper's read fails if another keeper sends nothing, although a till keeps appending", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, depot, till } = await shop(mesh, { depot: KEEPER, till: {} });
    Object.assign(depot.events.peerHandlers.requests, { [TOPIC_OPERATIONS.compare]: () => new Promise(() => {}) });
    refuse(depot, TOPIC_OPERATIONS.read);
    const reading = sellDuring(mesh, till, textsOf(office, "sales", { timeoutMs: 5_000 }));
    await expect(reading).rejects.toMatchObject({ code: expect.stringMatching(/^MESH_E_/) });
  }));

test("a keeper that has just started also reads from a keeper that it learns of during the read", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, depot, annex } = await shop(mesh, { depot: KEEPER, annex: KEEPER });
    for (const keeper of [office, depot]) refuse(keeper, TOPIC_OPERATIONS.give);
    mesh.setLatency(office, depot, 100);
    office.members.remove(annex.id, "left", mesh.clock.nowMs());
    office.members.isKnown = false;
    await annex.append("sales", "tea");
    const reading = textsOf(office, "sales");
    await mesh.sleep(150);
    mesh.setLatency(office, annex, 200);
    office.members.learn(annex.entry, mesh.clock.nowMs());
    office.members.isKnown = true;
    expect(await reading).toEqual(["tea"]);
  }));

test("a busy till hands its events over although an earlier attempt has failed", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, till } = await shop(mesh, { till: {} });
    mesh.setLatency(office, till, 60);
    const repair = refuse(office, TOPIC_OPERATIONS.give);
    await sellDuring(mesh, till, mesh.sleep(1_000));
    repair();
    const readBack = async () => {
      await mesh.sleep(5_050);
      await till.append("sales", "tea");
      await textsOf(till, "sales", { last: 1 });
      return textsOf(office, "sales", { from: "disk" });
    };
    expect(await sellDuring(mesh, till, readBack())).toContain("tea");
  }));

test("a client's read of the last events of a key finds them in a long log", () =>
  VirtualMesh.test(async (mesh) => {
    const { office } = await shop(mesh, {});
    const sales = Array.from({ length: 30 }, (_, n) => `${n}`.padEnd(40_000));
    for (const key of ["berlin", "paris"]) for (const sale of sales) await office.append("sales", sale, { key });
    const found: string[] = [];
    for await (const events of office.events.topic("sales").read({ key: "berlin", last: 20, offset: {} }))
      found.push(...events.map(({ body }) => Buffer.from(body).toString().trim()));
    expect(found).toEqual(sales.slice(-20).map((sale) => sale.trim()));
  }));
