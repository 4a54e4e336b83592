/**
 * Handles a client's SUBSCRIBE and UNSUBSCRIBE packets. Each packet takes effect immediately, and is acknowledged when
 * the session is stored. For consecutive packets, the session is written to disk only once. Packets of other types wait
 * until the acknowledgements are sent.
 *
 * Each `Connection` owns one instance, in which at most `MAX_UNANSWERED` packets wait for their acknowledgement.
 */

import { noRoom } from "../limits.js";
import { parseShared } from "../packets/filters.js";
import {
  type ClientPacket,
  PacketError,
  Reason,
  type Subscribe,
  type Subscription,
  type Unsubscribe,
} from "../packets/packet.js";
import { memoryOfFilter } from "../sessions/subscription-set.js";
import { type Peer, shown } from "./peer.js";

const MAX_UNANSWERED = 1_000;
/** A decoded topic filter takes about this much memory in addition to the filter string itself. */
export const FILTER_BYTES = 150;

export class Subscribing {
  readonly #peer: Peer;
  #unanswered = 0;
  /** Resolves when the hub has acknowledged all SUBSCRIBE and UNSUBSCRIBE packets that the client has sent so far. */
  #answered: Promise<void> = Promise.resolve();

  /**
   * A packet with many filters may have to pause and wait for CPU time. This promise resolves when that packet has
   * taken effect. Undefined if no packet is paused.
   */
  #working: Promise<void> | undefined;
  /**
   * A packet with many filters may have to pause until the client gets more CPU time. This field estimates the memory
   * that the paused packet takes, and is 0 if no packet is paused.
   */
  bytes = 0;

  constructor(peer: Peer) {
    this.#peer = peer;
  }

  /**
   * Returns a promise if this packet has to wait until the client's earlier SUBSCRIBE and UNSUBSCRIBE packets are
   * handled.
   */
  waitFor({ type }: ClientPacket): Promise<void> | undefined {
    const most = type === "subscribe" || type === "unsubscribe" ? MAX_UNANSWERED : 1;
    return this.#working ?? (this.#unanswered >= most ? this.#answered : undefined);
  }

  /**
   * Handles the filters of a packet one after the other, and then calls `done`. It pauses whenever the client has used
   * up its share of CPU time.
   */
  #forEach<T>(items: readonly T[], handle: (item: T, at: number) => void, done: () => void, from = 0): void {
    const { share, session, fail } = this.#peer;
    for (let at = from; at < items.length; at++) {
      if (session.isClosed) return;
      const turn = at > from ? share.step() : undefined;
      if (turn !== undefined) {
        const goOn = () => {
          this.#working = undefined;
          this.bytes = 0;
          this.#forEach(items, handle, done, at);
        };
        this.#working = turn.then(goOn).catch(fail);
        this.bytes = FILTER_BYTES * items.length;
        return;
      }
      handle(items[at]!, at);
    }
    done();
  }

  subscribe({ packetId, subscriptions, properties }: Subscribe): void {
    const { broker, session, write } = this.#peer;
    const [identifier] = properties.subscriptionIdentifiers ?? [];
    const reasons: number[] = [];
    const joining: Promise<unknown>[] = [];
    if (subscriptions.some(({ filter }) => filter.startsWith("$SYS"))) broker.system.update();
    // Pause the session's deliveries until the SUBACK is sent, so that retained messages arrive after it. Do not pause
    // if the packet has only shared subscriptions: they get no retained messages, and their SUBACK can take seconds.
    const release = subscriptions.every(({ filter }) => parseShared(filter)) ? undefined : session.holdBack();
    const subscribeTo = (subscription: Subscription, at: number) => {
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
    };
    const send = () => {
      write({ type: "suback", packetId, reasons });
      release?.();
      for (const { filter } of subscriptions) if (parseShared(filter)) broker.shared.begin(session, filter);
      session.pump();
    };
    this.#forEach(subscriptions, subscribeTo, () => this.#answer(session.isStored, joining, send));
  }

  /**
   * Adds one subscription, or throws a PacketError if it is refused. Returns a promise only for a shared subscription.
   */
  #add(subscription: Subscription, identifier: number | undefined): Promise<unknown> | undefined {
    const { broker, session, access, share, isBridge } = this.#peer;
    const refusal = session.subscriptions.refusalOf(subscription.filter, broker.limits.subscriptions);
    if (refusal !== undefined) throw refusal;
    if (!access.maySubscribe(subscription.filter))
      throw new PacketError(Reason.notAuthorized, "the user lacks the right");
    const bytes = session.subscriptions.get(subscription.filter) ? 0 : memoryOfFilter(subscription.filter);
    if (bytes > 0 && !share.hasRoom("overhead", bytes)) throw noRoom(share, "overhead", bytes);
    if (bytes > 0 && session.isLasting && !share.hasRoom("mqttSessionBytes", bytes))
      throw noRoom(share, "mqttSessionBytes", bytes);
    const forBridge = isBridge && { noLocal: true, retainAsPublished: true };
    return broker.sessions.subscribe(session, { ...subscription, ...forBridge, identifier });
  }

  unsubscribe({ packetId, filters }: Unsubscribe): void {
    const { broker, session, write } = this.#peer;
    const { isStored } = session;
    const reasons: number[] = [];
    const remove = (filter: string) =>
      reasons.push(broker.sessions.unsubscribe(session, filter) ? Reason.success : Reason.noSubscriptionExisted);
    const send = () => {
      write({ type: "unsuback", packetId, reasons });
      session.pump();
    };
    this.#forEach(filters, remove, () => this.#answer(isStored, [], send));
  }

  #answer(mustStore: boolean, joining: readonly Promise<unknown>[], send: () => void): void {
    const { broker, session, fail } = this.#peer;
    if (!mustStore && joining.length === 0 && this.#unanswered === 0) return void send();
    // Acknowledge the packet even if the disk is full. The hub stores the session later, when the disk has space again.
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
