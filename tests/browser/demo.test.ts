/** Tests the page of `npm start`, with its 18 nodes and the real programs of its lines. The tests must run in order. */
import { exec } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Cluster, consoleApi, startCluster } from "../kit/cluster.mjs";
import { openLive, textOf } from "./browser.js";
import { DESK, expectPresentable } from "./real-mesh.js";

const KEEPERS = ["Cloud, Frankfurt", "Colo, Amsterdam", "Head office"];
const SELLERS = ["Laptop in a café", "Market stall", "Shop in Berlin", "Shop in Lisbon", "Shop in Paris", "Tea truck"];
const USUAL_MQTT_PORT = 11_883;

let cluster: Cluster;
/** Takes the port that the demo prefers. If that fails, another program has taken the port, which is just as good. */
const squatter = createServer().on("error", () => {});

beforeAll(async () => {
  squatter.listen(USUAL_MQTT_PORT, "127.0.0.1");
  cluster = await startCluster();
});
afterAll(async () => {
  squatter.close();
  await cluster?.stop();
});

const tileOf = (page: Page, label: string) => page.locator(".flow-tile", { hasText: label });
const untilText = (page: Page, testId: string, text: RegExp) => expect.poll(() => textOf(page, testId)).toMatch(text);
const completeUntilMs = async (page: Page) => Number(await page.getByTestId("pulse-sales").getAttribute("data-until"));
const click = (page: Page, name: string) => page.getByRole("button", { name }).click();
const pileOf = async (page: Page, label: string) =>
  Number(/(\d+) sales? waiting/.exec((await tileOf(page, label).textContent()) ?? "")?.[1] ?? 0);

async function namesByLabel(): Promise<Record<string, string>> {
  const { labels } = await cluster.api<{ labels: Record<string, string> }>("/api/sites/labels");
  return Object.fromEntries(Object.entries(labels).map(([name, label]) => [label, name]));
}

/** Runs the line that the page shows for the protocol, and returns it. */
async function paste(page: Page, protocol: string): Promise<string> {
  const line = await page.getByRole("textbox", { name: `Command for ${protocol}` }).inputValue();
  await promisify(exec)(line);
  return line;
}

async function untilAllIsWell(page: Page): Promise<void> {
  const nowMs = Date.now();
  await untilText(page, "totals", /Sites online9 of 9.*Waiting\d+0 at online sites/);
  await expect.poll(() => completeUntilMs(page)).toBeGreaterThan(nowMs);
}

test("the demo opens with its sites, each with a cable, and the topology is one click away", async () => {
  const page = await openLive(cluster, undefined, DESK);
  await untilAllIsWell(page);
  expect(await page.locator(".flow-keepers strong").allTextContents()).toEqual(KEEPERS);
  expect(await page.locator(".flow-sites strong").allTextContents()).toEqual(SELLERS);
  await expect.poll(() => page.getByRole("button", { name: "Pull the cable" }).count()).toBe(9);
  await expect.poll(() => page.locator("[data-line=flowing]").count()).toBe(6);
  await untilText(page, "totals", /Failing0 alerts/);
  await expectPresentable(page, "demo");
  await page.getByRole("link", { name: "topology", exact: true }).click();
  await expect.poll(() => page.locator("[data-testid^=card-mesh]").count()).toBe(19);
  expect(page.faults).toEqual([]);
});

test("the lines for curl, mosquitto_pub and kcat send events that appear, although a port was taken", async () => {
  const page = await openLive(cluster, undefined, DESK);
  const lines = { HTTP: /sales paris\/curl .*tea/, MQTT: /devices paris\/door .*open/, Kafka: /paris\/kcat .*cake/ };
  for (const [protocol, event] of Object.entries(lines)) {
    const line = await paste(page, protocol);
    expect(line).toContain("127.0.0.1");
    expect(line).not.toContain(`-p ${USUAL_MQTT_PORT}`);
    await untilText(page, "your-events", event);
  }
  expect(await page.getByTestId("your-events").locator("p").count()).toBe(3);
});

test("sales pile up at a site whose cable is pulled, the topic waits for it, and both recover", async () => {
  const page = await openLive(cluster, undefined, DESK);
  await untilAllIsWell(page);
  const paris = (await namesByLabel())["Shop in Paris"]!;
  const ping = { method: "POST", body: JSON.stringify({ to: paris, operation: "ping" }) };
  await click(page, "Pull the cable: Shop in Paris");
  await untilText(page, "pulse-sales", /Waits for Shop in Paris, which has been offline/);
  const offlineAtMs = Date.now();
  await untilText(page, "totals", /Sites online8 of 9.*at offline sites/);
  const pile = await pileOf(page, "Shop in Paris");
  const events = page.getByTestId("your-events").locator("p", { hasText: "paris/curl" });
  const arrived = await events.count();
  await paste(page, "HTTP");
  await expect(cluster.api("/api/send", ping)).rejects.toThrow();
  await expect.poll(() => pileOf(page, "Shop in Paris")).toBeGreaterThan(pile + 5);
  // Right after the pull, the time can still advance until the other shops have delivered as much as Paris has.
  const stoppedAtMs = await completeUntilMs(page);
  expect(stoppedAtMs).toBeLessThan(offlineAtMs);
  await expectPresentable(page, "demo-pulled");
  expect(await completeUntilMs(page)).toBe(stoppedAtMs);
  expect(await events.count()).toBe(arrived);

  await click(page, "Plug it back in: Shop in Paris");
  await untilAllIsWell(page);
  await expect.poll(() => events.count()).toBe(arrived + 1);
  await cluster.api("/api/send", ping);
  const { pid } = cluster.nodes.find(({ name }) => name === paris)!;
  expect(await cluster.api(`/api/nodes/${paris}`)).toMatchObject({ process: { pid } });
  expect(page.faults).toEqual([]);
});

test("the overview opens a till, whose kitchen gets orders while the shop's cable is pulled", async () => {
  const page = await openLive(cluster, undefined, DESK);
  const opening = page.context().waitForEvent("page");
  await page.getByRole("link", { name: "Open the till in Paris" }).click();
  const till = await opening;
  const sell = async (orders: number) => {
    for (const name of ["tea €3.50", "Charge €3.50"]) await click(till, name);
    await expect.poll(() => till.locator("#orders li").count()).toBe(orders);
  };
  await sell(1);
  await untilText(page, "your-events", /paris\/tablet .*tea/);
  await click(page, "Pull the cable: Shop in Paris");
  await untilText(page, "totals", /Sites online8 of 9/);
  await sell(2);
  await till.getByText("in the shop, not yet at the office").waitFor();
  await click(page, "Plug it back in: Shop in Paris");
  await till.getByText("The office has every sale").waitFor();
  await untilAllIsWell(page);
  expect(await till.locator("#orders li").count()).toBe(2);
});

test("the shops go on delivering while the cable of a keeper is pulled", async () => {
  const page = await openLive(cluster, undefined, DESK);
  await click(page, "Pull the cable: Cloud, Frankfurt");
  await untilText(page, "totals", /Sites online8 of 9/);
  const nowMs = Date.now();
  await expect.poll(() => completeUntilMs(page)).toBeGreaterThan(nowMs);
  await click(page, "Plug it back in: Cloud, Frankfurt");
  await untilAllIsWell(page);
});

test("a viewer gets neither buttons nor lines, and only the demo's sites have a cable", async () => {
  const { readToken } = JSON.parse(readFileSync(join(cluster.dataDir, "console.json"), "utf8"));
  const viewer = { url: cluster.url, token: readToken };
  const page = await openLive(viewer, undefined, DESK);
  await untilAllIsWell(page);
  expect(await page.getByRole("button", { name: /cable|Copy/ }).count()).toBe(0);
  expect(await consoleApi(viewer)("/api/demo/sites")).toMatchObject({ lines: [] });
  expect(await consoleApi(viewer)("/api/demo/sites")).not.toHaveProperty("till");
  const site = cluster.nodes.find(({ name }) => name.startsWith("mesh2."))!.name;
  const pull = { method: "POST", body: JSON.stringify({ site, isPulled: true }) };
  await expect(cluster.api("/api/demo/cable", pull)).rejects.toMatchObject({ code: "MESH_E_UNKNOWN_SITE" });
});

test("the next start has the same sites, delivers what was cut off, and does not wait for an added node", async () => {
  const names = await namesByLabel();
  await cluster.api("/api/nodes", { method: "POST", body: JSON.stringify({ mesh: "mesh1", type: "gateway" }) });
  const before = await openLive(cluster, undefined, DESK);
  await untilText(before, "totals", /Sites online10 of 10/);
  await click(before, "Pull the cable: Shop in Berlin");
  await expect.poll(() => pileOf(before, "Shop in Berlin")).toBeGreaterThan(0);
  await before.close();
  cluster.child.kill("SIGTERM");
  await once(cluster.child, "exit");

  cluster = await startCluster([], {}, { dataDir: cluster.dataDir });
  const page = await openLive(cluster, undefined, DESK);
  await untilAllIsWell(page);
  expect(await namesByLabel()).toEqual(names);
  await paste(page, "HTTP");
  await untilText(page, "your-events", /^\S+ sales paris\/curl \S+$/);
});
