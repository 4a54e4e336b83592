/**
 * Measures the performance of published messages, byte streams and retried requests. Transfers through a node alternate
 * with transfers through the bare native library, so the machine's load affects both alike. To compare the speed of
 * requests with an earlier commit, use `npm run bench -- transport`.
 */
import { fork } from "node:child_process";
import { fileURLToPath } from "node:url";
import { killOnExit, temporaryDirectory } from "../tests/kit/leftovers.mjs";
import { listEachOther } from "../tests/kit/listing.mjs";
import { CHILD_ENV, Hosts } from "../tests/kit/node-hosts.mjs";
import { eventually, sleep } from "../tests/kit/wait.mjs";
import { percentile, round } from "./lib/stats.mjs";

const CHILD = fileURLToPath(new URL("./lib/pour-child.mjs", import.meta.url));
const CHUNK_BYTES = 64 * 1024;
const TOPIC = "news";
const SUBSCRIBERS = 18;
const MEMBERS = 100;
const WARM_UP_CHUNKS = 500;
const QUIET_MS = 60;
const FEW = 5;
const MESSAGE_BYTES = 3_500;
/**
 * The wait before measuring. It is needed because new members republish their records for as long as their sets of
 * neighbours keep changing.
 */
const SETTLED_MS = 60_000;

export const title = "Messages: byte streams, topics, and a worker that is killed";
/**
 * The benchmark sends a file of `mb` megabytes `rounds` times over a byte stream. `messages` is the number of messages
 * that it publishes.
 */
export const options = { mb: 1_000, rounds: 3, messages: 300 };

export async function run({ log, options: { mb, rounds, messages } }) {
  log(`sending ${mb} MB ${rounds} times, and as often through the native library alone`);
  const streams = await measureStreams(CHUNK_BYTES * Math.ceil((mb * 1e6) / CHUNK_BYTES), rounds).finally(stopAll);
  log(`publishing ${messages} messages to ${SUBSCRIBERS} subscribers`);
  const topics = await measureTopics(messages);
  log(`publishing to ${FEW} of ${MEMBERS} members`);
  const bystanders = await measureBystanders(messages);
  log("killing one of two workers under load");
  const failover = await measureFailover();
  return {
    figures: { streams, topics, bystanders, failover },
    checks: [
      { id: "byte stream ≥ 0.9 × the native library", ok: streams.toLibrary >= 0.9 },
      { id: "event loop never late by more than 20 ms", ok: streams.loopDelayMaxMs <= 20 },
      { id: "memory grows by at most 32 MB from the first to the last file", ok: streams.grownMB <= 32 },
      { id: "published → all subscribers ≤ 10 ms (p50)", ok: topics.p50Ms <= 10 },
      { id: "published → all subscribers ≤ 50 ms (p99)", ok: topics.p99Ms <= 50 },
      { id: "members without a subscription get no message", ok: bystanders.messagesToOthers === 0 },
      { id: "no idempotent request fails", ok: failover.failed === 0 && failover.done > 0 },
    ],
  };
}

async function measureStreams(bytes, rounds) {
  const pairs = { node: await startPair("node"), binding: await startPair("binding") };
  const seconds = { node: [], binding: [] };
  const ratios = [];
  const memoryMB = [];
  let loopDelayMaxMs = 0;
  // The first transfer is a warm-up, and is not counted.
  for (let i = 0; i <= rounds; i++) {
    for (const [kind, { server, client }] of Object.entries(pairs)) {
      const sent = await ask(client, { bytes: i === 0 ? WARM_UP_CHUNKS * CHUNK_BYTES : bytes });
      const received = await ask(server, { bytes: 0 });
      if (i === 0) continue;
      seconds[kind].push(sent.seconds);
      if (kind !== "node") continue;
      memoryMB.push(Math.max(sent.rssMB, received.rssMB));
      loopDelayMaxMs = Math.max(loopDelayMaxMs, sent.loopDelayMs);
    }
    if (i > 0) ratios.push(seconds.binding.at(-1) / seconds.node.at(-1));
  }
  return {
    mbPerSecond: round(bytes / 1e6 / percentile(seconds.node, 0.5), 0),
    toLibrary: round(percentile(ratios, 0.5), 2),
    loopDelayMaxMs: round(loopDelayMaxMs, 1),
    memoryMB: round(memoryMB[0], 0),
    grownMB: round(memoryMB.at(-1) - memoryMB[0], 1),
  };
}

const children = [];

function stopAll() {
  for (const child of children.splice(0)) if (child.connected) child.disconnect();
}

async function startPair(kind) {
  const spawn = () => {
    const env = { ...process.env, ...CHILD_ENV, OTEL_TRACES_SAMPLER_ARG: "0" };
    const child = fork(CHILD, [], { execArgv: [], env });
    killOnExit(child);
    children.push(child);
    return child;
  };
  const [server, client] = [spawn(), spawn()];
  const { address } = await ask(server, { kind, dataDir: temporaryDirectory() });
  await ask(client, { kind, dataDir: temporaryDirectory(), peer: address });
  return { server, client };
}

const ask = (child, order) =>
  new Promise((resolve, reject) => {
    child.once("message", resolve);
    child.once("exit", (code) => reject(new Error(`a process ended with ${code}`)));
    child.send(order);
  });

/** Starts `members` nodes, spread over `processes` processes. The first `subscribers` nodes subscribe to the topic. */
async function startMembers(hosts, { processes, members, subscribers }) {
  const held = await Promise.all(Array.from({ length: processes }, () => hosts.spawn()));
  const nodes = [await held[0].start({ mesh: "mesh1", type: "node" })];
  while (nodes.length < members) {
    const next = held.slice(0, members - nodes.length);
    nodes.push(
      ...(await Promise.all(next.map((host) => host.start({ mesh: "mesh1", type: "node", seeds: [nodes[0].seed] })))),
    );
  }
  await listEachOther(nodes);
  for (const node of nodes.slice(0, subscribers)) await node.call("subscribe", { topic: TOPIC });
  await eventually("all know all subscribers", async () => {
    const known = await Promise.all(nodes.map((node) => node.call("subscribers", { topic: TOPIC })));
    return known.every((ids) => ids.length === subscribers);
  });
  return nodes;
}

async function measureTopics(messages) {
  const hosts = new Hosts();
  try {
    const nodes = await startMembers(hosts, { processes: SUBSCRIBERS, members: SUBSCRIBERS, subscribers: SUBSCRIBERS });
    await sleep(5_000);
    const delaysMs = [];
    for (let i = 0; i < messages; i++) {
      const body = `message ${i}`;
      const { atMs } = await nodes[i % nodes.length].call("publishTo", { topic: TOPIC, body });
      // Pause before asking the nodes when the message arrived. Asking at once would delay the message's delivery.
      await sleep(QUIET_MS);
      const arrivals = await Promise.all(nodes.map((node) => node.call("arrivalOf", { body })));
      delaysMs.push(Math.max(...arrivals) - atMs);
    }
    return { p50Ms: round(percentile(delaysMs, 0.5), 2), p99Ms: round(percentile(delaysMs, 0.99), 2) };
  } finally {
    await hosts.stop();
  }
}

async function measureBystanders(messages) {
  const hosts = new Hosts();
  try {
    const nodes = await startMembers(hosts, { processes: 4, members: MEMBERS, subscribers: FEW });
    await sleep(SETTLED_MS);
    const readOthers = () =>
      Promise.all(nodes.slice(FEW).map(async (node) => (await node.stats()).frames.gossip.receivedBytes));
    const before = await readOthers();
    for (let i = 0; i < messages; i++)
      await nodes[i % FEW].call("publishTo", { topic: TOPIC, body: `${i} `.padEnd(MESSAGE_BYTES, "x") });
    const subscribers = nodes.slice(0, FEW);
    const last = `${messages - 1} `.padEnd(MESSAGE_BYTES, "x");
    await Promise.all(subscribers.map((node) => node.call("arrivalOf", { body: last })));
    const after = await readOthers();
    const got = await Promise.all(subscribers.map((node) => node.call("messages", { topic: TOPIC })));
    // Estimate from the byte counters how many messages each non-subscriber has received. The counters also include
    // ordinary gossip, but its total is smaller than one message, so rounding down removes it.
    const others = after.map((bytes, index) => Math.floor((bytes - before[index]) / MESSAGE_BYTES));
    return {
      messagesToSubscribers: Math.min(...got.map((texts) => texts.length)),
      messagesToOthers: others.reduce((sum, count) => sum + count, 0),
    };
  } finally {
    await hosts.stop();
  }
}

async function measureFailover() {
  const hosts = new Hosts();
  try {
    const client = await hosts.node({ mesh: "mesh1", type: "client" });
    const start = () => hosts.node({ mesh: "mesh1", type: "worker", seeds: [client.seed] });
    const workers = [await start(), await start()];
    await listEachOther([client, ...workers]);
    for (const worker of workers) await worker.call("work");
    const loaded = client.call("load", { forMs: 10_000, retry: "idempotent" });
    await sleep(2_000);
    workers[0].host.kill();
    const { done, failures } = await loaded;
    return { done, failed: failures.length };
  } finally {
    await hosts.stop();
  }
}
