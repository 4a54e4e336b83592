import { afterEach, expect, test } from "vitest";
import { VirtualHubs } from "../testing/virtual-hubs.js";

const hubs = new VirtualHubs();
afterEach(() => hubs.close());

const topic = "pump/state";
const will = { topic, payload: Buffer.from("offline"), qos: 1, retain: true, properties: {} } as const;

test.each([
  ["replaces another hub's value from the future", false, "offline"],
  ["does not replace what its device has since published at another hub", true, "online"],
])("a will %s", async (_, moves, expected) => {
  const [hub, other] = [await hubs.start(), await hubs.start()];
  const headers = { mqtt: '{"s":"/pump","q":1,"r":1}' };
  const changedAtMs = hub.broker.clock.wallMs() + 86_400_000;
  await other.add("devices", { key: topic, body: Buffer.from("old"), headers, changedAtMs });
  await hubs.sleep(2_000);
  const pump = await hub.connect({ clientId: "pump", will });
  await hubs.sleep(2_000);
  if (moves) (await other.connect({ clientId: "pump" })).publish(topic, "online", { retain: true });
  await hubs.sleep(2_000);
  pump.break();
  await hubs.sleep(2_000);
  for (const each of [hub, other]) {
    const watcher = await each.connect({ clientId: "watcher" });
    await watcher.subscribe(topic);
    await hubs.eventually(() => expect(watcher.got).toEqual([`${topic} ${expected}`]));
  }
});
