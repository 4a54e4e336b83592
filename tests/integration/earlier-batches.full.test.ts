/** Tests wide batches in a mesh with nodes of 0.6.0 and 0.5.0, which know nothing of slices and excerpts. */
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, expect, test } from "vitest";
import { hasCommit, packageOfCommit } from "../kit/earlier-version.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { Hosts } from "../kit/node-hosts.mjs";
import { countWideBatches } from "../kit/wide-batches.js";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const KEEPER = { keep: ["sales", "later"] };
const SALES = Array.from({ length: 2_000 }, (_, n) => `${n % 100}/${n % 1_000} ${n}`);

const hosts = new Hosts();
afterEach(() => hosts.stop());

async function start(checkout: string, type: string, more: object, dataDir = temporaryDirectory()) {
  const host = await hosts.spawn({}, undefined, join(ROOT, "tests/kit/keyed-node.mjs"));
  const ask = (kind: string, input = {}) => host.call(kind, 0, input);
  const library = join(checkout, "packages/meshwork/dist/index.js");
  const seed: string = await ask("start", { library, options: { mesh: "shop", type, dataDir, ...more } });
  const expectSales = async (options = {}) => {
    expect(await ask("read", options), type).toEqual(SALES);
    // The last event of a wide batch, which has the new label, matches this filter.
    expect(await ask("read", { ...options, key: "99/#" }), type).toEqual(
      SALES.filter((sale) => sale.startsWith("99/")),
    );
  };
  return {
    ask,
    seed,
    dataDir,
    expectSales,
    countWide: (topic = "sales") => countWideBatches(dataDir, `shop/${topic}`),
  };
}

test.for([
  ["0.6.0", "82638226"],
  ["0.5.0", "2699efa6"],
] as const)("nodes of %s read, store and serve wide batches", async ([version, commit], { skip }) => {
  if (!hasCommit(commit)) skip(`commit ${commit} is missing`);
  const earlier = await packageOfCommit(commit);
  const office = await start(ROOT, "office", KEEPER);
  const till = await start(ROOT, "till", { seeds: [office.seed] });
  await till.ask("joined", { type: "office" });
  await till.ask("write", { topic: "sales", sales: SALES });
  expect(office.countWide()).toBe(11);
  await till.expectSales();
  const desk = await start(earlier, "desk", { seeds: [office.seed, till.seed] });
  await desk.expectSales();
  await till.ask("joined", { type: "desk" });
  await till.ask("write", { topic: "later", sales: SALES });
  expect(till.countWide("later")).toBe(0);

  const spare = await start(earlier, "spare", { ...KEEPER, seeds: [office.seed, till.seed, desk.seed] });
  await spare.ask("joined", { type: "office" });
  await spare.expectSales();
  for (const node of [till, desk]) await node.ask("joined", { type: "spare" });
  await office.ask("close");
  for (const node of [till, desk]) await node.expectSales();
  await till.ask("close");
  const depot = await start(ROOT, "depot", { ...KEEPER, seeds: [spare.seed] });
  await depot.ask("joined", { type: "spare" });
  await depot.expectSales();
  expect([spare.countWide(), depot.countWide()]).toEqual([11, 11]);
  for (const node of [desk, depot, spare]) await node.ask("close");

  if (version !== "0.6.0") return;
  await (await start(earlier, "office", KEEPER, office.dataDir)).expectSales({ from: "disk" });
  await (await start(earlier, "till", {}, till.dataDir)).expectSales({ from: "disk" });
});
