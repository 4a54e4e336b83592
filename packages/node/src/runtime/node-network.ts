/**
 * Manages how a node is reached across networks: its addresses, its own relay, the relays that it uses, and discovery.
 * A node that listens only on loopback uses relays and discovery only if they are configured explicitly.
 *
 * `MeshMember` owns this object and ends it with `stop`.
 */
import { MeshError } from "@meshwork/base";
import { formatSeed, isRelayUrl, type Seed } from "@meshwork/protocol";
import { CloseCode } from "@meshwork/transport";
import { MAX_ADDRESSES } from "../addresses/advertised-addresses.js";
import { OwnAddresses } from "../addresses/own-addresses.js";
import type { Handler, NetworkPath } from "../api/types.js";
import type { Directories } from "../directory/directories.js";
import type { Member } from "../discovery/discovery.js";
import type { Calls } from "../messages/calls.js";
import type { Handlers } from "../messages/handlers.js";
import { ObservedAddresses } from "../network/observed-addresses.js";
import { type OwnRelay, startOwnRelay } from "../network/own-relay.js";
import { PathWatch } from "../network/path-watch.js";
import { RelayChoice } from "../network/relay-choice.js";
import { pingRelay } from "../network/web-request.js";
import type { NodeComponents } from "./node-components.js";

/**
 * Every node answers this operation with the address at which it sees the caller. The answer is empty if there is no
 * direct path.
 */
const PING_OPERATION = "mesh.ping";
/**
 * How often the node polls for new addresses, paths and relays. It has to poll, because nothing notifies it of these
 * changes. One timer polls all three, to save wake-ups. Reading the machine's addresses takes 0.14 ms.
 */
const LOOK_MS = 2_000;
/**
 * At first, the node polls for network changes at this interval instead of `LOOK_MS`. It slows down once it knows its
 * public address and has a relay through which peers can reach it.
 */
const FIRST_LOOK_MS = 200;
/** The timeout for pinging a relay. A relay that takes longer counts as not answering. */
const RELAY_ANSWERS_MS = 2_000;

export interface NetworkEvents {
  /** Called when discovery has found a member of one of the node's meshes. */
  member(member: Member): void;
  /** Called when the connection to a neighbour becomes direct, or moves to a relay. */
  pathChanged(peerId: string, path: NetworkPath): void;
  /** Called when the node's addresses or relay have changed, so that its record must be updated. */
  changed(): void;
  /**
   * Called when the machine has joined another network, or its host name resolves to another address. The node's record
   * must then be updated.
   */
  moved(): void;
}

/** The other nodes that this node knows. `MeshMember` provides them. */
export interface KnownPeers {
  readonly directories: Directories;
  readonly joinSeeds: readonly Seed[];
  neighbors(mesh: string): readonly string[];
}

export class NodeNetwork {
  readonly #parts: NodeComponents;
  readonly #member: KnownPeers;
  readonly #events: NetworkEvents;
  readonly #own: OwnAddresses;
  readonly #observed: ObservedAddresses;
  readonly #paths: PathWatch;
  #relays: RelayChoice | undefined;
  #ownRelay: OwnRelay | undefined;
  /**
   * The addresses that the node was publishing when it last checked for network changes. Undefined if the node's
   * addresses cannot change.
   */
  #published: string | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(parts: NodeComponents, member: KnownPeers, calls: Calls, events: NetworkEvents) {
    const { options, transport, swarms } = parts;
    const seedIds = new Set(member.joinSeeds.map(({ id }) => id));
    this.#parts = parts;
    this.#member = member;
    this.#events = events;
    this.#own = new OwnAddresses(() => transport.boundAddresses(), options.advertise);
    this.#observed = new ObservedAddresses({
      own: () => this.#own.list(),
      ask: async (id) => (await calls.request(() => member.directories.resolve(id), PING_OPERATION, undefined)).text(),
      peers: () =>
        transport
          .peers()
          // Skip peers that only make calls from another mesh. They do not answer when asked at which address they see
          // this node.
          .filter(({ hello, path }) => (hello?.topics.length ?? 0) > 0 && path?.kind === "direct")
          .map(({ id }) => ({ id, isSeed: seedIds.has(id) })),
      onChanged: () => {
        transport.network?.setExternalAddresses(this.#observed.list()).catch(() => {});
        events.changed();
      },
    });
    const neighbors = () => swarms.flatMap(({ mesh }) => member.neighbors(mesh));
    this.#paths = new PathWatch(transport, neighbors, events.pathChanged);
  }

  /**
   * The addresses that the node publishes: its local or configured addresses, and the public addresses at which peers
   * have seen it.
   */
  get addresses(): readonly string[] {
    return [...new Set([...this.#own.list(), ...this.#observed.list()])].slice(0, MAX_ADDRESSES);
  }

  /** The relay through which others reach this node. */
  get relayUrl(): string | undefined {
    return this.#relays?.home;
  }

  get seed(): string {
    const address = this.#own.forSeed();
    if (address === undefined) throw new MeshError("MESH_E_CLOSED", this.#parts.name);
    return formatSeed({ id: this.#parts.identity.id, address, relay: this.relayUrl });
  }

  /** Returns a seed for each address of this node. The first seed has the same address as `this.seed`. */
  seeds(): Seed[] {
    const { id } = this.#parts.identity;
    const addresses = [this.#own.forSeed() ?? [], this.addresses].flat();
    return [...new Set(addresses)].map((address) => ({ id, address, relay: this.relayUrl }));
  }

  /**
   * Records whether the connection to a new neighbour is direct or relayed. This is skipped if this node uses no
   * relays, because all its connections are then direct.
   */
  neighborUp(peerId: string): void {
    if (this.#parts.transport.network !== undefined) this.#paths.lookAt(peerId);
  }

  relayFigures() {
    return { relayedLinks: this.#paths.relayed(), relay: this.#ownRelay?.relay.stats() };
  }

  sizes(): Record<string, number> {
    return {
      ...this.#ownRelay?.relay.sizes(),
      observedAddresses: this.#observed.size,
      watchedPaths: this.#paths.size,
      ...this.#parts.discovery.sizes(),
    };
  }

  /**
   * Starts resolving this node's advertised host names. Also registers the ping handler, which tells each caller the
   * address at which this node sees it.
   */
  open(handlers: Handlers<Handler>): void {
    handlers.register(PING_OPERATION, ({ from }) => {
      const path = this.#parts.transport.peer(from.id)?.path;
      return { body: path?.kind === "direct" ? path.address : "" };
    });
    this.#own.start(() => this.#moved());
  }

  async start(): Promise<void> {
    const { options, transport, admissions, discovery, swarms, name } = this.#parts;
    const { mesh, network: settings } = options;
    const { directories, joinSeeds } = this.#member;
    const { member: onMember, changed: onHomeChanged } = this.#events;
    const isKnown = (id: string) =>
      directories.of(mesh)?.get(id) !== undefined ||
      transport.mayUse(id, swarms[0]!.topic) ||
      admissions.links.of(mesh)?.hasProven(id) === true;
    this.#ownRelay = await startOwnRelay(options, admissions, isKnown, () => this.#own.list());
    discovery.start(() => ({ addresses: this.addresses, relayUrl: this.relayUrl }), onMember);
    const { network } = transport;
    // A leaf keeps no permanent connection to a relay, because that connection would multiply its idle traffic.
    if (network === undefined || options.isLeaf) return;
    // Members name their relays in their records. Use such a relay only if the member's mesh is closed, or if
    // `allowOpen` is set. Without this check, anybody could choose this node's relays by joining an open mesh that this
    // node observes.
    const mayUseRelaysOf = (name: string) => settings.allowOpen || admissions.modeOf(name) === "closed";
    this.#relays = new RelayChoice({
      node: name,
      problems: this.#parts.problems,
      network,
      configured: settings.relays,
      onHomeChanged,
      own: () => this.#ownRelay?.urls() ?? new Map(),
      ofSeeds: () => joinSeeds.flatMap(({ relay }) => relay ?? []),
      ofMembers: () =>
        directories
          .entries()
          .filter((entry) => mayUseRelaysOf(entry.mesh))
          .flatMap(({ record }) => record.relayUrl ?? [])
          .filter(isRelayUrl),
      answers: (url) =>
        pingRelay(url, RELAY_ANSWERS_MS, settings.relayCertificates).then(
          () => true,
          () => false,
        ),
      ofPeers: () => transport.peers().flatMap(({ path }) => (path?.kind === "relay" ? path.address : [])),
      onSilent: (urls) => this.#leaveRelays(urls),
      isAllowed: () => mayUseRelaysOf(mesh),
    });
    this.#look();
  }

  /**
   * Starts polling for network changes. This is needed only if the node listens on all interfaces, because its
   * addresses are otherwise fixed.
   */
  watch(): void {
    const isEverywhere = (socket: string) => socket.startsWith("0.0.0.0:") || socket.startsWith("[::]:");
    if (!this.#parts.transport.boundAddresses().some(isEverywhere)) return;
    this.#published = this.addresses.join();
    if (this.#timer === undefined) this.#look();
  }

  #look(): void {
    clearTimeout(this.#timer);
    const published = this.addresses.join();
    if (this.#published !== undefined && this.#published !== published) {
      this.#published = published;
      this.#moved();
    }
    let isSettled = true;
    if (this.#relays !== undefined) {
      this.#relays.look();
      this.#paths.look();
      this.#observed.look();
      isSettled = this.#relays.isSettled && this.#observed.size > 0;
    }
    this.#timer = setTimeout(() => this.#look(), isSettled ? LOOK_MS : FIRST_LOOK_MS).unref();
  }

  /**
   * Closes the connections that depend on a dead relay. QUIC would keep them open for half a minute, and this node
   * would not try another path to the peer during that time.
   */
  #leaveRelays(urls: ReadonlySet<string>): void {
    const { transport, liveness } = this.#parts;
    for (const { id, path } of transport.peers()) {
      // Close the connection only if both the relay and the peer are silent. A relay that has missed a ping may just be
      // slow, and still forward datagrams.
      if (path?.kind === "relay" && urls.has(path.address) && liveness.isSilent(id))
        transport.disconnect(id, CloseCode.superseded);
    }
  }

  memberIsSilent(): void {
    this.#relays?.check();
  }

  /**
   * Reports that this machine has moved to another network. Discards the public addresses at which peers saw this node
   * in the old network.
   */
  #moved(): void {
    this.#events.moved();
    if (this.#relays !== undefined) this.#observed.reset();
  }

  async stop(): Promise<void> {
    this.#own.stop();
    clearTimeout(this.#timer);
    this.#relays?.stop();
    await Promise.all([this.#ownRelay?.relay.close(), this.#parts.discovery.stop()]);
  }
}
