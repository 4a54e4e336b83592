/**
 * Tests MQTT messages that are too large to be stored as a single event, on every path by which they can reach a
 * client.
 */

import { createHash, randomBytes } from "node:crypto";
import { afterEach, expect, test } from "vitest";
import type { TestClient } from "../testing/test-hub.js";
import { VirtualHubs } from "../testing/virtual-hubs.js";

const hubs = new VirtualHubs();
const { eventually } = hubs;
afterEach(() => hubs.close());

const digestOf = (text: string) => createHash("sha256").update(text).digest("hex");
const digestsOf = ({ got }: TestClient) => got.map(digestOf);

test.each([0, 1] as const)(
  "a large message with QoS %i reaches every kind of subscriber at both sites",
  async (qos) => {
    let near = await hubs.start();
    const far = await hubs.start();
    const subscriber = async (hub: typeof near, clientId: string, filter = "list") => {
      const client = await hub.connect({ clientId });
      await client.subscribe(filter);
      return client;
    };
    const live = [await subscriber(near, "a"), await subscriber(far, "b"), await subscriber(far, "c", "$share/g/list")];
    await (await subscriber(near, "sleeper")).disconnect();
    const list = randomBytes(700_000).toString("hex");
    const expected = [digestOf(`list ${list}`)];
    (await near.connect({ clientId: "gateway" })).publish("list", list, { qos, retain: true });
    for (const client of live) await eventually(() => expect(digestsOf(client)).toEqual(expected));
    await live[0]!.disconnect();
    near = await hubs.restart(near);
    const later = [await subscriber(near, "late"), ...(qos === 1 ? [await near.connect({ clientId: "sleeper" })] : [])];
    for (const client of later) await eventually(() => expect(digestsOf(client)).toEqual(expected));
    expect([...near.warnings, ...far.warnings]).toEqual([]);
  },
);

test("before MQTT 5, a packet beyond the limit is left out, and the connection goes on", async () => {
  const hub = await hubs.start({ limits: { packetBytes: 100_000 } });
  const gateway = await hub.connect({ clientId: "gateway", version: 4 });
  await gateway.subscribe("#");
  await gateway.publishAndWait("list", "x".repeat(300_000));
  await gateway.publishAndWait("lamp", "on");
  expect([gateway.got, hub.faults.length]).toEqual([["lamp on"], 1]);
});
