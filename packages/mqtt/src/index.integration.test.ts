import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startNode } from "@meshwork/node";
import { runtimeOf } from "@meshwork/node/parts";
import { expect, onTestFinished, test, vi } from "vitest";
import { Broker } from "./broker/broker.js";
import { serveMqtt } from "./index.js";
import { encodePacket } from "./packets/encode.js";
import type { Connect } from "./packets/packet.js";

test("a broker whose port is taken ends", async () => {
  const dataDir = mkdtempSync(join(tmpdir(), "meshwork-mqtt-"));
  const server = createServer().listen(0, "127.0.0.1");
  await new Promise((resolve) => server.once("listening", resolve));
  const { port } = server.address() as { port: number };
  const node = await startNode({ mesh: "home", type: "hub", dataDir, sharedProcess: true });
  const end = vi.spyOn(Broker.prototype, "end");
  try {
    await expect(serveMqtt(node, { mqtt: `${port}` })).rejects.toMatchObject({ code: "MESH_E_PORT_TAKEN" });
    expect(end).toHaveBeenCalledOnce();
  } finally {
    end.mockRestore();
    await node.close();
    server.close();
    rmSync(dataDir, { recursive: true });
  }
});

test("the start of a node includes that of MQTT", async () => {
  const dataDir = mkdtempSync(join(tmpdir(), "meshwork-mqtt-"));
  const keep = { devices: {}, "devices.retained": { compact: true }, "devices.sessions": { compact: true } };
  const node = await startNode({ mesh: "home", type: "hub", dataDir, keep, sharedProcess: true });
  try {
    const bootMs = node.bootMs;
    const calledAtMs = performance.now();
    await serveMqtt(node, { mqtt: "127.0.0.1:0" });
    expect(node.bootMs).toBeGreaterThan(bootMs);
    expect(node.bootMs - bootMs).toBeLessThanOrEqual(performance.now() - calledAtMs);
  } finally {
    await node.close();
    rmSync(dataDir, { recursive: true });
  }
});

test("a node hands over and closes its topics only after the hub has stored its last retained will", async () => {
  const dataDir = mkdtempSync(join(tmpdir(), "meshwork-mqtt-"));
  const keep = { devices: {}, "devices.retained": { compact: true }, "devices.sessions": { compact: true } };
  const node = await startNode({ mesh: "home", type: "hub", dataDir, keep, sharedProcess: true });
  onTestFinished(() => node.close().then(() => rmSync(dataDir, { recursive: true })));
  const socket = connect((await serveMqtt(node, { mqtt: "127.0.0.1:0" }))!, "127.0.0.1");
  const will = { topic: "lamp", payload: Buffer.from("gone"), qos: 1, retain: true, properties: {} };
  const login = { type: "connect", version: 4, clientId: "lamp", cleanStart: true, keepAliveSeconds: 0, will };
  socket.write(encodePacket({ ...login, properties: {} } as Connect, 4));
  await once(socket, "data");
  const events = runtimeOf(node).events;
  const drain = events.drain.bind(events);
  let stored = 0;
  vi.spyOn(events, "drain").mockImplementation(async (...limits) => {
    stored = (await events.topic("devices.retained").position()).count;
    return drain(...limits);
  });
  await node.close();
  expect(stored).toBe(1);
});
