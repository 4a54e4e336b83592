/** Tests the warning of a keeper that cannot tell whether it has found the whole archive. */
import { expect, test } from "vitest";
import { VirtualMesh } from "../testing/virtual-mesh.js";
import type { VirtualNode } from "../testing/virtual-node.js";

const KEEPER = { keep: { sales: { archive: true } }, archiveEveryMs: 1_000 };
const warningsOf = ({ notices }: VirtualNode) =>
  notices.flatMap((notice) => (notice.kind === "unconfirmed-archive" ? notice.error.message : []));

test("a keeper with an empty disk says where the archive ends, unless the last uploader runs", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", KEEPER);
    for (const item of ["tea", "cake", "milk"]) {
      await office.append("sales", item);
      await mesh.sleep(5_000);
    }
    const second = mesh.start("second", KEEPER);
    await mesh.sleep(20_000);
    for (const node of [second, office]) await node.close();
    const restarted = mesh.start("second");
    await mesh.sleep(20_000);
    await restarted.close();
    expect([second, restarted].flatMap(warningsOf)).toEqual([]);

    // The copy of the bucket still lacks the last object.
    const last = mesh.bucket.namesIn("shop/sales").findLast((name) => name.startsWith("0000000003"));
    mesh.bucket.objects.delete(`shop/sales/${last}`);
    const successor = mesh.start("successor", KEEPER);
    await mesh.sleep(20_000);
    await successor.close();
    expect(warningsOf(successor)).toEqual([expect.stringMatching(/shop\/sales.* with object 2, after 2 events/)]);
  }));

test("a keeper with an empty disk says that it begins a new archive, as it does at a wrong address", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", KEEPER);
    await office.append("sales", "tea");
    await mesh.sleep(5_000);
    await office.close();
    const restarted = mesh.start("office");
    await mesh.sleep(20_000);
    await restarted.close();
    expect(warningsOf(restarted)).toEqual([]);

    mesh.bucket.objects.clear();
    const successor = mesh.start("successor", KEEPER);
    await mesh.sleep(20_000);
    for (const keeper of [office, successor])
      expect(warningsOf(keeper)).toEqual([expect.stringMatching(/begins a new archive of shop\/sales/)]);
  }));

test("a keeper that gets an archive later, and a keeper that joins it with an empty disk, do not warn", () =>
  VirtualMesh.test(async (mesh) => {
    const before = mesh.start("office", { keep: ["*"] });
    await before.append("prices", "tea");
    await before.close();
    const office = mesh.start("office", KEEPER);
    await mesh.sleep(20_000);
    const depot = mesh.start("depot", KEEPER);
    await mesh.sleep(20_000);
    expect([office, depot].flatMap(warningsOf)).toEqual([]);
  }));

test("of two keepers with empty disks, the first says that it begins a new archive", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", KEEPER);
    await mesh.sleep(100);
    const depot = mesh.start("depot", KEEPER);
    await mesh.sleep(20_000);
    expect([office, depot].map((keeper) => warningsOf(keeper).length)).toEqual([1, 0]);
  }));

test("a keeper that restarts before it has ever reached its bucket still says that it begins a new archive", () =>
  VirtualMesh.test(async (mesh) => {
    mesh.bucket.outage = "refuses";
    const office = mesh.start("office", KEEPER);
    await office.append("sales", "tea");
    await mesh.sleep(5_000);
    await office.close();
    expect(warningsOf(office)).toEqual([]);

    mesh.bucket.outage = undefined;
    const restarted = mesh.start("office");
    await mesh.sleep(20_000);
    expect(warningsOf(restarted)).toEqual([expect.stringMatching(/begins a new archive of shop\/sales/)]);
  }));

test.each([
  ["a quiet topic", { sales: { archive: true }, mails: { archive: true } }],
  ["a pattern", { "*": { archive: true } }],
])("only the first start says that an archive is empty, also with a group and %s", (_, keep) =>
  VirtualMesh.test(async (mesh) => {
    const counts = [];
    for (const run of [1, 2, 3]) {
      const office = mesh.start("office", { keep });
      await office.append("sales", "tea");
      await office.work("sales", { group: `fraud${run}` }, () => {});
      await office.work("mails", { group: "send" }, () => {});
      await mesh.sleep(20_000);
      await office.close();
      counts.push(office.logged.length);
    }
    expect(counts).toEqual([1, 0, 0]);
  }),
);
