/**
 * Brings MQTT clients and a kept topic together. What clients publish becomes events, and all clients are offered what the topic gets, from whatever site.
 *
 * Owner: `serveMqtt`, which ends it with `close`. Bounds: one session for each connection, and those of its parts.
 */

import { type Events, type ReadEvent, SharedWrite, type Topic } from "@meshwork/events";
import { Position, positionFromText } from "@meshwork/log";
import { decodeEvent, encodeEvent, type GroupJob, writerOfId } from "@meshwork/protocol";
import { retainedTopicOf, sessionsTopicOf } from "../options.js";
import { parseShared } from "../packets/filters.js";
import type { Publish, Subscription, Will } from "../packets/packet.js";
import { userOf } from "../sessions/client-id.js";
import { MAX_IN_FLIGHT } from "../sessions/outbox.js";
import { Session, type SessionOptions, willIn } from "../sessions/session.js";
import { SessionStore } from "../sessions/session-store.js";
import { Feed } from "../topics/feed.js";
import { Lifetimes } from "../topics/lifetimes.js";
import { eventOf, isRetained, type Message, messageOf } from "../topics/message.js";
import { CatchUps, includes } from "./catch-ups.js";
import { CopyWatch } from "./copy-watch.js";
import { ReceivedMessages } from "./received-messages.js";
import { RetainedMessages } from "./retained-messages.js";
import { sendRetained } from "./send-retained.js";
import { Subscriptions } from "./subscriptions.js";
import { UnusedGroups } from "./unused-groups.js";
import { Wills } from "./wills.js";

/** After a crash, clients get the messages with QoS 1 of this time again. */
const CHECKPOINT_MS = 5_000;
/** A keeper that is away may come back after days. The client waits, and asks again when it likes. */
const COPIES_MS = 2 ** 31 - 1;
/** More than a client can have sent while the disk was busy. */
const LAST_EVENTS = 5_000;
const STAYS = { staysUntilStored: true } as const;

export interface BrokerOptions {
  readonly events: Pick<Events, "clock" | "groups" | "topic">;
  readonly topic: string;
  /** This node. */
  readonly self: string;
  readonly copies: number;
  readonly expire: readonly { readonly filter: string; readonly ms: number }[];
  /** Whether this user of the hub may do so now. Empty for programs without a user name. */
  readonly mayPublish: (user: string, topic: string) => boolean;
  readonly warn: (error: unknown) => void;
  /** Something that the operator should know, and that is no error. */
  readonly tell: (text: string) => void;
}

type Published = Pick<Publish, "topic" | "payload" | "qos" | "retain" | "packetId" | "properties">;

interface Publishing {
  /** The message is on this disk. */
  readonly onStored?: () => void;
  /** As many keepers have the message as the operator wants. Gets the number of this node's event, or the reason why the message is not stored. */
  readonly onDone: (error: unknown, n: number) => void;
}

export class Broker {
  readonly #options: BrokerOptions;
  readonly #topic: Topic;
  readonly #subscriptions: Subscriptions;
  readonly #retained: RetainedMessages;
  readonly #store: SessionStore;
  readonly #catchUps: CatchUps;
  readonly #wills = new Wills((clientId, will) => this.#publishWill(clientId, will));
  readonly #sessions = new Set<Session>();
  readonly #ahead = new Set<Session>();
  /** With QoS 2. */
  readonly received: ReceivedMessages;
  readonly #lifetimes: Lifetimes;
  readonly unusedGroups: UnusedGroups;
  readonly #copies: CopyWatch;
  #feed!: Feed;
  #checkpoint: NodeJS.Timeout | undefined;
  #noted: Position = new Position();
  /** By clients that have left. */
  #dropped = 0;

  private constructor(options: BrokerOptions) {
    const { events, self, expire, warn } = options;
    const { clock, groups } = events;
    const topic = events.topic(options.topic);
    this.#options = options;
    this.#topic = topic;
    this.#lifetimes = new Lifetimes(expire);
    this.#subscriptions = new Subscriptions(groups, topic, self, (job) => this.#messageInJob(job));
    this.unusedGroups = new UnusedGroups(options);
    this.#copies = new CopyWatch(options.tell);
    const lifetimes = this.#lifetimes;
    const values = { clock, self, onError: warn };
    this.#retained = new RetainedMessages({ ...values, topic: events.topic(retainedTopicOf(topic.name)), lifetimes });
    this.#store = new SessionStore({ ...values, topic: events.topic(sessionsTopicOf(topic.name)) });
    this.received = new ReceivedMessages({ topic, store: this.#store, sessions: this.#sessions });
    this.#catchUps = new CatchUps({
      topic,
      clock,
      feed: () => this.#feed,
      match: (event, offer) => {
        const message = this.#messageIn(event);
        if (message === undefined) return;
        this.#subscriptions.match(message, event, (session, delivery) => {
          // Messages with QoS 0 are for clients that are there when they come.
          if (delivery.qos > 0) offer(session, () => session.outbox.add(delivery));
        });
      },
      onDone: (session) => {
        session.outbox.forgetEarlier();
        if (session.ahead !== undefined) this.#ahead.add(session);
        if (session.isLasting) this.save(session);
      },
      warn,
    });
  }

  static async start(options: BrokerOptions): Promise<Broker> {
    const broker = new Broker(options);
    try {
      const { count } = await broker.#topic.position();
      await Promise.all([broker.#retained.start(), broker.#store.start(count > 0)]);
      await broker.#restoreRetained();
      broker.#feed = await Feed.start({
        topic: broker.#topic,
        clock: options.events.clock,
        self: options.self,
        onEvent: (event) => broker.#offer(event),
        isBehind: () => broker.#catchUps.isReading,
        onBatch: () => broker.#rejoin(),
        onError: options.warn,
      });
      broker.#endEarlier();
    } catch (error) {
      await broker.end();
      throw error;
    }
    broker.#checkpoint = setInterval(() => broker.#note(), CHECKPOINT_MS).unref();
    return broker;
  }

  sizes(): Record<string, number> {
    const sessions = [...this.#sessions];
    const sum = (of: (session: Session) => number) => sessions.reduce((all, session) => all + of(session), 0);
    return {
      ...this.#retained.sizes(),
      ...this.#subscriptions.sizes(),
      mqttSessions: this.#store.size,
      mqttWaiting: sum(({ outbox }) => outbox.size),
      mqttWaitingBytes: sum(({ outbox }) => outbox.bytes),
      mqttBehind: this.#catchUps.size,
      mqttUnconfirmed: this.#feed.waiting,
      mqttWills: this.#wills.size,
      mqttStoring: this.received.size,
    };
  }

  /** Messages with QoS 0 since the start for which clients had no room. */
  get dropped(): number {
    return [...this.#sessions].reduce((sum, { dropped }) => sum + dropped, this.#dropped);
  }

  /** Everything that the clients were offered. */
  get followed(): Position {
    return this.#feed.position;
  }

  /** The records of lasting sessions whose client is away. The last one to leave comes first. */
  get away(): readonly Uint8Array[] {
    return this.#store.away([...this.#sessions].map(({ clientId }) => clientId));
  }

  // Sessions

  /** The node has crashed while these clients were connected, or before it could send their wills. */
  #endEarlier(): void {
    for (const { will, endedAtMs, ...record } of this.#store.unfinished()) {
      if (will !== undefined) this.#publishWill(record.clientId, willIn(will));
      const isCrash = endedAtMs === undefined;
      this.#store.save({
        ...record,
        endedAtMs: endedAtMs ?? this.#store.nowMs,
        hasCrashed: record.hasCrashed || isCrash,
        // Nobody has noted which ids the last messages had.
        lastPacketId: (record.lastPacketId ?? 0) + (isCrash ? MAX_IN_FLIGHT : 0),
      });
    }
  }

  /** `maySubscribe`: the client may have lost some of its rights. */
  open({
    cleanStart,
    maySubscribe,
    ...options
  }: Omit<SessionOptions, "record" | "behind" | "ownN"> & {
    readonly cleanStart: boolean;
    readonly maySubscribe: (filter: string) => boolean;
  }): { readonly session: Session; readonly isPresent: boolean } {
    const { clientId } = options;
    const record = cleanStart ? undefined : this.#store.get(clientId);
    const isPresent = record !== undefined && record.expirySeconds > 0;
    this.#wills.cancel(clientId);
    const session = new Session({
      ...options,
      record: isPresent ? record : undefined,
      behind: isPresent ? positionFromText(record.position) : undefined,
      ownN: this.#feed.ownN,
    });
    this.received.open(session, isPresent);
    this.#sessions.add(session);
    for (const { after, ...subscription } of isPresent ? record.subscriptions : []) {
      if (!maySubscribe(subscription.filter)) continue;
      const since = after === undefined ? undefined : positionFromText(after);
      void this.#subscriptions.add(session, { ...subscription, since })?.catch(this.#options.warn);
    }
    if (session.isLasting || session.will !== undefined) this.save(session);
    else this.#store.forget(clientId);
    return { session, isPresent };
  }

  hasRoomFor(clientId: string): boolean {
    return this.#store.hasRoomFor(clientId);
  }

  /** The client has its CONNACK. */
  begin(session: Session): void {
    this.#catchUps.add(session);
    for (const filter of session.subscriptions.keys()) this.#subscriptions.begin(session, filter);
    this.#sendRetained(session);
  }

  close(session: Session, { hasWill }: { readonly hasWill: boolean }): void {
    if (!this.#sessions.delete(session)) return;
    const { will, clientId, isLasting, expirySeconds } = session;
    const delaySeconds = Math.min(will?.properties.willDelayInterval ?? 0, expirySeconds);
    const waits = hasWill && will !== undefined && this.#wills.send(clientId, will, delaySeconds * 1_000);
    session.will = waits ? will : undefined;
    this.received.close(session);
    if (isLasting) this.#store.save(session.record(this.#feed.position, this.#store.nowMs));
    else this.#store.forget(clientId);
    for (const filter of [...session.subscriptions.keys()]) this.#subscriptions.remove(session, filter);
    this.#ahead.delete(session);
    this.#dropped += session.dropped;
    session.close();
  }

  /** `done`: it is on the disk. */
  save(session: Session, done?: (error?: unknown) => void): void {
    if (session.isClosed) done?.();
    else this.#store.save(session.record(this.#feed.position, undefined), done);
  }

  /** Resolves when what the session has become is on the disk. Several calls share a write. */
  saved(session: Session): Promise<void> {
    session.write ??= new SharedWrite(
      () => new Promise((resolve, reject) => this.save(session, (error) => (error ? reject(error) : resolve()))),
    );
    return session.write.request();
  }

  #note(): void {
    this.#store.retry();
    const { position } = this.#feed;
    const lasting = [...this.#sessions].filter(({ isLasting }) => isLasting);
    if (lasting.length === 0 || includes(this.#noted, position)) return;
    this.#noted = position.copy();
    const busy = lasting.filter(({ isIdle }) => !isIdle);
    for (const session of busy) this.save(session);
    this.#store.note(position, busy);
  }

  // Subscriptions

  /** Resolves when a shared subscription has its place. Throws MESH_E_OVERLOADED. */
  subscribe(
    session: Session,
    subscription: Subscription,
    identifier: number | undefined,
  ): Promise<unknown> | undefined {
    const known = session.subscriptions.get(subscription.filter);
    const since = known === undefined && session.behind !== undefined ? this.#feed.position : known?.since;
    return this.#subscriptions.add(session, { ...subscription, identifier, since });
  }

  unsubscribe(session: Session, filter: string): boolean {
    return this.#subscriptions.remove(session, filter);
  }

  /** The client has its SUBACK, and gets the retained messages. */
  subscribed(session: Session, filter: string, isNew: boolean): void {
    this.#subscriptions.begin(session, filter);
    const { retainHandling = 2 } = session.subscriptions.get(filter) ?? {};
    const isWanted = retainHandling === 0 || (retainHandling === 1 && isNew);
    session.retained.delete(filter);
    if (parseShared(filter) !== undefined || !isWanted) return;
    session.retained.set(filter, this.#retained.latestMs);
    this.#sendRetained(session);
  }

  #sendRetained(session: Session): void {
    sendRetained(session, this.#retained).catch(this.#options.warn);
  }

  // Messages

  /** Throws a PacketError if an event cannot hold the message. */
  publish(clientId: string, message: Published, { onStored, onDone }: Publishing): void {
    const { copies, warn } = this.#options;
    const event = eventOf(clientId, message, this.#lifetimes.msOf(message.topic));
    let isWaiting = false;
    const onOwnDisk = () => {
      isWaiting = true;
      this.#copies.begin();
      onStored?.();
    };
    // What this disk refuses must not reach clients elsewhere.
    const hooks = copies > 0 ? { onStored: onOwnDisk, staysUntilStored: true } : STAYS;
    const how = { copies, timeoutMs: COPIES_MS, hooks };
    const onEnd = (error: unknown, n: number) => {
      if (isWaiting) this.#copies.end(error === undefined);
      else onStored?.();
      onDone(error, n);
    };
    if (!message.retain) {
      this.#topic.append(encodeEvent(event), how, (error, _, n) => onEnd(error, n));
      return;
    }
    const changedAtMs = this.#retained.nextMs(message.topic);
    let refusal: unknown;
    // A crash between both writes leaves the event, from which `#restoreRetained` takes the value.
    this.#retained.set({ ...event, changedAtMs }, (error) => {
      refusal = error;
      if (error !== undefined) warn(error);
    });
    if (refusal !== undefined) onEnd(refusal, 0);
    else this.#topic.append(encodeEvent({ ...event, changedAtMs }), how, (error, _, n) => onEnd(error, n));
  }

  async #restoreRetained(): Promise<void> {
    const { warn } = this.#options;
    for await (const { event } of this.#topic.ownEvents(LAST_EVENTS)) {
      const { key, body = new Uint8Array(0), headers = {}, expiresAtMs, changedAtMs } = decodeEvent(event);
      if (key === undefined || changedAtMs === undefined || !isRetained(headers)) continue;
      if (changedAtMs > this.#retained.changedAtMs(key))
        this.#retained.set({ key, body, headers, expiresAtMs, changedAtMs }, (error) => error && warn(error));
    }
  }

  /** Runs when all clients here were offered this node's event. */
  afterOffer(n: number, run: () => void): void {
    this.#feed.afterOwn(n, run);
  }

  #publishWill(clientId: string, { topic, payload, qos, retain, properties }: Will): void {
    const { willDelayInterval: _, ...others } = properties;
    const message = { topic, payload, qos, retain, packetId: undefined, properties: others };
    const { warn, mayPublish } = this.#options;
    try {
      // The client may have lost its right since it connected.
      if (mayPublish(userOf(clientId), topic))
        this.publish(clientId, message, { onDone: (error) => error && warn(error) });
    } catch (error) {
      warn(error);
    }
    // It has waited, and must not be sent again after a restart.
    const record = this.#store.get(clientId);
    if (record?.will !== undefined && record.endedAtMs !== undefined) this.#store.save({ ...record, will: undefined });
  }

  /**
   * What clients get of an event. Undefined if it is no message or too old, or if another site has replaced this retained message: a site that was cut off must
   * not turn the light on again.
   */
  #messageIn(event: ReadEvent): Message | undefined {
    const { key, body, headers, labels, time } = event;
    const message = messageOf({ key, body, headers, expiresAtMs: labels?.expiresAtMs });
    if (message === undefined || (message.retain && !this.#retained.take(event))) return undefined;
    return this.#lifetimes.limit(message, time);
  }

  /** The same for a shared subscription. */
  #messageInJob({ id, key, body, headers, timeMs }: GroupJob): Message | undefined {
    const message = messageOf({ key, body, headers: Object.fromEntries(headers), expiresAtMs: undefined });
    if (message === undefined) return undefined;
    if (message.retain && this.#retained.isReplaced(message.topic, writerOfId(id), timeMs)) return undefined;
    return this.#lifetimes.limit(message, timeMs);
  }

  #offer(event: ReadEvent): void {
    const message = this.#messageIn(event);
    if (message === undefined || this.#store.isHistory(event.time)) return;
    this.#subscriptions.match(message, event, (session, delivery) => {
      session.offer(delivery);
      this.#catchUps.add(session);
    });
  }

  /** Sessions that have read ahead follow the feed once it has come as far. */
  #rejoin(): void {
    for (const session of this.#ahead) {
      if (session.ahead !== undefined && !includes(this.#feed.position, session.ahead)) continue;
      session.ahead = undefined;
      this.#ahead.delete(session);
    }
  }

  async end(): Promise<void> {
    clearInterval(this.#checkpoint);
    this.#wills.close();
    this.#catchUps.close();
    this.#subscriptions.close();
    this.unusedGroups.close();
    this.#copies.close();
    await Promise.all([this.#feed?.close(), this.#retained.close(), this.#store.close()]);
  }
}
