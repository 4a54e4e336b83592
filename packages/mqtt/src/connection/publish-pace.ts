/**
 * Makes a publisher wait while its MQTT user has too much pending work. Pending work means bytes that wait to be
 * written to disk, and outstanding deliveries to subscribers. The hub dispatches all messages through one queue, so the
 * limit on pending work also limits how long one user can delay other users.
 *
 * Each connection has one instance, which the connection's `Publications` object owns. Messages can still be pending
 * after their connection has closed, so they are charged to the user's share and not to the connection's share.
 */
import { type Hold, isThenable, type Share } from "@meshwork/base";
import type { Broker } from "../broker/broker.js";

/**
 * The bytes that wait for the disk are charged to the MQTT user's share in steps of this size, so that most small
 * messages need no update of the share.
 */
const STEP_BYTES = 8 * 1024;
/**
 * A publisher's share is charged for the bytes of each message. If a message has more than this many subscribers, the
 * share is also charged for the work of delivering it.
 */
const FEW_DELIVERIES = 8;
/**
 * When the hub estimates the work of delivering a message, each block of this many bytes counts as one delivery per
 * subscriber. The reason is that messages of up to 16 KiB are copied for each subscriber, and copying one block takes
 * as long as delivering one small message.
 */
const DELIVERY_BYTES = 1024;
const MAX_WEIGHT = 16;

export class PublishPace {
  unstoredBytes = 0;
  readonly #share: Share;
  readonly #broker: Broker;
  readonly #unstored: Hold;
  /**
   * Reserves room for the client's next message in the pool `diskQueue`, which limits the bytes that wait to be written
   * to disk. The reservation is charged to the connection's share until the hub has handled the message.
   */
  #forBytes: Hold | undefined;
  #forDeliveries: Hold | undefined;
  /**
   * After the connection has ended, some of its messages may still wait to be written to disk. This reservation charges
   * their memory to the MQTT user.
   */
  #leftBehind: Hold | undefined;

  constructor(share: Share, broker: Broker) {
    this.#share = share;
    this.#broker = broker;
    this.#unstored = share.account.count("diskQueue");
  }

  /**
   * Returns a promise if the client's next message has to wait before it is published. Call this method again when the
   * promise has resolved.
   */
  waitFor(topic: string, bytes: number): Promise<unknown> | undefined {
    const more = this.unstoredBytes + bytes - this.#unstored.amount;
    if (more >= STEP_BYTES && this.#forBytes === undefined) {
      const room = this.#share.queue("diskQueue", more);
      if (isThenable(room)) return room.then((hold) => (this.#forBytes = hold));
      this.#forBytes = room;
    }
    const deliveries =
      this.#forDeliveries === undefined ? this.#broker.dispatcher.deliveriesFor(topic, FEW_DELIVERIES) : 0;
    if (deliveries <= FEW_DELIVERIES) return undefined;
    const weight = Math.min(MAX_WEIGHT, Math.ceil(bytes / DELIVERY_BYTES));
    const room = this.#share.queue("mqttDeliveries", weight * deliveries);
    if (isThenable(room)) return room.then((hold) => (this.#forDeliveries = hold));
    this.#forDeliveries = room;
    return undefined;
  }

  /** Adds the bytes of a message that waits for the disk. Pass negative bytes when the message is stored. */
  count(bytes: number): void {
    this.unstoredBytes += bytes;
    this.#unstored.set(this.unstoredBytes - (this.unstoredBytes % STEP_BYTES));
    this.#leftBehind?.set(this.memoryBytes);
  }

  /** The memory of the messages that wait for the disk. Each exists twice: as the received packet, and as an event. */
  get memoryBytes(): number {
    return 2 * this.unstoredBytes;
  }

  /**
   * Called when the connection's share has closed. Charges the memory of the messages that still wait for the disk to
   * the MQTT user's share, which outlives the connection.
   */
  close(): void {
    this.#leftBehind = this.#share.account.count("memory", this.memoryBytes);
  }

  /** Call this after each message, even if the hub has refused the message. */
  afterMessage(): void {
    const deliveries = this.#forDeliveries && this.#share.account.count("mqttDeliveries", this.#forDeliveries.amount);
    this.#forBytes?.release();
    this.#forDeliveries?.release();
    this.#forBytes = undefined;
    this.#forDeliveries = undefined;
    if (deliveries !== undefined) this.#broker.intake.afterAll(() => deliveries.release());
  }
}
