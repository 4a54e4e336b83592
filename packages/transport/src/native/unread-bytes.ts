/**
 * Counts the unread bytes on the streams that a peer has opened. These bytes need a limit, because the native library
 * reads each stream ahead automatically, and a peer can open two thousand streams.
 *
 * Each connection owns one instance, which charges the unread bytes to the pool `unread`. If that pool is exhausted,
 * the peer's newest streams are aborted.
 *
 * All streams of a connection share one receive window. A stream that nobody reads would fill that window and block the
 * other streams, so the connection widens the window for each such stream. The added memory is charged to the pool
 * `unreadWindows`. If that pool is exhausted, the window is not widened.
 */
import type { Hold, Share } from "@meshwork/base";

/** Unread bytes are charged to the peer's share in steps of this size, so that a short request needs no accounting. */
const STEP_BYTES = 256 * 1024;
/** The limit of unread bytes for a peer that has not completed meshwork's handshake (the hello) yet. */
const STRANGER_BYTES = 8 * 2 ** 20;
/**
 * The memory to reserve for a stream that nobody reads. The connection's receive window is widened so that such a
 * stream does not block other streams. QUIC then buffers up to this many bytes of the unread stream.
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
    // Defer the check that aborts streams, so that pending reads can consume their bytes first.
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
      // Do not abort streams with few unread bytes. They include the streams for gossip and failure detection, which
      // must keep working.
      if (stream.unreadBytes >= STEP_BYTES / 32) stream.giveUp();
    }
    this.#isCheckDue = false;
  };
}
