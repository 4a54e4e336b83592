import { expect, test } from "vitest";
import { VirtualMesh } from "../testing/index.js";

test("an append gets its copies after another one was too large", () =>
  VirtualMesh.test(async (mesh) => {
    mesh.start("office", { keep: ["sales"] });
    const till = mesh.start("till");
    await till.append("sales", "tea", { copies: 1 });
    const large = till.append("sales", Buffer.alloc(2 * 2 ** 20), { copies: 1 });
    await expect(large).rejects.toMatchObject({ code: "MESH_E_BODY_TOO_LARGE" });
    expect(await till.append("sales", "milk", { copies: 1 })).toBe(2);
  }));
