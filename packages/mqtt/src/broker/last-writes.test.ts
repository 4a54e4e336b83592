/** Tests that a hub that stops either stores what it has accepted, or says what it could not store. */

import { afterEach, describe, expect, test } from "vitest";
import type { Connection } from "../connection/connection.js";
import { Reason } from "../packets/packet.js";
import type { TestClient } from "../testing/test-hub.js";
import { type VirtualHub, VirtualHubs } from "../testing/virtual-hubs.js";

const hubs = new VirtualHubs();
const { sleep } = hubs;
afterEach(() => hubs.close());

const willOf = (more = {}) =>
  ({ topic: "lamp", payload: Buffer.from("gone"), qos: 1, retain: false, properties: {}, ...more }) as const;
/** The hub does not store the session of this client, unless the client has a will. */
const visitor = (hub: VirtualHub, more = {}) => hub.connect({ clientId: "visitor", properties: {}, ...more });

/** Returns the messages that a client gets when it connects, and subscribes to `filter` if there is one. */
async function received(hub: VirtualHub, clientId: string, filter?: string) {
  const client = await hub.connect({ clientId });
  if (filter !== undefined) await client.subscribe(filter);
  await sleep(100);
  return client.got;
}

async function logged(hub: VirtualHub) {
  const texts = [];
  for await (const { text } of hub.node.read("devices", { live: false, from: "disk" })) texts.push(text());
  return texts;
}

interface Accepted {
  /** Runs while the disk has room. The default connects a visitor. */
  prepare?: (hub: VirtualHub) => Promise<TestClient>;
  /** Gives the hub something to store. */
  act: (client: TestClient) => unknown;
  /** Runs after the restart. */
  read: (hub: VirtualHub) => Promise<unknown>;
  stored: unknown;
  /** The hub names this if its disk stays full. */
  lost: string;
  /** Whether the hub writes this again after a failure, for as long as it runs. */
  isRetried: boolean;
}

const ACCEPTED: Record<string, Accepted> = {
  "a retained message": {
    act: (client) => client.publish("lamp", "on", { qos: 0, retain: true }),
    read: (hub) => received(hub, "late", "lamp"),
    ...{ stored: ["lamp on"], lost: "1 retained message", isRetried: true },
  },
  "the deletion of a retained message": {
    prepare: async (hub) => {
      const client = await visitor(hub);
      await client.publishAndWait("lamp", "on", { retain: true });
      return client;
    },
    act: (client) => client.publish("lamp", "", { qos: 0, retain: true }),
    read: (hub) => received(hub, "late", "lamp"),
    ...{ stored: [], lost: "1 retained message", isRetried: true },
  },
  "a retained will": {
    prepare: (hub) => visitor(hub, { will: willOf({ qos: 0, retain: true }) }),
    act: (client) => client.break(),
    read: async (hub) => [await received(hub, "late", "lamp"), hub.broker.store.count],
    ...{ stored: [["lamp gone"], 1], lost: "1 retained message", isRetried: true },
  },
  "a will": {
    prepare: (hub) => visitor(hub, { will: willOf() }),
    act: (client) => client.break(),
    read: logged,
    ...{ stored: ["gone"], lost: "1 will", isRetried: false },
  },
  "a will that waits for its delay": {
    prepare: (hub) => hub.connect({ clientId: "lamp", will: willOf({ properties: { willDelayInterval: 600 } }) }),
    act: (client) => client.break(),
    read: async ({ broker }) => [broker.sizes().mqttWills, broker.store.get("/lamp")?.hasCrashed],
    ...{ stored: [1, undefined], lost: "1 session", isRetried: true },
  },
  "a subscription": {
    prepare: (hub) => hub.connect({ clientId: "lamp" }),
    act: (client) => client.subscribe("lamp").then(() => client.break()),
    read: (hub) => hub.node.append("devices", "on", { key: "lamp" }).then(() => received(hub, "lamp")),
    ...{ stored: ["lamp on"], lost: "1 session", isRetried: true },
  },
  "the position of a session": {
    prepare: async (hub) => {
      const client = await hub.connect({ clientId: "door" });
      await client.subscribe("door");
      await client.publishAndWait("door", "open");
      return client;
    },
    act: (client) => client.disconnect(),
    read: (hub) => received(hub, "door"),
    ...{ stored: [], lost: "1 session", isRetried: true },
  },
  "the end of a session": {
    prepare: (hub) => hub.connect({ clientId: "lamp" }),
    act: (client) => client.disconnect(0),
    read: async (hub) => hub.broker.store.count,
    ...{ stored: 0, lost: "1 session", isRetried: true },
  },
  "a message with QoS 0": {
    act: (client) => client.publish("meter", "7", { qos: 0 }),
    read: logged,
    ...{ stored: ["7"], lost: "1 message with QoS 0", isRetried: false },
  },
};

/** Stops the hub as `mqttPart` does, and returns what the hub says that it could not store. */
async function stop(hub: VirtualHub) {
  for (const { client } of [...hub.broker.sessions.connected]) (client as Connection).end(Reason.serverShuttingDown);
  const startMs = hubs.mesh.clock.nowMs();
  await hubs.stop(hub);
  expect(hubs.mesh.clock.nowMs() - startMs).toBeLessThan(1_500);
  return hub.warnings.filter((warning) => `${warning}`.includes("could not store")).join();
}

describe.each(Object.entries(ACCEPTED))("%s", (_, { prepare = visitor, act, read, stored, lost, isRetried }) => {
  /** Returns a hub that has just accepted the change. A write to its full disk fails after 20 ms. */
  async function accepted(isDiskFull: boolean) {
    const hub = await hubs.start();
    const client = await prepare(hub);
    await sleep(100);
    hub.isDiskFull = isDiskFull;
    await act(client);
    await sleep(1);
    return hub;
  }
  const afterRestart = async (hub: VirtualHub) => read(await hubs.start({}, hub.node.name));

  test("is stored at a stop", async () => {
    const hub = await accepted(false);
    expect([await stop(hub), await afterRestart(hub)]).toEqual(["", stored]);
  });

  test.each([
    ["is in flight and fails during the stop", true, 0],
    ["begins and fails during the stop", false, 0],
    ...(isRetried ? [["waits for a retry", true, 100] as const] : []),
  ])("is stored or named if its write %s", async (_, hurries, waitMs) => {
    const hub = await accepted(true);
    if (hurries) hub.broker.dispatcher.retained.writes.hurry();
    await sleep(waitMs);
    hubs.mesh.clock.after(hurries ? 0 : 5, () => (hub.isDiskFull = false));
    const said = await stop(hub);
    // The hub writes a message with QoS 0 only once.
    if (lost.includes("QoS 0")) expect(said).toContain(lost);
    else {
      expect(said).not.toContain(lost);
      expect(await afterRestart(hub)).toEqual(stored);
    }
  });

  test("is named if the disk stays full", async () => {
    expect(await stop(await accepted(true))).toContain(lost);
  });
});

test("one warning counts all that a full disk has refused at the stop, and the hub starts again", async () => {
  const hub = await hubs.start();
  const clients = [await hub.connect({ clientId: "a", will: willOf() }), await hub.connect({ clientId: "b" })];
  await sleep(100);
  hubs.mesh.machine(hub.node.name).drive.setFull(true);
  for (const [n, client] of clients.entries()) client.publish(`lamp/${n}`, "on", { qos: 0, retain: true });
  await sleep(100);
  expect(await stop(hub)).toBe(
    "MQTT clients of hub0: the hub stops, and could not store 1 will, 2 retained messages, 2 sessions",
  );
  await hubs.start({}, hub.node.name);
});
