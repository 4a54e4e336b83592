/** Tests a hub whose type a rule does not list among the keepers, so that no other node pushes events to it. */

import { afterEach, describe, expect, test } from "vitest";
import { type VirtualHub, VirtualHubs } from "../testing/virtual-hubs.js";

const hubs = new VirtualHubs();
const { eventually, sleep } = hubs;
afterEach(() => hubs.close());

/** Keepers stop comparing their logs after this time without a change. */
const REST_MS = 30_000;

describe.each(["before", "after"])("the rule arrives %s the hub's start", (when) => {
  async function startSites(): Promise<{ office: VirtualHub; shop: VirtualHub }> {
    Object.assign(hubs.mesh, { isClosed: true, provesTypes: true });
    const office = await hubs.start({}, "office");
    const shop = await hubs.start({}, "shop");
    hubs.mesh.signRules([{ topic: "*", keepers: ["office"] }], "office");
    await sleep(1_000);
    const sites = { office, shop: when === "before" ? await hubs.restart(shop) : shop };
    await sleep(REST_MS);
    return sites;
  }

  test.each(["print", "$share/all/print"])("a session with %s gets each message across a restart", async (filter) => {
    const { office, shop } = await startSites();
    const first = await shop.connect({ clientId: "printer" });
    await first.subscribe(filter);
    await first.disconnect();
    // The messages overflow the mailbox, so the session has to read the log.
    const payloads = ["a", "b", "c", "d"].map((letter) => letter.repeat(100_000));
    const panel = await office.connect({ clientId: "panel" });
    const restarted = await hubs.restart(shop);
    await sleep(REST_MS);
    for (const payload of payloads) await panel.publishAndWait("print", payload);
    await sleep(500);
    const { got } = await restarted.connect({ clientId: "printer" });
    await eventually(() => expect(got.map((each) => each.at(-1))).toEqual(["a", "b", "c", "d"]));
  });

  test.each(["print", "$share/all/print"])("a subscriber of %s gets a message of several events", async (filter) => {
    const { office, shop } = await startSites();
    const printer = await shop.connect({ clientId: "printer" });
    await printer.subscribe(filter);
    await (await office.connect({ clientId: "panel" })).publishAndWait("print", "x".repeat(1_200_000));
    await sleep(2_000);
    expect(printer.got.map(({ length }) => length)).toEqual(["print ".length + 1_200_000]);
  });

  test("a retained message outlasts a restart without the keeper", async () => {
    const { office, shop } = await startSites();
    await (await office.connect({ clientId: "panel" })).publishAndWait("door", "open", { retain: true });
    await sleep(2_000);
    hubs.mesh.split("shop");
    const screen = await (await hubs.restart(shop)).connect({ clientId: "screen" });
    await screen.subscribe("door");
    await eventually(() => expect(screen.got).toEqual(["door open"]));
  });

  test("the hub's clients reach each other without the keeper", async () => {
    const { shop } = await startSites();
    const printer = await shop.connect({ clientId: "printer" });
    await printer.subscribe("print");
    const till = await shop.connect({ clientId: "till" });
    // A node's first write to a topic waits some seconds for the keepers.
    await till.publishAndWait("till", "online");
    hubs.mesh.split("shop");
    till.publish("print", "receipt");
    await sleep(500);
    expect(printer.got).toEqual(["print receipt"]);
  });
});
