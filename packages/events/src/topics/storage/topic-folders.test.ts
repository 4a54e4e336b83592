import { expect, test } from "vitest";
import { backUp, eventually, folderOfTopic, textsOf } from "../../testing/topic-helpers.js";
import { VirtualMesh } from "../../testing/virtual-mesh.js";

/** Lets a till store two sales that no keeper has, and stops it. Resolves with the till's drive. */
async function offlineTill(mesh: VirtualMesh) {
  const till = mesh.start("till");
  for (const text of ["tea", "cake"]) await till.append("sales", text);
  await till.close();
  return mesh.machine("till").drive;
}

test.each(["topics/", "topics/shop/sales/"])("a till delivers its events once it can read %s again", (failing) =>
  VirtualMesh.test(async (mesh) => {
    const drive = await offlineTill(mesh);
    const office = mesh.start("office", { keep: ["sales"] });
    drive.setFailingReads((path) => path.startsWith(failing));
    const till = mesh.start("till");
    await expect(textsOf(till, "sales", { from: "disk" })).rejects.toMatchObject({ code: "MESH_E_DATA_DIR" });
    await mesh.sleep(30_000);
    drive.setFailingReads(false);
    await mesh.sleep(15_000);
    await eventually(mesh, async () => expect(await textsOf(office, "sales")).toEqual(["tea", "cake"]));
  }),
);

test("a till that has lost a topic's files warns at its start, and a rule still deletes that topic", () =>
  VirtualMesh.test(async (mesh) => {
    mesh.isClosed = true;
    const drive = await offlineTill(mesh);
    const disk = drive.diskAt(folderOfTopic("sales"));
    for (const name of await disk.list()) await disk.remove(name);
    drive.textsAt(folderOfTopic("sales")).clear();
    const till = mesh.start("till");
    await mesh.until(() => till.notices.some(({ kind }) => kind === "damaged-file"));
    expect(await till.append("sales", "rice")).toBe(3);
    mesh.signRules([{ topic: "sales", isDeleted: true }], "till");
    await mesh.sleep(10_000);
    expect(await drive.diskAt("ends/shop").list()).toEqual([]);
  }));

test("a keeper that has fetched its events again reports no damage when its folder is back", () =>
  VirtualMesh.test(async (mesh) => {
    const start = (name: string) => mesh.start(name, { keep: ["sales"] });
    const [office] = [start("office"), start("depot")];
    await mesh.start("till").append("sales", "tea", { copies: 2 });
    await office.close();
    for (const files of [new Map<string, Uint8Array>(), await backUp(mesh, "office", "sales")]) {
      const disk = mesh.machine("office").drive.diskAt(folderOfTopic("sales"));
      for (const name of await disk.list()) await disk.remove(name);
      for (const [name, bytes] of files) await disk.create(name, bytes);
      const again = start("office");
      await mesh.sleep(5_000);
      expect(again.notices.some(({ kind }) => kind === "damaged-file")).toBe(files.size === 0);
      expect(await textsOf(again, "sales", { from: "disk" })).toEqual(["tea"]);
      await again.close();
    }
  }));
