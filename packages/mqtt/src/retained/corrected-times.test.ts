import { afterEach, describe, expect, test } from "vitest";
import { type VirtualHub, VirtualHubs } from "../testing/virtual-hubs.js";

const hubs = new VirtualHubs();
afterEach(() => hubs.close());

async function watch(hub: VirtualHub, clientId: string): Promise<() => Record<string, string>> {
  const client = await hub.connect({ clientId });
  await client.subscribe("#");
  await hubs.sleep(1_000);
  return () => Object.fromEntries(client.got.map((line) => line.split(" ")));
}

describe.each([0, 1] as const)("with QoS %i", (qos) => {
  test.each([-1_767_225_000_000, -43_200_000, 43_200_000])(
    "retained messages follow their true order and lifetime after a hub's clock was %i ms ahead",
    async (clockErrorMs) => {
      const { mesh, sleep } = hubs;
      mesh.start("office", { keep: ["mesh.sites"] });
      const central = await hubs.start();
      mesh.boot("shop");
      const starting = hubs.start({ clockErrorMs }, "shop");
      mesh.split("shop");
      const shop = await starting;
      const [desk, till] = [await central.connect({ clientId: "desk" }), await shop.connect({ clientId: "till" })];
      const views = [await watch(central, "old"), await watch(shop, "old")];
      const how = { qos, retain: true, properties: { messageExpiryInterval: 3_600 } };
      desk.publish("tea", "early", how);
      for (const topic of ["milk", "door"]) till.publish(topic, "early", how);
      await sleep(40_000);
      desk.publish("milk", "late", how);
      till.publish("tea", "late", how);
      await sleep(2_000);
      mesh.heal();
      await sleep(60_000);
      views.push(await watch(central, "new"), await watch(shop, "new"));
      views.push(await watch(await hubs.restart(shop), "next"));
      for (const [at, view] of views.entries())
        expect(view(), `view ${at}`).toEqual({ tea: "late", milk: "late", door: "early" });
    },
  );
});

test("a message that waits for a sleeping device does not expire by the correction", async () => {
  const hub = await hubs.start({ clockErrorMs: -43_200_000 });
  const lamp = await hub.connect({ clientId: "lamp" });
  await lamp.subscribe("#");
  await lamp.disconnect();
  const desk = await hub.connect({ clientId: "desk" });
  await desk.publishAndWait("lamp", "on", { properties: { messageExpiryInterval: 3_600 } });
  hubs.mesh.start("office", { keep: ["mesh.sites"] });
  await hubs.sleep(20_000);
  const woken = await hub.connect({ clientId: "lamp" });
  await hubs.sleep(5_000);
  expect(woken.got).toEqual(["lamp on"]);
});
