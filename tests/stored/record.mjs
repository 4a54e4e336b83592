/**
 * Records the data directories of a released version for tests/integration/stored-data.test.ts.
 *
 *     node tests/stored/record.mjs COMMIT
 *
 * The program builds that commit, runs a till and an office on it, and packs their directories into `COMMIT.tgz` beside
 * this file. Every consumer stops in the middle of its topic, so the test sees whether a later version resumes there.
 * The keys and tokens in the archive belong to no real mesh.
 */
import { execFile, execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import mqtt from "mqtt";
import { packageOfCommit } from "../kit/earlier-version.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { eventually } from "../kit/wait.mjs";
import { onlyEven, readAll, sleepingDevice, startShop } from "./shop.mjs";

const [commit] = process.argv.slice(2);
if (commit === undefined) throw new Error("usage: node tests/stored/record.mjs COMMIT");
const checkout = await packageOfCommit(commit);
const { startNode } = await import(pathToFileURL(join(checkout, "packages/meshwork/dist/index.js")).href);
const directory = temporaryDirectory();
const { office, till, httpUrl, mqttUrl, close } = await startShop(startNode, directory);

/** @param {...string} args The name and the rights of the client. */
async function addClient(...args) {
  const command = [join(checkout, "packages/meshwork/bin/mesh.js"), "client", "add", ...args];
  const { stdout } = await promisify(execFile)(process.execPath, [...command, "--node", join(directory, "office")]);
  return stdout.trim();
}

/** @param {number[]} numbers */
async function sell(numbers) {
  for (const number of numbers) await till.append("sales", number, { key: `till/${number}`, copies: 1 });
}

async function recordTable() {
  const prices = await till.table("prices");
  for (const [key, cents] of [
    ["tea", 300],
    ["coffee", 400],
    ["cake", 250],
    ["tea", 350],
  ])
    await prices.set(key, { cents }, { copies: 1 });
  await prices.delete("coffee", { copies: 1 });
}

/** The group and the derived topic finish sales 1 to 6. Sale 2 fails in the group. */
async function recordGroupAndDerivedTopic() {
  const handled = new Set();
  const work = await till.work("sales", { group: "fraud", retries: 0 }, ({ json }) => {
    handled.add(json());
    if (json() === 2) throw new Error("the card was refused");
  });
  const derivation = await office.derive({ from: "sales", to: "even" }, onlyEven);
  await eventually("the group has run six sales", () => handled.size === 6);
  await eventually("a sale has failed", async () => (await readAll(office, "sales.fraud.failed")).length === 1);
  await eventually("three sales are derived", async () => (await readAll(office, "even")).length === 3);
  await Promise.all([work.close(), derivation.close()]);
}

/** The library's reader confirms sale 4, and the HTTP reader sale 3. */
async function recordReaders(token) {
  for await (const event of till.read("sales", { reader: "billing" })) {
    if (event.json() !== 4) continue;
    await event.done();
    break;
  }
  const headers = { authorization: `Bearer ${token}` };
  const lines = await (await fetch(`${httpUrl}/topics/sales?reader=shipping&live=0`, { headers })).text();
  const body = lines.split("\n").find((line) => line !== "" && JSON.parse(line).text === "3");
  const confirmed = await fetch(`${httpUrl}/topics/sales/readers/shipping`, { method: "PUT", headers, body });
  const appended = await fetch(`${httpUrl}/topics/parcels`, {
    method: "POST",
    headers: { ...headers, "idempotency-key": "parcel-1" },
    body: "1",
  });
  if (!confirmed.ok || !appended.ok) throw new Error(`the node answered ${confirmed.status} and ${appended.status}`);
}

/** A message is retained, and another one waits for a sleeping device. */
async function recordMqtt(password) {
  const door = await mqtt.connectAsync(mqttUrl, sleepingDevice(password));
  await door.subscribeAsync("shop/door", { qos: 1 });
  await door.endAsync();
  const button = await mqtt.connectAsync(mqttUrl, { username: "device", password });
  await button.publishAsync("shop/lamp", "on", { qos: 1, retain: true });
  await button.publishAsync("shop/door", "lock", { qos: 1 });
  await button.endAsync();
}

const token = await addClient("shipping", "--read", "sales", "--append", "parcels");
const password = await addClient("device", "--mqtt", "shop/#");
await recordTable();
await sell([1, 2, 3, 4, 5, 6]);
await recordGroupAndDerivedTopic();
await sell([7, 8]);
await recordReaders(token);
await recordMqtt(password);
const facts = { recordedAtMs: Date.now(), ids: { office: office.id, till: till.id }, token, password };
await close();
writeFileSync(join(directory, "facts.json"), JSON.stringify(facts));
const archive = join(import.meta.dirname, `${commit}.tgz`);
execFileSync("tar", ["czf", archive, "--owner=0", "--group=0", "-C", directory, "facts.json", "office", "till"]);
process.stdout.write(`${archive}\n`);
