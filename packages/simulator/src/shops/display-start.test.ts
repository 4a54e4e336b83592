import { VirtualMesh, type VirtualNode } from "@meshwork/events/testing";
import { expect, test } from "vitest";
import { portOf } from "./kitchen.js";

const HOUR_MS = 3_600_000;

/** Follows the last hour's sales on both routes. Returns a list for each route, which grows by each sale or error. */
function displaysAt(mesh: VirtualMesh, node: VirtualNode, options: Record<string, string>): string[][] {
  const [port, query] = [portOf(mesh, node, []), { since: "1h", ...options }];
  return [
    port.send({ method: "GET", url: `/topics/sales?${new URLSearchParams(query)}` }),
    port.send({ method: "POST", url: "/watch", body: JSON.stringify({ watch: [{ topic: "sales", ...query }] }) }),
  ].map((connection) => {
    const shown: string[] = [];
    void (async () => {
      for (let text = await connection.next(); text !== undefined; text = await connection.next())
        for (const [, value] of text.matchAll(/"(?:text|code)":"(\w+)"/g)) shown.push(value!);
    })();
    return shown;
  });
}

test.each<Record<string, string>>([{}, { from: "disk" }])("a box in 1970 shows the recent sales once: %o", (options) =>
  VirtualMesh.test(async (mesh) => {
    mesh.start("office", { keep: ["*"] });
    let till = mesh.start("till");
    await till.append("sales", "old");
    await mesh.sleep(2 * HOUR_MS);
    await till.append("sales", "tea");
    await mesh.sleep(HOUR_MS / 4);
    mesh.split("till");
    mesh.boot("till");
    mesh.machine("till").clockErrorMs = 10_000 - mesh.trueMs();
    till = mesh.start("till");
    await till.append("sales", "soup");
    const displays = displaysAt(mesh, till, options);
    await mesh.sleep(10_000);
    await till.append("sales", "cake");
    await mesh.sleep(1_000);
    for (const shown of displays) expect(shown).toEqual(["tea", "soup", "cake"]);
    mesh.heal();
    await mesh.sleep(120_000);
    await till.append("sales", "pie");
    await mesh.sleep(1_000);
    for (const shown of displays) expect(shown).toEqual(["tea", "soup", "cake", "pie"]);
  }),
);
