/**
 * Measures the throughput of bulk appends and reads, and compares it with a Kafka broker that syncs each write to disk.
 * One producer sends events of 200 bytes to one keeper on the same machine.
 */
import { join } from "node:path";
import { startNode } from "meshwork";
import { temporaryDirectory } from "../tests/kit/leftovers.mjs";
import { Hosts } from "../tests/kit/node-hosts.mjs";
import { startKafka } from "./lib/kafka.mjs";
import { percentile, round } from "./lib/stats.mjs";

export const title = "Many events at once, beside Kafka (each write is on disk before it is confirmed)";
/**
 * In each round, every compared setup handles `events` events. `warmups` unmeasured rounds come first, and `rounds`
 * measured rounds follow.
 */
export const options = { warmups: 3, rounds: 5, events: 1_000_000 };

const BYTES = 200;
const BODY = Buffer.alloc(BYTES, "x");
const IN_FLIGHT = 5_000;
/** The number of events in the measurements that wait for each event's confirmation before they send the next event. */
const SINGLE_EVENTS = 2_000;
const WITH_COPY = { copies: 1, timeoutMs: 60_000 };

export async function run({ log, options: { warmups, rounds, events } }) {
  const hosts = new Hosts();
  const keeper = await hosts.node({ mesh: "bench", type: "keeper", keep: ["sales", "single"] });
  const node = await startNode({ mesh: "bench", type: "till", dataDir: temporaryDirectory(), seeds: [keeper.seed] });
  const kafka = await startKafka(join(temporaryDirectory(), "kafka"), BYTES, log);
  const skipped = kafka === undefined ? [{ id: "Kafka", reason: "needs Java 17 and Maven" }] : [];
  try {
    await node.joined({ type: "keeper" });
    await node.append("sales", BODY, WITH_COPY);
    const contestants = { ...ownContestants(node, events), ...(kafka && kafkaContestants(kafka, events)) };
    const rates = {};
    for (let turn = 0; turn < warmups + rounds; turn++) {
      log(turn < warmups ? `warming up, ${turn + 1} of ${warmups}` : `round ${turn + 1 - warmups} of ${rounds}`);
      // The order changes with each round, so that no contestant always runs right after another contestant's writes.
      const order = Object.entries(contestants);
      for (const [name, measure] of turn % 2 === 1 ? order.toReversed() : order) {
        const rate = await measure();
        if (turn >= warmups) rates[name] = [...(rates[name] ?? []), rate];
      }
    }
    const middle = Object.fromEntries(
      Object.entries(rates).map(([name, list]) => [name, Math.round(percentile(list, 0.5))]),
    );
    for (const name of kafka === undefined ? [] : ["Kafka, produce", "Kafka, consume"]) {
      const ways = Object.keys(middle).filter((way) => way.startsWith(`${name} in `));
      middle[name] = Math.max(...ways.map((way) => middle[way]));
    }
    const ratio = (own, other) => round(middle[own] / middle[other], 2);
    const ratios = kafka && {
      appendAll: ratio("appendAll", "Kafka, produce"),
      "appendAll, one copy": ratio("appendAll, one copy", "Kafka, produce"),
      "one at a time": ratio("one at a time", "Kafka, one at a time"),
      "one at a time, one copy": ratio("one at a time, one copy", "Kafka, one at a time"),
      "read from a keeper": ratio("read from a keeper", "Kafka, consume"),
    };
    const peers = kafka && { Kafka: kafka.version };
    return { figures: { perSecond: middle, ratios }, peers, checks: [], skipped, goals: goalsOf(middle, ratios) };
  } finally {
    kafka?.close();
    await node.close({ drainMs: 0 });
    await hosts.stop();
  }
}

function ownContestants(node, events) {
  // Each measurement uses a new topic, because a writer stores at most 1 GiB of a topic that has no keeper.
  let topics = 0;
  const alone = () => `alone-${topics++}`;
  const oneAtATime = (topic, options) =>
    perSecond(SINGLE_EVENTS, async () => {
      for (let sent = 0; sent < SINGLE_EVENTS; sent++) await node.append(topic, BODY, options);
    });
  return {
    appendAll: () => perSecond(events, () => node.appendAll(alone(), many(events))),
    "appendAll, one copy": () => perSecond(events, () => node.appendAll("sales", many(events), WITH_COPY)),
    [`append, ${IN_FLIGHT} in flight`]: () => perSecond(events / 4, () => inFlight(node, alone(), events / 4)),
    "one at a time": () => oneAtATime(alone()),
    "one at a time, one copy": () => oneAtATime("single", WITH_COPY),
    "read from a keeper": () => readSome(node, events),
    "read from a keeper, one by one": () => readEach(node, events),
  };
}

function kafkaContestants({ producers, consumers, produceEach }, events) {
  return Object.fromEntries([
    ...producers.map(([way, produce]) => [`Kafka, produce in ${way}`, () => produce(events)]),
    ["Kafka, one at a time", () => produceEach(SINGLE_EVENTS)],
    ...consumers.map(([way, consume]) => [`Kafka, consume in ${way}`, () => consume(events)]),
  ]);
}

function* many(count) {
  for (let number = 0; number < count; number++) yield BODY;
}

async function perSecond(events, work) {
  const startMs = performance.now();
  await work();
  return (events * 1_000) / (performance.now() - startMs);
}

async function inFlight(node, topic, count) {
  let left = count;
  const worker = async () => {
    while (left-- > 0) await node.append(topic, BODY);
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, worker));
}

/** Reads `count` events in batches, as Kafka's consumer does, and returns the rate. */
async function readSome(node, count) {
  const startMs = performance.now();
  let events = 0;
  for await (const batch of node.read("sales").batches()) {
    events += batch.length;
    if (events >= count) break;
  }
  return (events * 1_000) / (performance.now() - startMs);
}

async function readEach(node, count) {
  const startMs = performance.now();
  let left = count;
  for await (const _ of node.read("sales")) if (--left === 0) break;
  return (count * 1_000) / (performance.now() - startMs);
}

function goalsOf(rates, ratios) {
  return [
    { id: "append, 5,000 in flight ≥ 150,000/s", ok: rates[`append, ${IN_FLIGHT} in flight`] >= 150_000 },
    ...(ratios === undefined
      ? []
      : [
          { id: "appendAll ≥ 2 × Kafka", ok: ratios.appendAll >= 2 },
          { id: "appendAll, one copy ≥ Kafka", ok: ratios["appendAll, one copy"] >= 1 },
          { id: "read from a keeper ≥ 1.5 × Kafka", ok: ratios["read from a keeper"] >= 1.5 },
        ]),
  ];
}
