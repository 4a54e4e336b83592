/**
 * Tracks a peer's signs of life on one connection. There are two kinds: data from the peer's application code, and
 * acknowledgements from its QUIC layer. A process whose event loop is stuck still acknowledges packets.
 * Acknowledgements therefore count for at most `QUIC_ALONE_MS` after the last application data.
 *
 * Both ends check the connection once a second. At each check, one end (the one for which `leads` is true) makes QUIC
 * send a packet that needs an acknowledgement. That end finds the acknowledgement at its next check. For the other end,
 * the packet itself is a sign of life. The other end asks for an acknowledgement only if it has received nothing. These
 * packets do not wake the receiver's JavaScript.
 *
 * The object that owns the connection also owns this tracker.
 */
import { LOOK_MS, PING_EVERY_MS, QUIC_ALONE_MS } from "./detection-times.js";

const EARLY_LOOK_MS = 200;
const SILENT_MS = 1_400;

export class LifeSigns {
  /** The time at which the last data from the peer's application code arrived. */
  heardMs: number;
  #receivedPackets = 0;
  #acknowledgedMs: number;
  #lookedAtMs: number;
  #noticedAtMs = Number.NEGATIVE_INFINITY;
  #nudgedAtMs = Number.NEGATIVE_INFINITY;
  #pingedAtMs = Number.NEGATIVE_INFINITY;

  constructor(nowMs: number) {
    this.heardMs = nowMs;
    this.#acknowledgedMs = nowMs;
    this.#lookedAtMs = nowMs;
  }

  /** Checks QUIC's count of received packets. Returns true if QUIC should ask the peer for an acknowledgement now. */
  look(receivedPackets: number, leads: boolean, nowMs: number): boolean {
    if (receivedPackets !== this.#receivedPackets) {
      this.#receivedPackets = receivedPackets;
      this.#acknowledgedMs = this.#lookedAtMs;
      this.#noticedAtMs = nowMs;
    }
    this.#lookedAtMs = nowMs;
    const askedMs = leads ? this.#nudgedAtMs : Math.max(this.#nudgedAtMs, this.#noticedAtMs);
    if (nowMs - askedMs < LOOK_MS - EARLY_LOOK_MS) return false;
    this.#nudgedAtMs = nowMs;
    return true;
  }

  /** Returns the time of the peer's last sign of life, as known at the last check. */
  lifeMs(nowMs: number): number {
    return nowMs - this.heardMs > QUIC_ALONE_MS ? this.heardMs : Math.max(this.heardMs, this.#acknowledgedMs);
  }

  /**
   * Returns how to ping the peer now, or undefined if no ping is needed. Pings are normally datagrams, which are sent
   * at regular intervals and whenever the peer is silent. If the peer's QUIC layer responds but its application code
   * has not answered the last ping, the next ping uses a reliable stream. Without that reliable ping, the peer would be
   * suspected after only two lost datagrams. The callback `look` checks the connection and returns the time of the
   * peer's last sign of life.
   */
  needsPing(nowMs: number, look: () => number): "datagram" | "stream" | undefined {
    const isDue = nowMs - this.#pingedAtMs >= PING_EVERY_MS - LOOK_MS / 2;
    if (isDue || nowMs - look() >= SILENT_MS) return "datagram";
    return nowMs - this.heardMs >= PING_EVERY_MS + LOOK_MS / 2 ? "stream" : undefined;
  }

  pinged(nowMs: number): void {
    this.#pingedAtMs = nowMs;
  }
}
