/** Tests `meshwork/client` at real nodes, in Chromium and in Node.js. Each test has its own topic and device. */
import { readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { connectIn, DEVICES, EMPTY, KINDS, type Tab, untilStatus } from "./till/devices.js";
import { type Shop, startShop } from "./till/shop.js";

const DAY_MS = 86_400_000;
const NUMBER = `{ "~standard": { validate: (value) => typeof value === "number" ? { value } : { issues: [{ message: "no number" }] } } }`;
const cleanUps: (() => unknown)[] = [];
let shop: Shop;
let anyToken: string;
let topics = 0;

beforeAll(async () => {
  shop = await startShop((cleanUp) => cleanUps.push(cleanUp));
  anyToken = await shop.box.addClient("any", "--append", "*", "--read", "*");
});
afterAll(() => Promise.all(cleanUps.map((cleanUp) => cleanUp())));

async function setUp(kind: keyof typeof DEVICES) {
  const device = await DEVICES[kind](onTestFinished);
  const topic = `topic${++topics}`;
  shop.wifi.set("up");
  return {
    device,
    topic,
    open: async (token = anyToken, more = "") => connectIn(await device.open(), shop.wifi.url, token, more),
    sell: (tab: Tab, value: unknown, options = {}) =>
      tab.run(`shop.append(...${JSON.stringify([topic, value, options])})`),
    kept: async () => (await shop.kept(topic)).map(({ value }) => value),
  };
}
const until = (tab: Tab, expression: string) => expect.poll(() => tab.run(expression));
const openTable = (tab: Tab, topic: string) => tab.run(`shop.table("${topic}").then((it) => { table = it; })`);
const upTo = (length: number) => Array.from({ length }, (_, at) => at);

describe.each(KINDS)("in %s", (kind) => {
  test("a display shows each order within a second while the keeper is down, and none again", async () => {
    const { topic, open, sell, kept } = await setUp(kind);
    const [till, display] = [await open(), await open()];
    await sell(till, 0);
    await untilStatus(till, EMPTY);
    await shop.office.kill();
    try {
      await display.run(
        `shown = []; void shop.follow("${topic}", 60000, (n) => { shown.push(n); shownAtMs = Date.now(); })`,
      );
      for (const order of upTo(21).slice(1)) {
        const soldAtMs = Date.now();
        await sell(till, order);
        await until(display, "shown").toContain(order);
        expect((await display.run<number>("shownAtMs")) - soldAtMs).toBeLessThan(1_000);
      }
      await untilStatus(till, { waiting: 0, delivered: 20 });
      shop.wifi.set("down");
    } finally {
      await shop.office.start();
    }
    shop.wifi.set("up");
    await untilStatus(till, EMPTY);
    await shop.ask("POST", `/topics/${topic}`, 21);
    await until(display, "shown.toSorted((a, b) => a - b)").toEqual(upTo(22));
    expect(await kept()).toEqual(upTo(22));
  });

  test("one changed price among 20,000 costs less than 1 kB, also after a restart without a network", async () => {
    const { topic, device, open } = await setUp(kind);
    const prices = Object.fromEntries(upTo(20_000).map((at) => [`item-${at}`, at]));
    writeFileSync(join(shop.office.cwd, "prices.json"), JSON.stringify(prices));
    await shop.office.run("table", topic, "--import", "prices.json", "--yes");
    let tab = await open();
    await openTable(tab, topic);
    await until(tab, "[table.values.size, table.isCurrent]").toEqual([20_000, true]);
    const change = async (cents: number) => {
      shop.wifi.watchedBytes = 0;
      await shop.ask("PUT", `/tables/${topic}/item-7`, cents);
      shop.wifi.set("up");
      await until(tab, 'table.values.get("item-7")').toBe(cents);
      expect(shop.wifi.watchedBytes).toBeLessThan(1_000);
    };
    await change(350);
    await until(tab, `store.load("table ${topic}").then((text) => text.includes('"item-7",350'))`).toBe(true);
    await device.kill();
    shop.wifi.set("down");
    tab = await open();
    await openTable(tab, topic);
    expect(await tab.run('[table.values.size, table.values.get("item-7"), table.isCurrent]')).toEqual([
      20_000,
      350,
      false,
    ]);
    await change(360);
  });

  test("ten tabs with five tables each sell, and see a changed price", async () => {
    const { topic, open, sell, kept } = await setUp(kind);
    const tabs: Tab[] = [];
    for (const at of upTo(5)) await shop.ask("PUT", `/tables/${topic}-${at}/tea`, 1);
    for (const _ of upTo(10)) {
      const tab = await open();
      await tab.run(
        `Promise.all([${upTo(5)}].map((at) => shop.table("${topic}-" + at))).then((all) => { tables = all; })`,
      );
      tabs.push(tab);
    }
    for (const [at, tab] of tabs.entries()) await sell(tab, at);
    await shop.ask("PUT", `/tables/${topic}-3/tea`, 2);
    await shop.ask("DELETE", `/tables/${topic}-4/tea`);
    for (const tab of tabs)
      await until(tab, 'tables.map(({ values }) => values.get("tea") ?? 0)').toEqual([1, 1, 1, 2, 0]);
    await expect.poll(kept).toEqual(upTo(10));
  });

  test("`mesh complete` names an offline tablet, whose sale keeps its time although the clock jumps", async () => {
    const { topic, open, sell } = await setUp(kind);
    const tab = await open(await shop.box.addClient(`tablet-${topic}`, "--writes", topic));
    await sell(tab, 0);
    await untilStatus(tab, EMPTY);
    shop.wifi.set("down");
    const soldAtMs = Date.now();
    await sell(tab, 1);
    await tab.run(`{ const { now } = Date; Date.now = () => now() - ${DAY_MS}; } 0`);
    const { code, stdout, stderr } = await shop.office.attempt("complete", topic);
    expect(stdout + stderr).toContain(`tablet-${topic}`);
    expect(code).not.toBe(0);
    await expect.poll(() => Date.now() - soldAtMs).toBeGreaterThan(3_000);
    shop.wifi.set("up");
    await shop.office.run("complete", topic, "--wait");
    expect(Math.abs((await shop.kept(topic))[1]!.at - soldAtMs)).toBeLessThan(1_500);
    await tab.run("shop.close()");
    await shop.office.run("complete", topic, "--accept-stopped");
  });

  test("refused events and a forbidden topic hold up nothing else, and can be repaired", async () => {
    const { topic, open, sell, kept } = await setUp(kind);
    const tab = await open(await shop.box.addClient(topic, "--append", topic));
    // Chromium stores a value of this size in a file of its own.
    const large = upTo(100_000).join();
    shop.wifi.maxBytes = 5_000;
    await tab.run('shop.append("tips", 1)');
    for (const value of ["tea", "tea", "cake"]) await sell(tab, value, { id: "bon № 1" });
    await sell(tab, "bad key", { key: "k".repeat(5_000) });
    await sell(tab, large);
    await sell(tab, "last");
    const refused = ["cake", "bad key", large].map((value) => ({ topic, value, reason: expect.stringMatching(/./) }));
    await untilStatus(tab, { waiting: 1, delivered: 0, refused, problem: expect.stringContaining("may not") });
    shop.wifi.maxBytes = Infinity;
    await shop.box.run("client", "allow", topic, "--append", "tips");
    await tab.run(
      "shop.status().then(({ refused }) => Promise.all([shop.retry(refused.pop()), ...refused.map(shop.discard)]))",
    );
    await untilStatus(tab, EMPTY);
    await until(tab, "shop.status().then(({ problem }) => problem)").toBeUndefined();
    expect(await kept()).toEqual(["tea", "last", large]);
  });

  test("tabs with the tokens of two clients store each sale once", async () => {
    const { topic, open, sell, kept } = await setUp(kind);
    const tabs = [await open(), await open(await shop.box.addClient(topic, "--append", topic))];
    shop.wifi.set("down");
    for (const n of upTo(100)) await sell(tabs[n < 98 ? 0 : 1]!, n);
    shop.wifi.set("up");
    await Promise.all([sell(tabs[0]!, 100), sell(tabs[1]!, 100)]);
    await untilStatus(tabs[0]!, EMPTY);
    expect(await kept()).toEqual([...upTo(101), 100]);
  });

  test("a table and a follower report a value that does not fit, and go on", async () => {
    const { topic, open } = await setUp(kind);
    const tab = await open(anyToken, `topics: { ${topic}: ${NUMBER} }`);
    await shop.ask("PUT", `/tables/${topic}/tea`, 1);
    await openTable(tab, topic);
    await tab.run(`shown = []; void shop.follow("${topic}", 60000, (n) => shown.push(n))`);
    await shop.ask("PUT", `/tables/${topic}/tea`, "free");
    await shop.ask("PUT", `/tables/${topic}/cake`, 2);
    await until(tab, "[shown, [...table.values]]").toEqual([[1, 2], [["cake", 2]]]);
    expect(await tab.run("errors")).toEqual(Array(2).fill(expect.stringContaining("no number")));
  });

  test("a full device refuses a sale clearly, and delivers the earlier sales while it is full", async () => {
    const { topic, device, sell, kept } = await setUp(kind);
    const tab = await device.open();
    await tab.limitRoom(200_000);
    shop.wifi.set("down");
    await connectIn(tab, shop.wifi.url, anyToken);
    const [count, code] = await tab.run<[number, string]>(`(async () => {
      for (let n = 0; n < 1000; n++)
        try { await shop.append("${topic}", [n, crypto.getRandomValues(new Uint32Array(1000)).join()]); }
        catch ({ code }) { return [n, code]; }
    })()`);
    expect([count > 1, code]).toEqual([true, "MESH_E_DEVICE_FULL"]);
    await untilStatus(tab, { waiting: count });
    shop.wifi.set("up");
    const numbers = async () => (await kept()).map((value) => (value as number[])[0]);
    await expect.poll(numbers).toEqual(upTo(count));
    await tab.limitRoom(1e9);
    await sell(tab, [count]);
    await untilStatus(tab, EMPTY);
    expect(await numbers()).toEqual(upTo(count + 1));
  });
});

test("a page goes on after the browser has closed its database, and a hidden page holds no stream", async () => {
  const { topic, open, sell } = await setUp("Chromium");
  const tab = await open();
  const setHidden = (value: boolean) =>
    tab.run(
      `Object.defineProperty(document, "hidden", { value: ${value}, configurable: true }).dispatchEvent(new Event("visibilitychange"))`,
    );
  await tab.run(`shown = []; void shop.follow("${topic}", 60000, (n) => shown.push(n))`);
  await sell(tab, 0);
  await until(tab, "shown").toEqual([0]);
  await setHidden(true);
  await expect.poll(shop.wifi.streams).toBe(0);
  await tab.run('new Promise((resolve) => { indexedDB.deleteDatabase("meshwork").onsuccess = () => resolve(); })');
  await sell(tab, 1);
  await untilStatus(tab, EMPTY);
  await setHidden(false);
  await until(tab, "shown").toEqual([0, 1]);
});

test("a sale whose file the browser has lost is refused, and holds up no other sale", async () => {
  const { device, open, sell, kept } = await setUp("Chromium");
  shop.wifi.set("down");
  let tab = await open();
  for (const value of ["before", upTo(100_000).join(), "after"]) await sell(tab, value);
  await device.kill();
  const folder = readdirSync(device.directory, { recursive: true }).find((path) => /indexeddb.blob$/.test(`${path}`));
  rmSync(join(device.directory, `${folder}`), { recursive: true });
  shop.wifi.set("up");
  tab = await open();
  await untilStatus(tab, { ...EMPTY, refused: [{ value: null, reason: expect.stringContaining("has lost") }] });
  expect(await kept()).toEqual(["before", "after"]);
});

test("a page sells although the browser ignores its first request to open the database", async () => {
  const { device, sell, kept } = await setUp("Chromium");
  const tab = await device.open();
  await tab.run("indexedDB.open = () => { delete indexedDB.open; return {}; }; 0");
  await sell(await connectIn(tab, shop.wifi.url, anyToken), "tea");
  await expect.poll(kept).toEqual(["tea"]);
});

test("a new token opens the stream, and delivers the sales, that the old token could not", async () => {
  const { topic, open, sell } = await setUp("Node.js");
  const tab = await open(await shop.box.addClient(topic, "--read", "other"));
  await tab.run(`shown = []; void shop.follow("${topic}", 60000, (n) => shown.push(n))`);
  await untilStatus(tab, { problem: expect.stringContaining("may not") });
  for (const n of upTo(3)) await sell(tab, n);
  await tab.run(`token = "${anyToken}"`);
  await until(tab, "shown").toEqual(upTo(3));
});
