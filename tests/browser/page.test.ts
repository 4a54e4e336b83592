/** Tests the interactions with the console's page that need no real nodes, using a fake console. */
import type { ServiceEdge, TestRun } from "@meshwork/console/api-types";
import { afterEach, describe, expect, test } from "vitest";
import { expectAccessible } from "./axe.js";
import { expectNoOverflow, openLive, screenshot, show, untilState, valuesOf, type WatchedPage } from "./browser.js";
import { demoNodes, type FixtureConsole, linksAmong, nodeOf, snapshotOf, startFixture } from "./fixture-console.js";
import { expectLegible, MESHES, NODES, TYPES, WALL } from "./legible.js";

const LIVE = demoNodes().length;

let fixture: FixtureConsole | undefined;
afterEach(async () => {
  await fixture?.close();
  fixture = undefined;
});

async function open(tab?: string, nodes = demoNodes()) {
  fixture = await startFixture(nodes, linksAmong(nodes));
  return { page: await openLive(fixture, tab), fixture, nodes };
}

describe("nodes", () => {
  const names = async (page: WatchedPage) =>
    (await valuesOf(page, "", "data-testid", "[data-testid^=node-row-]")).map((id) => id.slice("node-row-".length));

  test("a column head sorts the table, a second click reverses it, and the address keeps the order", async () => {
    const { page, nodes } = await open(
      "nodes",
      demoNodes().map((node, at) => ({ ...node, uptimeMs: 60_000 + ((at * 7) % LIVE) * 60_000 })),
    );
    await expect.poll(async () => (await names(page)).length).toBe(LIVE);
    const sorted = nodes.map(({ name }) => name!).sort();
    await page.getByTestId("sort-name").click();
    await expect.poll(() => names(page)).toEqual(sorted);
    await page.getByTestId("sort-name").click();
    await expect.poll(() => names(page)).toEqual(sorted.toReversed());
    expect(page.url()).toContain("sort=-name");
    await page.getByTestId("sort-up").click();
    await page.reload();
    await untilState(page, "live");
    await expect.poll(() => page.getByTestId("sort-up").locator("..").getAttribute("aria-sort")).toBe("descending");
    const longestFirst = nodes.toSorted((a, b) => b.uptimeMs! - a.uptimeMs!).map(({ name }) => name!);
    await expect.poll(() => names(page)).toEqual(longestFirst);
  });

  test("most CPU first: rows and cards are in the order of the figures that they show", async () => {
    // Choose values such that the nodes' current CPU use and their one-minute mean sort in opposite orders. The test
    // can then tell which of the two the page sorts by.
    const nodes = demoNodes().map((node, at) => ({ ...node, cpuUsedCores: at / 10, cpuMeanCores: (LIVE - at) / 10 }));
    const { page } = await open("nodes", nodes);
    await page.getByTestId("nodes-order").selectOption("-cpu");
    const coresOf = (selector: string) => async () =>
      (await page.locator(`${selector} [title^=CPU] .budget-text`).allTextContents()).map(Number.parseFloat);
    const falling = nodes.map(({ cpuMeanCores }) => cpuMeanCores);
    await expect.poll(coresOf("[data-testid^=node-row-]")).toEqual(falling);
    await page.getByTestId("nodes-view").click();
    const shown = coresOf("[data-testid^=node-tile-]");
    await expect.poll(async () => (await shown()).length).toBeGreaterThan(3);
    const tiles = await shown();
    expect(tiles).toEqual(falling.slice(0, tiles.length));
  });

  test("the filter applies to rows and cards, and the address keeps it", async () => {
    // Some nodes have outdated metrics. They are greyed but must stay legible.
    const nodes = demoNodes().map((node, at) => (at % 2 === 0 ? node : { ...node, statsAgeMs: 60_000 }));
    const { page } = await open("nodes", nodes);
    await expect.poll(async () => (await names(page)).length).toBe(LIVE);
    await page.keyboard.press("/");
    await page.locator("input:focus").waitFor();
    await page.keyboard.type("broker");
    await page.getByTestId("filter-mesh").selectOption("mesh2");
    await expect.poll(async () => (await names(page)).length).toBe(3);
    await page.getByTestId("nodes-view").click();
    const tiles = () => page.locator("[data-testid^=node-tile-]").count();
    await expect.poll(tiles).toBe(3);
    await expect.poll(() => page.locator("[data-testid^=cpu-line-]").count()).toBe(3);
    await expectAccessible(page, "nodes as cards");
    expect(page.url()).toMatch(/\?.*q=broker.*mesh=mesh2.*view=cards/);
    await page.reload();
    await untilState(page, "live");
    await expect.poll(tiles).toBe(3);
    await page.getByTestId("filter-clear").click();
    await expect.poll(tiles).toBe(LIVE);
    await screenshot(page, "nodes-cards");
  });
});

test("a wide table shows each node's CPU use of the last hour, too", async () => {
  const { page } = await open("nodes");
  await expect.poll(() => page.locator("[data-testid^=node-row-]").count()).toBe(LIVE);
  const lines = page.locator("[data-testid^=node-row-]").getByRole("img", { name: /CPU in the last hour, at most/ });
  for (const [width, count] of [
    [1_440, LIVE],
    [1_280, 0],
  ] as const) {
    await page.setViewportSize({ width, height: 900 });
    await expect.poll(() => lines.count()).toBe(count);
    await expectNoOverflow(page, "the nodes table");
    await screenshot(page, `nodes-${width}`);
  }
  expect(page.faults).toEqual([]);
});

test.each([
  ["a phone", 390, 844],
  ["a tablet", 820, 1_180],
])(
  "on %s, a tap on a node shows its details at once, and closing them leads back to the same place",
  async (_, width, height) => {
    const nodes = demoNodes();
    fixture = await startFixture(nodes, linksAmong(nodes));
    const touch = { viewport: { width, height }, hasTouch: true, isMobile: true };
    const page = await openLive(fixture, undefined, touch);
    const card = page.locator("[data-testid^=card-] a").last();
    await card.scrollIntoViewIfNeeded();
    const scrolled = () => page.evaluate<number>("window.scrollY");
    const before = await scrolled();
    await card.tap();
    const panel = page.getByTestId("node-panel");
    const isInSight = async (part: typeof panel) => {
      const { x, y, width: wide, height: high } = (await part.boundingBox()) ?? { x: -1, y: -1, width: 0, height: 0 };
      return x >= 0 && y >= 0 && x + wide <= width && y + high <= height;
    };
    await expect.poll(() => isInSight(panel.getByRole("button", { name: "Restart", exact: true }))).toBe(true);
    const close = page.getByLabel("Close the details");
    expect(await isInSight(close)).toBe(true);
    await expectNoOverflow(page, "the panel of a node");
    // No part of the map may cover the panel with the node's details.
    const isOnTop = `(() => {
    const panel = document.querySelector("[data-testid=node-panel]");
    const { left, right, top, bottom } = panel.getBoundingClientRect();
    const steps = (from, to) => Array.from({ length: 40 }, (_, at) => from + ((to - from) * (at + 0.5)) / 40);
    return steps(top, bottom).every((y) => steps(left, right).every((x) => panel.contains(document.elementFromPoint(x, y))));
  })()`;
    expect(await page.evaluate(isOnTop)).toBe(true);
    // If the console stops sending updates, its web page turns grey, but no element may move.
    const place = await panel.boundingBox();
    fixture.setSilent(true);
    await untilState(page, "stale");
    expect(await panel.boundingBox()).toEqual(place);
    await close.tap();
    await panel.waitFor({ state: "detached" });
    expect(await scrolled()).toBe(before);
  },
);

// The screenshots are taken here instead of in the test above. On a busy machine, taking a screenshot can briefly
// shrink the window, which would disturb that test's layout checks.
test.each([
  ["a phone", 390, 844],
  ["a tablet", 820, 1_180],
])("on %s, the details close for good, even if the window was folded up meanwhile", async (_, width, height) => {
  const nodes = demoNodes();
  fixture = await startFixture(nodes, linksAmong(nodes));
  const page = await openLive(fixture, undefined, { viewport: { width, height }, hasTouch: true, isMobile: true });
  const card = page.locator("[data-testid^=card-] a").last();
  await card.tap();
  await page.getByTestId("node-panel").waitFor();
  await screenshot(page, `panel-${width}`);
  // A tiny window removes the map, so the tapped card loses the focus.
  await page.setViewportSize({ width: 4, height: 4 });
  await page.getByTestId("map").waitFor({ state: "detached" });
  await page.setViewportSize({ width, height });
  await card.waitFor();
  await page.getByLabel("Close the details").tap();
  await page.getByTestId("node-panel").waitFor({ state: "detached" });
});

test("each type of node has a colour of its own, which a reload does not change", async () => {
  const types = ["payment", "till", "shop", "stock", "gateway", "mailer"];
  const { page, fixture } = await open(
    undefined,
    types.map((type, at) => nodeOf("mesh1", type, at)),
  );
  const colours = () =>
    page.evaluate<string[]>(
      "[...document.querySelectorAll('.legend .type-mark .dot')].map((dot) => getComputedStyle(dot).backgroundColor)",
    );
  const before = await colours();
  expect(new Set(before).size).toBe(types.length);
  // A node type that appears later gets a colour that no other type has.
  fixture.send({ nodes: [nodeOf("mesh1", "audit", 9)] });
  await expect.poll(async () => new Set(await colours()).size).toBe(types.length + 1);
  await page.reload();
  await untilState(page, "live");
  await expect.poll(colours).toEqual(before);
});

test("messages between meshes move while one points at their node, and nothing moves for ever", async () => {
  const nodes = demoNodes();
  fixture = await startFixture(nodes, linksAmong(nodes));
  const page = await openLive(fixture, undefined, { reducedMotion: "no-preference" });
  await page.getByTestId("flow").waitFor({ state: "attached" });
  const lengths = () =>
    page.evaluate<number[]>(
      "document.getAnimations().filter(({ animationName }) => animationName).map(({ effect }) => effect.getComputedTiming().endTime)",
    );
  expect(await lengths()).toEqual([]);
  await page.getByTestId(`card-${nodes[0]!.name}`).hover();
  await expect.poll(lengths).toEqual([expect.any(Number)]);
  expect((await lengths()).every(Number.isFinite)).toBe(true);
});

test("lines on which nobody calls any more are on the traffic map only if one asks for them", async () => {
  const { page, fixture, nodes } = await open("traffic");
  const edge = (from: string, to: string, callsPerMinute: number): ServiceEdge => {
    const end = (service: string) => ({ mesh: "mesh1", service });
    return {
      key: `${from}>${to}`,
      from: end(from),
      to: end(to),
      operation: "note",
      calls: 5,
      errors: 0,
      isStream: false,
      meanMs: 1,
      maxMs: 1,
      p50Ms: 1,
      p95Ms: 1,
      p99Ms: 1,
      ageMs: 0,
      callsPerMinute,
      failedPerMinute: 0,
    };
  };
  const edges = [edge("gateway", "broker", 9), edge("broker", "gateway", 0), edge("registry", "compute", 0)];
  fixture.send({ services: { ...snapshotOf(nodes, []).services, edges } });
  const lines = async () => (await valuesOf(page, "traffic-line", "data-key")).length;
  await expect.poll(lines).toBe(1);
  await page.getByRole("button", { name: "2 quiet lines" }).click();
  await expect.poll(lines).toBe(3);
  await expectAccessible(page, "the traffic map with its quiet lines");
  await screenshot(page, "traffic-quiet");
});

test("200 nodes in four meshes", async () => {
  const nodes = MESHES.flatMap((mesh) =>
    Array.from({ length: NODES / 4 }, (_, at) => nodeOf(mesh, TYPES[at % 3]!, at)),
  );
  const all = [...nodes, nodeOf("mesh1", "console", 7)];
  fixture = await startFixture(all, linksAmong(nodes));
  const page = await openLive(fixture, undefined, WALL);
  await expectLegible(
    page,
    all.map(({ name }) => name!),
    "made-up-200",
  );
});

test("the colour theme can differ from the system's, and is kept", async () => {
  const { page } = await open();
  const ground = () => page.evaluate("getComputedStyle(document.body).backgroundColor");
  const dark = await ground();
  await page.getByTestId("theme").click();
  expect(await ground()).not.toBe(dark);
  await page.reload();
  await untilState(page, "live");
  expect(await ground()).not.toBe(dark);
});

describe("keyboard", () => {
  const focused = (page: WatchedPage) =>
    page.evaluate<string>("document.activeElement.closest('[data-testid]')?.dataset.testid ?? ''");

  test("Tab reaches views and nodes, with a visible focus", async () => {
    const { page } = await open();
    const press = async (until: RegExp) => {
      for (let presses = 0; presses < 41; presses += 1) {
        await page.keyboard.press("Tab");
        if (until.test(await focused(page))) return;
      }
      throw new Error(`Tab never reached ${until}`);
    };
    await press(/^card-mesh/);
    await page.getByTestId("node-panel").waitFor();
    await page.keyboard.press("Enter");
    await expect.poll(() => page.url()).toContain("#/topology/mesh");
    await page.reload();
    await untilState(page, "live");
    await press(/^tab-nodes$/);
    expect(await page.evaluate("getComputedStyle(document.activeElement).outlineStyle")).not.toBe("none");
    await page.keyboard.press("Enter");
    await page.locator("[data-testid^=node-row-]").first().waitFor();
  });

  test("? opens the help, Escape closes it, and / focuses the search unless a text field has the focus", async () => {
    const { page } = await open();
    await page.keyboard.press("?");
    await page.getByTestId("help").waitFor();
    await expectAccessible(page, "the help dialog");
    await screenshot(page, "help");
    await page.keyboard.press("Escape");
    await page.getByTestId("help").waitFor({ state: "detached" });
    await page.keyboard.press("/");
    await page.keyboard.type("a/?b");
    expect(await page.getByTestId("filter-text").inputValue()).toBe("a/?b");
    await show(page, "alerts");
    await page.evaluate("document.activeElement?.blur()");
    await page.keyboard.press("/");
    await expect.poll(() => focused(page)).toBe("filter-text");
    expect(page.url()).toContain("#/topology");
  });

  test("arrow keys move between cards, Enter selects a node, and Enter in the search selects the first match", async () => {
    const { page } = await open();
    await page.locator("[data-testid^=card-]").first().waitFor();
    await page.keyboard.press("ArrowDown");
    const first = await focused(page);
    expect(first).toMatch(/^card-/);
    await page.keyboard.press("ArrowDown");
    const second = await focused(page);
    expect(second).toMatch(/^card-/);
    expect(second).not.toBe(first);
    await page.keyboard.press("ArrowUp");
    expect(await focused(page)).toBe(first);
    await page.keyboard.press("Enter");
    await expect.poll(() => decodeURIComponent(page.url())).toContain(`#/topology/${first.slice("card-".length)}`);
    await page.keyboard.press("/");
    await page.keyboard.type("mesh2.registry");
    await page.keyboard.press("Enter");
    await expect.poll(() => decodeURIComponent(page.url())).toContain("#/topology/mesh2.registry.");
    // Two nodes of type `registry` match the filter. The cards of all other nodes are faded.
    await expect.poll(() => page.locator(".card.faded").count()).toBe(LIVE - 2);
    await expect.poll(() => focused(page)).toBe("node-panel");
    await page.keyboard.press("Escape");
    await expect.poll(() => decodeURIComponent(page.url())).toMatch(/#\/topology$/);
    // The filter applies only to the map, so the URL of another view must not contain it.
    await show(page, "alerts");
    await expect.poll(() => page.url()).not.toContain("registry");
  });
});

test("read-only: the page shows everything but offers no actions", async () => {
  const { page, fixture, nodes } = await open();
  const { name } = nodes.find(({ type }) => type === "broker")!;
  await show(page, "topology", name!);
  await page.getByTestId("node-panel").waitFor();
  await page.getByTestId("action-spawn").waitFor();
  fixture.send({ cluster: { ...snapshotOf(nodes, []).cluster, readOnly: true } });
  await page.getByTestId("read-only").waitFor();
  expect(await page.locator("[data-testid^=action-], [data-testid^=kill-]").count()).toBe(0);
});

test.each([
  ["chaos", "Chaos is disabled for this cluster"],
  ["tests", "Tests are disabled for this cluster"],
])("without --chaos the tab %s explains how to allow it", async (tab, words) => {
  const { page } = await open(tab);
  await page.getByText(words).waitFor();
  await page.getByText("mesh up --chaos").waitFor();
  await expectAccessible(page, "the refusal");
  await screenshot(page, `${tab}-refused`);
  expect(page.faults).toEqual([]);
});

test("test runs are loaded only when the stream reports a change, while the elapsed time keeps growing", async () => {
  const { page, fixture, nodes } = await open();
  const runs = "/api/tests/runs";
  const asked = () => fixture.asked.filter((path) => path === runs).length;
  const tell = (changes: number, run: TestRun) => {
    fixture.setAnswer(runs, { runs: [run] });
    fixture.send({ cluster: { ...snapshotOf(nodes, []).cluster, tests: { changes } } });
  };
  fixture.setAnswer("/api/tests", { tests: [] });
  await show(page, "tests");
  tell(1, runOf(["two endpoints are up"]));
  const current = page.getByTestId("tests-current");
  await current.getByText("two endpoints are up").waitFor();
  expect(asked()).toBe(1);
  const time = current.getByText(/ s of about 30 s$/);
  const before = await time.textContent();
  await expect.poll(() => time.textContent()).not.toBe(before);
  expect(asked()).toBe(1);
  tell(2, runOf(["two endpoints are up", "the stream is refused"]));
  await current.getByText("the stream is refused").waitFor();
  expect(asked()).toBe(2);
  expect(page.faults).toEqual([]);
});

function runOf(progress: string[]): TestRun {
  return {
    id: 1,
    state: "running",
    tests: ["unknown-tag"],
    seed: 1,
    ageMs: 10,
    tookMs: null,
    results: [],
    current: { test: "unknown-tag", elapsedMs: 0, expectedMs: 30_000, progress },
    counts: { passed: 0, failed: 0 },
    error: null,
  };
}
