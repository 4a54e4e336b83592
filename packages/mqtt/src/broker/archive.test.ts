/** Tests a hub whose topic has an archive. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runtimeOf } from "@meshwork/node/parts";
import { expect, onTestFinished, test } from "vitest";
import { Hubs } from "../testing/hubs.js";

test("a hub starts again and serves its clients while its archive is unreachable", async () => {
  const archive = { url: mkdtempSync(join(tmpdir(), "meshwork-bucket-")) };
  const removeBucket = () => rmSync(archive.url, { recursive: true, force: true });
  const hubs = new Hubs();
  onTestFinished(() => hubs.close().finally(removeBucket));
  const first = await hubs.start({ archive });
  await first.node.appendAll("devices", Array(20).fill("x".repeat(2 ** 19)));
  const topic = runtimeOf(first.node).events.topic("devices");
  await expect.poll(async () => (await topic.deleted()).count).toBeGreaterThan(0);

  const hub = await hubs.restart(first, { archive: { url: join(archive.url, "unmounted") } });
  const lamp = await hub.connect({ clientId: "lamp" });
  await lamp.subscribe("light");
  lamp.publish("light", "on");
  await expect.poll(() => lamp.got).toEqual(["light on"]);
});
