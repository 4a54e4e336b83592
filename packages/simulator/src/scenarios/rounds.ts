/**
 * Reproduces the broadcast rounds of iroh-gossip's own tests (`tests/sim.rs`, `simulations/all.toml`). All nodes join
 * through the first node at the same instant. The rounds begin after a warm-up of 20 times the maximum latency. A round
 * ends when every node has received all broadcasts of that round, or after 5 s.
 *
 * Each round measures the relative message redundancy (RMR), the last delivery hop (LDH), the missed deliveries and the
 * duration. The results are summarized as in iroh-gossip, whose tests set limits on the mean values.
 */
import type { GossipConfig } from "@meshwork/protocol";
import { PLAIN } from "../net/profile.js";
import { Cluster } from "../node/cluster.js";

const ROUND_TIMEOUT_MS = 5_000;
const WARM_UP_LATENCIES = 20;

export interface RoundsOptions {
  readonly seed: number;
  readonly nodes: number;
  readonly rounds: number;
  /** Chooses the sender: the same node in all rounds, a random node in each round, or all nodes in every round. */
  readonly senders: "single" | "random" | "all";
  readonly latencyMaxMs: number;
  /** Settings that break gossip on purpose, to test that the simulation's checks notice the damage. */
  readonly spoil?: Partial<GossipConfig>;
}

export function runRounds(options: RoundsOptions) {
  const { seed, nodes, senders, latencyMaxMs, spoil = {} } = options;
  const cluster = new Cluster({ seed, profile: { ...PLAIN, latencyMaxMs }, gossip: spoil });
  const { world } = cluster;
  cluster.bootAll(nodes);
  world.runFor(WARM_UP_LATENCIES * latencyMaxMs);
  const only = world.random.int(nodes);
  const rmr: number[] = [];
  const ldh: number[] = [];
  const durationMs: number[] = [];
  let missed = 0;
  for (let round = 0; round < options.rounds; round++) {
    const from = senders === "all" ? cluster.running().map(({ index }) => index) : [only];
    if (senders === "random") from[0] = world.random.int(nodes);
    const stats = from.map((sender) => cluster.broadcast(sender, `${round}:${sender}`));
    const expected = stats.length * (nodes - 1);
    let received = 0;
    cluster.onFirstDelivery = () => received++;
    world.runFor(ROUND_TIMEOUT_MS, () => received >= expected);
    const payloads = stats.reduce((sum, stat) => sum + stat.payloads, 0);
    rmr.push(payloads / (received - 1) - 1);
    ldh.push(Math.max(...stats.map((stat) => stat.lastDeliveryHop)));
    durationMs.push(Math.max(...stats.map((stat) => stat.durationMs)));
    missed += expected - received;
    cluster.untrack();
  }
  return {
    rmr: summarize(rmr),
    ldh: summarize(ldh),
    durationMs: summarize(durationMs),
    missed,
    trace: world.trace.digest(),
  };
}

export type RoundsResult = ReturnType<typeof runRounds>;

function summarize(values: readonly number[]) {
  return { mean: values.reduce((sum, value) => sum + value, 0) / values.length, max: Math.max(...values) };
}
