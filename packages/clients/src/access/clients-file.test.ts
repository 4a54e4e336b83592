import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { allowClient, listClients } from "./clients-file.js";

test("a file of an earlier version has clients without MQTT, which can get it", () => {
  const dataDir = mkdtempSync(join(tmpdir(), "meshwork-clients-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const client = { name: "lamp", token: "ab", append: ["orders"], read: [], work: [], call: [], origins: [] };
  const none = { mqttPublish: [], mqttSubscribe: [], mqttIds: [] };
  writeFileSync(join(dataDir, "clients.json"), JSON.stringify({ version: 1, clients: [client] }));
  expect(listClients(dataDir)).toEqual([{ ...client, ...none, mqtt: [] }]);
  expect(allowClient(dataDir, "lamp", { mqtt: ["home/lamp/#"] })).toBe(true);
  expect(listClients(dataDir)).toEqual([{ ...client, ...none, mqtt: ["home/lamp/#"] }]);
});
