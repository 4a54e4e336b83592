/**
 * Tests the interactions with each view of the console on a running cluster. cluster.test.ts checks the displayed
 * values.
 */
import type { MessageList, NodeList, TestRunList, TraceList } from "@meshwork/console/api-types";
import { expect, inject, test } from "vitest";
import { expectAccessible } from "./axe.js";
import {
  expectNoOverflow,
  openLive,
  screenshot,
  shared,
  show,
  TABS,
  textOf,
  untilAnswered,
  untilState,
} from "./browser.js";

const nodesOf = async () => (await shared.api<NodeList>("/api/nodes")).nodes.filter(({ live }) => live);
const LIVE = 11;

test("new messages appear by themselves, except while paused", async () => {
  const page = await openLive(shared, "messages");
  const newest = () => page.locator("[data-testid=message-row] a[href^='#/traces/']").first().getAttribute("href");
  const before = await newest();
  await expect.poll(newest).not.toBe(before);
  await page.getByRole("button", { name: "Pause" }).click();
  const held = await newest();
  const to = (await nodesOf()).find(({ type }) => type === "broker")!.name!;
  await shared.api("/api/send", { method: "POST", body: JSON.stringify({ to, operation: "produce", data: "held" }) });
  expect(await newest()).toBe(held);
  await page.getByRole("button", { name: "Resume" }).click();
  await expect.poll(newest).not.toBe(held);
});

test("messages can be filtered by text and outcome, and their details show the spans of both nodes", async () => {
  const page = await openLive(shared, "messages");
  await page.getByTestId("message-row").first().waitFor();
  await page.keyboard.press("/");
  await page.keyboard.type("produce gateway");
  const texts = () => page.getByTestId("message-row").allTextContents();
  await expect.poll(async () => (await texts()).length).toBeGreaterThan(0);
  for (const text of await texts()) expect(text).toMatch(/gateway.*produce/);
  await page.getByTestId("message-between").selectOption("meshes");
  await expect.poll(async () => (await texts()).length).toBeGreaterThan(0);
  for (const text of await texts()) expect(text).toContain("other mesh");
  await page.getByRole("button", { name: "Pause" }).click();
  await page.getByTestId("message-open").first().click();
  const detail = page.getByTestId("message-detail");
  await detail.waitFor();
  const key = decodeURIComponent(page.url().split("#/messages/")[1]!);
  const { messages } = await shared.api<MessageList>("/api/messages");
  const message = messages.find((each) => each.key === key)!;
  for (const told of [message.from!, message.to!, "mesh.operation", "produce"])
    await expect.poll(() => detail.textContent()).toContain(told);
  await expectAccessible(page, "a decoded message");
  await screenshot(page, "message-decoded");
  await page.getByTestId("message-outcome").selectOption("failed");
  await expect.poll(() => page.getByTestId("message-count").textContent()).toMatch(/^0 of/);
});

test("a topic shows its keepers and its events, also from a time on and with a filter", async () => {
  const page = await openLive(shared, "topics");
  await page.getByTestId("topic-row").getByRole("link", { name: "mesh1/orders", exact: true }).click();
  await expect.poll(() => page.getByTestId("topic-keepers").locator("tbody tr").count()).toBeGreaterThan(0);
  const events = page.getByTestId("topic-events").locator("tbody tr");
  await expect.poll(() => events.count(), { timeout: 60_000 }).toBeGreaterThan(0);
  await expectAccessible(page, "the events of a topic");
  await page.getByTestId("topic-contains").fill("GATEWAY");
  await page.getByTestId("topic-since").fill("2020-01-01T00:00:00");
  await page.getByTestId("topic-read").click();
  await expect.poll(() => events.count()).toBeGreaterThan(0);
  await page.getByTestId("topic-contains").fill("nothing has this");
  await page.getByTestId("topic-read").click();
  await page.getByText("No such events").waitFor();
});

test("traces can be searched by service, operation, duration and error", async () => {
  const page = await openLive(shared, "traces", {}, "?kind=message");
  const rows = page.getByTestId("trace-row");
  await rows.first().waitFor();
  await page.keyboard.press("/");
  await page.keyboard.type("SCHEM");
  await page.getByTestId("trace-service").selectOption("registry");
  await expect.poll(() => rows.count()).toBeGreaterThan(0);
  for (const text of await rows.allTextContents()) expect(text).toMatch(/schema|produce/);
  const { traces } = await shared.api<TraceList>("/api/traces?kind=message&limit=200");
  const slow = [...traces].sort((a, b) => b.durationMs - a.durationMs)[0]!;
  await page.getByTestId("trace-clear").click();
  await page.getByTestId("trace-min").fill(String(slow.durationMs));
  await page.locator(`a[href="#/traces/${slow.traceId}"]`).first().waitFor();
  await page.getByTestId("trace-min").fill("86400000");
  await page.getByText("No matching traces").waitFor();
  await page.getByTestId("trace-clear").click();
  await page.getByTestId("trace-errors").selectOption("only");
  await expect.poll(() => page.url()).toContain("errors=only");
  await show(page, "traces", slow.traceId);
  const jaeger = await page.getByTestId("jaeger-link").getAttribute("href");
  expect(jaeger).toBe(`${inject("jaeger")}/trace/${slow.traceId}`);
  expect(page.faults).toEqual([]);
});

test("traces: the list can be limited to traces across meshes, and changes only on request", async () => {
  const page = await openLive(shared, "traces");
  const rows = page.getByTestId("trace-row");
  const crossing = rows.filter({ hasText: /mesh1 → mesh2|mesh2 → mesh1/ });
  await expect.poll(() => rows.count()).toBeGreaterThan(0);
  expect(await crossing.count()).toBeLessThan(await rows.count());
  await page.getByTestId("trace-meshes").click();
  await expect.poll(() => page.url()).toContain("meshes=across");
  await expect
    .poll(async () => (await rows.count()) > 0 && (await crossing.count()) === (await rows.count()))
    .toBe(true);
  const newest = () => rows.locator("a").first().getAttribute("href");
  const before = await newest();
  const more = page.getByRole("button", { name: "Show newer traces" });
  await more.waitFor();
  expect(await newest()).toBe(before);
  // Refresh until the other mesh's spans have arrived. Only then can the console know that the trace crosses meshes.
  const refresh = page.getByRole("button", { name: /^(Show newer traces|Refresh)$/ }).first();
  await expect
    .poll(async () => {
      await refresh.click();
      return newest();
    })
    .not.toBe(before);
});

/** How long the test watches for requests. A view that polled would send a request within this time. */
const QUIET_MS = 5_000;

test("views that the stream feeds send no requests while no member joins or leaves", async () => {
  const { name } = (await nodesOf())[0]!;
  const asked: string[] = [];
  const open = async (tab: string, item?: string) => {
    const page = await openLive(shared, tab);
    page.on("request", (request) => {
      const path = new URL(request.url()).pathname;
      if (path.startsWith("/api/") && path !== "/api/stream") asked.push(`${tab}: ${path}`);
    });
    await show(page, tab, item);
    await untilAnswered(page);
    return page;
  };
  const traces = await open("traces");
  for (const tab of ["directory", "boot"]) await open(tab, name!);
  // This test checks that the tabs do not poll. It leaves out the tabs about topics. Those have to poll, because the
  // console's live stream carries no statistics of topics.
  for (const tab of ["timeline", "alerts", "runtime", "chaos", "tests"]) await open(tab);
  await traces.getByRole("button", { name: "Show newer traces" }).waitFor();
  const askedInAWhile = async () => {
    const before = asked.length;
    await new Promise((resolve) => setTimeout(resolve, QUIET_MS));
    return asked.slice(before);
  };
  await expect.poll(askedInAWhile).toEqual([]);
});

test("timeline: the slider moves the map back and forth in time, and events can be filtered by kind", async () => {
  const page = await openLive(shared, "timeline");
  await page.getByTestId("mark-joins").first().waitFor();
  const cards = () => page.locator("[data-testid=timeline-map] [data-testid^=card-]").count();
  await expect.poll(cards).toBe(LIVE);
  await page.getByTestId("scrubber").focus();
  await page.keyboard.press("Home");
  await expect.poll(() => textOf(page, "moment")).toContain("The mesh as it was at");
  await expect.poll(cards).toBeLessThan(LIVE);
  expect(await textOf(page, "links-from")).toContain("No page was open then");
  // The page offers no actions while it shows a past moment.
  expect(await page.getByTestId("action-spawn").count()).toBe(0);
  await screenshot(page, "timeline-past");
  const search = () => page.evaluate<string>("location.search");
  await expect.poll(search).toMatch(/at=\d+/);
  await page.getByTestId("moment-now").click();
  expect(await search()).not.toContain("at=");
  await expect.poll(cards).toBe(LIVE);
  // Clicking a timeline row selects the row's node, and shows the mesh as it was at the row's time. The URL must
  // reproduce this view.
  await page.getByTestId("mark-table").getByRole("button").first().click();
  // The URL must change at once, so that a reload right after the click still shows the chosen time.
  expect(await search()).toMatch(/at=\d+/);
  await expect.poll(() => textOf(page, "moment")).toContain("The mesh as it was at");
  await expect.poll(cards).toBe(LIVE);
  const { name } = (await nodesOf()).find(({ type }) => type === "broker")!;
  await page.getByTestId(`card-${name}`).click();
  await expect.poll(() => decodeURIComponent(page.url())).toContain(`#/timeline/${name}`);
  expect(page.url()).toMatch(/\?at=\d+#/);
  await page.reload();
  await untilState(page, "live");
  await page.getByTestId("node-panel").getByRole("heading", { name: name! }).waitFor();
  expect(await textOf(page, "moment")).toContain("The mesh as it was at");
  expect(await page.getByTestId("node-actions").count()).toBe(0);
  await screenshot(page, "timeline-past-node");
  await page.getByTestId("moment-now").click();
  await page.getByTestId("node-actions").waitFor();
  await expect.poll(cards).toBe(LIVE);
  await expect.poll(() => page.url()).not.toContain("at=");
  await page.getByTestId("lane-filter-joins").uncheck();
  await expect.poll(() => page.getByTestId("mark-joins").count()).toBe(0);
  await expect.poll(() => page.url()).toMatch(/\?lanes=suspicions-deaths-/);
  // The console collects the nodes' neighbours only while a page is open. This test has a page open, so the neighbours
  // at this moment are known.
  const other = await openLive(shared, "timeline", {}, `?at=${Date.now()}`);
  await expect.poll(() => textOf(other, "links-from")).toBe("Links as the nodes reported them.");
  expect(page.faults).toEqual([]);
});

test("runtime: shows every node, and all collections of a chosen one", async () => {
  const page = await openLive(shared, "runtime");
  await expect.poll(() => page.locator("[data-testid^=runtime-row-]").count()).toBe(LIVE);
  const node = (await nodesOf()).find(({ type }) => type === "broker")!.name!;
  // Use the keyboard, because rows may move while the pointer approaches.
  await page.getByTestId(`runtime-row-${node}`).getByRole("link").press("Enter");
  const { sizes } = await shared.api<{ sizes: Record<string, number> }>(`/api/nodes/${node}`);
  expect(Object.values(sizes).filter((size) => size > 0).length).toBeGreaterThan(5);
  await expect.poll(() => textOf(page, "runtime-collections")).toContain("directoryEntries");
  expect(page.faults).toEqual([]);
});

test("profile: shows the flame graph, the CPU outside of the profile and the threads, and offers both downloads", async () => {
  const page = await openLive(shared);
  const node = (await nodesOf()).find(({ type, mesh }) => type === "gateway" && mesh === "mesh1")!.name!;
  await show(page, "profile", node);
  await page.getByTestId("profile-seconds").selectOption("1");
  await page.getByTestId("profile-take").click();
  // Keep the node busy. A profile of an idle second may be empty.
  const body = JSON.stringify({ to: node, operation: "ping", data: "work" });
  const report = page.getByTestId("profile-report");
  while (!(await report.isVisible())) await shared.api("/api/send", { method: "POST", body });
  expect(await textOf(page, "profile-unseen")).toMatch(/^\d+ %$/);
  expect(await textOf(page, "profile-threads")).toMatch(/\S/);
  await page.getByTestId("flame-canvas").waitFor();
  const topOf = async (table: string) => (await page.getByTestId(table).boundingBox())!.y;
  expect(await topOf("profile-threads"), "two tables side by side").toBe(await topOf("profile-functions"));
  for (const [button, ending] of [
    [/cpuprofile/, ".cpuprofile"],
    [/folded/, ".folded"],
  ] as const) {
    const [download] = await Promise.all([
      page.waitForEvent("download"),
      page.getByRole("button", { name: button }).click(),
    ]);
    expect(download.suggestedFilename()).toContain(ending);
  }
  await expectAccessible(page, "a profile");
  await screenshot(page, "profile-taken");
  expect(page.faults).toEqual([]);
});

test("a mesh test runs by its button, and the page shows the API's result", async () => {
  const page = await openLive(shared, "tests");
  await page.getByTestId("tests-idle").waitFor();
  await expect.poll(() => page.locator("[data-testid^=run-test-]").count()).toBe(12);
  await page.getByTestId("run-test-unknown-tag").click();
  const result = page.getByTestId("result-unknown-tag").first();
  await result.waitFor();
  await page.getByTestId("tests-idle").waitFor();
  const [run] = (await shared.api<TestRunList>("/api/tests/runs")).runs;
  expect(run).toMatchObject({ state: "done", tests: ["unknown-tag"] });
  const { outcome, detail } = run!.results[0]!;
  expect(await result.getAttribute("data-outcome")).toBe(outcome);
  expect(await result.textContent()).toContain(detail);
  expect(await textOf(page, "test-unknown-tag")).toContain(outcome);
  await expectNoOverflow(page, "the Tests tab");
  await screenshot(page, "tests-result");
  expect(page.faults).toEqual([]);
});

test("on a phone, the texts of events, tests and topics are whole without scrolling sideways", async () => {
  const page = await openLive(shared, undefined, { viewport: { width: 390, height: 844 } });
  for (const tab of ["timeline", "tests", "topics"]) {
    await show(page, tab);
    await page.locator(".table-frame").first().waitFor();
    const frame = "document.querySelector('.table-frame')";
    expect(await page.evaluate<number>(`${frame}.scrollWidth - ${frame}.clientWidth`), tab).toBe(0);
  }
});

test("every view is accessible in both themes and fits all screens from a phone's width on", async () => {
  const page = await openLive(shared);
  const { name } = (await nodesOf()).find(({ type }) => type === "gateway")!;
  for (const [tab, item] of [...TABS.map((tab) => [tab] as const), ["topology", name!], ["boot", name!]] as const) {
    await show(page, tab, item);
    await untilAnswered(page);
    for (const width of [390, 1_920, 1_440, 1_280]) {
      await page.setViewportSize({ width, height: 800 });
      await expectNoOverflow(page, tab);
    }
    for (const colorScheme of ["light", "dark"] as const) {
      await page.emulateMedia({ colorScheme });
      await expectAccessible(page, `${tab} ${item ?? ""}, ${colorScheme}`);
    }
  }
  expect(page.faults).toEqual([]);
});
