/**
 * A client as the broker knows it while it is connected: what it wants, what it was sent, and how far it is in the log.
 *
 * A session either follows the feed, like all others, or is behind: then it reads the log on its own until it has caught up. Nothing is dropped while a client
 * sleeps or is slow, and nothing waits for it in memory.
 *
 * Owner: the broker, until the connection ends. Bounds: those of its filters and its outbox.
 */
import type { SharedWrite } from "@meshwork/events";
import { type Position, positionToText } from "@meshwork/log";
import { parseShared } from "../packets/filters.js";
import type { Will } from "../packets/packet.js";
import type { Delivery } from "./delivery.js";
import { Outbox, type Sender } from "./outbox.js";
import type { SessionRecord, StoredSubscription, StoredWill } from "./session-record.js";

export interface Subscribed extends StoredSubscription {
  /** For a session that is behind: events that came before the subscription are not for it. */
  readonly since: Position | undefined;
}

/** With QoS 2, from the client. */
export interface ReceivedMessage {
  /** This node's event, as soon as it is stored. */
  n: number | undefined;
  /** The client has sent it again meanwhile, and waits for its answer. */
  onEnd?: (reason: number) => void;
}

export interface SessionOptions {
  readonly clientId: string;
  readonly expirySeconds: number;
  readonly will: Will | undefined;
  readonly receiveMaximum: number;
  readonly sender: Sender;
  /** Of an earlier connection. */
  readonly record: SessionRecord | undefined;
  readonly behind: Position | undefined;
  /** This node's last event. A new session has sent none of them. */
  readonly ownN?: number;
}

export class Session {
  readonly clientId: string;
  readonly outbox: Outbox;
  readonly subscriptions = new Map<string, Subscribed>();
  readonly #sender: Sender;
  expirySeconds: number;
  will: Will | undefined;
  /** It reads the log on its own, and has everything up to here. Undefined: it follows the feed. */
  behind: Position | undefined;
  /** It has read these events itself, and the feed still offers some of them. */
  ahead: Position | undefined;
  /** Packet ids of QoS 2 from the client that it has not released. The value: this node's event, as soon as it is stored. */
  readonly received = new Map<number, ReceivedMessage>();
  releasedN: number;
  /** The node has crashed since the client was last connected. */
  readonly hasCrashed: boolean;
  /** What it had sent before is not among `received` yet. */
  mustRecall: boolean;
  /**
   * Filters and topics of which the client still gets the retained messages, one after the other. The value: no later changes than this, because the client
   * gets them as they come.
   */
  readonly retained: Map<string, number>;
  isGettingRetained = false;
  isClosed = false;
  /** Stores the session's record. The broker creates it for the first caller that waits for a write. */
  write: SharedWrite | undefined;
  /** Messages with QoS 0 for which the client had no room. */
  dropped = 0;
  /** Messages from the client that are stored, and the newest of them. */
  readonly published = { count: 0, topic: "", atMs: 0 };
  #waiting: (() => void)[] = [];

  constructor({ clientId, expirySeconds, will, receiveMaximum, sender, record, behind, ownN = 0 }: SessionOptions) {
    this.clientId = clientId;
    this.expirySeconds = expirySeconds;
    this.will = will;
    this.behind = behind;
    this.#sender = sender;
    this.outbox = new Outbox(sender, {
      receiveMaximum,
      earlier: new Map(record?.packetIds),
      unreleased: new Set(record?.unreleased),
      lastId: record?.lastPacketId,
    });
    this.releasedN = record?.released ?? ownN;
    for (const [packetId, n] of record?.received ?? []) this.received.set(packetId, { n });
    this.hasCrashed = record?.hasCrashed === true;
    this.mustRecall = this.hasCrashed;
    this.retained = new Map(record?.retained.map((topic) => [topic, Number.POSITIVE_INFINITY]));
  }

  /** Whether it outlives the connection. */
  get isLasting(): boolean {
    return this.expirySeconds > 0;
  }

  /** Whether the disk has its subscriptions: a shared one stays while any session has it. */
  get isStored(): boolean {
    return this.isLasting || [...this.subscriptions.keys()].some((filter) => parseShared(filter) !== undefined);
  }

  /** For a message that all clients are offered now. */
  offer(delivery: Delivery): void {
    const { event, qos } = delivery;
    if (qos === 0) {
      this.#sendNow(delivery);
      return;
    }
    if (event !== undefined && (this.behind !== undefined || (this.ahead !== undefined && event.isIn(this.ahead))))
      return;
    if (event === undefined || this.outbox.hasRoom) {
      this.outbox.add(delivery);
      return;
    }
    this.behind = event.reached;
    event.removeFrom(this.behind);
  }

  /** A message from the client is stored. */
  notePublished(topic: string): void {
    this.published.count++;
    this.published.topic = topic;
    this.published.atMs = performance.now();
  }

  /** Messages with QoS 0 are for clients that take them at once. */
  #sendNow(delivery: Delivery): void {
    if (this.#sender.hasRoom) this.#sender.publish(delivery, undefined, false);
    else this.dropped++;
    delivery.onEnd?.(true);
  }

  hasRoomFor({ qos }: Delivery): boolean {
    return qos === 0 ? this.#sender.hasRoom : this.outbox.hasRoom;
  }

  /** The client takes more, or has confirmed something. */
  pump(): void {
    this.outbox.pump();
    this.#wake();
  }

  /** Resolves when there is room for further messages, or the connection has ended. With QoS 0, only the connection counts. */
  async room(qos = 1): Promise<void> {
    while (!this.isClosed && !(this.#sender.hasRoom && (qos === 0 || this.outbox.isHalfEmpty)))
      await new Promise<void>((resolve) => {
        this.#waiting.push(resolve);
      });
  }

  /** Whether the client certainly has everything that it was offered. */
  get isIdle(): boolean {
    const { size, packetIds } = this.outbox;
    return this.behind === undefined && size === 0 && packetIds.length === 0 && this.retained.size === 0;
  }

  /** `followed`: what all clients were offered. */
  record(followed: Position, endedAtMs: number | undefined): SessionRecord {
    const position = (this.behind ?? followed).copy();
    if (this.behind === undefined && this.ahead !== undefined) position.merge(this.ahead);
    const { unconfirmed, packetIds, unreleased, lastId } = this.outbox;
    const retained = new Set(this.retained.keys());
    for (const { event, message } of unconfirmed) {
      if (event === undefined) retained.add(message.topic);
      else event.removeFrom(position);
    }
    return {
      version: 1,
      clientId: this.clientId,
      expirySeconds: this.expirySeconds,
      endedAtMs,
      subscriptions: [...this.subscriptions.values()].map(({ since, ...subscription }) => ({
        ...subscription,
        ...(since !== undefined && this.behind !== undefined && { after: positionToText(since) }),
      })),
      position: positionToText(position),
      packetIds,
      unreleased,
      lastPacketId: lastId,
      retained: [...retained],
      released: this.releasedN,
      // The client sends again what was not confirmed.
      received: [...this.received].flatMap(([packetId, { n }]) => (n === undefined ? [] : [[packetId, n] as const])),
      ...(this.hasCrashed && { hasCrashed: true }),
      ...(this.will !== undefined && { will: storedWill(this.will) }),
    };
  }

  close(): void {
    this.isClosed = true;
    this.outbox.close();
    this.#wake();
  }

  #wake(): void {
    for (const wake of this.#waiting.splice(0)) wake();
  }
}

const storedWill = ({ payload, ...will }: Will): StoredWill => ({
  ...will,
  payload: Buffer.from(payload).toString("base64"),
});

export const willIn = ({ payload, ...will }: StoredWill): Will => ({
  ...will,
  payload: Buffer.from(payload, "base64"),
});
