/**
 * Simulates a week of failures for examples/shops in ten minutes. Each day, a different part fails while the tills
 * sell. Each evening, headquarters must have all sales. At the end of the week, all stored results must be correct.
 */
import { existsSync } from "node:fs";
import { detectAbilities } from "meshwork/chaos";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { eventually, sleep } from "../kit/wait.mjs";
import { NODE } from "./support/machine.js";
import { type Shop, Shops } from "./support/shops.js";

const DAY_MS = 75_000;

const ability = detectAbilities()["nat-port-restricted"];
const isAble = ability.ok && existsSync(NODE);
let chain: Shops;
let berlin: Shop;
let lima: Shop;
let oslo: Shop;
let rome: Shop;

beforeAll(async () => {
  if (!isAble) return;
  chain = await Shops.up();
  for (let count = 0; count < 3; count++) await chain.addFraudWorker();
  berlin = await chain.addShop("berlin");
  lima = await chain.addShop("lima");
  oslo = await chain.addShop("oslo", true);
  rome = await chain.addShop("rome", true);
  await chain.setPrice("tea", "food", 350);
  await chain.setPrice("cake", "food", 1_200);
  await chain.setPrice("car", "toys", 1_350);
  await chain.setPrice("bear", "toys", 2_900);
  await eventually("all tills sell", () => chain.tills.every((till) => chain.sold([till]).length > 0));
});
afterAll(() => chain?.down());
beforeEach(({ skip }) => {
  if (!isAble) skip(`needs ${NODE}, and NATs: ${ability.detail}`);
});

function day(title: string, fail: () => Promise<void>): void {
  test(title, async () => {
    const evening = sleep(DAY_MS);
    await fail();
    await evening;
    await chain.untilStored(chain.sold());
  });
}

day("Monday: a till is unplugged, and another one dies again and again", async () => {
  const [first, second] = berlin.tills;
  await chain.unplug(first!, async () => {
    await chain.setPrice("tea", "food", 360);
    for (let count = 0; count < 4; count++) {
      await second!.restart();
      await sleep(8_000);
    }
  });
});

day("Tuesday: after a power failure, a shop opens without a network", async () => {
  await chain.cut(lima);
  await Promise.all([lima.office, ...lima.tills].map((machine) => machine.stop()));
  await chain.setPrice("cake", "food", 1_250);
  const before = chain.sold(lima.tills).length;
  for (const machine of [lima.office, ...lima.tills]) machine.start();
  await eventually("the shop sells", () => chain.sold(lima.tills).length > before + 20);
  await chain.cut(lima, false);
});

day("Wednesday: a back office loses its disk while its shop is offline", async () => {
  const ticket = await chain.ticket();
  await chain.cut(oslo);
  await oslo.office.loseDisk();
  oslo.office.start({ MESH_TICKET: ticket });
  await sleep(30_000);
  await chain.cut(oslo, false);
});

day("Thursday: headquarters freeze, get a new version, and die", async () => {
  chain.hq.signal("SIGSTOP");
  await sleep(20_000);
  chain.hq.signal("SIGCONT");
  await sleep(5_000);
  await chain.hq.restart("SIGTERM");
  await sleep(5_000);
  await chain.hq.stop();
  await sleep(10_000);
  chain.hq.start();
});

day("Friday: a shop gets another public address", async () => {
  chain.move(rome);
  await sleep(20_000);
  await chain.setPrice("car", "toys", 1_400);
});

day("Saturday: a till is stolen", async () => {
  const sold = await chain.steal(berlin);
  await eventually("the thief sells", () => sold().length > 10);
});

day("Sunday: programs that check for fraud die, and sometimes all of them", async () => {
  for (let count = 0; count < 9; count++) {
    await chain.fraud[count % 3]!.restart();
    await sleep(3_000);
  }
  await Promise.all(chain.fraud.map((worker) => worker.stop()));
  await sleep(10_000);
  for (const worker of chain.fraud) worker.start();
});

test("in the end, everything is right", async () => {
  const { sales, large, toys, orders } = await chain.close();
  expect(sales).toBeGreaterThan(1_000);
  expect(Math.min(large, toys, orders)).toBeGreaterThan(50);
});
