import { afterEach, expect, test } from "vitest";
import { VirtualHubs } from "../testing/virtual-hubs.js";

const hubs = new VirtualHubs();
const { eventually } = hubs;
afterEach(() => hubs.close());

test("a hub tells about itself below $SYS, where only a bridge may publish its state", async () => {
  const hub = await hubs.start();
  const explorer = await hub.connect({ clientId: "explorer" });
  await explorer.subscribe(["#", "$SYS/broker/clients/connected", "$SYS/broker/connection/#"]);
  await explorer.publishAndWait("$SYS/broker/clients/connected", "7");
  await explorer.publishAndWait("$SYS/broker/connection/old/state", "1");
  expect(explorer.got).toEqual(["$SYS/broker/clients/connected 1", "$SYS/broker/connection/old/state 1"]);
});

test("a hub says whether it reaches each other hub, also after its own restart", async () => {
  let north = await hubs.start();
  const south = await hubs.start();
  const topic = `$SYS/meshwork/hubs/${south.node.name}/state`;
  const automation = await north.connect({ clientId: "automation" });
  await automation.subscribe(topic);
  await eventually(() => expect(automation.got).toEqual([`${topic} online`]));
  await hubs.stop(south);
  await eventually(() => expect(automation.got).toEqual([`${topic} online`, `${topic} offline`]));
  north = await hubs.restart(north);
  const later = await north.connect({ clientId: "later" });
  await later.subscribe(topic);
  await eventually(() => expect(later.got).toEqual([`${topic} offline`]));
});

test("a new hub gets a retained change whose value the first hub had not written yet", async () => {
  const north = await hubs.start();
  const plug = await north.connect({ clientId: "plug" });
  await plug.publishAndWait("plug", "offline", { retain: true });
  plug.publish("plug", "online", { qos: 0, retain: true });
  await plug.publishAndWait("other", "stored");
  const south = await hubs.start();
  const dashboard = await south.connect({ clientId: "dashboard" });
  await dashboard.subscribe("plug");
  await eventually(() => expect(dashboard.got.at(-1)).toBe("plug online"));
});
