/**
 * Runs a node in a separate process, and measures the CPU time and memory that its peers and clients cost. `stand.ts`
 * controls the process over IPC.
 *
 * A turn of the event loop is measured in processor time of the main thread, so a busy machine does not inflate it.
 * Pauses of the garbage collector are left out, because they depend on the whole heap and not on the last request.
 */
import { openSync, readSync } from "node:fs";
import { PerformanceObserver } from "node:perf_hooks";
import { getHeapCodeStatistics } from "node:v8";
import { startNode } from "meshwork";

const MIB = 2 ** 20;
const LOOK_MS = 2;
/**
 * `calibrate` runs a fixed workload to measure the machine's speed, and usually takes this long. The tests limit how
 * long one turn of the event loop may take. If `calibrate` takes longer than usual, that limit is raised in proportion.
 */
const USUAL_CALIBRATION_MS = 12;

const schedstat = openSync(`/proc/self/task/${process.pid}/schedstat`);
const line = Buffer.alloc(64);
const cpuMs = () => Number.parseInt(line.toString("latin1", 0, readSync(schedstat, line, 0, line.length, 0)), 10) / 1e6;

/** @type {{ fromMs: number, toMs: number, cpuMs: number }[]} */
let turns = [];
/**
 * The start and the duration of each garbage collection. The performance entries themselves are not kept, because each
 * takes 4 kB.
 */
let collections = [];
new PerformanceObserver((list) => {
  for (const { startTime, duration } of list.getEntries()) collections.push({ startTime, duration });
}).observe({ entryTypes: ["gc"] });
let last = { atMs: performance.now(), cpuMs: cpuMs() };
function look() {
  const now = { atMs: performance.now(), cpuMs: cpuMs() };
  if (now.cpuMs - last.cpuMs > 15) turns.push({ fromMs: last.atMs, toMs: now.atMs, cpuMs: now.cpuMs - last.cpuMs });
  last = now;
}
setInterval(look, LOOK_MS);

/**
 * Returns the size of compiled code. That size is subtracted from the node's measured memory use, because it grows with
 * the code paths that have run, and not with what a user sends.
 */
function codeBytes() {
  const code = getHeapCodeStatistics();
  return code.code_and_metadata_size + code.bytecode_and_metadata_size;
}

function calibrate() {
  const text = JSON.stringify(Array.from({ length: 20_000 }, (_, n) => ({ n, name: `item ${n}` })));
  const before = process.cpuUsage();
  for (let round = 0; round < 3; round++) JSON.parse(text);
  return process.cpuUsage(before).user / 1_000;
}

/**
 * Registers deliberately faulty handlers, such as one that leaks memory. They prove that the checks in this directory
 * work: each handler must make one check fail.
 */
function plantFaults(node) {
  const hoard = [];
  const leaked = [];
  let isJammed = false;
  let frozenAtMs = 0;
  node.handle("planted.freeze", () => {
    if (performance.now() - frozenAtMs < 50) return;
    for (const untilMs = cpuMs() + 200; cpuMs() < untilMs; );
    frozenAtMs = performance.now();
  });
  node.handleStream("planted.hoard", (stream) => {
    // This handler deliberately hoards 100 MiB. It allocates all of that when the first stream opens, rather than a
    // little per stream, because on a busy machine the test may open only a few streams. The buffer is left
    // uninitialised, so the allocation takes no time.
    hoard.push(hoard[0] ?? Buffer.allocUnsafeSlow(100 * MIB));
    stream.on("close", () => hoard.pop()).resume();
  });
  node.handle("planted.leak", () => void (leaked.length < 24 && leaked.push(Buffer.alloc(MIB, 1))));
  node.handleStream("planted.jam", (stream) => {
    isJammed = true;
    stream.on("close", () => (isJammed = false)).resume();
  });
  return () => {
    if (isJammed) throw Object.assign(new Error("planted"), { code: "MESH_E_OVERLOADED" });
  };
}

let node;
const WORK = {
  async start({ options }) {
    const slowness = Math.max(1, Math.min(...Array.from({ length: 5 }, calibrate)) / USUAL_CALIBRATION_MS);
    node = await startNode(options);
    const operations = node.operations;
    const checkJam = plantFaults(node);
    node.handle("ordinary", () => checkJam() ?? "served");
    node.handle("echo", ({ body }) => body);
    node.handle("large", () => new Uint8Array(MIB));
    node.handle(
      "slow",
      ({ signal }) =>
        new Promise((resolve) => {
          const timer = setTimeout(resolve, 1_000);
          signal.addEventListener("abort", () => resolve(clearTimeout(timer)));
        }),
    );
    node.handleStream("echo", (stream) => void stream.pipe(stream));
    node.subscribe("news", () => {});
    return {
      id: node.id,
      addresses: node.addresses,
      operations,
      slowness,
      ticket: node.admission.invite({ uses: 20 }),
    };
  },

  publish: ({ document }) => node.admission.publish(Buffer.from(document, "base64")),

  /** Appends the events that the flood tests read: very small, ordinary and very large ones. */
  async history() {
    await node.appendAll("history", Array(150_000).fill("1"));
    await node.appendAll("history", Array(10_000).fill("x".repeat(200)), { labels: () => ({ key: "a/b" }) });
    for (let count = 0; count < 8; count++) await node.append("history", Buffer.alloc(MIB, 1));
  },

  async prices() {
    const prices = Array.from({ length: 100_000 }, (_, item) => ({ item, text: "x".repeat(60) }));
    await node.appendAll("prices", prices, { labels: ({ item }) => ({ key: `item/${item}` }) });
  },

  /**
   * Returns a string that lists the memory use of the process and of the node's large pools, in MiB. It does not
   * collect garbage first.
   */
  memory() {
    const pools = Object.entries(node.stats().sizes).filter(
      ([name, size]) => name.startsWith("pool.") && size > 4 * MIB,
    );
    return [...Object.entries(process.memoryUsage()), ...pools]
      .map(([name, bytes]) => `${name} ${Math.round(bytes / MIB)}`)
      .join(", ");
  },

  sizes: () => node.stats().sizes,

  /** Returns the longest turn of the event loop since the last call, and the memory use after a garbage collection. */
  async measure() {
    await new Promise((resolve) => setTimeout(resolve, 2 * LOOK_MS));
    const pausedMs = ({ fromMs, toMs }) =>
      collections.reduce(
        (sum, { startTime, duration }) => sum + (startTime >= fromMs && startTime < toMs ? duration : 0),
        0,
      );
    const longestTurnMs = Math.max(0, ...turns.map((turn) => turn.cpuMs - pausedMs(turn)));
    // Collect garbage twice. The first collection finds the dead buffers, but their memory is released only by the
    // second.
    globalThis.gc();
    globalThis.gc();
    const { heapUsed, external } = process.memoryUsage();
    const { sizes } = node.stats();
    look();
    turns = [];
    collections = [];
    return { longestTurnMs, bytes: heapUsed + external - codeBytes(), sizes };
  },
};

process.on("message", async ({ call, kind, ...input }) => {
  try {
    process.send({ call, value: await WORK[kind](input) });
  } catch (error) {
    process.send({ call, error: String(error.stack) });
  }
});
process.on("disconnect", () => process.exit(0));
