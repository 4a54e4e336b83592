/**
 * Compares stored topics with NATS JetStream and Redis at the same durability: each system confirms an event only when
 * it is on disk. `--rows one-copy` compares only one `append` with a copy at a time with JetStream, in 12 s.
 */
import { startNode } from "meshwork";
import { temporaryDirectory } from "../tests/kit/leftovers.mjs";
import { Hosts } from "../tests/kit/node-hosts.mjs";
import { startQueues } from "./lib/queues.mjs";
import { percentile, round } from "./lib/stats.mjs";

export const title = "Topics that keep their events, beside JetStream and Redis (each with a sync before the answer)";
/**
 * In each round, every compared setup runs for `seconds` seconds. The `warmups` rounds come first, and `rounds` measured
 * rounds follow.
 */
export const options = { warmups: 1, rounds: 5, seconds: 1, rows: "all" };
export const optionTypes = {
  rows: { expected: "all or one-copy", parse: (word) => (["all", "one-copy"].includes(word) ? word : undefined) },
};

const TOPIC = "sales";
const BODY = Buffer.alloc(200, "x");
const IN_FLIGHT = [1, 64];
/**
 * The batch sizes to try for the compared systems that support batches. The 64 events in flight are sent either as one
 * batch, or as two concurrent batches.
 */
const BATCH_SIZES = [64, 32];
const ARRIVALS = 200;
const ONE_COPY = ["append, one copy, 1 in flight", "JetStream, 1 in flight"];

export async function run({ log, options: { warmups, rounds, seconds, rows } }) {
  const hosts = new Hosts();
  const keeper = await hosts.node({ mesh: "bench", type: "keeper", keep: [TOPIC] });
  const node = await startNode({ mesh: "bench", type: "till", dataDir: temporaryDirectory(), seeds: [keeper.seed] });
  const { contestants, batches, peers, skipped, close } = await startQueues(temporaryDirectory(), log);
  try {
    await node.joined({ type: "keeper" });
    await node.append(TOPIC, BODY, { copies: 1, timeoutMs: 60_000 });
    const appending = {
      append: () => node.append(TOPIC, BODY),
      "append, one copy": () => node.append(TOPIC, BODY, { copies: 1, timeoutMs: 60_000 }),
    };
    const stores = { ...appending, ...mapValues(contestants, (store) => () => store(BODY)) };
    const turns = turnsOf(stores, batches, seconds).filter(([label]) => rows === "all" || ONE_COPY.includes(label));
    const rates = await compare(turns, warmups, rounds);
    const figures = { rates: mapValues(rates, (list) => Math.round(percentile(list, 0.5))) };
    figures.ratios = ratiosTo(rates, "JetStream");
    if (rows === "all") {
      const { perSecond, position } = await readAll(node);
      figures.readPerSecond = perSecond;
      figures.arrivalMs = await arrivals(node, position);
    }
    for (const [name, rate] of Object.entries(figures.rates)) log(`${name}: ${rate.toLocaleString("en")}/s`);
    return { figures, peers, checks: [], skipped, goals: goalsOf(figures) };
  } finally {
    await close();
    await node.close({ drainMs: 0 });
    await hosts.stop();
  }
}

/**
 * Returns one measuring function for each combination of a compared system and a number of events in flight. Each call
 * of such a function takes one measurement of the events stored per second.
 */
function turnsOf(stores, batches, seconds) {
  const single = IN_FLIGHT.flatMap((inFlight) =>
    Object.entries(stores).map(([name, store]) => [
      `${name}, ${inFlight} in flight`,
      () => load(store, inFlight, seconds),
    ]),
  );
  const most = Math.max(...IN_FLIGHT);
  const batched = Object.entries(batches).flatMap(([name, storeBatch]) =>
    BATCH_SIZES.map((size) => [
      `${name} in batches of ${size}, ${most} in flight`,
      async () => size * (await load(() => storeBatch(Array(size).fill(BODY)), most / size, seconds)),
    ]),
  );
  return [...single, ...batched];
}

/**
 * Runs each measuring function in `turns` once per round, and returns the measured rates by label. The order of the
 * functions is reversed with each round, so that a temporarily slow disk affects all compared systems alike.
 */
async function compare(turns, warmups, rounds) {
  const rates = {};
  for (let turn = 0; turn < warmups + rounds; turn++) {
    for (const [label, measure] of turn % 2 === 1 ? turns.toReversed() : turns) {
      const rate = await measure();
      if (turn >= warmups) rates[label] = [...(rates[label] ?? []), rate];
    }
  }
  return rates;
}

async function load(store, inFlight, seconds) {
  const startMs = performance.now();
  const endMs = startMs + seconds * 1_000;
  let count = 0;
  const worker = async () => {
    for (; performance.now() < endMs; count++) await store();
  };
  await Promise.all(Array.from({ length: inFlight }, worker));
  return (count * 1_000) / (performance.now() - startMs);
}

/**
 * Divides each measured rate by the rate of the system `peer`, such as JetStream, at the same number of events in
 * flight. If `peer` was measured with several batch sizes, its fastest rate is used.
 */
function ratiosTo(rates, peer) {
  const ratios = {};
  for (const [name, list] of Object.entries(rates)) {
    const inFlight = name.slice(name.lastIndexOf(","));
    const [others] = Object.entries(rates)
      .flatMap(([label, each]) => (label.startsWith(peer) && label.endsWith(inFlight) ? [each] : []))
      .sort((one, other) => percentile(other, 0.5) - percentile(one, 0.5));
    if (others === undefined || name.startsWith(peer)) continue;
    const ratio = percentile(
      list.map((rate, turn) => rate / others[turn]),
      0.5,
    );
    ratios[name] = round(ratio, 2);
  }
  return ratios;
}

/** Reads the whole topic from the keeper over the mesh, and returns the rate and the last position. */
async function readAll(node) {
  const startMs = performance.now();
  let count = 0;
  let last;
  for await (const event of node.read(TOPIC, { live: false })) {
    count++;
    last = event;
  }
  return { perSecond: Math.round((count * 1_000) / (performance.now() - startMs)), position: last.position };
}

/** Measures the time from `append` until a live reader gets the event from the keeper. */
async function arrivals(node, after) {
  const times = [];
  let arrived = () => {};
  const reading = (async () => {
    for await (const event of node.read(TOPIC, { after })) {
      times.push(performance.now() - event.json());
      arrived();
      if (times.length > ARRIVALS) return;
    }
  })();
  for (let sent = 0; sent <= ARRIVALS; sent++) {
    const next = new Promise((resolve) => {
      arrived = resolve;
    });
    await node.append(TOPIC, performance.now());
    await next;
  }
  await reading;
  // Drop the first sample, which includes the time that the reader needed to catch up.
  const rest = times.slice(1);
  return { p50: round(percentile(rest, 0.5), 2), p99: round(percentile(rest, 0.99), 2) };
}

function goalsOf({ ratios, readPerSecond, arrivalMs }) {
  const one = ratios["append, one copy, 1 in flight"];
  const many = ratios["append, one copy, 64 in flight"];
  return [
    ...(one === undefined ? [] : [{ id: "one copy, one at a time ≥ 0.6 × JetStream", ok: one >= 0.6 }]),
    ...(many === undefined ? [] : [{ id: "one copy, 64 in flight ≥ 4 × JetStream", ok: many >= 4 }]),
    ...(readPerSecond === undefined ? [] : [{ id: "read from a keeper ≥ 200,000/s", ok: readPerSecond >= 200_000 }]),
    ...(arrivalMs === undefined
      ? []
      : [{ id: "append to a reader at the keeper ≤ 3 ms (p50)", ok: arrivalMs.p50 <= 3 }]),
  ];
}

const mapValues = (object, change) =>
  Object.fromEntries(Object.entries(object).map(([name, value]) => [name, change(value)]));
