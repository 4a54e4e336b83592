/**
 * An index of subscriptions, which finds the subscribers that want a message. Shared subscriptions are not in this
 * index.
 *
 * `Dispatcher` owns one index for connected clients, and `Mailboxes` owns one for offline clients. The index has no
 * size limit of its own, because each session's subscriptions are limited.
 */
import type { ReadEvent } from "@meshwork/events";
import { FilterTree } from "../packets/filters.js";
import { type Delivery, deliveryOf } from "../sessions/delivery.js";
import type { Subscribed } from "../sessions/subscription-set.js";
import type { Message } from "../topics/message.js";

interface Target<Subscriber> {
  subscriber: Subscriber;
  readonly subscription: Subscribed;
}

/** Says where a message comes from. */
export interface Origin {
  /** Whether a client of this hub has published the message. */
  readonly isOwn: boolean;
  /** The message's event. Undefined if the message bypasses the log. */
  readonly event?: ReadEvent;
}

export class Subscriptions<Subscriber extends { readonly clientId: string }> {
  readonly #tree = new FilterTree<Target<Subscriber>>();
  readonly #targets = new Map<Subscribed, Target<Subscriber>>();

  get size(): number {
    return this.#tree.size;
  }

  /** Adds a subscription. If the subscription is already indexed, it is transferred to this subscriber. */
  add(subscriber: Subscriber, subscription: Subscribed): void {
    const known = this.#targets.get(subscription);
    if (known !== undefined) {
      known.subscriber = subscriber;
      return;
    }
    const target = { subscriber, subscription };
    this.#targets.set(subscription, target);
    this.#tree.add(subscription.filter, target);
  }

  remove(subscription: Subscribed): void {
    const target = this.#targets.get(subscription);
    this.#targets.delete(subscription);
    if (target !== undefined) this.#tree.remove(subscription.filter, target);
  }

  /**
   * Estimates the work of dispatching a message with this MQTT topic. The result is normally the number of matching
   * subscriptions. It is higher if many filters have to be searched to find those subscriptions.
   */
  cost(topic: string): number {
    return this.#tree.size === 0 ? 0 : this.#tree.cost(topic);
  }

  #targetsOf(topic: string): Target<Subscriber>[] {
    const found: Target<Subscriber>[] = [];
    if (this.#tree.size > 0) this.#tree.match(topic, (target) => found.push(target));
    return found;
  }

  /** Whether any subscriber that passes the test has a matching subscription. */
  isWanted(topic: string, test?: (subscriber: Subscriber) => boolean): boolean {
    return test === undefined
      ? this.#tree.size > 0 && this.#tree.count(topic) > 0
      : this.#targetsOf(topic).some(({ subscriber }) => test(subscriber));
  }

  /** Returns the subscriptions of one subscriber that match the MQTT topic. */
  of(subscriber: Subscriber, topic: string): Subscribed[] {
    return this.#targetsOf(topic).flatMap((target) => (target.subscriber === subscriber ? target.subscription : []));
  }

  /** Calls `offer` once for each subscriber that wants the message, however many of its subscriptions match. */
  match(message: Message, { isOwn, event }: Origin, offer: (subscriber: Subscriber, delivery: Delivery) => void): void {
    if (this.#tree.size === 0) return;
    const bySubscriber = new Map<Subscriber, Subscribed[]>();
    this.#tree.match(message.topic, ({ subscriber, subscription: current }) => {
      const { noLocal, since, earlier } = current;
      const subscription = earlier && event?.isIn(earlier.until) ? { ...current, qos: earlier.qos } : current;
      if ((noLocal && isOwn && message.sender === subscriber.clientId) || (since && event?.isIn(since))) return;
      const known = bySubscriber.get(subscriber);
      if (known === undefined) bySubscriber.set(subscriber, [subscription]);
      else known.push(subscription);
    });
    if (bySubscriber.size === 0) return;
    const eventId = message.qos > 0 ? event?.id : undefined;
    for (const [subscriber, subscriptions] of bySubscriber)
      offer(subscriber, deliveryOf(message, subscriptions, eventId));
  }
}
