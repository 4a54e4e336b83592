import { expect, test } from "vitest";
import { VirtualMesh } from "../testing/index.js";

const keep = ["sales"];

test("work refuses invalid options, and a handler that is not a function", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    const code = "MESH_E_BAD_OPTION";
    await expect(office.work("sales", { group: "Fraud" }, () => {})).rejects.toMatchObject({ code });
    await expect(office.work("sales", { group: "a", parallel: 0 }, () => {})).rejects.toMatchObject({ code });
    await expect(office.work("sales", undefined as never, () => {})).rejects.toMatchObject({ code });
    await expect(office.work("sales", { group: "a" }, undefined as never)).rejects.toMatchObject({
      code: "MESH_E_BAD_ARGUMENT",
    });
  }));
