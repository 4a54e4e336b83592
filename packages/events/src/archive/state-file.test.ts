/** Tests a small file on the virtual drive, also with faults planted in the writer of small files. */
import { SmallFile, withChecksum } from "@meshwork/log";
import { expect, onTestFinished, test } from "vitest";
import { replace } from "../testing/planted-faults.js";
import { VirtualMesh } from "../testing/virtual-mesh.js";
import { StateFile } from "./state-file.js";

const PATH = "topics/shop/sales";
const UNKNOWN = { highest: 0, isBehind: true };

const checkStateFile = () =>
  VirtualMesh.test(async (mesh) => {
    const folder = mesh.start("office").host.diskAt(PATH);
    const { drive } = mesh.machine("office");
    folder.make();
    for (let highest = 1; highest <= 20; highest++) {
      new StateFile(folder).store({ highest, isBehind: false });
      drive.processEnded(true);
      expect(new StateFile(folder).state, "after a power cut").toEqual({ highest, isBehind: false });
    }
    const texts = drive.textsAt(PATH);
    for (const [name, text] of [...texts]) texts.set(name, text.replace(":20", ":21"));
    expect(new StateFile(folder).state, "after a flipped bit").toEqual(UNKNOWN);
  });

test("the state of an archive survives power cuts, and a flipped bit makes the keeper ask the bucket", checkStateFile);

test.each([
  ["the sync", withChecksum, false, "after a power cut"],
  ["the checksum", JSON.stringify, true, "after a flipped bit"],
])("a writer without %s is found", async (_, encode, isDurable, finding) => {
  onTestFinished(
    replace(SmallFile, "write", (_write, { folder, name }) => (content) => {
      folder.replaceTextSync(name, encode(content), { isDurable });
    }),
  );
  await expect(checkStateFile()).rejects.toThrow(finding);
});
