/**
 * Measures the start and the memory of a shop's service, beside an earlier version. The service is `mesh node` in a
 * closed mesh. It has an HTTP port and keeps no topics.
 */
import { writeFileSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import { packageOfCommit } from "../tests/kit/earlier-version.mjs";
import { freePort } from "../tests/kit/free-port.mjs";
import { temporaryDirectory } from "../tests/kit/leftovers.mjs";
import { emptyMachine, freeUdpAddress, machineIn } from "../tests/kit/shop.mjs";
import { sleep } from "../tests/kit/wait.mjs";
import { exactCpuSeconds, peakRssMB } from "./lib/proc.mjs";
import { sales } from "./lib/sales.mjs";
import { percentile, round } from "./lib/stats.mjs";
import { VERSION } from "./lib/versions.mjs";

const SALES_PER_SECOND = 10;

export const title = "Start and memory of a shop's service";
export const options = { earlier: "82638226", rounds: 9, shops: 3, seconds: 30 };
export const optionTypes = { earlier: VERSION };

export async function run({ options: { earlier, rounds, shops, seconds } }) {
  const sides = [];
  for (const version of ["this", earlier]) sides.push({ bin: await commandOf(version), shops: [], startsMs: [] });
  const office = emptyMachine();
  const address = await freeUdpAddress();
  await office.run("init", "shop", "--bind", address, "--advertise", address);
  const keeper = await office.start("node");
  try {
    for (let at = 0; at < shops; at++)
      await Promise.all(sides.map(async (side) => side.shops.push(await openShop(office, side.bin))));
    for (let number = 0; number < rounds; number++)
      for (const side of number % 2 === 0 ? sides : sides.toReversed())
        side.startsMs.push(await startMs(side.shops[0]));
    // A process needs time to reach its peak, so all shops sell at once.
    const peaks = await Promise.all(sides.map((side) => Promise.all(side.shops.map((shop) => peakMB(shop, seconds)))));
    const figures = {
      startCpuMs: compared(sides.map(({ startsMs }) => startsMs)),
      peakRssMB: compared(peaks),
      seconds,
    };
    const targets = (ratio, mb) => [
      { id: `a start takes at most ${ratio} of the CPU time of 0.6.0`, ok: figures.startCpuMs.ratio.p50 <= ratio },
      { id: `a shop's service needs at most ${mb} MB`, ok: figures.peakRssMB.now.p50 <= mb },
    ];
    return { figures, checks: targets(0.6, 88), goals: targets(0.4, 75) };
  } finally {
    await keeper.stop();
  }
}

/** Resolves with the path of a version's `mesh` program, or with undefined for this checkout. */
async function commandOf(version) {
  if (version === "this") return undefined;
  return join(isAbsolute(version) ? version : await packageOfCommit(version), "packages/meshwork/bin/mesh.js");
}

async function openShop(office, bin) {
  const machine = machineIn(temporaryDirectory(), bin);
  const http = `127.0.0.1:${await freePort()}`;
  writeFileSync(join(machine.cwd, "ticket"), await office.run("invite", "--type", "till"));
  await machine.run("init", "--ticket-file", "ticket", "--bind", await freeUdpAddress(), "--http", http);
  const token = await whileRunning(machine, () => machine.run("client", "add", "till", "--append", "sales"));
  return { machine, url: `http://${http}/topics/sales`, headers: { authorization: `Bearer ${token.trim()}` } };
}

async function whileRunning(machine, work) {
  const node = await machine.start("node");
  try {
    return await work(node.pid);
  } finally {
    await node.stop();
  }
}

const startMs = ({ machine }) => whileRunning(machine, (pid) => exactCpuSeconds(pid) * 1_000);

function peakMB({ machine, url, headers }, seconds) {
  return whileRunning(machine, async (pid) => {
    const beganMs = performance.now();
    for (const sale of sales(seconds * SALES_PER_SECOND)) {
      await sleep(Math.max(0, beganMs + (sale.receipt * 1_000) / SALES_PER_SECOND - performance.now()));
      const answer = await fetch(url, { method: "POST", headers, body: JSON.stringify(sale) });
      const text = await answer.text();
      if (answer.status !== 201) throw new Error(`a sale has got the status ${answer.status}: ${text}`);
    }
    return peakRssMB(pid);
  });
}

function compared([now, earlier]) {
  return { now: rangeOf(now), earlier: rangeOf(earlier), ratio: rangeOf(now.map((value, at) => value / earlier[at])) };
}

function rangeOf(values) {
  return { p50: round(percentile(values, 0.5)), min: round(Math.min(...values)), max: round(Math.max(...values)) };
}
