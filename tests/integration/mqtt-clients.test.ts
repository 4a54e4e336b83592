/** Tests a hub with popular MQTT clients. mqtt.test.ts covers the `mqtt` package for Node.js. */
import mqtt from "mqtt";
import { expect, test } from "vitest";
import { freePort } from "../kit/free-port.mjs";
import { HttpNode } from "../kit/http-node.mjs";
import { eventually } from "../kit/wait.mjs";
import { browser, mosquitto, paho } from "./mqtt-programs.js";

const LEVELS = [0, 1, 2] as const;

test.for([
  ["paho-mqtt with MQTT 3.1.1", paho(4)],
  ["paho-mqtt with MQTT 5", paho(5)],
  ["mosquitto_pub and mosquitto_sub", mosquitto],
  ["mqtt in Chromium, from a page of another origin", browser],
] as const)("%s", async ([, programAt], { skip }) => {
  const port = await freePort();
  const node = await HttpNode.start("--mqtt", `${port}`);
  const program = await programAt({ node, port });
  const missing = program.needs();
  if (missing !== undefined) skip(missing);
  const other = await mqtt.connectAsync(`mqtt://127.0.0.1:${port}`, { clientId: "other", protocolVersion: 5 });
  const got: unknown[] = [];
  other.on("message", (topic, payload, { qos, retain }) => got.push([topic, `${payload}`, qos, retain]));
  try {
    await other.subscribeAsync("from/#", { qos: 2 });
    let client = await program.open("lamp", "to/#");
    const untilReceived = async (...wanted: unknown[]) => {
      await eventually("the program has all", async () => (await client.received()).length >= wanted.length);
      expect((await client.received()).toSorted()).toEqual(wanted);
    };

    // Messages flow in both directions at every QoS level.
    for (const qos of LEVELS) await other.publishAsync("to/lamp", `${qos}`, { qos });
    await untilReceived(...LEVELS.map((qos) => ["to/lamp", `${qos}`, qos, false]));
    for (const qos of LEVELS) await client.publish({ topic: "from/lamp", payload: `${qos}`, qos, retain: false });
    await eventually("the other one has all", () => got.length >= LEVELS.length);
    expect(got.toSorted()).toEqual(LEVELS.map((qos) => ["from/lamp", `${qos}`, qos, false]));

    // After reconnecting, a client gets the QoS 1 and QoS 2 messages that were published while it was offline.
    await client.end();
    for (const qos of [1, 2] as const) await other.publishAsync("to/lamp", `later ${qos}`, { qos });
    client = await program.open("lamp", "to/#");
    await untilReceived(["to/lamp", "later 1", 1, false], ["to/lamp", "later 2", 2, false]);

    // A client that subscribes later still receives a retained message.
    await client.publish({ topic: "to/state", payload: "on", qos: 1, retain: true });
    const late = await program.open("late", "to/state");
    await eventually("the late one knows the state", async () => (await late.received()).length > 0);
    expect(await late.received()).toEqual([["to/state", "on", 1, true]]);
    await Promise.all([client.end(), late.end()]);
  } finally {
    await Promise.all([other.endAsync(true), program.close?.()]);
    await node.kill();
  }
});
