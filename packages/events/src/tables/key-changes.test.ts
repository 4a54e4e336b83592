import { expect, test } from "vitest";
import { textsOf, VirtualMesh } from "../testing/index.js";

test("of concurrent changes with the same ifId, exactly one is made", () =>
  VirtualMesh.test(async (mesh) => {
    const stock = await mesh.start("office", { keep: ["stock"] }).table<number>("stock");
    const outcome = (change: Promise<void>) =>
      change.then(
        () => "made",
        ({ code }) => code,
      );
    const race = (ifId: string | null | undefined) =>
      Promise.all(
        [stock.set("tea", 1, { ifId }), stock.set("tea", 2, { ifId }), stock.delete("tea", { ifId })].map(outcome),
      );
    const expected = ["made", "MESH_E_CHANGED", "MESH_E_CHANGED"];
    expect(await race(stock.idOf("tea"))).toEqual(expected);
    expect(await race(stock.idOf("tea"))).toEqual(expected);
    expect(await outcome(stock.set("tea", 3, { ifId: null }))).toBe("MESH_E_CHANGED");
    // A change without a condition counts although it still waits for the disk.
    const ifId = stock.idOf("tea");
    expect(await Promise.all([stock.set("tea", 4), stock.set("tea", 5, { ifId })].map(outcome))).toEqual(
      expected.slice(0, 2),
    );
    // A change that only waits for its copies delays no other change.
    const unconfirmed = outcome(stock.set("tea", 6, { copies: 1, ifId: stock.idOf("tea") }));
    await mesh.until(() => stock.get("tea") === 6);
    await stock.delete("tea", { ifId: stock.idOf("tea") });
    expect([stock.has("tea"), await unconfirmed]).toEqual([false, "MESH_E_TIMEOUT"]);
    await stock.close();
  }));

test("a condition sees the appends that its node has just stored, and keeps its place before later appends", () =>
  VirtualMesh.test(async (mesh) => {
    for (const node of [mesh.start("office", { keep: ["stock"] }), mesh.start("till")]) {
      const [stock, key] = [await node.table<number>("stock"), node.name];
      const changed = { code: "MESH_E_CHANGED" };
      await node.append("stock", 1, { key });
      await expect(stock.set(key, 0, { ifId: null })).rejects.toMatchObject(changed);
      const ifId = stock.idOf(key);
      await node.appendAll("stock", [2], { labels: () => ({ key }) });
      await expect(stock.delete(key, { ifId })).rejects.toMatchObject(changed);
      await Promise.all([stock.set(key, 3, { ifId: stock.idOf(key) }), stock.set(key, 4)]);
      await mesh.sleep(100);
      await Promise.all([stock.set(key, 5, { ifId: stock.idOf(key) }), node.append("stock", 6, { key })]);
      await mesh.sleep(100);
      expect(stock.get(key)).toBe(6);
    }
  }));

test("close finishes the changes that were called before it, but does not wait for their copies", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["stock"] });
    const stock = await office.table<number>("stock");
    const changes = [
      stock.set("tea", 1, { ifId: null }),
      stock.set("tea", 2, { ifId: null }),
      stock.set("milk", 3, { ifId: null, copies: 1, timeoutMs: 60_000 }),
    ].map((change) => change.catch(({ code }) => code));
    const calledAtMs = office.host.clock.nowMs();
    await stock.close();
    expect(office.host.clock.nowMs() - calledAtMs).toBeLessThan(1_000);
    expect(await textsOf(office, "stock")).toEqual(["1", "3"]);
    expect(await Promise.all(changes)).toEqual([undefined, "MESH_E_CHANGED", "MESH_E_TIMEOUT"]);
  }));
