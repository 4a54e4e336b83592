/**
 * Resends the Join message while the node has no neighbours in a gossip swarm. The Rust library iroh-gossip sends only
 * one Join. An iroh-gossip node therefore stays isolated if the seed is down at that moment, or if the node later loses
 * all neighbours.
 *
 * Retries use capped exponential back-off with jitter. The code that runs the timers cannot cancel them, so each timer
 * carries a token, and only the newest token is valid.
 *
 * `TopicState` owns the instance until the node leaves the swarm.
 */

import { dropOldest } from "@meshwork/base";
import type { GossipConfig } from "./config.js";
import type { GossipOutput } from "./events.js";

export class JoinRetry {
  readonly contacts: Contacts;
  readonly #config: GossipConfig;
  readonly #random: () => number;
  #attempt = 0;
  #token = 0;
  #armed = false;

  constructor(config: GossipConfig, random: () => number) {
    this.#config = config;
    this.#random = random;
    this.contacts = new Contacts(config.contactsCapacity);
  }

  /**
   * Schedules another attempt to join the swarm, if the node has no neighbours there but knows peers to join through.
   * `TopicState` calls this after it has handled an input, such as a message or a timer.
   */
  evaluate(neighbors: number, out: GossipOutput[]): void {
    if (neighbors > 0) {
      this.#attempt = 0;
      this.#armed = false;
      return;
    }
    if (this.#armed || this.contacts.size === 0) return;
    const delayMs = this.#config.joinRetryDelaysMs[this.#attempt] ?? this.#config.joinRetrySteadyMs;
    const jitter = 1 + (this.#random() * 2 - 1) * this.#config.joinRetryJitter;
    this.#armed = true;
    this.#attempt++;
    this.#token++;
    out.push({ kind: "schedule", afterMs: delayMs * jitter, timer: { kind: "join-retry", token: this.#token } });
  }

  /**
   * Call this when a retry timer fires. Returns the peers to which the node should now send a Join message. The list is
   * empty if that timer was cancelled or replaced by a newer timer.
   */
  fire(token: number): string[] {
    if (!this.#armed || token !== this.#token) return [];
    this.#armed = false;
    return this.contacts.next(this.#config.joinRetryFanout);
  }
}

/**
 * The peers through which the node can rejoin a gossip swarm.
 *
 * There are two kinds of peers. Seeds are the peers passed to `join`. Known peers are former neighbours, members of the
 * directory, and peers from the lists that nodes exchange ("shuffles"). If the total exceeds `capacity`, the oldest
 * known peer is removed, or the oldest seed if there is no known peer. A known peer is also removed when it announces
 * that it is leaving. `JoinRetry` owns the instance until the node leaves the swarm.
 */
export class Contacts {
  readonly #seeds = new Set<string>();
  readonly #known = new Set<string>();
  readonly #capacity: number;
  #seedTurn = 0;
  #knownTurn = 0;

  constructor(capacity: number) {
    this.#capacity = capacity;
  }

  get size(): number {
    return this.#seeds.size + this.#known.size;
  }

  addSeed(peer: string): void {
    this.#known.delete(peer);
    this.#seeds.add(peer);
    this.#shrink();
  }

  addKnown(peer: string): void {
    if (this.#seeds.has(peer)) return;
    this.#known.delete(peer);
    if (this.#seeds.size >= this.#capacity) return;
    this.#known.add(peer);
    this.#shrink();
  }

  forgetKnown(peer: string): void {
    this.#known.delete(peer);
  }

  /** Returns the peers in this list that are not seeds, oldest first. */
  known(): string[] {
    return [...this.#known];
  }

  /**
   * Returns the next `count` peers to try. Successive calls rotate through all peers. The result normally has one seed,
   * followed by peers that are not seeds. If there are too few of those, more seeds fill the result.
   */
  next(count: number): string[] {
    const seeds = rotate([...this.#seeds], this.#seedTurn);
    const known = rotate([...this.#known], this.#knownTurn);
    const seedCount = Math.min(seeds.length, Math.max(1, count - known.length));
    const knownCount = Math.min(known.length, count - seedCount);
    this.#seedTurn += seedCount;
    this.#knownTurn += knownCount;
    return [...seeds.slice(0, seedCount), ...known.slice(0, knownCount)];
  }

  #shrink(): void {
    dropOldest(this.#seeds, this.#capacity);
    dropOldest(this.#known, this.#capacity - this.#seeds.size);
  }
}

function rotate(peers: string[], turn: number): string[] {
  const start = peers.length === 0 ? 0 : turn % peers.length;
  return [...peers.slice(start), ...peers.slice(0, start)];
}
