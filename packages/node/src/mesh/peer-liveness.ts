/**
 * Tells callers quickly whether a peer is still alive. QUIC itself needs 30 s to notice that a process was killed or a
 * path was lost. A healthy peer sends a packet every second, so this class can detect silence much sooner. It never
 * declares a member dead, which only `Membership` can do.
 *
 * This class also closes dead connections that still look open, so that the next request dials again. It checks a
 * connection in three cases:
 *
 * 1. A record shows that the peer restarted after the connection was made. A killed process does not close its
 *    connections. If the old process still answers, two processes share one identity. The connection then stays,
 *    because the membership protocol decides which of them has to stop.
 * 2. This node's own addresses changed. Any of its connections may then have lost its path, in one direction or both.
 * 3. A peer falls silent, and no mesh's failure detector watches it. This applies to a peer that has left its mesh but
 *    is still finishing requests, and to a linked mesh's node to which this node has a byte stream.
 *
 * The node owns this object and ends it with `stop`. The object runs at most one probe per connected peer, and holds
 * one entry for each connected peer that no mesh watches.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { MeshError } from "@meshwork/base";
import type { DirectoryChange } from "@meshwork/protocol";
import { CloseCode, type Transport } from "@meshwork/transport";

/**
 * A peer counts as silent if no packet has arrived from it for this long. A silent peer may still be alive. The mesh
 * declares a member dead only after four seconds.
 */
export const SILENT_MS = 1_500;
/**
 * How many probes must fail before a connection is closed. One is not enough, because a datagram may be lost, or either
 * end may be busy for a second.
 */
const PROBES = 2;
const ANSWER_WITHIN_MS = 1_000;
const LOOK_MS = 1_000;
/**
 * A peer that no directory lists is disconnected after this many checks in a row without a packet from it. Together the
 * checks take four seconds, as long as the mesh needs to declare a member dead. Checks are counted instead of time, so
 * that a stall of this process is not mistaken for silence of the peer.
 */
const SILENT_LOOKS = 4;

export class PeerLiveness {
  readonly #transport: Transport;
  readonly #doubted = new Set<string>();
  /**
   * The keys are the connected peers that no directory lists. Each value counts the periodic checks in a row that found
   * no recent packet from that peer.
   */
  readonly #strangers = new Map<string, number>();
  readonly #inOwnContext = AsyncLocalStorage.snapshot();
  #timer: NodeJS.Timeout | undefined;

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  sizes(): Record<string, number> {
    return { silentConnections: this.#doubted.size, leavers: this.#strangers.size };
  }

  isConnected(id: string): boolean {
    return this.#transport.isConnected(id);
  }

  /**
   * Whether the peer has sent nothing for `SILENT_MS`. Silence before `sinceMs` is ignored. A caller can thus measure
   * from the moment at which it began to wait, or at which this process resumed after a stall.
   */
  isSilent(id: string, sinceMs: number = Number.NEGATIVE_INFINITY): boolean {
    // This node is never silent to itself. It can call its own handlers, which needs no connection.
    if (id === this.#transport.id) return false;
    return performance.now() - Math.max(sinceMs, this.#heardMs(id)) >= SILENT_MS;
  }

  /** Returns whether the peer is alive, and probes it first if it has been silent. */
  async isAlive(id: string): Promise<boolean> {
    if (!this.isSilent(id)) return true;
    const heardMs = this.#heardMs(id);
    await this.#transport.probe(id, SILENT_MS).catch(() => {});
    // Any packet from the peer proves that it is alive, even if the probe got no answer. QUIC acknowledges the probe at
    // once, even while the peer's JavaScript is too busy to answer.
    return this.#heardMs(id) > heardMs;
  }

  #heardMs(id: string): number {
    return this.#transport.lastHeardMs(id) ?? Number.NEGATIVE_INFINITY;
  }

  onChange(change: DirectoryChange): void {
    if (change.kind === "left") this.watchStranger(change.entry.id);
    if (change.kind === "joined") this.#forgetStranger(change.entry.id);
    if (change.kind !== "joined" && change.kind !== "updated") return;
    const { id, record } = change.entry;
    const nonce = this.#nonceOf(id);
    if (nonce !== undefined && nonce !== record.bootNonce) void this.#doubt(id, nonce);
  }

  onOwnAddressesChanged(): void {
    for (const { id, hello } of this.#transport.peers()) if (hello !== undefined) void this.#doubt(id, hello.bootNonce);
  }

  async #doubt(id: string, nonce: string): Promise<void> {
    if (this.#doubted.has(id)) return;
    this.#doubted.add(id);
    // Whether the current connection still leads to the peer's process that `nonce` identifies. The peer may restart
    // and reconnect during the probes below, and its new connection must then stay open.
    const isOld = () => this.#nonceOf(id) === nonce;
    let silent = 0;
    while (silent < PROBES && isOld() && !(await this.#answers(id))) silent++;
    if (silent === PROBES && isOld()) this.#transport.disconnect(id, CloseCode.superseded);
    this.#doubted.delete(id);
  }

  async #answers(id: string): Promise<boolean> {
    try {
      await this.#transport.probe(id, ANSWER_WITHIN_MS);
      return true;
    } catch (error) {
      return !(error instanceof MeshError && error.code === "MESH_E_TIMEOUT");
    }
  }

  #nonceOf(id: string): string | undefined {
    return this.#transport.peer(id)?.hello?.bootNonce;
  }

  /**
   * Sends heartbeats to a peer that no directory lists, and disconnects the peer if it stays silent. This ends when the
   * connection ends or a directory lists the peer again. A leaf does not need this method, because it detects dead
   * connections without sending heartbeats.
   */
  watchStranger(id: string): void {
    if (!this.#strangers.has(id)) this.#strangers.set(id, 0);
    this.#timer ??= this.#inOwnContext(() => setInterval(() => this.#lookAtStrangers(), LOOK_MS).unref());
  }

  #forgetStranger(id: string): void {
    this.#strangers.delete(id);
    if (this.#strangers.size === 0) this.stop();
  }

  #lookAtStrangers(): void {
    for (const [id, before] of [...this.#strangers]) {
      const isConnected = !this.#transport.peer(id)?.isQuiet && this.#transport.heartbeat(id, false);
      const looks = isConnected && this.isSilent(id) ? before + 1 : 0;
      this.#strangers.set(id, looks);
      if (isConnected && looks < SILENT_LOOKS) continue;
      this.#forgetStranger(id);
      if (isConnected) this.#transport.disconnect(id, CloseCode.probeTimeout);
    }
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    this.#strangers.clear();
  }
}
