/**
 * The gossip router combines all gossip topics of one node. It does no I/O: it turns inputs into
 * outputs, and the driver owns connections, timers and the clock.
 *
 * Rules for the driver:
 * - Return each `schedule` output when it is due, as `{ kind: "timer", timer }` for the same topic. Timers of a topic
 *   that has been quit are ignored.
 * - On `disconnect-peer`, send what is queued, then close the connection. Later sends to that peer open a new
 *   connection.
 * - Call `peerLost` when no connection to a peer is left or a dial failed. If the router itself asked to close the
 *   connection, the call is optional and does not count as a loss.
 *
 * Owner: the node (or simulator), for its whole life.
 */
import { dropOldest } from "../drop-oldest.js";
import type { NeighborRole } from "./active-view.js";
import { BoundedSet } from "./bounded-set.js";
import { type GossipConfig, gossipConfig } from "./config.js";
import type { GossipInput, GossipOutput, RoutedOutput, TopicOptions } from "./events.js";
import type { ConnectMs } from "./hyparview.js";
import type { PeerRtt } from "./plumtree.js";
import { TopicState } from "./topic-state.js";

/**
 * The limits of `#peerTopics` and `#closing`. They matter only if the driver never reports lost peers; normally the
 * number of connections bounds both collections.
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
  /** Returns the round-trip time to a peer. If this is not set, the timeouts of Grafts are fixed. */
  readonly rttMs?: PeerRtt;
  /**
   * Estimates how long connecting to a peer takes. If this is not set, the timeouts of neighbour requests are fixed.
   */
  readonly connectMs?: ConnectMs;
  /** Returns the role of a connected peer in a gossip topic. If this is not set, all peers are members. */
  readonly roleOf?: (peer: string, topic: string) => NeighborRole;
}

export class GossipRouter {
  readonly self: string;
  readonly config: GossipConfig;
  readonly #options: GossipRouterOptions;
  /** The state of each joined gossip topic. The first `join` adds an entry, and `quit` removes it. */
  readonly #topics = new Map<string, TopicState>();
  /**
   * The topics on which each peer has sent messages. One connection serves all of a peer's topics, so it is closed only
   * when no topic is left. iroh-gossip closes the connection as soon as one topic is done with the peer.
   *
   * A topic is removed from the set when it disconnects the peer or quits. A peer is removed when its connection ends.
   * If the map is full, the oldest peer is removed.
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
   * Handles one input of one gossip topic. If the topic is not joined, anything but `join` is ignored, and a broadcast
   * reaches nobody. Throws `MESH_E_BROADCAST_TOO_LARGE`; the state is then unchanged.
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

  /** Call this when an idle connection was closed. The peer stays in the views. */
  peerIdle(peer: string): void {
    this.#closing.delete(peer);
    this.#peerTopics.delete(peer);
  }

  /**
   * Sets this node's PeerData, which its next Join, Neighbor and Shuffle messages carry. The data applies to all gossip
   * topics, including those that the node joins later.
   */
  setOwnData(data: Uint8Array | undefined, nowMs: number): RoutedOutput[] {
    this.#ownData = data;
    const routed: RoutedOutput[] = [];
    for (const topic of this.#topics.keys()) routed.push(...this.handle(topic, { kind: "own-data", data }, nowMs));
    return routed;
  }

  /** Returns the neighbours. The array is not a copy, so it changes with the view. */
  activeView(topic: string): readonly string[] {
    return this.#topics.get(topic)?.swarm.active.values() ?? NOBODY;
  }

  /** Returns the candidate neighbours. The array is not a copy, so it changes with the view. */
  passiveView(topic: string): readonly string[] {
    return this.#topics.get(topic)?.swarm.passive.values() ?? NOBODY;
  }

  eagerPeers(topic: string): readonly string[] {
    return [...(this.#topics.get(topic)?.tree.peers.eager ?? NOBODY)];
  }

  lazyPeers(topic: string): readonly string[] {
    return [...(this.#topics.get(topic)?.tree.peers.lazy ?? NOBODY)];
  }

  /** The number of entries in each collection, summed over the gossip topics. Metrics and leak tests use it. */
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

  /** Removes the gossip topic from the peer's set. Returns true if the connection may be closed now. */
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

  /** Whether any gossip topic other than `except` has the peer as a neighbour or awaits its answer. */
  #isNeededElsewhere(peer: string, except: string): boolean {
    for (const [topic, state] of this.#topics) {
      if (topic !== except && (state.swarm.active.has(peer) || state.swarm.isPending(peer))) return true;
    }
    return false;
  }

  /**
   * Closes connections to peers that only used this gossip topic without being its neighbours. This visits all peers,
   * which is fine because quitting is rare.
   */
  #forgetTopic(topic: string, routed: RoutedOutput[]): void {
    for (const [peer, topics] of this.#peerTopics) {
      if (topics.has(topic) && this.#release(peer, topic)) {
        routed.push({ topic, output: { kind: "disconnect-peer", peer } });
      }
    }
  }
}
