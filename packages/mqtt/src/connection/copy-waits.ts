/**
 * Limits a client's messages that wait to be copied to another hub (`--mqtt-copies`). That wait has no time limit, and
 * a device that gets no answer reconnects and resends its messages. A limit per connection would start from zero at
 * each reconnect, so waiting messages could pile up without bound. They are therefore charged to the MQTT user's share,
 * which outlasts the connection.
 *
 * A connection's `Publications` owns this object. The pool `mqttCopyWaits` limits the memory of the waiting messages.
 */
import { type Hold, isThenable, type Share } from "@meshwork/base";

/**
 * The approximate memory cost of a message that waits to be copied to another hub. Only the message's callbacks count,
 * because its payload is on disk and not in memory.
 */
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
   * Reserves memory for the next message. If no memory is free, returns a promise that resolves once the memory is
   * reserved. Call this before reserving anything else for the message.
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
   * Call this when the connection closes. `bytes` is the memory that the connection uses. It stays charged to the MQTT
   * user while messages still wait to be copied, because their callbacks keep the connection in memory.
   */
  close(bytes: number): void {
    if (this.#messages.amount > 0) this.#closedConnection = this.#share.account.count("mqttCopyWaits", bytes);
  }
}
