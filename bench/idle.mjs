/**
 * Measures what an idle node costs in a cluster of 18: CPU over 60 s, memory and new connections (wire.mjs counts its
 * traffic). It then compares the CPU use with that of an earlier version. Finally, it compares nodes that have idle
 * topics with nodes that have no topics.
 */
import { startCluster } from "../tests/kit/cluster.mjs";
import { eventually, sleep } from "../tests/kit/wait.mjs";
import { compareIdle } from "./lib/idle-beside.mjs";
import { compareTopics } from "./lib/idle-topics.mjs";
import { cpuSeconds, memory, threads } from "./lib/proc.mjs";
import { mean, round } from "./lib/stats.mjs";

const SETTLE_S = 20;
const WINDOW_S = 60;

export const title = "Idle: 18 node processes in two meshes, no traffic, 60 s";

export async function run({ log }) {
  const { figures, checks, goals } = await measureCluster(log);
  const { ratio, nowCores, earlierCores } = await compareIdle(log);
  const topics = await compareTopics(log);
  return {
    figures: { ...figures, idleCoresBesideEarlier: `${nowCores} : ${earlierCores}`, idleCoresToEarlier: ratio, topics },
    checks,
    goals: [
      ...goals,
      { id: "idle CPU per node ≤ 0.7 of commit fc2857f", ok: ratio <= 0.7 },
      // The limit allows for noise: the measured CPU use of two identical meshes differs by up to 5 %.
      { id: "silent topics cost no idle CPU (≤ 1.05 ×)", ok: topics.with.cores <= 1.05 * topics.without.cores },
    ],
  };
}

async function measureCluster(log) {
  const cluster = await startCluster(["--no-traffic"]);
  try {
    log(`converged in ${cluster.converged.elapsedMs} ms; settling ${SETTLE_S} s`);
    await sleep(SETTLE_S * 1_000);
    const before = await read(cluster);
    // Reading the statistics makes the console subscribe to the nodes for a while. Wait until that subscription ends,
    // so that its cost is not measured.
    await sleep(12_000);
    const processes = cluster.nodes.map(({ name, pid }) => ({ name, pid, cpu: cpuSeconds(pid) }));
    const startMs = performance.now();
    log(`measuring ${WINDOW_S} s`);
    await sleep(WINDOW_S * 1_000);
    const seconds = (performance.now() - startMs) / 1_000;
    const rows = processes.map(({ name, pid, cpu }) => ({
      name,
      cores: (cpuSeconds(pid) - cpu) / seconds,
      ...memory(pid),
      threads: threads(pid),
    }));
    const after = await read(cluster);
    const flow = rows.map(({ name }) => {
      const [was, now] = [before.get(name), after.get(name)];
      const seconds = (now.uptimeMs - was.uptimeMs) / 1_000;
      const opened = now.connectionsOpened - was.connectionsOpened;
      return { opened: opened / (seconds / 60) };
    });
    const nodes = rows.filter((row) => !row.name.includes(".console."));
    const most = (key) => Math.max(...nodes.map((row) => row[key]));
    return {
      figures: {
        idleCoresMean: round(mean(nodes.map((row) => row.cores)), 5),
        idleCoresMax: round(most("cores"), 5),
        rssMBMax: round(most("rssMB"), 1),
        pssMBMean: round(mean(nodes.map((row) => row.pssMB)), 1),
        pssMBMax: round(most("pssMB"), 1),
        threadsMax: most("threads"),
        connectionsOpenedPerMinuteMean: round(mean(flow.map((row) => row.opened)), 2),
        connectionsOpenedPerMinuteMax: round(Math.max(...flow.map((row) => row.opened)), 2),
        bootMsMean: round(mean(cluster.nodes.map((node) => node.bootMs)), 0),
        bootMsMax: round(Math.max(...cluster.nodes.map((node) => node.bootMs)), 0),
        convergedMs: cluster.converged.elapsedMs,
      },
      checks: [
        // One of these checks allows an idle node two new connections a minute, instead of none. Even an idle node
        // opens temporary connections, for gossip's peer exchanges (shuffles) and for periodic checks.
        { id: "idle CPU per node ≤ 0.005 core", ok: mean(nodes.map((row) => row.cores)) <= 0.005 },
        { id: "PSS per process ≤ 35 MB", ok: most("pssMB") <= 35 },
        { id: "RSS per process ≤ 90 MB", ok: most("rssMB") <= 90 },
        {
          id: "no idle connections beyond the shuffle's (mean ≤ 2 a minute)",
          ok: mean(flow.map((row) => row.opened)) <= 2,
        },
        { id: "converged ≤ 15 s", ok: cluster.converged.elapsedMs <= 15_000 },
      ],
      goals: [{ id: "idle CPU per node ≤ 0.003 core (mean)", ok: mean(nodes.map((row) => row.cores)) <= 0.003 }],
    };
  } finally {
    await cluster.stop();
  }
}

/**
 * Returns the statistics of all nodes, keyed by node name. The first request makes the console subscribe to the nodes'
 * statistics, which then arrive within two seconds.
 */
const read = (cluster) =>
  eventually("figures of all nodes", async () => {
    const { nodes } = await cluster.api("/api/nodes");
    return nodes.every(({ frames }) => frames !== null) && new Map(nodes.map((node) => [node.name, node]));
  });
