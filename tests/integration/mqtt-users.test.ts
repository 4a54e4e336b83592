/**
 * Tests an MQTT hub that requires every client to log in. The devices log in with passwords that the operator supplies,
 * instead of passwords that meshwork generates.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import mqtt from "mqtt";
import { expect, onTestFinished, test } from "vitest";
import { freePort } from "../kit/free-port.mjs";
import { HttpNode } from "../kit/http-node.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { mesh } from "../kit/mesh-command.mjs";
import { eventually } from "../kit/wait.mjs";

test("one user with its own password serves many devices, each below its own topics", async () => {
  const port = await freePort();
  const node = await HttpNode.start("--mqtt", `${port}`, "--mqtt-login", "--mqtt-limit", "packet-bytes=8MiB");
  const file = join(temporaryDirectory(), "password.txt");
  writeFileSync(file, "\ufeffgrüne Tür\r\n");
  const rights = ["--mqtt-publish", "tele/%c/#", "--mqtt-subscribe", "cmnd/%c/#", "--mqtt-id", "plug-*"];
  await mesh(["client", "add", "DVES_USER", ...rights, "--password-file", file, "--node", node.dataDir]);
  const connect = async (options) => {
    const client = await mqtt.connectAsync(`mqtt://127.0.0.1:${port}`, {
      protocolVersion: 5,
      reconnectPeriod: 0,
      ...options,
    });
    onTestFinished(() => client.end(true));
    return client;
  };
  const login = { username: "DVES_USER", password: "grüne Tür", clientId: "plug-1" };
  const plug = await eventually("the user is known", () => connect(login).catch(() => undefined));
  expect(plug.connackPacket.properties.maximumPacketSize).toBe(8 * 2 ** 20);
  await plug.publishAsync("tele/plug-1/state", "on", { qos: 1 });
  await plug.subscribeAsync("cmnd/plug-1/#");
  await expect(plug.publishAsync("tele/plug-2/state", "on", { qos: 1 })).rejects.toThrow("Not authorized");
  await expect(plug.publishAsync("cmnd/plug-1/power", "on", { qos: 1 })).rejects.toThrow("Not authorized");
  await expect(plug.subscribeAsync("tele/plug-1/#")).rejects.toThrow("Not authorized");
  await expect(connect({ ...login, clientId: "lamp" })).rejects.toThrow("Not authorized");
  await expect(connect({ ...login, password: "rote Tür" })).rejects.toThrow("Bad User Name or Password");
  await expect(connect({})).rejects.toThrow("Bad User Name or Password");
  const { stdout } = await mesh(["client", "list", "--json", "--node", node.dataDir]);
  expect(JSON.parse(stdout)).toMatchObject([{ name: "dves_user", mqttIds: ["plug-*"] }]);
  expect(stdout).not.toMatch(/scrypt|Tür/);
});
