/**
 * What a client was sent and has not confirmed, and what waits for a place. Messages keep their order.
 *
 * Owner: a session, as long as its client is connected. Bounds: the client's Receive Maximum and `MAX_IN_FLIGHT`, `MAX_WAITING` and `MAX_BYTES`.
 */
import { bytesOf, type Delivery } from "./delivery.js";

export const MAX_IN_FLIGHT = 1_000;
const MAX_WAITING = 1_000;
const MAX_BYTES = 4 * 2 ** 20;
const PACKET_IDS = 65_535;

/** Sends packets to the client. */
export interface Sender {
  /** False while the client takes nothing. */
  readonly hasRoom: boolean;
  publish(delivery: Delivery, packetId: number | undefined, dup: boolean): void;
}

interface Sent {
  readonly delivery: Delivery;
  /** The client has it, but does not know yet that its packet id is free again (QoS 2). */
  isReceived: boolean;
}

export class Outbox {
  readonly #sender: Sender;
  readonly #window: number;
  readonly #sent = new Map<number, Sent>();
  #waiting: Delivery[] = [];
  #bytes = 0;
  #lastId: number;
  /** Ids that an earlier connection has left in use, by the event that they belong to. */
  readonly #earlier: Map<string, number>;
  /** Those of QoS 2 that the client has received, but not released. */
  readonly #unreleased: Set<number>;

  constructor(
    sender: Sender,
    {
      receiveMaximum,
      earlier = new Map(),
      unreleased = new Set(),
      lastId = 0,
    }: {
      readonly receiveMaximum: number;
      readonly earlier?: Map<string, number>;
      readonly unreleased?: Set<number>;
      /** Of an earlier connection. With QoS 2, a client may still hold ids that the hub has forgotten, and ignores a new message that has one of them. */
      readonly lastId?: number | undefined;
    },
  ) {
    this.#sender = sender;
    this.#window = Math.min(receiveMaximum, MAX_IN_FLIGHT);
    this.#earlier = earlier;
    this.#unreleased = unreleased;
    this.#lastId = lastId;
  }

  get lastId(): number {
    return this.#lastId;
  }

  get size(): number {
    return this.#sent.size + this.#waiting.length;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Whether it takes another message. */
  get hasRoom(): boolean {
    return this.#waiting.length < MAX_WAITING && this.#bytes < MAX_BYTES;
  }

  /** Whether half of the places are free. */
  get isHalfEmpty(): boolean {
    return this.#waiting.length <= MAX_WAITING / 2 && this.#bytes <= MAX_BYTES / 2;
  }

  /** What the client may not have: its events must come again if the connection ends now. */
  get unconfirmed(): readonly Delivery[] {
    const sent = [...this.#sent.values()].filter(({ isReceived }) => !isReceived);
    return [...sent.map(({ delivery }) => delivery), ...this.#waiting];
  }

  /** The packet ids of events that the client may have got, so that they come again with the same ones. */
  get packetIds(): readonly (readonly [event: string, packetId: number])[] {
    const own = [...this.#sent].flatMap(([packetId, { delivery, isReceived }]): [string, number][] =>
      isReceived || delivery.event === undefined ? [] : [[delivery.event.id, packetId]],
    );
    return [...this.#earlier, ...own];
  }

  get unreleased(): readonly number[] {
    const own = [...this.#sent].filter(([, { isReceived }]) => isReceived).map(([packetId]) => packetId);
    return [...this.#unreleased, ...own];
  }

  add(delivery: Delivery): void {
    this.#bytes += bytesOf(delivery);
    this.#waiting.push(delivery);
    this.pump();
  }

  /** Sends what has a place. To be called when the client takes more. */
  pump(): void {
    let count = 0;
    while (
      count < this.#waiting.length &&
      this.#sent.size + this.#unreleased.size < this.#window &&
      this.#sender.hasRoom
    ) {
      const delivery = this.#waiting[count++]!;
      if ((delivery.message.expiresAtMs ?? Number.POSITIVE_INFINITY) <= Date.now()) {
        this.#end(delivery, true);
        continue;
      }
      const known = delivery.event === undefined ? undefined : this.#earlier.get(delivery.event.id);
      const packetId = known ?? this.#nextId();
      if (known !== undefined) this.#earlier.delete(delivery.event!.id);
      this.#sent.set(packetId, { delivery, isReceived: false });
      this.#sender.publish(delivery, packetId, known !== undefined);
    }
    if (count > 0) this.#waiting = this.#waiting.slice(count);
  }

  #nextId(): number {
    const taken = new Set(this.#earlier.size > 0 ? this.#earlier.values() : []);
    do this.#lastId = (this.#lastId % PACKET_IDS) + 1;
    while (this.#sent.has(this.#lastId) || this.#unreleased.has(this.#lastId) || taken.has(this.#lastId));
    return this.#lastId;
  }

  /** The client has everything that it had missed. Those that did not come again have expired. */
  forgetEarlier(): void {
    this.#earlier.clear();
  }

  /** PUBACK, or PUBREC with an error. Returns false if there is no such message. */
  confirmed(packetId: number): boolean {
    const sent = this.#sent.get(packetId);
    if (sent === undefined || sent.isReceived) return false;
    this.#sent.delete(packetId);
    this.#end(sent.delivery, true);
    this.pump();
    return true;
  }

  /** PUBREC. */
  received(packetId: number): boolean {
    const sent = this.#sent.get(packetId);
    if (sent === undefined) return this.#unreleased.has(packetId);
    if (!sent.isReceived) {
      sent.isReceived = true;
      this.#end(sent.delivery, true);
    }
    return true;
  }

  /** PUBCOMP. */
  released(packetId: number): boolean {
    const isKnown = this.#unreleased.delete(packetId) || this.#sent.get(packetId)?.isReceived === true;
    this.#sent.delete(packetId);
    this.pump();
    return isKnown;
  }

  stateOf(packetId: number): { readonly qos: number; readonly isReceived: boolean } | undefined {
    const sent = this.#sent.get(packetId);
    return sent && { qos: sent.delivery.qos, isReceived: sent.isReceived };
  }

  #end(delivery: Delivery, isDone: boolean): void {
    this.#bytes -= bytesOf(delivery);
    delivery.onEnd?.(isDone);
  }

  /** The connection has ended. */
  close(): void {
    for (const delivery of this.unconfirmed) this.#end(delivery, false);
    this.#sent.clear();
    this.#waiting = [];
  }
}
