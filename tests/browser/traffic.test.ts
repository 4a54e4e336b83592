/** Tests that an operator can find the cause of a slow call in at most four clicks from the console's start page. */
import { setTimeout as delay } from "node:timers/promises";
import { type MeshNode, startNode } from "meshwork";
import { afterAll, beforeAll, expect, test } from "vitest";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { openLive, screenshot, shared, type WatchedPage } from "./browser.js";

/** The nodes of this test, which form their own mesh. The console knows them only from the spans that they export. */
const nodes: MeshNode[] = [];
let customer: MeshNode;

async function start(type: string): Promise<MeshNode> {
  const { url, token } = shared;
  const node = await startNode({
    mesh: "shop",
    type,
    dataDir: temporaryDirectory(),
    seeds: nodes.slice(0, 1).map(({ seed }) => seed),
    sharedProcess: true,
    telemetry: { url, token },
  });
  nodes.push(node);
  return node;
}

beforeAll(async () => {
  const store = await start("store");
  store.handle("price", () => {
    for (const endMs = performance.now() + 300; performance.now() < endMs; );
    return 3;
  });
  store.handle("save", ({ body }) => {
    if (body.byteLength > 0) throw new Error("disk on fire");
  });
  store.handle("deliver", () => delay(300));
  const till = await start("till");
  till.handle("buy", () => till.request({ type: "store" }, "deliver").then((reply) => reply.text()));
  customer = await start("customer");
  await till.joined({ type: "store" });
  await customer.joined({ type: "store" });
  await customer.joined({ type: "till" });
});
afterAll(() => Promise.all(nodes.map((node) => node.close())));

/**
 * Opens a line of the traffic graph. It uses the keyboard, because a horizontal line has no height, so Playwright
 * considers it hidden.
 */
async function openLine(page: WatchedPage, line: string): Promise<void> {
  await page.getByTestId("tab-traffic").click();
  await page.locator(`[data-testid=traffic-line][data-key="${line}"]`).press("Enter");
}

/**
 * Opens the explanation of a slow call in three clicks: the tab Traffic, a line of its graph, and that line's slowest
 * call.
 */
async function whySlow(page: WatchedPage, line: string) {
  await openLine(page, line);
  await page
    .getByTestId("line-panel")
    .getByRole("heading", { name: line.replace(">", " → ") })
    .waitFor();
  await page.getByTestId("slow-call").first().click();
  const why = page.getByTestId("why-slow");
  await why.waitFor();
  return why;
}

test("three clicks lead to a blocked event loop", async () => {
  const page = await openLive(shared);
  await customer.request({ type: "store" }, "price");
  const why = await whySlow(page, "shop.customer>shop.store");
  await why.getByText(/The event loop of shop\.store\.\w+ was blocked for \d+ ms while it ran price/).waitFor();
  await why.getByRole("link", { name: "Record a CPU profile" }).waitFor();
  await screenshot(page, "why-event-loop");
  expect(page.faults).toEqual([]);
});

test("three clicks lead to the node for which a handler waited, and to what that node did", async () => {
  const page = await openLive(shared);
  await customer.request({ type: "till" }, "buy");
  const why = await whySlow(page, "shop.customer>shop.till");
  await why.getByText(/^shop\.till\.\w+ waited \d+ ms for deliver/).waitFor();
  await why.getByText(/Deliver at shop\.store\.\w+ waited \d+ ms for something outside the mesh/).waitFor();
  // The helper `whySlow` above has clicked three times to open the explanation of the slow call. A fourth click opens
  // the span of the call that caused the delay.
  await why.getByRole("link", { name: "show it" }).click();
  await page.getByRole("heading", { name: "Why deliver took" }).waitFor();
  expect(page.faults).toEqual([]);
});

test("the sentence about the cluster leads to the error of a failed call", async () => {
  const page = await openLive(shared);
  const save = (text: string) => customer.request({ type: "store" }, "save", text).catch(() => {});
  for (let call = 0; call < 3; call += 1) await save("an order");
  const health = page.getByTestId("health");
  await expect.poll(() => health.textContent()).toMatch(/^Calls of save fail.*shop\.store\./);
  await page.getByTestId("health-call").click();
  const error = page.getByTestId("what-failed");
  await error.getByText("disk on fire").waitFor();
  expect(await error.textContent()).toMatch(/^save failed at shop\.store\./);
  await screenshot(page, "what-failed");
  await openLine(page, "shop.customer>shop.store");
  await page.getByTestId("slow-call").first().getByText("disk on fire").waitFor();
  // One successful call clears the warning.
  await save("");
  await expect.poll(() => health.textContent()).not.toContain("Calls of save fail");
  expect(page.faults).toEqual([]);
});
