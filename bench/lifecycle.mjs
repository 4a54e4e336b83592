/**
 * Measures how fast a cluster starts, stops and recovers, as reported by its console and the nodes' directories. The
 * integration tests check the same behaviour for correctness.
 */
import { detectAbilities, Lab } from "@meshwork/chaos";
import { bootNode } from "@meshwork/node";
import { startCluster } from "../tests/kit/cluster.mjs";
import { joinCluster, listedByConsole } from "../tests/kit/joined-node.mjs";
import { temporaryDirectory } from "../tests/kit/leftovers.mjs";
import { consoleEnv } from "../tests/kit/mesh-command.mjs";
import { GONE, Hosts, nowMs } from "../tests/kit/node-hosts.mjs";
import { isRunning, processesOf } from "../tests/kit/processes.mjs";
import { eventually, HANG_LIMIT_MS, sleep } from "../tests/kit/wait.mjs";
import { elapsed, Slowest } from "./lib/slowest.mjs";

const ENDS = ["SIGTERM", "SIGINT", "SIGKILL", "SIGKILL of its grandparent"];
const BOOT_STEPS = ["identity_loaded", "endpoint_created", "alpn_registered", "gossip_started", "accept_loop_started"];
const NODES = 6;
const CUT_FOR_MS = 8_000;
const STREAM_READERS = 20;

/** What each figure measures, and its limit in milliseconds. The limit applies to the slowest round. */
const BARS = {
  convergedMs: ["a cluster of 18 nodes has converged", 15_000],
  endedMs: ["every process is gone after SIGTERM, SIGINT, SIGKILL of mesh up and of its grandparent", 5_000],
  consoleBackMs: ["the console is back after SIGKILL, with its port, its token and all nodes", 5_000],
  joinedShownMs: ["a node that joined is on the console", 2_000],
  stallNamedMs: ["a boot step that is stuck is named", 10_000],
  deathMs: ["a killed node is out of every directory", 5_000],
  restartMs: ["a node that is started again is in every directory", 20_000],
  completeMs: ["a newcomer has the whole directory, from its first neighbour on", 3_000],
  leaveMs: ["a node that leaves is out of every directory", 15_000],
  healedMs: ["a split mesh is whole again after the link's return", 30_000],
};

export const title = `Lifecycle: clusters of 18 nodes start, lose their console and end in ${ENDS.length} ways; ${NODES} nodes restart and split`;
/** `rounds` is how often nodes are killed, restarted and made to leave. */
export const options = { rounds: 3 };

export async function run({ log, options: { rounds } }) {
  const slowest = new Slowest(BARS);
  const note = (name, ms, about) => {
    slowest.note(name, ms);
    log(`${about}: ${ms.toFixed(0)} ms`);
  };
  for (const end of ENDS) await clusterRound(end, note);
  await membershipRounds(rounds, note);
  const abilities = detectAbilities();
  const missing = [abilities.namespaces, abilities.cuts].find(({ ok }) => !ok);
  if (missing === undefined) await splitRound(abilities, note);
  return {
    ...slowest.result(),
    skipped: missing === undefined ? [] : [{ id: BARS.healedMs[0], reason: missing.detail }],
  };
}

async function clusterRound(end, note) {
  const hasParents = end === ENDS.at(-1);
  const cluster = await startCluster([], {}, { hasParents });
  note("convergedMs", cluster.converged.elapsedMs, "converged");
  if (end === ENDS[0]) {
    const joined = await joinCluster(cluster, "mesh1", "broker", consoleEnv(cluster));
    note("joinedShownMs", await elapsed(() => listedByConsole(cluster, joined.name)), "a joined node is shown");
    joined.child.kill("SIGKILL");
    note("stallNamedMs", await stallsNamedMs(cluster), "each stuck boot step is named");
  } else {
    const { live } = await cluster.api("/api/cluster");
    process.kill(cluster.consolePid, "SIGKILL");
    const isBack = async () => !isRunning(cluster.consolePid) && (await cluster.api("/api/cluster")).live === live;
    note("consoleBackMs", await elapsed(() => eventually("the console is back", isBack)), "the console is back");
  }
  const readers = await streamReaders(cluster);
  const pids = processesOf(cluster.dataDir);
  // Freeze one node as the hardest case, because only SIGKILL ends a frozen process.
  if (end.startsWith("SIGKILL")) process.kill(cluster.nodes.find(({ name }) => name.includes("broker")).pid, "SIGSTOP");
  cluster.child.kill(end.split(" ")[0]);
  const isOver = () => !pids.some(isRunning);
  note("endedMs", await elapsed(() => eventually("every process is gone", isOver)), `all gone after ${end}`);
  await Promise.all(readers);
  await cluster.stop();
}

/** Opens event streams to the console, as its web page does. The console must close these streams when it stops. */
async function streamReaders({ url, token }) {
  const open = () => fetch(new URL("/api/stream", url), { headers: { authorization: `Bearer ${token}` } });
  const responses = await Promise.all(Array.from({ length: STREAM_READERS }, open));
  // A stream may end with an error, because a console that is killed cannot close it properly.
  return responses.map((response) => response.text().catch(() => {}));
}

/**
 * Starts one node per boot step, and blocks each node at its step. Measures how soon the console reports the stalled
 * steps.
 */
async function stallsNamedMs(cluster) {
  const releases = [];
  const boots = BOOT_STEPS.map((held) => {
    const hold = new Promise((resolve) => releases.push(resolve));
    const telemetry = { url: cluster.url, token: cluster.token };
    const node = { mesh: "mesh1", type: typeOf(held), dataDir: temporaryDirectory(), telemetry, sharedProcess: true };
    return bootNode(node, { env: {}, onStep: (step) => (step === held ? hold : undefined) });
  });
  const isNamed = async (held) =>
    (await cluster.api(`/api/traces?errors=true&service=${typeOf(held)}`)).traces.length > 0;
  const ms = await elapsed(() =>
    Promise.all(BOOT_STEPS.map((held) => eventually(`${held} is named`, () => isNamed(held)))),
  );
  for (const release of releases) release();
  for (const node of await Promise.all(boots)) await node.close();
  return ms;
}

const typeOf = (step) => `held-${step.replaceAll("_", "-")}`;

async function membershipRounds(rounds, note) {
  const hosts = new Hosts();
  try {
    const first = await hosts.node({ mesh: "mesh1" });
    const start = { mesh: "mesh1", seeds: [first.seed] };
    const others = await Promise.all(Array.from({ length: NODES - 1 }, () => hosts.node(start)));
    await complete([first, ...others]);
    for (let i = 0; i < rounds; i++) {
      const victim = others.shift();
      const watchers = [first, ...others];
      const killedAtMs = await victim.host.kill();
      note("deathMs", (await heard(watchers, GONE, victim)) - killedAtMs, "killed, and out of every directory");
      const startedAtMs = nowMs();
      const again = await hosts.node({ ...start, dataDir: victim.dataDir });
      const joinedAtMs = await heard(watchers, ["joined"], victim, startedAtMs);
      note("restartMs", joinedAtMs - startedAtMs, "started again, and in every directory");
      const neighbor = await heard([again], ["first-neighbor"]);
      const missing = watchers.filter(({ id }) => !again.known.includes(id));
      const lastAtMs = Math.max(0, ...(await Promise.all(missing.map((node) => heard([again], ["joined"], node)))));
      note("completeMs", Math.max(0, lastAtMs - neighbor), "the newcomer's directory is whole");
      await complete([...watchers, again]);
      const { atMs } = await again.close();
      note("leaveMs", (await heard(watchers, GONE, again, atMs)) - atMs, "left, and out of every directory");
      others.push(await hosts.node(start));
      await complete([first, ...others]);
    }
  } finally {
    await hosts.stop();
  }
}

/** Cuts the network between two lab hosts with three nodes each, and then restores it. */
async function splitRound(abilities, note) {
  const lab = await Lab.up({ hosts: 2, abilities });
  const hosts = new Hosts();
  try {
    const [left, right] = lab.hosts;
    const start = async ({ namespace, address }, seeds) =>
      (await hosts.spawn({}, namespace)).start({ mesh: "mesh1", seeds, bind: `${address}:0` });
    const first = await start(left, []);
    const others = await Promise.all([left, left, right, right, right].map((host) => start(host, [first.seed])));
    const nodes = [first, ...others];
    await complete(nodes);
    await lab.links.both(left, right, { cut: true });
    for (const half of [nodes.slice(0, 3), nodes.slice(3)]) await complete(half);
    await sleep(CUT_FOR_MS);
    await lab.links.both(left, right, {});
    note("healedMs", await elapsed(() => complete(nodes)), "the halves are one mesh again");
  } finally {
    await hosts.stop();
    await lab.down();
  }
}

/**
 * Waits until every node in `watchers` has reported a membership change whose kind is in `kinds`. Returns the time of
 * the last report. If the node `about` is given, the change must concern that node.
 */
async function heard(watchers, kinds, about, sinceMs = 0) {
  const fits = ({ kind, id }) => kinds.includes(kind) && (about === undefined || id === about.id);
  const options = { sinceMs, timeoutMs: HANG_LIMIT_MS };
  const changes = await Promise.all(watchers.map((node) => node.until(`${kinds}`, fits, options)));
  return Math.max(...changes.map(({ atMs }) => atMs));
}

/** Waits until each node's directory lists all of `nodes` and no other node. */
const complete = (nodes) =>
  eventually("the directories are complete", () =>
    nodes.every(({ listed }) => listed.size === nodes.length && nodes.every(({ id }) => listed.has(id))),
  );
