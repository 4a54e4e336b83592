/**
 * Limits a client's messages that wait to be copied to another hub (`--mqtt-copies`). That wait has no time limit, and
 * a device that gets no answer reconnects and resends its messages. So the messages are charged to the MQTT user's
 * long-lived share, which outlasts the connection.
 *
 * A connection's `Publications` owns this object. The pool `mqttCopyWaits` limits the memory of the waiting messages.
 */
import { type Hold, isThenable, type Share } from "@meshwork/protocol";

/** The callbacks of a waiting message take about this much memory. Its payload is only on the disk. */
const WAIT_BYTES = 2 * 1024;

export class CopyWaits {
  readonly #share: Share;
  readonly #messages: Hold;
  /** The memory that is reserved for the next message. */
  #room: Hold | undefined;
  #closedConnection: Hold | undefined;

  constructor(share: Share) {
    this.#share = share;
    this.#messages = share.account.count("mqttCopyWaits");
  }

  get hasRoom(): boolean {
    return this.#room !== undefined || this.#share.hasRoom("mqttCopyWaits", WAIT_BYTES);
  }

  /**
   * Reserves memory for the next message, and returns a promise if that has to wait. Call this before reserving
   * anything else for the message.
   */
  waitForRoom(): Promise<unknown> | undefined {
    if (this.#room !== undefined) return undefined;
    const room = this.#share.queue("mqttCopyWaits", WAIT_BYTES);
    if (isThenable(room)) return room.then((hold) => (this.#room = hold));
    this.#room = room;
    return undefined;
  }

  begin(): void {
    this.#messages.set(this.#messages.amount + WAIT_BYTES);
    this.#room?.release();
    this.#room = undefined;
  }

  end(): void {
    this.#messages.set(this.#messages.amount - WAIT_BYTES);
    if (this.#messages.amount === 0) this.#closedConnection?.release();
  }

  /**
   * Goes on charging the `bytes` of a closed connection, because the callbacks of waiting messages keep it in memory.
   */
  close(bytes: number): void {
    if (this.#messages.amount > 0) this.#closedConnection = this.#share.account.count("mqttCopyWaits", bytes);
  }
}
