/**
 * Chooses how long this node waits for a peer to accept a stream of a topic.
 *
 * A keeper that is short of processor time accepts streams late, and a stream that its caller has given up still costs
 * the keeper time. If callers retried with the same timeout, the keeper's queue would grow, and all its answers would
 * come too late. So after a connected peer has missed a timeout, further streams to that peer wait longer. A dead peer
 * does not delay them, because its streams fail with its connection.
 *
 * The host's network owns the instance. A peer's entry is removed when the peer accepts a stream in the normal time.
 */
import { type MeshError, setNewest } from "@meshwork/base";
import type { Clock } from "@meshwork/log";

/**
 * The normal timeout, and those that follow it. A leaf notices that its home hangs when it has sent requests for two
 * minutes without an answer, so the fourth attempt begins just after that time.
 */
const TIMEOUTS_MS = [5_000, 30_000, 90_000, 270_000] as const;
const MAX_PEERS = 256;

export class OpeningTimeouts {
  readonly #clock: Clock;
  readonly #isConnected: (peer: string) => boolean;
  /** For each slow peer, the index of its timeout in `TIMEOUTS_MS`. */
  readonly #steps = new Map<string, number>();

  constructor(clock: Clock, isConnected: (peer: string) => boolean) {
    this.#clock = clock;
    this.#isConnected = isConnected;
  }

  get size(): number {
    return this.#steps.size;
  }

  /** Calls `open` with the peer's timeout. A caller that can use another peer instead gets the normal timeout. */
  async run<T>(peer: string, hasAlternative: boolean, open: (timeoutMs: number) => Promise<T>): Promise<T> {
    const wasConnected = this.#isConnected(peer);
    const step = wasConnected && !hasAlternative ? (this.#steps.get(peer) ?? 0) : 0;
    const startedAtMs = this.#clock.nowMs();
    try {
      const opened = await open(TIMEOUTS_MS[step]!);
      if (this.#clock.nowMs() - startedAtMs < TIMEOUTS_MS[0]) this.#steps.delete(peer);
      return opened;
    } catch (error) {
      // Many streams that miss the same timeout raise it only once.
      const next = Math.max(this.#steps.get(peer) ?? 0, Math.min(step + 1, TIMEOUTS_MS.length - 1));
      if ((error as MeshError).code === "MESH_E_TIMEOUT" && this.#isConnected(peer))
        setNewest(this.#steps, peer, next, MAX_PEERS);
      throw error;
    }
  }
}
