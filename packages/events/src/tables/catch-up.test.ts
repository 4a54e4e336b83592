import { expect, test } from "vitest";
import type { KeepLimits } from "../api/types.js";
import { VirtualMesh, type VirtualNode } from "../testing/index.js";
import { recordTraffic } from "../testing/traffic.js";

const keeping = (limits: KeepLimits = {}) => ({ keep: { prices: limits }, fileBytes: 2_048 });
const BYTES = { bytes: 6_000 };
const warningsOf = ({ notices }: VirtualNode) => notices.filter(({ kind }) => kind === "table-missed-events");

async function set(node: VirtualNode, key: string, value: unknown, copies = 0): Promise<void> {
  const table = await node.table("prices");
  await table.set(key, value, { copies });
  await table.close();
}

/** Changes one key until the keepers have filled many files. */
async function churn(mesh: VirtualMesh, node: VirtualNode): Promise<void> {
  for (let n = 0; n < 60; n++) {
    await node.append("prices", `${n} ${"x".repeat(400)}`, { key: "stock" });
    await mesh.sleep(300);
  }
}

/**
 * Sets up a till whose stored table has the price 1 for tea, while the office has since changed the price to 2. The
 * till follows no tables, so only opening the table brings the new price.
 */
async function startWithOldPrice(mesh: VirtualMesh) {
  const [office, till] = [mesh.start("office", keeping()), mesh.start("till", { followsStored: false })];
  await set(till, "tea", 1, 1);
  await set(office, "tea", 2);
  return { office, till };
}

async function timed<T>(mesh: VirtualMesh, work: Promise<T>): Promise<[T, number]> {
  const startedAtMs = mesh.clock.nowMs();
  return [await work, mesh.clock.nowMs() - startedAtMs];
}

test("a table catches up each time it opens, also directly after its node has started", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, till } = await startWithOldPrice(mesh);
    expect((await till.table("prices")).get("tea")).toBe(2);
    await till.close();
    await set(office, "tea", 3);
    const table = await mesh.start("till").table("prices");
    expect([table.get("tea"), table.isCurrent]).toEqual([3, true]);
  }));

test("a second handle has what the keeper has stored, or says that it may be old", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, till } = await startWithOldPrice(mesh);
    const first = await till.table("prices");
    mesh.breakConnection(office, till);
    await set(office, "tea", 3);
    const second = await till.table("prices");
    expect([second.get("tea"), second.isCurrent]).toEqual([3, true]);
    office.freeze(5_000);
    expect((await till.table("prices")).isCurrent).toBe(false);
    await mesh.until(() => first.isCurrent);
  }));

test("a table catches up for a second handle if the first one came from the disk", () =>
  VirtualMesh.test(async (mesh) => {
    const { till } = await startWithOldPrice(mesh);
    const stored = await till.table("prices", { from: "disk" });
    expect([stored.get("tea"), stored.isCurrent]).toEqual([1, false]);
    expect((await till.table("prices")).get("tea")).toBe(2);
  }));

test("without a keeper, a table opens at once, and is current only while a keeper runs", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, till } = await startWithOldPrice(mesh);
    await office.close();
    await mesh.sleep(5_000);
    const [table, tookMs] = await timed(mesh, till.table("prices"));
    expect([table.get("tea"), table.isCurrent]).toEqual([1, false]);
    expect(tookMs).toBeLessThan(200);
    const again = mesh.start("office");
    await mesh.until(() => table.isCurrent, 5_000);
    expect(table.get("tea")).toBe(2);
    await again.close();
    await mesh.until(() => !table.isCurrent, 5_000);
  }));

test("a silent keeper delays the opening by three seconds, and does not delay the closing", () =>
  VirtualMesh.test(async (mesh) => {
    const { till } = await startWithOldPrice(mesh);
    mesh.split("till");
    const [table, tookMs] = await timed(mesh, till.table("prices"));
    expect([table.get("tea"), table.isCurrent]).toEqual([1, false]);
    expect(tookMs).toBeLessThan(3_200);
    expect((await timed(mesh, table.close()))[1]).toBeLessThan(200);
  }));

test.each([
  ["member", "open"],
  ["member", "followed"],
  ["leaf", "open"],
  ["leaf", "followed"],
])("a %s whose uplink is down waits at most once for a table that is %s", (kind, state) =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", keeping());
    const till = mesh.start("till", { follow: ["prices"], ...(kind === "leaf" && { leaf: {} }) });
    await set(till, "tea", 1, 1);
    if (state === "open") await till.table("prices");
    mesh.split("till");
    let waitedMs = 0;
    for (let sale = 0; sale < 60; sale++) {
      const [table, tookMs] = await timed(mesh, till.table("prices"));
      waitedMs += tookMs;
      await table.close();
      await mesh.sleep(100 * sale);
    }
    expect(waitedMs).toBeLessThan(3_200);
    await set(office, "tea", 2);
    mesh.heal();
    await mesh.sleep(60_000);
    const table = await till.table("prices");
    expect([table.get("tea"), table.isCurrent]).toEqual([2, true]);
  }),
);

test("a further handle costs a leaf no data", () =>
  VirtualMesh.test(async (mesh) => {
    await set(mesh.start("office", keeping()), "tea", 1);
    const truck = mesh.start("truck", { leaf: {} });
    await truck.table("prices");
    await mesh.sleep(1_000);
    const traffic = recordTraffic(truck);
    expect((await truck.table("prices")).isCurrent).toBe(true);
    expect(traffic).toEqual([]);
  }));

test("a table that has caught up with an empty topic opens without a keeper", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, till] = [mesh.start("office", keeping()), mesh.start("till")];
    await (await till.table("prices")).close();
    await office.close();
    expect((await till.table("prices")).size).toBe(0);
  }));

test("a table says that a limit has deleted all events of a writer, until the keeper compacts instead", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, old] = [mesh.start("office", keeping(BYTES)), mesh.start("old")];
    const following = await old.table("prices");
    await old.append("prices", 19, { key: "vat", copies: 1 });
    await churn(mesh, office);
    const till = mesh.start("till");
    for (const node of [till, office]) {
      const table = await node.table("prices");
      expect([table.has("vat"), table.hasMissedEvents]).toEqual([false, true]);
      expect(warningsOf(node)).toMatchObject([{ topic: "shop/prices", keeper: office.entry.name }]);
    }
    await mesh.sleep(60_000);
    expect([following.get("vat"), following.hasMissedEvents, warningsOf(old)]).toEqual([19, false, []]);
    await Promise.all([till.close(), office.close()]);
    const offline = await mesh.start("till").table("prices");
    expect(offline.hasMissedEvents).toBe(true);
    mesh.start("office", keeping({ compact: true }));
    await mesh.until(() => !offline.hasMissedEvents);
  }));

test("an open table notices the events that were deleted while it was cut off", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, till] = [mesh.start("office", keeping(BYTES)), mesh.start("till")];
    const table = await till.table("prices");
    mesh.split("till");
    await churn(mesh, office);
    mesh.heal();
    await mesh.until(() => table.hasMissedEvents);
  }));

test.each<[KeepLimits, KeepLimits]>([
  [{ compact: true }, { compact: true }],
  [BYTES, { compact: true }],
  [BYTES, {}],
])("a table has all keys and no warning if its keepers have the limits %o and %o", (one, other) =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", keeping(one));
    mesh.start("branch", keeping(other));
    await set(office, "vat", 19, 1);
    await churn(mesh, office);
    const till = mesh.start("till");
    const table = await till.table("prices");
    await churn(mesh, office);
    await mesh.sleep(60_000);
    expect([table.get("vat"), table.hasMissedEvents, warningsOf(till)]).toEqual([19, false, []]);
  }),
);
