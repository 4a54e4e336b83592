/**
 * The gossip router manages all gossip swarms of one node. As in iroh-gossip, a swarm's id is called `topic`. The
 * router does no I/O: it turns inputs into outputs, and the driver owns connections, timers and the clock.
 *
 * Rules for the driver:
 * - When a `schedule` output is due, pass its timer back to the same swarm as `{ kind: "timer", timer }`. The router
 *   ignores the timers of a swarm that the node has left.
 * - On `disconnect-peer`, send what is queued, then close the connection. Later sends to that peer open a new
 *   connection.
 * - Call `peerLost` when no connection to a peer is left or a dial failed. If the router itself asked to close the
 *   connection, the call is optional and does not count as a loss.
 *
 * A real or simulated node owns one router for as long as it runs.
 */
import { dropOldest } from "@meshwork/base";
import type { NeighborRole } from "./active-view.js";
import { BoundedSet } from "./bounded-set.js";
import { type GossipConfig, gossipConfig } from "./config.js";
import type { GossipInput, GossipOutput, RoutedOutput, TopicOptions } from "./events.js";
import type { ConnectMs } from "./hyparview.js";
import type { PeerRtt } from "./plumtree.js";
import { TopicState } from "./topic-state.js";

/**
 * The size limits of the router's two collections of peers, `#peerTopics` and `#closing`. Normally neither has more
 * entries than the node has connections. The limits matter only if the code that uses the router never reports lost
 * peers.
 */
const PEERS_CAPACITY = 4_096;
const CLOSING_CAPACITY = 64;
const NOBODY: readonly string[] = [];

export interface GossipRouterOptions {
  /** This node's id, as 64 hex digits. */
  readonly self: string;
  readonly config?: Partial<GossipConfig>;
  /** Returns a uniformly distributed number in [0, 1). */
  readonly random: () => number;
  /** Computes BLAKE3-256 (32 bytes). */
  readonly hash: (bytes: Uint8Array) => Uint8Array;
  /**
   * Returns the round-trip time to a peer. It determines the timeout of a Graft, which asks the peer for a missed
   * broadcast. If this function is not set, the timeout is fixed.
   */
  readonly rttMs?: PeerRtt;
  /**
   * Estimates how long connecting to a peer takes. The estimate determines the timeout when this node asks the peer to
   * become its neighbour. If this function is not set, that timeout is fixed.
   */
  readonly connectMs?: ConnectMs;
  /**
   * Returns the role of a connected peer in a gossip swarm, such as `member` or `observer`. If this function is not
   * set, all peers are members.
   */
  readonly roleOf?: (peer: string, topic: string) => NeighborRole;
}

export class GossipRouter {
  readonly self: string;
  readonly config: GossipConfig;
  readonly #options: GossipRouterOptions;
  /** The state of each joined gossip swarm. The first `join` adds an entry, and `quit` removes it. */
  readonly #topics = new Map<string, TopicState>();
  /**
   * For each peer, the set of gossip swarms in which it has sent messages. One connection serves all of a peer's
   * swarms, so the connection is closed only when the set is empty. This differs from the Rust library iroh-gossip,
   * which closes the connection as soon as one swarm no longer needs the peer.
   *
   * A swarm is removed from a peer's set when the swarm disconnects the peer, or when this node leaves the swarm. A
   * peer is removed when its connection ends. If the map is full, the oldest peer is removed.
   */
  readonly #peerTopics = new Map<string, Set<string>>();
  /**
   * Peers whose connection the router asked to close. An entry is removed when the connection ends, or on the next
   * message from or to the peer. If the set is full, the oldest entry is removed.
   */
  readonly #closing = new BoundedSet(CLOSING_CAPACITY);
  #ownData: Uint8Array | undefined;

  constructor(options: GossipRouterOptions) {
    this.self = options.self;
    this.config = gossipConfig(options.config);
    this.#options = options;
  }

  /**
   * Handles one input for the gossip swarm with the id `topic`. Until the node has joined that swarm, every input but
   * `join` is ignored, including broadcasts. An oversized broadcast throws `MESH_E_BROADCAST_TOO_LARGE` and leaves the
   * state unchanged.
   */
  handle(topic: string, input: GossipInput, nowMs: number): RoutedOutput[] {
    const state =
      this.#topics.get(topic) ?? (input.kind === "join" ? this.#createTopic(topic, input.options) : undefined);
    if (state === undefined) return [];
    if (input.kind === "message") {
      if (input.from === this.self) return [];
      this.#noteMessage(input.from, topic);
    }
    const outputs: GossipOutput[] = [];
    state.handle(input, nowMs, outputs);
    const routed: RoutedOutput[] = [];
    if (input.kind === "quit") this.#topics.delete(topic);
    this.#route(topic, outputs, routed);
    if (input.kind === "quit") this.#forgetTopic(topic, routed);
    return routed;
  }

  /** Call this when no connection to the peer is left, or a dial to it has failed. */
  peerLost(peer: string, nowMs: number): RoutedOutput[] {
    if (this.#closing.delete(peer)) return [];
    this.#peerTopics.delete(peer);
    const routed: RoutedOutput[] = [];
    for (const [topic, state] of this.#topics) {
      const outputs: GossipOutput[] = [];
      state.handle({ kind: "peer-lost", peer }, nowMs, outputs);
      this.#route(topic, outputs, routed);
    }
    return routed;
  }

  /**
   * Call this when an idle connection was closed. If the peer is a neighbour or a candidate neighbour, it remains one.
   */
  peerIdle(peer: string): void {
    this.#closing.delete(peer);
    this.#peerTopics.delete(peer);
  }

  /**
   * Sets the data that tells peers how to reach this node. The node includes this data in its next gossip messages of
   * the kinds Join, Neighbor and Shuffle. The data applies to all gossip swarms, including those that the node joins
   * later.
   */
  setOwnData(data: Uint8Array | undefined, nowMs: number): RoutedOutput[] {
    this.#ownData = data;
    const routed: RoutedOutput[] = [];
    for (const topic of this.#topics.keys()) routed.push(...this.handle(topic, { kind: "own-data", data }, nowMs));
    return routed;
  }

  /** Returns this node's neighbours in the swarm. The array is not a copy, so it changes when the neighbours change. */
  activeView(topic: string): readonly string[] {
    return this.#topics.get(topic)?.swarm.active.values() ?? NOBODY;
  }

  /**
   * Returns this node's candidate neighbours in the swarm. The array is not a copy, so it changes when the candidates
   * change.
   */
  passiveView(topic: string): readonly string[] {
    return this.#topics.get(topic)?.swarm.passive.values() ?? NOBODY;
  }

  eagerPeers(topic: string): readonly string[] {
    return [...(this.#topics.get(topic)?.tree.peers.eager ?? NOBODY)];
  }

  lazyPeers(topic: string): readonly string[] {
    return [...(this.#topics.get(topic)?.tree.peers.lazy ?? NOBODY)];
  }

  /** The number of entries in each collection, summed over the gossip swarms. Metrics and leak tests use it. */
  sizes(): Record<string, number> {
    const sizes: Record<string, number> = {
      topics: this.#topics.size,
      peerTopics: this.#peerTopics.size,
      closing: this.#closing.size,
    };
    for (const state of this.#topics.values()) {
      for (const [name, size] of Object.entries(state.sizes())) sizes[name] = (sizes[name] ?? 0) + size;
    }
    return sizes;
  }

  #createTopic(topic: string, options: TopicOptions | undefined): TopicState {
    const { rttMs = () => undefined, connectMs = () => 0, roleOf = () => "member" } = this.#options;
    const state = new TopicState({
      ...this.#options,
      config: gossipConfig({ ...this.config, ...options }),
      ownData: this.#ownData,
      rttMs,
      connectMs,
      roleOf: (peer) => roleOf(peer, topic),
    });
    this.#topics.set(topic, state);
    return state;
  }

  #noteMessage(peer: string, topic: string): void {
    this.#closing.delete(peer);
    const topics = this.#peerTopics.get(peer);
    if (topics !== undefined) {
      topics.add(topic);
      return;
    }
    this.#peerTopics.set(peer, new Set([topic]));
    dropOldest(this.#peerTopics, PEERS_CAPACITY);
  }

  #route(topic: string, outputs: readonly GossipOutput[], routed: RoutedOutput[]): void {
    for (const output of outputs) {
      if (output.kind === "disconnect-peer" && !this.#release(output.peer, topic)) continue;
      if (output.kind === "send") this.#closing.delete(output.to);
      routed.push({ topic, output });
    }
  }

  /**
   * Removes the gossip swarm from the set of swarms in which the peer has sent messages. Returns true if the connection
   * to the peer may be closed now.
   */
  #release(peer: string, topic: string): boolean {
    const topics = this.#peerTopics.get(peer);
    if (topics === undefined) return false;
    topics.delete(topic);
    if (topics.size > 0) return false;
    this.#peerTopics.delete(peer);
    if (this.#isNeededElsewhere(peer, topic)) return false;
    this.#closing.add(peer);
    return true;
  }

  /** Whether any gossip swarm other than `except` has the peer as a neighbour or awaits its answer. */
  #isNeededElsewhere(peer: string, except: string): boolean {
    for (const [topic, state] of this.#topics) {
      if (topic !== except && (state.swarm.active.has(peer) || state.swarm.isPending(peer))) return true;
    }
    return false;
  }

  /**
   * Called when this node leaves a gossip swarm. Closes the connection to each peer that is not a neighbour and has
   * sent messages only in that swarm. Scanning all peers is acceptable, because a node rarely leaves a swarm.
   */
  #forgetTopic(topic: string, routed: RoutedOutput[]): void {
    for (const [peer, topics] of this.#peerTopics) {
      if (topics.has(topic) && this.#release(peer, topic)) {
        routed.push({ topic, output: { kind: "disconnect-peer", peer } });
      }
    }
  }
}
