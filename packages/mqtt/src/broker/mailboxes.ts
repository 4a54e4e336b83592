/**
 * Collects in memory what arrives for lasting sessions whose client is away. A battery device that wakes then gets its
 * commands at once, however many messages other clients have exchanged meanwhile.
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
import type { Subscribed } from "../sessions/subscription-set.js";
import type { Message } from "../topics/message.js";
import { type Origin, Subscriptions } from "./subscriptions.js";

const MAX_SUBSCRIPTIONS = 100_000;
const MAX_BYTES = 32 * 2 ** 20;
const ONE_BOX_BYTES = 256 * 1024;

export interface Letter {
  readonly delivery: Delivery;
  readonly changedAtMs: number;
}

interface Mailbox {
  readonly clientId: string;
  readonly subscriptions: readonly Subscribed[];
  /** The mailbox has seen the events after this position. */
  readonly since: Position;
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
  /** These events came before all letters. */
  readonly since: Position;
}

/** Messages with QoS 0 do not wait, and those of a shared subscription wait for all its clients. */
export const letsMessagesWait = ({ qos, filter }: Pick<Subscribed, "qos" | "filter">): boolean =>
  qos > 0 && parseShared(filter) === undefined;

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

  /** `followed` holds the events that the feed has handed out. */
  open(clientId: string, all: readonly Subscribed[], followed: Position): void {
    const subscriptions = all.filter(letsMessagesWait);
    if (subscriptions.length === 0 || this.subscriptions.size + subscriptions.length > MAX_SUBSCRIPTIONS) return;
    const box: Mailbox = { clientId, subscriptions, since: followed, until: undefined, letters: [], bytes: 0 };
    this.#boxes.set(clientId, box);
    for (const subscription of subscriptions) this.subscriptions.add(box, subscription);
  }

  offer(message: Message, origin: Origin, event: ReadEvent): void {
    let copy: Message | undefined;
    this.subscriptions.match(message, origin, (box, delivery) => {
      const bytes = bytesOf(delivery);
      if (box.bytes + bytes > ONE_BOX_BYTES || this.#bytes + bytes > MAX_BYTES) return void this.#seal(box, event);
      // The event's payload is a view, which would keep a whole part of the log in memory.
      copy ??= { ...message, payload: new Uint8Array(message.payload) };
      box.letters.push({ delivery: { ...delivery, message: copy }, changedAtMs: event.changedAtMs });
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
    if (box !== undefined) passed.merge((box.until ?? followed).without(box.since));
    return { passed, letters: box?.letters ?? [], since: box?.since ?? followed };
  }
}
