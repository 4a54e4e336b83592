/**
 * Measures the console's cost with 18 idle nodes, with the page closed and open. Then it measures how soon the page shows nodes that join
 * and die, and how smoothly it shows 1,000 synthetic members (`mesh up --synthetic`).
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { findChromium } from "../scripts/lib/chromium.mjs";
import { startCluster } from "../tests/kit/cluster.mjs";
import { joinCluster } from "../tests/kit/joined-node.mjs";
import { consoleEnv } from "../tests/kit/mesh-command.mjs";
import { sleep } from "../tests/kit/wait.mjs";
import { firstView, launchChromium, openConsole, pan, ringSeenAt } from "./lib/page.mjs";
import { cpuSeconds, memory } from "./lib/proc.mjs";
import { percentile, round } from "./lib/stats.mjs";
import { firstStatsAgeMs } from "./lib/stats-age.mjs";

/** The wait before measuring. In its first minute, the console still connects to the nodes and compiles its code. */
const SETTLE_MS = 60_000;
/** The wait after opening the page, during which the console compiles the code that only an open page uses. */
const OPENED_MS = 30_000;
/**
 * The wait until the console is idle again. After a request for statistics, it stays subscribed to the nodes for 10 s.
 */
const FORGET_MS = 12_000;
const WINDOW_MS = 30_000;
const PAN_MS = 20_000;
const FIRST_VIEWS = 5;
const FREEZES = 3;
const ASSETS = "packages/dashboard/dist/assets";

export const title = "Console: its cost, and how soon its page shows changes";
/**
 * In each of the `rounds`, two nodes join and are killed. `synthetic` is the number of made-up members that the console
 * shows in the load test.
 */
export const options = { rounds: 15, synthetic: 1_000 };

export async function run({ log, options: { rounds, synthetic } }) {
  const bundleKB = bundleSize() / 1_024;
  const checks = [{ id: "dashboard bundle ≤ 250 kB gzip", ok: bundleKB <= 250 }];
  const figures = { bundleGzipKB: round(bundleKB, 1) };
  const executable = findChromium({ isHeadless: true });
  if (executable === undefined) {
    const reason = "no Chromium (apt-get install chromium, or set MESH_CHROMIUM)";
    return { figures, checks, skipped: [{ id: "all that needs the page", reason }] };
  }
  const browser = await launchChromium(executable);
  try {
    for (const [args, part] of [
      [["--no-traffic"], (cluster) => costOf18(cluster, browser, log)],
      [["--no-traffic"], (cluster) => eventsOnPage(cluster, browser, rounds, log)],
      [["--synthetic", String(synthetic)], (cluster) => manyMembers(cluster, browser, synthetic, log)],
    ]) {
      const cluster = await startCluster(args);
      const result = await part(cluster).finally(() => cluster.stop());
      Object.assign(figures, result.figures);
      checks.push(...result.checks);
    }
  } finally {
    await browser.close();
  }
  return { figures, checks };
}

/** Returns the gzipped size of all scripts and styles of the page, including those that the page loads on demand. */
function bundleSize() {
  const files = readdirSync(ASSETS).filter((name) => /\.(js|css)$/.test(name));
  return files.reduce((sum, name) => sum + gzipSync(readFileSync(join(ASSETS, name))).length, 0);
}

async function coresOf(pid) {
  const [before, startMs] = [cpuSeconds(pid), performance.now()];
  await sleep(WINDOW_MS);
  return (cpuSeconds(pid) - before) / ((performance.now() - startMs) / 1_000);
}

async function costOf18(cluster, browser, log) {
  const pid = cluster.consolePid;
  await sleep(SETTLE_MS + FORGET_MS);
  log(`18 nodes, page closed: ${WINDOW_MS / 1_000} s`);
  const unseen = await coresOf(pid);
  const statsAgeMs = await firstStatsAgeMs(cluster);
  const view = await openConsole(browser, cluster);
  await firstView(view.page, 15_000);
  await sleep(OPENED_MS);
  log(`18 nodes, page open: ${WINDOW_MS / 1_000} s`);
  const seen = await coresOf(pid);
  const { rssMB, pssMB } = memory(pid);
  await view.close();
  return {
    figures: {
      consoleCoresUnseen: round(unseen, 5),
      consoleCoresWithPage: round(seen, 5),
      firstStatsAgeMs: statsAgeMs,
      consoleRssMB: round(rssMB, 1),
      consolePssMB: round(pssMB, 1),
    },
    checks: [
      { id: "18 nodes, no page: console ≤ 0.008 core", ok: unseen <= 0.008 },
      { id: "18 nodes, page open: console ≤ 0.03 core", ok: seen <= 0.03 },
      { id: "18 nodes, page open: console ≤ 130 MB RSS", ok: rssMB <= 130 },
      { id: "18 nodes: the first figures are ≤ 1 s old (p50)", ok: statsAgeMs <= 1_000 },
      { id: "the page threw nothing", ok: view.faults.length === 0 },
    ],
  };
}

/** Measures how long the page takes to paint a node's join or death, from the moment when the console records it. */
async function eventsOnPage(cluster, browser, rounds, log) {
  const delaysMs = [];
  const killedMs = [];
  let bySurvivors = 0;
  const { page, close } = await openConsole(browser, cluster);
  await firstView(page, 15_000);
  log(`${rounds} rounds: two nodes join, one is killed by the page's button, one by the API`);
  for (let round = 0; round < rounds; round++) {
    const mesh = round % 2 === 0 ? "mesh1" : "mesh2";
    const order = { mesh, type: "compute", count: 2 };
    const { spawned } = await cluster.api("/api/nodes", { method: "POST", body: JSON.stringify(order) });
    const names = spawned.map(({ name }) => name);
    for (const name of names) {
      const seenAtMs = await ringSeenAt(page, name, "alive", 15_000);
      delaysMs.push(seenAtMs - (await eventOf(cluster, name, "node.joined")).atMs);
    }
    await sleep(500);
    const clickedAtMs = await killByButton(page, names[0]);
    await cluster.api(`/api/nodes/${names[1]}/kill`, { method: "POST" });
    for (const [at, name] of names.entries()) {
      const seenAtMs = await ringSeenAt(page, name, "dead", 20_000);
      const event = await eventOf(cluster, name, "node.dead");
      delaysMs.push(seenAtMs - event.atMs);
      if (at > 0) continue;
      killedMs.push(seenAtMs - clickedAtMs);
      if (event.by.length === 2) bySurvivors++;
    }
  }
  const { freezesMs, leavesMs } = await freezesAndLeaves(cluster, page, log);
  await close();
  const [p50, p99] = [0.5, 0.99].map((share) => percentile(delaysMs, share));
  const slowest = Math.max(...killedMs);
  return {
    figures: {
      events: delaysMs.length,
      eventToPageP50Ms: p50,
      eventToPageP99Ms: p99,
      killsByButton: killedMs.length,
      killToPageP50Ms: percentile(killedMs, 0.5),
      killToPageMaxMs: slowest,
      freezeToPageMaxMs: Math.max(...freezesMs),
      leaveToPageMaxMs: Math.max(...leavesMs),
    },
    checks: [
      { id: "event → page ≤ 300 ms p99", ok: p99 <= 300 },
      { id: "kill by the page's button → dead on the page ≤ 5 s", ok: slowest <= 5_000 },
      { id: "each of those deaths was signed by two nodes", ok: bySurvivors === killedMs.length },
      { id: "a frozen node → dead on the page ≤ 6 s", ok: Math.max(...freezesMs) <= 6_000 },
      { id: "a node that leaves → on the page ≤ 5 s", ok: Math.max(...leavesMs) <= 5_000 },
    ],
  };
}

/** Freezes a node, resumes it and makes it leave. Measures how soon the page shows each step. */
async function freezesAndLeaves(cluster, page, log) {
  log(`${FREEZES} nodes are frozen, resume and leave`);
  const [freezesMs, leavesMs] = [[], []];
  for (let i = 0; i < FREEZES; i++) {
    const joined = await joinCluster(cluster, "mesh1", "broker", consoleEnv(cluster));
    await ringSeenAt(page, joined.name, "alive", 15_000);
    const frozenAtMs = Date.now();
    joined.child.kill("SIGSTOP");
    freezesMs.push((await ringSeenAt(page, joined.name, "dead", 20_000)) - frozenAtMs);
    joined.child.kill("SIGCONT");
    await sleep(2_000);
    const leftAtMs = Date.now();
    joined.child.kill("SIGTERM");
    leavesMs.push((await ringSeenAt(page, joined.name, "left", 20_000)) - leftAtMs);
  }
  return { freezesMs, leavesMs };
}

async function killByButton(page, name) {
  await page.getByTestId(`kill-${name}`).click();
  const confirm = page.getByTestId("action-confirm");
  await confirm.waitFor();
  const clickedAtMs = Date.now();
  await confirm.click();
  await page.locator("[data-testid=action-outcome]").waitFor();
  await page.keyboard.press("Escape");
  return clickedAtMs;
}

async function eventOf(cluster, name, kind) {
  const { events } = await cluster.api("/api/events?limit=200");
  const found = events.find((event) => event.node === name && event.kind === kind);
  if (found === undefined) throw new Error(`the page shows ${kind} of ${name}, and the console has no such event`);
  return found;
}

async function manyMembers(cluster, browser, synthetic, log) {
  log(`${synthetic} synthetic members after ${Math.round(cluster.converged.elapsedMs / 1_000)} s`);
  await sleep(SETTLE_MS);
  const viewsMs = [];
  let view;
  for (let opened = 0; opened < FIRST_VIEWS; opened++) {
    await view?.close();
    view = await openConsole(browser, cluster);
    viewsMs.push(await firstView(view.page, 30_000));
    await sleep(2_000);
  }
  const says = (await view.page.getByTestId("synthetic-note").textContent()) ?? "";
  log(`panning for ${PAN_MS / 1_000} s`);
  const pid = cluster.consolePid;
  const [before, startMs] = [cpuSeconds(pid), performance.now()];
  const intervalsMs = await pan(view.page, PAN_MS);
  const cores = (cpuSeconds(pid) - before) / ((performance.now() - startMs) / 1_000);
  const saysStill = (await view.page.getByTestId("synthetic-note").textContent()) ?? "";
  const slowest = percentile(intervalsMs, 0.95);
  const firstViewMs = percentile(viewsMs, 0.5);
  await view.close();
  return {
    figures: {
      syntheticMembers: synthetic,
      firstViewMedianMs: round(firstViewMs, 0),
      firstViewMaxMs: round(Math.max(...viewsMs), 0),
      framesPanned: intervalsMs.length,
      fpsP50: round(1_000 / percentile(intervalsMs, 0.5), 1),
      fpsP5: round(1_000 / slowest, 1),
      consoleAndMembersCores: round(cores, 3),
      consoleAndMembersRssMB: round(memory(pid).rssMB, 0),
    },
    checks: [
      { id: `${synthetic} members: first view ≤ 1.5 s`, ok: firstViewMs <= 1_500 },
      { id: `${synthetic} members: ≥ 30 fps as p5 over ${PAN_MS / 1_000} s of panning`, ok: 1_000 / slowest >= 30 },
      {
        id: "the page says SYNTHETIC, before and after",
        ok: [says, saysStill].every((text) => /SYNTHETIC/.test(text)),
      },
    ],
  };
}
