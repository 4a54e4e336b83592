/**
 * A node's state in one gossip swarm (iroh-gossip calls a swarm a topic). The class combines HyParView, which chooses
 * the neighbours, and Plumtree, which broadcasts through them. It passes neighbour changes on to Plumtree, and retries
 * failed attempts to join the swarm.
 *
 * `GossipRouter` owns the instance, from the node's first join until the node leaves the swarm.
 */

import type { TopicMessage } from "../wire/gossip-codec.js";
import type { GossipInput, GossipOutput, GossipTimer } from "./events.js";
import { HyParView, type HyParViewOptions } from "./hyparview.js";
import { JoinRetry } from "./join-retry.js";
import { type PeerRtt, Plumtree } from "./plumtree.js";

/**
 * The passive view is the list of candidate neighbours. A candidate is dropped if it does not answer a request to
 * become a neighbour. Once the list has shrunk to this size, the next attempt to join the swarm refills it with other
 * peers that this node knows. This matters after a mass failure. If 80 % of 500 nodes die, one survivor in a thousand
 * would otherwise have only dead candidates.
 */
const FEW_PASSIVE_PEERS = 5;

export interface TopicStateOptions extends HyParViewOptions {
  readonly hash: (content: Uint8Array) => Uint8Array;
  readonly rttMs: PeerRtt;
}

export class TopicState {
  readonly swarm: HyParView;
  readonly tree: Plumtree;
  readonly #retry: JoinRetry;
  readonly #self: string;

  constructor(options: TopicStateOptions) {
    this.#self = options.self;
    this.swarm = new HyParView(options);
    this.tree = new Plumtree(options);
    this.#retry = new JoinRetry(options.config, options.random);
  }

  sizes(): Record<string, number> {
    return {
      active: this.swarm.active.size,
      passive: this.swarm.passive.size,
      contacts: this.#retry.contacts.size,
      ...this.swarm.sizes(),
      ...this.tree.sizes(),
    };
  }

  /**
   * Handles one input, and appends the outputs to `out`. Throws `MESH_E_BROADCAST_TOO_LARGE` if the input is an
   * oversized broadcast.
   */
  handle(input: GossipInput, nowMs: number, out: GossipOutput[]): void {
    const first = out.length;
    switch (input.kind) {
      case "join":
        for (const peer of input.peers) {
          if (peer === this.#self) continue;
          this.#retry.contacts.addSeed(peer);
          this.swarm.handle({ kind: "join", peer, protectMs: input.protectMs }, nowMs, out);
        }
        break;
      case "replenish":
      case "peer-lost":
      case "own-data":
        this.swarm.handle(input, nowMs, out);
        break;
      case "repair":
      case "drop":
        if (input.peer !== this.#self) this.swarm.handle(input, nowMs, out);
        break;
      case "contacts":
        for (const peer of input.peers) if (peer !== this.#self) this.#retry.contacts.addKnown(peer);
        break;
      case "message":
        this.#onMessage(input.from, input.message, nowMs, out);
        break;
      case "timer":
        this.#onTimer(input.timer, nowMs, out);
        break;
      case "broadcast":
        this.tree.handle(input, nowMs, out);
        break;
      case "quit":
        this.tree.handle(input, nowMs, out); // Before the Disconnects, so that queued messages still arrive.
        this.swarm.handle(input, nowMs, out);
        return;
    }
    this.#feedTree(first, nowMs, out);
    this.#retry.evaluate(this.swarm.active.sizeWithoutObservers, out);
  }

  #onMessage(from: string, message: TopicMessage, nowMs: number, out: GossipOutput[]): void {
    switch (message.kind) {
      case "gossip":
      case "prune":
      case "graft":
      case "ihave":
        this.tree.handle({ kind: "message", from, message }, nowMs, out);
        break;
      default:
        this.swarm.handle({ kind: "message", from, message }, nowMs, out);
        if (message.kind === "disconnect" && !message.alive) this.#retry.contacts.forgetKnown(from);
        else if (message.kind === "shuffle" || message.kind === "shuffle-reply")
          for (const { id } of message.nodes) if (id !== this.#self) this.#retry.contacts.addKnown(id);
    }
  }

  #onTimer(timer: GossipTimer, nowMs: number, out: GossipOutput[]): void {
    const { swarm, tree } = this;
    if (timer.kind === "shuffle" || timer.kind === "neighbor-request") swarm.handle(timer, nowMs, out);
    else if (timer.kind !== "join-retry") tree.handle(timer, nowMs, out);
    else {
      const peers = this.#retry.fire(timer.token);
      if (peers.length === 0) return;
      swarm.handle({ kind: "rejoin", peers }, nowMs, out);
      if (swarm.passive.size <= FEW_PASSIVE_PEERS)
        swarm.handle({ kind: "replenish", peers: this.#retry.contacts.known() }, nowMs, out);
    }
  }

  /**
   * Reports new and lost neighbours to Plumtree, the broadcast protocol. Also remembers new neighbours as peers through
   * which to rejoin.
   */
  #feedTree(first: number, nowMs: number, out: GossipOutput[]): void {
    const end = out.length;
    for (let index = first; index < end; index++) {
      const output = out[index]!;
      if (output.kind !== "neighbor-up" && output.kind !== "neighbor-down") continue;
      this.tree.handle(output, nowMs, out);
      if (output.kind === "neighbor-up") this.#retry.contacts.addKnown(output.peer);
    }
  }
}
