/** Tests that damage in a keeper's log does not stop its uploads. */
import { expect, test } from "vitest";
import { eventually, folderOfTopic } from "../testing/topic-helpers.js";
import { VirtualMesh } from "../testing/virtual-mesh.js";

const FILE_BYTES = 64 * 1024;
/** The offset of the hash in a batch. The signature covers the hash, so the signature looks damaged too. */
const HASH_AT = 72;

test("a keeper reports its own batch with a damaged hash, and goes on uploading", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: { sales: { archive: true } }, fileBytes: FILE_BYTES });
    await office.append("sales", "first");
    const disk = mesh.machine("office").drive.diskAt(folderOfTopic("sales"));
    const file = disk.names.find((name) => name.endsWith(".log"))!;
    const at = disk.bytesOf(file).length;
    // Without the bucket, the keeper uploads nothing before the damage.
    mesh.split("office");
    for (let n = 0; n < 2; n++) await office.append("sales", "x".repeat(FILE_BYTES));
    disk.damage(file, at + HASH_AT);
    mesh.heal();
    await mesh.sleep(60_000);
    await eventually(mesh, () => expect(mesh.bucket.namesIn("shop/sales")).not.toEqual([]));
    expect(office.notices.map(({ kind }) => kind)).toEqual(["damaged-file", "unconfirmed-archive"]);
  }));
