/** Tests a push whose writer reads a batch back damaged, right after it has written that batch. */
import { expect, test, vi } from "vitest";
import { folderOfTopic, textsOf } from "../testing/topic-helpers.js";
import { VirtualMesh } from "../testing/virtual-mesh.js";

/** The log keeps no write of this size in memory, so the push has to read the event from the file. */
const LARGE = "a cup of tea ".repeat(10_000);

// Each number is an offset in the batch.
test.each([
  ["marker", 0],
  ["length", 6],
  ["hash", 72],
  ["writer", 104],
  ["incarnation", 136],
  ["first number", 159],
  ["count", 163],
  ["event", 5_000],
])("a new batch with a damaged %s is not stored, and the later events arrive", (_, offset) =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["sales"] });
    const till = mesh.start("till");
    for (let n = 0; n < 3; n++) await till.append("sales", "before", { copies: 1 });
    const disk = mesh.machine("till").drive.diskAt(folderOfTopic("sales"));
    const file = disk.names.find((name) => name.endsWith(".log"))!;
    const at = disk.bytesOf(file).length;
    const reading = vi.spyOn(disk, "checkReadable").mockImplementation((name) => {
      if (name !== file || disk.bytesOf(file).length < at + LARGE.length) return;
      disk.damage(file, at + offset);
      reading.mockRestore();
    });
    await till.appendAll("sales", [LARGE]);
    await till.append("sales", "after", { copies: 1 });
    expect(await textsOf(office, "sales")).toEqual(["before", "before", "before", "after"]);
    expect(till.notices.map(({ kind }) => kind)).toContain("damaged-file");
  }),
);
