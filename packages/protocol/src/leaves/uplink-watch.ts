/**
 * Judges one connection of a leaf by its counters, so that watching it costs no packet. It counts checks instead of
 * time, because a leaf that was stalled itself has not been left without an answer.
 *
 * Pure. Owner: a leaf, which has one for each connection.
 */

export const UPLINK_CHECK_MS = 1_000;
/** A leaf leaves a node that has not answered for this many checks. */
export const UNANSWERED_CHECKS = 15;
/** QUIC repeats a packet that is not acknowledged. One or two packets can be acknowledgements, which get no answer. */
const REPEATED_PACKETS = 3;
/** A home confirms events more often than this. */
const UNHEARD_MS = 120_000;
/** A NAT counts as forgetful if the leaf's port has changed at this many keep-alives in a row. */
const NEW_PORTS = 3;

export interface UplinkCounters {
  readonly sentPackets: number;
  readonly receivedPackets: number;
  /** The peer checks the leaf's address whenever it sees a new one. */
  readonly pathChallenges?: number | undefined;
  /** The time from the last frame of the peer's own code to the leaf's last frame. */
  readonly unheardMs: number;
}

/** `silent`: no packet comes back. `hung`: QUIC answers, but the peer's code does not. */
export type UplinkVerdict = "silent" | "hung" | "forgetful-nat";

export class UplinkWatch {
  readonly #keepAliveChecks: number;
  /** The counters at the last check that found a new packet. */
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
    // One new port causes several challenges within a few round trips.
    if (!isChallenged || keepAlives < 1 / 2) return false;
    this.#checksSinceNewPort = 0;
    this.#newPorts = keepAlives > 2 ? 1 : this.#newPorts + 1;
    return this.#newPorts === NEW_PORTS;
  }
}
