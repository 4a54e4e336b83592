/**
 * Tests that MQTT sessions survive a restart of their hub. In these tests, the clock is wrong, the disk is full, or
 * other writers have put events among the hub's stored sessions.
 */
import { afterEach, expect, test, vi } from "vitest";
import { Hubs } from "../testing/hubs.js";

const HOUR_MS = 3_600_000;
const hubs = new Hubs();
const [start, restart] = [hubs.start.bind(hubs), hubs.restart.bind(hubs)];

afterEach(async () => {
  vi.restoreAllMocks();
  await hubs.close();
});

function shiftClock(byMs: number): () => void {
  const real = Date.now;
  const clock = vi.spyOn(Date, "now").mockImplementation(() => real() + byMs);
  return () => clock.mockRestore();
}

test("a hub whose clock was an hour ahead at its first start delivers messages once the clock is right", async () => {
  const correct = shiftClock(HOUR_MS);
  let hub = await start();
  const lamp = await hub.connect({ clientId: "lamp" });
  await lamp.subscribe("lamp");
  correct();
  await hub.node.append("devices", "on", { key: "lamp" });
  await expect.poll(() => lamp.got).toEqual(["lamp on"]);
  await lamp.disconnect();
  hub = await restart(hub);
  const back = await hub.connect({ clientId: "lamp" });
  await hub.node.append("devices", "off", { key: "lamp" });
  await expect.poll(() => back.got).toEqual(["lamp off"]);
});

test("a client that is back before the link gets what another site has published meanwhile", async () => {
  const now = shiftClock(-HOUR_MS / 2);
  let hub = await start();
  const lamp = await hub.connect({ clientId: "lamp" });
  await lamp.subscribe("lamp");
  await lamp.disconnect();
  now();
  const later = shiftClock(-60_000);
  const other = await start();
  await other.node.append("devices", "on", { key: "lamp" });
  later();
  hub = await restart(hub);
  const back = await hub.connect({ clientId: "lamp" });
  await restart(other, { seeds: [hub.node.seed] });
  await expect.poll(() => back.got).toEqual(["lamp on"]);
});

test("after a full disk at the moment of a disconnect, old commands do not come again", async () => {
  const hub = await start();
  const door = await hub.connect({ clientId: "door" });
  await door.subscribe("door");
  const publisher = await hub.connect({ clientId: "publisher" });
  for (const text of ["open 1", "open 2"]) {
    publisher.publish("door", text);
    await publisher.answer(4);
  }
  await expect.poll(() => door.got).toEqual(["door open 1", "door open 2"]);
  hub.isDiskFull = true;
  await door.disconnect();
  await expect.poll(() => hub.warnings.length).toBeGreaterThan(0);
  hub.isDiskFull = false;
  const back = await hub.connect({ clientId: "door" });
  await hub.node.append("devices", "end", { key: "door" });
  await expect.poll(() => back.got.at(-1)).toBe("door end");
  expect(back.got).toEqual(["door end"]);
});

test("what others write among a hub's notes does not count, and does not keep it from starting", async () => {
  let hub = await start();
  const other = await start({ seeds: [hub.node.seed] });
  const lamp = await hub.connect({ clientId: "lamp" });
  await lamp.subscribe("lamp");
  await lamp.disconnect();
  const key = `${hub.node.id}/x/y`;
  for (const { node } of [hub, other]) await node.append("devices.sessions", '{"version":1}', { key });
  const distant = { key: `${hub.node.id}/x/z`, body: Buffer.from("{}"), changedAtMs: Number.MAX_SAFE_INTEGER };
  for (const site of [hub, other]) {
    await site.add("devices.sessions", distant);
    await site.add("devices.retained", { ...distant, key: "lamp" });
  }
  const count = async () => {
    let found = 0;
    const filter = `${hub.node.id}/x/+`;
    for await (const _ of hub.node.read("devices.sessions", { key: filter, live: false, from: "disk" })) found++;
    return found;
  };
  await expect.poll(count).toBe(4);
  hub = await restart(hub);
  await hub.node.append("devices", "on", { key: "lamp" });
  const back = await hub.connect({ clientId: "lamp" });
  await expect.poll(() => back.got).toEqual(["lamp on"]);
  back.publish("lamp", "off", { retain: true });
  await back.answer(4);
  hub = await restart(hub);
  const late = await hub.connect({ clientId: "late" });
  await late.subscribe("lamp");
  await expect.poll(() => late.got).toEqual(["lamp off"]);
});

test("a session does not end because the clock began in 1970", async () => {
  let hub = await start();
  const lamp = await hub.connect({ clientId: "lamp" });
  await lamp.subscribe("lamp");
  // With a full disk, the hub cannot record that the client has disconnected. The restart then looks like a power
  // failure.
  hub.isDiskFull = true;
  const correct = shiftClock(-Date.now());
  hub = await restart(hub);
  const other = await hub.connect({ clientId: "other" });
  await other.subscribe("lamp");
  await other.disconnect();
  correct();
  await hub.node.append("devices", "on", { key: "lamp" });
  for (const clientId of ["lamp", "other"]) {
    const back = await hub.connect({ clientId });
    await expect.poll(() => back.got).toEqual(["lamp on"]);
  }
});

test("a new hub delivers the new messages of a hub whose clock is an hour behind, and none from before", async () => {
  const correct = shiftClock(-HOUR_MS);
  const other = await start();
  await other.node.append("devices", "old", { key: "lamp" });
  correct();
  const hub = await start({ seeds: [other.node.seed] });
  const lamp = await hub.connect({ clientId: "lamp" });
  await lamp.subscribe("lamp");
  await expect.poll(() => hub.broker.store.readNote("begun")).toHaveProperty("met", [other.node.id]);
  const again = shiftClock(-HOUR_MS);
  await other.node.append("devices", "new", { key: "lamp" });
  again();
  await expect.poll(() => lamp.got).toEqual(["lamp new"]);
});
