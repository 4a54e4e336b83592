/**
 * Decides which sessions receive a message. Messages come from three sources:
 *
 * - the live read of the topic (`Feed`);
 * - the log, for sessions that are behind (`CatchUps`);
 * - this hub's own clients (`MessageIntake`).
 *
 * `Broker` owns the dispatcher and calls `close`. The classes that the dispatcher uses describe their own memory
 * limits.
 */

import { MeshError, Serial, type Shares, sleep } from "@meshwork/base";
import { type HostClock, isExpired, Queue, type ReadEvent, type Topic } from "@meshwork/events";
import type { Position } from "@meshwork/log";
import { writerOfId } from "@meshwork/protocol";
import type { HubProblems } from "../hub-problems.js";
import type { HubLimits } from "../limits.js";
import { RetainedMessages, retainedValue } from "../retained/retained-messages.js";
import { addEvent, type Delivery, deliveryOf } from "../sessions/delivery.js";
import type { History } from "../sessions/history.js";
import type { Session } from "../sessions/session.js";
import type { Subscribed } from "../sessions/subscription-set.js";
import { Feed } from "../topics/feed.js";
import { EventContents } from "../topics/large-events.js";
import type { Lifetimes } from "../topics/lifetimes.js";
import { isRetained, type Message, messageOf } from "../topics/message.js";
import type { Value } from "../topics/stored-values.js";
import { beyond, CatchUps, includes } from "./catch-ups.js";
import { Mailboxes, type Missed, type Recipient } from "./mailboxes.js";
import { type Origin, Subscriptions } from "./subscriptions.js";

/**
 * After a restart, the hub searches this many of each writer's latest events for retained messages that are not in
 * `<topic>.retained` yet. That is enough, because a hub writes its retained messages to that topic at least every 2,000
 * events.
 */
const RECALLED_EVENTS = 4_000;
/** The feed normally dispatches a stored event within this time. */
const DISPATCH_MS = 500;

export interface DispatcherOptions {
  readonly topic: Topic;
  readonly retainedTopic: Topic;
  readonly clock: HostClock;
  readonly self: string;
  readonly limits: HubLimits;
  readonly shares: Shares;
  readonly lifetimes: Lifetimes;
  readonly history: Pick<History, "disk" | "has" | "covers" | "pull" | "warnOfSkipping">;
  /** Returns the hub's own topics below `$SYS` that match the filter. */
  readonly systemTopics: (filter: string) => readonly Message[];
  /** Whether a rule has deleted the topic. */
  readonly isDeleted: () => boolean;
  readonly onError: (error: unknown) => void;
  readonly problems: HubProblems;
}

export class Dispatcher {
  readonly subscriptions = new Subscriptions<Session>();
  readonly mailboxes: Mailboxes;
  readonly retained: RetainedMessages;
  readonly lifetimes: Lifetimes;
  readonly catchUps: CatchUps;
  /** The live feed of the topic's events. `follow` creates it. */
  feed!: Feed;
  /**
   * Counts the dispatched events with QoS 1 and 2. When this count changes, the positions of persistent sessions need
   * to be stored again.
   */
  storedMessages = 0;
  readonly #options: DispatcherOptions;
  readonly #end = new AbortController();
  readonly #contents: EventContents;
  /** The numbers of this node's events that were already delivered directly, without waiting for the log. */
  readonly #passedOn = new Queue<number>();
  /**
   * A resumed session may get an MQTT topic's newest retained message in place of the outdated ones that it has missed.
   * `changes` counts the retained changes before the session resumed, and `topics` lists what it has been offered.
   */
  readonly #replacements = new WeakMap<Session, { readonly changes: number; readonly topics: Set<string> }>();
  /** The subscriptions for which a client has got the retained messages during its connection. */
  readonly #gotRetained = new WeakSet<Subscribed>();
  /** The events that the disk had lost when the feed started. Undefined if it had lost none. */
  #missing: Position | undefined;

  constructor(options: DispatcherOptions) {
    const { topic, retainedTopic, clock, lifetimes, onError } = options;
    const { signal } = this.#end;
    const isWanted = (name: string) => this.subscriptions.isWanted(name) || this.mailboxes.subscriptions.isWanted(name);
    this.#options = options;
    this.lifetimes = lifetimes;
    this.mailboxes = new Mailboxes(options.shares);
    this.#contents = new EventContents({ topic, signal, isWanted, onError });
    this.retained = new RetainedMessages({
      ...options,
      topic: retainedTopic,
      isHistory: (node, timeMs) => options.history.covers(node, timeMs),
      pull: () => this.#pull(),
      announce: (message) => this.announce(message),
    });
    const corrections = new Serial(() => this.retained.takeCorrection());
    const onCorrected = () => {
      // The sessions read these messages from the log again, which has their true lifetimes.
      for (const clientId of this.mailboxes.clientIds) this.mailboxes.remove(clientId);
      corrections.request().catch((error) => signal.aborted || onError(error));
    };
    for (const each of [topic, retainedTopic]) signal.addEventListener("abort", each.onTimesCorrected(onCorrected));
    this.catchUps = new CatchUps({
      ...{ topic, clock, signal, onError },
      followed: () => this.feed.position,
      prepare: (events) => this.#contents.load(events),
      match: (event, readers, offer) => this.#matchRead(event, readers, offer),
    });
  }

  get disk(): number | undefined {
    return this.#options.history.disk;
  }

  get signal(): AbortSignal {
    return this.#end.signal;
  }

  /**
   * After a restart, searches for retained messages among the latest events of the topic that stores all MQTT messages.
   * The search is needed because the hubs that received these messages may not have written them to `<topic>.retained`
   * yet.
   */
  async recallRetained(stored: Position): Promise<void> {
    const after = stored.copy();
    for (const writer of stored.writers)
      for (const { incarnation, n } of stored.endsOf(writer))
        after.remove(writer, incarnation, Math.max(1, n - RECALLED_EVENTS + 1), n);
    // Skip events that were deleted from the local disk. They would have to be read from the archive, and a hub must
    // start even if its archive is unreachable.
    after.merge(await this.#options.topic.deleted());
    const isNew = ({ key = "", changedAtMs }: ReadEvent) => changedAtMs > this.retained.changedAtMs(key);
    const query = { after, from: "disk", includeExpired: true, signal: this.signal } as const;
    for await (const events of this.#options.topic.read(query)) {
      const changes = events.filter((event) => isRetained(event.headers) && isNew(event));
      await this.#contents.load(changes);
      for (const event of changes) {
        const content = this.#contents.take(event);
        const message = messageOf(content);
        if (message?.retain) this.retained.take(message, retainedValue(content, event.changedAtMs, event.id));
      }
    }
  }

  async #pull(): Promise<readonly string[]> {
    const { history, topic, clock } = this.#options;
    const nodes = await history.pull();
    const pulled = await topic.position();
    await sleep(clock, DISPATCH_MS, this.signal);
    return includes(this.feed.position, pulled) ? nodes : [];
  }

  /** Starts the live feed, which dispatches all events that are not in `position`. */
  follow(position: Position, missing: Position): void {
    this.#missing = missing.count > 0 ? missing : undefined;
    const prepare = (events: readonly ReadEvent[]) => this.#contents.load(events);
    this.feed = new Feed({ ...this.#options, signal: this.signal, prepare, onEvent: this.#offerEvent }, position);
  }

  /**
   * Clears the retained messages after the topic was deleted. Also forgets the numbers of the events that the hub has
   * delivered without waiting for the log, because a new log reuses these numbers from 1.
   */
  topicDeleted(): void {
    this.retained.clear();
    while (this.#passedOn.size > 0) this.#passedOn.shift();
    this.#missing = undefined;
    this.feed?.topicDeleted();
  }

  // The following methods dispatch new messages.

  /**
   * Estimates the work of dispatching a message to its subscribers. The unit is one delivery. Returns 0 if the hub's
   * total number of subscriptions is at most `few`.
   */
  deliveriesFor(topic: string, few: number): number {
    const [connected, away] = [this.subscriptions, this.mailboxes.subscriptions];
    return connected.size + away.size <= few ? 0 : connected.cost(topic) + away.cost(topic);
  }

  /**
   * Marks this node's event number `n` as already delivered, so that the hub's live read of the topic skips it. The
   * mark is always set in time, because the log tells the caller of an append the event's number before readers see the
   * event.
   */
  leaveOut(n: number): void {
    if (!this.#options.isDeleted()) this.#passedOn.push(n);
  }

  #wasPassedOn(n: number): boolean {
    while ((this.#passedOn.first ?? n) < n) this.#passedOn.shift();
    return this.#passedOn.first === n;
  }

  readonly #offerEvent = (event: ReadEvent): void => {
    const { from, time, changedAtMs } = event;
    const isOwn = from.id === this.#options.self;
    if (isOwn && this.#wasPassedOn(event.n)) return;
    if (this.#options.history.has(event)) return void this.#offerHistory(event, isOwn);
    if (!isOwn) this.retained.early.eventArrived(from.id, time);
    const content = this.#contents.take(event);
    let message = messageOf(content);
    // The event has come back after damage, and an earlier process may have delivered its message. Sessions do not store
    // their positions after each message with QoS 0, so they could not tell.
    if (message?.qos === 0 && !message.retain && (isOwn || (this.#missing && event.isIn(this.#missing)))) return;
    const knownSince = message?.retain ? this.retained.knownSince(message.topic, event) : undefined;
    if (message?.retain) message = this.retained.take(message, retainedValue(content, changedAtMs, event.id));
    message &&= this.#unlessExpired(message, event);
    if (message === undefined) return;
    const origin = { isOwn, event };
    this.#offer(message, origin, knownSince);
    if (message.qos === 0) return;
    this.storedMessages++;
    this.mailboxes.offer(message, origin, event);
  };

  #unlessExpired(message: Message, { labels, time }: ReadEvent): Message | undefined {
    if (labels !== undefined && isExpired(labels, this.#options.clock)) return undefined;
    return this.lifetimes.limit(message, time);
  }

  readonly #isOlderThanDisk = ({ disk }: Recipient): boolean => disk !== this.disk;

  /** Offers an event from before the hub's first start with this disk, but only to the sessions of an earlier disk. */
  #offerHistory(event: ReadEvent, isOwn: boolean): void {
    const content = this.#contents.take(event);
    const { key = "" } = content;
    const isWanted = (test?: (recipient: Recipient) => boolean) =>
      this.subscriptions.isWanted(key, test) || this.mailboxes.subscriptions.isWanted(key, test);
    const found = isWanted() ? messageOf(content) : undefined;
    if (!found?.qos) return;
    if (isWanted((each) => !this.#isOlderThanDisk(each))) this.#options.history.warnOfSkipping(event);
    const message = this.#unlessExpired(found, event);
    if (message === undefined) return;
    const origin = { isOwn, event };
    this.mailboxes.offer(message, origin, event, this.#isOlderThanDisk);
    if (this.isReplaced(message, event.id, event.changedAtMs)) return;
    const knownSince = message.retain ? this.retained.knownSince(key, event) : undefined;
    this.#offer(message, origin, knownSince, (session, { qos }) => qos > 0 && this.#isOlderThanDisk(session));
  }

  /**
   * Delivers a message from this hub's clients directly to subscribers, without waiting for the log. `value` is set if
   * the message is retained.
   */
  passOn(message: Message, value: Value | undefined): void {
    const current = value === undefined ? message : this.retained.take(message, value);
    if (current !== undefined) this.#offer(current, { isOwn: true });
  }

  /** Delivers a retained message that did not come from a client of this hub. */
  announce(message: Message): void {
    this.#offer(message, { isOwn: false });
  }

  /** `knownSince` is set if the message's retained value, or a later value, has arrived before the message. */
  #offer(
    message: Message,
    origin: Origin,
    knownSince?: number,
    isFor?: (session: Session, delivery: Delivery) => boolean,
  ): void {
    this.subscriptions.match(message, origin, (session, delivery) => {
      // A closed session's subscriptions can still match until the client's next connection takes them over. Skip the
      // closed session. The message is not lost, because the class `Mailboxes` buffers messages for offline clients.
      if (session.isClosed || isFor?.(session, delivery) === false) return;
      if (knownSince !== undefined && this.#hasValue(session, message.topic, knownSince))
        return void (session.behind && addEvent(session.behind, origin.event!.id));
      session.offer(delivery, origin.event);
      if (session.behind !== undefined) this.catchUps.add(session);
    });
  }

  /**
   * Whether the client was offered the MQTT topic's current value during its connection. A late event must then neither
   * repeat that value nor replace it with an older one.
   */
  #hasValue(session: Session, topic: string, knownSince: number): boolean {
    if (knownSince > (this.#replacements.get(session)?.changes ?? 0)) return true;
    return this.subscriptions.of(session, topic).some((subscription) => this.#gotRetained.has(subscription));
  }

  // The following methods dispatch messages that sessions have missed.

  #matchRead(event: ReadEvent, readers: ReadonlySet<Session>, offer: (session: Session, delivery: Delivery) => void) {
    const { from, time, changedAtMs } = event;
    const content = this.#contents.take(event);
    // Skip the event without decoding it if none of these sessions subscribes to its topic. That is true of most
    // events.
    if (!this.subscriptions.isWanted(content.key ?? "", (session) => readers.has(session))) return;
    const found = messageOf(content);
    const { history } = this.#options;
    const isHistory = history.has(event);
    const skips = (session: Session) => isHistory && !this.#isOlderThanDisk(session);
    if (isHistory) {
      const lacksEvent = (session: Session) => readers.has(session) && skips(session) && !event.isIn(session.behind!);
      if (found?.qos && this.subscriptions.isWanted(found.topic, lacksEvent)) history.warnOfSkipping(event);
    }
    const message = found && this.lifetimes.limit(found, time);
    if (message === undefined) return;
    const isReplaced = this.isReplaced(message, event.id, changedAtMs);
    this.subscriptions.match(message, { isOwn: from.id === this.#options.self, event }, (session, delivery) => {
      if (delivery.qos === 0 || !readers.has(session) || skips(session)) return;
      if (!isReplaced) offer(session, delivery);
      else if (!event.isIn(session.behind!)) this.#offerReplacement(session, message.topic);
    });
  }

  /**
   * Offers the session an MQTT topic's newest retained message in place of an outdated one. This is needed only if the
   * newest message has QoS 0. A session that catches up from the log gets the messages with QoS 1 and 2 anyway, but
   * skips those with QoS 0. A message that has arrived during the client's connection was already offered to it.
   */
  #offerReplacement(session: Session, topic: string): void {
    const offered = this.#replacements.get(session);
    const message = offered && this.retained.latest(topic, offered.changes);
    if (message?.qos !== 0 || offered!.topics.has(topic)) return;
    offered!.topics.add(topic);
    const origin = { isOwn: this.retained.isChangedHere(topic) };
    this.subscriptions.match(message, origin, (each, delivery) => each === session && session.offer(delivery));
  }

  /**
   * Whether another hub has replaced this retained message with a newer one. A message from a hub that was cut off can
   * arrive late, and must not make subscribers go back to an outdated value.
   */
  isReplaced({ retain, topic }: Message, eventId: string, changedAtMs: number): boolean {
    return retain && this.retained.isReplaced(topic, writerOfId(eventId), changedAtMs);
  }

  /** Queues the messages that a session has missed while its client was offline. */
  resume(session: Session, { passed, letters, since }: Missed): void {
    this.#replacements.set(session, { changes: this.retained.changes, topics: new Set() });
    session.ahead = beyond(passed, this.feed.position);
    if (!includes(passed, this.feed.position)) session.behind = passed;
    else session.outbox.queue.release();
    const replaced: string[] = [];
    for (const { delivery, changedAtMs } of letters) {
      const { message, eventId } = delivery;
      if (changedAtMs !== undefined && this.isReplaced(message, eventId!, changedAtMs)) replaced.push(message.topic);
      else session.outbox.queue.add(delivery, session.behind && since);
      // A retained message that the client did not acknowledge on its previous connection is resent even if a newer one
      // has replaced it, because the client may already hold its packet id. If the MQTT topic's newest retained message
      // came from another hub, offer the newest message after the resent one.
      const isLeftover = changedAtMs === undefined && message.retain && delivery.qos > 0;
      if (isLeftover && !this.retained.isChangedHere(message.topic)) replaced.push(message.topic);
    }
    for (const topic of replaced) this.#offerReplacement(session, topic);
    if (session.behind === undefined) session.caughtUp();
    else this.catchUps.add(session);
  }

  /** Queues the current retained messages that match `filter` for the session. */
  offerRetained(session: Session, filter: string): void {
    const own = filter.startsWith("$SYS") ? this.#options.systemTopics(filter) : [];
    const deliveries = this.#deliveriesOf(session, filter, [own, this.retained.matching(filter)]);
    const subscription = session.subscriptions.get(filter);
    if (subscription !== undefined) this.#gotRetained.add(subscription);
    session.offerRetained({ filter, deliveries });
  }

  *#deliveriesOf(session: Session, filter: string, sources: readonly Iterable<Message | undefined>[]) {
    for (const messages of sources) {
      for (const message of messages) {
        // Normally `filter` belongs to one of the session's subscriptions. When a session resumes, `filter` can instead
        // be the MQTT topic of a retained message that the client has not acknowledged. That message is sent only if
        // one of the session's subscriptions still matches it.
        const own = session.subscriptions.get(filter);
        const subscriptions = message === undefined ? [] : own ? [own] : this.subscriptions.of(session, message.topic);
        if (message === undefined) yield undefined;
        else if (subscriptions.length > 0) yield deliveryOf(message, subscriptions, undefined, true);
      }
    }
  }

  async close(): Promise<void> {
    this.#end.abort(new MeshError("MESH_E_CLOSED", "the node is closing"));
    await Promise.all([this.feed?.ended, this.retained.close()]);
  }
}
