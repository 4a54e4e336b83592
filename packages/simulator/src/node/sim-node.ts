/**
 * A simulated node. It drives the gossip router of `packages/protocol` in the same way as `packages/node` does.
 * Depending on the cluster's options, it also runs the whole membership protocol, or only the failure detector. All
 * decisions are made by the same code as in a real node.
 *
 * `Cluster` creates a new `SimNode` for each start of a host. At most 64 pings can wait for a connection to their peer.
 * All other state about a peer is dropped when the peer's connection ends.
 */
import {
  encodeTopicMessage,
  type GossipInput,
  GossipRouter,
  type LaneFrame,
  LifeSigns,
  Membership,
  type MembershipEvent,
  type MeshPeer,
  type RoutedOutput,
  type TopicMessage,
} from "@meshwork/protocol";
import type { Host } from "../core/host.js";
import { MovingTimer } from "../core/moving-timer.js";
import type { Program } from "../net/program.js";
import { AdmissionDriver } from "./admission-driver.js";
import type { ClusterContext, NodeContext } from "./node-context.js";
import { FRAME_HEADER_BYTES, NEIGHBOR_PING, PING, PING_BYTES, PONG, type ProbePacket } from "./packets.js";
import { SimulatedPort } from "./simulated-port.js";

const GOSSIP_LANE = 0;
/** The number of the stream for pings that must arrive reliably, and therefore cannot be sent as datagrams. */
const PING_LANE = 1;
const MAX_PINGS_WAITING = 64;
/** The maximum number of gossip neighbours of an observer. The real node's gossip driver uses the same value. */
const OBSERVER_ACTIVE_VIEW = 2;

export class SimNode implements Program, NodeContext {
  readonly cluster: ClusterContext;
  readonly host: Host;
  readonly id: string;
  readonly router: GossipRouter;
  readonly gate: AdmissionDriver | undefined;
  readonly membership: MeshPeer | undefined;
  readonly links: LinkDetector | undefined;
  /**
   * Maps each connected peer to a number that identifies the peer's current process. The number changes when the peer
   * restarts. An entry is removed when the connection to the peer is lost.
   */
  readonly #lives = new Map<number, number>();
  /**
   * Tracks when this node last heard from each connected peer, by the clock of this node's simulated host. The keys are
   * node ids and not host indexes, because the failure detector looks peers up by id.
   */
  readonly #signs = new Map<string, { readonly peer: number; readonly life: LifeSigns }>();
  readonly #toPing = new Map<number, boolean>();
  readonly #listens: boolean;
  #quit = false;

  constructor(cluster: ClusterContext, host: Host) {
    this.cluster = cluster;
    this.host = host;
    this.id = cluster.idOf(host.index);
    const { options, crypto } = cluster;
    const isForeign = cluster.roleOf(host.index) === "foreign";
    this.router = new GossipRouter({
      self: this.id,
      ...(options.gossip === undefined ? {} : { config: options.gossip }),
      random: host.random.next,
      hash: crypto.hash,
      rttMs: (peer) => cluster.network.rttMs(host.index, cluster.indexOf(peer)),
      connectMs: (peer) => this.connectMs(peer),
      // A node of another gossip implementation cannot tell observers from members, and treats every peer as a member.
      roleOf: (peer) => (isForeign ? "member" : cluster.roleOf(cluster.indexOf(peer))),
    });
    const { membership, isMember } = options;
    const stored = options.admission?.(host.index);
    this.gate = stored && new AdmissionDriver(this, membership?.mesh ?? "sim", stored);
    const isOne = membership !== undefined && cluster.isMember(host.index);
    this.membership = isOne ? new SimulatedPort(this, membership).peer : undefined;
    // A member's own failure detection covers only other members. If the cluster also has non-members, each member
    // needs a `LinkDetector` as well, to notice the death of a neighbour that is not a member.
    const othersAreNone = !isOne || isMember !== undefined;
    this.links = othersAreNone && options.probeLinks === true ? new LinkDetector(this) : undefined;
    this.#listens = this.membership !== undefined || this.links !== undefined;
  }

  /** How long it takes to connect to the peer, judging by recent dials. 0 if a connection exists. */
  connectMs(peer: string): number {
    return this.cluster.network.connectMs(this.host.index, this.cluster.indexOf(peer));
  }

  get index(): number {
    return this.host.index;
  }

  /** Joins the mesh's gossip swarm through these hosts, as a real node does after its last boot step. */
  boot(contacts: readonly number[]): void {
    const peers = contacts.map((contact) => this.cluster.idOf(contact));
    const options = this.cluster.observes(this.index) ? { activeViewCapacity: OBSERVER_ACTIVE_VIEW } : {};
    this.handle({ kind: "join", peers, options });
    this.membership?.tell({ kind: "boot" });
    const targets = peers.map((id) => ({ id, addresses: [] }));
    if (targets.length > 0) this.membership?.tell({ kind: "seeds", targets });
  }

  /** Announces that the node is leaving, and quits the gossip swarm. The host may be stopped afterwards. */
  leave(): void {
    this.membership?.tell({ kind: "leaving" });
    this.handle({ kind: "quit" });
    this.#quit = true;
  }

  broadcast(content: Uint8Array): void {
    this.handle({ kind: "broadcast", content, scope: "swarm" });
  }

  neighbors(): readonly string[] {
    return this.router.activeView(this.cluster.topic);
  }

  handle(input: GossipInput): void {
    if (!this.#quit) this.#apply(this.router.handle(this.cluster.topic, input, this.host.now()));
  }

  /** When a connected peer last gave a sign of life. Undefined without a connection. */
  lastHeardMs(id: string): number | undefined {
    const { network } = this.cluster;
    const signs = this.#signs.get(id);
    if (signs === undefined || !network.connected(this.index, signs.peer)) return undefined;
    const { peer, life } = signs;
    const nowMs = this.host.now();
    if (life.look(network.receivedPackets(this.index, peer), this.id < id, nowMs)) network.nudge(this.index, peer);
    return life.lifeMs(nowMs);
  }

  /**
   * Pings the peer if a ping is due, like the real transport's `heartbeat`. If `dial` is true and there is no
   * connection, the node connects first. If that dial fails, the ping is dropped.
   */
  ping(peer: number, dial: boolean, asNeighbor: boolean): void {
    const { network } = this.cluster;
    const id = this.cluster.idOf(peer);
    const life = this.#signs.get(id)?.life;
    if (life !== undefined && network.connected(this.index, peer)) {
      const nowMs = this.host.now();
      const by = life.needsPing(nowMs, () => this.lastHeardMs(id) ?? nowMs);
      if (by === undefined) return;
      life.pinged(nowMs);
      const ping = asNeighbor ? NEIGHBOR_PING : PING;
      if (by === "datagram") network.datagram(this.index, peer, ping, PING_BYTES);
      else network.send(this.index, peer, PING_LANE, ping, PING_BYTES);
      this.cluster.count("ping", PING_BYTES);
    } else if (dial && this.#toPing.size < MAX_PINGS_WAITING) {
      this.#toPing.set(peer, asNeighbor);
      network.dial(this.index, peer);
    }
  }

  /**
   * Returns a number that identifies the connected peer's current process. The number changes when the peer restarts.
   */
  lifeOf(peer: number): number | undefined {
    return this.#lives.get(peer);
  }

  /** Closes the connection to the peer, and reports the peer as lost to this node's gossip and membership. */
  disconnect(peer: number): void {
    if (!this.cluster.network.connected(this.index, peer)) return;
    this.cluster.network.close(this.index, peer);
    this.onLost(peer);
  }

  onFrame(from: number, lane: number, payload: unknown): void {
    this.#hear(from);
    if (lane !== GOSSIP_LANE) {
      if (lane === PING_LANE) this.#probed(from, payload as ProbePacket, lane);
      else this.membership?.onFrame(this.cluster.idOf(from), lane, payload as LaneFrame);
      return;
    }
    const message = payload as TopicMessage;
    if (message.kind === "gossip") this.cluster.onPayload(message.content);
    this.handle({ kind: "message", from: this.cluster.idOf(from), message });
  }

  onDatagram(from: number, payload: unknown): void {
    this.#hear(from);
    this.#probed(from, payload as ProbePacket, undefined);
  }

  #probed(from: number, { ping, asNeighbor }: ProbePacket, lane: number | undefined): void {
    const { network } = this.cluster;
    if (!ping) {
      if (lane !== undefined) network.endLane(this.index, from, lane);
      return;
    }
    const isSent =
      lane === undefined
        ? network.datagram(this.index, from, PONG, PING_BYTES)
        : network.sendConnected(this.index, from, lane, PONG, PING_BYTES);
    if (isSent) this.cluster.count("pong", PING_BYTES);
    if (!asNeighbor) return;
    const peer = this.cluster.idOf(from);
    if (this.cluster.isMember(from) && this.membership !== undefined) this.membership.tell({ kind: "probed", peer });
    else this.links?.tell({ kind: "probed", peer });
  }

  /**
   * Called when a connection is ready. If the peer has restarted, it has forgotten this node, so the earlier connection
   * is first reported as lost.
   */
  onConnected(peer: number, life: number): void {
    this.#hear(peer);
    const before = this.#lives.get(peer);
    if (before !== undefined && before !== life) {
      this.membership?.peerLost(this.cluster.idOf(peer));
      this.#gossipLost(peer);
    }
    this.#lives.set(peer, life);
    const asNeighbor = this.#toPing.get(peer);
    if (asNeighbor !== undefined) this.ping(peer, false, asNeighbor);
    this.#toPing.delete(peer);
    this.membership?.connected(this.cluster.idOf(peer));
  }

  onLost(peer: number): void {
    this.#signs.delete(this.cluster.idOf(peer));
    this.membership?.peerLost(this.cluster.idOf(peer));
    this.#gossipLost(peer);
  }

  onDialFailed(peer: number): void {
    this.#toPing.delete(peer);
    this.membership?.dialFailed(this.cluster.idOf(peer));
    this.#gossipLost(peer);
  }

  holds(peer: number): boolean {
    return this.neighbors().includes(this.cluster.idOf(peer));
  }

  #hear(peer: number): void {
    if (!this.#listens) return;
    const nowMs = this.host.now();
    const id = this.cluster.idOf(peer);
    const signs = this.#signs.get(id);
    if (signs === undefined) this.#signs.set(id, { peer, life: new LifeSigns(nowMs) });
    else signs.life.heardMs = nowMs;
    this.membership?.heard(id);
  }

  #neighborUp(peer: string): void {
    const foreign = !this.cluster.isMember(this.cluster.indexOf(peer));
    this.membership?.tell(foreign ? { kind: "neighbor-up", peer, foreign } : { kind: "neighbor-up", peer });
    if (foreign || this.membership === undefined) this.links?.tell({ kind: "neighbor-up", peer });
  }

  #gossipLost(peer: number): void {
    this.#lives.delete(peer);
    if (!this.#quit) this.#apply(this.router.peerLost(this.cluster.idOf(peer), this.host.now()));
  }

  #apply(outputs: readonly RoutedOutput[]): void {
    const { cluster } = this;
    const { network } = cluster;
    for (const { output } of outputs) {
      switch (output.kind) {
        case "send": {
          const bytes = FRAME_HEADER_BYTES + encodeTopicMessage(output.message).length;
          cluster.onSend(output.message, bytes);
          network.send(this.index, cluster.indexOf(output.to), GOSSIP_LANE, output.message, bytes);
          break;
        }
        case "schedule":
          this.host.timer(output.afterMs, () => this.handle({ kind: "timer", timer: output.timer }));
          break;
        case "neighbor-up":
          cluster.watch.neighborUp?.(this.index, cluster.indexOf(output.peer));
          this.#neighborUp(output.peer);
          break;
        case "neighbor-down":
          this.membership?.tell(output);
          this.links?.tell(output);
          break;
        case "received":
          cluster.onReceived(
            this.index,
            output.content,
            output.scope.kind === "swarm" ? output.scope.round + 1 : undefined,
          );
          if (cluster.watch.received?.(this.index, output.content) === true) break;
          if (this.gate?.received(output.content) === true) break;
          this.membership?.tell({
            kind: "broadcast",
            content: output.content,
            deliveredBy: output.deliveredFrom,
          });
          break;
        case "disconnect-peer":
          if (network.profile.closesOnRelease) network.close(this.index, cluster.indexOf(output.peer));
          break;
        case "peer-data":
          break;
        default:
          output satisfies never;
      }
    }
  }
}

/**
 * Detects dead neighbours for a simulated node that does not run the whole membership protocol. QUIC alone would notice
 * a dead peer only after 30 s. The detector reuses the `Membership` state machine, in the role of an observer that
 * knows no members. It ignores all outputs of that state machine except those about neighbours.
 *
 * `SimNode` owns the detector, which monitors exactly the peers in the node's active view.
 */
class LinkDetector {
  readonly #node: SimNode;
  readonly #machine: Membership;
  readonly #timer: MovingTimer;

  constructor(node: SimNode) {
    this.#node = node;
    this.#machine = new Membership({
      mesh: "sim",
      self: node.id,
      role: "observer",
      hash: node.cluster.crypto.plainHash,
      random: node.host.random.next,
      verify: () => false,
      lastHeardMs: (peer) => node.lastHeardMs(peer),
    });
    this.#timer = new MovingTimer(node.host, () => this.tell({ kind: "tick" }));
  }

  tell(event: MembershipEvent): void {
    const { outputs, nextAtMs } = this.#machine.handle(event, this.#node.host.now());
    this.#timer.set(nextAtMs);
    const { cluster, index } = this.#node;
    for (const output of outputs) {
      if (output.kind === "ping") this.#node.ping(cluster.indexOf(output.peer), output.dial, output.asNeighbor);
      else if (output.kind === "repair") this.#node.handle({ kind: "repair", peer: output.peer });
      else if (output.kind === "drop") {
        const peer = cluster.indexOf(output.peer);
        this.#node.handle({ kind: "drop", peer: output.peer });
        if (!output.cut) continue;
        this.#node.disconnect(peer);
        cluster.watch.silent?.(index, peer);
      }
    }
  }
}
