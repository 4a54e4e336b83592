import { expect, test } from "vitest";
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
