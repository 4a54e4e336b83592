import { expect, onTestFinished, test } from "vitest";
import { VirtualHubs } from "../testing/virtual-hubs.js";

test("a hub's problem ends when its full disk has room again, although no further message comes", async () => {
  const hubs = new VirtualHubs();
  onTestFinished(() => hubs.close());
  const hub = await hubs.start({}, "hub");
  const { drive } = hubs.mesh.machine("hub");
  const subjects = () => hub.node.host.problems.list().map(({ subject }) => subject);
  const lamp = await hub.connect({ clientId: "lamp" });
  lamp.publish("lamp", "on");
  await hubs.mesh.sleep(5_000);
  drive.setFull(true);
  lamp.publish("lamp", "x".repeat(200_000));
  await hubs.mesh.sleep(60_000);
  expect(subjects()).toContain("messages");
  drive.setFull(false);
  await hubs.mesh.sleep(60_000);
  expect(subjects()).toEqual([]);
});
