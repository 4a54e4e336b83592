/**
 * Buffers in memory the messages for persistent sessions whose client is offline. When a battery-powered device wakes
 * up, it gets its commands at once, because the hub need not search the log for them. A mailbox begins with the
 * messages that the client had not acknowledged, so they keep their order.
 *
 * 1. A mailbox is only a cache. If it is full or the hub has restarted, the session reads the missing messages from the
 *    log.
 * 2. Once a message has not fitted, the mailbox takes no further message, not even a smaller one. The session reads all
 *    later messages from the log, and would otherwise get that message twice.
 *
 * `Dispatcher` owns the mailboxes. The pool `mqttMailboxes` limits their total memory, and each mailbox collects at
 * most `ONE_BOX_BYTES` of new messages.
 */

import { clientUser, type Hold, invariant, type Shares } from "@meshwork/base";
import type { ReadEvent } from "@meshwork/events";
import { Incarnations, Position, positionFromText } from "@meshwork/log";
import { parseShared } from "../packets/filters.js";
import { userOf } from "../sessions/client-id.js";
import { bytesOf, type Delivery, hasEvent } from "../sessions/delivery.js";
import type { SessionRecord, StoredSubscription } from "../sessions/session-record.js";
import { memoryOfFilter, type Subscribed } from "../sessions/subscription-set.js";
import type { Message } from "../topics/message.js";
import { type Origin, Subscriptions } from "./subscriptions.js";

/**
 * The approximate memory overhead of each message that is buffered for an offline client. This overhead does not count
 * towards the size limit of a client's buffer (`ONE_BOX_BYTES`).
 */
const LETTER_BYTES = 400;
const ONE_BOX_BYTES = 256 * 1024;

export interface Letter {
  readonly delivery: Delivery;
  /**
   * The timestamp of the event that stores this message. The hub uses it to tell whether a newer retained message has
   * replaced this message. Undefined if the message is left over from the client's last connection.
   */
  readonly changedAtMs: number | undefined;
}

export type Recipient = Pick<SessionRecord, "clientId" | "disk">;

interface Mailbox extends Recipient {
  readonly subscriptions: readonly Subscribed[];
  /** The mailbox has collected the matching messages after this position. */
  readonly since: Position;
  /** Whether the mailbox includes all messages that were unsent or unacknowledged when the client disconnected. */
  readonly hasLeftovers: boolean;
  /** The position at which the mailbox became full, and stopped collecting. Undefined while it has room. */
  until: Position | undefined;
  readonly letters: Letter[];
  bytes: number;
  readonly memory: Hold;
}

/** The messages that a session has missed while its client was offline. */
export interface Missed {
  /** The session need not read these events from the log. */
  readonly passed: Position;
  readonly letters: readonly Letter[];
  /**
   * A stored session lists the retained messages that still have to be delivered to its client. This field is true if
   * `letters`, the messages buffered for the offline client, already includes all those retained messages.
   */
  readonly hasLeftovers: boolean;
  /**
   * The position at which the hub began to buffer messages for the offline client. If the client has also missed events
   * before this position, the hub must send them before the buffered messages (`letters`).
   */
  readonly since: Position;
}

/**
 * Whether a subscription queues messages for an offline client. A subscription with QoS 0 does not. Neither does a
 * shared subscription, because its messages wait in its group instead.
 */
export const letsMessagesWait = ({ qos, earlier, filter }: Subscribed | StoredSubscription): boolean =>
  Math.max(qos, earlier?.qos ?? 0) > 0 && parseShared(filter) === undefined;

export class Mailboxes {
  readonly #subscriptions = new Subscriptions<Mailbox>();
  /**
   * The newest mailbox (message buffer of an offline client), if its subscriptions have not been added to the index
   * `#subscriptions` yet. Indexing is deferred because it may be wasted: if the client is only replacing its
   * connection, the mailbox is removed immediately.
   */
  #unindexed: Mailbox | undefined;
  readonly #boxes = new Map<string, Mailbox>();
  readonly #shares: Shares;
  #bytes = 0;

  constructor(shares: Shares) {
    this.#shares = shares;
  }

  get subscriptions(): Subscriptions<Mailbox> {
    this.#index();
    return this.#subscriptions;
  }

  #index(): void {
    const box = this.#unindexed;
    if (box === undefined) return;
    this.#unindexed = undefined;
    for (const subscription of box.subscriptions) this.#subscriptions.add(box, subscription);
  }

  sizes(): Record<string, number> {
    const mqttMailboxSubscriptions = this.#subscriptions.size + (this.#unindexed?.subscriptions.length ?? 0);
    return { mqttMailboxes: this.#boxes.size, mqttMailboxSubscriptions, mqttMailboxBytes: this.#bytes };
  }

  get clientIds(): readonly string[] {
    return [...this.#boxes.keys()];
  }

  has(clientId: string): boolean {
    return this.#boxes.has(clientId);
  }

  /**
   * Starts buffering messages for an offline client. `followed` is the position up to which the hub has dispatched
   * events. `leftovers` lists the dispatched messages that the client has not acknowledged.
   */
  open(owner: Recipient, all: readonly Subscribed[], followed: Position, leftovers?: readonly Delivery[]): void {
    const { clientId, disk } = owner;
    const subscriptions = all.filter(letsMessagesWait);
    const bytes = leftovers?.reduce((sum, each) => sum + bytesOf(each), 0) ?? 0;
    const ofFilters = subscriptions.reduce((sum, { filter }) => sum + memoryOfFilter(filter), 0);
    const memory = this.#shares.open(clientUser(userOf(clientId))).tryHold("mqttMailboxes", ofFilters);
    if (memory === undefined) return;
    const hasLeftovers =
      leftovers !== undefined && memory.tryResize(ofFilters + bytes + LETTER_BYTES * leftovers.length);
    const letters = (hasLeftovers ? leftovers : []).map((each) => letterOf(each, copyOf(each.message), undefined));
    if (subscriptions.length + letters.length === 0) return;
    const content = { letters, hasLeftovers, memory, bytes: hasLeftovers ? bytes : 0 };
    const box: Mailbox = { clientId, disk, subscriptions, since: followed, until: undefined, ...content };
    this.#bytes += box.bytes;
    this.#boxes.set(clientId, box);
    this.#index();
    this.#unindexed = box;
  }

  /** If `isFor` is given, only the mailboxes that pass this test take the message. */
  offer(message: Message, origin: Origin, event: ReadEvent, isFor?: (box: Recipient) => boolean): void {
    let copy: Message | undefined;
    this.subscriptions.match(message, origin, (box, delivery) => {
      if (delivery.qos === 0 || isFor?.(box) === false) return;
      invariant(box.until === undefined, "a full mailbox takes no further MQTT message");
      const bytes = bytesOf(delivery);
      const fits = box.bytes + bytes <= ONE_BOX_BYTES && box.memory.tryResize(box.memory.amount + bytes + LETTER_BYTES);
      if (!fits) return void this.#seal(box, event);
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
    box?.memory.release();
    if (box === this.#unindexed) this.#unindexed = undefined;
    else for (const subscription of box?.subscriptions ?? []) this.#subscriptions.remove(subscription);
  }

  /**
   * Removes the client's mailbox, and returns the messages that its session has missed. `stored` is the position that
   * was saved with the session. `followed` is the position up to which the hub has dispatched events.
   */
  take(clientId: string, stored: string, followed: Position): Missed {
    const box = this.#boxes.get(clientId);
    this.remove(clientId);
    // A stored position names only the last incarnations of each writer. Look up the earlier incarnations in the hub's
    // current position (`followed`).
    const passed = new Position(new Incarnations(followed.incarnations));
    passed.merge(positionFromText(stored));
    // The stored position includes a new letter if the disk had lost its event, and another hub has sent it back.
    const isMissed = ({ delivery, changedAtMs }: Letter) =>
      changedAtMs === undefined || !hasEvent(passed, delivery.eventId!);
    const letters = box?.letters.filter(isMissed) ?? [];
    const { since = followed, until = followed, hasLeftovers = false } = box ?? {};
    passed.merge(hasLeftovers ? until : until.without(since));
    return { passed, letters, since, hasLeftovers };
  }
}

/** Copies a message's payload, which is a view that would keep a whole chunk of the log in memory. */
const copyOf = (message: Message): Message => ({ ...message, payload: new Uint8Array(message.payload) });

function letterOf(delivery: Delivery, message: Message, changedAtMs: Letter["changedAtMs"]): Letter {
  return { delivery: { ...delivery, message }, changedAtMs };
}
