/**
 * Charges the memory of one connection to its MQTT user. If the user's memory is used up, the hub closes the user's
 * connection that holds the most memory.
 *
 * A queued message can be a slice of a large buffer that was read from the log. The message then keeps that whole
 * buffer in memory, and many connections may refer to the same buffer. So each large buffer is charged in full, but
 * only once per user. Finding these buffers requires a scan of all queued messages (`#walk`). Between two scans, each
 * new message is charged at its own size.
 *
 * Each `Connection` owns one instance and calls `close`.
 */

import type { Hold, Share } from "@meshwork/base";
import type { HostClock } from "@meshwork/events";

/**
 * A buffer of at least this size is charged only once, even if several messages refer to it. Smaller buffers come from
 * the buffer pool of Node.js, or belong to one message.
 */
const SHARED_FROM_BYTES = 16 * 1024;
/** This much memory is not counted, because the connection's fixed memory charge covers it. */
const FREE_BYTES = 2 * 1024;
/**
 * The queued messages are scanned again, to measure their memory exactly, when their size has grown by `WALK_BYTES`
 * since the last scan. For a long queue, this threshold rises to `WALK_BYTES_EACH` times the number of messages.
 */
const WALK_BYTES = 64 * 1024;
const WALK_BYTES_EACH = 256;
/** A client is considered stalled if it has read none of its queued messages for this long. */
const STALLED_MS = 500;

export interface MemorySource {
  /**
   * The bytes that belong to this connection alone: partly received packets, and encoded packets that have not been
   * sent yet.
   */
  readonly ownBytes: () => number;
  /**
   * The total size and the number of the messages that have not been sent to the client yet, or that the client has not
   * acknowledged yet.
   */
  readonly messageBytes: () => number;
  readonly messages: () => number;
  readonly payloads: () => Iterable<Uint8Array>;
}

export class ClientMemory {
  /**
   * Whether the MQTT user uses more than half of its share of the hub's memory. The connection then shrinks its buffers
   * to the minimum.
   */
  isTight = false;
  readonly #clock: HostClock;
  readonly #share: Share;
  readonly #source: MemorySource;
  readonly #hold: Hold;
  /**
   * `#walkedBytes` is the size of the client's queued messages when the queue was last scanned. `#sharedBytes` is the
   * part of that size that was in large buffers, which several messages can share.
   */
  #walkedBytes = 0;
  #sharedBytes = 0;
  /**
   * `#countedBytes` is the size of the client's queued messages at the last count. `#movedAtMs` is the time at which
   * the queue last shrank or was empty.
   */
  #countedBytes = 0;
  #movedAtMs = 0;
  #isDue = false;
  #hasChanged = false;
  #isClosed = false;

  constructor(clock: HostClock, share: Share, source: MemorySource, giveWay: (why: Error) => void) {
    this.#clock = clock;
    this.#share = share;
    this.#source = source;
    this.#hold = share.count("memory");
    share.mayGiveWay(giveWay, () => this.#countedBytes > 0 && clock.nowMs() - this.#movedAtMs > STALLED_MS);
  }

  /** Call this whenever the size of the connection's buffers or queued messages may have changed. */
  changed(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    // biome-ignore lint/style/noRestrictedGlobals: A tick reads no clock, so a simulated run still repeats exactly.
    process.nextTick(this.#count);
  }

  /** Recounts the memory exactly, to correct the estimates made since the last exact count. Call this every second. */
  check(): void {
    if (this.#hasChanged && this.#source.messages() > 0) this.#walk();
    if (this.#hasChanged || this.isTight) this.#count();
    this.#hasChanged = false;
  }

  readonly #count = (): void => {
    this.#isDue = false;
    this.#hasChanged = true;
    if (this.#isClosed) return;
    const source = this.#source;
    const messageBytes = source.messageBytes();
    if (messageBytes > 0 && (this.#countedBytes === 0 || messageBytes < this.#countedBytes))
      this.#movedAtMs = this.#clock.nowMs();
    this.#countedBytes = messageBytes;
    const hasGrown = messageBytes - this.#walkedBytes > Math.max(WALK_BYTES, WALK_BYTES_EACH * source.messages());
    if (hasGrown || messageBytes < this.#walkedBytes / 2) this.#walk();
    const bytes = source.ownBytes() + Math.max(0, messageBytes - this.#sharedBytes);
    this.#hold.set(bytes > FREE_BYTES ? bytes : 0);
    if (this.#share.memoryBytes === 0 && !this.isTight) return;
    this.isTight = this.#share.isTight("memory");
    if (this.isTight) this.#share.makeRoom();
  };

  #walk(): void {
    const buffers = new Set<object>();
    this.#walkedBytes = this.#source.messageBytes();
    this.#sharedBytes = 0;
    for (const { buffer, length } of this.#source.payloads()) {
      if (buffer.byteLength < SHARED_FROM_BYTES) continue;
      buffers.add(buffer);
      this.#share.countOnce(buffer, buffer.byteLength);
      this.#sharedBytes += length;
    }
    this.#share.forgetObjects((buffer) => buffers.has(buffer));
  }

  close(): void {
    this.#isClosed = true;
    this.#share.close();
  }
}
