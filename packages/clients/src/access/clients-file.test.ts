import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { addClient, allowClient, KnownClients, listClients, removeClient } from "./clients-file.js";

test("a file of an earlier version has clients without MQTT, which can get it", () => {
  const dataDir = mkdtempSync(join(tmpdir(), "meshwork-clients-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const client = { name: "lamp", token: "ab", append: ["orders"], read: [], work: [], call: [], origins: [] };
  const none = { writes: [], manage: [], mqttPublish: [], mqttSubscribe: [], mqttIds: [] };
  writeFileSync(join(dataDir, "clients.json"), JSON.stringify({ version: 1, clients: [client] }));
  expect(listClients(dataDir)).toEqual([{ ...client, ...none, mqtt: [] }]);
  expect(allowClient(dataDir, "lamp", { mqtt: ["home/lamp/#"] })).toBe(true);
  expect(listClients(dataDir)).toEqual([{ ...client, ...none, mqtt: ["home/lamp/#"] }]);
});

test("an old, missing or damaged file neither revives a token nor makes a hub forget that it has users", () => {
  const dataDir = mkdtempSync(join(tmpdir(), "meshwork-clients-"));
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => {
    rmSync(dataDir, { recursive: true });
    warned.mockRestore();
  });
  const path = join(dataDir, "clients.json");
  const [lamp, stolen] = ["lamp", "stolen"].map((name) => addClient(dataDir, name, { mqtt: ["#"] }));
  const old = readFileSync(path);
  removeClient(dataDir, "stolen");
  const atStart = () => {
    const known = new KnownClients(dataDir, { raise() {} });
    return [known.withToken(lamp!)?.name, known.withToken(stolen!)?.name, known.hasMqttUsers];
  };
  for (const harm of [() => writeFileSync(path, old), () => rmSync(path)]) {
    harm();
    expect(atStart()).toEqual(["lamp", undefined, true]);
  }
  expect(warned).toHaveBeenCalledTimes(2);
  for (const each of [path, `${path}.copy`]) writeFileSync(each, "");
  expect(atStart()).toEqual([undefined, undefined, true]);
});
