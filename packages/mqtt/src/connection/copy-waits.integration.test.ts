/** Measures a hub's memory on a real node, because a simulated disk would itself hold the payloads in memory. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { startNode } from "@meshwork/node";
import { runtimeOf } from "@meshwork/node/parts";
import { expect, onTestFinished, test } from "vitest";
import { hubProblems } from "../hub-problems.js";
import { keptTopics, TestHub } from "../testing/test-hub.js";

setFlagsFromString("--expose-gc");

test("a message that waits for its copy keeps no payload in memory", async () => {
  const dataDir = mkdtempSync(join(tmpdir(), "meshwork-mqtt-"));
  const node = await startNode({ mesh: "home", type: "hub", dataDir, sharedProcess: true, keep: keptTopics() });
  const { events, directory, clock, random } = runtimeOf(node).host;
  const hub = new TestHub(
    node,
    { events, directory, clock, random, problems: hubProblems(events.host.problems, node.name) },
    clock,
  );
  onTestFinished(async () => {
    await hub.broker.end();
    await node.close();
    rmSync(dataDir, { recursive: true });
  });
  await hub.startBroker({ copies: 1 });
  const camera = await hub.connect({ clientId: "camera" });
  const bytes = () => {
    runInNewContext("gc()");
    return process.memoryUsage().arrayBuffers;
  };
  const before = bytes();
  for (let packetId = 1; packetId <= 60; packetId++) camera.publish("t", "x".repeat(500_000), { packetId });
  await expect.poll(() => hub.broker.intake.isOffered(60)).toBe(true);
  await expect.poll(() => bytes() - before).toBeLessThan(25_000_000);
});
