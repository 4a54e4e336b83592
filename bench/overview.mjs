/**
 * Measures the console's overview in a mesh of many sites: how soon a new browser shows it, and what an open page costs
 * the keeper. The keeper and the console have their own processes. The sites are real nodes that share processes.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { findChromium } from "../scripts/lib/chromium.mjs";
import { consoleApi } from "../tests/kit/cluster.mjs";
import { memoryDirectory, newFleet, spawnFleetHost } from "../tests/kit/fleet-hosts.mjs";
import { Hosts } from "../tests/kit/node-hosts.mjs";
import { runningCommand } from "../tests/kit/running-command.mjs";
import { emptyMachine } from "../tests/kit/shop.mjs";
import { eventually, sleep } from "../tests/kit/wait.mjs";
import { launchChromium } from "./lib/page.mjs";
import { cpuSeconds } from "./lib/proc.mjs";
import { percentile, round } from "./lib/stats.mjs";

export const title = "The console's overview with many sites";
/**
 * `members` of the `sites` are full members, `absent` sites are only listed in the roster, and the other sites are leaves.
 * `seconds` is how long the keeper is measured with an open page, and should cover whole rounds of checks.
 */
export const options = { sites: 1_000, members: 0, absent: 0, seconds: 180 };

const TOPICS = ["sales", "stock", "readings"];
const SITES_PER_PROCESS = 250;
/** Only a few sites go on writing, because the keeper's work for events would otherwise hide the page's cost. */
const BUSY_SITES = 10;
const VIEWS = 5;
const HOUR_SECONDS = 3_600;
const BIND = "127.0.0.1:0";

export async function run({ log, options: { sites: count, members, absent, seconds } }) {
  const executable = findChromium({ isHeadless: true });
  if (executable === undefined)
    return { figures: {}, checks: [], skipped: [{ id: "all", reason: "no Chromium (set MESH_CHROMIUM)" }] };
  const [hosts, fleet, machine] = [new Hosts(), newFleet(), emptyMachine()];
  let [page, browser] = [];
  try {
    const keeper = await (await spawnFleetHost(hosts)).start({ ...fleet, type: "office", keep: ["*"], bind: BIND });
    await startSites(hosts, await keeper.invite({ type: "shop", uses: count }), count - absent, members, log);
    if (absent > 0) await keeper.call("listSites", { count: absent, writes: TOPICS });
    log(`no console: ${seconds / 4} s`);
    const closedCores = await coresOf(keeper.host.pid, seconds / 4);
    const args = ["console", "--mesh", fleet.mesh, "--seed", keeper.seed, "--bind", BIND, "--port", "0"];
    page = await runningCommand(args, { cwd: machine.cwd, env: { ...machine.env, MESH_AUTHORITY: fleet.authority } });
    const login = JSON.parse(readFileSync(join(machine.cwd, ".mesh", "console.json"), "utf8"));
    const api = consoleApi(login);
    await eventually("the console lists all sites", async () => (await api("/api/sites")).sites.length > count);
    browser = await launchChromium(executable);

    const [before, openedMs] = [cpuSeconds(keeper.host.pid), performance.now()];
    let view = await openOverview(browser, login);
    const shownMs = [view.shownMs];
    const isChecked = ({ completeness }) => (absent > 0 ? completeness?.awaited === absent : completeness?.untilMs > 0);
    const areChecked = async () => (await api("/api/overview")).topics.filter(isChecked).length === TOPICS.length;
    await eventually("each running site has answered for each topic", areChecked, 300_000);
    const checkedSeconds = (performance.now() - openedMs) / 1_000;
    const roundSeconds = cpuSeconds(keeper.host.pid) - before - closedCores * checkedSeconds;
    while (shownMs.length < VIEWS) {
      await view.close();
      view = await openOverview(browser, login);
      shownMs.push(view.shownMs);
    }
    log(`page open: ${seconds} s`);
    const openCores = await coresOf(keeper.host.pid, seconds);
    const { online } = (await api("/api/overview")).meshes[0];
    const pageCores = openCores - closedCores + roundSeconds / HOUR_SECONDS;
    const figures = {
      ...{ online, shownP50Ms: round(percentile(shownMs, 0.5), 0), shownMaxMs: round(Math.max(...shownMs), 0) },
      ...{ checkedSeconds: round(checkedSeconds, 1), roundSeconds: round(roundSeconds, 2) },
      ...{ closedCores: round(closedCores, 4), openCores: round(openCores, 4), pageCores: round(pageCores, 4) },
    };
    const checks = [
      { id: "all running sites are online", ok: online > count - absent },
      { id: `${count} sites: the overview appears within 1 s (p50)`, ok: figures.shownP50Ms <= 1_000 },
      { id: `${count} sites: an open page costs the keeper ≤ 0.02 core`, ok: pageCores <= 0.02 },
    ];
    return { figures, checks };
  } finally {
    await browser?.close();
    await page?.stop();
    await hosts.stop();
  }
}

/** Starts the sites, and lets each deliver one event to one of the topics. */
async function startSites(hosts, ticket, count, members, log) {
  const directory = memoryDirectory();
  let host;
  for (let at = 0; at < count; at++) {
    if (at % SITES_PER_PROCESS === 0) {
      log(`${at} sites have started`);
      host = await spawnFleetHost(hosts);
    }
    const own = { leaf: at >= members, tags: { label: `Shop ${at}` }, dataDir: join(directory, `${at}`) };
    const site = await host.start({ ticket, type: "shop", bind: BIND, sharedProcess: true, ...own });
    await site.call("appendText", { topic: TOPICS[at % TOPICS.length], text: "tea" });
    if (at < BUSY_SITES) await site.call("drive", { everyMs: 10_000 });
  }
}

async function coresOf(pid, seconds) {
  const [before, startMs] = [cpuSeconds(pid), performance.now()];
  await sleep(seconds * 1_000);
  return (cpuSeconds(pid) - before) / ((performance.now() - startMs) / 1_000);
}

/** Opens the page with an empty cache. `shownMs` runs from the navigation until the sites have been painted. */
async function openOverview(browser, { url, token }) {
  const context = await browser.newContext({ viewport: { width: 1_366, height: 768 } });
  const page = await context.newPage();
  await page.addInitScript(() => {
    const observer = new MutationObserver(() => {
      if (document.querySelector(".flow-tile") === null) return;
      observer.disconnect();
      requestAnimationFrame(() =>
        requestAnimationFrame(() => Object.assign(globalThis, { shownMs: performance.now() })),
      );
    });
    observer.observe(document, { subtree: true, childList: true });
  });
  await page.goto(`${url}/#token=${token}`);
  const shownMs = await (await page.waitForFunction(() => globalThis.shownMs, null, { polling: 200 })).jsonValue();
  return { shownMs, close: () => context.close() };
}
