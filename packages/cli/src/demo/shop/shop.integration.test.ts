/** Tests the demo's shop on real nodes. The tests call the shop's operations directly, with fake clocks. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type MeshNode, startNode } from "@meshwork/node";
import { TOPIC_OPERATIONS, type TopicFigures } from "@meshwork/protocol";
import { afterAll, beforeAll, expect, test } from "vitest";
import { launchedOptions, shopOf } from "./index.js";
import { changeMenu, MENU_TOPIC } from "./menu.js";
import { askForReceipts, PRINTERS_GROUP, printReceipts, RECEIPTS_TOPIC } from "./receipts.js";

const SHOP = { MESH_DEMO_SHOP: "1" };
const PATIENT = { timeout: 20_000 };
const { signal } = new AbortController();
const directory = mkdtempSync(join(tmpdir(), "shop-"));
let broker: MeshNode;
let gateway: MeshNode;
let compute: MeshNode;

beforeAll(async () => {
  const start = (type: string, seeds: string[]) =>
    startNode({
      ...{ mesh: "demo", type, seeds, bind: "127.0.0.1:0", dataDir: join(directory, type), sharedProcess: true },
      ...launchedOptions({ ...SHOP, MESH_NODE_TYPE: type }),
    });
  broker = await start("broker", []);
  gateway = await start("gateway", [broker.seed]);
  compute = await start("compute", [broker.seed]);
  await Promise.all(["broker", "compute"].map((type) => gateway.joined({ type })));
  await compute.joined({ type: "broker" });
}, 30_000);

afterAll(async () => {
  await Promise.all([gateway, compute, broker].map((node) => node.close({ drainMs: 0 })));
  rmSync(directory, { recursive: true });
});

async function figuresOf(name: string) {
  const all = (await broker.request(broker.id, TOPIC_OPERATIONS.figures)).json<TopicFigures[]>();
  return all.find(({ topic }) => topic === name);
}

test("a node has no shop unless the launcher wants it", () => {
  expect(shopOf(broker, {})).toBeUndefined();
  expect(Object.keys(launchedOptions({ MESH_NODE_TYPE: "broker" }).keep!)).toEqual(["orders"]);
});

test("a gateway fills the menu, and then rests", async () => {
  const change = changeMenu(gateway);
  expect([await change(signal), await change(signal)]).toEqual([true, false]);
  const menu = await broker.table(MENU_TOPIC);
  await expect.poll(() => [...menu.keys()].sort(), PATIENT).toEqual(["cake", "coffee", "tea"]);
}, 30_000);

test("three devices publish through the broker's hub", async () => {
  for (const report of shopOf(broker, SHOP)!.operations) await report(signal);
  await expect.poll(async () => (await figuresOf("devices"))?.events, PATIENT).toBe(3);
  expect(JSON.stringify((await figuresOf("devices"))?.mqtt)).toContain(`fridge-${broker.id.slice(0, 6)}`);
}, 30_000);

test("a job fails after ten minutes, and succeeds when the gateway retries it", async () => {
  let [nowMs, wallMs] = [0, 0];
  const group = async () => (await figuresOf(RECEIPTS_TOPIC))?.groups?.find(({ name }) => name === PRINTERS_GROUP);
  await printReceipts(compute, () => wallMs).operations[0]!(signal);
  const ask = askForReceipts(gateway, () => nowMs);
  await ask(signal);
  await expect.poll(group, PATIENT).toMatchObject({ done: 1, failed: 0 });
  nowMs += 600_000;
  await ask(signal);
  await expect.poll(group, PATIENT).toMatchObject({ failed: 1 });
  nowMs += 120_000;
  wallMs = Date.now() + 120_000;
  await ask(signal);
  await expect.poll(group, PATIENT).toMatchObject({ failed: 0, waiting: 0, running: 0 });
}, 60_000);
