import { expect, test, vi } from "vitest";
import { textsOf } from "../../testing/topic-helpers.js";
import { VirtualMesh } from "../../testing/virtual-mesh.js";
import { WriterPasses } from "./writer-passes.js";

test("the file of passes does not grow for ever", () =>
  VirtualMesh.test(async (mesh) => {
    const files = mesh.machine("office").drive.textsAt("topics/shop");
    files.set(".passes", Array.from({ length: 33_000 }, (_, writer) => `${writer} cGFzcw== \n`).join(""));
    const realms = { isClosed: () => true, credentialOf: () => undefined, admissionOf: () => undefined };
    const passes = new WriterPasses({ host: mesh.start("office").host, realms } as never);
    passes.remember("shop/sales", "a node without a pass");
    const lines = files.get(".passes")!.split("\n");
    expect([lines.length, lines[0], lines.at(-2)]).toEqual([32_769, "232 cGFzcw== ", "32999 cGFzcw== "]);
  }));

test.each(["sales", "*"])("a keeper of %s stores the pass that comes with its very first event", (name) =>
  VirtualMesh.test(async (mesh) => {
    mesh.isClosed = true;
    const [office, till] = [mesh.start("office", { keep: [name] }), mesh.start("till")];
    await till.append("sales", "tea", { copies: 1 });
    await till.close();
    await office.close();
    mesh.start("office");
    expect(await textsOf(mesh.start("desk"), "sales")).toEqual(["tea"]);
  }),
);

test.each([1, 2, 3, 4, 5, 6])("a confirmed event stays readable after power failures (seed %i)", (seed) =>
  VirtualMesh.test(async (mesh) => {
    mesh.isClosed = true;
    const [office, till] = [mesh.start("office", { keep: ["sales"] }), mesh.start("till")];
    await till.append("sales", "tea", { copies: 1 });
    for (const node of [office, till]) node.crash({ losesPower: true });
    mesh.start("office");
    expect(await textsOf(mesh.start("desk"), "sales")).toEqual(["tea"]);
  }, seed),
);

test("a keeper confirms no event until it can store the writer's pass", () =>
  VirtualMesh.test(async (mesh) => {
    mesh.isClosed = true;
    const files = mesh.machine("office").drive.textsAt("topics/shop");
    const writes = vi.spyOn(files, "set").mockImplementation(() => {
      throw new Error("EACCES");
    });
    mesh.start("office", { keep: ["sales"] });
    const till = mesh.start("till");
    await expect(till.append("sales", "tea", { copies: 1, timeoutMs: 5_000 })).rejects.toThrow();
    writes.mockRestore();
    await till.append("sales", "cake", { copies: 1, timeoutMs: 120_000 });
    expect(files.get(".passes")).toContain(till.id);
  }));
