/** A keeper whose disk has damaged some events gets them again from another keeper. */
import { expect, test } from "vitest";
import { eventually, folderOfTopic, textsOf } from "../../testing/topic-helpers.js";
import { VirtualMesh } from "../../testing/virtual-mesh.js";

const keep = ["sales"];

/** Flips a bit of the event with this text in a machine's log. */
async function damage(mesh: VirtualMesh, name: string, text: string): Promise<void> {
  const disk = mesh.machine(name).drive.diskAt(folderOfTopic("sales"));
  const file = (await disk.list()).find((each) => each.endsWith(".log"))!;
  disk.damage(file, disk.bytesOf(file).indexOf(text));
}

test("a keeper gets damaged events from another keeper, although no node writes any more", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    mesh.start("archive", { keep });
    const till = mesh.start("till");
    for (const text of ["first", "second", "third"]) await till.append("sales", text, { copies: 2 });
    await till.close();
    // The keepers compare their events once more after the last event.
    await mesh.sleep(12_000);
    await damage(mesh, "office", "second");
    expect(await textsOf(office, "sales")).toEqual(["first", "third"]);
    expect(office.notices).toContainEqual(expect.objectContaining({ kind: "damaged-file", topic: "shop/sales" }));
    await eventually(mesh, async () => expect(await textsOf(office, "sales")).toEqual(["first", "third", "second"]));
  }));
