/**
 * Simulates the handshake between nodes that admit only some peers. The dialling node sends its `hello` message first.
 * The accepting node checks that message before it answers with its own hello, as `packages/transport` does (hello.ts).
 * The dialling node then checks the answer.
 *
 * Each `Connection` owns at most one `HelloExchange`.
 */
import type { Host } from "../core/host.js";

export interface Gate {
  /** Returns this node's current hello, the first message that it sends on a new connection. */
  hello(): unknown;
  /** Whether the peer is admitted. If it is not, the connection never becomes usable. */
  admits(peer: number, hello: unknown): boolean;
}

export class HelloExchange {
  readonly #dialler: Host;
  #offer: unknown;
  #answer: unknown;

  constructor(dialler: Host) {
    this.#dialler = dialler;
  }

  /** Records the handshake message (`hello`) that the dialling node sends. */
  offer(gate: Gate): void {
    this.#offer = gate.hello();
  }

  /**
   * Called at the time when the peer's handshake message (`hello`) should arrive at `host`. Returns whether `host`
   * admits the peer. The result is false if the peer sent no hello, because it has refused `host`, has stopped or is
   * frozen.
   */
  arrived(host: Host, peer: number, gate: Gate): boolean {
    const isDialler = host === this.#dialler;
    const shown = isDialler ? this.#answer : this.#offer;
    if (shown === undefined || !gate.admits(peer, shown)) return false;
    if (!isDialler) this.#answer = gate.hello();
    return true;
  }
}
