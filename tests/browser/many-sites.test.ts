/** Tests the page Sites with a large roster, which a fake console serves. */
import type { SiteList } from "@meshwork/console/api-types";
import { expect, onTestFinished, test } from "vitest";
import { openLive } from "./browser.js";
import { demoNodes, startFixture } from "./fixture-console.js";

const siteOf = (n: number): SiteList["sites"][number] => ({
  id: n.toString(16).padStart(64, "0"),
  name: `mesh1.till.${n}`,
  mesh: "mesh1",
  type: "till",
  label: `Shop ${n}`,
  version: "0.1.0",
  state: "present",
  firstContactMs: 0,
  lastContactMs: Date.now(),
  lastContactAgeMs: 0,
  expectMs: null,
  writes: [],
  waiting: 0,
});

test("a roster of 3,000 sites opens, and the search finds its last site", async () => {
  const fixture = await startFixture(demoNodes(), []);
  onTestFinished(() => fixture.close());
  fixture.setAnswer("/api/sites", {
    atMs: Date.now(),
    rosters: [{ mesh: "mesh1", state: "known", why: null, keeper: "office", ageMs: 0, isCurrent: true, isFull: false }],
    sites: Array.from({ length: 3_000 }, (_, n) => siteOf(n)),
  } satisfies SiteList);
  const page = await openLive(fixture, "sites");
  await page.getByTestId("site-mesh1.till.0").waitFor();
  await page.getByTestId("site-search").fill("shop 2999");
  const rows = page.locator("[data-testid=site-table] tbody tr");
  await expect.poll(() => rows.allTextContents()).toEqual([expect.stringContaining("Shop 2999")]);
  expect(page.faults).toEqual([]);
});
