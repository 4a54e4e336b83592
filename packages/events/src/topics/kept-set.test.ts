/** Tests that a node with `keep: ["*"]` keeps every topic of its mesh. */
import { expect, test } from "vitest";
import { eventually, listEachOther, textsOf } from "../testing/topic-helpers.js";
import { VirtualMesh } from "../testing/virtual-mesh.js";

const keep = ["*"];

test("a topic that no node has named is kept as soon as a node appends to it", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, till, page] = [mesh.start("office", { keep }), mesh.start("till"), mesh.start("page")];
    await till.append("prices", "tea", { copies: 1 });
    await till.append("sales", "milk", { copies: 1 });
    await till.close();
    expect(await textsOf(page, "prices")).toEqual(["tea"]);
    expect(await textsOf(office, "sales", { from: "disk" })).toEqual(["milk"]);
    expect(await textsOf(page, "orders")).toEqual([]);
  }));

test("a keeper that was away gets the topics that began meanwhile from another keeper", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, first] = [mesh.start("office", { keep }), mesh.start("archive", { keep })];
    await listEachOther(mesh, office, first);
    await first.close();
    const till = mesh.start("till");
    await till.append("prices", "tea", { copies: 1 });
    await till.close();
    const archive = mesh.start("archive");
    const hasTea = async () => expect(await textsOf(archive, "prices", { from: "disk" })).toEqual(["tea"]);
    await eventually(mesh, hasTea, 10_000);
  }));
