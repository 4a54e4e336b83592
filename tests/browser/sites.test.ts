/**
 * Tests the page Sites on a closed mesh that `mesh init` has set up. The tests share one till, and must run in order.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { AlertList, SiteList } from "@meshwork/console/api-types";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startShop } from "../kit/shop.mjs";
import { expectAccessible } from "./axe.js";
import { expectNoOverflow, openLive, screenshot, shared, show, textOf, valuesOf } from "./browser.js";

const DESK = { viewport: { width: 1_366, height: 768 } };
const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true };
/** A label that contains HTML. Labels are user input, so the page must show it as plain text. */
const LABEL = "Paris <b>1</b>";

let shop: Awaited<ReturnType<typeof startShop>>;
const restarted: { stop(): Promise<void> }[] = [];
beforeAll(async () => {
  shop = await startShop();
});
afterAll(async () => {
  await Promise.all(restarted.map((command) => command.stop()));
  await shop?.stop();
});

const rowOf = (page: Page, name = shop.till.node.name) => page.getByTestId(`site-${name}`);
const untilSite = (page: Page, state: string) => expect.poll(() => rowOf(page).getAttribute("data-state")).toBe(state);
const untilHealth = (page: Page, state: string) => page.locator(`[data-testid=health][data-state=${state}]`).waitFor();
const consoleFile = () => JSON.parse(readFileSync(join(shop.office.cwd, ".mesh", "console.json"), "utf8"));
const listed = async () => ((await shop.api("/api/sites")) as SiteList).sites;
const lastContact = async () => (await listed()).find(({ label }) => label === LABEL)?.lastContactMs;

test("under mesh up, the page opens with the map, and Sites says how to get a roster", async () => {
  const page = await openLive(shared);
  await page.locator("[data-testid=tab-topology][aria-current=page]").waitFor();
  await show(page, "sites");
  await page.getByText("mesh node --keep mesh.sites").waitFor();
});

test("on the page Sites, a till gets a label and a time", async () => {
  const page = await openLive(shop, "sites", DESK);
  await untilSite(page, "present");
  await untilHealth(page, "good");
  await expect.poll(() => rowOf(page).getByTestId("site-waiting").textContent()).toBe("0");

  await rowOf(page).getByRole("button").click();
  const dialog = page.getByTestId("site-dialog");
  await dialog.getByLabel("Label").fill(LABEL);
  await dialog.getByLabel("May be silent for").fill("soon");
  await dialog.getByTestId("action-confirm").click();
  await dialog.getByRole("alert").waitFor();
  await dialog.getByLabel("May be silent for").fill("3s");
  await screenshot(page, "sites-dialog");
  await dialog.getByTestId("action-confirm").click();
  await dialog.waitFor({ state: "detached" });
  await expect.poll(() => rowOf(page).textContent()).toMatch(/^Paris <b>1<\/b>.*3 s/);
  expect(await shop.office.run("sites")).toContain(LABEL);

  await page.getByTestId("site-search").fill("paris");
  await expect.poll(() => page.locator("[data-testid=site-table] tbody tr").count()).toBe(1);
  await show(page, "nodes");
  expect(await textOf(page, "sites-missing")).toBe("0");
  await page.getByTestId(`node-row-${shop.till.node.name}`).getByText(LABEL).waitFor();
  await show(page, "topology", shop.till.node.name);
  await page.getByTestId(`card-${shop.till.node.name}`).getByText(LABEL, { exact: true }).waitFor();
  await page.getByRole("heading", { name: `${LABEL} ${shop.till.node.name}` }).waitFor();
  await screenshot(page, "sites-map");
  expect(JSON.stringify(await shop.api("/api/topics"))).not.toContain("mesh.sites");
  expect(page.faults).toEqual([]);
});

test("the read token sees the sites, and no button to change them", async () => {
  const page = await openLive({ url: shop.url, token: consoleFile().readToken }, "sites");
  await untilSite(page, "present");
  expect(await rowOf(page).getByRole("button").count()).toBe(0);
});

test("a till that is switched off makes the page red, which names it", async () => {
  const page = await openLive(shop, "sites", DESK);
  await shop.till.node.stop();
  await untilHealth(page, "bad");
  await untilSite(page, "silent");
  await expect.poll(() => textOf(page, "health")).toContain(`1 of 2 sites is silent${LABEL}`);
  await page.getByRole("button", { name: "Offline 1" }).waitFor();
  expect((await valuesOf(page, "", "data-state", "[data-testid=site-table] tbody tr"))[0]).toBe("silent");
  await expectAccessible(page, "Sites");
  await screenshot(page, "sites-1366");
  const status = await shop.office.attempt("status");
  expect(status).toMatchObject({ code: 1, stdout: expect.stringContaining(`is silent: ${LABEL} (`) });

  const phone = await openLive(shop, "alerts", PHONE);
  const alert = phone.getByTestId(`alert-M027-${shop.till.node.name}`);
  expect(await alert.textContent()).toContain(`The last contact with ${LABEL} was at`);
  await screenshot(phone, "sites-alert-390");
  await alert.getByRole("link", { name: "Show the sites" }).tap();
  await untilSite(phone, "silent");
  await expectNoOverflow(phone, "Sites on a phone");
  await screenshot(phone, "sites-390");
});

test("without the office the sites are unknown, and after a restart of all the till is still listed", async () => {
  const before = await lastContact();
  expect(before).toBeGreaterThan(0);
  const first = await openLive(shop, "sites", DESK);
  await shop.office.node.stop();
  await first.getByTestId("roster-unknown").waitFor();
  await screenshot(first, "sites-unknown");
  await show(first, "overview");
  await expect.poll(() => textOf(first, "totals")).toMatch(/Sites online–unknown.*–no keeper answers/);
  await show(first, "nodes");
  await expect.poll(() => textOf(first, "sites-missing")).toBe("unknown");
  const { alerts } = (await shop.api("/api/alerts")) as AlertList;
  expect(JSON.stringify(alerts)).not.toContain("mesh.sites");

  await shop.console.stop();
  restarted.push(await shop.office.start("node"));
  const { port } = new URL(shop.url);
  restarted.push(await shop.office.start("console", "--mesh", shop.mesh, "--bind", "127.0.0.1:0", "--port", port));
  const page = await openLive(consoleFile(), "sites", DESK);
  await untilSite(page, "unknown");
  expect(await rowOf(page).textContent()).toMatch(/^Paris.* ago \d{4}-/);
  expect(await lastContact()).toBe(before);
  await untilHealth(page, "bad");
  await screenshot(page, "sites-restarted");
});

test("a till that is retired on a phone is missed no longer", async () => {
  const page = await openLive(consoleFile(), "sites", PHONE);
  await rowOf(page).getByRole("button").tap();
  await screenshot(page, "sites-dialog-390");
  await page.getByRole("button", { name: "Retire…" }).tap();
  await page.getByTestId("retire-dialog").getByTestId("action-confirm").tap();
  await rowOf(page).waitFor({ state: "detached" });
  await untilHealth(page, "good");
  await page.getByRole("button", { name: "Retired 1" }).tap();
  await untilSite(page, "retired");
  expect(page.faults).toEqual([]);
});
