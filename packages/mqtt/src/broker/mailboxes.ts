/**
 * Collects in memory what arrives for lasting sessions whose client is away. A battery device that wakes then gets its
 * commands at once, however many messages other clients have exchanged meanwhile. A mailbox begins with the messages
 * that the client had not confirmed, so they keep their order.
 *
 * A mailbox only spares the session a part of the log. Whatever it lacks, because it is full or the hub has restarted,
 * the session reads from the log.
 *
 * Owner: the dispatcher. Bounds: `MAX_SUBSCRIPTIONS` and `MAX_BYTES` for all mailboxes, and `ONE_BOX_BYTES` for each.
 */
import type { ReadEvent } from "@meshwork/events";
import { Incarnations, Position, positionFromText } from "@meshwork/log";
import { parseShared } from "../packets/filters.js";
import { bytesOf, type Delivery } from "../sessions/delivery.js";
import type { StoredSubscription } from "../sessions/session-record.js";
import type { Subscribed } from "../sessions/subscription-set.js";
import type { Message } from "../topics/message.js";
import { type Origin, Subscriptions } from "./subscriptions.js";

const MAX_SUBSCRIPTIONS = 100_000;
const MAX_BYTES = 32 * 2 ** 20;
const ONE_BOX_BYTES = 256 * 1024;

export interface Letter {
  readonly delivery: Delivery;
  /** Undefined if the session had already taken the message. */
  readonly changedAtMs: number | undefined;
}

interface Mailbox {
  readonly clientId: string;
  readonly subscriptions: readonly Subscribed[];
  /** The mailbox has seen the events after this position. */
  readonly since: Position;
  /** Whether the mailbox also holds all that the client lacked when it left. */
  readonly hasLeftovers: boolean;
  /** Set when the mailbox is full. It has seen no events after this position. */
  until: Position | undefined;
  readonly letters: Letter[];
  bytes: number;
}

/** What a session has missed. */
export interface Missed {
  /** The session need not read these events from the log. */
  readonly passed: Position;
  readonly letters: readonly Letter[];
  /** Whether the letters include all retained messages that the session's record names. */
  readonly hasLeftovers: boolean;
  /** These events came before all letters. */
  readonly since: Position;
}

/** Messages with QoS 0 do not wait, and those of a shared subscription wait for all its clients. */
export const letsMessagesWait = ({ qos, earlier, filter }: Subscribed | StoredSubscription): boolean =>
  Math.max(qos, earlier?.qos ?? 0) > 0 && parseShared(filter) === undefined;

export class Mailboxes {
  readonly subscriptions = new Subscriptions<Mailbox>();
  readonly #boxes = new Map<string, Mailbox>();
  #bytes = 0;

  sizes(): Record<string, number> {
    const mqttMailboxSubscriptions = this.subscriptions.size;
    return { mqttMailboxes: this.#boxes.size, mqttMailboxSubscriptions, mqttMailboxBytes: this.#bytes };
  }

  get clientIds(): readonly string[] {
    return [...this.#boxes.keys()];
  }

  has(clientId: string): boolean {
    return this.#boxes.has(clientId);
  }

  /** `followed` holds the events that the feed has handed out. `leftovers` is all that the client lacks of them. */
  open(clientId: string, all: readonly Subscribed[], followed: Position, leftovers?: readonly Delivery[]): void {
    const subscriptions = all.filter(letsMessagesWait);
    const bytes = leftovers?.reduce((sum, each) => sum + bytesOf(each), 0) ?? 0;
    const hasLeftovers = leftovers !== undefined && bytes <= (MAX_BYTES - this.#bytes) / 2;
    const letters = (hasLeftovers ? leftovers : []).map((each) => letterOf(each, copyOf(each.message), undefined));
    if (
      subscriptions.length + letters.length === 0 ||
      this.subscriptions.size + subscriptions.length > MAX_SUBSCRIPTIONS
    )
      return;
    const content = { letters, hasLeftovers, bytes: hasLeftovers ? bytes : 0 };
    const box: Mailbox = { clientId, subscriptions, since: followed, until: undefined, ...content };
    this.#bytes += box.bytes;
    this.#boxes.set(clientId, box);
    for (const subscription of subscriptions) this.subscriptions.add(box, subscription);
  }

  offer(message: Message, origin: Origin, event: ReadEvent): void {
    let copy: Message | undefined;
    this.subscriptions.match(message, origin, (box, delivery) => {
      if (delivery.qos === 0) return;
      const bytes = bytesOf(delivery);
      if (box.bytes + bytes > ONE_BOX_BYTES || this.#bytes + bytes > MAX_BYTES) return void this.#seal(box, event);
      copy ??= copyOf(message);
      box.letters.push(letterOf(delivery, copy, event.changedAtMs));
      box.bytes += bytes;
      this.#bytes += bytes;
    });
  }

  #seal(box: Mailbox, event: ReadEvent): void {
    box.until = event.reached;
    event.removeFrom(box.until);
    for (const subscription of box.subscriptions) this.subscriptions.remove(subscription);
  }

  remove(clientId: string): void {
    const box = this.#boxes.get(clientId);
    this.#boxes.delete(clientId);
    this.#bytes -= box?.bytes ?? 0;
    for (const subscription of box?.subscriptions ?? []) this.subscriptions.remove(subscription);
  }

  /** Removes the mailbox. `stored` is the position in the session's record. */
  take(clientId: string, stored: string, followed: Position): Missed {
    const box = this.#boxes.get(clientId);
    this.remove(clientId);
    // A stored position names only the last incarnations of each writer.
    const passed = new Position(new Incarnations(followed.incarnations));
    passed.merge(positionFromText(stored));
    const { letters = [], since = followed, until = followed, hasLeftovers = false } = box ?? {};
    passed.merge(hasLeftovers ? until : until.without(since));
    return { passed, letters, since, hasLeftovers };
  }
}

/** The payload of an event is a view, which would keep a whole part of the log in memory. */
const copyOf = (message: Message): Message => ({ ...message, payload: new Uint8Array(message.payload) });

function letterOf(delivery: Delivery, message: Message, changedAtMs: Letter["changedAtMs"]): Letter {
  return { delivery: { ...delivery, message }, changedAtMs };
}
