/**
 * Compares the latency, throughput and idle cost of these implementations:
 * - meshwork on its native library
 * - meshwork on iroh's npm package
 * - earlier versions of meshwork
 * - js-libp2p and `node:tls`
 *
 * The implementations alternate in short rounds, so the ratios between their results are meaningful even on a busy
 * machine.
 */
import { existsSync, readFileSync } from "node:fs";
import { NATIVE_LIBRARY } from "../scripts/lib/native-library.mjs";
import { RELEASED_COMMIT } from "../tests/kit/earlier-version.mjs";
import { startSink } from "../tests/kit/http-server.mjs";
import { sleep } from "../tests/kit/wait.mjs";
import { memory } from "./lib/proc.mjs";
import { mean, percentile } from "./lib/stats.mjs";
import { Comparison, comparisonTable } from "./lib/transport/comparison.mjs";
import { findContestants, startPair, stopAll } from "./lib/transport/contestants.mjs";

const libp2pPeer = JSON.parse(readFileSync(new URL("./peers/libp2p/package.json", import.meta.url), "utf8"));

const OWN = "native";
const SETTLE_MS = 5_000;
const IDLE_PARTS = 3;
/**
 * The warm-up times for single requests, pipelined requests and bulk data. The first is long, because the single
 * requests are traced, and V8 optimises that code only after 20,000 requests.
 */
const WARM_UP_MS = [20_000, 2_000, 1_000];
const REQUESTS_MS = 1_500;
const PIPELINED_MS = 1_000;
const BULK_MS = 1_000;

const METRICS = {
  idleCpu: "idle node: CPU (ms/s)",
  idleMemory: "idle node: RSS (MB)",
  requestP50: "request of 200 B, traced: p50 (ms)",
  requestP99: "request of 200 B, traced: p99 (ms)",
  pipelined: "64 in flight, unsampled (1/s)",
  bulk: "bulk, one stream (MB/s)",
  bulkCpu: "CPU of both processes (ms/MB)",
};
const LIMITS = [
  ["requestP50", RELEASED_COMMIT, "≤", 0.45],
  ["requestP99", RELEASED_COMMIT, "≤", 0.45],
  ["pipelined", RELEASED_COMMIT, "≥", 5],
  ["bulk", RELEASED_COMMIT, "≥", 15],
  ["idleCpu", RELEASED_COMMIT, "≤", 1],
  ["idleMemory", RELEASED_COMMIT, "≤", 1],
  // Features added since version 0.2 must not slow down a well-behaved node. A result may be 5 % worse, because runs of
  // identical code differ by that much.
  ...["requestP50", "idleCpu", "idleMemory"].map((metric) => [metric, "748fcc80", "≤", 1.05]),
  ...["pipelined", "bulk"].map((metric) => [metric, "748fcc80", "≥", 0.95]),
  ["requestP50", "libp2p", "≤", 1],
  ["requestP99", "libp2p", "≤", 1],
  ["pipelined", "libp2p", "≥", 1],
  ["bulk", "libp2p", "≥", 1],
];

export const title = "Transport: meshwork, js-libp2p and node:tls, two processes each, loopback";
/** `idle` is the number of seconds that are measured without traffic. */
export const options = { rounds: 8, idle: 90 };
export const tableOf = (figures) => comparisonTable(figures, OWN, METRICS);

export async function run({ log, options: { rounds, idle } }) {
  if (!existsSync(NATIVE_LIBRARY)) {
    return { figures: {}, checks: [], skipped: [{ id: "all", reason: "no native library (npm run native)" }] };
  }
  const { found, skipped } = await findContestants();
  const sink = await startSink();
  const pairs = new Map();
  try {
    for (const [name, contestant] of Object.entries(found)) {
      const plain = await startPair(contestant, { OTEL_TRACES_SAMPLER_ARG: "0" });
      const traced =
        contestant.kind === "meshwork" ? await startPair(contestant, { OTEL_EXPORTER_OTLP_ENDPOINT: sink.url }) : plain;
      pairs.set(name, { plain, traced });
    }
    const comparison = new Comparison(OWN);
    log(`idle for ${idle} s`);
    await sleep(SETTLE_MS);
    for (let part = 0; part < IDLE_PARTS; part++) await measureIdle(pairs, comparison, idle / IDLE_PARTS);
    log("warming up");
    await measureTraffic(pairs, new Comparison(OWN), WARM_UP_MS);
    for (let i = 1; i <= rounds; i++) {
      log(`round ${i} of ${rounds}`);
      // Reverse the order of the implementations with each round.
      const order = i % 2 === 1 ? [...pairs] : [...pairs].reverse();
      await measureTraffic(order, comparison, [REQUESTS_MS, PIPELINED_MS, BULK_MS]);
    }
    const figures = comparison.figures();
    const peers = found.libp2p && { "js-libp2p": libp2pPeer.dependencies.libp2p };
    return { figures, peers, checks: checksOf(figures), skipped };
  } finally {
    stopAll();
    await sink.close();
  }
}

/**
 * Measures the idle cost of all implementations during the same period. Each figure is the mean of client and server.
 */
async function measureIdle(pairs, comparison, seconds) {
  const read = () => Promise.all([...pairs.values()].map(({ plain }) => cpuMs(plain)));
  const before = await read();
  await sleep(seconds * 1_000);
  const after = await read();
  for (const [index, [name, { plain }]] of [...pairs].entries()) {
    comparison.note(name, {
      idleCpu: (after[index] - before[index]) / plain.ends.length / seconds,
      idleMemory: mean(plain.ends.map(({ pid }) => memory(pid).rssMB)),
    });
  }
}

/**
 * Measures one metric for all implementations before the next metric, so that the compared figures are taken close
 * together in time.
 */
async function measureTraffic(pairs, comparison, [requestsMs, pipelinedMs, bulkMs]) {
  for (const [name, { traced }] of pairs) {
    const { latenciesMs } = await traced.client.ask({ kind: "requests", ms: requestsMs, inFlight: 1 });
    comparison.note(name, { requestP50: percentile(latenciesMs, 0.5), requestP99: percentile(latenciesMs, 0.99) });
  }
  for (const [name, { plain }] of pairs) {
    const { latenciesMs, seconds } = await plain.client.ask({ kind: "requests", ms: pipelinedMs, inFlight: 64 });
    comparison.note(name, { pipelined: latenciesMs.length / seconds });
  }
  for (const [name, { plain }] of pairs) {
    const beforeMs = await cpuMs(plain);
    const { MB, seconds } = await plain.client.ask({ kind: "bulk", ms: bulkMs });
    comparison.note(name, { bulk: MB / seconds, bulkCpu: ((await cpuMs(plain)) - beforeMs) / MB });
  }
}

async function cpuMs({ ends }) {
  const [server, client] = await Promise.all(ends.map((end) => end.ask({ kind: "cpuMs" })));
  return server + client;
}

function checksOf(figures) {
  const measured = LIMITS.filter(([metric, peer]) => figures[metric].ratioTo[peer] !== undefined);
  return measured.map(([metric, peer, relation, limit]) => {
    const { median } = figures[metric].ratioTo[peer];
    return {
      id: `${METRICS[metric].replace(/ \(.*/, "")} ${relation} ${limit} × ${peer}`,
      ok: relation === "≤" ? median <= limit : median >= limit,
    };
  });
}
