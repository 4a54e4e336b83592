import { expect, test } from "vitest";
import { VirtualMesh } from "../testing/index.js";

test("a node follows at most 128 tables, and empty tables do not displace a table with values", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["*"] });
    const useOnce = async (topic: string) => (await office.table(topic)).close();
    await Promise.all(Array.from({ length: 128 }, (_, n) => useOnce(`typo${n}`)));
    await office.append("prices", 1, { key: "tea" });
    await useOnce("prices");
    await office.append("prices", 222, { key: "tea" });
    await mesh.sleep(1_000);
    const files = mesh.machine("office").drive.textsAt("tables/shop");
    expect([office.events.sizes().topicTablesFollowed, files.size]).toEqual([128, 128]);
    expect(files.get("prices.table")).toContain('"value":222');
  }));
