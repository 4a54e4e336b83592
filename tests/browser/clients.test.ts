/**
 * Tests examples/clients/orders.html in many tabs at once. The number of tabs exceeds the browser's limit of six
 * connections per server.
 */
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { HttpNode } from "../kit/http-node.mjs";
import { ROOT } from "../kit/manual.js";
import { openPage } from "./browser.js";

const TABS = process.env.MESH_TEST_TABS === undefined ? 12 : Number(process.env.MESH_TEST_TABS);

test("every tab of a page shows live events, also after the tab that reads them was closed", async () => {
  const node = await HttpNode.start("--keep", "orders");
  let html = "";
  const server = createServer((_, response) => response.setHeader("content-type", "text/html").end(html));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const token = await node.addClient("page", "--read", "orders", "--append", "orders", "--origin", origin);
  const page = readFileSync(join(ROOT, "examples/clients/orders.html"), "utf8");
  // biome-ignore lint/suspicious/noTemplateCurlyInString: it stands so in the file
  html = page.replaceAll("${TOKEN}", token).replaceAll("http://127.0.0.1:7400", node.url);
  const append = async (body: string) => {
    const headers = { authorization: `Bearer ${token}` };
    expect((await fetch(`${node.url}/topics/orders`, { method: "POST", headers, body })).status).toBe(201);
  };

  await append("before");
  const first = await openPage(origin);
  const tabs = [first, ...(await Promise.all(Array.from({ length: TABS - 1 }, () => first.context().newPage())))];
  for (const tab of tabs.slice(1)) await tab.goto(origin);
  const shown = (tab: (typeof tabs)[number]) => tab.locator("li").allTextContents();
  for (const tab of tabs) await expect.poll(() => shown(tab)).toEqual(["before"]);
  await append("live");
  for (const tab of tabs) await expect.poll(() => shown(tab)).toEqual(["before", "live"]);
  await first.close();
  await append("<b>later</b>");
  for (const tab of tabs.slice(1)) await expect.poll(() => shown(tab)).toEqual(["before", "live", "<b>later</b>"]);
  expect(first.faults).toEqual([]);
});
