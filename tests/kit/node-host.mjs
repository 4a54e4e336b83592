/**
 * A process that runs one or more nodes for tests, benchmarks and fuzzing. node-hosts.mjs controls the process over
 * IPC. The process reports every change in the directory of each node, with the time of the machine's monotonic clock.
 * All processes share this clock, so the times are comparable.
 *
 * Changes are collected for up to 10 ms and sent together. With many nodes, a message for each change would take most
 * of the CPU time.
 */
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { startNode } from "meshwork";
import { ARCHIVE_WORK } from "./archive-work.mjs";
import { KEPT_TOPIC_WORK } from "./kept-topic-work.mjs";
import { MESSAGE_WORK } from "./message-work.mjs";

const FLUSH_MS = 10;
const FIRST_NEIGHBOR_POLL_MS = 2;
/** Milliseconds of CLOCK_MONOTONIC. */
const nowMs = () => Number(process.hrtime.bigint()) / 1e6;

const NODE_WORK = { ...MESSAGE_WORK, ...KEPT_TOPIC_WORK, ...ARCHIVE_WORK };

/** The running nodes. The key is the node's slot, which identifies the node in IPC calls. */
const nodes = new Map();
/** Records why each closed node has ended. The key is the node's slot, which identifies the node in IPC calls. */
const ended = new Map();
let changes = [];

process.on("message", async ({ call, kind, slot, ...input }) => {
  let answer;
  try {
    const value = kind in WORK ? WORK[kind](slot, input) : NODE_WORK[kind](nodes.get(slot), input);
    answer = { value: await value };
  } catch (error) {
    answer = { error: { code: error.code, message: error.message } };
  }
  // Send the buffered changes of the nodes' directories first, so that the caller knows them when it gets the answer.
  flush();
  process.send({ kind: "answer", call, ...answer });
});
process.on("disconnect", () => process.exit(0));

const WORK = {
  async start(slot, { options }) {
    const node = await startNode(options);
    nodes.set(slot, node);
    void node.closed.then(() => ended.set(slot, { failure: node.failure && { code: node.failure.code } }));
    node.handle("echo", ({ body }) => ({ body }));
    node.directory.onChange((change) => noteChange(slot, change));
    void reportFirstNeighbor(slot, node);
    // `known` contains the members that are already in the node's directory. The `onChange` listener above does not
    // report that they have joined.
    return { ...pick(node, ["id", "name", "mesh", "type", "seed", "addresses", "bootMs"]), known: knownIds(node) };
  },
  async close(slot, { reason }) {
    const atMs = nowMs();
    await nodes.get(slot).close(reason);
    nodes.delete(slot);
    return { atMs };
  },
  closed: (slot) => ended.get(slot),
  directory: (slot) =>
    nodes
      .get(slot)
      .directory.entries()
      .map(({ id, name, mesh, state, suspectedSinceMs, record }) => {
        const { generation, sequence, addresses, relayUrl } = record;
        const suspected = suspectedSinceMs !== undefined;
        return { id, name, mesh, state, suspected, generation, sequence, addresses, relayUrl };
      }),
  departed: (slot) =>
    nodes
      .get(slot)
      .directory.departed()
      .map(({ entry, state, by }) => ({ id: entry.id, generation: entry.record.generation, state, by })),
  /**
   * Returns the node's current seed. It can differ from the seed at startup, because the relay's address is added
   * later.
   */
  seed: (slot) => nodes.get(slot).seed,
  neighbors: (slot) => nodes.get(slot).neighbors(),
  stats: (slot) => nodes.get(slot).stats(),
  /** Publishes a charter that is given in base64. Returns the time just before it was published. */
  publish(slot, { charter }) {
    const atMs = nowMs();
    nodes.get(slot).admission.publish(Buffer.from(charter, "base64"));
    return { atMs };
  },
  /** Resolves with the time at which the node has no connection any more. */
  async untilAlone(slot) {
    while (nodes.get(slot).stats().connections > 0) await new Promise((resolve) => setTimeout(resolve, 2));
    return { atMs: nowMs() };
  },
  /** Calls the target again and again. Resolves with the time of the first call that got no answer. */
  async untilRefused(slot, { target }) {
    for (;;) {
      const atMs = nowMs();
      const call = nodes.get(slot).request(target, "echo", "", { timeoutMs: 5_000 });
      if (!(await call.then(Boolean, () => false))) return { atMs };
    }
  },
  admission: (slot) => {
    const { admission } = nodes.get(slot);
    const [serial, linksSerial] = [admission.charterOf(), admission.linksOf()].map((signed) => signed?.serial ?? 0);
    return { mode: admission.modeOf(), serial, linksSerial };
  },
  request: async (slot, { target, body, options }) =>
    (await nodes.get(slot).request(target, "echo", body, options)).text(),
  /**
   * Opens a byte stream to `target`, and returns everything that `target` sends back. `body` is the body of the opening
   * request, in base64.
   */
  async openStream(slot, { target, operation, body }) {
    const stream = await nodes.get(slot).openStream(target, operation, { body: Buffer.from(body, "base64") });
    stream.end();
    return Buffer.concat(await stream.toArray()).toString("latin1");
  },
  /** Returns a ticket for another node. */
  invite: (slot, { options }) => nodes.get(slot).admission.invite(options),
  /** Sends a request of `bytes` and tells how long it took and over which path. */
  reach: async (slot, { target, bytes = 16, options }) => {
    const sent = new Uint8Array(bytes).fill(7);
    const { body, from, path, roundTripMs } = await nodes.get(slot).request(target, "echo", sent, options);
    return { isWhole: Buffer.from(body).equals(sent), from: from.id, path, roundTripMs };
  },
  measureRequests: (slot, order) => measureRequests(nodes.get(slot), order),
  /** Returns the used memory after a garbage collection. */
  heapBytes() {
    setFlagsFromString("--expose-gc");
    runInNewContext("gc")();
    const { heapUsed, external } = process.memoryUsage();
    return heapUsed + external;
  },
  /**
   * Uses half of a CPU core from now on. The work runs in `busyTick`, so a test can look for that name in a CPU
   * profile.
   */
  burn: () => void setInterval(busyTick, 20),
  /** Makes the process crash when it receives a request for this operation. */
  crashAt: (slot, { operation }) =>
    void nodes.get(slot).handle(operation, () => {
      setImmediate(() => {
        throw new Error("planted");
      });
    }),
};

/** Sends `count` requests of `bytes` each, `inFlight` at a time. */
async function measureRequests(node, { target, count, bytes, inFlight }) {
  const body = new Uint8Array(bytes);
  const latenciesMs = [];
  let left = count;
  const cpuBefore = process.cpuUsage();
  const startMs = nowMs();
  const worker = async () => {
    while (left-- > 0) {
      const beforeMs = nowMs();
      await node.request(target, "echo", body, { timeoutMs: 30_000 });
      latenciesMs.push(nowMs() - beforeMs);
    }
  };
  await Promise.all(Array.from({ length: inFlight }, worker));
  const cpu = process.cpuUsage(cpuBefore);
  return { latenciesMs, seconds: (nowMs() - startMs) / 1_000, cpuMicrosPerRequest: (cpu.user + cpu.system) / count };
}

function burnCyclesHere(untilMs) {
  let sum = 0;
  while (nowMs() < untilMs) for (let i = 0; i < 20_000; i++) sum += Math.sqrt(i);
  return sum;
}

function busyTick() {
  return burnCyclesHere(nowMs() + 10);
}

function noteChange(slot, change) {
  if (!("entry" in change)) {
    report({ slot, kind: change.kind, missed: change.missed });
    return;
  }
  const { id, mesh, record } = change.entry;
  const { generation, sequence } = record;
  report({ slot, kind: change.kind, id, mesh, generation, sequence, ...("by" in change ? { by: change.by } : {}) });
}

function report(change) {
  if (changes.length === 0) setTimeout(flush, FLUSH_MS);
  changes.push({ ...change, atMs: nowMs() });
}

function flush() {
  if (changes.length > 0 && process.connected) process.send({ kind: "changes", changes });
  changes = [];
}

/** Polls for the first neighbour, because no event reports it. Gives up after 10 s. */
async function reportFirstNeighbor(slot, node) {
  const untilMs = nowMs() + 10_000;
  while (nodes.get(slot) === node && nowMs() < untilMs) {
    if (node.neighbors().length > 0) {
      report({ slot, kind: "first-neighbor" });
      return;
    }
    await new Promise((resolve) => setTimeout(resolve, FIRST_NEIGHBOR_POLL_MS));
  }
}

const knownIds = (node) => node.directory.entries().map(({ id }) => id);
const pick = (object, keys) => Object.fromEntries(keys.map((key) => [key, object[key]]));

process.send({ kind: "up" });
