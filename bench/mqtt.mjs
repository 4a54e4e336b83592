/**
 * Compares two MQTT brokers: a meshwork node and Mosquitto. The node writes each message to disk before confirming it,
 * while Mosquitto keeps it only in memory. All clients run in this process.
 */
import { freePort } from "../tests/kit/free-port.mjs";
import { startMosquitto } from "../tests/kit/mosquitto.mjs";
import { Hosts } from "../tests/kit/node-hosts.mjs";
import { sleep } from "../tests/kit/wait.mjs";
import { arrivalTimes, idleClients, publishingRate } from "./lib/mqtt-clients.mjs";
import { cpuSeconds, memory } from "./lib/proc.mjs";
import { percentile, round } from "./lib/stats.mjs";

export const title = "MQTT clients of a node, beside Mosquitto";
/**
 * Each broker is measured `rounds` times, for `seconds` seconds each time. `idle` is the number of clients that only
 * send pings.
 */
export const options = { rounds: 5, seconds: 3, idle: 1_000 };

const PAYLOAD = Buffer.alloc(100, "x");
const IN_FLIGHT = 64;
const CONNECTIONS = [1, 10];
const ARRIVALS = 1_000;
const KEEP_ALIVE_S = 60;
const SETTLE_S = 10;
/**
 * For how many seconds the benchmark measures what idle clients cost the broker. The clients' pings are spread evenly
 * over the keep-alive interval, so the measurement can be shorter than that interval.
 */
const WINDOW_S = 30;

export async function run({ log, options: { rounds, seconds, idle } }) {
  const hosts = new Hosts();
  const mosquitto = await startMosquitto();
  const skipped = mosquitto === undefined ? [{ id: "Mosquitto", reason: "is not installed" }] : [];
  try {
    const node = await startBroker(hosts);
    const brokers = { node, ...(mosquitto && { mosquitto }) };
    const { perSecond, ratios } = await compareRates(brokers, rounds, seconds);
    const arrivalMs = {};
    for (const [name, { port }] of Object.entries(brokers)) {
      const times = await arrivalTimes(port, { count: ARRIVALS, payload: PAYLOAD });
      arrivalMs[name] = { p50: round(percentile(times, 0.5), 2), p99: round(percentile(times, 0.99), 2) };
    }
    log(`${idle} idle clients with a keep-alive of ${KEEP_ALIVE_S} s`);
    // Use a fresh broker, so that its memory grows only because of the idle clients.
    const idleCosts = await idleCostsOf(await startBroker(hosts), idle);
    const figures = { perSecond, ...(mosquitto && { ratios }), arrivalMs, idle: idleCosts };
    const peers = mosquitto && { Mosquitto: mosquitto.version };
    return { figures, peers, checks: [], skipped, goals: goalsOf(figures) };
  } finally {
    mosquitto?.child.kill();
    await hosts.stop();
  }
}

async function startBroker(hosts) {
  const port = await freePort();
  const { host } = await hosts.node({ mesh: "bench", type: "hub", mqtt: `${port}` });
  return { port, pid: host.pid };
}

/**
 * Returns the median rates and ratios for each number of connections. Each ratio divides the node's rate by Mosquitto's
 * rate in the same round.
 */
async function compareRates(brokers, rounds, seconds) {
  const [perSecond, ratios] = [{}, {}];
  for (const connections of CONNECTIONS) {
    const rates = Object.fromEntries(Object.keys(brokers).map((name) => [name, []]));
    for (let turn = 0; turn <= rounds; turn++) {
      for (const [name, { port }] of Object.entries(brokers)) {
        const rate = await publishingRate(port, { connections, inFlight: IN_FLIGHT, payload: PAYLOAD, seconds });
        // The first round warms up.
        if (turn > 0) rates[name].push(rate);
      }
    }
    for (const [name, list] of Object.entries(rates))
      perSecond[name] = { ...perSecond[name], [connections]: Math.round(percentile(list, 0.5)) };
    if (rates.mosquitto === undefined) continue;
    const each = rates.node.map((rate, turn) => rate / rates.mosquitto[turn]);
    ratios[connections] = round(percentile(each, 0.5), 2);
  }
  return { perSecond, ratios };
}

/** Returns the additional CPU and memory that a node uses for `count` idle clients. */
async function idleCostsOf({ port, pid }, count) {
  const alone = await usage(pid);
  const end = await idleClients(port, { count, keepAliveSeconds: KEEP_ALIVE_S });
  const beside = await usage(pid);
  end();
  return {
    cores: round(Math.max(0, beside.cores - alone.cores), 4),
    kBEach: round(((beside.pssMB - alone.pssMB) * 1_024) / count, 1),
  };
}

async function usage(pid) {
  await sleep(SETTLE_S * 1_000);
  const startMs = performance.now();
  const before = cpuSeconds(pid);
  await sleep(WINDOW_S * 1_000);
  const cores = (cpuSeconds(pid) - before) / ((performance.now() - startMs) / 1_000);
  return { cores, pssMB: memory(pid).pssMB };
}

function goalsOf({ ratios = {}, idle }) {
  return [
    ...Object.entries(ratios).map(([connections, ratio]) => ({
      id: `QoS 1, ${connections === "1" ? "one connection" : `${connections} connections`} ≥ 0.3 × Mosquitto`,
      ok: ratio >= 0.3,
    })),
    { id: "1,000 idle clients ≤ 0.01 core", ok: idle.cores <= 0.01 },
    { id: "an idle client ≤ 30 kB", ok: idle.kBEach <= 30 },
  ];
}
