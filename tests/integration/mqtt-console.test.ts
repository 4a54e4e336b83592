/** Tests what a hub reports to the console about its MQTT clients. */
import { startNode } from "meshwork";
import mqtt from "mqtt";
import { afterEach, expect, onTestFinished, test } from "vitest";
import { freePort } from "../kit/free-port.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { Hosts } from "../kit/node-hosts.mjs";
import { eventually } from "../kit/wait.mjs";

const hosts = new Hosts();
const clients = [];

afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.endAsync(true)));
  await hosts.stop();
});

test("the hub tells who is connected, who is away, and what each has published", async () => {
  const port = await freePort();
  const hub = await hosts.node({ mesh: "home", type: "hub", mqtt: `${port}` });
  const page = await startNode({ mesh: "home", type: "page", seeds: [hub.seed], dataDir: temporaryDirectory() });
  onTestFinished(() => page.close());
  const connect = async (clientId, options = {}) => {
    const client = await mqtt.connectAsync(`mqtt://127.0.0.1:${port}`, { clientId, reconnectPeriod: 0, ...options });
    clients.push(client);
    return client;
  };
  const figures = async () => {
    const reply = await page.request(hub.id, "mesh.topic.figures", "");
    return reply.json().find(({ topic }) => topic === "devices").mqtt;
  };
  const sleeper = await connect("sleeper", { clean: false });
  await sleeper.subscribeAsync("home/#", { qos: 1 });
  await sleeper.endAsync();
  const door = await connect("door");
  await door.publishAsync("home/door", "open", { qos: 1 });
  await door.endAsync();
  const sensor = await connect("sensor");
  for (const value of ["20", "21"]) await sensor.publishAsync("home/temperature", value, { qos: 1 });
  await eventually("the others have left", async () => (await figures()).connected === 1);
  const { away, clients: rows } = await figures();
  expect(away).toBe(1);
  expect(rows).toMatchObject([
    { id: "sensor", connectedMs: expect.any(Number), published: 2, topic: "home/temperature" },
    { id: "sleeper", awayMs: expect.any(Number), behind: 3, subscriptions: 1 },
    { id: "door", leftMs: expect.any(Number), published: 1, topic: "home/door" },
  ]);
});
