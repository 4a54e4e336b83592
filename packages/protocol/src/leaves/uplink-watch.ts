/**
 * Judges the health of a leaf's connection from its packet counters, so that monitoring rarely sends a packet. The leaf
 * calls `check` once a second, and timeouts are measured by counting these calls. No checks run while the leaf's own
 * process stalls, so a stall is not mistaken for a silent peer.
 *
 * A silent connection is normally given up. But if the connection was busy, that would lose all data that the peer has
 * received behind a gap, and a new connection takes seconds on a slow uplink. A busy connection is therefore kept while
 * the uplink itself seems to be down. The leaf tests the uplink by knocking at keepers, and reports an answer with
 * `uplinkWorks`.
 *
 * The class does no I/O. A leaf owns one instance for each connection.
 */

export const UPLINK_CHECK_MS = 1_000;
/**
 * A leaf checks each connection once a second. It considers the connection dead after this many checks without an
 * answer.
 */
export const UNANSWERED_CHECKS = 15;
/**
 * A busy connection is kept for at most this many checks without an answer, because the leaf may need another address
 * or a relay to reach the peer.
 */
const OUTAGE_CHECKS = 60;
const KNOCK_EVERY_CHECKS = 10;
/** A connection is busy if its recent traffic has this size. An uplink of 16 kbit/s reaches it, and keep-alives do not. */
const BUSY_BYTES = 16_000;
/** Each check multiplies the recent traffic by this factor, so that the traffic of about ten checks counts. */
const FADING = 0.9;
/**
 * The peer counts as silent once this many sent packets are unanswered, which means that QUIC is retransmitting. One or
 * two unanswered packets could be acknowledgements, which need no answer.
 */
const REPEATED_PACKETS = 3;
/**
 * The counters include packets that never reach a healthy peer, such as iroh's attempts to find a direct path beside a
 * relay. After this many silent checks, the leaf therefore sends one packet that the peer has to answer.
 */
const ASK_AFTER_CHECKS = 5;
/**
 * A leaf considers its home to be hung if the leaf has been sending frames for this long without receiving any. QUIC's
 * own acknowledgements do not count. A healthy home confirms the leaf's events in less time.
 */
const UNHEARD_MS = 120_000;
/**
 * If the leaf's public port changes at this many keep-alives in a row, the problem `forgetful-nat` is reported. The
 * leaf then assumes that its NAT drops an idle port mapping before the next keep-alive can renew it.
 */
const NEW_PORTS = 3;

export interface UplinkCounters {
  readonly sentPackets: number;
  readonly receivedPackets: number;
  readonly sentBytes: number;
  readonly receivedBytes: number;
  /** The number of QUIC path challenges from the peer, which sends them whenever it sees the leaf at a new address. */
  readonly pathChallenges?: number | undefined;
  /**
   * How long the leaf has been sending without an answer from the peer's application code: the time from the last
   * received frame to the last sent frame.
   */
  readonly unheardMs: number;
}

/**
 * What is wrong with a leaf's connection. `silent` means that no packet comes back. `hung` means that the peer's QUIC
 * layer answers, but its application code does not. `forgetful-nat` means that the leaf's NAT drops its port mapping
 * between keep-alives. `doubtful` means that no packet comes back on a busy connection, and that the leaf should knock.
 */
export type UplinkVerdict = "silent" | "doubtful" | "hung" | "forgetful-nat";

const bytesOf = ({ sentBytes, receivedBytes }: UplinkCounters): number => sentBytes + receivedBytes;

/**
 * Returns how many checks a living connection may need to recover after an outage of `checks`. The end that has data to
 * send is blocked by congestion control, and sends nothing but probes, not even acknowledgements. noq 1.6 lengthens each
 * pause between two probes by 2 s, or by about 3 s on a slow uplink, so the pause grows with the outage's square root.
 */
const recoveryChecks = (checks: number): number => Math.ceil(3 + Math.sqrt(6 * checks));

export class UplinkWatch {
  readonly #keepAliveChecks: number;
  /** The connection's counters as they were when `check` last found that a new packet had arrived. */
  #answered: UplinkCounters | undefined;
  #recentBytes = 0;
  #checksSincePacket = 0;
  #silentChecks = 0;
  /** The connection is given up after this many silent checks. */
  #allowedChecks = UNANSWERED_CHECKS;
  #hungChecks = 0;
  #checksSinceNewPort = 0;
  #newPorts = 0;

  constructor(keepAliveMs: number) {
    this.#keepAliveChecks = keepAliveMs / UPLINK_CHECK_MS;
  }

  /** Whether the peer has been silent for so long that the leaf should not claim to be connected. */
  get isSilent(): boolean {
    return this.#silentChecks >= UNANSWERED_CHECKS;
  }

  /** Whether the leaf should ask the peer for an acknowledgement now. */
  get needsAck(): boolean {
    return this.#silentChecks === ASK_AFTER_CHECKS;
  }

  /** Call this when a node has answered a knock. */
  uplinkWorks(): void {
    if (this.#silentChecks >= KNOCK_EVERY_CHECKS)
      this.#allowedChecks = Math.min(this.#allowedChecks, this.#silentChecks + recoveryChecks(this.#checksSincePacket));
  }

  /** Call this every `UPLINK_CHECK_MS`. */
  check(counters: UplinkCounters): UplinkVerdict | undefined {
    const before = this.#answered ?? counters;
    this.#answered = counters.receivedPackets === before.receivedPackets ? before : counters;
    this.#recentBytes = FADING * this.#recentBytes + Math.max(0, bytesOf(this.#answered) - bytesOf(before));
    this.#checksSincePacket = this.#answered === counters ? 0 : this.#checksSincePacket + 1;
    if (this.#checksSincePacket === 0)
      this.#allowedChecks = this.#recentBytes >= BUSY_BYTES ? OUTAGE_CHECKS : UNANSWERED_CHECKS;
    this.#silentChecks =
      counters.sentPackets - this.#answered.sentPackets >= REPEATED_PACKETS ? this.#silentChecks + 1 : 0;
    this.#hungChecks = counters.unheardMs > UNHEARD_MS ? this.#hungChecks + 1 : 0;
    if (this.#silentChecks >= this.#allowedChecks) return "silent";
    if (this.#hungChecks === UNANSWERED_CHECKS) return "hung";
    const isKnockDue = this.#silentChecks > 0 && this.#silentChecks % KNOCK_EVERY_CHECKS === 0;
    if (isKnockDue && this.#allowedChecks === OUTAGE_CHECKS) return "doubtful";
    return this.#isForgetful(counters.pathChallenges !== before.pathChallenges) ? "forgetful-nat" : undefined;
  }

  #isForgetful(isChallenged: boolean): boolean {
    const keepAlives = ++this.#checksSinceNewPort / this.#keepAliveChecks;
    // When the leaf's public port changes, the peer sends several QUIC path challenges. To count the change only once,
    // ignore further challenges for half a keep-alive interval.
    if (!isChallenged || keepAlives < 1 / 2) return false;
    this.#checksSinceNewPort = 0;
    this.#newPorts = keepAlives > 2 ? 1 : this.#newPorts + 1;
    return this.#newPorts === NEW_PORTS;
  }
}
