/**
 * Kills and freezes nodes in two meshes, which together have 18 processes. Measures how soon the survivors' directories
 * drop a killed node, and checks that they keep a node that was frozen for two seconds.
 */
import { Random } from "../packages/protocol/dist/testing/index.js";
import { GONE } from "../tests/kit/node-hosts.mjs";
import { sleep } from "../tests/kit/wait.mjs";
import { percentile, round } from "./lib/stats.mjs";
import { TwoMeshes } from "./lib/two-meshes.mjs";

/**
 * How long a surviving node may take to notice that another node was killed. After this time, the death counts as
 * undetected.
 */
const NOTICE_TIMEOUT_MS = 30_000;
const FROZEN_MS = 2_000;
/**
 * How long the benchmark waits after a node was frozen. If the freeze makes any node declare a death, that happens
 * within this time.
 */
const AFTERMATH_MS = 6_000;

export const title = "Membership: 18 node processes in two meshes; kills and freezes";
export const options = { kills: 30, freezes: 10, seed: 1 };

export async function run({ log, options: { kills, freezes, seed } }) {
  const random = new Random(seed);
  const meshes = new TwoMeshes(random);
  try {
    await meshes.start();
    await sleep(5_000);
    const killed = await killPhase(meshes, { kills, random, log });
    const frozen = await freezePhase(meshes, { freezes, random, log });
    return {
      figures: { kill: killed, freeze: frozen },
      checks: [
        { id: "killed → out of every survivor's directory ≤ 5,000 ms (p99)", ok: killed.everywhereP99Ms <= 5_000 },
        {
          id: "every survivor received every death, signed by two nodes",
          ok: killed.missed + killed.otherwise === 0,
        },
        { id: "no running node was declared dead", ok: killed.falseDeaths + frozen.falseDeaths === 0 },
        { id: "no dead node was listed again", ok: killed.resurrected === 0 },
        { id: "at most 3 obituaries per death", ok: killed.obituariesMax <= 3 },
      ],
      goals: [
        { id: "newcomer complete ≤ 1,000 ms after its first neighbour (max)", ok: killed.completeMaxMs <= 1_000 },
      ],
    };
  } finally {
    await meshes.stop();
  }
}

async function killPhase(meshes, { kills, random, log }) {
  const found = { members: [], observers: [], first: [], everywhere: [], obituaries: [], complete: [] };
  const sums = { missed: 0, otherwise: 0, falseDeaths: 0, resurrected: 0 };
  for (let i = 0; i < kills; i++) {
    // Wait for a random time, so that the kill falls anywhere between two probes of the failure detector.
    await sleep(1_000 * random.next());
    const victim = random.pick(meshes.nodes);
    const watchers = meshes.watchers(victim);
    const killedAtMs = await meshes.kill(victim);
    const noticed = await Promise.all(watchers.map((watcher) => goneEvent(watcher, victim, killedAtMs)));
    const delaysMs = noticed.map((event) => (event === undefined ? Number.POSITIVE_INFINITY : event.atMs - killedAtMs));
    for (const [j, delayMs] of delaysMs.entries()) {
      found[meshes.isObserver(watchers[j], victim) ? "observers" : "members"].push(delayMs);
    }
    found.first.push(Math.min(...delaysMs));
    found.everywhere.push(Math.max(...delaysMs));
    const told = noticed.filter((event) => event !== undefined);
    found.obituaries.push(new Set(told.filter(({ by }) => by !== undefined).map(({ by }) => by.join())).size);
    sums.missed += noticed.length - told.length;
    sums.otherwise += told.filter(({ kind, by }) => kind !== "dead" || new Set(by).size !== 2).length;
    sums.resurrected += await countListed(watchers, victim);
    sums.falseDeaths += countGone(watchers, (id) => id !== victim.id, killedAtMs);
    const newcomer = await meshes.respawn(victim);
    await meshes.converged();
    found.complete.push(completeAfterMs(newcomer, meshes));
    log(
      `kill ${i + 1}: ${victim.name} out of the first directory after ${ms(found.first.at(-1))}, of all ${watchers.length}` +
        ` after ${ms(found.everywhere.at(-1))}; obituaries: ${found.obituaries.at(-1)}; back and complete ${ms(found.complete.at(-1))}`,
    );
  }
  const all = [...found.members, ...found.observers];
  return {
    p50Ms: round(percentile(all, 0.5), 0),
    p99Ms: round(percentile(all, 0.99), 0),
    maxMs: round(Math.max(...all), 0),
    membersP99Ms: round(percentile(found.members, 0.99), 0),
    observersP99Ms: round(percentile(found.observers, 0.99), 0),
    firstP50Ms: round(percentile(found.first, 0.5), 0),
    firstMaxMs: round(Math.max(...found.first), 0),
    everywhereP50Ms: round(percentile(found.everywhere, 0.5), 0),
    everywhereP99Ms: round(percentile(found.everywhere, 0.99), 0),
    obituariesMean: round(found.obituaries.reduce((sum, count) => sum + count, 0) / kills, 2),
    obituariesMax: Math.max(...found.obituaries),
    completeP50Ms: round(percentile(found.complete, 0.5), 0),
    completeMaxMs: round(Math.max(...found.complete), 0),
    kills,
    events: all.length,
    ...sums,
  };
}

async function freezePhase(meshes, { freezes, random, log }) {
  let falseDeaths = 0;
  const suspectedBy = [];
  for (const node of random.sample(meshes.nodes, freezes)) {
    const watchers = meshes.watchers(node);
    const frozenAtMs = node.host.freeze();
    await sleep(FROZEN_MS);
    node.host.thaw();
    await sleep(AFTERMATH_MS);
    const suspecting = watchers.filter((watcher) =>
      since(watcher, frozenAtMs).some(({ kind }) => kind === "suspected"),
    );
    // The frozen node itself must not declare the others dead either.
    const deaths = countGone([...watchers, node], () => true, frozenAtMs);
    suspectedBy.push(suspecting.length);
    falseDeaths += deaths;
    log(`freeze: ${node.name} suspected by ${suspecting.length}, deaths: ${deaths}`);
    await meshes.converged();
  }
  return { freezes, falseDeaths, suspectedByMax: Math.max(0, ...suspectedBy) };
}

async function goneEvent(watcher, victim, sinceMs) {
  try {
    const fits = ({ kind, id }) => GONE.includes(kind) && id === victim.id;
    return await watcher.until("the death", fits, { sinceMs, timeoutMs: NOTICE_TIMEOUT_MS });
  } catch {
    return undefined;
  }
}

/** Counts the nodes in `watchers` whose directory still lists `victim`. */
async function countListed(watchers, victim) {
  const directories = await Promise.all(watchers.map((watcher) => watcher.directory()));
  return directories.filter((entries) => entries.some(({ id }) => id === victim.id)).length;
}

const since = (node, atMs) => node.changes.filter((entry) => entry.atMs >= atMs);

function countGone(watchers, concerns, sinceMs) {
  return watchers.flatMap((watcher) =>
    since(watcher, sinceMs).filter(({ kind, id }) => GONE.includes(kind) && concerns(id)),
  ).length;
}

/** Returns the time from when a new node gets its first neighbour until the new node's directory lists all members. */
function completeAfterMs(newcomer, meshes) {
  const first = newcomer.changes.find(({ kind }) => kind === "first-neighbor");
  if (first === undefined) return Number.POSITIVE_INFINITY;
  const missing = new Set(meshes.nodes.filter(({ mesh }) => mesh === newcomer.mesh).map(({ id }) => id));
  for (const id of newcomer.known) missing.delete(id);
  if (missing.size === 0) return 0;
  for (const { kind, id, atMs } of newcomer.changes) {
    if (kind === "joined" && missing.delete(id) && missing.size === 0) return Math.max(0, atMs - first.atMs);
  }
  return Number.POSITIVE_INFINITY;
}

const ms = (value) => (Number.isFinite(value) ? `${value.toFixed(0)} ms` : "never");
