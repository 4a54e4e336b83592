/**
 * Measures round trips with datagrams: tag 0x02, kind (0 ping, 1 pong) and a nonce of 8 bytes. The transport answers
 * pings itself. The nonce's first bit is set if the sender watches the peer as its neighbour.
 *
 * A probe sends one datagram; retries are up to the failure detector.
 *
 * `Transport` owns the `Prober`. A pending probe is removed when its pong arrives, on timeout, or when the peer is
 * lost.
 */
import { MeshError } from "@meshwork/base";
import type { Clock, TimerHandle } from "../clock.js";
import { StreamTag } from "../types.js";

const PING = 0;
const PONG = 1;
const PROBE_BYTES = 10;
const NEIGHBOR_BIT = 0x80;

/**
 * Whether the transport must pass this frame on to the node instead of answering it. That applies to obituaries, and to
 * probes on behalf of another member (`wire/probe.ts` of the protocol package).
 */
export function isHandlerFrame(frame: Uint8Array): boolean {
  return frame[0] === StreamTag.probe && (frame[1] ?? PING) > PONG;
}

/** The answer to a well-formed ping; undefined for any other frame. */
export function pongOf(frame: Uint8Array): Uint8Array | undefined {
  if (frame.length !== PROBE_BYTES || frame[0] !== StreamTag.probe || frame[1] !== PING) return undefined;
  const pong = frame.slice();
  pong[1] = PONG;
  return pong;
}

/** Whether the ping's sender monitors this node as its gossip neighbour. The ping must be well-formed. */
export function isNeighborPing(ping: Uint8Array): boolean {
  return ((ping[2] ?? 0) & NEIGHBOR_BIT) !== 0;
}

/** A ping whose pong somebody awaits. */
interface Probe {
  readonly peerId: string;
  readonly sentAtMs: number;
  readonly timer: TimerHandle;
  readonly resolve: (rttMs: number) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * Matches pongs to pings. A counter suffices as the nonce, because a pong counts only if it comes from the pinged peer,
 * over its authenticated connection.
 */
export class Prober {
  readonly #clock: Clock;
  readonly #limit: number;
  readonly #onPong: (peerId: string, rttMs: number) => void;
  /** The pending probes, by nonce. */
  readonly #probes = new Map<number, Probe>();
  /**
   * The last unanswered `ping()` to each peer. These pings need neither a promise nor a timeout, because nobody waits
   * for their answers. The failure detector only checks when each peer was last heard. A timer for each ping would wake
   * an idle node twice as often.
   */
  readonly #pings = new Map<string, { readonly nonce: number; readonly sentAtMs: number }>();
  #lastNonce = 0;
  /** Counts the pings that were still unanswered when the next ping to the same peer was sent. */
  unanswered = 0;

  /** `onPong` is called when a ping from `ping()` was answered. */
  constructor(clock: Clock, limit: number, onPong: (peerId: string, rttMs: number) => void) {
    this.#clock = clock;
    this.#limit = limit;
    this.#onPong = onPong;
  }

  get size(): number {
    return this.#probes.size + this.#pings.size;
  }

  /** Creates a ping for the caller to send. Its pong arrives through `onPong`. */
  ping(peerId: string, asNeighbor: boolean): Uint8Array {
    // The nonce's first bit (`NEIGHBOR_BIT`) tells the peer that this node watches it as a neighbour. Negating the
    // nonce sets that bit, because the nonce is encoded as a big-endian double.
    const nonce = asNeighbor ? -this.#nextNonce() : this.#nextNonce();
    if (this.#pings.has(peerId)) this.unanswered++;
    this.#pings.set(peerId, { nonce, sentAtMs: this.#clock.now() });
    return encodePing(nonce);
  }

  /**
   * Pings a peer, and resolves with the round-trip time. `send` must send the ping, and throws if it cannot. Rejects
   * with MESH_E_TIMEOUT, MESH_E_OVERLOADED or the error from `send`.
   */
  probe(peerId: string, timeoutMs: number, send: (ping: Uint8Array) => void): Promise<number> {
    if (this.#probes.size >= this.#limit) {
      return Promise.reject(new MeshError("MESH_E_OVERLOADED", `${this.#limit} probes are already pending`));
    }
    const nonce = this.#nextNonce();
    return new Promise((resolve, reject) => {
      const timer = this.#clock.setTimer(() => {
        this.#probes.delete(nonce);
        reject(new MeshError("MESH_E_TIMEOUT", `${peerId} did not answer a probe within ${Math.round(timeoutMs)} ms`));
      }, timeoutMs);
      this.#probes.set(nonce, { peerId, sentAtMs: this.#clock.now(), timer, resolve, reject });
      try {
        send(encodePing(nonce));
      } catch (error) {
        this.#end(nonce)?.reject(error);
      }
    });
  }

  #nextNonce(): number {
    this.#lastNonce = (this.#lastNonce + 1) % Number.MAX_SAFE_INTEGER;
    return this.#lastNonce;
  }

  #end(nonce: number): Probe | undefined {
    const probe = this.#probes.get(nonce);
    this.#probes.delete(nonce);
    this.#clock.clearTimer(probe?.timer);
    return probe;
  }

  /**
   * Handles a ping or pong. Returns the pong to send back for a ping, undefined for a pong, and `false` for a malformed
   * frame.
   */
  receive(peerId: string, datagram: Uint8Array): Uint8Array | undefined | false {
    const ownPong = pongOf(datagram);
    if (ownPong !== undefined) return ownPong;
    if (datagram.length !== PROBE_BYTES || datagram[0] !== StreamTag.probe || datagram[1] !== PONG) return false;
    const nonce = new DataView(datagram.buffer, datagram.byteOffset).getFloat64(2);
    const ping = this.#pings.get(peerId);
    if (ping?.nonce === nonce) {
      this.#pings.delete(peerId);
      this.#onPong(peerId, this.#clock.now() - ping.sentAtMs);
    }
    // Only the probed peer may answer. Ignore a late pong or one from another peer.
    if (this.#probes.get(nonce)?.peerId !== peerId) return undefined;
    const probe = this.#end(nonce);
    probe?.resolve(this.#clock.now() - probe.sentAtMs);
    return undefined;
  }

  /** Fails the pending probes of a lost peer now instead of at their timeout. Without an id, fails all probes because the transport closes. */
  fail(error: Error, peerId?: string): void {
    if (peerId === undefined) this.#pings.clear();
    else this.#pings.delete(peerId);
    for (const [nonce, probe] of [...this.#probes])
      if (peerId === undefined || probe.peerId === peerId) this.#end(nonce)?.reject(error);
  }
}

function encodePing(nonce: number): Uint8Array {
  const ping = new Uint8Array(PROBE_BYTES);
  ping.set([StreamTag.probe, PING]);
  new DataView(ping.buffer).setFloat64(2, nonce);
  return ping;
}
