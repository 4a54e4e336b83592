/**
 * Tests gossip and membership under random faults. Each random seed determines a mesh size, a network, and which kinds
 * of faults are enabled (Groce et al., "Swarm Testing", ISSTA 2012). In the first phase, faults are injected and
 * invariants are checked. In the second phase, all faults end, and the survivors must form one mesh again within
 * `HEAL_MS`. TigerBeetle's simulator calls these the safety phase and the liveness phase.
 *
 * These invariants are checked every 5 s of virtual time:
 * 1. A node's active view (its neighbours) and passive view (its spare peers) are disjoint, stay within their
 * capacities, and never contain the node itself.
 * 2. Every peer to which a node forwards or announces broadcasts (Plumtree's eager and lazy peers) is one of its
 * neighbours.
 * 3. While a node's process runs, the record versions in its directory never decrease.
 * 4. A directory holds only members that exist, and a node's own record comes from its current process.
 * 5. No collection exceeds its size limit.
 *
 * A running and reachable node must never be declared dead or expire (see measure/membership-watch.ts). This check is
 * suspended during a partition of the mesh, because each side then rightly declares the other side's nodes dead. It
 * stays suspended for 20 s afterwards, because those obituaries may still spread. The state machines for gossip and
 * membership also check their own invariants, and throw if one is violated.
 *
 * The mesh has recovered when all of the following hold:
 * - The graph of gossip neighbours is connected.
 * - No neighbour relation has been one-sided for more than 23 s.
 * - Every directory holds exactly the newest records of the running nodes.
 * - No node is suspected.
 * - Broadcasts reach all nodes.
 */
import { compareListing, DEFAULT_GOSSIP_CONFIG, OBSERVER_PLACES } from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
import { HEAL_MS, JOIN_MS } from "../core/times.js";
import { MembershipWatch } from "../measure/membership-watch.js";
import { components, oneSidedLinks, overlayOf } from "../measure/overlay.js";
import { QUIC } from "../net/profile.js";
import { Cluster } from "../node/cluster.js";
import type { SimNode } from "../node/sim-node.js";
import { FAULT_KINDS, type FaultKind, injectFault } from "./random-faults.js";

const MAX_NODES = 50;
const MAX_FAULTY_MS = 180_000;
const INVARIANTS_EVERY_MS = 5_000;
/**
 * A neighbour relation that only one node knows of is repaired after 9 s, or dropped after 18 s. If it is still
 * one-sided after this time, the repair has failed.
 */
const ONE_SIDED_MS = 23_000;
/** Obituaries that were issued during a partition can still take effect for this long after the partition has ended. */
const AFTER_SPLIT_MS = 20_000;

export interface SwarmOptions {
  readonly seed: number;
  /** The kinds of faults to choose from. All by default. */
  readonly kinds?: readonly FaultKind[];
  /** The number of observers that run in addition to the members. Faults affect the observers as well. */
  readonly observers?: number;
  /** Breaks something on purpose after the mesh has settled and before the faults, to test that the checks notice it. */
  readonly spoil?: (cluster: Cluster) => void;
}

export function runSwarm(options: SwarmOptions) {
  return new Swarm(options).run();
}

class Swarm {
  readonly #random: Random;
  readonly #cluster: Cluster;
  readonly #watch: MembershipWatch;
  readonly #kinds: readonly FaultKind[];
  /** The number of members. The first `#nodes` hosts run members, and the remaining hosts run observers. */
  readonly #nodes: number;
  readonly #hosts: number;
  readonly #spoil: (cluster: Cluster) => void;
  readonly #violations: string[] = [];
  readonly #unrecovered: string[] = [];
  /** For each neighbour relation that only one of its nodes knows of, the time since which it has been one-sided. */
  #oneSidedSinceMs = new Map<string, number>();
  readonly #oldOneSided = new Set<string>();
  /**
   * For each process and each member, the newest version of the member's record that the process has seen. It is used
   * to check that versions never go backwards (invariant 3).
   */
  readonly #seen = new Map<string, { generation: number; sequence: number }>();
  /**
   * A restarted node may find its record from before the restart in its own directory, and must replace it within two
   * seconds. This set holds the nodes that still had that old record at the last check.
   */
  #outdated = new Set<string>();
  readonly #splits: { readonly fromMs: number; readonly untilMs: number }[] = [];
  #faults = 0;
  #faultyUntilMs = 0;

  constructor(options: SwarmOptions) {
    this.#random = new Random(options.seed, 0x5741);
    const random = this.#random;
    const chosen = (options.kinds ?? FAULT_KINDS).filter(() => random.chance(0.4));
    this.#kinds = chosen.length > 0 ? chosen : ["kill"];
    this.#spoil = options.spoil ?? (() => {});
    this.#nodes = 3 + random.int(MAX_NODES - 2);
    this.#hosts = this.#nodes + (options.observers ?? 0);
    this.#cluster = new Cluster({
      seed: options.seed,
      profile: {
        ...QUIC,
        latencyMinMs: random.pick([0.2, 1, 10]),
        latencyMaxMs: random.pick([10, 50, 150]),
        jitterMs: random.pick([0, 5, 50]),
      },
      membership: { mesh: "swarm" },
      observes: (index) => index >= this.#nodes,
    });
    this.#watch = new MembershipWatch(this.#cluster);
  }

  run() {
    let recoveredAfterMs: number | undefined;
    try {
      this.#boot();
      this.#faultyPhase();
      recoveredAfterMs = this.#livenessPhase();
    } catch (error) {
      this.#violations.push(`${this.#at()}: ${(error as Error).stack ?? String(error)}`);
    }
    this.#reportFalseDeaths();
    const { world } = this.#cluster;
    return {
      nodes: this.#nodes,
      kinds: this.#kinds,
      faults: this.#faults,
      /** Violated invariants with their virtual time. */
      violations: this.#violations,
      /** The problems that remained after all faults had ended and the mesh had had time to recover. */
      unrecovered: this.#unrecovered,
      recoveredAfterMs,
      virtualMs: world.nowMs,
      events: world.events,
      trace: world.trace.digest(),
    };
  }

  #boot(): void {
    const cluster = this.#cluster;
    cluster.addHosts(this.#hosts);
    const together = this.#random.chance(0.5);
    for (let index = 0; index < this.#hosts; index++) {
      cluster.boot(index, index === 0 ? [] : [0]);
      if (!together) cluster.world.runFor(this.#random.between(0, 500));
    }
    if (this.#kinds.includes("skew")) {
      for (const host of cluster.world.hosts) host.clockRate = this.#random.between(0.95, 1.05);
    }
    cluster.world.runFor(JOIN_MS);
    this.#spoil(cluster);
  }

  #faultyPhase(): void {
    const { world } = this.#cluster;
    this.#faultyUntilMs = world.nowMs + this.#random.between(30_000, MAX_FAULTY_MS);
    const meanGapMs = this.#random.pick([500, 2_000, 10_000]);
    let nextLookMs = world.nowMs + INVARIANTS_EVERY_MS;
    while (world.nowMs < this.#faultyUntilMs) {
      world.runFor(Math.min(this.#random.between(0, 2 * meanGapMs), INVARIANTS_EVERY_MS));
      this.#inject(this.#random.pick(this.#kinds));
      if (world.nowMs < nextLookMs) continue;
      this.#checkInvariants();
      nextLookMs = world.nowMs + INVARIANTS_EVERY_MS;
    }
  }

  #inject(kind: FaultKind): void {
    const cluster = this.#cluster;
    const { world } = cluster;
    const random = this.#random;
    const running = cluster.running();
    const one = random.pick(running).index;
    const other = random.int(this.#hosts);
    // At least half of the members keep running, because an almost empty mesh tests nothing.
    const isSpare = cluster.observes(one) || cluster.members().length > Math.max(2, this.#nodes / 2);
    const durationMs = random.between(100, 20_000);
    this.#faults++;
    // Shorten a fault that holds frames back, so that it ends with the scenario's phase of faults (`#faultyUntilMs`).
    // This must be done in advance, because the arrival time of a frame in transit cannot be changed later.
    const clogMs = Math.min(durationMs, Math.max(0, this.#faultyUntilMs - world.nowMs));
    injectFault(kind, { cluster, random, one, other, isSpare, durationMs, clogMs });
    if (kind === "partition" || kind === "one-way-partition")
      this.#splits.push({ fromMs: world.nowMs, untilMs: world.nowMs + durationMs + AFTER_SPLIT_MS });
  }

  #livenessPhase(): number | undefined {
    const cluster = this.#cluster;
    const { world } = cluster;
    cluster.network.paths.healAll();
    for (const host of world.hosts) {
      host.processor = undefined;
      cluster.network.thaw(host.index);
    }
    if (this.#kinds.includes("restart")) {
      for (let index = 0; index < this.#hosts; index++) {
        if (cluster.nodes[index] === undefined) cluster.boot(index, cluster.contactsFor(index, this.#random));
      }
    }
    const healedAtMs = world.nowMs;
    let wrong: string[] = [];
    while (world.nowMs < healedAtMs + HEAL_MS) {
      world.runFor(1_000);
      wrong = this.#findDifferences();
      if (wrong.length === 0 && this.#oneSidedSinceMs.size === 0) break;
    }
    this.#checkInvariants();
    if (wrong.length > 0) {
      this.#unrecovered.push(...wrong.map((what) => `${this.#at()}: ${what}`));
      return undefined;
    }
    const recoveredAfterMs = world.nowMs - healedAtMs;
    const running = cluster.running();
    const stat = cluster.broadcast(this.#random.pick(running).index, "alive");
    world.runFor(10_000, () => stat.deliveries === running.length - 1);
    if (stat.deliveries < running.length - 1) {
      this.#unrecovered.push(`${this.#at()}: a broadcast reached ${stat.deliveries} of ${running.length - 1}`);
    }
    return recoveredAfterMs;
  }

  #findDifferences(): string[] {
    const cluster = this.#cluster;
    const { nowMs } = cluster.world;
    const overlay = overlayOf(cluster);
    const found: string[] = [];
    const parts = components(overlay);
    if (parts.length > 1) found.push(`components of ${parts.join(", ")}`);
    const oneSided = oneSidedLinks(overlay);
    this.#oneSidedSinceMs = new Map(oneSided.map((link) => [link, this.#oneSidedSinceMs.get(link) ?? nowMs]));
    for (const link of oneSided) {
      if (nowMs - this.#oneSidedSinceMs.get(link)! > ONE_SIDED_MS) this.#oldOneSided.add(link);
    }
    if (this.#oldOneSided.size > 0) found.push(`one-sided links ${[...this.#oldOneSided].join(" ")}`);
    const lister = { mesh: cluster.topic };
    const members = cluster.members().map(({ id, index, membership }) => ({ id, index, ...lister, membership }));
    const newest = new Map(members.map(({ id, membership }) => [id, membership!.machine.version]));
    const missing: string[] = [];
    const surplus: string[] = [];
    const suspected: string[] = [];
    for (const { index, membership } of cluster.running()) {
      const entries = new Map(membership!.directory.entries().map((entry) => [entry.id, entry]));
      const has = (id: string) => {
        const { generation, sequence } = entries.get(id)?.record ?? {};
        return generation === newest.get(id)?.generation && sequence === newest.get(id)?.sequence;
      };
      const found = compareListing(lister, { size: entries.size, has, keys: () => entries.keys() }, members);
      missing.push(...found.lacks.map((peer) => `${index} of ${peer.index}`));
      surplus.push(...found.surplus.map((id) => `${cluster.indexOf(id)} at ${index}`));
      for (const { id, suspectedSinceMs } of entries.values())
        if (suspectedSinceMs !== undefined) suspected.push(`${cluster.indexOf(id)} by ${index}`);
    }
    if (missing.length > 0)
      found.push(`not the newest record at ${missing.slice(0, 5).join(", ")} (${missing.length} in all)`);
    if (suspected.length > 0) found.push(`suspected: ${suspected.slice(0, 5).join(", ")} (${suspected.length} in all)`);
    if (surplus.length > 0) found.push(`still listed: ${surplus.slice(0, 5).join(", ")} (${surplus.length} in all)`);
    return found;
  }

  /** Reports running and reachable nodes that were declared dead or expired. */
  #reportFalseDeaths(): void {
    const isOfSplit = (atMs: number) => this.#splits.some(({ fromMs, untilMs }) => atMs >= fromMs && atMs <= untilMs);
    for (const { observer, accused, by, atMs } of this.#watch.falseDeaths) {
      if (isOfSplit(atMs)) continue;
      const who = `${accused} dead at ${observer}, by ${by.join(" and ")}`;
      this.#violations.push(`${(atMs / 1_000).toFixed(1)} s: false death of ${who}`);
    }
    const { falseExpiries } = this.#watch;
    if (falseExpiries > 0 && this.#splits.length === 0)
      this.#violations.push(`${this.#at()}: ${falseExpiries} running nodes have expired`);
  }

  #checkInvariants(): void {
    const before = this.#outdated;
    this.#outdated = new Set();
    for (const node of this.#cluster.running()) this.#checkNode(node, before);
  }

  #checkNode(node: SimNode, outdated: ReadonlySet<string>): void {
    const { router, index } = node;
    const { topic } = this.#cluster;
    const { activeViewCapacity, passiveViewCapacity } = DEFAULT_GOSSIP_CONFIG;
    const carriers = router.activeView(topic).filter((id) => !this.#cluster.observes(this.#cluster.indexOf(id)));
    const active = router.activeView(topic);
    const passive = router.passiveView(topic);
    const fail = (what: string) => this.#violations.push(`${this.#at()}: node ${index}: ${what}`);
    if (active.includes(node.id) || passive.includes(node.id)) fail("own id in a view");
    if (active.some((id) => passive.includes(id))) fail("a peer is in both views");
    const observers = active.length - carriers.length;
    const isWithin = carriers.length <= activeViewCapacity && observers <= OBSERVER_PLACES;
    if (!isWithin || passive.length > passiveViewCapacity) fail("a view is too large");
    for (const peer of [...router.eagerPeers(topic), ...router.lazyPeers(topic)]) {
      if (!active.includes(peer)) fail("an eager or lazy peer is no neighbour");
    }
    const { directory } = node.membership!;
    if (directory.size > this.#nodes) fail(`${directory.size} members of ${this.#nodes}`);
    if ((node.membership!.sizes().syncSessions ?? 0) > 32) fail("too many sync sessions");
    const own = directory.get(node.id);
    const life = `${index}/${node.host.life}`;
    if (
      own !== undefined &&
      own.record.generation !== node.membership!.machine.version.generation &&
      !node.host.frozen
    ) {
      this.#outdated.add(life);
      if (own.record.generation > node.membership!.machine.version.generation || outdated.has(life))
        fail("the node's own record belongs to another life");
    }
    for (const { id, record } of directory.entries()) {
      const key = `${life}/${id}`;
      const before = this.#seen.get(key);
      const { generation, sequence } = record;
      if (before !== undefined) {
        const back = generation < before.generation || (generation === before.generation && sequence < before.sequence);
        if (back) fail(`directory went back from ${before.generation}.${before.sequence} to ${generation}.${sequence}`);
      }
      this.#seen.set(key, { generation, sequence });
    }
  }

  #at(): string {
    return `${(this.#cluster.world.nowMs / 1_000).toFixed(1)} s`;
  }
}
