/**
 * Measures one keeper that is the home of many leaves. Each leaf appends a reading every 10 s. The keeper has its own
 * process, stores events on disk, and runs a live reader. The leaves are real nodes, but share processes and store
 * their events on a tmpfs if the machine has one.
 */
import { join } from "node:path";
import { homeOf, memoryDirectory, newFleet, spawnFleetHost } from "../tests/kit/fleet-hosts.mjs";
import { Hosts } from "../tests/kit/node-hosts.mjs";
import { eventually, sleep } from "../tests/kit/wait.mjs";
import { cpuSeconds, memory } from "./lib/proc.mjs";
import { round } from "./lib/stats.mjs";

export const title = "One keeper and many leaves";
/** `seconds` is how long the keeper is measured while it serves the leaves. */
export const options = { leaves: 1_000, seconds: 60 };

const TARGET_LEAVES = 3_000;
const LEAVES_PER_PROCESS = 250;
const EVERY_MS = 10_000;
const BIND = "127.0.0.1:0";

export async function run({ log, options: { leaves: count, seconds } }) {
  if (count === 0 || seconds === 0) throw new Error("--leaves and --seconds must be at least 1");
  const hosts = new Hosts();
  try {
    const office = await spawnFleetHost(hosts);
    const keeper = await office.start({ ...newFleet(), type: "office", keep: ["readings"], bind: BIND });
    await keeper.call("countReadings");
    await sleep((seconds * 1_000) / 6);
    const alone = await costOf(keeper, seconds / 4);
    const leaves = await startLeaves(hosts, await keeper.invite({ type: "truck", uses: count }), count, log);
    // Spread the leaves' appends evenly over time. The keeper can then rarely store two events with one write.
    await Promise.all(
      leaves.map((leaf, at) => leaf.call("drive", { everyMs: EVERY_MS, afterMs: (at * EVERY_MS) / count })),
    );
    await eventually("each leaf has delivered", async () => Object.keys(await keeper.call("counts")).length === count);
    log(`settling ${seconds / 2} s, then measuring ${seconds} s`);
    await sleep((seconds * 1_000) / 2);
    const serving = await costOf(keeper, seconds);
    const { isComplete, ...events } = await parkAll(keeper, leaves);
    return judge({ leaves: count, alone, serving, events }, isComplete);
  } finally {
    await hosts.stop();
  }
}

async function startLeaves(hosts, ticket, count, log) {
  const directory = memoryDirectory();
  const common = { ticket, type: "truck", leaf: true, bind: BIND, sharedProcess: true };
  const leaves = [];
  while (leaves.length < count) {
    const host = await spawnFleetHost(hosts);
    while (leaves.length < count && host.nodes.length < LEAVES_PER_PROCESS)
      leaves.push(await host.start({ ...common, dataDir: join(directory, `${leaves.length}`) }));
    for (const leaf of host.nodes) await homeOf(leaf);
    log(`${leaves.length} leaves have a home`);
  }
  return leaves;
}

/** Watches the keeper for `seconds`. Returns its peak RSS, its mean CPU use and the rate at which events arrive. */
async function costOf(keeper, seconds) {
  const { pid } = keeper.host;
  const [eventsBefore, cpuBefore, startMs] = [await arrivedAt(keeper), cpuSeconds(pid), performance.now()];
  const passedSeconds = () => (performance.now() - startMs) / 1_000;
  let rssMB = 0;
  while (passedSeconds() < seconds) {
    await sleep(1_000);
    rssMB = Math.max(rssMB, memory(pid).rssMB);
  }
  return {
    rssMB: round(rssMB, 1),
    cores: round((cpuSeconds(pid) - cpuBefore) / passedSeconds()),
    eventsPerSecond: round(((await arrivedAt(keeper)) - eventsBefore) / passedSeconds(), 1),
  };
}

/**
 * Tells the leaves to stop appending, and compares what each leaf has appended with what the keeper's reader has
 * received.
 */
async function parkAll(keeper, leaves) {
  const appended = await Promise.all(leaves.map((leaf) => leaf.call("park")));
  const isComplete = await eventually("every event arrives", async () => {
    const counts = await keeper.call("counts");
    return leaves.every(({ id }, at) => counts[id] === appended[at]);
  }).catch(() => false);
  return { isComplete, appended: sum(appended), arrived: await arrivedAt(keeper) };
}

function judge(figures, isComplete) {
  const { leaves, alone, serving } = figures;
  const scaled = (cost) => alone[cost] + ((serving[cost] - alone[cost]) * TARGET_LEAVES) / leaves;
  const extrapolated = { leaves: TARGET_LEAVES, rssMB: Math.round(scaled("rssMB")), cores: round(scaled("cores"), 2) };
  const limits = [
    // Check the rate, because on an overloaded machine the leaves would fall behind and the keeper would seem cheaper
    // than it is.
    {
      id: "events arrive at ≥ 95 % of the planned rate",
      ok: serving.eventsPerSecond >= (0.95 * leaves * 1_000) / EVERY_MS,
    },
    { id: "memory, extrapolated to 3,000 leaves ≤ 1 GB", ok: extrapolated.rssMB <= 1_000 },
    { id: "CPU, extrapolated to 3,000 leaves ≤ 1 core", ok: extrapolated.cores <= 1 },
  ];
  const isEnough = leaves >= options.leaves;
  return {
    figures: { ...figures, extrapolated },
    checks: [{ id: "every event arrives", ok: isComplete }, ...(isEnough ? limits : [])],
    skipped: isEnough ? [] : limits.map(({ id }) => ({ id, reason: `needs --leaves ${options.leaves}` })),
  };
}

const sum = (values) => values.reduce((total, value) => total + value, 0);
const arrivedAt = async (keeper) => sum(Object.values(await keeper.call("counts")));
