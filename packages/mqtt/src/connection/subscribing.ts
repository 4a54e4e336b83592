/**
 * Takes a client's SUBSCRIBE and UNSUBSCRIBE packets. Each takes effect at once, and is answered when it is stored.
 * Such packets that follow each other share their writes. Any other packet waits until they are answered.
 *
 * Owner: a connection. Bound: `MAX_UNANSWERED` packets.
 */
import { parseShared } from "../packets/filters.js";
import {
  type ClientPacket,
  PacketError,
  Reason,
  type Subscribe,
  type Subscription,
  type Unsubscribe,
} from "../packets/packet.js";
import { type Peer, shown } from "./peer.js";

const MAX_UNANSWERED = 1_000;

export class Subscribing {
  readonly #peer: Peer;
  #unanswered = 0;
  /** Resolves when all packets so far are answered. */
  #answered: Promise<void> = Promise.resolve();

  constructor(peer: Peer) {
    this.#peer = peer;
  }

  /** Returns a promise if the packet has to wait. */
  waitFor({ type }: ClientPacket): Promise<void> | undefined {
    const most = type === "subscribe" || type === "unsubscribe" ? MAX_UNANSWERED : 1;
    return this.#unanswered >= most ? this.#answered : undefined;
  }

  subscribe({ packetId, subscriptions, properties }: Subscribe): void {
    const { broker, session, write } = this.#peer;
    const [identifier] = properties.subscriptionIdentifiers ?? [];
    const reasons: number[] = [];
    const joining: Promise<unknown>[] = [];
    if (subscriptions.some(({ filter }) => filter.startsWith("$SYS"))) broker.system.update();
    // Retained messages follow the SUBACK. The SUBACK of a shared subscription can take seconds, and has none.
    const release = subscriptions.every(({ filter }) => parseShared(filter)) ? undefined : session.holdBack();
    for (const [at, subscription] of subscriptions.entries()) {
      const { filter, qos, retainHandling } = subscription;
      const isNew = session.subscriptions.get(filter) === undefined;
      const refuse = (error: unknown) => {
        reasons[at] = error instanceof PacketError ? error.reason : Reason.unspecified;
        this.#peer.onFault(error as Error, `the subscription ${shown(filter)} is refused`);
        broker.sessions.unsubscribe(session, filter);
      };
      try {
        const joined = this.#add(subscription, identifier);
        reasons[at] = qos;
        if (joined !== undefined) joining.push(joined.catch(refuse));
        else if (retainHandling === 0 || (retainHandling === 1 && isNew))
          broker.dispatcher.offerRetained(session, filter);
      } catch (error) {
        refuse(error);
      }
    }
    this.#answer(session.isStored, joining, () => {
      write({ type: "suback", packetId, reasons });
      release?.();
      for (const { filter } of subscriptions) if (parseShared(filter)) broker.shared.begin(session, filter);
      session.pump();
    });
  }

  /** Throws a PacketError. Returns a promise only for a shared subscription. */
  #add(subscription: Subscription, identifier: number | undefined): Promise<unknown> | undefined {
    const { broker, session, access, isBridge } = this.#peer;
    const refusal = session.subscriptions.refusalOf(subscription.filter, broker.limits.subscriptions);
    if (refusal !== undefined) throw refusal;
    if (!access.maySubscribe(subscription.filter))
      throw new PacketError(Reason.notAuthorized, "the user lacks the right");
    const forBridge = isBridge && { noLocal: true, retainAsPublished: true };
    return broker.sessions.subscribe(session, { ...subscription, ...forBridge, identifier });
  }

  unsubscribe({ packetId, filters }: Unsubscribe): void {
    const { broker, session, write } = this.#peer;
    const { isStored } = session;
    const reasons = filters.map((filter) =>
      broker.sessions.unsubscribe(session, filter) ? Reason.success : Reason.noSubscriptionExisted,
    );
    this.#answer(isStored, [], () => {
      write({ type: "unsuback", packetId, reasons });
      session.pump();
    });
  }

  #answer(mustStore: boolean, joining: readonly Promise<unknown>[], send: () => void): void {
    const { broker, session, fail } = this.#peer;
    if (!mustStore && joining.length === 0 && this.#unanswered === 0) return void send();
    // With a full disk, the client goes on. The hub stores its session when it can.
    const store = () => (mustStore ? broker.sessions.saved(session).catch(broker.store.warn) : undefined);
    const stored = Promise.all(joining).then(store);
    this.#unanswered++;
    this.#answered = Promise.all([this.#answered, stored])
      .then(send)
      .catch(fail)
      .finally(() => {
        this.#unanswered--;
      });
  }
}
