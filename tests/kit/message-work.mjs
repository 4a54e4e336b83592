/** The operations on topics, byte streams and requests that a test can ask of a node. node-host.mjs runs them. */
import { text } from "node:stream/consumers";

/** The messages that each subscription has received, keyed by node id and topic. */
const messages = new Map();

/** The arrival time of each message, keyed by node id and message body. */
const arrivals = new Map();
/** Callbacks for messages that have not arrived yet, keyed by node id and message body. */
const waiting = new Map();
/** Milliseconds of CLOCK_MONOTONIC, which all processes share. */
const nowMs = () => Number(process.hrtime.bigint()) / 1e6;

/** Lets a message listener or stream reader continue after a test has paused it. */
let resume = () => {};
/** The number of bytes that the method `pour` has written to streams. */
let poured = 0;
/**
 * Counts how many requests each worker has answered while the method `load` was sending them. The keys are the workers'
 * names.
 */
const answers = {};
let loadEndsAtMs = 0;
const CHUNK = Buffer.alloc(64 * 1024);

/** @type {Record<string, (node: import("meshwork").MeshNode, input: any) => unknown>} */
export const MESSAGE_WORK = {
  /** Calls another node `count` times, one call after the other. Returns how long each call took. */
  async timeCalls(node, { to, count }) {
    const times = [];
    for (let call = 0; call < count; call++) {
      const startMs = performance.now();
      await node.request(to, "echo", "x".repeat(200));
      times.push(performance.now() - startMs);
    }
    return times;
  },
  subscribe(node, { topic }) {
    const got = [];
    messages.set(`${node.id}/${topic}`, got);
    node.subscribe(topic, (message) => {
      const key = `${node.id}/${message.text()}`;
      got.push(message.text());
      arrivals.set(key, nowMs());
      waiting.get(key)?.(arrivals.get(key));
      waiting.delete(key);
    });
  },
  /** Subscribes with a listener that blocks until `resume` is called. Records the `missed` count of each message. */
  subscribeSlowly(node, { topic }) {
    const missed = [];
    messages.set(`${node.id}/${topic}`, missed);
    const held = new Promise((resolve) => (resume = resolve));
    node.subscribe(topic, async (message) => {
      missed.push(message.missed);
      await held;
    });
  },
  resume: () => resume(),
  /** Resolves with the time at which the node got this message. */
  arrivalOf(node, { body }) {
    const key = `${node.id}/${body}`;
    return arrivals.get(key) ?? new Promise((resolve) => waiting.set(key, resolve));
  },
  messages: (node, { topic }) => messages.get(`${node.id}/${topic}`),
  subscribers: (node, { topic }) =>
    node.directory
      .entries()
      .filter(({ record }) => record.topics?.includes(topic))
      .map(({ id }) => id),
  async publishTo(node, { topic, body }) {
    const atMs = nowMs();
    await node.publish(topic, body);
    return { atMs };
  },
  /**
   * Accepts streams, and answers each with its number of bytes. With `isHeld`, reading starts only when `resume` is
   * called.
   */
  takeStreams(node, { isHeld = false } = {}) {
    const held = isHeld ? new Promise((resolve) => (resume = resolve)) : undefined;
    node.handleStream("count", async (stream) => {
      await held;
      let bytes = 0;
      for await (const chunk of stream) bytes += chunk.length;
      stream.end(String(bytes));
    });
  },
  /**
   * Writes `bytes` bytes to a stream, or writes forever by default. Resolves with the answer, or with the code of the
   * error that broke the stream.
   */
  async pour(node, { target, bytes = Number.POSITIVE_INFINITY }) {
    const stream = await node.openStream(target, "count");
    const answer = text(stream).catch((error) => error.code);
    const broken = new Promise((resolve) => stream.once("close", resolve));
    for (let sent = 0; sent < bytes && !stream.destroyed; sent += CHUNK.length) {
      poured = sent;
      if (!stream.write(CHUNK)) await Promise.race([new Promise((resolve) => stream.once("drain", resolve)), broken]);
    }
    stream.end();
    return answer;
  },
  poured: () => poured,
  /** Registers a handler for `work`, which replies with the node's name after 20 ms. */
  work(node) {
    node.handle("work", async () => {
      await new Promise((resolve) => setTimeout(resolve, 20));
      return node.name;
    });
  },
  /**
   * Sends requests to nodes of the type `worker`, eight requests at a time. Stops after `forMs`, or when `endLoad` is
   * called. Returns how many requests succeeded, and the codes of all failures.
   */
  async load(node, { forMs = Number.POSITIVE_INFINITY, retry }) {
    const failures = [];
    loadEndsAtMs = performance.now() + forMs;
    let done = 0;
    const sendAll = async () => {
      while (performance.now() < loadEndsAtMs) {
        await node.request({ type: "worker" }, "work", "", { retry, timeoutMs: 30_000 }).then(
          (reply) => {
            done++;
            answers[reply.text()] = (answers[reply.text()] ?? 0) + 1;
          },
          (error) => failures.push(`${error.code} ${error.mayHaveRun ?? false}`),
        );
      }
    };
    await Promise.all(Array.from({ length: 8 }, sendAll));
    return { done, failures };
  },
  answers: () => answers,
  endLoad() {
    loadEndsAtMs = 0;
  },
};
