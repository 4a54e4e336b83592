import { MeshError } from "@meshwork/base";
import { expect, onTestFinished, test, vi } from "vitest";
import { VirtualMesh } from "../testing/index.js";
import { GroupLeader } from "./group-leader.js";
import { GroupLeaders } from "./group-leaders.js";

test("keepers that start together, each with a worker, run a waiting job once", () =>
  VirtualMesh.test(async (mesh) => {
    const start = () => ["one", "other"].map((name) => mesh.start(name, { keep: ["sales"] }));
    const before = start();
    await before[0]!.append("sales", "tea", { copies: 1 });
    await Promise.all(before.map((keeper) => keeper.close()));
    const runs: string[] = [];
    for (const keeper of start()) void keeper.work("sales", { group: "fraud" }, () => void runs.push(keeper.name));
    await mesh.sleep(30_000);
    expect(runs).toHaveLength(1);
  }));

test("a leader that ends while a worker joins does not count as a failed handler", () =>
  VirtualMesh.test(async (mesh) => {
    onTestFinished(() => void vi.restoreAllMocks());
    const serve = vi.spyOn(GroupLeaders.prototype, "serve");
    vi.spyOn(GroupLeader.prototype, "accept").mockRejectedValueOnce(new MeshError("MESH_E_CLOSED", "no longer leads"));
    await mesh.start("keeper", { keep: ["sales"] }).append("sales", "tea");
    const run = vi.fn();
    void mesh.start("worker").work("sales", { group: "fraud" }, run);
    await mesh.sleep(30_000);
    expect(run).toHaveBeenCalledOnce();
    expect(serve.mock.settledResults.map(({ type }) => type)).toEqual(["fulfilled", "incomplete"]);
  }));
