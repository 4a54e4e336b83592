/** Measures keepers with an archive. The bucket is in memory, and delays each answer without limiting the bandwidth. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "../tests/kit/leftovers.mjs";
import { Hosts } from "../tests/kit/node-hosts.mjs";
import { S3Server } from "../tests/kit/s3-server.mjs";
import { eventually, sleep } from "../tests/kit/wait.mjs";
import { repack } from "./lib/long-archive.mjs";
import { percentile, round } from "./lib/stats.mjs";

export const title = "An archive in a bucket that is 50 ms away";
/**
 * `events` is the number of events in the archived history. In each of the `rounds`, a keeper with an archive and a
 * keeper without one each receive appends for four seconds.
 */
export const options = { objects: 10_000, events: 1_000_000, rounds: 10 };

const DELAY_MS = 50;
/**
 * The load of one measuring period: 10,000 sales a second for four seconds. These sales fill about one archive object.
 */
const TURN = { count: 40_000, atOnce: 50, everyMs: 5 };

export async function run({ options }) {
  const history = await withStore((setting) => measureHistory(setting, options));
  const append = await withStore((setting) => measureAppends(setting, options));
  return {
    figures: { history, append },
    checks: [{ id: "the keeper uploads while appends are timed", ok: append.uploads > 0 }],
    goals: [
      { id: `an empty keeper of ${options.objects} objects is ready ≤ 5 s`, ok: history.readyMs <= 5_000 },
      { id: "history flows at ≥ 200,000 events a second", ok: history.eventsPerSecond >= 200_000 },
      { id: "append with copies: 1 takes ≤ 1.1 × as long with an archive (p99)", ok: append.p99Ratio <= 1.1 },
    ],
  };
}

async function withStore(measure) {
  const [server, hosts] = [await new S3Server().start(), new Hosts()];
  server.delayMs = DELAY_MS;
  const archive = { url: `${server.origin}/events`, keyFile: join(temporaryDirectory(), "bucket.key") };
  writeFileSync(archive.keyFile, "invented:invented");
  try {
    return await measure({ server, hosts, archiving: { mesh: "shop", archive, keep: { sales: { archive: true } } } });
  } finally {
    await hosts.stop();
    server.stop();
  }
}

/**
 * Measures how long a new keeper with an archive takes to become ready, and how fast its history can be read. The time
 * to become ready runs from the start of the keeper's process until the keeper has returned the newest event.
 */
async function measureHistory({ server, hosts, archiving }, { objects, events }) {
  const first = await hosts.node(archiving);
  await first.call("appendSales", { count: events, atOnce: 100 });
  await first.call("appendSales", { count: objects, atOnce: 1 });
  await first.call("appendText", { topic: "sales", text: "newest", options: { copies: 0 } });
  await eventually("the backlog is uploaded", async () => (await first.call("archiveFigures")).waiting < TURN.count);
  await first.call("close");
  await repack(server.objects, "shop/sales/", objects);

  server.requests.length = 0;
  const startMs = performance.now();
  const keeper = await hosts.node(archiving);
  const [text] = await keeper.call("readTexts", { topic: "sales", options: { last: 1 } });
  const ready = { readyMs: Math.round(performance.now() - startMs), requestsUntilReady: server.requests.length };
  if (text !== "newest") throw new Error(`the empty keeper returns ${text} as the newest event`);
  const reader = await (await hosts.spawn()).startAndJoin({ mesh: "shop", seeds: [keeper.seed] });
  const readMs = await reader.call("timeHistory", { count: events });
  return { objects, ...ready, events, eventsPerSecond: Math.round((events * 1_000) / readMs) };
}

async function measureAppends({ server, hosts, archiving }, { rounds }) {
  const sides = [];
  for (const options of [{ mesh: "plain", keep: ["sales"] }, archiving]) {
    const keeper = await hosts.node(options);
    const writer = await (await hosts.spawn()).startAndJoin({ mesh: options.mesh, seeds: [keeper.seed] });
    // This first turn only warms up the nodes' JIT compilers.
    await writer.call("timeSales", TURN);
    sides.push({ writer, times: [] });
  }
  const before = server.objects.size;
  for (let count = 0; count < rounds; count++) {
    for (const { writer, times } of sides) {
      // Wait until the uploads have finished, so that they do not slow down the measurement of the keeper without an
      // archive.
      await untilQuiet(server);
      times.push(await writer.call("timeSales", TURN));
    }
  }
  const [plain, archived] = sides.map(({ times }) => ({
    p50Ms: round(percentile(times.flat(), 0.5)),
    p99Ms: round(percentile(times.flat(), 0.99)),
  }));
  // Estimate the noise of the measurement. The keeper without an archive does the same work in every round, so any
  // difference between its even and odd rounds is noise.
  const halves = [0, 1].map((half) => percentile(sides[0].times.filter((_, turn) => turn % 2 === half).flat(), 0.99));
  const noiseRatio = round(Math.max(...halves) / Math.min(...halves));
  return {
    plain,
    archived,
    p99Ratio: round(archived.p99Ms / plain.p99Ms),
    noiseRatio,
    uploads: server.objects.size - before,
  };
}

async function untilQuiet({ requests }) {
  do await sleep(400);
  while (requests.splice(0).length > 0);
}
