/**
 * Connects the gossip router (a pure state machine in `protocol`) to the network. This driver tells the router about
 * received frames, lost peers and due timers, and carries out the actions that the router returns. The driver owns the
 * timers, but only the router decides which peers are neighbours.
 */
import { DecodeError } from "@meshwork/base";
import {
  decodeAddrInfo,
  decodeTopicMessage,
  encodeAddrInfo,
  encodeTopicMessage,
  type GossipConfig,
  type GossipInput,
  GossipRouter,
  type NeighborRole,
  type RoutedOutput,
} from "@meshwork/protocol";
import type { PeerInfo, Transport, TransportEvent } from "@meshwork/transport";
import { reachableAt } from "../addresses/reachable-at.js";
import type { Hash, Swarm } from "../config/meshes.js";
import { SharedTimer } from "../timers/shared-timer.js";

/**
 * The number of an observer's gossip neighbours. Two are enough, because it has to receive broadcasts but need not
 * relay them.
 */
const OBSERVER_ACTIVE_VIEW = 2;

export interface GossipEvents {
  neighborUp?(swarm: Swarm, peerId: string): void;
  neighborDown?(swarm: Swarm, peerId: string): void;
  restarted?(peerId: string): void;
  received(swarm: Swarm, content: Uint8Array, deliveredFrom: string, hops: number | undefined): void;
}

export interface GossipDriverOptions {
  readonly transport: Transport;
  /** This node's current addresses and relay. */
  readonly reach: { readonly addresses: readonly string[]; readonly relayUrl: string | undefined };
  readonly swarms: readonly Swarm[];
  readonly hash: Hash;
  readonly events: GossipEvents;
  readonly config: Partial<GossipConfig>;
  /**
   * Returns true if this node knows that the peer has died or left. Its addresses are then ignored when other nodes
   * still gossip them.
   */
  readonly isDeparted: (peerId: string) => boolean;
}

export class GossipDriver {
  readonly #options: GossipDriverOptions;
  readonly #router: GossipRouter;
  readonly #timers = new SharedTimer(true);
  readonly #swarms: Map<string, Swarm>;
  /**
   * The boot nonce (a random id of one process run) of each connected peer. An entry is removed when the peer is lost,
   * so the number of connections limits the map.
   */
  readonly #bootNonces = new Map<string, string>();
  /**
   * Connections to neighbours are pinned with `transport.hold`, so that they are not closed as idle. This map has the
   * functions that unpin them, keyed by swarm id and peer id.
   */
  readonly #holds = new Map<string, () => void>();
  #stopped = false;
  #malformed = 0;

  constructor(options: GossipDriverOptions) {
    const { transport, swarms, config, hash } = options;
    this.#options = options;
    this.#swarms = new Map(swarms.map((swarm) => [swarm.topic, swarm]));
    this.#router = new GossipRouter({
      self: transport.id,
      config,
      hash,
      random: Math.random,
      rttMs: (peer) => transport.peer(peer)?.rttMs,
      connectMs: (peer) => transport.connectMs(peer),
      // The peer's role is unknown if its connection has just ended. Any default will do, because the gossip router is
      // about to be told that the peer is lost.
      roleOf: (peer, topic) => neighborRole(transport.peer(peer), this.#swarms.get(topic)?.mesh) ?? "member",
    });
  }

  /** Updates the addresses of this node that its neighbours pass on to other peers. */
  publishAddresses(): void {
    const { addresses: directAddresses, relayUrl } = this.#options.reach;
    this.#apply(this.#router.setOwnData(encodeAddrInfo({ relayUrl, directAddresses }), performance.now()));
  }

  /**
   * Joins the gossip swarms of all meshes, at first without peers. A peer is added once its hello (its handshake
   * message) has arrived.
   */
  start(): void {
    this.publishAddresses();
    for (const swarm of this.#swarms.values()) {
      const options = swarm.role === "observer" ? { activeViewCapacity: OBSERVER_ACTIVE_VIEW } : {};
      this.#handle(swarm.topic, { kind: "join", peers: [], options });
    }
  }

  /** Joins one more gossip swarm, at first without peers. The caller adds peers through `handle`. */
  join(swarm: Swarm): void {
    if (this.#swarms.size === 0) this.publishAddresses();
    this.#swarms.set(swarm.topic, swarm);
    this.#handle(swarm.topic, { kind: "join", peers: [] });
  }

  leave(swarm: Swarm): void {
    const neighbors = [...this.neighborsIn(swarm)];
    this.#handle(swarm.topic, { kind: "quit" });
    // When this node quits a swarm, the gossip router does not report that the node has lost its neighbours there.
    // Report each lost neighbour here.
    for (const peer of neighbors) this.#neighborDown(swarm, peer);
    this.#swarms.delete(swarm.topic);
  }

  neighborsIn({ topic }: Swarm): readonly string[] {
    return this.#router.activeView(topic);
  }

  handle({ topic }: Swarm, input: GossipInput): void {
    this.#handle(topic, input);
  }

  broadcast({ topic }: Swarm, content: Uint8Array): void {
    this.#handle(topic, { kind: "broadcast", content, scope: "swarm" });
  }

  neighbors(mesh: string): readonly string[] {
    const swarm = this.#options.swarms.find((known) => known.mesh === mesh);
    return swarm === undefined ? [] : this.neighborsIn(swarm);
  }

  onTransportEvent(event: TransportEvent): void {
    if (this.#stopped) return;
    if (event.kind === "peer-connected") this.#detectRestart(event.peer);
    else if (event.kind === "peer-lost") this.#bootNonces.delete(event.peerId);
    if (event.kind === "gossip") this.#onFrame(event.peerId, event.topic, event.frame);
    // An idle connection was closed on purpose, so keep the peer in the passive view (the list of backup neighbours).
    else if (event.kind === "peer-lost" && event.reason === "idle") this.#router.peerIdle(event.peerId);
    else if (event.kind === "dial-failed" || event.kind === "peer-lost") {
      this.#apply(this.#router.peerLost(event.peerId, performance.now()));
    }
  }

  /** Tells the neighbours that this node leaves, and drops all timers. */
  quit(): void {
    for (const swarm of this.#swarms.values()) this.#handle(swarm.topic, { kind: "quit" });
    this.#stopped = true;
    this.#timers.close();
    for (const release of this.#holds.values()) release();
    this.#holds.clear();
  }

  #neighborUp(swarm: Swarm, peerId: string): void {
    const key = `${swarm.topic}/${peerId}`;
    if (!this.#holds.has(key)) this.#holds.set(key, this.#options.transport.hold(peerId, `neighbor ${swarm.mesh}`));
    this.#options.events.neighborUp?.(swarm, peerId);
  }

  #neighborDown(swarm: Swarm, peerId: string): void {
    const key = `${swarm.topic}/${peerId}`;
    this.#holds.get(key)?.();
    this.#holds.delete(key);
    this.#options.events.neighborDown?.(swarm, peerId);
  }

  sizes(): Record<string, number> {
    return {
      ...this.#router.sizes(),
      gossipLives: this.#bootNonces.size,
      gossipTimers: this.#timers.size,
      gossipMalformed: this.#malformed,
      neighborHolds: this.#holds.size,
    };
  }

  /**
   * Detects a peer's restart from a change of its boot nonce, which is a random id of one process run. The restarted
   * peer has forgotten that it was a neighbour, so this node's gossip router must forget that too.
   */
  #detectRestart(peer: PeerInfo): void {
    const nonce = peer.hello?.bootNonce;
    const before = this.#bootNonces.get(peer.id);
    if (nonce !== undefined) this.#bootNonces.set(peer.id, nonce);
    if (before === undefined || before === nonce) return;
    this.#apply(this.#router.peerLost(peer.id, performance.now()));
    this.#options.events.restarted?.(peer.id);
  }

  #onFrame(peerId: string, topicBytes: Uint8Array, frame: Uint8Array): void {
    const topic = Buffer.from(topicBytes.buffer, topicBytes.byteOffset, topicBytes.byteLength).toString("hex");
    if (!this.#swarms.has(topic)) return;
    try {
      const message = decodeTopicMessage(frame);
      this.#handle(topic, { kind: "message", from: peerId, message });
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      this.#malformed++;
    }
  }

  #handle(topic: string, input: GossipInput): void {
    if (this.#stopped) return;
    this.#apply(this.#router.handle(topic, input, performance.now()));
  }

  #apply(outputs: readonly RoutedOutput[]): void {
    for (const { topic, output } of outputs) {
      const swarm = this.#swarms.get(topic);
      if (swarm === undefined) continue;
      switch (output.kind) {
        case "send": {
          const final = output.message.kind === "disconnect";
          this.#options.transport.sendGossip(output.to, swarm.topicBytes, encodeTopicMessage(output.message), final);
          break;
        }
        case "schedule":
          this.#timers.start(output.afterMs, () => this.#handle(topic, { kind: "timer", timer: output.timer }));
          break;
        case "disconnect-peer":
          // Do not close the connection to the peer, because it may still carry requests. The transport closes the
          // connection once it is idle, unless `transport.hold` keeps it open.
          break;
        case "neighbor-up":
          this.#neighborUp(swarm, output.peer);
          break;
        case "neighbor-down":
          this.#neighborDown(swarm, output.peer);
          break;
        case "received":
          this.#options.events.received(
            swarm,
            output.content,
            output.deliveredFrom,
            output.scope.kind === "swarm" ? output.scope.round : undefined,
          );
          break;
        case "peer-data":
          this.#learnAddresses(output.peer, output.data);
          break;
        default:
          output satisfies never;
      }
    }
  }

  #learnAddresses(peerId: string, data: Uint8Array): void {
    try {
      const { directAddresses, relayUrl } = decodeAddrInfo(data);
      if (this.#options.isDeparted(peerId)) return;
      this.#options.transport.learnAddresses(
        peerId,
        reachableAt({ addresses: directAddresses, ...(relayUrl && { relayUrl }) }),
      );
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      this.#malformed++;
    }
  }
}

/**
 * Returns a peer's role in a mesh according to the peer's hello (its handshake message). Other implementations of
 * iroh-gossip send no hello, and count as foreign. Returns undefined if the peer is not connected.
 */
export function neighborRole(peer: PeerInfo | undefined, mesh: string | undefined): NeighborRole | undefined {
  if (peer === undefined) return undefined;
  if (peer.hello === undefined) return "foreign";
  return peer.hello.mesh === mesh ? "member" : "observer";
}
