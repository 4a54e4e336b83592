/** Measures keepers with an archive. The bucket is in memory, and delays each answer without limiting the bandwidth. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "../tests/kit/leftovers.mjs";
import { Hosts } from "../tests/kit/node-hosts.mjs";
import { S3Server } from "../tests/kit/s3-server.mjs";
import { eventually, sleep } from "../tests/kit/wait.mjs";
import { repack } from "./lib/long-archive.mjs";
import { percentile, round } from "./lib/stats.mjs";
import { hostOf, VERSION } from "./lib/versions.mjs";

export const title = "An archive in a bucket that is 50 ms away";
const ROWS = ["history", "append", "backlog"];
/**
 * `events` is the number of events in the archived history, and in the backlog. In each of the `rounds`, a keeper with
 * an archive and a keeper without one each receive appends for almost four seconds. `keeper` is the version that the
 * keepers of the rows `append` and `backlog` run.
 */
export const options = { only: ROWS, objects: 10_000, events: 1_000_000, rounds: 10, keeper: "this" };
export const optionTypes = {
  only: {
    expected: `a list of rows with commas; there are ${ROWS.join(", ")}`,
    parse: (word) => (word.split(",").every((row) => ROWS.includes(row)) ? word.split(",") : undefined),
  },
  keeper: VERSION,
};

const DELAY_MS = 50;
/** 10,000 sales a second fill an archive object in about 3.6 s. */
const LOAD = { atOnce: 50, everyMs: 5 };
/** Fewer sales than this do not fill an object, so the keeper does not upload them yet. */
const SALES_IN_OBJECT = 40_000;
/** After an upload, the keeper lists the bucket and reads the object back. It has finished after such a silence. */
const SILENCE_MS = 200;

export async function run({ options, log }) {
  const measures = { history: measureHistory, append: measureAppends, backlog: measureBacklog };
  const figures = {};
  for (const row of options.only) figures[row] = await withStore((setting) => measures[row](setting, options, log));
  const { history, append } = figures;
  return {
    figures,
    checks: [
      append && { id: "the keeper uploads while appends are timed", ok: append.uploads > 0 },
      append && { id: "the keeper uploads only while appends are timed", ok: append.overruns === 0 },
      append && { id: "the machine is quiet enough to compare the p99", ok: append.noiseRatio <= 1.5 },
    ].filter(Boolean),
    goals: [
      history && { id: `an empty keeper of ${options.objects} objects is ready ≤ 5 s`, ok: history.readyMs <= 5_000 },
      history && { id: "history flows at ≥ 200,000 events a second", ok: history.eventsPerSecond >= 200_000 },
      append && { id: "append with copies: 1 takes ≤ 1.2 × as long with an archive (p99)", ok: append.p99Ratio <= 1.2 },
      append && { id: "append with copies: 1 takes ≤ 1.1 × as long with an archive (p99)", ok: append.p99Ratio <= 1.1 },
    ].filter(Boolean),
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
  await eventually(
    "the backlog is uploaded",
    async () => (await first.call("archiveFigures")).waiting < SALES_IN_OBJECT,
  );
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

async function startPair(hosts, options, version) {
  const keeper = await (await hosts.spawn({}, undefined, await hostOf(version))).start(options);
  const writer = await (await hosts.spawn()).startAndJoin({ mesh: options.mesh, seeds: [keeper.seed] });
  return { keeper, writer, times: [] };
}

/**
 * The two keepers take turns. The turn of the keeper with an archive lasts until that keeper has filled an object,
 * uploaded it and read it back, so all work of the archive falls into the timed appends. The other keeper then gets a
 * turn of the same length.
 */
async function measureAppends({ server, hosts, archiving }, { rounds, keeper }, log) {
  const sides = [
    await startPair(hosts, { mesh: "plain", keep: ["sales"] }, keeper),
    await startPair(hosts, archiving, keeper),
  ];
  const timeUntil = async ({ writer }, end) =>
    (await Promise.all([writer.call("timeSales", LOAD), end.then(() => writer.call("stopSales"))]))[0];
  let [before, overruns] = [0, 0];
  // Round 0 only warms up the nodes' JIT compilers.
  for (let count = 0; count <= rounds; count++) {
    const startMs = performance.now();
    const archived = await timeUntil(sides[1], untilUploaded(server));
    const turnMs = performance.now() - startMs;
    const isIdle = async () => !(await sides[1].keeper.call("stats")).sizes["pool.archiveObjects"];
    // If the keeper has begun its next object, that work must not slow down the turn of the other keeper.
    if (!(await isIdle())) {
      if (count > 0) overruns++;
      await untilUploaded(server);
    }
    const plain = await timeUntil(sides[0], sleep(turnMs));
    if (count === 0) before = objectsIn(server);
    else for (const [side, times] of [plain, archived].entries()) sides[side].times.push(times);
  }
  const [plain, archived] = sides.map(({ times }) => ({
    appends: times.flat().length,
    p50Ms: round(percentile(times.flat(), 0.5)),
    p99Ms: round(percentile(times.flat(), 0.99)),
  }));
  // Estimate the noise of the measurement. The keeper without an archive does the same work in every round, so any
  // difference between its even and odd rounds is noise.
  const halves = [0, 1].map((half) => percentile(sides[0].times.filter((_, turn) => turn % 2 === half).flat(), 0.99));
  const noiseRatio = round(Math.max(...halves) / Math.min(...halves));
  // One stall of the disk can decide the p99 of all appends. It hardly changes the median of the rounds.
  const [plainP99s, archivedP99s] = sides.map(({ times }) => times.map((turn) => round(percentile(turn, 0.99), 1)));
  log(`p99 of each round in ms: ${archivedP99s.join(" ")} with an archive, ${plainP99s.join(" ")} without`);
  const ratios = archivedP99s.map((ms, turn) => ms / plainP99s[turn]);
  return {
    plain,
    archived,
    p99Ratio: round(archived.p99Ms / plain.p99Ms),
    medianRoundRatio: round(percentile(ratios, 0.5)),
    noiseRatio,
    uploads: objectsIn(server) - before,
    overruns,
  };
}

/** Measures how fast events reach the keeper and the bucket while a writer appends at full speed. */
async function measureBacklog({ hosts, archiving }, { events, keeper: version }) {
  const { keeper, writer } = await startPair(hosts, archiving, version);
  const writeMs = await writer.call("pourSales", { count: events });
  const writtenAtMs = performance.now();
  while ((await keeper.call("archiveFigures")).waiting >= SALES_IN_OBJECT) await sleep(50);
  const lagMs = Math.round(performance.now() - writtenAtMs);
  const rateIn = (ms) => Math.round((events * 1_000) / ms);
  return { storedPerSecond: rateIn(writeMs), archivedPerSecond: rateIn(writeMs + lagMs), lagMs };
}

/** Counts the objects that hold events. The bucket also has markers, which are tiny. */
const objectsIn = ({ objects }) => [...objects.values()].filter(({ body }) => body.length > 100_000).length;

async function untilUploaded(server) {
  const before = objectsIn(server);
  await eventually("an object is uploaded", () => objectsIn(server) > before);
  for (let lastMs = performance.now(); performance.now() - lastMs < SILENCE_MS; await sleep(20))
    if (server.requests.splice(0).length > 0) lastMs = performance.now();
}
