/**
 * Counts what has arrived on the streams that a peer has opened, and what nobody has read yet. The library reads each
 * stream ahead without asking, and a peer can open two thousand of them.
 *
 * Owner: a connection. Bounds: the pool `unread`, beyond which the peer's newest streams are given up, and the pool
 * `unreadWindows`, beyond which a further unread stream holds the connection's other streams back.
 */
import type { Hold, Share } from "@meshwork/protocol";

/** The pool is asked in steps of this size, so that a short request costs no further work. */
const STEP_BYTES = 256 * 1024;
/** A peer that has not yet said who it is may have this much. */
const STRANGER_BYTES = 8 * 2 ** 20;
/** QUIC holds up to this much of a stream for which the connection's window was widened. */
const WINDOW_BYTES = 2 ** 20;

export interface UnreadStream {
  readonly unreadBytes: number;
  /** Drops the unread bytes, and makes the next read fail. */
  giveUp(): void;
}

export class UnreadBytes {
  /** These streams have unread bytes. The one that has had them for the longest time comes first. */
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
    // The readers have their turn first.
    setImmediate(this.#check);
  }

  /** Returns undefined if the peer has no room for a wider window. */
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
      // Gossip and probes have little, and must go on.
      if (stream.unreadBytes >= STEP_BYTES / 32) stream.giveUp();
    }
    this.#isCheckDue = false;
  };
}
