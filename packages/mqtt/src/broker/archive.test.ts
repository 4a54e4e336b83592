/** Tests a hub whose topic has an archive. */
import { afterEach, expect, test } from "vitest";
import { keptTopics } from "../testing/test-hub.js";
import { VirtualHubs } from "../testing/virtual-hubs.js";

const hubs = new VirtualHubs();
const { eventually } = hubs;
afterEach(() => hubs.close());

test("a hub starts again and serves its clients while its archive is unreachable", async () => {
  const machine = { keep: keptTopics({ archive: true, bytes: 16_000 }), fileBytes: 4_000, archiveEveryMs: 1_000 };
  const first = await hubs.start({ machine });
  for (let n = 0; n < 20; n++) await first.node.append("devices", "x".repeat(2_000));
  const topic = first.node.events.topic("devices");
  await eventually(async () => expect((await topic.deleted()).count).toBeGreaterThan(0));

  hubs.mesh.bucket.outage = "refuses";
  const hub = await hubs.restart(first, { machine });
  const lamp = await hub.connect({ clientId: "lamp" });
  await lamp.subscribe("light");
  lamp.publish("light", "on");
  await eventually(() => expect(lamp.got).toEqual(["light on"]));
});
