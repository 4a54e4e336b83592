import { afterEach, expect, test, vi } from "vitest";
import { prepareMqtt } from "./prepare-mqtt.js";

afterEach(() => void vi.unstubAllEnvs());

test("a node with MQTT keeps its topics, with the program's own limits if it has some", async () => {
  expect(await prepareMqtt({ keep: ["orders"] })).toBeUndefined();
  const { keep } = (await prepareMqtt({ mqtt: "1883", keep: { orders: {}, devices: { days: 7 } } }))!;
  expect(keep).toMatchObject({ orders: {}, devices: { days: 7 }, "devices.retained": { compact: true } });
  vi.stubEnv("MESH_MQTT", "1883");
  vi.stubEnv("MESH_MQTT_TOPIC", "Things");
  vi.stubEnv("MESH_KEEP", "orders=30d,things.retained=1d");
  const fromVariables = (await prepareMqtt({}))!.keep;
  expect(fromVariables).toMatchObject({ orders: { days: 30 }, things: {}, "things.retained": { days: 1 } });
});

test("a wrong option is known before the node starts", async () => {
  await expect(prepareMqtt({ mqtt: "0.0.0.0:1883" })).rejects.toThrow("unencrypted");
});
