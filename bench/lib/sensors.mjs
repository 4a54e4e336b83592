/**
 * Measures the cost of a keeper that receives occasional events from many sensors. A keeper of version 0.3 runs at the
 * same time for comparison.
 */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { PLATFORM } from "../../scripts/lib/native-library.mjs";
import { hasCommit, hostOfCommit } from "../../tests/kit/earlier-version.mjs";
import { Hosts } from "../../tests/kit/node-hosts.mjs";
import { sleep } from "../../tests/kit/wait.mjs";
import { cpuSeconds } from "./proc.mjs";
import { round } from "./stats.mjs";

const EARLIER = "957e41d9";
const TOPIC = "readings";
/**
 * The number of sensors, each of which is a node. A thousand sensors would overload the machine, so the benchmark uses
 * fewer sensors and lets them append more often: twice a second. At that rate, each event still gets its own batch.
 */
const SENSORS = 200;
const EVERY_MS = 500;
/** The wait before measuring. New members republish their records until their neighbours have settled. */
const SETTLE_MS = 60_000;
const IDLE_MS = 15_000;
const WINDOW_MS = 45_000;

/**
 * Returns the keeper's CPU time per event in µs, without the CPU time that it uses when idle. Also returns that time
 * divided by the time of an older keeper, built from the commit `EARLIER`. Returns undefined if the repository lacks
 * that commit.
 */
export async function measureSensors() {
  if (!hasCommit(EARLIER)) return undefined;
  const meshes = [];
  try {
    for (const program of [undefined, await hostOfCommit(EARLIER)])
      meshes.push(await startMesh(meshes.length, program));
    await sleep(SETTLE_MS);
    const idle = await coresOf(meshes, IDLE_MS);
    for (const { sensors } of meshes)
      for (const sensor of sensors) {
        await sensor.call("appendRegularly", { topic: TOPIC, text: "x".repeat(200), everyMs: EVERY_MS });
        // Stagger the sensors, so that they do not all append at the same moment.
        await sleep(EVERY_MS / SENSORS);
      }
    await sleep(IDLE_MS);
    const busy = await coresOf(meshes, WINDOW_MS);
    const perSecond = (SENSORS * 1_000) / EVERY_MS;
    const [own, earlier] = busy.map((cores, index) => ((cores - idle[index]) * 1e6) / perSecond);
    return { microseconds: Math.round(own), ofEarlier: round(own / earlier, 2) };
  } finally {
    await Promise.all(meshes.map(({ hosts }) => hosts.stop()));
  }
}

async function startMesh(number, program) {
  const hosts = new Hosts();
  const mesh = `sensors-${number}`;
  // If `program` is given, it runs an earlier version of meshwork. Point it to that version's native library, because
  // it would otherwise load the current library.
  const library = program && join(dirname(program), "packages", "iroh-native", "prebuilt", `${PLATFORM}.node`);
  const env = library !== undefined && existsSync(library) ? { MESH_IROH_BINDING: library } : {};
  const keeper = await (await hosts.spawn(env, undefined, program)).start({ mesh, type: "keeper", keep: [TOPIC] });
  const host = await hosts.spawn(env, undefined, program);
  const sensors = [];
  while (sensors.length < SENSORS)
    sensors.push(await host.start({ mesh, type: "sensor", seeds: [keeper.seed], sharedProcess: true }));
  return { hosts, keeper, sensors };
}

async function coresOf(meshes, ms) {
  const read = () => meshes.map(({ keeper }) => cpuSeconds(keeper.host.pid));
  const before = read();
  await sleep(ms);
  return read().map((seconds, index) => ((seconds - before[index]) * 1_000) / ms);
}
