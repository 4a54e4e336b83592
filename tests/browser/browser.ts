/**
 * Opens pages in Chromium for the browser tests. Each page records its errors. Screenshots are saved in out/browser/.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { type Browser, type BrowserContextOptions, chromium, type Page } from "playwright-core";
import { expect, inject } from "vitest";
import { HANG_LIMIT_MS } from "../kit/wait.mjs";

const SHOTS = join(import.meta.dirname, "..", "..", "out", "browser");

let browser: Promise<Browser> | undefined;

/** The cluster that all test files share (global.ts). Tests must not kill or stop its nodes. */
export const shared = {
  ...inject("cluster"),
  async api<T>(path: string, init: RequestInit = {}): Promise<T> {
    const headers = { authorization: `Bearer ${shared.token}`, "content-type": "application/json" };
    const response = await fetch(new URL(path, shared.url), { ...init, headers });
    if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
    return (await response.json()) as T;
  },
};

export interface WatchedPage extends Page {
  /** The errors in the browser's JavaScript console and the uncaught exceptions so far. */
  readonly faults: string[];
}

export async function openPage(url: string, options: BrowserContextOptions = {}): Promise<WatchedPage> {
  browser ??= chromium.connect(inject("chromium"));
  const context = await (await browser).newContext({
    // Reduced motion avoids measuring a colour in the middle of a transition.
    viewport: { width: 1280, height: 800 },
    colorScheme: "dark",
    reducedMotion: "reduce",
    ...options,
  });
  context.setDefaultTimeout(HANG_LIMIT_MS);
  const faults: string[] = [];
  const page = Object.assign(await context.newPage(), { faults });
  page.on("console", (message) => {
    if (message.type() === "error") faults.push(message.text());
  });
  page.on("pageerror", (error) => faults.push(error.message));
  await page.goto(url);
  return page;
}

/**
 * Opens a console's page, waits until the page receives live updates, and switches to `tab` if given. `search` is the
 * URL's query string, which sets the page's filters.
 */
export async function openLive(
  { url, token }: { readonly url: string; readonly token: string },
  tab?: string,
  options: BrowserContextOptions = {},
  search = "",
): Promise<WatchedPage> {
  const page = await openPage(`${url}/${search}#token=${token}`, options);
  await untilState(page, "live");
  if (tab !== undefined) await show(page, tab);
  return page;
}

export async function closePages(): Promise<void> {
  for (const context of (await browser)?.contexts() ?? []) await context.close();
}

/** Chromium logs this when a server is unreachable. The page cannot prevent it. */
export const OWN_COMPLAINT = /^Failed to load resource: net::/;

export async function untilState(page: Page, state: string): Promise<void> {
  await page.locator(`[data-testid=connection][data-state=${state}]`).waitFor();
}

export async function show(page: Page, tab: string, item?: string): Promise<void> {
  await page.evaluate(
    `location.hash = ${JSON.stringify(`#/${tab}${item === undefined ? "" : `/${encodeURIComponent(item)}`}`)}`,
  );
  await page.locator(`[data-testid=tab-${tab}][aria-current=page]`).waitFor();
  // Wait for the view's code, which the browser loads when the view is first shown.
  await page.getByTestId("view-loading").waitFor({ state: "detached" });
}

export const TABS = [
  ..."overview sites topics charts work tables devices alerts".split(" "),
  ..."topology nodes traffic messages traces timeline directory boot runtime profile chaos tests".split(" "),
];

/** Waits until all data of the view has been loaded. */
export async function untilAnswered(page: Page): Promise<void> {
  await expect.poll(() => page.getByText(/^(Loading|loading)/).count()).toBe(0);
}

export async function screenshot(page: Page, name: string): Promise<void> {
  mkdirSync(SHOTS, { recursive: true });
  await page.screenshot({ path: join(SHOTS, `${name}.png`), fullPage: true });
}

/**
 * Expects that the page does not scroll horizontally. It polls, because the page needs a moment to measure a resized
 * window and adapt its layout.
 */
export async function expectNoOverflow(page: Page, what: string): Promise<void> {
  const excess = () => page.evaluate<number>("document.documentElement.scrollWidth - window.innerWidth");
  await expect.poll(excess, { message: what }).toBeLessThanOrEqual(0);
}

export async function textOf(page: Page, testId: string): Promise<string> {
  return (await page.getByTestId(testId).first().textContent()) ?? "";
}

/**
 * Returns an attribute's value for each element with this test id. If `selector` is given, it selects the elements
 * instead.
 */
export async function valuesOf(
  page: Page,
  testId: string,
  attribute: string,
  selector = `[data-testid="${testId}"]`,
): Promise<string[]> {
  const script = `[...document.querySelectorAll(${JSON.stringify(selector)})].map((element) => element.getAttribute("${attribute}"))`;
  return (await page.evaluate(script)) as string[];
}
