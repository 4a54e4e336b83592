/**
 * The registry owns all connections. It decides which connection to a peer is used, closes replaced and idle
 * connections, and limits their number per peer and in total.
 *
 * Invariants:
 * 1. An entry exists exactly while its peer has a connection that has not ended.
 * 2. A connection is only in the entry of its own peer.
 * 3. `current` is the connection used for sending. It has not ended, and it is retired only if the peer has no other
 *    connection.
 *
 * If a peer has two connections on `/meshwork/1`, the first rule that applies decides:
 * - If the boot nonces differ, the peer has restarted. The older connection is closed immediately as `superseded`.
 * - If one connection is only for calls, the other connection stays, because it can also carry gossip.
 * - If the connections were dialled from opposite ends within 2 s, the connection dialled by the node with the smaller
 *   id stays. That node drains the other connection, and closes it as `duplicate`.
 * - Otherwise the newer connection stays, and the older connection is drained and closed as `superseded`.
 *
 * The two ends may measure the 2 s differently. So if the connections were dialled from opposite ends within 4 s, only
 * the node with the smaller id closes one of them.
 *
 * On `/iroh-gossip/1`, this node sends on the newest connection, and reads all connections until they are idle. Calling
 * `hold` for the peer keeps all of them open.
 */

import { LINKED_MESH_SHARES } from "@meshwork/base";
import type { Clock, TimerHandle } from "../clock.js";
import type { TransportLimits } from "../limits.js";
import { ALPN_MESHWORK, CloseCode } from "../types.js";
import { LONGEST_REQUEST_MS, type PeerConnection } from "./peer-connection.js";

interface PeerEntry {
  readonly connections: Set<PeerConnection>;
  current: PeerConnection;
}

/**
 * The result of registering a connection. `news` means that the peer had no connection before, or has restarted. A
 * restart is recognised by the nonce that the peer chooses at each start.
 */
export type AddOutcome = "news" | "further" | "refused";

/**
 * Whether `hold` keeps this connection open. Normally `hold` protects only the peer's current connection. A peer that
 * runs iroh-gossip may send on any of its connections, so all of them are protected.
 */
function isInUse(connection: PeerConnection, current: PeerConnection): boolean {
  return connection === current || current.alpn !== ALPN_MESHWORK;
}

export class Registry {
  readonly #ownId: string;
  readonly #clock: Clock;
  readonly #limits: TransportLimits;
  readonly #entries = new Map<string, PeerEntry>();
  /**
   * One entry for each active call of `hold`, which keeps a peer's connection from being closed as idle. An entry also
   * applies to later connections to that peer, until its release function removes it.
   */
  readonly #holds = new Set<{ readonly peerId: string }>();
  #count = 0;
  /** The number of connections from leaves, which have a separate limit. */
  #leafCount = 0;
  #sweep: TimerHandle | undefined;

  constructor(ownId: string, clock: Clock, limits: TransportLimits) {
    this.#ownId = ownId;
    this.#clock = clock;
    this.#limits = limits;
  }

  sizes() {
    const connections = [...this.#entries.values()].flatMap((entry) => [...entry.connections]);
    return {
      peers: this.#entries.size,
      connections: this.#count,
      /** Counts the connections that were replaced, but stay open until their last streams end. */
      replacedConnections: connections.filter(({ retired, streams }) => retired && streams.other > 0).length,
      leafConnections: this.#leafCount,
      holds: this.#holds.size,
    };
  }

  current(peerId: string): PeerConnection | undefined {
    const current = this.#entries.get(peerId)?.current;
    // If the current connection is draining, this node is sending its last data before it disconnects the peer. Callers
    // that need the peer again must dial a new connection.
    return current === undefined || current.closing || current.draining ? undefined : current;
  }

  connections(peerId: string): readonly PeerConnection[] {
    return [...(this.#entries.get(peerId)?.connections ?? [])];
  }

  /**
   * Returns the time of the latest sign of life on the peer's open connections. It is called several times a second per
   * neighbour, so the case of a single connection has a fast path.
   */
  lastHeardMs(peerId: string): number | undefined {
    const entry = this.#entries.get(peerId);
    if (entry === undefined) return undefined;
    const leads = this.#isSmaller(peerId);
    if (entry.connections.size === 1) return entry.current.closing ? undefined : entry.current.lifeMs(leads);
    let latestMs: number | undefined;
    for (const connection of [...entry.connections]) {
      if (connection.closing) continue;
      const lifeMs = connection.lifeMs(leads);
      if (latestMs === undefined || lifeMs > latestMs) latestMs = lifeMs;
    }
    return latestMs;
  }

  peerIds(): IterableIterator<string> {
    return this.#entries.keys();
  }

  /** Registers the connection. Closes it and returns `refused` if the limit is reached and no idle connection can be evicted. */
  add(connection: PeerConnection): AddOutcome {
    const crowd = this.#crowdOf(connection);
    if (crowd !== undefined && !this.#evictIdle(crowd)) {
      connection.close(CloseCode.overCapacity);
      return "refused";
    }
    if (isFromLeaf(connection)) this.#leafCount += 1;
    const entry = this.#entries.get(connection.peerId);
    if (entry === undefined) {
      this.#entries.set(connection.peerId, { connections: new Set([connection]), current: connection });
      this.#count += 1;
      this.#armSweep();
      return "news";
    }
    const before = entry.current;
    entry.connections.add(connection);
    this.#count += 1;
    this.#chooseConnection(entry, connection);
    this.#capPeer(entry);
    this.#assert(entry);
    const isReborn = entry.current === connection && connection.hello?.bootNonce !== before.hello?.bootNonce;
    return isReborn ? "news" : "further";
  }

  #chooseConnection(entry: PeerEntry, added: PeerConnection): void {
    if (added.alpn !== ALPN_MESHWORK) {
      // A peer that runs iroh-gossip may send on any of its connections. Read all of them, send on the newest, and let
      // the idle timeout close the older connections.
      if (entry.current.alpn !== ALPN_MESHWORK) entry.current = added;
      return;
    }
    const older = [...entry.connections].filter(
      (other) => other !== added && other.alpn === ALPN_MESHWORK && !other.closing,
    );
    let winner = added;
    for (const other of older) {
      if (other.hello?.bootNonce !== added.hello?.bootNonce) {
        other.close(CloseCode.superseded);
        continue;
      }
      if (other.retired) continue;
      const isUnlike = other.isForCalls !== added.isForCalls;
      if (isUnlike || this.#isSimultaneous(other, added)) {
        const keepsOther = isUnlike ? added.isForCalls : this.#dialledBySmaller(other);
        const [keep, drop] = keepsOther ? [other, added] : [added, other];
        if (keep === other) winner = other;
        this.#retire(drop, keep, entry, CloseCode.duplicate, this.#isSmaller(other.peerId));
        continue;
      }
      // Decide whether this end may close the older connection. Normally both ends keep the newer connection. After
      // simultaneous dials, they keep the connection that the end with the smaller id dialled. If the dials were about
      // `simultaneousMs` apart, the ends may disagree about which rule applies. Each end could then close the
      // connection that the other end keeps. So if the dials were that close together, only the end with the smaller id
      // closes a connection.
      const decided =
        other.direction === added.direction ||
        added.setUpAtMs - other.setUpAtMs > 2 * this.#limits.simultaneousMs ||
        this.#isSmaller(other.peerId);
      this.#retire(other, added, entry, CloseCode.superseded, decided);
    }
    entry.current = winner;
  }

  #isSmaller(peerId: string): boolean {
    return this.#ownId < peerId;
  }

  #dialledBySmaller(connection: PeerConnection): boolean {
    return (connection.direction === "outbound") === this.#isSmaller(connection.peerId);
  }

  #isSimultaneous(older: PeerConnection, newer: PeerConnection): boolean {
    return older.direction !== newer.direction && newer.setUpAtMs - older.setUpAtMs <= this.#limits.simultaneousMs;
  }

  #retire(loser: PeerConnection, winner: PeerConnection, entry: PeerEntry, code: number, close: boolean): void {
    if (close) loser.drain(code, () => entry.connections.has(winner) && !winner.closing);
    else loser.retire();
  }

  #capPeer(entry: PeerEntry): void {
    const excess = entry.connections.size - this.#limits.maxConnectionsPerPeer;
    if (excess <= 0) return;
    const candidates = [...entry.connections].filter((connection) => connection !== entry.current);
    for (const connection of candidates.slice(0, excess)) connection.close(CloseCode.overCapacity);
  }

  /** Removes exactly this connection, which has ended. Returns true if the peer has no other connection. */
  remove(connection: PeerConnection): boolean {
    connection.onConnectionEnded();
    const entry = this.#entries.get(connection.peerId);
    if (entry === undefined || !entry.connections.delete(connection)) return false;
    this.#count -= 1;
    if (isFromLeaf(connection)) this.#leafCount -= 1;
    if (entry.connections.size === 0) {
      this.#entries.delete(connection.peerId);
      if (this.#count === 0) this.stop();
      return true;
    }
    if (entry.current === connection) entry.current = this.#successor(entry);
    this.#assert(entry);
    return false;
  }

  #successor(entry: PeerEntry): PeerConnection {
    const newestFirst = [...entry.connections].reverse();
    const open = newestFirst.filter((connection) => !connection.closing);
    const rest = open.length > 0 ? open : newestFirst;
    const chosen =
      rest.find((connection) => connection.alpn === ALPN_MESHWORK && !connection.retired) ??
      rest.find((connection) => !connection.retired) ??
      rest.find((connection) => connection.alpn === ALPN_MESHWORK) ??
      (rest[0] as PeerConnection);
    if (chosen.retired && !chosen.closing) chosen.revive();
    return chosen;
  }

  hold(peerId: string): () => void {
    const hold = { peerId };
    this.#holds.add(hold);
    return () => {
      // Restart the connection's idle timeout now that it is no longer kept open.
      if (this.#holds.delete(hold)) this.#entries.get(peerId)?.current.used();
    };
  }

  get #heldPeers(): ReadonlySet<string> {
    return new Set([...this.#holds].map(({ peerId }) => peerId));
  }

  #idleLimitMs(connection: PeerConnection): number {
    if (connection.streams.other === 0) return this.#limits.idleMs;
    // A replaced connection gets a long idle timeout, so that long requests on it can finish. A call of `hold` would
    // not protect these requests, because it keeps only the peer's current connection open.
    return connection.retired ? LONGEST_REQUEST_MS : this.#limits.idleWithStreamsMs;
  }

  #armSweep(): void {
    if (this.#sweep !== undefined) return;
    this.#sweep = this.#clock.setTimer(() => {
      this.#sweep = undefined;
      this.sweepIdle();
      if (this.#count > 0) this.#armSweep();
    }, this.#nextSweepInMs());
  }

  /**
   * Returns the time until the first connection can reach its idle timeout, but at most `idleMs`. Connections that
   * `hold` keeps open are skipped.
   */
  #nextSweepInMs(): number {
    const { idleMs } = this.#limits;
    let inMs = idleMs;
    const held = this.#heldPeers;
    for (const [peerId, { current, connections }] of this.#entries) {
      for (const connection of connections) {
        if (held.has(peerId) && isInUse(connection, current)) continue;
        inMs = Math.min(inMs, this.#idleLimitMs(connection) - connection.idleSinceMs());
      }
    }
    // Enforce a minimum delay. A connection that is draining or closing can be past its idle timeout, and the check for
    // idle connections would then repeat without a pause.
    return Math.max(idleMs / 30, inMs);
  }

  sweepIdle(): void {
    const held = this.#heldPeers;
    for (const [peerId, { current, connections }] of [...this.#entries]) {
      for (const connection of [...connections]) {
        const isKept = connection.draining || connection.closing || (held.has(peerId) && isInUse(connection, current));
        if (!isKept && connection.idleSinceMs() >= this.#idleLimitMs(connection)) connection.close(CloseCode.idle);
      }
    }
  }

  /**
   * Returns undefined if there is a slot for the new connection. Otherwise returns a function that tells whether
   * another connection competes for the same slots.
   */
  #crowdOf(added: PeerConnection): ((other: PeerConnection) => boolean) | undefined {
    const { maxConnections, maxLeafConnections } = this.#limits;
    const mesh = guestMeshOf(added);
    if (mesh !== undefined) {
      const guests = [...this.#entries.values()]
        .flatMap(({ connections }) => [...connections])
        .filter((other) => !other.closing && guestMeshOf(other) !== undefined);
      const isOfMesh = (other: PeerConnection) => guestMeshOf(other) === mesh;
      if (guests.filter(isOfMesh).length >= maxConnections * LINKED_MESH_SHARES.one) return isOfMesh;
      if (guests.length >= maxConnections * LINKED_MESH_SHARES.all) return (other) => guestMeshOf(other) !== undefined;
    }
    const isLeaf = isFromLeaf(added);
    const isFull = isLeaf ? this.#leafCount >= maxLeafConnections : this.#count - this.#leafCount >= maxConnections;
    return isFull ? (other) => isFromLeaf(other) === isLeaf : undefined;
  }

  /**
   * Makes room for a new connection by closing the least recently used connection that competes for the same slots.
   * Connections with open streams are spared, as are those that `hold` keeps open.
   */
  #evictIdle(isOfCrowd: (connection: PeerConnection) => boolean): boolean {
    const held = this.#heldPeers;
    let victim: PeerConnection | undefined;
    for (const entry of [...this.#entries.values()]) {
      for (const connection of [...entry.connections]) {
        if (connection.closing || connection.streams.other > 0 || held.has(connection.peerId)) continue;
        if (!isOfCrowd(connection)) continue;
        if (victim === undefined || connection.lastUsedMs < victim.lastUsedMs) victim = connection;
      }
    }
    if (victim === undefined || victim.idleSinceMs() < this.#limits.idleMs / 6) return false;
    victim.close(CloseCode.overCapacity);
    return true;
  }

  #assert(entry: PeerEntry): void {
    if (!entry.connections.has(entry.current)) throw new Error("registry: current is not among the connections");
  }

  stop(): void {
    if (this.#sweep !== undefined) this.#clock.clearTimer(this.#sweep);
    this.#sweep = undefined;
  }
}

const isFromLeaf = ({ isQuiet, direction }: PeerConnection): boolean => isQuiet && direction === "inbound";

/** Returns the peer's linked mesh, if the connection is an inbound connection from such a mesh. */
function guestMeshOf({ direction, linked }: PeerConnection): string | undefined {
  return direction === "inbound" ? linked?.mesh : undefined;
}
