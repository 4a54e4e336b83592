/**
 * Two tabs sell while the Wi-Fi, the box, the office, a tab and the whole device fail. The seed chooses the order and the
 * length of the faults. Each sale whose `append` has resolved must reach the office once, in the order of its tab.
 */
import type { Entry, Status } from "meshwork/client";
import { expect } from "vitest";
import { eventually, sleep } from "../../kit/wait.mjs";
import { connectIn, DEVICES, type Tab } from "./devices.js";
import { startShop } from "./shop.js";
import type { Defer, Mode } from "./wifi.js";

interface Plan {
  readonly seed: number;
  /** Each round has each fault once. */
  readonly rounds: number;
  readonly longestFaultMs: number;
}

export async function runTrial(defer: Defer, kind: keyof typeof DEVICES, { seed, rounds, longestFaultMs }: Plan) {
  let state = seed * 7_919;
  const random = (below: number): number => {
    state = (state * 48_271) % 2_147_483_647;
    return state % below;
  };
  /** Each step allows only a few sales, so that a slow machine does not pile up more sales than it can deliver. */
  let salesLeft = 0;
  const aWhile = () => {
    salesLeft = longestFaultMs / 50;
    return sleep(longestFaultMs / 2 + random(longestFaultMs / 2));
  };
  const [shop, device] = await Promise.all([startShop(defer), DEVICES[kind](defer)]);
  const { office, wifi } = shop;
  let { box } = shop;
  const newToken = () => box.addClient("till", "--writes", "sales");
  let token = await newToken();
  const tabs: Tab[] = [];
  const open = async (at: number) => {
    tabs[at] = await connectIn(await device.open(), wifi.url, token);
  };
  const status = () => tabs[0]!.run<Status>("shop.status()");
  const shelf = (name: string, count: number) => tabs[0]!.run<Entry[]>(`store.list("${name}", 0, ${count})`);

  /** The sales that were on their way when a disk died. Only these may arrive twice (device-once/no-receipt). */
  const withoutReceipt = new Set<string>();
  /** The receipts of the sales that a dead disk may have held alone (device-once/sent-again). */
  const endangered = new Map<string, string>();
  /** Lets the box take sales that the office lacks, and then kills the box. */
  async function loseDisk() {
    // The sales of the earlier faults go first, because the order of a lost disk's sales cannot be judged.
    await eventually("the box has the earlier sales", async () => (await status()).waiting === 0);
    await office.kill();
    const sinceMs = Date.now();
    await aWhile();
    await eventually("the box has sales alone", async () =>
      (await shelf("delivered", 20_000)).some(({ made }) => made.wallMs > sinceMs),
    );
    await box.kill();
    await office.start();
    for (const { id } of await shelf("waiting", 1)) withoutReceipt.add(id);
    for (const { id, receipt } of await shelf("delivered", 20_000))
      if (!endangered.has(id)) endangered.set(id, receipt!);
  }
  const wifiIs = (mode: Mode) => async () => {
    wifi.set(mode);
    await aWhile();
    wifi.set("up");
  };
  const faults: Record<string, () => Promise<unknown>> = {
    refusal: wifiIs("down"),
    silence: wifiIs("silent"),
    lostAnswers: wifiIs("deaf"),
    portal: wifiIs("portal"),
    async closedTab(at = random(2)) {
      await tabs[at]!.close();
      await open(at);
    },
    async pausedTab() {
      const resume = await tabs[random(2)]!.pause();
      await aWhile();
      await resume();
    },
    killedDevice: () => device.kill().then(() => Promise.all([0, 1].map(open))),
    async killedAndRestoredBox() {
      wifi.set("deaf");
      await aWhile();
      await box.kill();
      wifi.set("up");
      const restore = box.backUp();
      await box.start();
      await aWhile();
      await loseDisk();
      restore();
      await box.start();
    },
    async replacedBox() {
      await loseDisk();
      await office.run("sites", "retire", box.name);
      box = await shop.newBox();
      token = await newToken();
      for (const tab of tabs) await tab.run(`token = "${token}"`);
    },
  };

  const confirmed: string[] = [];
  let isSelling = true;
  defer(() => {
    isSelling = false;
  });
  await Promise.all([0, 1].map(open));
  const selling = [0, 1].map(async (at) => {
    for (let count = 0; isSelling; await sleep(150)) {
      if (salesLeft-- <= 0) continue;
      const id = `${at}-${String(count++).padStart(6, "0")}`;
      const isStored = await tabs[at]!.run(`shop.append("sales", "${id}", { id: "${id}" })`).catch(() => false);
      if (isStored) confirmed.push(id);
    }
  });
  for (let round = 0; round < rounds; round++)
    for (const left = Object.values(faults); left.length > 0; await aWhile())
      await left.splice(random(left.length), 1)[0]!();
  isSelling = false;
  await Promise.all(selling);
  const isEmpty = ({ waiting, delivered }: Status) => waiting + delivered === 0;
  await eventually("the device is empty", () => status().then(isEmpty)).catch(() => {});
  expect(await status()).toMatchObject({ waiting: 0, delivered: 0, refused: [] });

  const kept = (await shop.kept("sales")).map(({ id, value }) => ({ id, sale: value as string }));
  const sales = kept.map(({ sale }) => sale);
  const twice = sales.filter((sale, at) => sales.indexOf(sale) < at);
  expect(
    confirmed.filter((sale) => !sales.includes(sale)),
    "lost",
  ).toEqual([]);
  expect(
    twice.filter((sale) => !withoutReceipt.has(sale)),
    "duplicated",
  ).toEqual([]);
  const rescued = kept.filter(({ id, sale }) => (endangered.get(sale) ?? id) !== id).map(({ sale }) => sale);
  expect(rescued.length, "sales that a disk has lost").toBeGreaterThanOrEqual(2 * rounds);
  for (const tab of ["0", "1"]) {
    const own = [...new Set(sales)].filter((sale) => sale.startsWith(tab) && !rescued.includes(sale));
    expect(own.length).toBeGreaterThan(10);
    expect(own).toEqual(own.toSorted());
  }
  return { kind, seed, sales: confirmed.length, rescued: rescued.length, twice: twice.length };
}
