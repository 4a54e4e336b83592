/**
 * Shuffles exchange candidate neighbours with distant nodes of the gossip topic (HyParView §4.4). A timer sends a
 * Shuffle to a random neighbour, from where it is forwarded on a random walk.
 *
 * Owner: HyParView, whose views this class reads.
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

  /** Starts the timer if the gossip topic has none yet. */
  begin(nowMs: number, out: GossipOutput[]): void {
    if (this.#dueMs === undefined) this.#schedule(nowMs, out);
  }

  /**
   * Sends some peers of both views, and this node itself, to a random neighbour. Returns false for a timer that fires
   * early. Such a timer was set before the node left and rejoined this gossip topic, and handling it would start a
   * second series of timers.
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
   * Sends a ShuffleReply with `count` peers from the passive view. If that view has too few, neighbours fill the list.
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
