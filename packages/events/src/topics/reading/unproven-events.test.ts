/**
 * Tests that a read with `live: false` fails instead of ending normally if it had to drop events that it could not
 * verify, and that a live read gets those events when their proof returns.
 */
import { expect, test } from "vitest";
import { backUp, folderOfTopic, listEachOther, restore, textsOf } from "../../testing/topic-helpers.js";
import { VirtualMesh } from "../../testing/virtual-mesh.js";
import type { VirtualNode } from "../../testing/virtual-node.js";

const keep = ["sales"];
const UNPROVEN = { code: "MESH_E_UNPROVEN_EVENTS" };

/**
 * Sets up an office that has an event of a departed till, but has lost the till's pass. The other keepers are stopped.
 */
async function loseThePass(mesh: VirtualMesh, ...others: string[]): Promise<VirtualNode> {
  mesh.isClosed = true;
  const keepers = ["office", ...others].map((name) => mesh.start(name, { keep }));
  const till = mesh.start("till");
  await till.append("sales", 1, { key: "a", copies: keepers.length });
  for (const node of [till, ...keepers]) await node.close();
  mesh.machine("office").drive.textsAt("topics/shop").delete(".passes");
  const office = mesh.start("office");
  await office.append("sales", 2, { key: "b" });
  return office;
}

test.each<[string, (node: VirtualNode) => Promise<unknown>]>([
  ["a read of all events", (node) => textsOf(node, "sales")],
  ["a read of the last events", (node) => textsOf(node, "sales", { last: 5 })],
  ["a read of a key", (node) => textsOf(node, "sales", { key: "a" })],
  ["a named reader", (node) => textsOf(node, "sales", { reader: "billing" })],
  ["a table", (node) => node.table("sales")],
])("%s fails without a writer's pass, also at another keeper and on a leaf", (_, read) =>
  VirtualMesh.test(async (mesh) => {
    await loseThePass(mesh);
    await expect(read(mesh.start("page"))).rejects.toMatchObject(UNPROVEN);
    await expect(read(mesh.start("truck", { leaf: {} }))).rejects.toMatchObject(UNPROVEN);
    await expect(read(mesh.start("branch", { keep }))).rejects.toMatchObject(UNPROVEN);
    for (const name of ["a", "b", "c"])
      await expect(read(mesh.start(name, { leaf: {} }))).rejects.toMatchObject(UNPROVEN);
  }),
);

test("the read returns the other events first, and its error names the keeper and the writer", () =>
  VirtualMesh.test(async (mesh) => {
    await loseThePass(mesh);
    const events = mesh.start("page").read("sales", { live: false });
    expect((await events.next()).value?.text()).toBe("2");
    await expect(events.next()).rejects.toThrow(
      `office has events of shop/sales by ${mesh.machine("till").id} and no pass`,
    );
  }));

test("a read succeeds if another keeper has the pass", () =>
  VirtualMesh.test(async (mesh) => {
    const office = await loseThePass(mesh, "branch");
    const nodes = [mesh.start("branch"), mesh.start("page"), mesh.start("new", { keep })];
    await listEachOther(mesh, office, ...nodes);
    for (const node of nodes) expect((await textsOf(node, "sales")).sort()).toEqual(["1", "2"]);
  }));

test("unproven events of a revoked writer do not make the topic unreadable", () =>
  VirtualMesh.test(async (mesh) => {
    await loseThePass(mesh);
    const nodes = [mesh.start("page"), mesh.start("branch", { keep })];
    await mesh.sleep(5_000);
    mesh.revoke("till", "office");
    await mesh.sleep(5_000);
    for (const node of nodes) expect(await textsOf(node, "sales")).toEqual(["2"]);
  }));

test("an empty keeper in place of the one with unproven events makes the topic readable", () =>
  VirtualMesh.test(async (mesh) => {
    const office = await loseThePass(mesh);
    const nodes = [mesh.start("page"), mesh.start("branch", { keep })];
    await mesh.sleep(5_000);
    await office.close();
    await mesh.sleep(5_000);
    for (const node of nodes) expect(await textsOf(node, "sales")).toEqual(["2"]);
  }));

test("a read fails if the files of another topic were restored, because their signatures do not fit", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["sales", "visits"], fileBytes: 1_024 });
    const till = mesh.start("till");
    for (let n = 0; n < 10; n++) await till.append("visits", "x".repeat(500), { copies: 1 });
    await office.close();
    await restore(mesh, "office", "sales", await backUp(mesh, "office", "visits"));
    mesh.start("office");
    await expect(textsOf(mesh.start("page"), "sales")).rejects.toThrow("and no signature");
  }));

type Consume = (node: VirtualNode, got: string[]) => unknown;

const reads =
  (options: Parameters<VirtualNode["read"]>[1]): Consume =>
  (node, got) =>
    void (async () => {
      for await (const event of node.read("sales", options)) got.push(event.text());
    })().catch(() => {});

test.each<[string, Consume]>([
  ["a live read", reads({})],
  ["a live read of a key", reads({ key: "a" })],
  ["a live read of the last events", reads({ last: 5 })],
  ["a named reader", (node, got) => reads({ reader: node.name })(node, got)],
  [
    "an open table",
    async (node, got) => (await node.table("sales", { from: "disk" })).onChange((_, value) => got.push(`${value}`)),
  ],
])("%s gets the dropped event once, when a keeper with the pass returns", (_, consume) =>
  VirtualMesh.test(async (mesh) => {
    await loseThePass(mesh, "branch");
    const nodes = [mesh.start("page"), mesh.start("truck", { leaf: {} }), mesh.start("new", { keep })];
    const got = nodes.map((): string[] => []);
    for (const [at, node] of nodes.entries()) await consume(node, got[at]!);
    await mesh.sleep(20_000);
    expect(got.flat()).not.toContain("1");
    mesh.start("branch");
    await mesh.sleep(120_000);
    expect(got.map((texts) => texts.filter((text) => text === "1"))).toEqual([["1"], ["1"], ["1"]]);
  }),
);

test("a live read delivers the other writers meanwhile, and a returning writer's events in order", () =>
  VirtualMesh.test(async (mesh) => {
    const office = await loseThePass(mesh);
    const got: string[] = [];
    reads({})(mesh.start("page"), got);
    await mesh.sleep(20_000);
    await office.append("sales", 3);
    await mesh.sleep(1_000);
    expect(got).toEqual(["2", "3"]);
    await mesh.start("till").append("sales", 4, { copies: 1 });
    await mesh.sleep(1_000);
    expect(got).toEqual(["2", "3", "1", "4"]);
  }));

test("revoking a writer ends the problem of its lost pass", () =>
  VirtualMesh.test(async (mesh) => {
    const office = await loseThePass(mesh);
    const kinds = () => office.host.problems.list().map(({ kind }) => kind);
    await mesh.sleep(30_000);
    expect(kinds()).toContain("missing-passes");
    mesh.revoke("till", "office");
    await mesh.sleep(30_000);
    expect(kinds()).not.toContain("missing-passes");
  }));

test.each([
  { damaged: ["office"], hasSums: true, expected: ["1", "2", "3"] },
  { damaged: ["branch"], hasSums: true, expected: ["1", "2", "3"] },
  { damaged: ["office"], hasSums: false, expected: ["1", "2", "3"] },
  { damaged: ["branch"], hasSums: false, expected: ["1", "2", "3"] },
  { damaged: ["office", "branch"], hasSums: false, expected: ["2", "3"] },
])("a live read gets $expected if a signature is damaged at $damaged (checksums: $hasSums)", (row) =>
  VirtualMesh.test(async (mesh) => {
    const keepers = ["office", "branch"].map((name) => mesh.start(name, { keep, fileBytes: 1_024 }));
    const [till, kiosk] = [mesh.start("till"), mesh.start("kiosk")];
    await till.append("sales", 1, { copies: 2 });
    for (const n of [2, 3]) await kiosk.append("sales", n, { copies: 2, headers: { note: "x".repeat(1_000) } });
    for (const node of [till, kiosk, ...keepers]) await node.close();
    for (const name of row.damaged) {
      const disk = mesh.machine(name).drive.diskAt(folderOfTopic("sales"));
      // The checksums begin with the offset of the first batch, whose bytes 8 to 71 are its signature.
      disk.damage("0000000001.log", Buffer.from(disk.bytesOf("0000000001.sums")).readUInt32BE() + 20);
      if (!row.hasSums) await disk.remove("0000000001.sums");
    }
    await listEachOther(mesh, mesh.start("office"), mesh.start("branch"));
    const nodes = [mesh.start("page"), mesh.start("truck", { leaf: {} })];
    const got = nodes.map((): string[] => []);
    await mesh.sleep(3_000);
    for (const [at, node] of nodes.entries()) reads({})(node, got[at]!);
    await mesh.sleep(30_000);
    expect(got.map((texts) => texts.sort())).toEqual([row.expected, row.expected]);
  }),
);
