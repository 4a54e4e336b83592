/**
 * Measures the turns of the event loop and the memory of the node that `bench/entrances.mjs` floods. This module runs
 * in the node's process.
 *
 * A turn of the event loop is measured in processor time of the main thread, so a busy machine does not inflate it.
 * Pauses of the garbage collector are left out, because they depend on the whole heap and not on the last request.
 */
import { openSync, readSync } from "node:fs";
import { PerformanceObserver } from "node:perf_hooks";
import { getHeapCodeStatistics } from "node:v8";

const MIB = 2 ** 20;
const LOOK_MS = 2;
/**
 * `calibrate` runs a fixed workload to measure the machine's speed, and usually takes this long. If it takes longer,
 * the benchmark raises its limit for one turn of the event loop in proportion.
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

/** Registers deliberately faulty handlers. Each handler must make the benchmark miss one limit. */
function plantFaults(node, slowness) {
  const hoard = [];
  const leaked = [];
  let frozenAtMs = 0;
  node.handle("planted.freeze", () => {
    if (performance.now() - frozenAtMs < 50) return;
    for (const untilMs = cpuMs() + 200 * slowness; cpuMs() < untilMs; );
    frozenAtMs = performance.now();
  });
  node.handleStream("planted.hoard", (stream) => {
    // This handler deliberately hoards 100 MiB. It allocates all of that when the first stream opens, rather than a
    // little per stream, because on a busy machine the sender may open only a few streams. The buffer is left
    // uninitialised, so the allocation takes no time.
    hoard.push(hoard[0] ?? Buffer.allocUnsafeSlow(100 * MIB));
    stream.on("close", () => hoard.pop()).resume();
  });
  node.handle("planted.keep", () => void (leaked.length < 24 && leaked.push(Buffer.alloc(MIB, 1))));
}

/** Returns the longest turn of the event loop since the last call, and the memory use after a garbage collection. */
async function measure(node) {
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
}

export function extend(node) {
  const slowness = Math.max(1, Math.min(...Array.from({ length: 5 }, calibrate)) / USUAL_CALIBRATION_MS);
  plantFaults(node, slowness);
  return { slowness: () => slowness, measure: () => measure(node) };
}
