/**
 * The state of one connection to one peer: its open streams, when it was last used, and whether it is draining (waiting
 * for its streams to end before it closes).
 *
 * `Registry` decides which connections stay open. It owns this object from `Registry.add` until the connection has
 * closed.
 */
import { type Hello, LifeSigns } from "@meshwork/protocol";
import { type Judgement, type LinkedPeer, OPEN_GATE } from "../admission/gatekeeper.js";
import type { Clock, TimerHandle } from "../clock.js";
import { closeToken } from "../close-tokens.js";
import type { TransportLimits } from "../limits.js";
import type { LinkConnection, LinkNetwork } from "../link/link.js";
import { BufferBudget, type SharedBuffers } from "../streams/stream-reader.js";
import { Turns } from "../streams/turns.js";
import { ALPN_LEAF, ALPN_MESHWORK, CloseCode, type PeerInfo, protocolOf } from "../types.js";

/** After `drain` is called, a connection closes once it has had no streams for this time plus two round trips. */
const EMPTY_MS = 100;
/** How long a request may run without any data on its stream. */
export const LONGEST_REQUEST_MS = 3_600_000;

export class PeerConnection {
  readonly link: LinkConnection;
  readonly peerId: string;
  readonly alpn: string;
  readonly direction: "inbound" | "outbound";
  /**
   * The handshake message (hello), exactly as the peer sent it. Undefined if the connection uses the protocol
   * `/iroh-gossip/1`, which has no hello.
   */
  readonly sentHello: Hello | undefined;
  readonly setUpAtMs: number;
  readonly budget: BufferBudget;
  readonly turns: Turns;
  /**
   * The time of the last frame in either direction, from which the connection's idle time is measured. Pings do not
   * count. Obituaries do count, and so do requests to probe a suspected member.
   */
  lastUsedMs: number;
  violations = 0;
  /**
   * The number of open streams of each kind. Only an open stream of the kind `other` marks the connection as in use, so
   * that it is not closed after the normal idle timeout.
   */
  readonly streams = { "gossip-in": 0, "gossip-out": 0, "probe-in": 0, "probe-out": 0, other: 0 };
  readonly #clock: Clock;
  readonly #limits: TransportLimits;
  readonly #signs: LifeSigns;
  #judgement: Judgement;
  #hello: Hello | undefined;
  readonly #retireListeners = new Set<() => void>();
  #wantsAck = false;
  #retired = false;
  #closing = false;
  #closed = false;
  #drain: { readonly code: number; readonly mayClose: () => boolean; deadline: TimerHandle } | undefined;
  #emptyTimer: TimerHandle | undefined;

  constructor(
    link: LinkConnection,
    hello: Hello | undefined,
    clock: Clock,
    limits: TransportLimits,
    buffers: SharedBuffers,
    judgement: Judgement = OPEN_GATE.judge(link.remoteId, hello),
  ) {
    this.link = link;
    this.peerId = link.remoteId;
    this.alpn = protocolOf(link);
    this.direction = link.direction;
    this.sentHello = hello;
    this.#judgement = judgement;
    this.#hello = hello && withoutTopics(hello, judgement.deniedTopics);
    this.#clock = clock;
    this.#limits = limits;
    this.setUpAtMs = clock.now();
    this.lastUsedMs = this.setUpAtMs;
    this.#signs = new LifeSigns(this.setUpAtMs);
    const linkedMesh = judgement.linked?.mesh;
    const shared = linkedMesh === undefined ? buffers : buffers.ofGuests;
    this.budget = new BufferBudget(limits.peerBufferBytes, shared, () => this.close(CloseCode.overCapacity));
    const longFrames = Math.max(1, Math.floor(limits.peerBufferBytes / limits.maxFrameBytes));
    this.turns = new Turns(longFrames, { shared: buffers.room, linkedMesh });
  }

  /** The handshake message (hello) that the peer sent. Gossip swarms that the peer may not join are removed from it. */
  get hello(): Hello | undefined {
    return this.#hello;
  }

  /** Whether the connection was opened only for calls. Gossip then needs a separate connection. */
  get isForCalls(): boolean {
    return this.sentHello?.topics.length === 0;
  }

  get isQuiet(): boolean {
    return this.link.alpn === ALPN_LEAF;
  }

  /** The peer's type, if a pass proves it. */
  get provenType(): string | undefined {
    return this.#judgement.provenType;
  }

  get linked(): LinkedPeer | undefined {
    return this.#judgement.linked;
  }

  /**
   * Applies a new decision about what the peer may access. The connection is closed if the peer has lost access to a
   * gossip swarm, or the right to call this node. Closing also ends any open streams that the peer may no longer use.
   */
  judgeAgain(judgement: Judgement): void {
    const { refused, deniedTopics, isOffered = false } = judgement;
    const isCut = this.#judgement.isOffered === true && !isOffered;
    // If the peer is no longer admitted, close the connection. The exception is a connection that this node opened only
    // to make calls, because a called peer may belong to any mesh.
    const isCalled = this.isForCalls && this.direction === "outbound";
    if (refused !== undefined && !isCalled) this.close(CloseCode.notAdmitted, refused);
    else if (isCut || [...deniedTopics].some((topic) => this.mayUse(topic))) this.close(CloseCode.superseded);
    else {
      this.#judgement = judgement;
      this.#hello = this.sentHello && withoutTopics(this.sentHello, deniedTopics);
    }
  }

  /** Whether the peer may join this gossip swarm. */
  mayUse(topic: string): boolean {
    return !this.#judgement.deniedTopics.has(topic);
  }

  /**
   * Records that a stream has begun (1) or ended (-1). If `drain` has been called, the connection closes after its last
   * stream has ended.
   */
  countStream(kind: keyof PeerConnection["streams"], change: 1 | -1): void {
    this.streams[kind] += change;
    this.#streamsChanged();
  }

  get retired(): boolean {
    return this.#retired;
  }

  /** True once we have closed the connection or it has ended. Do not use it for anything new. */
  get closing(): boolean {
    return this.#closing || this.#closed;
  }

  get draining(): boolean {
    return this.#drain !== undefined;
  }

  /**
   * The time at which this node last received data from the peer. Packets that QUIC sends by itself, such as
   * acknowledgements, do not count.
   */
  get lastHeardMs(): number {
    return this.#signs.heardMs;
  }

  /**
   * Returns the time of the peer's last sign of life. If it is time for a new sign of life, this method also asks the
   * peer's QUIC stack for an acknowledgement. Only one of the two connected nodes asks regularly, and `leads` is true
   * on that node (see `LifeSigns`).
   */
  lifeMs(leads: boolean): number {
    const nowMs = this.#clock.now();
    const isDue = this.#signs.look(this.link.stats().receivedPackets, leads, nowMs);
    if (isDue && this.alpn === ALPN_MESHWORK) this.#requestAck();
    return this.#signs.lifeMs(nowMs);
  }

  /**
   * Requests a QUIC acknowledgement in a microtask, unless a ping was sent as a datagram by then. QUIC acknowledges
   * that ping too, so a separate request would only add two packets.
   */
  #requestAck(): void {
    this.#wantsAck = true;
    queueMicrotask(() => {
      if (this.#wantsAck) this.link.requestAck();
    });
  }

  needsPing(leads: boolean): "datagram" | "stream" | undefined {
    return this.#signs.needsPing(this.#clock.now(), () => this.lifeMs(leads));
  }

  pinged(by: "datagram" | "stream"): void {
    // The peer's QUIC stack acknowledges a datagram ping, so cancel the pending request for an acknowledgement. After a
    // ping on a stream, that request is still needed, because flow control can delay the ping.
    if (by === "datagram") this.#wantsAck = false;
    this.#signs.pinged(this.#clock.now());
  }

  heard(): void {
    this.#signs.heardMs = this.#clock.now();
  }

  used(): void {
    this.lastUsedMs = this.#clock.now();
  }

  idleSinceMs(): number {
    return this.#clock.now() - this.lastUsedMs;
  }

  close(code: number, reason: string = closeToken(code)): void {
    this.#stopDrain();
    this.#closing = true;
    this.link.close(code, reason);
    this.retire();
  }

  /** Calls `listener` once, when this connection is replaced or has ended. Returns a function that removes the listener. */
  onRetired(listener: () => void): () => void {
    if (this.#retired) {
      listener();
      return () => {};
    }
    this.#retireListeners.add(listener);
    return () => this.#retireListeners.delete(listener);
  }

  /** Stops using the connection for new streams and finishes its gossip streams. Does not close it. */
  retire(): void {
    if (this.#retired) return;
    this.#retired = true;
    for (const listener of [...this.#retireListeners]) listener();
    this.#retireListeners.clear();
  }

  /**
   * Undoes `retire`, so that new streams use this connection again. Called when the connection that replaced it has
   * ended.
   */
  revive(): void {
    this.#stopDrain();
    this.#retired = false;
  }

  /**
   * Stops opening streams on the connection, and closes it with `code` once its streams have ended. After the time
   * limit `drainMs`, gossip and probe streams no longer delay the close. Other streams delay it until the connection
   * has been idle for `LONGEST_REQUEST_MS`.
   *
   * Just before the close, `mayClose` is called. If it returns false, this connection is put back into use. That is
   * needed if another connection was meant to replace this connection, but has ended meanwhile.
   */
  drain(code: number, mayClose: () => boolean): void {
    if (this.#drain !== undefined || this.closing) return;
    const deadline = this.#clock.setTimer(() => this.#drainOn(), this.#limits.drainMs);
    this.#drain = { code, mayClose, deadline };
    this.retire();
    this.#streamsChanged();
  }

  /**
   * If `drain` has been called, this method closes the connection shortly after its last stream has ended. The delay
   * has two reasons: the peer may just have opened a new stream, and the peer may not yet have acknowledged the last
   * bytes that this node sent.
   */
  #streamsChanged(): void {
    if (this.#drain === undefined || this.#closed) return;
    if (Object.values(this.streams).every((open) => open === 0)) {
      const emptyMs = Math.min(this.#limits.drainMs, EMPTY_MS + 2 * (this.link.rttMs() ?? 0));
      this.#emptyTimer ??= this.#clock.setTimer(() => this.#drained(), emptyMs);
    } else if (this.#emptyTimer !== undefined) {
      this.#clock.clearTimer(this.#emptyTimer);
      this.#emptyTimer = undefined;
    }
  }

  #drainOn(): void {
    if (this.#drain === undefined) return;
    if (this.streams.other === 0 || this.idleSinceMs() >= LONGEST_REQUEST_MS) this.#drained();
    else this.#drain.deadline = this.#clock.setTimer(() => this.#drainOn(), this.#limits.drainMs);
  }

  #drained(): void {
    const drain = this.#drain;
    this.#stopDrain();
    if (drain === undefined || this.#closed) return;
    if (drain.mayClose()) this.close(drain.code);
    else this.revive();
  }

  #stopDrain(): void {
    if (this.#drain !== undefined) this.#clock.clearTimer(this.#drain.deadline);
    if (this.#emptyTimer !== undefined) this.#clock.clearTimer(this.#emptyTimer);
    this.#drain = undefined;
    this.#emptyTimer = undefined;
  }

  onConnectionEnded(): void {
    this.#closed = true;
    this.budget.close();
    this.turns.close();
    this.#stopDrain();
    this.retire();
  }
}

function withoutTopics(hello: Hello, denied: ReadonlySet<string>): Hello {
  if (denied.size === 0) return hello;
  return { ...hello, topics: hello.topics.filter((topic) => !denied.has(topic)) };
}

/**
 * The `PeerInfo` that the transport returns for a connected peer. This is a class because each request needs such an
 * object, and an object literal with getters takes forty times as long to create.
 */
export class ConnectedPeer implements PeerInfo {
  readonly id: string;
  readonly hello: PeerInfo["hello"];
  readonly provenType: string | undefined;
  readonly linked: PeerInfo["linked"];
  readonly alpn: string;
  readonly direction: "inbound" | "outbound";
  readonly lastHeardMs: number;
  readonly connections: number;
  readonly #connection: PeerConnection;
  readonly #network: LinkNetwork | undefined;

  /** `connection` is the one in use; `all` has every connection to the same peer. */
  constructor(connection: PeerConnection, all: readonly PeerConnection[], network: LinkNetwork | undefined) {
    this.id = connection.peerId;
    this.hello = connection.hello;
    this.provenType = connection.provenType;
    this.linked = connection.linked;
    this.alpn = connection.alpn;
    this.direction = connection.direction;
    this.lastHeardMs = all.reduce((latest, other) => Math.max(latest, other.lastHeardMs), connection.lastHeardMs);
    this.connections = all.length;
    this.#connection = connection;
    this.#network = network;
  }

  /**
   * This is a getter, because asking the native QUIC code for the network path takes 12 µs, and most callers do not
   * need the path.
   */
  get path(): PeerInfo["path"] {
    const path = this.#connection.link.path();
    if (path?.kind !== "relay" || this.#network === undefined) return path;
    return { ...path, address: this.#network.publishedUrl(path.address) };
  }

  get isQuiet(): boolean {
    return this.#connection.isQuiet;
  }

  get rttMs(): number | undefined {
    return this.#connection.link.rttMs();
  }
}
