import { expect, test } from "vitest";
import { VirtualMesh, type VirtualNode } from "../testing/index.js";

const keep = ["*"];
const followedBy = (node: VirtualNode) => node.events.sizes().topicTablesFollowed;
const filesOf = (mesh: VirtualMesh, name: string) => mesh.machine(name).drive.textsAt("tables/shop");
const setTea = (office: VirtualNode, cents: number, topic = "prices") => office.append(topic, cents, { key: "tea" });

async function useOnce(node: VirtualNode, topic = "prices"): Promise<unknown> {
  const table = await node.table(topic);
  await table.close();
  return table.get("tea");
}

test("a member follows a table until it forgets it, and a leaf follows only the tables that it is told", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, till] = [mesh.start("office", { keep }), mesh.start("till")];
    const truck = mesh.start("truck", { leaf: {}, follow: ["routes"] });
    await Promise.all([useOnce(till), useOnce(truck), useOnce(till, "mesh.groups.prices")]);
    expect([till, truck].map(followedBy)).toEqual([1, 1]);
    await setTea(office, 2);
    expect(await useOnce(till)).toBe(2);
    await (await till.table("prices")).forget();
    expect([followedBy(till), filesOf(mesh, "till").has("prices.table")]).toEqual([0, false]);
    await expect((await truck.table("routes")).forget()).rejects.toThrow("told to follow routes");
  }));

test("a followed table has the limits of its next program, and keeps its copy if they are too low", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, till] = [mesh.start("office", { keep }), mesh.start("till")];
    await (await till.table("prices", { maxKeys: 1 })).close();
    for (const key of ["tea", "cake"]) await office.append("prices", 1, { key });
    await mesh.sleep(1_000);
    await office.close();
    await expect(till.table("prices", { maxKeys: 1 })).rejects.toMatchObject({ code: "MESH_E_OVERLOADED" });
    const stored = till.host.shares.pool("stored");
    const followedBytes = stored.taken;
    const table = await till.table("prices");
    expect([table.size, stored.taken < followedBytes]).toEqual([2, true]);
  }));

test.each([{ maxKeys: 1 }, { maxBytes: 1 }])("a program with the limit %o does not remove a stored copy", (limit) =>
  VirtualMesh.test(async (mesh) => {
    const [office, truck] = [mesh.start("office", { keep }), mesh.start("truck", { leaf: {} })];
    for (const key of ["tea", "cake"]) await office.append("prices", 1, { key });
    await useOnce(truck);
    await office.close();
    await expect(truck.table("prices", limit)).rejects.toMatchObject({ code: "MESH_E_OVERLOADED" });
    expect(await useOnce(truck)).toBe(1);
  }),
);

test("a node goes on following a table that has outgrown the limit of a program, until it forgets the table", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, till] = [mesh.start("office", { keep }), mesh.start("till")];
    const small = await till.table("prices", { maxKeys: 1 });
    for (const key of ["cake", "milk", "tea"]) await office.append("prices", 2, { key });
    await mesh.sleep(1_000);
    await office.close();
    expect(() => small.size).toThrow("more than 1 keys");
    expect([followedBy(till), await useOnce(till)]).toEqual([1, 2]);
    await small.forget();
    await mesh.sleep(1_000);
    expect([followedBy(till), filesOf(mesh, "till").has("prices.table")]).toEqual([0, false]);
  }));

test("a followed table that the node has never had does not open without a keeper", () =>
  VirtualMesh.test(async (mesh) => {
    const till = mesh.start("till", { follow: ["prices"] });
    await expect(till.table("prices", { timeoutMs: 100 })).rejects.toThrow("prices");
    expect((await till.table("prices", { from: "disk" })).staleSinceMs).toBe(0);
  }));

test("a followed table opens with what its node has appended offline", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, till] = [mesh.start("office", { keep }), mesh.start("till")];
    await useOnce(till);
    await office.close();
    await setTea(till, 3);
    expect(await useOnce(till)).toBe(3);
  }));

test.each([
  ["one large value", 1, 50_000],
  ["many small values", 50, 1_000],
])("an offline table is not dated after a change that waited behind %s", (_, count, bytes) =>
  VirtualMesh.test(async (mesh) => {
    const [office, till] = [mesh.start("office", { keep }), mesh.start("till")];
    const table = await till.table("prices");
    await mesh.sleep(20_000);
    mesh.linkOf(office, till).bytesPerMs = 1;
    for (let at = 0; at < count; at++) await office.append("prices", "x".repeat(bytes), { key: `${at}` });
    await setTea(office, 2);
    const setAtMs = office.host.clock.wallMs();
    await mesh.sleep(30_000);
    mesh.split("till");
    await mesh.until(() => !table.isCurrent);
    expect(table.get("tea")).toBeUndefined();
    expect(table.staleSinceMs).toBeLessThanOrEqual(setAtMs);
    expect(table.staleSinceMs).toBeGreaterThan(setAtMs - 15_000);
  }),
);

test("the changes that a full disk has refused reach the file when the disk has room", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, till] = [mesh.start("office", { keep }), mesh.start("till")];
    await useOnce(till);
    mesh.machine("till").drive.setFull(true);
    await setTea(office, 2);
    await mesh.sleep(20_000);
    mesh.machine("till").drive.setFull(false);
    await mesh.sleep(6_000);
    expect(filesOf(mesh, "till").get("prices.table")).toContain("tea");
  }));

test("a node reports what a rule forbids it to keep or follow, and never calls that copy current", () =>
  VirtualMesh.test(async (mesh) => {
    Object.assign(mesh, { isClosed: true, provesTypes: true });
    const office = mesh.start("office", { keep });
    const rule = { topic: "prices", keepers: ["office"] };
    mesh.signRules([{ ...rule, readers: ["hub"] }], "office");
    const [hub, till] = [mesh.start("hub", { keep: ["prices"] }), mesh.start("till", { follow: ["prices"] })];
    const forbiddenAt = async ({ events }: VirtualNode) => (await events.figures()).filter((each) => each.isForbidden);
    await mesh.sleep(5_000);
    for (const node of [hub, till]) expect(await forbiddenAt(node)).toMatchObject([{ topic: "prices" }]);
    const table = await hub.table("prices");
    mesh.signRules([rule], "office");
    await setTea(office, 2);
    await mesh.sleep(5_000);
    expect([table.get("tea"), table.isCurrent, await forbiddenAt(till)]).toEqual([2, false, []]);
    await office.close();
    await mesh.sleep(5_000);
    await expect(hub.read("prices", { live: false, timeoutMs: 500 }).next()).rejects.toThrow("no keeper of");
    expect(await useOnce(till)).toBe(2);
  }));

test.each(["opens it meanwhile", "has it open"])(
  "a node follows a table again when its right to read returns, although a program %s",
  (how) =>
    VirtualMesh.test(async (mesh) => {
      Object.assign(mesh, { isClosed: true, provesTypes: true });
      const [office, till] = [mesh.start("office", { keep }), mesh.start("till")];
      const rule = { topic: "prices", keepers: ["office"] };
      await setTea(office, 1);
      await (how === "has it open" ? till.table("prices") : useOnce(till));
      mesh.signRules([{ ...rule, readers: ["hub"] }], "office");
      await mesh.sleep(5_000);
      if (how !== "has it open") {
        const stored = await till.table("prices", { from: "disk" });
        await expect(till.table("prices")).rejects.toMatchObject({ code: "MESH_E_NOT_ADMITTED" });
        await mesh.sleep(1);
        expect(() => stored.get("tea")).toThrow("are readers of");
      }
      mesh.signRules([rule], "office");
      await setTea(office, 2);
      await mesh.sleep(5_000);
      await office.close();
      expect([followedBy(till), await useOnce(till)]).toEqual([1, 2]);
    }),
);

test("a stored table does not hide that its keeper refuses the node, and is followed when that ends", () =>
  VirtualMesh.test(async (mesh) => {
    Object.assign(mesh, { isClosed: true, provesTypes: true });
    let office = mesh.start("office", { keep });
    const till = mesh.start("till");
    await setTea(office, 1);
    await till.table("prices");
    await office.close();
    office = mesh.start("office", { keep: { prices: { readers: ["hub"] } } });
    await mesh.sleep(10_000);
    await expect(till.table("prices")).rejects.toMatchObject({ code: "MESH_E_NOT_ADMITTED" });
    await office.close();
    office = mesh.start("office", { keep });
    await setTea(office, 2);
    await mesh.sleep(40_000);
    await office.close();
    expect(await useOnce(till)).toBe(2);
  }));
