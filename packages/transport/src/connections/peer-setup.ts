/**
 * Turns a raw QUIC connection into a registered peer. It counts the connection in the statistics, exchanges handshake
 * messages (hellos), asks the `Gatekeeper` whether the peer may connect, and adds the connection to the `Registry` of
 * open connections. All accepted and dialled connections take this path, including dials that succeed after their
 * timeout. The only exception is a node that connects to redeem a ticket (admission/guests.ts).
 *
 * `Transport` owns this object. The number of handshakes in progress is bounded, and each has a time limit.
 */
import { invariant, MeshError, peerUser, type Shares } from "@meshwork/base";
import type { Hello } from "@meshwork/protocol";
import type { Gatekeeper, Judgement } from "../admission/gatekeeper.js";
import { type Guests, refuse } from "../admission/guests.js";
import { exchangeHello, type Greeting } from "../admission/hello.js";
import { refusalOf, refusedPeer } from "../admission/refusals.js";
import type { Clock } from "../clock.js";
import { closeToken, reasonToken } from "../close-tokens.js";
import type { TransportCounters } from "../counters.js";
import type { TransportLimits } from "../limits.js";
import type { LinkConnection, LinkEndpoint } from "../link/link.js";
import type { SharedBuffers } from "../streams/stream-reader.js";
import { ALPN_ADMISSION, ALPN_MESHWORK, CloseCode, protocolOf, type TransportEvent } from "../types.js";
import { PeerConnection } from "./peer-connection.js";
import type { Registry } from "./registry.js";
import { type Traffic, withTrafficOf } from "./traffic.js";

export interface PeerSetupOptions {
  readonly endpoint: LinkEndpoint;
  readonly clock: Clock;
  readonly limits: TransportLimits;
  readonly counters: TransportCounters;
  readonly registry: Registry;
  /** Limits the bytes buffered for all connections together. */
  readonly buffers: SharedBuffers;
  readonly shares: Shares;
  readonly hello: () => Hello;
  readonly gate: Gatekeeper;
  readonly guests: Guests;
  /**
   * Whether a stranger may connect from this socket address. A stranger is a peer that this node's member directories
   * do not list.
   */
  readonly mayStrangerCall: (address: string) => boolean;
  /** Whether this node is a leaf. A leaf's connections carry only calls, and no gossip. */
  readonly isLeaf: boolean;
  readonly isClosing: () => boolean;
  /**
   * Called when a connection is registered. `isNews` is true if the peer had no connection before, or has restarted.
   */
  readonly onAdmitted: (connection: PeerConnection, isNews: boolean) => void;
  readonly onEnded: (connection: PeerConnection, reason: string) => void;
  readonly emit: (event: TransportEvent) => void;
  /** Called if a peer breaks the protocol during the handshake (hello), before the connection is registered. */
  readonly onViolation: (peerId: string, what: string) => void;
}

export class PeerSetup {
  /**
   * The total bytes that were sent and received on connections that have ended. They are counted only if this node is a
   * leaf.
   */
  closedTraffic: Traffic = { sentBytes: 0, receivedBytes: 0 };
  readonly #options: PeerSetupOptions;
  readonly #inbound: PendingHellos;
  #outbound = 0;

  constructor(options: PeerSetupOptions) {
    this.#options = options;
    this.#inbound = new PendingHellos({
      maxConnections: options.limits.maxPendingHellos,
      isKnown: (peerId) => options.gate.isKnown(peerId),
      refuse,
    });
  }

  get pendingHellos(): number {
    return this.#inbound.size + this.#outbound;
  }

  /**
   * Accepts connections until `endpoint.accept()` returns null. A closed endpoint returns null immediately, so calling
   * it again would be a busy loop.
   */
  async acceptLoop(): Promise<void> {
    const { endpoint, guests, isClosing } = this.#options;
    for (;;) {
      const link = await endpoint.accept();
      if (link === null) return;
      if (isClosing()) link.close(CloseCode.shutdown, closeToken(CloseCode.shutdown));
      else if (this.#isUnwanted(link)) link.close(CloseCode.notAdmitted, "no-pass");
      else if (link.alpn === ALPN_ADMISSION) guests.accept(link);
      else if (protocolOf(link) !== ALPN_MESHWORK || this.#inbound.add(link)) this.establish(link).catch(() => {});
    }
  }

  #isUnwanted(link: LinkConnection): boolean {
    const { gate, mayStrangerCall } = this.#options;
    const path = link.path();
    return path?.kind === "direct" && !mayStrangerCall(path.address) && !gate.isKnown(link.remoteId);
  }

  /**
   * Handles a dial that has succeeded after its timeout. Keeps the connection only if the peer has no other connection.
   */
  admitLate(link: LinkConnection): void {
    if (this.#options.isClosing() || this.#options.registry.current(link.remoteId) !== undefined) {
      link.close(CloseCode.duplicate, closeToken(CloseCode.duplicate));
    } else {
      this.establish(link).catch(() => {});
    }
  }

  /**
   * Exchanges the handshake messages (hellos) and registers the connection. If the peer is not admitted, closes the
   * connection and rejects. With `forCalls`, the connection carries only calls and no gossip (see `ConnectOptions`).
   */
  async establish(link: LinkConnection, forCalls = this.#options.isLeaf): Promise<PeerConnection> {
    const { clock, limits, counters, registry, buffers, isClosing, isLeaf } = this.#options;
    counters.connectionsOpened[link.direction] += 1;
    let registered: PeerConnection | undefined;
    let ended = false;
    void link.closed.then((reason) => {
      ended = true;
      const token = reasonToken(reason);
      counters.countClosed(token);
      if (isLeaf) this.closedTraffic = withTrafficOf(this.closedTraffic, link);
      const refusal = refusalOf(reason);
      // If the peer has refused the connection, emit `refused` to signal a problem with this node's membership. Skip a
      // connection that was opened only for calls, because it may lead to another mesh; the call simply fails. A leaf
      // calls only its own mesh, so it reports every refusal that it receives.
      if (refusal !== undefined && (isLeaf || !forCalls))
        this.#options.emit({ kind: "refused", peerId: link.remoteId, why: refusal });
      if (registered !== undefined) this.#options.onEnded(registered, token);
    });
    const { hello, judgement } =
      protocolOf(link) === ALPN_MESHWORK ? await this.#greet(link, forCalls) : this.#judgeForeign(link);
    // Do not register a connection that ended during the hello. Its `closed` callback has already run, so nothing would
    // ever remove it from the registry.
    if (ended) throw new MeshError("MESH_E_UNREACHABLE", `${link.remoteId}: the connection ended`);
    if (isClosing()) {
      link.close(CloseCode.shutdown, closeToken(CloseCode.shutdown));
      throw new MeshError("MESH_E_CLOSED", "");
    }
    invariant(judgement.refused === undefined, "a peer that was refused gets in");
    const connection = new PeerConnection(link, hello, clock, limits, buffers, judgement);
    link.countAgainst?.(this.#options.shares.open(peerUser(link.remoteId, judgement.linked?.mesh)));
    const outcome = registry.add(connection);
    if (outcome === "refused") {
      throw new MeshError("MESH_E_OVERLOADED", `all ${limits.maxConnections} connections are in use`);
    }
    registered = connection;
    this.#options.onAdmitted(connection, outcome === "news");
    return connection;
  }

  #judgeForeign(link: LinkConnection): { readonly hello: undefined; readonly judgement: Judgement } {
    const judgement = this.#options.gate.judge(link.remoteId, undefined);
    if (judgement.refused === undefined) return { hello: undefined, judgement };
    link.close(CloseCode.notAdmitted, judgement.refused);
    throw refusedPeer(link.remoteId, judgement.refused);
  }

  async #greet(link: LinkConnection, forCalls: boolean): Promise<Greeting> {
    const { clock, limits, counters, hello, gate, emit, onViolation } = this.#options;
    const isOutbound = link.direction === "outbound";
    if (isOutbound) this.#outbound += 1;
    try {
      const greeting = await exchangeHello({
        link,
        own: forCalls ? () => withoutTopics(hello()) : hello,
        gate,
        clock,
        limits,
        counters,
        judge: (shown) => {
          const judgement = gate.judge(link.remoteId, shown);
          const { linked } = judgement;
          const path = link.path();
          const address = path?.kind === "direct" ? path.address : undefined;
          if (!isOutbound && linked) emit({ kind: "guest-called", peerId: link.remoteId, linked, address });
          // If this node connects only to call the peer, accept the peer even without a pass for this mesh. A called
          // peer may belong to any mesh.
          return forCalls ? { ...judgement, refused: undefined } : judgement;
        },
      });
      return forCalls ? { ...greeting, hello: withoutTopics(greeting.hello) } : greeting;
    } catch (error) {
      if (error instanceof MeshError && error.code === "MESH_E_PROTOCOL") onViolation(link.remoteId, error.message);
      throw error;
    } finally {
      if (isOutbound) this.#outbound -= 1;
      else this.#inbound.delete(link);
    }
  }
}

const withoutTopics = (hello: Hello): Hello => ({ ...hello, topics: [] });

/**
 * A peer may have two handshakes in progress at once, because it may open a new connection to replace one whose
 * handshake has not finished.
 */
export const MAX_PER_PEER = 2;

interface PendingHellosOptions {
  readonly maxConnections: number;
  readonly isKnown: (peerId: string) => boolean;
  readonly refuse: (link: LinkConnection) => void;
}

/**
 * The accepted connections whose handshake message (hello) has not arrived yet. When the set is full, it closes the
 * oldest connection from a stranger, which is a peer that this node's directories do not list. A flood of strangers
 * therefore cannot keep members out.
 *
 * `PeerSetup` owns this set. A connection is removed when its hello arrives or times out, or to make room for a newer
 * connection.
 */
export class PendingHellos {
  readonly #options: PendingHellosOptions;
  /** The waiting connections, in the order of their arrival. */
  readonly #links = new Set<LinkConnection>();

  constructor(options: PendingHellosOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#links.size;
  }

  /** Returns false if the connection was refused. */
  add(link: LinkConnection): boolean {
    const { maxConnections, refuse } = this.#options;
    const ofPeer = [...this.#links].filter(({ remoteId }) => remoteId === link.remoteId);
    const isFull = this.#links.size >= maxConnections;
    if (ofPeer.length >= MAX_PER_PEER || (isFull && !this.#makeRoom())) {
      refuse(link);
      return false;
    }
    this.#links.add(link);
    return true;
  }

  delete(link: LinkConnection): void {
    this.#links.delete(link);
  }

  #makeRoom(): boolean {
    for (const link of this.#links) {
      if (this.#options.isKnown(link.remoteId)) continue;
      this.#links.delete(link);
      this.#options.refuse(link);
      return true;
    }
    return false;
  }
}
