/** Tests what happens when new rules reach the nodes at different times. */
import { expect, test } from "vitest";
import { textsOf } from "../../testing/topic-helpers.js";
import { VirtualMesh } from "../../testing/virtual-mesh.js";

test("a writer that has learnt of its right before its keeper can append as soon as the keeper has learnt of it", () =>
  VirtualMesh.test(async (mesh) => {
    mesh.isClosed = true;
    const office = mesh.start("office", { keep: ["sales"] });
    const kiosk = mesh.start("kiosk");
    mesh.signRules([], "office");
    await kiosk.append("sales", "old", { copies: 1 });
    const machine = mesh.machine("office");
    const current = machine.rules!;
    machine.rules = {
      ...current,
      rules: [{ topic: "sales", writers: ["till"], formerWriters: ["kiosk"], keepers: ["office"] }],
    };
    office.rulesChanged();
    await expect(kiosk.append("sales", "stays", { copies: 1 })).rejects.toMatchObject({ code: "MESH_E_NOT_ADMITTED" });
    await expect(kiosk.append("sales", "early")).rejects.toMatchObject({ code: "MESH_E_NOT_ADMITTED" });
    machine.rules = current;
    office.rulesChanged();
    await Promise.all(["tea", "cake"].map((text) => kiosk.append("sales", text, { copies: 1 })));
    expect(await textsOf(office, "sales")).toEqual(["old", "stays", "tea", "cake"]);
  }));
