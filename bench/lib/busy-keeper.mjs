/**
 * Measures the cost of a keeper that gets a thousand events a second, each in its own batch, as if from a thousand
 * sensors. Running 1,000 nodes would overload the machine. Fewer writers therefore append more often, but slowly enough
 * that no writer batches two events.
 */
import { generateKeyPairSync, sign, verify } from "node:crypto";
import { Hosts } from "../../tests/kit/node-hosts.mjs";
import { eventually, sleep } from "../../tests/kit/wait.mjs";
import { cpuSeconds } from "./proc.mjs";
import { mean, round } from "./stats.mjs";

const TOPIC = "readings";
const WRITERS = 50;
const PER_SECOND = 1_000;
/** The warm-up time, during which the JIT compiler optimizes the keeper's code. */
const SETTLE_MS = 15_000;
const WINDOW_MS = 20_000;
const CHECK_EVERY_MS = 500;
const CHECKS = 100;

/**
 * Measures the keeper's CPU time per event. On a busy machine, all work takes more CPU time, and the writers may not
 * reach the planned rate. To show how much the machine was slowed, the function also times a fixed task, a signature
 * check, during the same period.
 */
export async function measureBusyKeeper() {
  const hosts = new Hosts();
  try {
    const keeper = await hosts.node({ mesh: "busy", type: "keeper", keep: [TOPIC] });
    const writers = await hosts.spawn();
    const options = { mesh: "busy", type: "sensor", seeds: [keeper.seed], sharedProcess: true };
    const nodes = [];
    for (let count = 0; count < WRITERS; count++) nodes.push(await writers.start(options));
    await eventually("the keeper lists all writers", () => keeper.listed.size >= WRITERS);
    const everyMs = (1_000 * WRITERS) / PER_SECOND;
    for (const node of nodes) {
      await node.call("appendRegularly", { topic: TOPIC, text: "x".repeat(200), everyMs });
      // Stagger the writers, so that they do not all append at the same moment.
      await sleep(everyMs / WRITERS);
    }
    await sleep(SETTLE_MS);
    const read = async () => {
      const { events } = (await keeper.call("topicFigures")).find(({ topic }) => topic === TOPIC);
      return { events, cpu: cpuSeconds(keeper.host.pid), atMs: performance.now() };
    };
    const before = await read();
    const checks = [];
    while (performance.now() - before.atMs < WINDOW_MS) {
      checks.push(signatureCheck());
      await sleep(CHECK_EVERY_MS);
    }
    const after = await read();
    const seconds = (after.atMs - before.atMs) / 1_000;
    const [events, cpu] = [after.events - before.events, after.cpu - before.cpu];
    return {
      eventsPerSecond: Math.round(events / seconds),
      cores: round(cpu / seconds, 3),
      microsecondsPerEvent: Math.round((cpu * 1e6) / events),
      microsecondsPerSignature: Math.round(mean(checks)),
    };
  } finally {
    await hosts.stop();
  }
}

const MESSAGE = Buffer.alloc(64);
const { publicKey, privateKey } = generateKeyPairSync("ed25519");
const SIGNATURE = sign(null, MESSAGE, privateKey);

/** Returns the CPU time of one signature check, in microseconds. */
function signatureCheck() {
  const before = process.cpuUsage();
  for (let count = 0; count < CHECKS; count++) verify(null, MESSAGE, publicKey, SIGNATURE);
  const { user, system } = process.cpuUsage(before);
  return (user + system) / CHECKS;
}
