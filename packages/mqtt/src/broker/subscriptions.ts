/**
 * Which sessions want a message.
 *
 * Owner: the broker. Bound: the limits for filters of each session, which it removes at its end.
 */
import type { Groups, ReadEvent, Topic } from "@meshwork/events";
import type { GroupJob } from "@meshwork/protocol";
import { FilterTree, parseShared } from "../packets/filters.js";
import type { Qos } from "../packets/packet.js";
import type { Delivery } from "../sessions/delivery.js";
import type { Session, Subscribed } from "../sessions/session.js";
import type { Message } from "../topics/message.js";
import { SharedSubscriptions } from "./shared-subscriptions.js";

interface Target {
  readonly session: Session;
  readonly subscription: Subscribed;
}

export class Subscriptions {
  readonly #tree = new FilterTree<Target>();
  readonly #targets = new Map<Subscribed, Target>();
  readonly #shared: SharedSubscriptions;
  readonly #self: string;
  readonly #found: Target[] = [];

  /** `self`: this node. `messageIn`: what clients get of a group's work. */
  constructor(groups: Groups, topic: Topic, self: string, messageIn: (job: GroupJob) => Message | undefined) {
    this.#shared = new SharedSubscriptions(groups, topic, messageIn);
    this.#self = self;
  }

  sizes(): Record<string, number> {
    return { mqttSubscriptions: this.#tree.size, mqttGroups: this.#shared.size };
  }

  /** Replaces one with the same filter. Resolves when a shared one has its place. Throws MESH_E_OVERLOADED. */
  add(session: Session, subscription: Subscribed): Promise<unknown> | undefined {
    this.remove(session, subscription.filter);
    const shared = parseShared(subscription.filter);
    const joined = shared && this.#shared.add(session, subscription, shared.filter);
    session.subscriptions.set(subscription.filter, subscription);
    if (shared !== undefined) return joined;
    const target = { session, subscription };
    this.#targets.set(subscription, target);
    this.#tree.add(subscription.filter, target);
    return undefined;
  }

  /** The client knows that it has subscribed. */
  begin(session: Session, filter: string): void {
    this.#shared.begin(session, filter);
  }

  /** Returns whether there was such a subscription. */
  remove(session: Session, filter: string): boolean {
    const subscription = session.subscriptions.get(filter);
    if (subscription === undefined) return false;
    session.subscriptions.delete(filter);
    const target = this.#targets.get(subscription);
    this.#targets.delete(subscription);
    if (target === undefined) this.#shared.remove(session, filter);
    else this.#tree.remove(filter, target);
    return true;
  }

  /** Calls `offer` once for each session that wants the event. */
  match(message: Message, event: ReadEvent, offer: (session: Session, delivery: Delivery) => void): void {
    if (this.#tree.size === 0) return;
    const found = this.#found;
    found.length = 0;
    this.#tree.match(message.topic, (target) => {
      const { session, subscription } = target;
      const isOwn = subscription.noLocal && event.from.id === this.#self && message.sender === session.clientId;
      if (!isOwn && (subscription.since === undefined || !event.isIn(subscription.since))) found.push(target);
    });
    if (found.length === 0) return;
    if (found.length === 1) {
      offer(found[0]!.session, deliveryOf(message, [found[0]!.subscription], event));
      return;
    }
    // A client gets a message once, however many of its subscriptions match.
    const bySession = new Map<Session, Subscribed[]>();
    for (const { session, subscription } of found) {
      const own = bySession.get(session);
      if (own === undefined) bySession.set(session, [subscription]);
      else own.push(subscription);
    }
    for (const [session, subscriptions] of bySession) offer(session, deliveryOf(message, subscriptions, event));
  }

  close(): void {
    this.#shared.close();
  }
}

export function deliveryOf(
  message: Message,
  subscriptions: readonly Subscribed[],
  event: ReadEvent | undefined,
): Delivery {
  let qos = 0;
  let retain = event === undefined;
  let identifiers: number[] | undefined;
  for (const subscription of subscriptions) {
    qos = Math.max(qos, Math.min(subscription.qos, message.qos));
    retain ||= subscription.retainAsPublished && message.retain;
    if (subscription.identifier !== undefined) identifiers = [...(identifiers ?? []), subscription.identifier];
  }
  return { message, qos: qos as Qos, retain, identifiers, event };
}
