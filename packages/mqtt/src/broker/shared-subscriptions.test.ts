/** Tests that shared subscriptions behave as MQTT specifies, even where meshwork's groups behave differently. */

import { afterEach, expect, test } from "vitest";
import { VirtualHubs } from "../testing/virtual-hubs.js";

const hubs = new VirtualHubs();
const { eventually } = hubs;
afterEach(() => hubs.close());

const FILTER = "$share/robots/orders";

test("collectors get many messages of one topic before they confirm the first", async () => {
  const hub = await hubs.start();
  const collectors = await Promise.all(["a", "b"].map((clientId) => hub.connect({ clientId, confirms: false })));
  for (const collector of collectors) await collector.subscribe(FILTER);
  await hub.node.appendAll("devices", Array(100).fill("drill"), { labels: () => ({ key: "orders" }) });
  await eventually(() => expect(collectors.map(({ got }) => got.length)).toEqual([50, 50]));
});

test("a collector that confirms nothing does not stop the others", async () => {
  const hub = await hubs.start();
  const [stuck, working] = [
    await hub.connect({ clientId: "a", confirms: false }),
    await hub.connect({ clientId: "b" }),
  ];
  for (const collector of [stuck, working]) await collector.subscribe(FILTER);
  await hub.node.appendAll("devices", Array(3_000).fill("drill"), { labels: () => ({ key: "orders" }) });
  await eventually(() => expect(stuck.got.length + working.got.length).toBe(3_000));
});

test("a message with QoS 2 stays with its client, also across a restart of the hub", async () => {
  let hub = await hubs.start();
  const one = await hub.connect({ clientId: "one", confirms: false });
  await one.subscribe(FILTER, { qos: 2 });
  (await hub.connect({ clientId: "desk" })).publish("orders", "drill", { qos: 2 });
  await eventually(() => expect(one.got).toEqual(["orders drill"]));
  const two = await hub.connect({ clientId: "two" });
  await two.subscribe(FILTER, { qos: 2 });
  await one.disconnect();
  await hub.node.append("devices", "saw", { key: "orders" });
  await eventually(() => expect(two.got).toEqual(["orders saw"]));
  await two.disconnect();
  await eventually(() => expect(hub.node.events.groups.sizes().groupMembers).toBe(0));
  hub = await hubs.restart(hub);
  const back = await hub.connect({ clientId: "one" });
  await eventually(() => expect([back.got, back.packetIds]).toEqual([["orders drill"], one.packetIds]));
});

test("a new subscriber gets nothing from the time in which no session had the subscription", async () => {
  const hub = await hubs.start();
  const visitor = await hub.connect({ clientId: "visitor", properties: {} });
  await visitor.subscribe(FILTER);
  await visitor.disconnect();
  await hub.node.append("devices", "old", { key: "orders" });
  const next = await hub.connect({ clientId: "next", properties: {} });
  await next.subscribe(FILTER);
  await hub.node.append("devices", "new", { key: "orders" });
  await eventually(() => expect(next.got).toEqual(["orders new"]));
});
