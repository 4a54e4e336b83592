/**
 * Measures how many small events a group processes per second: with workers on the keeper's machine, and with one worker
 * behind a round trip of 60 ms. The last release takes turns with this version. The keeper and each worker run in
 * separate processes.
 */
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { hasCommit, packageOfCommit } from "../tests/kit/earlier-version.mjs";
import { temporaryDirectory } from "../tests/kit/leftovers.mjs";
import { Hosts } from "../tests/kit/node-hosts.mjs";
import { sleep } from "../tests/kit/wait.mjs";
import { startDelayRelay } from "./lib/delay-relay.mjs";
import { percentile, round } from "./lib/stats.mjs";
import { GOAL_BASE, RELEASE } from "./lib/versions.mjs";

export const title = "Events that a group shares among its workers";
/**
 * A turn ends after `turnMs`, or when all events are done. It includes the half second in which a distant worker gathers
 * speed. `--workers 0` skips the nearby workers.
 */
export const options = { events: 100_000, workers: 2, rounds: 3, turnMs: 2_000 };

const PROGRAM = fileURLToPath(new URL("./lib/group-node.mjs", import.meta.url));
const ROUND_TRIP_MS = 60;
const POLL_MS = 20;

export async function run({ log, options: { events, workers, rounds, turnMs } }) {
  const hosts = new Hosts();
  const relays = [];
  const skipped = [];
  const checkouts = { meshwork: fileURLToPath(new URL("..", import.meta.url)) };
  if (hasCommit(RELEASE.commit)) checkouts.release = await packageOfCommit(RELEASE.commit);
  else skipped.push({ id: "release", reason: "needs the history of git" });
  if (workers > 0 && hasCommit(GOAL_BASE.commit)) checkouts.base = await packageOfCommit(GOAL_BASE.commit);
  try {
    const entrants = [];
    const roundTripsMs = [];
    for (const [side, checkout] of Object.entries(checkouts)) {
      const start = (type, more) => startProcess(hosts, checkout, { type, ...more });
      const keeper = await start("keeper", { bind: "127.0.0.1:0" });
      await keeper.ask("fill", { events });
      const near = await Promise.all(Array.from({ length: workers }, () => start("worker", { seeds: [keeper.seed] })));
      if (workers > 0) entrants.push({ side, row: "near", nodes: near, work: { parallel: 64 }, rates: [] });
      if (side === "base") continue;
      const [, id, port] = /^(\w+)@.*:(\d+)$/.exec(keeper.seed);
      const relay = await startDelayRelay(Number(port), ROUND_TRIP_MS / 2).catch((error) => {
        skipped.push({ id: `a distant worker of ${side}`, reason: `needs the address ::1 (${error.code})` });
      });
      if (relay === undefined) continue;
      relays.push(relay);
      const far = await start("worker", { bind: "[::1]:0", seeds: [`${id}@${relay.address}`] });
      entrants.push({ side, row: "far", nodes: [far], work: {}, rates: [] });
    }
    // Round 0 is not counted, because the code is still being compiled then.
    for (let number = 0; number <= rounds; number++)
      for (const { side, row, nodes, work, rates } of entrants) {
        const rate = await measure(nodes, { group: `${row}${number}`, ...work }, events, turnMs);
        if (number > 0) rates.push(rate);
        log(`round ${number}, ${side}, ${row}: ${rate.toLocaleString("en")} events/s`);
      }
    for (const { row, nodes } of entrants) if (row === "far") roundTripsMs.push(await nodes[0].ask("roundTripMs"));
    const peers = checkouts.release && { meshwork: RELEASE.version };
    return { ...judge(entrants, workers, roundTripsMs), skipped, peers };
  } finally {
    await hosts.stop();
    for (const relay of relays) relay.close();
  }
}

export async function startProcess(hosts, checkout, options) {
  const env = { BENCH_LIBRARY: join(checkout, "packages/meshwork/dist/index.js") };
  const host = await hosts.spawn(env, undefined, PROGRAM);
  const ask = (kind, input) => host.call(kind, 0, input);
  return { ask, seed: await ask("start", { options: { ...options, dataDir: temporaryDirectory() } }) };
}

/** Lets the workers start a new group, and returns its events per second from the moment when all have joined. */
async function measure(nodes, options, events, turnMs) {
  const askAll = (kind, input) => Promise.all(nodes.map(({ ask }) => ask(kind, input)));
  const sum = async () => (await askAll("count")).reduce((all, count) => all + count, 0);
  await askAll("join", { options });
  const [before, startMs] = [await sum(), performance.now()];
  let count = before;
  while (count < events && performance.now() - startMs < turnMs) {
    await sleep(POLL_MS);
    count = await sum();
  }
  const perSecond = Math.round(((count - before) * 1_000) / (performance.now() - startMs));
  await askAll("leave");
  return perSecond;
}

function judge(entrants, workers, roundTripsMs) {
  const medianOf = (side, row) => {
    const rates = entrants.find((each) => each.side === side && each.row === row)?.rates;
    return rates && percentile(rates, 0.5);
  };
  const all = {
    perSecond: medianOf("meshwork", "near"),
    releasePerSecond: medianOf("release", "near"),
    basePerSecond: medianOf("base", "near"),
    workers,
    farPerSecond: medianOf("meshwork", "far"),
    releaseFarPerSecond: medianOf("release", "far"),
    roundTripMs: roundTripsMs.length > 0 ? round(Math.min(...roundTripsMs), 1) : undefined,
  };
  const { perSecond, basePerSecond, farPerSecond, roundTripMs } = all;
  const goals = [
    perSecond !== undefined && { id: "a group shares ≥ 10,000 events/s", ok: perSecond >= 10_000 },
    basePerSecond !== undefined && {
      id: `nearby workers reach ≥ 0.95 × ${GOAL_BASE.version}`,
      ok: perSecond >= 0.95 * basePerSecond,
    },
    farPerSecond !== undefined && {
      id: `a worker with default options finishes ≥ 2,000 events/s at a round trip of ${ROUND_TRIP_MS} ms`,
      ok: farPerSecond >= 2_000,
    },
  ];
  // A timer of the relay can fire up to a millisecond early.
  const isDelayed = { id: "the distant worker has not bypassed the delay", ok: roundTripMs >= ROUND_TRIP_MS - 2 };
  return {
    figures: Object.fromEntries(Object.entries(all).filter(([, figure]) => figure !== undefined)),
    checks: roundTripMs === undefined ? [] : [isDelayed],
    goals: goals.filter(Boolean),
  };
}
