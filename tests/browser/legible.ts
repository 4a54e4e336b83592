/**
 * Checks that the console's web page stays usable with 200 nodes in four meshes. It covers the canvas map, the search,
 * and tables that render only visible rows.
 */
import { expect } from "vitest";
import { expectAccessible } from "./axe.js";
import { expectNoOverflow, screenshot, show, textOf, type WatchedPage } from "./browser.js";

export const NODES = 200;
export const MESHES = ["mesh1", "mesh2", "mesh3", "mesh4"];
export const TYPES = ["broker", "compute", "registry"];
export const WALL = { viewport: { width: 1_920, height: 1_080 } };

/** `names` are the names of all nodes, including the console. */
export async function expectLegible(page: WatchedPage, names: readonly string[], shots: string): Promise<void> {
  await expect.poll(() => textOf(page, "nodes-live")).toBe(String(names.length));
  const field = page.getByTestId("field");
  await field.waitFor();
  expect(await field.getAttribute("aria-label")).toContain(`Map of ${names.length} nodes in 4 meshes`);
  await expectNoOverflow(page, "the field");
  await expectAccessible(page, "the field");
  await screenshot(page, `${shots}-field`);

  // An arrow key selects a node on the map, and a panel then shows that node's details.
  await field.focus();
  await page.keyboard.press("ArrowRight");
  await expect.poll(() => page.url()).toMatch(/#\/topology\/mesh[1-4]\./);
  const chosen = decodeURIComponent(page.url().split("#/topology/")[1]!);
  await page.getByTestId("node-panel").getByText(chosen).first().waitFor();
  expect(await page.getByTestId("panel-links").locator("li").count()).toBeGreaterThan(0);
  await screenshot(page, `${shots}-chosen`);

  // Typing a node's name into the filter must find that node.
  const wanted = names.find((name) => name.startsWith("mesh2.registry."))!;
  await page.keyboard.press("/");
  await page.keyboard.type(wanted);
  await expect.poll(() => textOf(page, "filter-count")).toBe(`1 of ${names.length}`);
  await page.keyboard.press("Enter");
  await expect.poll(() => decodeURIComponent(page.url())).toContain(wanted);
  await page.getByTestId("filter-clear").click();

  // Zooming in changes the picture.
  const before = await field.screenshot();
  for (let step = 0; step < 4; step += 1) await page.getByRole("button", { name: "Zoom in" }).click();
  await expect.poll(async () => (await field.screenshot()).equals(before)).toBe(false);
  await screenshot(page, `${shots}-near`);

  // The table renders only the visible rows, and renders further rows as the user scrolls.
  await show(page, "nodes");
  await page.getByTestId("sort-name").click();
  const [first, last] = [[...names].sort()[0], [...names].sort().at(-1)];
  const row = (name?: string) => page.getByTestId(`node-row-${name}`);
  await row(first).waitFor();
  expect(await page.locator("[data-testid^=node-row-]").count()).toBeLessThan(100);
  expect(await row(last).count()).toBe(0);
  await page.evaluate(
    "window.scrollBy(0, document.querySelector('.nodes-table').getBoundingClientRect().bottom - window.innerHeight)",
  );
  await row(last).waitFor();
  expect(await row(first).count()).toBe(0);
  expect(page.faults).toEqual([]);
}
