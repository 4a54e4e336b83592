/**
 * Measures a keeper that sends its history in compressed frames, as it does to a distant reader. A keeper of this
 * version takes turns with keepers of the version `beside` and of the version that the goals name. Their readers and
 * writers run this version.
 */
import { Hosts } from "../tests/kit/node-hosts.mjs";
import { cpuSeconds, mainThreadSeconds } from "./lib/proc.mjs";
import { percentile, round } from "./lib/stats.mjs";
import { GOAL_BASE, hostOf, RELEASE, VERSION, versionOf } from "./lib/versions.mjs";

export const title = "A keeper that compresses its history for a reader";
export const options = { events: 100_000, rounds: 4, beside: RELEASE.commit };
export const optionTypes = { beside: VERSION };

/** Compressed sales at this rate fill a connection of about 25 Mbit/s. */
const READ_PER_SECOND = 50_000;
const LOAD = { topic: "orders", atOnce: 1, everyMs: 4 };

export async function run({ options: { events, rounds, beside }, log }) {
  const hosts = new Hosts();
  try {
    const sides = [];
    for (const version of ["this", beside, GOAL_BASE.commit]) sides.push(await startSide(hosts, version, events));
    // Round 0 only warms up the nodes' JIT compilers.
    for (let count = 0; count <= rounds; count++)
      for (const side of sides) {
        const turn = { ...(await readAtFullSpeed(side, events)), times: await appendWhileReading(side, events) };
        if (count > 0) side.turns.push(turn);
      }
    for (const { version, turns } of sides) {
      const rounds = turns.map((turn) => summaryOf([turn]));
      const listOf = (name) => rounds.map((figures) => Math.round(figures[name])).join(" ");
      log(`rounds of ${version}: ${listOf("eventsPerSecond")} events/s, p99 of ${listOf("appendP99Ms")} ms`);
    }
    const [own, other, base] = sides.map(({ turns }) => summaryOf(turns));
    return {
      figures: { this: own, beside: other, base },
      peers: { meshwork: versionOf(beside) },
      checks: [{ id: "the history is compressed", ok: own.bytesPerEvent < 100 }],
      goals: [
        {
          id: `the JavaScript thread works ≤ 0.6 × as long as in ${GOAL_BASE.commit}`,
          ok: own.threadNs <= 0.6 * base.threadNs,
        },
        {
          id: `an event takes no more bytes than in ${GOAL_BASE.commit}`,
          ok: own.bytesPerEvent <= 1.01 * base.bytesPerEvent,
        },
      ],
    };
  } finally {
    await hosts.stop();
  }
}

async function startSide(hosts, version, events) {
  const host = await hosts.spawn({}, undefined, await hostOf(version));
  const keeper = await host.start({ mesh: "shop", keep: ["sales", "orders"] });
  const joining = { mesh: "shop", seeds: [keeper.seed] };
  const writer = await (await hosts.spawn()).startAndJoin(joining);
  const reader = await (await hosts.spawn({ MESH_COMPRESS: "on" })).startAndJoin(joining);
  await writer.call("pourSales", { count: events });
  return { version, pid: host.pid, writer, reader, turns: [] };
}

/** Returns the rate of the read, and what each event costs the keeper. */
async function readAtFullSpeed({ pid, reader }, count) {
  const received = async () =>
    Object.values((await reader.call("stats")).frames).reduce((sum, { receivedBytes }) => sum + receivedBytes, 0);
  const counters = async () => [await received(), 1e9 * mainThreadSeconds(pid), 1e9 * cpuSeconds(pid)];
  const before = await counters();
  const readMs = await reader.call("timeHistory", { count });
  const [bytesPerEvent, threadNs, cpuNs] = (await counters()).map((value, at) => (value - before[at]) / count);
  return { eventsPerSecond: (1_000 * count) / readMs, bytesPerEvent, threadNs, cpuNs };
}

async function appendWhileReading({ writer, reader }, count) {
  const reading = reader.call("timeHistory", { count, perSecond: READ_PER_SECOND });
  return (await Promise.all([writer.call("timeSales", LOAD), reading.then(() => writer.call("stopSales"))]))[0];
}

function summaryOf(turns) {
  const median = (name, digits = 0) => {
    const values = turns.map((turn) => turn[name]);
    return round(percentile(values, 0.5), digits);
  };
  const times = turns.flatMap(({ times }) => times);
  return {
    eventsPerSecond: median("eventsPerSecond"),
    bytesPerEvent: median("bytesPerEvent", 2),
    threadNs: median("threadNs"),
    cpuNs: median("cpuNs"),
    appendP50Ms: round(percentile(times, 0.5)),
    appendP99Ms: round(percentile(times, 0.99)),
  };
}
