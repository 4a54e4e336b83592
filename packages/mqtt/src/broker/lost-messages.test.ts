/** Tests that a hub gets damaged messages back from another hub, or else warns and goes on without them. */

import { damageText, restore } from "@meshwork/events/testing";
import { afterEach, describe, expect, test } from "vitest";
import { type VirtualHub, VirtualHubs } from "../testing/virtual-hubs.js";

const hubs = new VirtualHubs();
const { eventually, sleep } = hubs;
afterEach(() => hubs.close());

const PAYLOADS = ["before", "vanishes", "after"];

describe.each([true, false])("with a second hub: %s", (hasCopy) => {
  const left = PAYLOADS.filter((payload) => hasCopy || payload !== "vanishes");

  /** Publishes the payloads, restarts the hub, and flips a bit in each stored copy of the second payload. */
  async function publishAndDamage(hub: VirtualHub, retain: boolean, when = "while it is off"): Promise<VirtualHub> {
    if (hasCopy) await hubs.start();
    const desk = await hub.connect({ clientId: "desk" });
    for (const payload of PAYLOADS) {
      await desk.publishAndWait(`valve/${payload.length}`, payload, { retain });
      await sleep(retain ? 1_100 : 10);
    }
    await hubs.stop(hub);
    const running = when === "while it runs" ? await hubs.start({}, hub.node.name) : undefined;
    for (const topic of ["devices", "devices.retained"]) await damageText(hubs.mesh, hub.node.name, topic, "vanishes");
    return running ?? hubs.start({}, hub.node.name);
  }

  async function expectOutcome(hub: VirtualHub, got: readonly string[], reader: string): Promise<void> {
    await eventually(() => expect(got.map((each) => each.split(" ")[1]).sort()).toEqual(left.toSorted()));
    const warnings = () => hub.node.notices.filter(({ kind }) => kind === "events-lost");
    if (hasCopy) expect(warnings()).toEqual([]);
    else await eventually(() => expect(warnings()).toContainEqual(expect.objectContaining({ reader })));
  }

  test.each([
    ["while it is off", "the MQTT broker"],
    ["while it runs", "a resumed MQTT session"],
  ])("a resumed session gets a message that its hub's disk damages %s, or the hub warns", async (when, reader) => {
    let hub = await hubs.start();
    const valve = await hub.connect({ clientId: "valve" });
    await valve.subscribe("valve/#");
    await valve.disconnect();
    hub = await publishAndDamage(hub, false, when);
    await expectOutcome(hub, (await hub.connect({ clientId: "valve" })).got, reader);
  });

  test("a subscriber gets a damaged retained message, or its hub warns", async () => {
    const hub = await publishAndDamage(await hubs.start(), true);
    const screen = await hub.connect({ clientId: "screen" });
    await screen.subscribe("valve/#");
    await expectOutcome(hub, screen.got, "the MQTT broker");
  });
});

describe("a hub has lost all its logs, and gets them back from a second hub", () => {
  /** The valve has got the first message, and has slept through the two later messages. */
  async function loseLogs(): Promise<string> {
    const hub = await hubs.start();
    const far = await (await hubs.start()).connect({ clientId: "far" });
    const near = await hub.connect({ clientId: "near" });
    const valve = await hub.connect({ clientId: "valve" });
    await valve.subscribe("valve");
    await near.publishAndWait("valve", "seen");
    await sleep(100);
    await valve.disconnect();
    await near.publishAndWait("valve", "near");
    await far.publishAndWait("valve", "far");
    await sleep(60_000);
    await hubs.stop(hub);
    for (const topic of ["devices", "devices.retained", "devices.sessions"])
      await restore(hubs.mesh, hub.node.name, topic, new Map());
    return hub.node.name;
  }

  test.each(["at once", "later", "after another restart"])("a session that resumes %s misses nothing", async (when) => {
    let hub = await hubs.start({}, await loseLogs());
    if (when !== "at once") await sleep(10_000);
    if (when === "after another restart") hub = await hubs.restart(hub);
    const valve = await hub.connect({ clientId: "valve" });
    await sleep(10_000);
    expect(valve.got.toSorted()).toEqual(["valve far", "valve near"]);
  });

  test("if the logs come back late, only the sessions from before the loss get their messages", async () => {
    const name = await loseLogs();
    hubs.mesh.split(name);
    const hub = await hubs.start({}, name);
    const newcomer = await hub.connect({ clientId: "newcomer" });
    await newcomer.subscribe("valve");
    hubs.mesh.heal();
    await sleep(40_000);
    const valve = await hub.connect({ clientId: "valve" });
    await eventually(() => expect(valve.got.toSorted()).toEqual(["valve far", "valve near"]));
    expect(newcomer.got).toEqual([]);
  });
});
