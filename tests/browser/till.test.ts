/** Tests examples/till, which loads the client from its node. */
import { readFileSync } from "node:fs";
import { extname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { ROOT } from "../kit/manual.js";
import { expectAccessible } from "./axe.js";
import { expectNoOverflow, OWN_COMPLAINT, openPage, screenshot } from "./browser.js";
import { startShop } from "./till/shop.js";
import { serve } from "./till/wifi.js";

const PRICES = { tea: 350, coffee: 300, cake: 420, soup: 550, bread: 280, lemonade: 320 };
const SCREENS = { tablet: { width: 1080, height: 760 }, phone: { width: 390, height: 800 } };

test("the till sells, also after a reload without any network, and the kitchen shows each order", async () => {
  const { box, wifi, ask, kept } = await startShop(onTestFinished);
  for (const [item, cents] of Object.entries(PRICES)) await ask("PUT", `/tables/prices/${item}`, cents);
  const web = await serve(onTestFinished, ({ url = "/" }, response) => {
    const name = url.slice(1).split("?")[0] || "index.html";
    response.setHeader("content-type", `text/${extname(name).slice(1).replace("js", "javascript")}`);
    response.end(readFileSync(join(ROOT, "examples/till", name), "utf8").replace("http://127.0.0.1:7400", wifi.url));
  });
  const token = await box.addClient("tablet", "--append", "sales", "--read", "sales", "--read", "prices");
  const page = await openPage(`${web.url}/#token=${token}`);
  const tap = async (...names: string[]) => {
    for (const name of names) await page.getByRole("button", { name }).first().click();
  };
  const orders = () => page.locator("#orders b").allTextContents();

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
  await page.evaluate("navigator.serviceWorker.ready");
  wifi.set("down");
  web.close();
  await page.reload();
  await tap("coffee", "Charge");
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
