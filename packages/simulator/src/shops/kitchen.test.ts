import { bytesOf, recordTraffic, VirtualMesh, type VirtualNode } from "@meshwork/events/testing";
import { expect, test } from "vitest";
import { OUTAGES, portOf, runKitchen } from "./kitchen.js";

const BOTH = [false, true];
const KITCHENS = OUTAGES.flatMap((outage) =>
  BOTH.flatMap((isLeaf) => BOTH.map((startsOffline) => ({ outage, isLeaf, startsOffline }))),
);

async function takeOne(node: VirtualNode, text: string): Promise<void> {
  await node.append("sales", text);
  for await (const event of node.read("sales", { reader: "kitchen" })) {
    expect(event.text()).toBe(text);
    return await event.done();
  }
}

/** These four kitchens have each outage, and each combination of the other two choices. */
const SAMPLE = KITCHENS.filter((_, index) => [3, 4, 10, 13].includes(index));

test.each(process.env.MESH_TEST_FULL === "1" ? KITCHENS : SAMPLE)(
  "each display shows each order at once, and once: %o",
  (kitchen) => VirtualMesh.test(async (mesh) => expect(await runKitchen(mesh, kitchen)).toEqual([])),
);

test.each([{}, { leaf: {} }])("an export during an outage says that no keeper can be reached: %o", (options) =>
  VirtualMesh.test(async (mesh) => {
    const [office, shop] = [mesh.start("office", { keep: ["sales"] }), mesh.start("shop", options)];
    const port = portOf(mesh, shop, []);
    await shop.append("sales", "tea", { copies: 1 });
    await office.close();
    await mesh.sleep(120_000);
    const all = port.send({ method: "GET", url: "/topics/sales?live=0" });
    expect([await all.body(), all.status]).toEqual([expect.stringContaining("no keeper of shop/sales can be"), 503]);
    expect(await port.send({ method: "GET", url: "/topics/sales?live=0&from=disk" }).body()).toContain("tea");
  }),
);

test.each(BOTH)("a named reader resumes after a restart offline, and later at another node; it is new: %s", (isNew) =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["sales"] });
    let shop = mesh.start("shop");
    if (!isNew) await takeOne(shop, "tea");
    mesh.split("shop");
    for (const text of ["soup", "cake"]) {
      await takeOne(shop, text);
      shop.crash();
      shop = mesh.start("shop");
    }
    mesh.heal();
    await mesh.sleep(30_000);
    await takeOne(office, "pie");
  }),
);

test("a named reader that starts offline dates its progress before that of other nodes, which compaction keeps", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, shop] = [mesh.start("office", { keep: ["sales"] }), mesh.start("shop")];
    mesh.split("shop");
    for (const node of [office, shop]) await takeOne(node, node.name);
    mesh.heal();
    await mesh.sleep(30_000);
    const records = [];
    for await (const events of office.events.topic("mesh.groups.sales").read({})) records.push(...events);
    records.sort((one, other) => one.changedAtMs - other.changedAtMs);
    expect(records.map(({ from }) => from.id)).toEqual([shop.id, office.id]);
  }));

test("a leaf pays no more for a read that follows its own log", async () => {
  const bytes: number[] = [];
  for (const onlyKept of BOTH)
    await VirtualMesh.test(async (mesh) => {
      mesh.start("office", { keep: ["sales"] });
      const shop = mesh.start("shop", { leaf: { sendEveryMs: 60_000 } });
      const traffic = recordTraffic(shop);
      let count = 0;
      void (async () => {
        for await (const events of shop.events.topic("sales").read({ live: true, onlyKept })) count += events.length;
      })();
      for (let sale = 0; sale < 20; sale++) await mesh.sleep(10_000).then(() => shop.append("sales", "tea"));
      await mesh.sleep(120_000);
      expect(count).toBe(20);
      bytes.push(bytesOf(traffic, "call") + bytesOf(traffic, "sent") + bytesOf(traffic, "received"));
    });
  expect(bytes[0]).toBeLessThanOrEqual(bytes[1]!);
});
