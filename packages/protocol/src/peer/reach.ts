/**
 * Checks whether peers can be reached. An attempt connects if necessary, and then pings every 500 ms until the peer
 * answers or the time is up.
 *
 * `MeshPeer` owns the instance. Each attempt has a time limit, and the state machine of the membership protocol limits
 * the number of attempts.
 */
import { PING_GAP_MS } from "../detection-times.js";
import type { PeerPort } from "./peer-port.js";

interface Try {
  readonly peer: string;
  readonly sinceMs: number;
  readonly untilMs: number;
  readonly ended: (heardAgoMs: number | undefined) => void;
}

export class Reach {
  readonly #port: PeerPort;
  readonly #tries = new Set<Try>();

  constructor(port: PeerPort) {
    this.#port = port;
  }

  get size(): number {
    return this.#tries.size;
  }

  /**
   * Tries to reach a peer for up to `budgetMs`. Then calls `ended` with the time since the peer's last sign of life, or
   * with undefined if there was none.
   */
  try(peer: string, budgetMs: number, ended: (heardAgoMs: number | undefined) => void): void {
    const sinceMs = this.#port.now();
    const attempt: Try = { peer, sinceMs, untilMs: sinceMs + budgetMs, ended };
    this.#tries.add(attempt);
    this.#step(attempt);
  }

  /** Call this when the peer has sent something. All running attempts to reach the peer then end with success. */
  heard(peer: string): void {
    if (this.#tries.size === 0) return;
    for (const attempt of [...this.#tries]) if (attempt.peer === peer) this.#end(attempt, 0);
  }

  stop(): void {
    this.#tries.clear();
  }

  #end(attempt: Try, heardAgoMs: number | undefined): void {
    if (this.#tries.delete(attempt)) attempt.ended(heardAgoMs);
  }

  #step(attempt: Try): void {
    if (!this.#tries.has(attempt)) return;
    const { peer, sinceMs, untilMs } = attempt;
    const leftMs = untilMs - this.#port.now();
    if (this.#port.wasHeardSince(peer, sinceMs)) this.heard(peer);
    else if (leftMs <= 0) this.#end(attempt, undefined);
    else {
      this.#port.ping(peer, true, false);
      this.#port.timer(Math.min(PING_GAP_MS, leftMs), () => this.#step(attempt));
    }
  }
}
