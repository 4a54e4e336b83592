/**
 * Connects a `MeshPeer` to the simulated network. A `MeshPeer` runs the membership protocol, with the same code as in
 * real nodes. The class in this file implements its I/O interface `PeerPort`, and also provides hooks for scenarios.
 *
 * `SimNode` owns the instance, which ends when its host stops. The limits of the `MeshPeer` also bound the instance's
 * memory.
 */
import {
  type DirectoryChange,
  decodeObituary,
  type GossipInput,
  type LaneFrame,
  type MembershipOptions,
  type MembershipOutput,
  MeshPeer,
  OBITUARY_LEAD,
  type PeerPort,
  type PeerReport,
  type PeerTimer,
} from "@meshwork/protocol";
import { MovingTimer } from "../core/moving-timer.js";
import type { AdmissionDriver } from "./admission-driver.js";
import type { SimMembershipOptions } from "./cluster-options.js";
import type { NodeContext } from "./node-context.js";
import { packetBytes, packetKind } from "./packets.js";

const VERSION = "0.1.0";

/**
 * Returns the boot nonce for one run of a host. A boot nonce is a number that changes each time a node's process
 * starts. `life` counts the host's starts.
 */
export const bootNonceOf = (life: number): string => life.toString(16).padStart(16, "0");

/**
 * A simulated node together with its `gate`, which decides which peers the node admits. `gate` is undefined if the
 * cluster has no `admission` option.
 */
interface GatedNode extends NodeContext {
  readonly gate: AdmissionDriver | undefined;
}

export class SimulatedPort implements PeerPort {
  readonly peer: MeshPeer;
  readonly #node: GatedNode;
  readonly #options: SimMembershipOptions;
  readonly #timer: MovingTimer;
  #nextLane = 1;

  constructor(node: GatedNode, options: SimMembershipOptions) {
    const { gate, id, cluster } = node;
    this.#node = node;
    this.#options = options;
    this.#timer = new MovingTimer(node.host, () => this.peer.tick());
    this.peer = new MeshPeer({
      membership: membershipOptions(node, options),
      port: this,
      report: (report) => this.#report(report),
      charterSerial: () => gate?.serial,
      onCharterSerial: (serial) => gate?.peerHas(serial),
      linkSerials: () => options.linkSerials?.(node.index),
      onLinkSerials: (serials, peer) => options.onLinkSerials?.(node.index, serials, cluster.indexOf(peer)),
      same: (signed) => cluster.records.same(signed),
      onEvent: (event) => options.spoil?.event?.(event, id) !== false,
      onOutput: (output) => this.#onOutput(output),
    });
  }

  now(): number {
    return this.#node.host.now();
  }

  timer(afterMs: number, callback: () => void): PeerTimer {
    return this.#node.host.timer(afterMs, callback);
  }

  wakeAt(ms: number): void {
    this.#timer.set(ms);
  }

  isConnected(peer: string): boolean {
    return this.#node.cluster.network.connected(this.#node.index, this.#indexOf(peer));
  }

  dial(peer: string): void {
    this.#node.cluster.network.dial(this.#node.index, this.#indexOf(peer));
  }

  disconnect(peer: string): void {
    this.#node.disconnect(this.#indexOf(peer));
  }

  ping(peer: string, dial: boolean, asNeighbor: boolean): void {
    this.#node.ping(this.#indexOf(peer), dial, asNeighbor);
  }

  /**
   * The membership protocol calls this to ask whether a peer has sent any data that was not reported to the protocol.
   * That never happens in a simulation, because a simulated node reports every frame and datagram that arrives.
   */
  wasHeardSince(): boolean {
    return false;
  }

  contact(peer: string): { readonly shared: boolean; readonly observer: boolean } {
    return { shared: true, observer: this.#node.cluster.observes(this.#indexOf(peer)) };
  }

  /**
   * Returns a new stream number. One end of a connection uses even numbers and the other end odd numbers, so they never
   * collide.
   */
  newLane(peer: string): number {
    return this.#nextLane++ * 2 + (this.#node.index < this.#indexOf(peer) ? 0 : 1);
  }

  open(peer: string, lane: number, frame: LaneFrame): void {
    const { cluster, index } = this.#node;
    const bytes = packetBytes(frame);
    cluster.count(packetKind(frame), bytes);
    cluster.network.send(index, this.#indexOf(peer), lane, frame, bytes);
  }

  answer(peer: string, lane: number, frame: LaneFrame): void {
    const { cluster, index } = this.#node;
    const bytes = packetBytes(frame);
    const isSent = cluster.network.sendConnected(index, this.#indexOf(peer), lane, frame, bytes);
    if (isSent) cluster.count(packetKind(frame), bytes);
  }

  endLane(peer: string, lane: number): void {
    this.#node.cluster.network.endLane(this.#node.index, this.#indexOf(peer), lane);
  }

  gossip(input: GossipInput): void {
    this.#node.handle(input);
  }

  #indexOf(id: string): number {
    return this.#node.cluster.indexOf(id);
  }

  /**
   * Intercepts an output of the membership state machine, and returns false to suppress it. Obituaries are reported to
   * the scenario. While the cluster boots, a `DirectoryCopier` may copy each record straight into every directory.
   * Broadcasts of records and comparisons of directories are then suppressed.
   */
  #onOutput(output: MembershipOutput): boolean {
    const { cluster, index, id } = this.#node;
    const { directoryCopier } = cluster;
    if (this.#options.spoil?.output?.(output, id) === false) return false;
    if (output.kind === "sync" && directoryCopier !== undefined) {
      this.peer.tell({ kind: "synced", peer: output.peer, ok: true, apart: 0 });
      return false;
    }
    if (output.kind !== "broadcast") return true;
    if (output.content[0] === OBITUARY_LEAD) cluster.watch.obituary?.(index, decodeObituary(output.content));
    return directoryCopier?.record(this.#node, output.content) !== true;
  }

  /**
   * If a peer's new record shows that the peer has restarted, closes the connection to the peer's previous process. A
   * killed process cannot close its connections itself. Real nodes find these dead connections with a ping
   * (`SilentConnections`).
   */
  #closeFormer(change: DirectoryChange): void {
    if (change.kind !== "joined" && change.kind !== "updated") return;
    const peer = this.#indexOf(change.entry.id);
    const life = this.#node.lifeOf(peer);
    if (life !== undefined && bootNonceOf(life) !== change.entry.record.bootNonce) this.#node.disconnect(peer);
  }

  #report(report: PeerReport): void {
    const { cluster, index } = this.#node;
    if (report.kind === "change") {
      this.#closeFormer(report.change);
      cluster.watch.change?.(index, report.change);
    }
    if (report.kind === "mismatch") throw new Error(`a contact of another mesh: ${report.peer}`);
  }
}

function membershipOptions(node: GatedNode, options: SimMembershipOptions): MembershipOptions {
  const { host, cluster, index, gate } = node;
  const isObserver = cluster.observes(index);
  return {
    mesh: options.mesh,
    self: node.id,
    role: isObserver ? "observer" : "member",
    hash: cluster.crypto.plainHash,
    random: host.random.next,
    verify: (id, message, signature) => cluster.crypto.verify(id, message, signature),
    lastHeardMs: (peer) => node.lastHeardMs(peer),
    connectMs: (peer) => node.connectMs(peer),
    roleOf: (peer) => cluster.roleOf(cluster.indexOf(peer)),
    decode: cluster.records.decode,
    stalenessMs: options.stalenessMs,
    gossipIntervalMs: options.gossipIntervalMs,
    ...(gate === undefined ? {} : { admits: (record) => gate.judge.admits(record) }),
    ...(isObserver ? {} : { own: ownOf(node) }),
  };
}

/** What a member publishes about itself. Observers publish nothing. */
function ownOf(node: GatedNode): NonNullable<MembershipOptions["own"]> {
  const { host, cluster, index } = node;
  return {
    // `host.life` counts the host's starts. Add 1, because the host is about to start and has not counted that start
    // yet.
    bootNonce: bootNonceOf(host.life + 1),
    generation: cluster.nextGeneration(index),
    nextGeneration: (atLeast) => cluster.nextGeneration(index, atLeast),
    describe: () => ({
      ...cluster.labelsOf(index),
      addresses: [`10.${index >> 16}.${(index >> 8) & 255}.${index & 255}:4433`],
      version: VERSION,
      startedAtMs: host.life,
      neighbors: node.neighbors(),
      cpuBudgetCores: 1,
      ramBudgetBytes: 1_073_741_824,
      framesSent: cluster.network.traffic[index]!.sentFrames,
      framesReceived: 0,
      ...(node.gate?.pass === undefined ? {} : { credential: node.gate.pass }),
    }),
    sign: (message) => cluster.keysOf(index).sign(message),
    unpublishable: (error) => {
      throw error;
    },
  };
}
