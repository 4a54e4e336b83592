/**
 * Runs a keeper or a worker for the benchmark `delays`, and for tests of delayed jobs with earlier versions.
 * `BENCH_LIBRARY` is the path of the library that the process loads. A `Host` of node-hosts.mjs controls the process.
 */
import { pathToFileURL } from "node:url";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { answerCalls } from "./answer-calls.mjs";

const { startNode } = await import(pathToFileURL(process.env.BENCH_LIBRARY).href);

const TOPIC = "jobs";
const BODY = Buffer.alloc(100, "x");

let node;
let work;
let plainCount = 0;
/** For each delayed job that has run, its due time and how long after that time it has started. */
let starts = [];
const warnings = [];
process.on("warning", ({ message }) => warnings.push(message));

function* bodies(count) {
  for (let left = count; left > 0; left--) yield BODY;
}

answerCalls({
  async start({ options }) {
    node = await startNode({ mesh: "bench", ...options, ...(options.type === "keeper" && { keep: [TOPIC] }) });
    return node.seed;
  },
  /** With `delayMs`, each job is delayed by that time, plus a random part of `spreadMs`. */
  fill({ count, delayMs, spreadMs = 0 }) {
    const labels = () => ({ delayMs: delayMs + Math.random() * spreadMs });
    return node.appendAll(TOPIC, bodies(count), { copies: 1, timeoutMs: 60_000, ...(delayMs && { labels }) });
  },
  async join({ options }) {
    plainCount = 0;
    work = await node.work(TOPIC, { group: "run", ...options }, ({ notBefore }) => {
      if (notBefore === undefined) plainCount++;
      else starts.push({ dueMs: notBefore, lateMs: Date.now() - notBefore });
    });
  },
  leave: () => work.close(),
  plainCount: () => plainCount,
  takeStarts() {
    const taken = starts;
    starts = [];
    return taken;
  },
  group: async () => (await node.topic(TOPIC).status()).groups[0],
  async bodies() {
    const texts = [];
    for await (const event of node.read(TOPIC, { live: false })) texts.push(event.text());
    return texts;
  },
  warnings: () => warnings,
  cpuMs() {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1_000;
  },
  peakBytes: () => process.resourceUsage().maxRSS * 1024,
  /** Returns the memory that is still in use after a garbage collection. */
  liveBytes() {
    setFlagsFromString("--expose-gc");
    const collect = runInNewContext("gc");
    // The first collection only begins to free the buffers.
    for (let times = 0; times < 2; times++) collect();
    const { heapUsed, external } = process.memoryUsage();
    return heapUsed + external;
  },
  close: () => node.close(),
});
