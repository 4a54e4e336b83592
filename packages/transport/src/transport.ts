/**
 * The transport manages the connections to peers on top of a `LinkEndpoint`. It combines the classes that accept and
 * dial connections, exchange hello messages, route streams and gossip frames, and answer probes. The class `Registry`
 * decides which connections stay open.
 *
 * The node owns the transport. `close()` takes at most 2 s and leaves no timer or handle behind.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { MeshError, Shares } from "@meshwork/base";
import type { Hello, UplinkCounters } from "@meshwork/protocol";
import { type Gatekeeper, OPEN_GATE } from "./admission/gatekeeper.js";
import { Guests } from "./admission/guests.js";
import { refusedPeer } from "./admission/refusals.js";
import { abortable, type Clock, systemClock, withTimeout } from "./clock.js";
import { closeToken } from "./close-tokens.js";
import { AddressBook } from "./connections/address-book.js";
import { Channels } from "./connections/channels.js";
import { Dialer, type LookUpPeer } from "./connections/dialer.js";
import { Loopback } from "./connections/loopback.js";
import { ConnectedPeer, type PeerConnection } from "./connections/peer-connection.js";
import { PeerSetup } from "./connections/peer-setup.js";
import { Registry } from "./connections/registry.js";
import { type Traffic, withTrafficOf } from "./connections/traffic.js";
import { TransportCounters } from "./counters.js";
import { GossipStreams } from "./gossip/gossip-streams.js";
import { Inbound } from "./inbound.js";
import { DEFAULT_LIMITS, type TransportLimits } from "./limits.js";
import { type LinkEndpoint, LinkError, type LinkNetwork } from "./link/link.js";
import { Prober } from "./probes/probe.js";
import { ProbeStreams, type TransportParts } from "./probes/probe-streams.js";
import { FrameRoom } from "./streams/frame-room.js";
import { type StreamHandler, throwLater } from "./streams/stream-handler.js";
import { SharedBuffers } from "./streams/stream-reader.js";
import {
  ALPN_KNOCK,
  ALPN_MESHWORK,
  type BiChannel,
  CloseCode,
  type ConnectOptions,
  type FramedWriter,
  type GuestHandler,
  type PeerInfo,
  StreamTag,
  type TransportEvent,
} from "./types.js";

export interface TransportOptions {
  readonly endpoint: LinkEndpoint;
  readonly hello: Hello;
  /** Decides which peers may connect. Default: all. */
  readonly gate?: Gatekeeper;
  readonly clock?: Clock;
  readonly limits?: Partial<TransportLimits>;
  /** The pools to which the streams of peers are charged. Default: the transport creates its own pools. */
  readonly shares?: Shares;
  /**
   * Whether a peer that is in none of this node's member lists may connect from this socket address. Default: every
   * address is allowed.
   */
  readonly mayStrangerCall?: (address: string) => boolean;
  /**
   * Finds further addresses of a peer that does not answer at the addresses that the transport has stored. Never
   * rejects.
   */
  readonly lookUp?: LookUpPeer;
  /** If false, inbound connections wait in the endpoint until `start()`. Default true. */
  readonly accepting?: boolean;
  /** Whether this node is a leaf. A leaf dials with `ALPN_LEAF`, whose connections send few keep-alives. */
  readonly isLeaf?: boolean;
}

/** After the last write, peers get this long to acknowledge it before the connections are closed. */
const FLUSH_SETTLE_MS = 30;
const FLUSH_LIMIT_MS = 500;

/**
 * A long incoming frame reserves buffer space before it is read. All reservations together may take this fraction of
 * the limit `totalBufferBytes`. The rest is for frames that are read without a reservation.
 */
const LONG_FRAMES_SHARE = 3 / 4;

export class Transport {
  readonly id: string;
  /** The library that carries the connections. Undefined for an in-memory transport. */
  readonly binding: LinkEndpoint["binding"];
  readonly counters = new TransportCounters();
  readonly #endpoint: LinkEndpoint;
  readonly #clock: Clock;
  readonly #limits: TransportLimits;
  readonly #buffers: SharedBuffers;
  readonly #registry: Registry;
  readonly #gate: Gatekeeper;
  readonly #guests: Guests;
  readonly #setup: PeerSetup;
  readonly #dialer: Dialer;
  readonly #addresses: AddressBook;
  readonly #gossip: GossipStreams;
  readonly #channels: Channels;
  readonly #inbound: Inbound;
  readonly #loopback: Loopback;
  readonly #prober: Prober;
  readonly #probes: ProbeStreams;
  /**
   * Runs a function in the transport's own async context. A connection serves all callers, so it must not inherit the
   * context of the call that happens to open it.
   */
  readonly #inOwnContext = AsyncLocalStorage.snapshot();
  readonly shares: Shares;
  readonly #listeners = new Set<(event: TransportEvent) => void>();
  readonly #handlers = new Map<number, StreamHandler>();
  #hello: Hello;
  #accepting = false;
  #guestHandler: GuestHandler | undefined;
  #closing: Promise<void> | undefined;

  constructor(options: TransportOptions) {
    this.#endpoint = options.endpoint;
    this.id = options.endpoint.id;
    this.binding = options.endpoint.binding;
    this.#hello = options.hello;
    this.shares = options.shares ?? new Shares();
    this.#clock = options.clock ?? systemClock;
    this.#limits = { ...DEFAULT_LIMITS, ...options.limits };
    this.#addresses = new AddressBook(this.#limits.maxKnownPeers, this.#limits.maxAddressesPerPeer);
    this.#prober = new Prober(this.#clock, this.#limits.maxPendingProbes, (peerId, rttMs) =>
      this.#emit({ kind: "pong", peerId, rttMs }),
    );
    this.#channels = new Channels(this.#clock, this.#limits, this.counters, this.shares);
    const { totalBufferBytes, longFrameMs } = this.#limits;
    const room = new FrameRoom(this.#clock, totalBufferBytes * LONG_FRAMES_SHARE, longFrameMs);
    this.#buffers = new SharedBuffers(totalBufferBytes, room);
    this.#registry = new Registry(this.id, this.#clock, this.#limits);
    this.#gate = options.gate ?? OPEN_GATE;
    this.#guests = new Guests(this.#clock, this.#limits, () => this.#guestHandler);
    const parts: TransportParts = {
      clock: this.#clock,
      limits: this.#limits,
      counters: this.counters,
      emit: (event) => this.#emit(event),
      onViolation: (connection, what, fatal) => this.#onViolation(connection, what, fatal),
    };
    this.#setup = new PeerSetup({
      ...parts,
      endpoint: this.#endpoint,
      registry: this.#registry,
      buffers: this.#buffers,
      shares: this.shares,
      hello: () => this.#hello,
      gate: this.#gate,
      guests: this.#guests,
      mayStrangerCall: options.mayStrangerCall ?? (() => true),
      isLeaf: options.isLeaf === true,
      isClosing: () => this.#closing !== undefined,
      onAdmitted: (connection, isNews) => this.#onAdmitted(connection, isNews),
      onEnded: (connection, reason) => this.#onEnded(connection, reason),
      onViolation: (peerId, what) => this.#countViolation(peerId, what),
    });
    this.#dialer = new Dialer({
      ...parts,
      endpoint: this.#endpoint,
      addressesOf: (peerId) => this.#addresses.known(peerId),
      isLeaf: options.isLeaf === true,
      lookUp: options.lookUp ?? (async () => []),
      establish: (link, forCalls) => this.#setup.establish(link, forCalls),
      onLate: (link) => this.#setup.admitLate(link),
      onFailed: (peerId, code) => this.#onDialFailed(peerId, code),
    });
    this.#gossip = new GossipStreams({
      ...parts,
      shares: this.shares,
      current: (peerId) => this.#current(peerId, false),
      dial: (peerId) => this.#reach(peerId),
    });
    const handlerOf = (tag: number) => this.#handlers.get(tag);
    const inbound = { ...parts, channels: this.#channels, prober: this.#prober, handlerOf };
    this.#probes = new ProbeStreams(inbound);
    this.#inbound = new Inbound({ ...inbound, gossip: this.#gossip, probes: this.#probes });
    this.#loopback = new Loopback({
      ...parts,
      id: this.id,
      buffers: this.#buffers,
      serve: (connection) => this.#inbound.serve(connection),
    });
    if (options.accepting !== false) this.start();
  }

  /** Starts accepting connections if the transport was created with `accepting: false`. Further calls do nothing. */
  start(): void {
    if (this.#accepting) return;
    this.#accepting = true;
    void this.#setup.acceptLoop();
  }

  /** This node's relays and public addresses. Undefined if the node uses none. */
  get network(): LinkNetwork | undefined {
    return this.#endpoint.network;
  }

  boundAddresses(): readonly string[] {
    return this.#endpoint.boundAddresses();
  }

  /** Remembers addresses of a peer: the newest first, at most 8 per peer. */
  learnAddresses(peerId: string, addresses: readonly string[]): void {
    if (peerId !== this.id) this.#addresses.learn(peerId, addresses);
  }

  /** Returns the ids of the peers whose addresses this transport has stored. */
  knownPeers(): readonly string[] {
    return this.#addresses.peers();
  }

  /**
   * Forgets the addresses of a peer that will not be dialled again. Without this call, a peer's addresses are removed
   * only when the address book is full.
   */
  forgetAddresses(peerId: string): void {
    this.#addresses.forget(peerId);
  }

  #onAdmitted(connection: PeerConnection, isNews: boolean): void {
    const { link, peerId } = connection;
    if (link.direction === "outbound") {
      const path = link.path();
      if (path?.kind === "direct") this.#addresses.learn(peerId, [path.address]);
    }
    this.#inbound.serve(connection);
    this.#dialer.connected(connection);
    if (isNews) this.#emit({ kind: "peer-connected", peer: this.#info(connection) });
    this.#gossip.flush(peerId);
  }

  #onEnded(connection: PeerConnection, reason: string): void {
    const { peerId } = connection;
    this.#gossip.onConnectionEnded(connection);
    this.#probes.onConnectionEnded(connection);
    const isLast = this.#registry.remove(connection);
    this.#emit({ kind: "connection-closed", peerId, reason });
    if (isLast) {
      this.#prober.fail(new MeshError("MESH_E_UNREACHABLE", `${peerId}: the connection ended`), peerId);
      this.#emit({ kind: "peer-lost", peerId, reason });
    }
  }

  #onDialFailed(peerId: string, code: string): void {
    this.counters.dialsFailed += 1;
    if (this.#closing === undefined) this.#emit({ kind: "dial-failed", peerId, code });
  }

  #onViolation(connection: PeerConnection, what: string, fatal: boolean): void {
    connection.violations += 1;
    this.#countViolation(connection.peerId, what);
    if (fatal || connection.violations > this.#limits.maxViolationsPerConnection) {
      connection.close(CloseCode.protocolViolation);
    }
  }

  #countViolation(peerId: string, what: string): void {
    this.counters.violations += 1;
    this.#emit({ kind: "violation", peerId, what });
  }

  #emit(event: TransportEvent): void {
    for (const listener of this.#listeners) {
      try {
        listener(event);
      } catch (error) {
        throwLater(error);
      }
    }
  }

  #current(peerId: string, forCalls: boolean): PeerConnection | undefined {
    const current = this.#registry.current(peerId);
    return forCalls || current?.isForCalls !== true ? current : undefined;
  }

  /** Resolves with the connection to a peer, and dials the peer if there is no connection. */
  #reach(peerId: string, forCalls = false): Promise<PeerConnection> {
    if (this.#closing !== undefined) return Promise.reject(new MeshError("MESH_E_CLOSED", ""));
    const current = this.#current(peerId, forCalls);
    if (current !== undefined) return Promise.resolve(current);
    if (this.#gate.isRevoked(peerId)) return Promise.reject(refusedPeer(peerId, "revoked"));
    return this.#inOwnContext(() => this.#dialer.dial(peerId, forCalls)).then(
      // Prefer the current connection, because it may have replaced the dialled connection in the meantime.
      (dialled) => this.#current(peerId, forCalls) ?? dialled,
      (error: unknown) => {
        const other = this.#current(peerId, forCalls);
        if (other !== undefined) return other;
        throw error;
      },
    );
  }

  /** Returns the peer, and dials it if there is no connection. Concurrent calls share one dial. Does not retry. */
  async connect(peerId: string, { timeoutMs, signal, forCalls }: ConnectOptions = {}): Promise<PeerInfo> {
    signal?.throwIfAborted();
    const current = this.#current(peerId, forCalls === true);
    if (current !== undefined) return this.#info(current);
    const reached = abortable(this.#reach(peerId, forCalls), signal);
    if (timeoutMs === undefined) return this.#info(await reached);
    const late = `no connection to ${peerId} within ${Math.round(timeoutMs)} ms`;
    return this.#info(await withTimeout(this.#clock, reached, timeoutMs, () => new MeshError("MESH_E_TIMEOUT", late)));
  }

  /**
   * Tests whether packets get to these addresses and back, at less cost than a connection. The answer proves no
   * identity. An open connection to the peer is not affected.
   */
  knock(peerId: string, addresses: readonly string[], timeoutMs: number): Promise<boolean> {
    return this.#endpoint.connect(peerId, addresses, ALPN_KNOCK, { timeoutMs }).then(
      (link) => {
        link.close(CloseCode.idle, closeToken(CloseCode.idle));
        return true;
      },
      (error: LinkError) => error.code === "refused-alpn" || error.code === "busy",
    );
  }

  #info(connection: PeerConnection): PeerInfo {
    return new ConnectedPeer(connection, this.#registry.connections(connection.peerId), this.network);
  }

  /**
   * Estimates from recent dials how long `connect` will take. Returns 0 if the peer is connected, or if this node has
   * measured too few dials.
   */
  connectMs(peerId: string): number {
    return this.isConnected(peerId) ? 0 : this.#dialer.recentMs;
  }

  peer(peerId: string): PeerInfo | undefined {
    const current = this.#registry.current(peerId);
    return current === undefined ? undefined : this.#info(current);
  }

  isConnected(peerId: string): boolean {
    return this.#registry.current(peerId) !== undefined;
  }

  /**
   * Returns the monotonic time of the peer's last sign of life on its open connections, or undefined without a
   * connection. A sign of life is any received data, or a QUIC acknowledgement. Each call also asks the peer for an
   * acknowledgement, so that the next call can return a newer time.
   */
  lastHeardMs(peerId: string): number | undefined {
    return this.#registry.lastHeardMs(peerId);
  }

  /**
   * Reads the counters of the connection to a peer. This method sends nothing, whereas `lastHeardMs` asks the peer for
   * an acknowledgement.
   */
  countersOf(peerId: string): UplinkCounters | undefined {
    const current = this.#registry.current(peerId);
    return current && { ...current.link.stats(), unheardMs: current.lastUsedMs - current.lastHeardMs };
  }

  /** Asks the peer's QUIC stack for an acknowledgement, which `countersOf` then counts. */
  requestAck(peerId: string): void {
    this.#registry.current(peerId)?.link.requestAck();
  }

  /**
   * Returns the bytes that this node has sent and received on its connections. The totals include closed connections
   * only if the node is a leaf.
   */
  traffic(): Traffic {
    const open = [...this.#registry.peerIds()].flatMap((peerId) => this.#registry.connections(peerId));
    return open.reduce((sum, { link }) => withTrafficOf(sum, link), this.#setup.closedTraffic);
  }

  peers(): readonly PeerInfo[] {
    return [...this.#registry.peerIds()].flatMap((peerId) => this.peer(peerId) ?? []);
  }

  /** Keeps the connection to this peer from being closed as idle until the returned function is called. */
  hold(peerId: string, _why: string): () => void {
    return this.#registry.hold(peerId);
  }

  /** Closes all connections to this peer. */
  disconnect(peerId: string, code: number): void {
    for (const connection of this.#registry.connections(peerId)) {
      // A graceful disconnect first delivers what is queued, such as the Disconnect frame. Every other code closes
      // immediately.
      if (code === CloseCode.disconnect) connection.drain(code, () => true);
      else connection.close(code);
    }
  }

  /**
   * Queues one gossip frame for a peer, and dials if necessary. `topic` is the id of the gossip swarm. Only a limited
   * number of frames can wait for the dial. If a peer's queue makes no progress for `stallMs`, its connection is
   * closed. Set `final` if the frame is gossip's Disconnect message. The stream then ends after this frame.
   */
  sendGossip(peerId: string, topic: Uint8Array, frame: Uint8Array, final: boolean): void {
    if (this.#closing !== undefined) {
      this.counters.droppedFrames += 1;
      return;
    }
    this.#gossip.send(peerId, topic, frame, final);
  }

  /**
   * Opens a bidirectional stream. A stream with the probe tag carries one obituary, or one request to probe a third
   * node (see `handleStreams`). A transport can also open streams to its own id. These streams reach its own handlers,
   * and have the same limits as streams from peers.
   */
  openBi(peerId: string, tag: number): Promise<BiChannel> {
    return this.#open(peerId, tag, (connection): Promise<BiChannel> => {
      return tag === StreamTag.probe ? this.#probes.openBi(connection) : this.#channels.openBi(connection, tag);
    });
  }

  openUni(peerId: string, tag: number): Promise<FramedWriter> {
    return this.#open(peerId, tag, (connection) => this.#channels.openUni(connection, tag));
  }

  async #open<T>(peerId: string, tag: number, open: (connection: PeerConnection) => Promise<T>): Promise<T> {
    const isSelf = peerId === this.id && this.#closing === undefined;
    // If the peer is in none of this node's member lists, the connection needs to carry only calls, and no gossip.
    const forCalls = tag >= StreamTag.request && !this.#gate.isKnown(peerId);
    const connection = isSelf
      ? this.#inOwnContext(() => this.#loopback.connection())
      : await this.#reach(peerId, forCalls);
    if (connection.alpn !== ALPN_MESHWORK) {
      throw new MeshError("MESH_E_UNREACHABLE", `${peerId} speaks only the gossip protocol`);
    }
    try {
      return await open(connection);
    } catch (error) {
      const next = this.#registry.current(peerId);
      const replaced = error instanceof LinkError && next !== undefined && next !== connection;
      if (replaced && next.alpn === ALPN_MESHWORK) return open(next);
      throw error instanceof MeshError
        ? error
        : new MeshError("MESH_E_UNREACHABLE", `${peerId}: the connection ended`, { cause: error });
    }
  }

  /**
   * Sets the only handler for the incoming streams with this tag. A tag is a byte that says what a stream carries.
   * Streams with an unhandled tag are reset with the code `unknownTag` and counted. If a handler throws or rejects,
   * both directions of its stream are ended. Failures of the stream itself (`LinkError`, `DecodeError`, `MeshError`)
   * are expected, and are not reported. Any other error surfaces as an uncaught exception.
   *
   * The probe tag is special, because the transport answers plain pings itself. This tag's handler gets only streams
   * that begin with an obituary or with a request to probe a third node (frame kind 2 or higher). Such a stream carries
   * one question and one answer, in frames of at most MAX_PROBE_FRAME_BYTES. If the stream is still open after 10 s, it
   * is ended with the code `stalled`, whichever side opened it.
   */
  handleStreams(tag: number, handler: StreamHandler): void {
    if (tag === StreamTag.gossip || !Number.isInteger(tag) || tag < 0 || tag > 0xff) {
      throw new LinkError("invalid-argument", `stream tag ${tag} cannot have a handler`);
    }
    if (this.#handlers.has(tag)) throw new LinkError("invalid-argument", `stream tag ${tag} already has a handler`);
    this.#handlers.set(tag, handler);
  }

  /**
   * Sends a ping to the peer. The ping is a datagram, or goes on a stream if it does not fit into a datagram. Resolves
   * with the round-trip time in ms.
   */
  async probe(peerId: string, timeoutMs: number): Promise<number> {
    const connection = this.#registry.current(peerId);
    if (connection === undefined) throw new MeshError("MESH_E_UNREACHABLE", `${peerId}: no connection`);
    if (connection.alpn !== ALPN_MESHWORK)
      throw new MeshError("MESH_E_UNREACHABLE", `${peerId} speaks only the gossip protocol`);
    return this.#prober.probe(peerId, timeoutMs, (ping) => this.#inbound.sendProbe(connection, ping));
  }

  /**
   * Call this about once a second to keep `lastHeardMs` of a peer up to date. Returns false without a connection. Most
   * calls send no ping, because QUIC acknowledgements already show that the peer is alive. A call sends a ping if the
   * peer has been silent. A ping is also sent every `PING_EVERY_MS`, to check that the peer's application code still
   * answers. With `asNeighbor`, each ping tells the peer that this node watches it, and the peer emits the event
   * `probed`.
   */
  heartbeat(peerId: string, asNeighbor: boolean): boolean {
    const connection = this.#registry.current(peerId);
    if (connection?.alpn !== ALPN_MESHWORK) return false;
    const by = connection.needsPing(this.id < peerId);
    if (by === undefined) return true;
    connection.pinged(by);
    const ping = this.#prober.ping(peerId, asNeighbor);
    if (by === "datagram") this.#inbound.sendProbe(connection, ping);
    else this.#probes.ping(connection, ping);
    this.counters.pingsUnanswered = this.#prober.unanswered;
    return true;
  }

  /** The size of every collection that the transport owns, by name. */
  sizes(): Readonly<Record<string, number>> {
    return {
      ...this.#registry.sizes(),
      ...this.#dialer.sizes(),
      knownPeers: this.#addresses.size,
      ...this.#gossip.sizes(),
      bufferedBytes: this.#buffers.usedBytes,
      probes: this.#prober.size,
      openProbeStreams: this.#probes.size,
      pendingHellos: this.#setup.pendingHellos,
      guests: this.#guests.size,
      listeners: this.#listeners.size,
      handlers: this.#handlers.size,
    };
  }

  onEvent(listener: (event: TransportEvent) => void): () => void {
    const own = (event: TransportEvent) => listener(event);
    this.#listeners.add(own);
    return () => this.#listeners.delete(own);
  }

  /**
   * Whether a peer may join the gossip swarm whose id is `topic` (64 hex digits). Returns true for this node's id, and
   * false for a peer without a connection.
   */
  mayUse(peerId: string, topic: string): boolean {
    return peerId === this.id || this.#registry.connections(peerId).some((connection) => connection.mayUse(topic));
  }

  /**
   * Repeats the admission check for all connected peers after a charter has changed. Closes the connections of peers
   * that have lost access to a gossip swarm.
   */
  judgeAgain(): void {
    for (const peerId of [...this.#registry.peerIds()]) {
      for (const connection of this.#registry.connections(peerId))
        connection.judgeAgain(this.#gate.judge(peerId, connection.sentHello));
    }
  }

  /** Sets the handler for nodes that have no pass yet, and that connect in order to exchange a ticket for a pass. */
  handleGuests(handler: GuestHandler): void {
    this.#guestHandler = handler;
  }

  /** Replaces the protocols that this node accepts. */
  setAlpns(alpns: readonly string[]): void {
    this.#endpoint.setAlpns(alpns);
  }

  /** Sets the hello, the message with which this node introduces itself on each new connection. */
  setHello(hello: Hello): void {
    this.#hello = hello;
  }

  close(_reason?: string): Promise<void> {
    this.#closing ??= this.#shutDown();
    return this.#closing;
  }

  async #shutDown(): Promise<void> {
    // Yield once, so that `close()` has assigned `#closing` before the shutdown begins.
    await Promise.resolve();
    this.#prober.fail(new MeshError("MESH_E_CLOSED", ""));
    const deadlineMs = this.#clock.now() + this.#limits.closeMs;
    await this.#flush();
    this.#dialer.close();
    this.#loopback.close();
    const connections = [...this.#registry.peerIds()].flatMap((peerId) => this.#registry.connections(peerId));
    const leftMs = Math.max(1, deadlineMs - this.#clock.now());
    await withTimeout(
      this.#clock,
      Promise.all([
        this.#endpoint.close(CloseCode.shutdown, closeToken(CloseCode.shutdown)),
        ...connections.map(({ link }) => link.closed),
      ]),
      leftMs,
      () => new Error("slow close"),
    ).catch(() => {});
    this.#registry.stop();
    this.#buffers.room.stop();
    this.#probes.stop();
    this.#listeners.clear();
    this.#handlers.clear();
  }

  /** Gives queued gossip, such as a leave message, up to half a second to be sent. */
  async #flush(): Promise<void> {
    if (this.#registry.sizes().connections === 0) return;
    const sleep = (ms: number) => new Promise<void>((resolve) => this.#clock.setTimer(resolve, ms));
    const deadlineMs = this.#clock.now() + FLUSH_LIMIT_MS;
    while (!this.#gossip.idle && this.#clock.now() < deadlineMs) await sleep(5);
    await sleep(FLUSH_SETTLE_MS);
  }
}
