/**
 * Judges the health of a leaf's connection from its packet counters, so that monitoring sends no packets. The leaf
 * calls `check` once a second, and timeouts are measured by counting these calls. No checks run while the leaf's own
 * process stalls, so a stall is not mistaken for a silent peer.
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
 * The peer counts as silent once this many sent packets are unanswered, which means that QUIC is retransmitting. One or
 * two unanswered packets could be acknowledgements, which need no answer.
 */
const REPEATED_PACKETS = 3;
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
 * between keep-alives.
 */
export type UplinkVerdict = "silent" | "hung" | "forgetful-nat";

export class UplinkWatch {
  readonly #keepAliveChecks: number;
  /** The connection's counters as they were when `check` last found that a new packet had arrived. */
  #answered: UplinkCounters | undefined;
  #silentChecks = 0;
  #hungChecks = 0;
  #checksSinceNewPort = 0;
  #newPorts = 0;

  constructor(keepAliveMs: number) {
    this.#keepAliveChecks = keepAliveMs / UPLINK_CHECK_MS;
  }

  /** Call this every `UPLINK_CHECK_MS`. */
  check(counters: UplinkCounters): UplinkVerdict | undefined {
    const before = this.#answered ?? counters;
    this.#answered = counters.receivedPackets === before.receivedPackets ? before : counters;
    this.#silentChecks =
      counters.sentPackets - this.#answered.sentPackets >= REPEATED_PACKETS ? this.#silentChecks + 1 : 0;
    this.#hungChecks = counters.unheardMs > UNHEARD_MS ? this.#hungChecks + 1 : 0;
    if (this.#silentChecks >= UNANSWERED_CHECKS) return "silent";
    if (this.#hungChecks === UNANSWERED_CHECKS) return "hung";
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
