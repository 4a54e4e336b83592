/**
 * Begins, stores and ends the sessions of a hub, with their subscriptions and wills.
 *
 * `Broker` owns the registry and calls `stop`. The registry holds one session for each connection.
 */

import { every, type MeshError, pollUntil, Serial, type Shares } from "@meshwork/base";
import type { HostClock } from "@meshwork/events";
import { Incarnations, Position, positionFromText, positionToText } from "@meshwork/log";
import { type HubLimits, noRoom } from "../limits.js";
import { parseShared } from "../packets/filters.js";
import { type Delivery, removeEvent } from "../sessions/delivery.js";
import { MAX_IN_FLIGHT } from "../sessions/outbox.js";
import { Session, type SessionOptions } from "../sessions/session.js";
import { type Parts, pagePart, readShares, sharePart } from "../sessions/session-parts.js";
import type { LastWill } from "../sessions/session-record.js";
import { fromStored, type SessionRecord, sentBefore } from "../sessions/session-record.js";
import type { SessionStore } from "../sessions/session-store.js";
import { memoryOfFilter, type Subscribed, subscribedOf } from "../sessions/subscription-set.js";
import { beyond } from "./catch-ups.js";
import type { Dispatcher } from "./dispatcher.js";
import { Handover } from "./handover.js";
import { letsMessagesWait } from "./mailboxes.js";
import type { SharedSubscriptions } from "./shared-subscriptions.js";
import { delayMsOf, Wills } from "./wills.js";

/**
 * The interval at which the sessions' progress is stored. After a crash, the hub resends the QoS 1 and 2 messages that
 * it delivered since the last checkpoint.
 */
const CHECKPOINT_MS = 5_000;
/**
 * The sessions' progress is normally stored every `CHECKPOINT_MS`. If only QoS 0 messages arrive, the interval is this
 * many times longer.
 */
const QUIET_CHECKPOINTS = 120;
/**
 * A client's last will can become due while the hub is down. After a restart, the hub waits up to this long before it
 * publishes such a will, so that the client has time to reconnect.
 */
const RETURN_MS = 60_000;

export interface SessionRegistryOptions {
  readonly clock: HostClock;
  readonly store: SessionStore;
  readonly shares: Shares;
  readonly dispatcher: Dispatcher;
  readonly shared: SharedSubscriptions;
  readonly limits: HubLimits;
  /** Calls `done` when the will is stored, or cannot be stored. */
  readonly publishWill: (last: LastWill, done: () => void) => void;
  readonly onError: (error: unknown) => void;
}

export interface Opening extends Omit<SessionOptions, "record" | "disk" | "feed" | "limits" | "clock"> {
  readonly cleanStart: boolean;
  /** Checks each stored subscription again, because the client may have lost rights. */
  readonly maySubscribe: (filter: string) => boolean;
}

export class SessionRegistry {
  readonly connected = new Set<Session>();
  readonly wills: Wills;
  readonly #options: SessionRegistryOptions;
  readonly #handover: Handover;
  /** The wills that are being stored as messages, and that their sessions' records still hold. Keyed by client id. */
  readonly #unstoredWills = new Map<string, { readonly last: LastWill; remove: () => void }>();
  #stopCheckpoints = () => {};
  #checkpoints = 0;
  /** The events that the hub dispatched before its restart, and that its disk has lost. New sessions skip them. */
  #lost: Position | undefined;
  /**
   * The counts of messages, acknowledgements and events at the last checkpoint. The next checkpoint compares them to
   * see whether there is progress to store.
   */
  #noted = { messages: 0, confirmations: 0, events: 0 };

  constructor(options: SessionRegistryOptions) {
    this.#options = options;
    this.#handover = new Handover(options.dispatcher.subscriptions);
    this.wills = new Wills(options.clock, options.shares, (last) => this.#publishWill(last));
  }

  /** Restores the sessions that were stored before the hub restarted, and starts the periodic checkpoint. */
  start(): void {
    const { store, dispatcher, publishWill } = this.#options;
    for (const { last, remove } of store.keptWills()) publishWill(last, remove);
    store.followClock();
    for (const record of store.unfinished()) this.#endEarlier(record);
    const dispatched = new Position(new Incarnations(dispatcher.feed.position.incarnations));
    for (const record of store.records()) {
      dispatched.merge(positionFromText(record.position));
      const subscriptions = (store.pagesOf(record) ?? []).flat().map(subscribedOf);
      if (store.isResumable(record)) dispatcher.mailboxes.open(record, subscriptions, dispatcher.feed.position);
    }
    this.#lost = beyond(dispatched, dispatcher.feed.position);
    this.#stopCheckpoints = every(this.#options.clock, CHECKPOINT_MS, () => this.#checkpoint());
  }

  /**
   * Ends a session that the hub's previous process left unfinished. Either the hub crashed while the client was
   * connected, or it ended before it had published the client's will.
   */
  #endEarlier({ will: stored, heardAtMs = 0, ...record }: SessionRecord): void {
    const { store } = this.#options;
    const { clientId, expirySeconds, endedAtMs = store.nowMs, lastPacketId = 0 } = record;
    const isCrash = record.endedAtMs === undefined;
    // After a crash, skip as many packet ids as a client can have unacknowledged messages (`MAX_IN_FLIGHT`). The ids
    // that the hub used just before the crash were not stored, and must not be used again for other messages.
    const ended = {
      ...record,
      endedAtMs,
      ...(isCrash && { hasCrashed: true, lastPacketId: lastPacketId + MAX_IN_FLIGHT }),
    };
    const will = stored && fromStored(stored);
    const delayMs = will === undefined ? 0 : delayMsOf(will, expirySeconds);
    const waitMs = Math.min(delayMs, Math.max(RETURN_MS, endedAtMs + delayMs - store.nowMs));
    store.save(will === undefined ? ended : { ...ended, will: stored, heardAtMs });
    if (will !== undefined) this.wills.send({ clientId, will, heardAtMs }, waitMs);
  }

  /**
   * Creates or resumes a session, which sends nothing until `begin` is called. Throws a PacketError if its
   * subscriptions do not fit into memory.
   */
  open({ cleanStart, maySubscribe, ...options }: Opening): { readonly session: Session; readonly isPresent: boolean } {
    const { clock, store, dispatcher, limits } = this.#options;
    const { clientId } = options;
    const known = cleanStart ? undefined : store.get(clientId);
    const pages = known !== undefined && store.isResumable(known) ? this.#pagesOf(known) : undefined;
    const record = pages && known;
    let bytes = 0;
    for (const page of pages ?? []) for (const { filter } of page) bytes += memoryOfFilter(filter);
    if (bytes > 0 && !options.share.hasRoom("overhead", bytes)) throw noRoom(options.share, "overhead", bytes);
    this.wills.returned(clientId, record !== undefined);
    const unstored = this.#unstoredWills.get(clientId);
    if (unstored !== undefined) unstored.remove = store.keepWill(unstored.last);
    this.#unstoredWills.delete(clientId);
    const session = new Session({ ...options, clock, limits, record, disk: dispatcher.disk, feed: dispatcher.feed });
    session.ahead = this.#lost;
    this.connected.add(session);
    this.#handover.accept(pages);
    for (const [page, subscriptions] of pages?.entries() ?? [])
      for (const subscription of subscriptions) this.#restore(session, subscription, page, maySubscribe);
    if (record !== undefined) this.#resume(session, record, maySubscribe);
    dispatcher.mailboxes.remove(clientId);
    if (session.isLasting || session.will !== undefined) this.#save(session);
    else store.forget(clientId);
    return { session, isPresent: record !== undefined };
  }

  #pagesOf(record: SessionRecord): readonly (readonly Subscribed[])[] | undefined {
    const { store } = this.#options;
    return this.#handover.pagesFor(record.clientId) ?? store.pagesOf(record)?.map((page) => page.map(subscribedOf));
  }

  #restore(session: Session, subscription: Subscribed, page: number, maySubscribe: Opening["maySubscribe"]): void {
    const { filter } = subscription;
    const giveUp = (error: unknown) => {
      // A closing node joins no group, but its hub still accepts clients while it waits for acknowledgements.
      if ((error as MeshError).code === "MESH_E_CLOSED") return;
      session.client.onFault(`its subscription ${JSON.stringify(filter)} ends: ${(error as Error).message}`);
      this.unsubscribe(session, filter);
    };
    session.subscriptions.restore(subscription, page);
    try {
      if (!maySubscribe(filter)) throw new Error("the user has lost the right to it");
      this.#attach(session, subscription, false)?.catch(giveUp);
    } catch (error) {
      // The subscription cannot be restored. Drop the messages that the hub has buffered while the client was offline,
      // because some of them may have matched only this subscription. Messages for the other subscriptions are then
      // read from the log.
      this.#options.dispatcher.mailboxes.remove(session.clientId);
      giveUp(error);
    }
  }

  #resume(session: Session, record: SessionRecord, maySubscribe: Opening["maySubscribe"]): void {
    const { store, dispatcher } = this.#options;
    const { mailboxes, feed } = dispatcher;
    const { clientId, position, retained } = record;
    const hasMissed = mailboxes.has(clientId) || [...session.subscriptions.values()].some(letsMessagesWait);
    const missed = hasMissed ? mailboxes.take(clientId, position, feed.position) : undefined;
    const mayGet = ({ message }: Delivery) => maySubscribe(message.topic);
    for (const delivery of readShares(record, (name) => store.partOf(clientId, name)).filter(mayGet))
      if (delivery.share !== undefined) session.outbox.queue.add(delivery);
      else if (!missed?.hasLeftovers) session.outbox.queue.add(delivery, sentBefore(record, delivery.packetId!));
    if (missed === undefined) session.caughtUp();
    else dispatcher.resume(session, { ...missed, letters: missed.letters.filter(({ delivery }) => mayGet(delivery)) });
    if (!missed?.hasLeftovers) for (const filter of retained) dispatcher.offerRetained(session, filter);
  }

  /**
   * Stops sending to persistent sessions, and waits for their outstanding acknowledgements. An unacknowledged message
   * would be delivered again after the hub restarts. This method skips sessions with shared subscriptions. A shared
   * subscription is served by a group, and the group waits for the acknowledgements when it closes.
   */
  async drain(drainMs: number): Promise<void> {
    const { clock } = this.#options;
    const lasting = [...this.connected].filter(({ isLasting, subscriptions }) => isLasting && !subscriptions.hasShared);
    const isBusy = ({ isClosed, outbox }: Session) => !isClosed && outbox.inFlight.length > 0;
    for (const { outbox } of lasting) outbox.close();
    await pollUntil(clock, drainMs, () => !lasting.some(isBusy));
  }

  /** Starts sending to the session. Call this after its CONNACK. */
  begin(session: Session): void {
    session.outbox.start();
    if (!session.subscriptions.hasShared) return;
    for (const { filter } of session.subscriptions.values()) this.#options.shared.begin(session, filter);
  }

  /**
   * Adds a subscription, or replaces the one with the same filter. For a shared subscription, it resolves when the hub
   * has joined the group. Throws a LimitError if a limit on subscriptions is exceeded.
   */
  subscribe(session: Session, wanted: Omit<Subscribed, "since" | "earlier">): Promise<unknown> | undefined {
    const { clock, dispatcher } = this.#options;
    const known = session.subscriptions.get(wanted.filter);
    const since = known === undefined && session.behind !== undefined ? dispatcher.feed.position : known?.since;
    const ofShared = parseShared(wanted.filter) && { sinceMs: known?.sinceMs ?? clock.wallMs() };
    // A client may subscribe to the same filter again with another QoS. Messages that already wait for the client in
    // the log are still delivered with the old QoS, so that they are neither lost nor repeated (MQTT-3.8.4-4).
    const hasOtherQos = known !== undefined && known.qos !== wanted.qos;
    const qos = known?.earlier !== undefined && known.earlier.qos > known.qos ? known.earlier.qos : known?.qos;
    const change = hasOtherQos ? { qos: qos!, until: dispatcher.feed.position } : known?.earlier;
    const subscription = { ...wanted, since, ...ofShared, ...(change && !session.isIdle && { earlier: change }) };
    const joined = this.#attach(session, subscription, known === undefined);
    if (known !== undefined) dispatcher.subscriptions.remove(known);
    session.subscriptions.set(subscription);
    return joined;
  }

  #attach(session: Session, subscription: Subscribed, isNew: boolean): Promise<unknown> | undefined {
    const { dispatcher, shared } = this.#options;
    const parts = parseShared(subscription.filter);
    if (parts !== undefined) return shared.add(session, subscription, parts.filter, isNew);
    dispatcher.subscriptions.add(session, subscription);
    return undefined;
  }

  /** Returns whether there was such a subscription. */
  unsubscribe(session: Session, filter: string): boolean {
    const subscription = session.subscriptions.get(filter);
    if (subscription === undefined) return false;
    this.#options.dispatcher.subscriptions.remove(subscription);
    this.#options.shared.remove(session, filter);
    session.subscriptions.delete(filter);
    session.outbox.queue.cancelRun(filter);
    return true;
  }

  close(session: Session, hasWill: boolean): void {
    const { store, dispatcher, shared, onError } = this.#options;
    const { will, clientId, isLasting, expirySeconds, client, pinned } = session;
    if (!this.connected.delete(session)) return;
    const subscriptions = [...session.subscriptions.values()];
    const own = new Set(pinned.values());
    // The hub may still be searching for the retained messages that match a subscription. An unfinished search starts
    // over when the client reconnects, and so repeats messages. QoS 2 allows no duplicates, so finish the searches of
    // QoS 2 subscriptions now.
    if (isLasting) session.outbox.queue.unroll((filter) => session.subscriptions.get(filter)?.qos === 2);
    for (const each of session.outbox.unconfirmed) if (!own.has(each)) each.share?.onEnd?.(false);
    const settle = (error?: unknown) => {
      if (error !== undefined) onError(error);
      for (const { share } of own) share?.onEnd?.(true);
    };
    const last = hasWill && will !== undefined ? { clientId, will, heardAtMs: client.heardAtMs } : undefined;
    const delayMs = last === undefined ? 0 : delayMsOf(last.will, expirySeconds);
    session.will = last?.will;
    if (isLasting) {
      const shares = [...pinned].map(([packetId, delivery]) => sharePart(packetId, delivery));
      store.save(session.record(store.nowMs), settle, new Map([...changedPages(session), ...shares]));
      dispatcher.mailboxes.open(session, subscriptions, dispatcher.feed.position, session.leftovers);
    } else {
      if (last === undefined) store.forget(clientId);
      else store.save({ ...session.record(store.nowMs), subscriptions: [], shares: undefined });
      settle();
    }
    this.#handover.offer(session);
    if (session.subscriptions.hasShared) for (const { filter } of subscriptions) shared.remove(session, filter);
    session.close();
    if (last !== undefined) this.wills.send(last, delayMs);
  }

  /**
   * A will stays in its session's record until it is stored as a message. If the hub crashes in between, it publishes
   * the will when it starts. A client that returns in between replaces the record, so `open` then stores the will
   * separately.
   */
  #publishWill(last: LastWill): void {
    const { store, publishWill } = this.#options;
    const { clientId } = last;
    const remove = () => {
      this.#unstoredWills.delete(clientId);
      const record = store.get(clientId);
      if (record?.expirySeconds === 0) store.forget(clientId);
      else if (record !== undefined) store.save({ ...record, will: undefined });
    };
    const unstored = { last, remove };
    this.#unstoredWills.set(clientId, unstored);
    publishWill(last, () => unstored.remove());
  }

  #save(session: Session, done?: (error?: unknown) => void): void {
    if (session.isClosed) done?.();
    else this.#options.store.save(session.record(undefined), done, changedPages(session));
  }

  /** Resolves when the session's current state is on disk. One disk write can serve several calls. */
  saved(session: Session): Promise<void> {
    session.write ??= new Serial(
      () => new Promise((resolve, reject) => this.#save(session, (error) => (error ? reject(error) : resolve()))),
    );
    return session.write.request();
  }

  #checkpoint(): void {
    const { store, dispatcher } = this.#options;
    const { position } = dispatcher.feed;
    const isRare = ++this.#checkpoints % QUIET_CHECKPOINTS === 0;
    store.retry();
    store.followClock();
    if (isRare) this.#removeExpired();
    const lasting = [...this.connected].filter(({ isLasting }) => isLasting);
    const confirmations = lasting.reduce((sum, { outbox }) => sum + outbox.confirmations, 0);
    const now = { messages: dispatcher.storedMessages, confirmations, events: position.count };
    const hasMoved = now.messages !== this.#noted.messages || now.confirmations !== this.#noted.confirmations;
    if (lasting.length === 0 || !(hasMoved || (isRare && now.events !== this.#noted.events))) return;
    this.#noted = now;
    const busy = lasting.filter(({ isIdle }) => !isIdle);
    for (const session of busy) this.#save(session);
    store.note(position, busy);
  }

  #removeExpired(): void {
    const { store, dispatcher } = this.#options;
    store.removeOrphans();
    for (const clientId of dispatcher.mailboxes.clientIds)
      if (store.get(clientId) === undefined) dispatcher.mailboxes.remove(clientId);
  }

  /**
   * Stops the timer that stores the sessions' progress. Also advances each offline session's stored position past the
   * events that did not match its subscriptions. After a restart, the session then need not read those events.
   */
  stop(): void {
    const { store, dispatcher } = this.#options;
    this.#stopCheckpoints();
    this.wills.close();
    for (const clientId of dispatcher.mailboxes.clientIds) {
      const record = store.get(clientId);
      if (record === undefined) continue;
      const { passed, letters } = dispatcher.mailboxes.take(clientId, record.position, dispatcher.feed.position);
      for (const { delivery } of letters) if (delivery.eventId !== undefined) removeEvent(passed, delivery.eventId);
      const position = positionToText(passed);
      if (position !== record.position) store.save({ ...record, position });
    }
  }
}

function changedPages({ subscriptions, isLasting }: Session): Parts {
  const changed = subscriptions.takeChanged();
  return new Map(isLasting ? changed.map((index) => pagePart(index, subscriptions.page(index))) : []);
}
