/**
 * Tests that this version can open the data directories that a released version has written, and that every consumer
 * resumes where it had stopped. The script tests/stored/record.mjs has recorded these directories.
 */
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { startNode } from "meshwork";
import mqtt from "mqtt";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { onlyEven, readAll, sleepingDevice, startShop } from "../stored/shop.mjs";

const STORED = join(import.meta.dirname, "../stored");
const HOUR_MS = 3_600_000;

describe.for(readdirSync(STORED).filter((name) => name.endsWith(".tgz")))("the data in %s", (archive) => {
  let facts: { recordedAtMs: number; ids: object; token: string; password: string };
  let shop: Awaited<ReturnType<typeof startShop>>;

  beforeAll(async () => {
    const directory = temporaryDirectory();
    execFileSync("tar", ["xzf", "-"], { cwd: directory, input: readFileSync(join(STORED, archive)) });
    facts = JSON.parse(readFileSync(join(directory, "facts.json"), "utf8"));
    // Set the clock to one hour after the data was recorded. With the real date, the stored MQTT sessions and their
    // messages would have expired.
    const { now } = Date;
    const shiftMs = facts.recordedAtMs + HOUR_MS - now();
    vi.spyOn(Date, "now").mockImplementation(() => now() + shiftMs);
    shop = await startShop(startNode, directory);
  });
  afterAll(async () => {
    await shop?.close();
    vi.restoreAllMocks();
  });

  const http = (path: string, init: RequestInit = {}) =>
    fetch(`${shop.httpUrl}${path}`, { ...init, headers: { authorization: `Bearer ${facts.token}`, ...init.headers } });

  /**
   * Connects a device, and collects its messages in a list. That includes messages that arrive before the device has
   * subscribed.
   */
  async function device(options: mqtt.IClientOptions) {
    const client = mqtt.connect(shop.mqttUrl, options);
    onTestFinished(() => client.endAsync(true));
    const messages: string[] = [];
    client.on("message", (topic, payload, { retain }) => messages.push(`${topic} ${payload} retain=${retain}`));
    const { sessionPresent } = await new Promise<mqtt.IConnackPacket>((resolve, reject) =>
      client.once("connect", resolve).once("error", reject),
    );
    return { client, messages, sessionPresent };
  }

  test("has the identities and all events", async () => {
    expect({ office: shop.office.id, till: shop.till.id }).toEqual(facts.ids);
    expect(await readAll(shop.office, "sales", { from: "disk" })).toEqual([..."12345678"]);
    expect(await readAll(shop.till, "sales", { key: "till/5" })).toEqual(["5"]);
  });

  test("has the table at its keeper and at its writer, without the deleted key", async () => {
    for (const node of [shop.till, shop.office]) {
      const prices = await node.table("prices", { from: "disk" });
      expect(Object.fromEntries(prices)).toEqual({ tea: { cents: 350 }, cake: { cents: 250 } });
    }
  });

  test("lets the group go on with the sales that waited, and keeps its failed one", async () => {
    const handled: number[] = [];
    const work = await shop.till.work(
      "sales",
      { group: "fraud", parallel: 1 },
      ({ json }) => void handled.push(json()),
    );
    await expect.poll(() => handled).toEqual(expect.arrayContaining([7, 8]));
    await work.close();
    expect(handled.sort()).toEqual([7, 8]);
    expect(await readAll(shop.office, "sales.fraud.failed")).toEqual(["2"]);
  });

  test("lets the named reader go on after its last confirmed sale", async () => {
    expect(await readAll(shop.till, "sales", { reader: "billing" })).toEqual([..."5678"]);
  });

  test("lets the HTTP reader go on after its last confirmed sale", async () => {
    const lines = (await (await http("/topics/sales?reader=shipping&live=0")).text()).split("\n").filter(Boolean);
    expect(lines.map((line) => JSON.parse(line).text)).toEqual([..."45678"]);
  });

  test("has the client's rights and its idempotency key", async () => {
    const again = await http("/topics/parcels", {
      method: "POST",
      headers: { "idempotency-key": "parcel-1" },
      body: "1",
    });
    expect([again.ok, await readAll(shop.office, "parcels")]).toEqual([true, ["1"]]);
    expect((await http("/topics/sales", { method: "POST", body: "9" })).status).toBe(403);
  });

  test("lets the derived topic go on, with each result once", async () => {
    const derivation = await shop.office.derive({ from: "sales", to: "even" }, onlyEven);
    await expect.poll(() => readAll(shop.office, "even")).toContain("8");
    await derivation.close();
    expect(await readAll(shop.office, "even")).toEqual([..."2468"]);
  });

  test("has the retained message", async () => {
    const { client, messages } = await device({ username: "device", password: facts.password });
    await client.subscribeAsync("shop/#");
    await expect.poll(() => messages).toEqual(["shop/lamp on retain=true"]);
  });

  test("has the session, with its subscription and the message that waited", async () => {
    const { client, messages, sessionPresent } = await device(sleepingDevice(facts.password));
    expect(sessionPresent).toBe(true);
    await client.publishAsync("shop/door", "open", { qos: 1 });
    await expect.poll(() => messages).toEqual(["shop/door lock retain=false", "shop/door open retain=false"]);
  });
});
