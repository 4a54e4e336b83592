/**
 * Runs the membership protocol, with one `MeshPeer` for each of the node's meshes. It feeds transport events to the
 * `MeshPeer`s, and forwards their reports to the node's other components.
 *
 * `MeshMember` owns the driver, and ends it by calling `leave` and `stop`.
 */
import type { MeshError } from "@meshwork/base";
import {
  type Directory,
  type DirectoryChange,
  type LoadClass,
  type MembershipEvent,
  type MembershipOptions,
  MeshPeer,
  nextLoadClass,
  type PeerReport,
  type Seed,
} from "@meshwork/protocol";
import { ALPN_GOSSIP, type Transport, type TransportEvent } from "@meshwork/transport";
import type { CharterKeeper } from "../admission/charter-keeper.js";
import type { MeshAdmissions } from "../admission/mesh-admissions.js";
import type { Swarm } from "../config/meshes.js";
import type { NodeReports } from "../telemetry/node-reports.js";
import type { GossipDriver } from "./gossip-driver.js";
import { PeerStreams } from "./peer-streams.js";
import { PingLimit } from "./ping-limit.js";
import type { SeedAddresses } from "./seed-addresses.js";
import { TransportPort } from "./transport-port.js";

/**
 * When two nodes compare their directories, they exchange the records that differ. A node applies this many of those
 * records in one turn of the event loop. Verifying one record takes 40 µs.
 */
const RECORDS_AT_ONCE = 64;

export interface MembershipDriverOptions {
  readonly swarms: readonly Swarm[];
  readonly membershipOf: (topic: Swarm) => MembershipOptions;
  readonly transport: Transport;
  readonly addresses: SeedAddresses;
  readonly admissions: MeshAdmissions;
  /**
   * `reports`, `gossip` and `charters` are functions, because their objects depend on this driver and are created after
   * it. The objects exist by the time the driver starts.
   */
  readonly reports: () => NodeReports;
  readonly gossip: () => GossipDriver;
  readonly charters: () => CharterKeeper;
  readonly onChange: (change: DirectoryChange) => void;
  readonly events: MembershipDriverEvents;
}

export interface MembershipDriverEvents {
  rtt(rttMs: number): void;
  /** Called if another process uses this node's identity, and started before this process. */
  duplicate(error: MeshError): void;
}

interface Running {
  readonly topic: Swarm;
  readonly peer: MeshPeer;
  readonly port: TransportPort;
}

export class MembershipDriver {
  readonly #options: MembershipDriverOptions;
  /** The running membership protocols, by mesh. */
  readonly #running = new Map<string, Running>();
  readonly #streams: PeerStreams;
  readonly #pings: PingLimit;
  #loadClass: LoadClass | undefined;

  constructor(options: MembershipDriverOptions) {
    const { transport, swarms } = options;
    this.#options = options;
    this.#pings = new PingLimit(transport);
    this.#streams = new PeerStreams({
      transport,
      peerOf: (mesh) => this.#running.get(mesh)?.peer,
      mayUse: (peerId, mesh) => transport.mayUse(peerId, this.#running.get(mesh)?.topic.topic ?? ""),
    });
    for (const topic of swarms) this.#running.set(topic.mesh, this.#run(topic));
  }

  #run(topic: Swarm): Running {
    const { membershipOf, transport, addresses, gossip, charters, admissions } = this.#options;
    const { mesh } = topic;
    const [first] = this.#running.values();
    const port = new TransportPort({
      topic,
      transport,
      streams: this.#streams,
      pings: this.#pings,
      addresses,
      first: first?.port,
      gossip: (of, input) => gossip().handle(of, input),
      onUnreachable: (peerId) => {
        if (this.isDeparted(peerId)) transport.forgetAddresses(peerId);
      },
    });
    const peer = new MeshPeer({
      membership: membershipOf(topic),
      port,
      maxAtOnce: RECORDS_AT_ONCE,
      report: (report) => this.#report(topic, report),
      charterSerial: () => admissions.of(mesh)?.serial,
      onCharterSerial: (serial) => charters().peerHas(mesh, serial),
      linkSerials: () => admissions.links.of(mesh)?.serials(),
      onLinkSerials: (serials, peerId) => charters().peerHasLinks(mesh, serials, peerId),
      rulesVersion: () => admissions.rulesVersionOf(mesh),
      onRulesVersion: (version, peerId) => charters().rules.peerHas(mesh, version, peerId),
    });
    port.attach(peer);
    return { topic, peer, port };
  }

  /** The directories by mesh, the node's own first. */
  directories(): Map<string, Directory> {
    return new Map([...this.#running].map(([mesh, { peer }]) => [mesh, peer.directory]));
  }

  /** Whether a member has told this node who belongs to the mesh. */
  isIntroduced(mesh: string): boolean {
    return this.#running.get(mesh)?.peer.machine.isIntroduced === true;
  }

  sizes(): Record<string, number> {
    const sizes: Record<string, number> = { peerStreams: this.#streams.size, pingedPeers: this.#pings.size };
    for (const { peer } of this.#running.values()) {
      for (const [name, size] of Object.entries(peer.sizes())) sizes[name] = (sizes[name] ?? 0) + size;
    }
    return sizes;
  }

  /** Starts accepting the membership protocol's incoming streams. */
  open(): void {
    this.#streams.start();
  }

  tell(mesh: string, event: MembershipEvent): void {
    this.#running.get(mesh)?.peer.tell(event);
  }

  tellAll(event: MembershipEvent): void {
    for (const { peer } of this.#running.values()) peer.tell(event);
  }

  stop(): void {
    for (const { port } of this.#running.values()) port.stop();
    this.#pings.clear();
  }

  /** Stores a seed through which the node can rejoin the mesh if it loses all its neighbours. */
  remember({ mesh }: Swarm, { id, address, relay }: Seed): void {
    const addresses = relay === undefined ? [address] : [address, relay];
    this.tell(mesh, { kind: "seeds", targets: [{ id, addresses }] });
  }

  /**
   * Reports a new neighbour to the membership protocol. A neighbour that runs another implementation of iroh-gossip is
   * marked as foreign. Foreign neighbours answer no probes, so only QUIC can notice that they are gone.
   */
  neighborUp({ mesh }: Swarm, peer: string): void {
    const foreign = this.#options.transport.peer(peer)?.alpn === ALPN_GOSSIP;
    this.tell(mesh, { kind: "neighbor-up", peer, foreign });
  }

  /** Called when a peer's process has restarted. */
  restarted(peer: string): void {
    for (const running of this.#running.values()) running.peer.peerLost(peer);
  }

  onTransportEvent(event: TransportEvent): void {
    if (event.kind === "peer-lost") {
      this.#pings.peerLost(event.peerId);
      this.#streams.peerLost(event.peerId);
      for (const { peer } of this.#running.values()) peer.peerLost(event.peerId);
    } else if (event.kind === "probed") this.#probed(event.peerId);
    else if (event.kind === "pong") {
      for (const { peer } of this.#running.values()) peer.heard(event.peerId);
      this.#options.events.rtt(event.rttMs);
    }
  }

  /**
   * Updates this node's load class (`idle`, `normal`, `high` or `full`). The arguments say which fraction of its CPU
   * budget and of its memory budget the node uses. Do not call this if several nodes share the process.
   */
  loadSampled(cpuShare: number, ramShare: number): void {
    const next = nextLoadClass(cpuShare, ramShare, this.#loadClass);
    if (next === this.#loadClass) return;
    this.#loadClass = next;
    this.tellAll({ kind: "load-class", loadClass: next });
  }

  /**
   * Returns true if this node knows that the peer has died, left or expired, and none of this node's directories lists
   * the peer as live.
   */
  isDeparted(peerId: string): boolean {
    const directories = [...this.#running.values()].map(({ peer }) => peer.directory);
    return (
      directories.every((directory) => directory.get(peerId) === undefined) &&
      directories.some((directory) => directory.tombstoneOf(peerId) !== undefined)
    );
  }

  /**
   * Passes a peer's ping to the membership protocol, which runs once for each of this node's meshes. A ping means that
   * the peer considers this node a neighbour, but does not say in which mesh. The ping is normally passed to each mesh
   * in which this node lists the peer as a neighbour. If there is no such mesh, this node may have missed that the peer
   * became its neighbour. The ping is then passed to all meshes that the two nodes share.
   */
  #probed(peer: string): void {
    const { gossip, transport } = this.#options;
    const running = [...this.#running.values()];
    const linked = running.filter(({ topic }) => gossip().neighbors(topic.mesh).includes(peer));
    const topics = transport.peer(peer)?.hello?.topics ?? [];
    const concerned = linked.length > 0 ? linked : running.filter(({ topic }) => topics.includes(topic.topic));
    for (const { peer: own } of concerned) own.tell({ kind: "probed", peer });
  }

  #report(topic: Swarm, report: PeerReport): void {
    const { events, reports, transport } = this.#options;
    switch (report.kind) {
      case "change":
        this.#options.onChange(report.change);
        break;
      case "synced":
        if (report.entries > 0) reports().synced(topic.mesh, report.entries, report.durationMs);
        // Forget the addresses of departed nodes. Through gossip, the transport may also have learned the address of a
        // node that left without ever being a live member in this node's directory.
        for (const id of transport.knownPeers()) if (this.isDeparted(id)) transport.forgetAddresses(id);
        break;
      case "mismatch":
        if (!this.#isSeedOfAnother(topic, report.peer))
          reports().contactMismatch(topic, report.peer, transport.peer(report.peer));
        break;
      case "duplicate-identity":
        events.duplicate(reports().duplicateIdentity(report.bootNonce));
        break;
      default:
        report satisfies never;
    }
  }

  /**
   * This node normally warns if it dials a peer for `mesh`, and the peer is not in `mesh`. Returns true, which
   * suppresses the warning, if the peer is in another of this node's meshes and is not a former member of `mesh`. Such
   * a dial is normal: this node cannot know a seed's mesh until the seed answers, so it dials the seed for each of its
   * meshes.
   */
  #isSeedOfAnother({ mesh }: Swarm, peer: string): boolean {
    const { swarms, transport } = this.#options;
    const wasMember = this.#running.get(mesh)?.peer.directory.tombstoneOf(peer) !== undefined;
    const theirs = transport.peer(peer)?.hello?.topics ?? [];
    return !wasMember && swarms.some(({ topic }) => theirs.includes(topic));
  }
}
