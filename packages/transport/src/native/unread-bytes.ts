/**
 * Counts the unread bytes on the streams that a peer has opened. These bytes need a limit, because the library reads
 * each stream ahead automatically, and a peer can open two thousand streams.
 *
 * Each connection owns one instance, which charges its memory to the pools `unread` and `unreadWindows`. If `unread` is
 * exhausted, the peer's newest streams are aborted. If `unreadWindows` is exhausted, a further unread stream holds back
 * the connection's other streams.
 */
import type { Hold, Share } from "@meshwork/protocol";

/** Bytes are charged to the pool in steps of this size, so that a short request needs no accounting. */
const STEP_BYTES = 256 * 1024;
/** The limit of unread bytes for a peer that has not completed its hello. */
const STRANGER_BYTES = 8 * 2 ** 20;
/**
 * The memory to reserve for a stream that nobody reads. The connection's receive window is widened so that such a
 * stream does not block the others, and QUIC then buffers up to this much of its data.
 */
const WINDOW_BYTES = 2 ** 20;

export interface UnreadStream {
  readonly unreadBytes: number;
  /** Drops the unread bytes, and makes the next read fail. */
  giveUp(): void;
}

export class UnreadBytes {
  /** The streams that have unread bytes, beginning with the stream that has waited longest. */
  readonly #streams = new Set<UnreadStream>();
  #share: Share | undefined;
  #hold: Hold | undefined;
  #bytes = 0;
  #isCheckDue = false;

  countAgainst(share: Share): void {
    this.#share = share;
    this.#hold = share.count("unread");
  }

  /** Call this after the stream's unread bytes have changed by `bytes`. */
  changed(stream: UnreadStream, bytes: number): void {
    this.#bytes += bytes;
    if (stream.unreadBytes > 0) this.#streams.add(stream);
    else this.#streams.delete(stream);
    if (this.#fits() || this.#isCheckDue) return;
    this.#isCheckDue = true;
    // Let the readers run first, before any stream is aborted.
    setImmediate(this.#check);
  }

  /**
   * Reserves memory for widening the connection's receive window. Returns undefined if the peer's share has no room.
   */
  widen(): Hold | undefined {
    return this.#share?.tryHold("unreadWindows", WINDOW_BYTES);
  }

  #fits(): boolean {
    const bytes = this.#bytes - (this.#bytes % STEP_BYTES);
    return this.#hold === undefined ? bytes <= STRANGER_BYTES : this.#hold.tryResize(bytes);
  }

  readonly #check = (): void => {
    for (const stream of [...this.#streams].reverse()) {
      if (this.#fits()) break;
      // Spare the streams with few unread bytes, because gossip and probes must keep working.
      if (stream.unreadBytes >= STEP_BYTES / 32) stream.giveUp();
    }
    this.#isCheckDue = false;
  };
}
