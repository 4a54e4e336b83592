/**
 * Pings connected peers, and suppresses duplicate pings. The node's meshes share connections, so a peer that was just
 * pinged for one mesh is not pinged again for another. `MembershipDriver` owns this object. A peer's entry is removed
 * when its last connection closes.
 */
import type { Transport } from "@meshwork/transport";

const PING_GAP_MS = 300;

export class PingLimit {
  readonly #transport: Transport;
  readonly #pingedAtMs = new Map<string, number>();

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  get size(): number {
    return this.#pingedAtMs.size;
  }

  ping(peerId: string, asNeighbor: boolean): void {
    const nowMs = performance.now();
    if (nowMs - (this.#pingedAtMs.get(peerId) ?? Number.NEGATIVE_INFINITY) < PING_GAP_MS) return;
    if (this.#transport.heartbeat(peerId, asNeighbor)) this.#pingedAtMs.set(peerId, nowMs);
  }

  peerLost(peerId: string): void {
    this.#pingedAtMs.delete(peerId);
  }

  clear(): void {
    this.#pingedAtMs.clear();
  }
}
