/**
 * Sends the queued messages to a client, and tracks which of them the client has not acknowledged.
 *
 * 1. A message that the client has not acknowledged on an earlier connection is resent with the same packet id and QoS.
 * 2. A sent message with QoS 1 or 2 stays in the outbox until the client has said that the message has arrived.
 *
 * A `Session` owns the outbox while its client is connected. The client's Receive Maximum and `MAX_IN_FLIGHT` limit the
 * number of unacknowledged messages, and the hub's `queuedBytes` limits their size.
 */

import { invariant } from "@meshwork/base";
import type { HostClock } from "@meshwork/events";
import type { HubLimits } from "../limits.js";
import { bytesOf, type Delivery } from "./delivery.js";
import { SendQueue } from "./send-queue.js";
import type { SentEvent } from "./session-record.js";

export const MAX_IN_FLIGHT = 1_000;
const PACKET_IDS = 65_535;
/**
 * The approximate memory overhead of a queued or unacknowledged message. The queue's limits do not count this overhead.
 */
const OBJECT_BYTES = 250;
/**
 * The clients of one MQTT user have a common share of the hub's memory. While that share is running out, a client is
 * sent further messages only if it has fewer unacknowledged bytes than this.
 */
const TIGHT_BYTES = 64 * 1024;

/** Sends packets to the client. */
export interface Sender {
  /**
   * False while the connection's send buffer is full. When the buffer has room again, the `Sender` calls `Outbox.pump`
   * to resume sending.
   */
  readonly hasRoom: boolean;
  /** Whether the MQTT user as which this client has logged in is running out of its share of the hub's memory. */
  readonly isTight: boolean;
  /**
   * The hub's users take turns on the CPU. Resolves when it is the turn of the user as which this client has logged in.
   */
  turn(): Promise<void>;
  /**
   * Called when messages may have been added to or removed from the client's queued or unacknowledged messages. The
   * connection then recalculates how much memory those messages take.
   */
  onQueued(): void;
  /**
   * Sends a PUBLISH. Returns false if the message can never be sent to this client, for example because it is too
   * large.
   */
  publish(delivery: Delivery, packetId: number | undefined, dup: boolean): boolean;
}

interface Sent {
  readonly delivery: Delivery;
  /** Whether the client has sent the PUBREC for this QoS 2 message. Its PUBCOMP is still missing then. */
  isReceived: boolean;
}

export interface OutboxOptions {
  readonly clock: HostClock;
  readonly limits: Pick<HubLimits, "queuedMessages" | "queuedBytes">;
  readonly receiveMaximum: number;
  /** The unacknowledged events of an earlier connection, by event id. Their packet ids are still in use. */
  readonly earlier: Map<string, SentEvent>;
  /** The QoS 2 packet ids from an earlier connection for which the client has sent a PUBREC, but no PUBCOMP. */
  readonly unreleased: Set<number>;
  /**
   * The packet id that the session has assigned last. New ids continue after it instead of starting at 1. If a new
   * message reused an id that the client still remembers, the client would ignore the message as a duplicate.
   */
  readonly lastId: number;
}

export class Outbox {
  readonly queue: SendQueue;
  /** Counts the client's confirmations. */
  confirmations = 0;
  readonly #sender: Sender;
  readonly #options: OutboxOptions;
  readonly #window: number;
  readonly #sent = new Map<number, Sent>();
  #sentBytes = 0;
  #lastId: number;
  #isPaused = false;
  #hadMessages = false;
  #isStarted = false;

  constructor(sender: Sender, options: OutboxOptions) {
    this.queue = new SendQueue(options.limits, () => sender.isTight);
    this.#sender = sender;
    this.#options = options;
    this.#window = Math.min(options.receiveMaximum, MAX_IN_FLIGHT);
    this.#lastId = options.lastId;
  }

  get lastId(): number {
    return this.#lastId;
  }

  get size(): number {
    return this.#sent.size + this.queue.size;
  }

  get bytes(): number {
    return this.#sentBytes + this.queue.bytes;
  }

  /**
   * The memory that the queued and unacknowledged messages use. Unlike `bytes`, it includes overhead that does not
   * count towards the queue's limits.
   */
  get memoryBytes(): number {
    return this.bytes + this.queue.otherBytes + OBJECT_BYTES * this.size;
  }

  /**
   * Returns the payloads of the queued and unacknowledged messages. The outbox's total, `Outbox.bytes`, already
   * includes the sizes of these payloads.
   */
  payloads(): Uint8Array[] {
    return this.unconfirmed.map(({ message }) => message.payload);
  }

  /** The messages that were sent and may not have arrived. Each is paired with its packet id. */
  get inFlight(): readonly (readonly [packetId: number, delivery: Delivery])[] {
    return [...this.#sent].flatMap(([packetId, { delivery, isReceived }]) =>
      isReceived ? [] : [[packetId, delivery] as const],
    );
  }

  /** The messages that the client may lack if its connection ends now. */
  get unconfirmed(): readonly Delivery[] {
    return [...this.inFlight.map(([, delivery]) => delivery), ...this.queue.deliveries()];
  }

  /** The unacknowledged events. The session stores this list, so that each event can be resent as it was first sent. */
  get packetIds(): readonly SentEvent[] {
    const own = this.inFlight.flatMap(([id, { eventId, qos }]) => (eventId ? [[eventId, id, qos] as const] : []));
    return [...this.#options.earlier.values(), ...own];
  }

  get unreleased(): readonly number[] {
    const own = [...this.#sent].filter(([, { isReceived }]) => isReceived).map(([packetId]) => packetId);
    return [...this.#options.unreleased, ...own];
  }

  /** Starts sending. Call this after the CONNACK. */
  start(): void {
    this.#isStarted = true;
    this.pump();
  }

  /** Sends queued messages until the send buffer or the client's receive window is full. */
  pump(): void {
    this.#sendAll();
    if (this.size > 0 || this.#hadMessages) this.#sender.onQueued();
    this.#hadMessages = this.size > 0;
  }

  #sendAll(): void {
    const { queue } = this;
    while (this.#isStarted && !this.#isPaused && this.#sender.hasRoom) {
      const next = queue.peek();
      if (next === "later") return void this.#pumpLater();
      if (next === undefined || (next.qos > 0 && this.#isWindowFull)) return;
      queue.shift();
      this.#send(this.#options.earlier.size === 0 ? next : this.#asSentEarlier(next));
    }
  }

  /**
   * Gives an unacknowledged event its earlier packet id and QoS. The client's subscriptions may now ask for another
   * QoS, but the client recognises a repeated message with QoS 2 only if that message comes with QoS 2 again.
   */
  #asSentEarlier(delivery: Delivery): Delivery {
    const { earlier } = this.#options;
    const sent = earlier.get(delivery.eventId ?? "");
    if (sent === undefined) return delivery;
    const [eventId, packetId, qos = delivery.qos] = sent;
    earlier.delete(eventId);
    return { ...delivery, packetId, qos };
  }

  /**
   * Pauses sending during a long search for retained messages. MQTT users take turns on the CPU, and sending resumes at
   * the next turn of this client's user.
   */
  #pumpLater(): void {
    this.#isPaused = true;
    void this.#sender.turn().then(() => {
      this.#isPaused = false;
      this.pump();
    });
  }

  get #isWindowFull(): boolean {
    const { unreleased, limits } = this.#options;
    const maxBytes = this.#sender.isTight ? Math.min(TIGHT_BYTES, limits.queuedBytes) : limits.queuedBytes;
    return this.#sent.size + unreleased.size >= this.#window || this.#sentBytes >= maxBytes;
  }

  #send(delivery: Delivery): void {
    const { message, qos, share, packetId: known } = delivery;
    const { clock } = this.#options;
    const hasExpired = message.expiresAtMs !== undefined && message.expiresAtMs <= clock.wallMs();
    const packetId = qos === 0 || hasExpired ? undefined : (known ?? this.#nextId());
    const isSent =
      !hasExpired && this.#sender.publish(delivery, packetId, packetId !== undefined && packetId === known);
    if (!isSent || packetId === undefined) return void share?.onEnd?.(true);
    this.#sent.set(packetId, { delivery, isReceived: false });
    this.#sentBytes += bytesOf(delivery);
  }

  #nextId(): number {
    const { earlier, unreleased } = this.#options;
    const taken = earlier.size > 0 ? new Set(Array.from(earlier.values(), ([, id]) => id)) : undefined;
    do this.#lastId = (this.#lastId % PACKET_IDS) + 1;
    while (this.#sent.has(this.#lastId) || unreleased.has(this.#lastId) || taken?.has(this.#lastId));
    return this.#lastId;
  }

  /**
   * A message that an earlier connection left unacknowledged keeps its packet id, so that it can be resent with that
   * id. This method frees the id if the message has not been queued for resending, for example because it has expired.
   * Call this method when the session has caught up with the log.
   */
  forgetEarlier(): void {
    const { earlier } = this.#options;
    if (earlier.size === 0) return;
    const waiting = new Set(this.queue.deliveries().map(({ eventId }) => eventId));
    for (const eventId of earlier.keys()) if (!waiting.has(eventId)) earlier.delete(eventId);
  }

  /** Handles a PUBACK, or a PUBREC with an error. */
  confirmed(packetId: number): void {
    const sent = this.#sent.get(packetId);
    if (sent === undefined || sent.isReceived) return;
    this.#sent.delete(packetId);
    this.#arrived(sent.delivery);
  }

  /** Handles a PUBREC. Returns false if no message has this id. */
  received(packetId: number): boolean {
    const sent = this.#sent.get(packetId);
    if (sent === undefined) return this.#options.unreleased.has(packetId);
    if (!sent.isReceived) this.#arrived(sent.delivery);
    sent.isReceived = true;
    return true;
  }

  /** Handles a PUBCOMP. */
  released(packetId: number): void {
    invariant(this.#sent.get(packetId)?.isReceived !== false, "an MQTT message is forgotten only after it has arrived");
    this.#options.unreleased.delete(packetId);
    this.#sent.delete(packetId);
    this.confirmations++;
  }

  stateOf(packetId: number): { readonly qos: number; readonly isReceived: boolean } | undefined {
    const sent = this.#sent.get(packetId);
    return sent && { qos: sent.delivery.qos, isReceived: sent.isReceived };
  }

  #arrived(delivery: Delivery): void {
    this.#sentBytes -= bytesOf(delivery);
    this.confirmations++;
    delivery.share?.onEnd?.(true);
  }

  close(): void {
    this.#isStarted = false;
  }
}
