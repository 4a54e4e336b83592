/** Tests the warning of a keeper that takes over an archive whose end nobody can confirm. */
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
    expect([office, second, restarted].flatMap(warningsOf)).toEqual([]);

    // The copy of the bucket still lacks the last object.
    const last = mesh.bucket.namesIn("shop/sales").findLast((name) => name.startsWith("0000000003"));
    mesh.bucket.objects.delete(`shop/sales/${last}`);
    const successor = mesh.start("successor", KEEPER);
    await mesh.sleep(20_000);
    await successor.close();
    expect(warningsOf(successor)).toEqual([expect.stringMatching(/shop\/sales.* with object 2, after 2 events/)]);
  }));
