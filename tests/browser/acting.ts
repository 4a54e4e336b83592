/** Helpers that run actions on nodes through the dialogs of the console's web page. */
import type { Locator } from "playwright-core";
import { expect } from "vitest";
import { screenshot, show, type WatchedPage } from "./browser.js";

/** Waits for the final result in a dialog and returns its text. */
export async function outcomeOf(dialog: Locator): Promise<string> {
  const outcome = dialog.locator("[data-testid=action-outcome][data-done]");
  await outcome.waitFor();
  return (await outcome.textContent()) ?? "";
}

/** Runs an action from the node's panel and returns the final result. */
export async function act(page: WatchedPage, kind: string, name: string): Promise<string> {
  // Move the pointer away from the nodes on the map. Otherwise the details panel would show the node under the pointer
  // instead of the node `name`.
  await page.mouse.move(2, 400);
  await show(page, "topology", name);
  await page.getByTestId(`action-${kind}`).click();
  const dialog = page.getByTestId("action-dialog");
  expect(await dialog.getByTestId("action-confirm").textContent()).toContain(name);
  await dialog.getByTestId("action-confirm").click();
  const said = await outcomeOf(dialog);
  await screenshot(page, `action-${kind}`);
  await page.keyboard.press("Escape");
  await dialog.waitFor({ state: "detached" });
  return said;
}
