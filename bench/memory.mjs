/**
 * Measures the memory of a keeper that compacts many keys, and of a keeper with as many topics as its limits allow.
 * Memory does not depend much on the machine's load, so other programs may run meanwhile.
 */
import { existsSync, readFileSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { packageOfCommit } from "../tests/kit/earlier-version.mjs";
import { temporaryDirectory } from "../tests/kit/leftovers.mjs";
import { CHILD_ENV, Hosts } from "../tests/kit/node-hosts.mjs";
import { sleep } from "../tests/kit/wait.mjs";
import { cpuSeconds } from "./lib/proc.mjs";
import { round } from "./lib/stats.mjs";
import { RELEASE, VERSION, versionOf } from "./lib/versions.mjs";

export const title = "The memory of a keeper that compacts many keys, or has many topics";
/**
 * `keys: 0` and `topics: 0` leave out a measurement, and `beside: "this"` leaves out the other version. `keepers: 2`
 * also measures the keeper after a restart, and a second keeper that copies all its topics.
 */
export const options = { keys: 100_000, rounds: 3, topics: 2_000, keepers: 1, restSeconds: 45, beside: RELEASE.commit };
export const optionTypes = { beside: VERSION };

const PROGRAM = fileURLToPath(new URL("./lib/memory-node.mjs", import.meta.url));
/** The nodes run without the variables that save memory in tests, because a user's program does not set them. */
const PLAIN_ENV = Object.fromEntries(Object.keys(CHILD_ENV).map((name) => [name, undefined]));
const WRITERS = 5;
const WITH_TOPICS = { keep: ["*"] };

/** Syncs would take most of the time, so the files are in memory if possible. They do not count as resident memory. */
const newDirectory = () => temporaryDirectory(existsSync("/dev/shm") ? "/dev/shm" : undefined);

export async function run({ options, log }) {
  const { keys, rounds, topics, beside } = options;
  const libraries = { this: "meshwork", ...(beside !== "this" && { beside: await libraryOf(beside) }) };
  const figures = Object.fromEntries(Object.keys(libraries).map((side) => [side, {}]));
  const shapes = keys > 0 ? ["bulk", "single"] : [];
  for (const shape of shapes) {
    log(`${keys} keys, ${shape}`);
    const backlog = await withHosts((hosts) => writeBacklog(hosts, { keys, rounds, isBulk: shape === "bulk" }));
    for (const [side, library] of Object.entries(libraries))
      figures[side][shape] = await withHosts((hosts) => measureCompaction(hosts, library, backlog));
  }
  for (const [side, library] of topics > 0 ? Object.entries(libraries) : []) {
    log(`${topics} topics, ${side}`);
    Object.assign(figures[side], await withHosts((hosts) => measureTopics(hosts, library, options)));
  }
  const own = figures.this;
  const keepers = ["topics", "restarted", "second"].filter((name) => name in own);
  return {
    figures,
    peers: { meshwork: versionOf(beside) },
    checks: keepers.map((name) => ({ id: `the keeper has all topics (${name})`, ok: own[name].count === topics })),
    goals: [
      ...shapes.map((shape) => ({
        id: `a compacting keeper peaks at ≤ 150 MB (${shape})`,
        ok: own[shape].peakMB <= 150,
      })),
      ...keepers.flatMap((name) => [
        { id: `a topic takes ≤ 50 kB of heap and buffers (${name})`, ok: own[name].heapKB <= 50 },
        { id: `a topic takes ≤ 50 kB of resident memory at rest (${name})`, ok: own[name].restKB <= 50 },
        { id: `a topic takes ≤ 50 kB of resident memory at the peak (${name})`, ok: own[name].peakKB <= 50 },
      ]),
    ],
  };
}

async function libraryOf(version) {
  const checkout = isAbsolute(version) ? version : await packageOfCommit(version);
  return pathToFileURL(join(checkout, "packages/meshwork/dist/index.js")).href;
}

async function withHosts(work) {
  const hosts = new Hosts();
  try {
    return await work(hosts);
  } finally {
    await hosts.stop();
  }
}

async function start(hosts, library, { dataDir = newDirectory(), ...options }) {
  const host = await hosts.spawn({ ...PLAIN_ENV, LIBRARY: library }, undefined, PROGRAM);
  return host.start({ mesh: "shop", dataDir, ...options });
}

/** Returns the resident memory of a node's process: now (`VmRSS`), or at its peak (`VmHWM`). */
function residentBytes({ host }, field) {
  const status = readFileSync(`/proc/${host.pid}/status`, "utf8");
  return 1_024 * Number(new RegExp(`^${field}:\\s+(\\d+)`, "m").exec(status)[1]);
}

/** Returns the data directory of a writer that has written its keys without a keeper. */
async function writeBacklog(hosts, work) {
  const writer = await start(hosts, "meshwork", {});
  await writer.call("writeKeys", { topic: "prices", ...work });
  return writer.dataDir;
}

async function measureCompaction(hosts, library, dataDir) {
  const keeper = await start(hosts, library, { keep: { prices: { compact: true } } });
  const startMB = round(residentBytes(keeper, "VmRSS") / 1e6, 1);
  const writer = await start(hosts, "meshwork", { dataDir, seeds: [keeper.seed] });
  const failure = await writer.call("appendToEach", { topics: ["prices"], timeoutMs: 600_000 });
  if (failure !== undefined) throw new Error(failure);
  // The last compaction has ended when the keeper uses almost no processor time.
  for (let before = Number.NEGATIVE_INFINITY; cpuSeconds(keeper.host.pid) - before > 0.03; await sleep(3_000))
    before = cpuSeconds(keeper.host.pid);
  return { startMB, peakMB: round(residentBytes(keeper, "VmHWM") / 1e6, 1) };
}

async function measureTopics(hosts, library, { topics, keepers, restSeconds }) {
  const keeper = await start(hosts, library, WITH_TOPICS);
  const empty = { rssBytes: residentBytes(keeper, "VmRSS"), heapBytes: await keeper.call("heapBytes") };
  const costOf = async (node) => {
    const peakBytes = residentBytes(node, "VmHWM");
    await sleep(1_000 * restSeconds);
    const [restBytes, count] = [residentBytes(node, "VmRSS"), await topicCountOf(node)];
    const each = (bytes) => round(bytes / 1_000 / count, 1);
    const heapKB = each((await node.call("heapBytes")) - empty.heapBytes);
    return { count, peakKB: each(peakBytes - empty.rssBytes), restKB: each(restBytes - empty.rssBytes), heapKB };
  };
  const write = async (index) => {
    const writer = await start(hosts, library, { seeds: [keeper.seed] });
    const names = Array.from({ length: topics }, (_, n) => `topic-${n}`).filter((_, n) => n % WRITERS === index);
    await writer.call("appendToEach", { topics: names, timeoutMs: 30_000 });
    return writer;
  };
  const writers = await Promise.all(Array.from({ length: WRITERS }, (_, index) => write(index)));
  const figures = { topics: await costOf(keeper) };
  if (keepers < 2) return figures;
  // The writers would push their topics to the second keeper, which should get them from the first keeper.
  await Promise.all([...writers, keeper].map(({ host }) => host.kill()));
  const restarted = await start(hosts, library, { ...WITH_TOPICS, dataDir: keeper.dataDir });
  const second = await start(hosts, library, { ...WITH_TOPICS, seeds: [restarted.seed] });
  for (let before = -1, count = 0; count > before && count < topics; count = await topicCountOf(second)) {
    before = count;
    await sleep(20_000);
  }
  [figures.restarted, figures.second] = await Promise.all([costOf(restarted), costOf(second)]);
  return figures;
}

const topicCountOf = async (node) => (await node.stats()).sizes["pool.topics"];
