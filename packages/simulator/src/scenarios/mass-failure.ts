/**
 * Lets a gossip swarm settle, and then kills a fraction of its nodes at once. Measures how long the survivors take to
 * form a connected graph again, and how many survivors a broadcast reaches (compare HyParView §5.2–5.3, figures 2 and
 * 4). A killed process does not close its connections, so its neighbours notice the death only by probing it, which
 * takes 3.7 s.
 */
import type { GossipConfig } from "@meshwork/protocol";
import { components, overlayOf } from "../measure/overlay.js";
import { Cluster } from "../node/cluster.js";
import { broadcasts } from "./scale.js";

const CYCLE_MS = 60_000;
const WARM_UP_MS = 5 * CYCLE_MS;
const JOIN_SPACING_MS = 100;

export interface MassFailureOptions {
  readonly seed: number;
  readonly nodes: number;
  readonly killShare: number;
  /** How long a dial to a dead node takes. Default: 5 s. */
  readonly dialTimeoutMs?: number;
  /** Breaks gossip on purpose, to test that the checks notice it. */
  readonly spoil?: Partial<GossipConfig>;
}

export interface MassFailureResult {
  /**
   * The time from the failure until the survivors formed a connected graph again and stayed connected. Undefined if
   * that took more than two minutes (twice `CYCLE_MS`).
   */
  readonly connectedAfterMs: number | undefined;
  /** The mean fraction of the survivors that a broadcast reaches, 30 s and two minutes after the failure. */
  readonly deliveredAfter30s: number;
  readonly deliveredAfterTwoCycles: number;
  readonly trace: string;
}

export function runMassFailure(options: MassFailureOptions): MassFailureResult {
  const { seed, nodes, killShare, dialTimeoutMs, spoil = {} } = options;
  const cluster = new Cluster({
    seed,
    profile: dialTimeoutMs === undefined ? {} : { dialTimeoutMs },
    gossip: spoil,
    probeLinks: true,
  });
  const { world } = cluster;
  cluster.bootSequentially(nodes, JOIN_SPACING_MS);
  world.runFor(WARM_UP_MS);
  const everybody = cluster.running().map(({ index }) => index);
  cluster.killMany(world.random.sample(everybody, Math.round(nodes * killShare)));
  const failedAtMs = world.nowMs;
  let connectedAfterMs: number | undefined;
  const look = (untilMs: number) => {
    while (world.nowMs < failedAtMs + untilMs) {
      world.runFor(1_000);
      const connected = components(overlayOf(cluster)).length === 1;
      if (!connected) connectedAfterMs = undefined;
      else connectedAfterMs ??= world.nowMs - failedAtMs;
    }
  };
  look(30_000);
  const deliveredAfter30s = broadcasts(cluster, "30 s").delivered;
  look(2 * CYCLE_MS);
  const deliveredAfterTwoCycles = broadcasts(cluster, "two cycles").delivered;
  return { connectedAfterMs, deliveredAfter30s, deliveredAfterTwoCycles, trace: world.trace.digest() };
}
