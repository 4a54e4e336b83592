/** Tests a node that closes right after its start, as a short script does. */
import { expect, test } from "vitest";
import { VirtualMesh } from "../testing/virtual-mesh.js";

test("a keeper that closes while its logs still open does not warn", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["sales"] });
    await office.events.close();
    await mesh.sleep(1_000);
    expect(office.notices).toEqual([]);
  }));
