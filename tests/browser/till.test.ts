/** Tests examples/till, which loads the client from its node. */
import { readFileSync } from "node:fs";
import type { ServerResponse } from "node:http";
import { extname, join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { ROOT } from "../kit/manual.js";
import { expectAccessible } from "./axe.js";
import { expectNoOverflow, OWN_COMPLAINT, openPage, screenshot } from "./browser.js";
import { type Shop, startShop } from "./till/shop.js";
import { serve } from "./till/wifi.js";

const PRICES = { tea: 350, coffee: 300, cake: 420, soup: 550, bread: 280, lemonade: 320 };
const SCREENS = { tablet: { width: 1080, height: 760 }, phone: { width: 390, height: 800 } };

const cleanUps: (() => unknown)[] = [];
let shop: Shop;
let token: string;
let tills = 0;

beforeAll(async () => {
  shop = await startShop((cleanUp) => cleanUps.push(cleanUp));
  for (const [item, cents] of Object.entries(PRICES)) await shop.ask("PUT", `/tables/prices/${item}`, cents);
  token = await shop.box.addClient("tablet", "--append", "sales", "--read", "sales", "--read", "prices");
});
afterAll(() => Promise.all(cleanUps.map((cleanUp) => cleanUp())));

type Answer = (response: ServerResponse, text: string, name: string) => unknown;

/** Each till has its own name, so its kitchen shows only its orders. A test can replace `site.answer`. */
async function openTill() {
  shop.wifi.set("up");
  const settings = `export const NODE = "${shop.wifi.url}", SHOP = "Berlin-${++tills}";`;
  const site: { answer: Answer } = { answer: (response, text) => response.end(text) };
  const web = await serve(onTestFinished, ({ url = "/" }, response) => {
    const name = url.slice(1).split("?")[0] || "index.html";
    response.setHeader("content-type", `text/${extname(name).slice(1).replace("js", "javascript")}`);
    const text = name === "settings.js" ? settings : readFileSync(join(ROOT, "examples/till", name), "utf8");
    site.answer(response, text, name);
  });
  const page = await openPage(`${web.url}/#token=${token}`);
  await page.getByRole("button", { name: "soup" }).waitFor();
  await page.evaluate("navigator.serviceWorker.ready");
  const tap = async (...names: string[]) => {
    for (const name of names) await page.getByRole("button", { name }).first().click();
  };
  return { site, web, page, tap, orders: () => page.locator("#orders b").allTextContents() };
}

test("the till sells, also after a reload without any network, and the kitchen shows each order", async () => {
  const { wifi, kept } = shop;
  const { web, page, tap, orders } = await openTill();
  await tap("soup", "Charge", "tea", "tea", "cake");
  await page.getByRole("button", { name: "Charge €11.20" }).dblclick();
  await expect.poll(orders).toEqual(["1 × soup", "2 × tea", "1 × cake"]);
  await page.getByText("The office has every sale").waitFor();
  await tap("lemonade", "bread");
  for (const [name, size] of Object.entries(SCREENS)) {
    await page.setViewportSize(size);
    await screenshot(page, `till-${name}`);
    await expectNoOverflow(page, name);
    await expectAccessible(page, name);
  }

  await tap("Done");
  wifi.set("down");
  web.close();
  await page.reload();
  await tap("Remove lemonade", "Remove bread", "coffee", "Charge");
  await page.getByText("1 sale saved on this tablet").waitFor();
  wifi.set("up");
  await expect.poll(orders).toEqual(["2 × tea", "1 × cake", "1 × coffee"]);
  await page.getByText("The office has every sale").waitFor();
  expect((await kept("sales")).map(({ value }) => value)).toMatchObject([
    { price: 550 },
    { price: 1120 },
    { price: 300 },
  ]);
  expect(page.faults.filter((fault) => !OWN_COMPLAINT.test(fault))).toEqual([]);
});

test("a reload during a charge stores the sale once", async () => {
  const { page, tap, orders } = await openTill();
  const before = (await shop.kept("sales")).length;
  // The first charge stops before its write, and the second charge never learns that its write has succeeded.
  for (const write of ["", "add.call(this, entry);"]) {
    await page.evaluate(`{ const { add } = IDBObjectStore.prototype;
      IDBObjectStore.prototype.add = function (entry) { ${write} window.isStuck = true; return {}; }; } 0`);
    await tap("tea", "Charge");
    await page.waitForFunction("window.isStuck");
    await page.reload();
    await page.getByText("The office has every sale").waitFor();
  }
  await expect.poll(orders).toEqual(["1 × tea", "1 × tea"]);
  await expect.poll(() => shop.kept("sales")).toHaveLength(before + 2);
});

const renamed = (text: string) => text.replaceAll("showTill", "showNewTill").replace("Tea shop", "New shop");

test.each<[string, Answer]>([
  ["a maintenance page", (response) => response.setHeader("content-type", "text/html").end("<p>Back soon")],
  ["half an update", (response, text, name) => (name === "till.js" ? response.destroy() : response.end(renamed(text)))],
])("the till loads without its web server after %s", async (_, answer) => {
  const { site, web, page, tap, orders } = await openTill();
  site.answer = answer;
  await page.reload();
  web.close();
  await page.reload();
  await tap("tea", "Charge");
  await expect.poll(orders).toEqual(["1 × tea"]);
});

test("an update arrives over a slow network, and then loads offline as index.html", async () => {
  const { site, web, page, tap } = await openTill();
  site.answer = (response, text) => setTimeout(() => response.end(renamed(text)), 1_100);
  await expect.poll(() => page.reload().then(() => page.textContent("h1"))).toContain("New shop");
  web.close();
  await page.goto(`${web.url}/index.html?till`);
  await tap("tea");
});

test("the till says when its database fails, and keeps the basket", async () => {
  const { page, tap } = await openTill();
  await page.evaluate('IDBDatabase.prototype.transaction = () => { throw new Error("broken"); }; 0');
  await tap("tea", "Charge");
  for (const text of ["Not sold", "cannot store sales", "Charge €3.50"]) await page.getByText(text).waitFor();
});

test("the kitchen shows an item with a comma as one item", async () => {
  const { tap, orders } = await openTill();
  await shop.ask("PUT", "/tables/prices/water, still", 200);
  await tap("water", "water", "Charge");
  await expect.poll(orders).toEqual(["2 × water, still"]);
});

test("the kitchen shows no order again that the till sends to a restored node", async () => {
  const { box, office } = shop;
  await box.kill();
  const restore = box.backUp();
  await box.start();
  const { page, tap, orders } = await openTill();
  await office.kill();
  await tap("soup", "Charge", "Done", "cake", "Charge");
  await page.getByText("2 sales in the shop").waitFor();
  await box.kill();
  await page.getByText("last known prices").waitFor();
  restore();
  await Promise.all([office.start(), box.start()]);
  await page.getByText("The office has every sale").waitFor();
  await tap("bread", "Charge");
  await expect.poll(orders).toEqual(["1 × cake", "1 × bread"]);
});
