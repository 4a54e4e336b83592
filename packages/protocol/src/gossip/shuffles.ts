/**
 * In a shuffle, a node exchanges candidate neighbours with a distant node of the gossip swarm (HyParView §4.4). The
 * node periodically sends a Shuffle message to a random neighbour, from where the message is forwarded on a random
 * walk.
 *
 * `HyParView` owns the `Shuffles` instance, which reads HyParView's lists of neighbours (the active view) and of
 * candidates (the passive view).
 */
import type { PeerInfo, TopicMessage } from "../wire/gossip-codec.js";
import type { ActiveView } from "./active-view.js";
import { type GossipConfig, TIMER_SLACK_MS } from "./config.js";
import type { GossipOutput } from "./events.js";
import type { PeerDataStore } from "./peer-data-store.js";
import type { PassiveView } from "./peer-set.js";

interface Views {
  readonly config: GossipConfig;
  readonly random: () => number;
  readonly active: ActiveView;
  readonly passive: PassiveView;
  readonly data: PeerDataStore;
}

export class Shuffles {
  readonly #views: Views;
  #dueMs: number | undefined;

  constructor(views: Views) {
    this.#views = views;
  }

  /** Starts the timer for the periodic exchange of peers (shuffle), unless that timer is already running. */
  begin(nowMs: number, out: GossipOutput[]): void {
    if (this.#dueMs === undefined) this.#schedule(nowMs, out);
  }

  /**
   * Sends a Shuffle message to a random neighbour. The message lists this node and a random sample of its neighbours
   * and candidate neighbours.
   *
   * If the timer fires early, the method does nothing and returns false. An early timer is left over from before the
   * node left and rejoined the swarm. Handling it would start a second series of timers.
   */
  onTimer(self: PeerInfo, nowMs: number, out: GossipOutput[]): boolean {
    if (this.#dueMs !== undefined && nowMs < this.#dueMs - TIMER_SLACK_MS) return false;
    const { config, random, active, passive, data } = this.#views;
    const to = active.pick(random);
    if (to !== undefined) {
      const peers = active.sample(random, config.shuffleActiveCount, to);
      peers.push(...passive.sample(random, config.shufflePassiveCount, to));
      const nodes = data.infos(peers, self);
      const ttl = config.shuffleRandomWalkLength;
      out.push({ kind: "send", to, message: { kind: "shuffle", origin: self.id, nodes, ttl } });
    }
    this.#schedule(nowMs, out);
    return true;
  }

  passOn(from: string, message: Extract<TopicMessage, { kind: "shuffle" }>, out: GossipOutput[]): void {
    const { random, active } = this.#views;
    const next = active.pickExcept(random, (member) => member === message.origin || member === from);
    if (next !== undefined) out.push({ kind: "send", to: next, message: { ...message, ttl: message.ttl - 1 } });
  }

  /**
   * Sends a ShuffleReply that lists `count` of this node's candidate neighbours (its passive view). If there are too
   * few candidates, current neighbours fill the list.
   */
  reply(to: string, count: number, out: GossipOutput[]): void {
    const { random, active, passive, data } = this.#views;
    const peers = passive.sample(random, count);
    if (peers.length < count) peers.push(...active.sample(random, count - peers.length));
    out.push({ kind: "send", to, message: { kind: "shuffle-reply", nodes: data.infos(peers) } });
  }

  #schedule(nowMs: number, out: GossipOutput[]): void {
    const { shuffleIntervalMs } = this.#views.config;
    this.#dueMs = nowMs + shuffleIntervalMs;
    out.push({ kind: "schedule", afterMs: shuffleIntervalMs, timer: { kind: "shuffle" } });
  }
}
