/**
 * Runs a keeper or a worker for the benchmarks `groups` and `idle-groups`. `BENCH_LIBRARY` is the path of the library that the process
 * loads, so that it can also run an earlier version. A `Host` of node-hosts.mjs controls the process.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { answerCalls } from "./answer-calls.mjs";

const { startNode } = await import(pathToFileURL(process.env.BENCH_LIBRARY).href);

const TOPIC = "jobs";
const BODY = Buffer.alloc(200, "x");
const IN_FLIGHT = 5_000;

let node;
let work;
let count = 0;

const WORK = {
  async start({ options }) {
    node = await startNode({ mesh: "bench", ...options, ...(options.type === "keeper" && { keep: [TOPIC] }) });
    node.handle("echo", () => {});
    return node.seed;
  },
  async fill({ events, bytes = BODY.length }) {
    const body = BODY.subarray(0, bytes);
    for (let left = events; left > 0; left -= IN_FLIGHT)
      await Promise.all(Array.from({ length: Math.min(left, IN_FLIGHT) }, () => node.append(TOPIC, body)));
  },
  /** Returns the shortest of a few round trips to the keeper. */
  async roundTripMs() {
    await node.joined({ type: "keeper" });
    const times = [];
    while (times.length < 5) times.push((await node.request({ type: "keeper" }, "echo", "")).roundTripMs);
    return Math.min(...times);
  },
  async join({ options }) {
    count = 0;
    work = await node.work(TOPIC, options, () => {
      count++;
    });
  },
  count: () => count,
  /** Returns the bytes that this process still holds after garbage collection, and its resident memory. */
  async memory() {
    setFlagsFromString("--expose-gc");
    // The memory of buffers is freed in the background, some time after a collection.
    for (let round = 0; round < 3; round++) await sleep(100, runInNewContext("gc")());
    const { heapUsed, arrayBuffers, rss } = process.memoryUsage();
    return { held: heapUsed + arrayBuffers, rss };
  },
  leave: () => work.close(),
};

answerCalls(WORK);
