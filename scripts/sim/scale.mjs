/**
 * `npm run sim -- scale` simulates boot, broadcast, a failure of 30 % of the nodes, and recovery, for two mesh sizes.
 * With 2,000 nodes, every node keeps a directory. With 10,000 nodes, only 500 keep a directory and list each other. The
 * other 9,500 only forward gossip. A run needs at most 12 GB of memory.
 */
import { LIMITS } from "./cost.mjs";

const SIZES = [
  { nodes: 2_000, directories: 2_000, joinSpacingMs: 20 },
  { nodes: 10_000, directories: 500, joinSpacingMs: 5 },
];
const TARGETS = {
  connectedMs: 30_000,
  /**
   * The time limits for recovering from a mass crash. `everywhere` applies if all nodes keep a directory. `among`
   * applies if most nodes have no directory and only forward gossip. Such a node cannot declare its neighbour dead.
   * Most deaths are then found only when the other nodes periodically check their members, which is slower.
   */
  wholeMs: { everywhere: 60_000, among: 120_000 },
  maxRssBytes: LIMITS.scale.peakBytes,
};

/** If `nodes` is given, only the mesh with that number of nodes is simulated. */
export function scalePlan({ nodes } = {}) {
  const wanted = SIZES.filter((size) => nodes === undefined || size.nodes === nodes);
  return { tasks: wanted.map((size) => ({ kind: "scale", options: { seed: 1, ...size } })), judge };
}

function judge(finished, { check, table }, maxRssBytes = process.resourceUsage().maxRSS * 1_024) {
  const rows = [];
  for (const { task, result, tookMs } of finished) {
    const { nodes, directories } = task.options;
    const id = `${nodes} nodes, ${directories} directories`;
    const { componentsAfterBoot, divergentAfterBoot, deliveredBefore, killed } = result;
    const { connectedAfterMs, deliveredAfter30s, wholeAfterMs, falseDeaths } = result;
    const booted = { componentsAfterBoot, divergentAfterBoot };
    const whole = TARGETS.wholeMs[directories === nodes ? "everywhere" : "among"];
    check(`${id}: one mesh after the boot`, componentsAfterBoot === 1 && divergentAfterBoot === 0, describe(booted));
    check(`${id}: broadcasts reach all`, deliveredBefore === 1, `${deliveredBefore}`);
    const isConnected = connectedAfterMs !== undefined && connectedAfterMs <= TARGETS.connectedMs;
    check(
      `${id}: one component ${TARGETS.connectedMs / 1_000} s after the failure`,
      isConnected,
      `${connectedAfterMs} ms`,
    );
    check(`${id}: broadcasts reach all survivors`, deliveredAfter30s === 1, `${deliveredAfter30s}`);
    const isWhole = wholeAfterMs !== undefined && wholeAfterMs <= whole;
    check(`${id}: directories complete ${whole / 1_000} s after the failure`, isWhole, `${wholeAfterMs} ms`);
    check(`${id}: no false death`, falseDeaths === 0, `${falseDeaths}`);
    rows.push({
      nodes,
      directories,
      lastDeliveryMs: Math.round(result.lastDeliveryMs),
      killed,
      connectedAfterMs,
      deliveredAfter30s,
      wholeAfterMs,
      falseDeaths,
      millionEvents: Math.round(result.events / 1e6),
      virtualSeconds: Math.round(result.virtualMs / 1_000),
      tookSeconds: Math.round(tookMs / 1_000),
    });
  }
  check(`at most ${TARGETS.maxRssBytes / 1e9} GB`, maxRssBytes <= TARGETS.maxRssBytes, `${maxRssBytes} bytes`);
  table("boot, broadcast, failure of 30 %, recovery", rows);
  return { rows, maxRssBytes };
}

function describe(values) {
  return JSON.stringify(values);
}
