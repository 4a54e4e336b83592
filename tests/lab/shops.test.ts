/**
 * Runs examples/shops with one shop. The shop loses its uplink, and then the headquarters node dies. shops.full.test.ts
 * has a longer scenario, which simulates a week.
 */
import { existsSync } from "node:fs";
import { detectAbilities } from "meshwork/chaos";
import { afterAll, test } from "vitest";
import { eventually } from "../kit/wait.mjs";
import { NODE } from "./support/machine.js";
import { Shops } from "./support/shops.js";

const ability = detectAbilities()["nat-port-restricted"];
let shops: Shops | undefined;
afterAll(() => shops?.down());

test.skipIf(!ability.ok || !existsSync(NODE))("a shop sells while it is offline and headquarters die", async () => {
  shops = await Shops.up();
  await shops.addFraudWorker();
  const shop = await shops.addShop("berlin");
  await shops.setPrice("tea", "food", 350);
  await shops.setPrice("car", "toys", 1_350);
  await eventually("both tills sell", () => shop.tills.every((till) => shops!.sold([till]).length > 3));
  await shops.cut(shop);
  await shops.setPrice("tea", "food", 360);
  await shops.hq.stop();
  const before = shops.sold().length;
  await shop.tills[0]!.restart();
  await eventually("the tills sell without a network", () => shops!.sold().length > before + 5);
  shops.hq.start();
  await shops.cut(shop, false);
  await shops.close();
});
