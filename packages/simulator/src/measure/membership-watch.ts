/**
 * Compares the directories of a cluster with the true state of its nodes. It records which nodes were killed, and when
 * each survivor learned of each death. It also counts the obituary broadcasts and the false deaths.
 *
 * A death is false if the member was running and reachable for the whole 4 s before it was declared dead. "Reachable"
 * includes a path through another live member. The death is false even if the declaring node was frozen itself. If a
 * member has restarted, a death that concerns its previous process is never false.
 *
 * The simulation scenario owns this object. There can be only one such object per cluster, because the constructor
 * overwrites `cluster.watch`.
 */
import type { DirectoryChange, DirectoryEntry, NodeRecord } from "@meshwork/protocol";
import type { Cluster } from "../node/cluster.js";
import { bootNonceOf } from "../node/simulated-port.js";
import { Histogram } from "./histogram.js";

const FALSE_DEATH_MS = 4_000;
/**
 * It is a mistake to expire a member that has been running and reachable for this long. Such an expiry is counted in
 * `falseExpiries`.
 */
const FALSE_EXPIRY_MS = 70_000;
const STUCK_MS = 1_000;

interface Death {
  readonly victim: number;
  readonly atMs: number;
  /** The nodes that were running when the victim died. */
  readonly survivors: readonly number[];
  readonly knownAtMs: Map<number, number>;
}

export interface FalseDeath {
  /** The node that marked the node `accused` as dead. */
  readonly observer: number;
  readonly accused: number;
  readonly by: readonly number[];
  readonly atMs: number;
}

export class MembershipWatch {
  readonly falseDeaths: FalseDeath[] = [];
  /** How often a running member was removed from a directory because no refresh of its record arrived. */
  falseExpiries = 0;
  suspicions = 0;
  /** How often a node has marked a member as dead, rightly or wrongly. */
  marks = 0;
  /**
   * Each measurement is the time for which a node was missing from one directory, after it was declared dead without
   * having been killed.
   */
  readonly absencesMs = new Histogram();
  readonly #absentSinceMs = new Map<string, number>();
  readonly #mistakes = new Set<string>();
  /**
   * For each obituary, the nodes that have issued it. The map's key consists of the node that was declared dead, and
   * the generation and sequence number of that node's record.
   */
  readonly #floods = new Map<string, Set<number>>();
  readonly #deaths = new Map<string, Death>();
  readonly #cluster: Cluster;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    cluster.network.paths.historyMs = FALSE_EXPIRY_MS;
    cluster.watch = {
      change: (node, change) => this.#changed(node, change),
      obituary: (issuer, { accused, generation, sequence }) => {
        const key = `${keyOf(cluster.indexOf(accused), generation)}.${sequence}`;
        const issuers = this.#floods.get(key) ?? new Set();
        this.#floods.set(key, issuers.add(issuer));
      },
    };
  }

  /** Kills all victims at the same instant (SIGKILL). */
  kill(victims: readonly number[]): void {
    const { world } = this.#cluster;
    const killed = new Set(victims);
    const survivors = this.#cluster.running().flatMap(({ index }) => (killed.has(index) ? [] : [index]));
    for (const victim of victims) {
      const generation = this.#cluster.nodes[victim]!.membership!.machine.version.generation;
      this.#deaths.set(keyOf(victim, generation), { victim, atMs: world.nowMs, survivors, knownAtMs: new Map() });
      this.#cluster.kill(victim);
    }
  }

  /** The number of nodes that were declared dead without having been killed, including frozen nodes. */
  get mistakes(): number {
    return this.#mistakes.size;
  }

  #returned(node: number, accused: number): void {
    const key = `${node}/${accused}`;
    const sinceMs = this.#absentSinceMs.get(key);
    if (sinceMs !== undefined) this.absencesMs.add(this.#cluster.world.nowMs - sinceMs);
    this.#absentSinceMs.delete(key);
  }

  /** The times from each death until each survivor learned of it. */
  detections(): Histogram {
    const histogram = new Histogram();
    for (const ms of this.detectionsMs()) histogram.add(ms);
    return histogram;
  }

  /**
   * Returns the times from each death until each survivor learned of it. Infinity means that a survivor never learned
   * of the death.
   */
  detectionsMs(): number[] {
    return [...this.#deaths.values()].flatMap((death) => this.#detectionsMs(death));
  }

  /** The times from each death until the last survivor learned of it. */
  everywhere(): Histogram {
    const histogram = new Histogram();
    for (const death of this.#deaths.values()) histogram.add(Math.max(0, ...this.#detectionsMs(death)));
    return histogram;
  }

  /** The number of obituary broadcasts for each death. */
  floodsPerDeath(): number[] {
    const counts = new Map([...this.#deaths.keys()].map((key) => [key, 0]));
    for (const [key, issuers] of this.#floods) {
      const death = key.slice(0, key.lastIndexOf("."));
      const count = counts.get(death);
      if (count !== undefined) counts.set(death, count + issuers.size);
    }
    return [...counts.values()];
  }

  #detectionsMs({ atMs, survivors, knownAtMs }: Death): number[] {
    return survivors.flatMap((survivor) => {
      const knownMs = knownAtMs.get(survivor);
      if (knownMs !== undefined) return [knownMs - atMs];
      return this.#cluster.nodes[survivor] === undefined ? [] : [Number.POSITIVE_INFINITY];
    });
  }

  #changed(node: number, change: DirectoryChange): void {
    if (change.kind === "suspected") this.suspicions++;
    else if (change.kind === "joined") this.#returned(node, this.#cluster.indexOf(change.entry.id));
    else if (change.kind === "dead") {
      this.marks++;
      const by = change.by.map((id) => this.#cluster.indexOf(id));
      this.#dead(node, change.entry, by);
    } else if (change.kind === "expired" && change.evicted !== true) {
      const accused = this.#cluster.indexOf(change.entry.id);
      const { nowMs } = this.#cluster.world;
      if (!this.#ranSince(node, nowMs - FALSE_EXPIRY_MS)) return;
      if (this.#reachable(node, accused, change.entry.record, FALSE_EXPIRY_MS)) this.falseExpiries++;
    }
  }

  #dead(node: number, { id, record }: DirectoryEntry, by: readonly number[]): void {
    const { nowMs } = this.#cluster.world;
    const accused = this.#cluster.indexOf(id);
    const death = this.#deaths.get(keyOf(accused, record.generation));
    if (death !== undefined && !death.knownAtMs.has(node)) death.knownAtMs.set(node, nowMs);
    if (death === undefined) {
      this.#mistakes.add(`${keyOf(accused, record.generation)}.${record.sequence}`);
      this.#absentSinceMs.set(`${node}/${accused}`, nowMs);
    }
    // A death is false only if the node that was declared dead (`accused`) was reachable. Normally this means reachable
    // from `node`, which has marked it as dead. An observer, however, decides nothing itself and only applies the
    // members' obituaries. During a network split, it may still reach a node that those members cannot reach. If `node`
    // is an observer, test instead whether the member that issued the obituary could reach `accused`.
    const from = this.#cluster.observes(node) ? (by[0] ?? node) : node;
    if (this.#reachable(from, accused, record, FALSE_DEATH_MS)) {
      this.falseDeaths.push({ observer: node, accused, by, atMs: nowMs });
    }
  }

  /**
   * True if the process that published this record was running, and reachable from `node`, throughout the last `forMs`.
   */
  #reachable(node: number, accused: number, { bootNonce }: NodeRecord, forMs: number): boolean {
    const { world, network } = this.#cluster;
    const sinceMs = world.nowMs - forMs;
    if (bootNonceOf(world.hosts[accused]!.life) !== bootNonce || !this.#ranSince(accused, sinceMs)) return false;
    if (!network.paths.wasFaultySince(sinceMs)) return true;
    // `accused` also counts as reachable if `node` can reach it through a third node. That third node must not be an
    // observer.
    const mayHelp = (index: number) => !this.#cluster.observes(index) && this.#ranSince(index, sinceMs);
    const others = () => world.hosts.map(({ index }) => index).filter(mayHelp);
    return network.paths.wasReachableSince(node, accused, others, sinceMs);
  }

  /**
   * Whether the host has run without interruption since `sinceMs`. A host that answers seconds late counts as frozen.
   */
  #ranSince(index: number, sinceMs: number): boolean {
    const host = this.#cluster.world.hosts[index]!;
    return host.up && !host.frozen && host.runningSinceMs <= sinceMs && (host.processor?.backlogMs ?? 0) < STUCK_MS;
  }
}

function keyOf(index: number, generation: number): string {
  return `${index}/${generation}`;
}
