/**
 * Runs a very large mesh, which boots, broadcasts, loses 30 % of its nodes at once, and recovers.
 *
 * All nodes take part in gossip. A given number of them, spread evenly, are members with directories. The remaining
 * nodes only monitor their neighbours, like nodes of another gossip implementation. During the boot, records are copied
 * directly into the directories (`DirectoryCopier`).
 */
import { countDivergentDirectories } from "../measure/divergent.js";
import { MembershipWatch } from "../measure/membership-watch.js";
import { components, overlayOf } from "../measure/overlay.js";
import { Cluster } from "../node/cluster.js";
import type { SimMembershipOptions } from "../node/cluster-options.js";

const KILL_SHARE = 0.3;
const BROADCASTS = 5;
const BROADCAST_LIMIT_MS = 5_000;
const LOOK_MS = 1_000;
/**
 * The scenario kills many nodes at once, and sends test broadcasts `TRIED_AFTER_MS` later. The surviving nodes'
 * directories must be correct again within `HEAL_LIMIT_MS`.
 */
const TRIED_AFTER_MS = 30_000;
const HEAL_LIMIT_MS = 180_000;

export interface ScaleOptions {
  readonly seed: number;
  readonly nodes: number;
  /** How many of the nodes are members with a directory. The remaining nodes only gossip. */
  readonly directories: number;
  readonly joinSpacingMs: number;
  /**
   * Plants a bug in the membership protocol. Only tests can use this option, because `npm run sim` runs scenarios on
   * worker threads, which cannot receive functions.
   */
  readonly spoil?: SimMembershipOptions["spoil"];
}

export function runScale(options: ScaleOptions) {
  const { seed, nodes, directories, joinSpacingMs, spoil } = options;
  const stride = nodes / directories;
  const cluster = new Cluster({
    seed,
    membership: { mesh: "scale", ...(spoil === undefined ? {} : { spoil }) },
    ...(directories < nodes ? { isMember: (index: number) => index % stride < 1, probeLinks: true } : {}),
  });
  const watch = new MembershipWatch(cluster);
  const { world } = cluster;
  cluster.bootLongUp(nodes, joinSpacingMs);
  const componentsAfterBoot = components(overlayOf(cluster)).length;
  const divergentAfterBoot = countDivergentDirectories(cluster);
  const before = broadcasts(cluster, "before");

  const everybody = cluster.running().map(({ index }) => index);
  const victims = world.random.sample(everybody, Math.round(nodes * KILL_SHARE));
  const failedAtMs = world.nowMs;
  cluster.killMany(victims);
  let connectedAfterMs: number | undefined;
  let wholeAfterMs: number | undefined;
  const look = () => {
    world.runFor(LOOK_MS);
    const afterMs = world.nowMs - failedAtMs;
    connectedAfterMs = components(overlayOf(cluster)).length === 1 ? (connectedAfterMs ?? afterMs) : undefined;
    wholeAfterMs = countDivergentDirectories(cluster) === 0 ? (wholeAfterMs ?? afterMs) : undefined;
  };
  while (world.nowMs < failedAtMs + TRIED_AFTER_MS) look();
  const after = broadcasts(cluster, "after");
  while (world.nowMs < failedAtMs + HEAL_LIMIT_MS && (connectedAfterMs === undefined || wholeAfterMs === undefined))
    look();
  return {
    componentsAfterBoot,
    /** The number of directories that did not list exactly the running members after the boot. */
    divergentAfterBoot,
    deliveredBefore: before.delivered,
    lastDeliveryMs: before.lastMs,
    killed: victims.length,
    /**
     * The time from the killing of the nodes until the graph of gossip neighbours was connected again and stayed
     * connected. Undefined if the graph was not connected within the scenario's time limit.
     */
    connectedAfterMs,
    deliveredAfter30s: after.delivered,
    /** The time from the killing of the nodes until every directory listed exactly the surviving members. */
    wholeAfterMs,
    falseDeaths: watch.falseDeaths.length,
    virtualMs: world.nowMs,
    events: world.events,
    trace: world.trace.digest(),
  };
}

export type ScaleResult = ReturnType<typeof runScale>;

/**
 * Sends five broadcasts from random nodes, one after another. Returns the mean fraction of nodes that they reached, and
 * the longest time that any delivery took. The function takes up to 25 s of virtual time.
 */
export function broadcasts(cluster: Cluster, label: string): { delivered: number; lastMs: number } {
  const { world } = cluster;
  const running = cluster.running();
  let reached = 0;
  let lastMs = 0;
  for (let count = 0; count < BROADCASTS; count++) {
    const stat = cluster.broadcast(world.random.pick(running).index, `${label}:${count}`);
    world.runFor(BROADCAST_LIMIT_MS, () => stat.deliveries === running.length - 1);
    reached += stat.deliveries / (running.length - 1);
    lastMs = Math.max(lastMs, stat.durationMs);
  }
  cluster.untrack();
  return { delivered: reached / BROADCASTS, lastMs };
}
