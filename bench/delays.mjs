/**
 * Measures what a million delayed jobs cost. Two meshes take turns, each with a keeper and a worker in separate
 * processes. In one mesh, the group holds the delayed jobs back. Their due times are random, and some are due all the
 * time. The other mesh stores as many ordinary events, which its group has skipped.
 */
import { fileURLToPath } from "node:url";
import { temporaryDirectory } from "../tests/kit/leftovers.mjs";
import { Hosts } from "../tests/kit/node-hosts.mjs";
import { sleep } from "../tests/kit/wait.mjs";
import { percentile, round } from "./lib/stats.mjs";

export const title = "A group with a million delayed jobs";
/** The due times are spread over `spreadS`. In each round, the group runs `others` jobs without a delay. */
export const options = { jobs: 1_000_000, spreadS: 86_400, others: 20_000, rounds: 5, watchMs: 3_000 };

const PROGRAM = fileURLToPath(new URL("./lib/delay-node.mjs", import.meta.url));
const LIBRARY = fileURLToPath(new URL("../packages/meshwork/dist/index.js", import.meta.url));
const WORK = { parallel: 64, from: "now" };
const POLL_MS = 20;

export async function run({ log, options: { jobs, spreadS, others, rounds, watchMs } }) {
  const hosts = new Hosts();
  try {
    const [plain, delayed] = [await startMesh(hosts), await startMesh(hosts)];
    const megabytes = (kind) =>
      Promise.all([plain, delayed].map(async ({ keeper }) => round((await keeper.ask(kind)) / 1e6, 0)));
    const [emptyMB] = await megabytes("peakBytes");
    await plain.worker.ask("fill", { count: jobs });
    for (const { worker } of [plain, delayed]) await worker.ask("join", { options: WORK });
    await delayed.worker.ask("fill", { count: jobs, delayMs: 1, spreadMs: spreadS * 1_000 });
    await delayed.worker.ask("fill", { count: 1 });
    while ((await delayed.worker.ask("plainCount")) === 0) await sleep(POLL_MS);
    const [plainStoredMB, storedMB] = await megabytes("peakBytes");
    log(
      `storing the events has raised the peak from ${emptyMB} MB to ${plainStoredMB} MB, and with delays to ${storedMB} MB`,
    );
    const fromMs = Date.now();
    await sleep(watchMs + 1_000);
    // Round 0 is not counted, because the code is still being compiled then.
    for (let number = 0; number <= rounds; number++)
      for (const [side, { worker, rates }] of Object.entries({ plain, delayed })) {
        const rate = await rateOf(worker, others);
        if (number > 0) rates.push(rate);
        log(`round ${number}, ${side}: ${rate.toLocaleString("en")} jobs/s`);
      }
    // A job that became due while the benchmark watched counts even if it has started much later.
    const all = await delayed.worker.ask("takeStarts");
    const starts = all.filter(({ dueMs }) => dueMs >= fromMs && dueMs < fromMs + watchMs).map(({ lateMs }) => lateMs);
    const [plainMB, peakMB] = await megabytes("peakBytes");
    const [plainLiveMB, liveMB] = await megabytes("liveBytes");
    const { delayed: heldBack } = await delayed.keeper.ask("group");
    const figures = {
      heldBack,
      plainGrowthMB: plainStoredMB - emptyMB,
      moreStoredMB: storedMB - plainStoredMB,
      peakMB,
      moreMB: peakMB - plainMB,
      moreLiveMB: liveMB - plainLiveMB,
      perSecond: percentile(delayed.rates, 0.5),
      plainPerSecond: percentile(plain.rates, 0.5),
      medianLateMs: percentile(starts, 0.5),
      mostLateMs: Math.max(...starts),
      ...(await restartOf(hosts, delayed)),
    };
    const goals = [
      { id: "the keeper needs ≤ 50 MB more", ok: Math.max(figures.moreStoredMB, figures.moreMB) <= 50 },
      { id: "other jobs keep ≥ 90 % of their rate", ok: figures.perSecond >= 0.9 * figures.plainPerSecond },
      { id: "a due job starts within 1 s", ok: figures.mostLateMs <= 1_000 },
      { id: "a due job starts within 1 s of a restart", ok: figures.restartMs <= 1_000 },
    ];
    const checks = [
      { id: "jobs became due, and none started early", ok: starts.length > 0 && Math.min(...starts) >= 0 },
    ];
    return { figures, checks, goals };
  } finally {
    await hosts.stop();
  }
}

async function startProcess(hosts, options) {
  const host = await hosts.spawn({ BENCH_LIBRARY: LIBRARY }, undefined, PROGRAM);
  const ask = (kind, input) => host.call(kind, 0, input);
  return { ask, options, seed: await ask("start", { options }) };
}

async function startMesh(hosts) {
  const keeper = await startProcess(hosts, { type: "keeper", bind: "127.0.0.1:0", dataDir: temporaryDirectory() });
  const worker = await startProcess(hosts, { type: "worker", seeds: [keeper.seed], dataDir: temporaryDirectory() });
  return { keeper, worker, rates: [] };
}

/** Stores `count` ordinary jobs while the worker is away, and returns how many of them it then runs in a second. */
async function rateOf(worker, count) {
  await worker.ask("leave");
  await worker.ask("fill", { count });
  const startMs = performance.now();
  await worker.ask("join", { options: WORK });
  while ((await worker.ask("plainCount")) < count) await sleep(POLL_MS);
  return Math.round((count * 1_000) / (performance.now() - startMs));
}

/** Restarts the keeper, and returns the time and its processor time from its start until a delayed job starts. */
async function restartOf(hosts, { keeper, worker }) {
  await keeper.ask("close");
  const { ask } = await startProcess(hosts, { ...keeper.options, seeds: [worker.seed] });
  await worker.ask("takeStarts");
  const [startMs, cpuMs] = [performance.now(), await ask("cpuMs")];
  while ((await worker.ask("takeStarts")).length === 0) await sleep(POLL_MS);
  return { restartMs: Math.round(performance.now() - startMs), restartCpuMs: Math.round((await ask("cpuMs")) - cpuMs) };
}
