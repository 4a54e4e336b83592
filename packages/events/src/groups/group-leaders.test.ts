import { expect, test } from "vitest";
import { VirtualMesh } from "../testing/index.js";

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
