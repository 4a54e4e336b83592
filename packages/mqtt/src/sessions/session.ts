/**
 * The state of a connected client: its subscriptions, the messages that it was sent, and its position in the log.
 *
 * Normally the hub passes each new message to the session at once. If the client was offline or is slow, the session is
 * "behind", and reads the messages from the log until it has caught up. Such a client therefore loses no message with
 * QoS 1 or 2.
 *
 * 1. A session takes its events either from the live feed or from the log, and never from both at once.
 * 2. The queue holds items back only while the session is behind. A live event would otherwise overtake those items.
 * 3. A closed session is never stored. It has freed its subscriptions and its queue, so its record would lose them.
 *
 * `SessionRegistry` owns a session until its connection ends. `SubscriptionSet` and `Outbox` limit the session's
 * memory.
 */

import { invariant, type Serial, type Share } from "@meshwork/base";
import type { HostClock, ReadEvent } from "@meshwork/events";
import { type Position, positionToText } from "@meshwork/log";
import { type Fault, type HubLimits, LimitError } from "../limits.js";
import { FilterTree } from "../packets/filters.js";
import { Reason, type Will } from "../packets/packet.js";
import { bytesOf, type Delivery, removeEvent } from "./delivery.js";
import { Outbox, type Sender } from "./outbox.js";
import type { RetainedRun } from "./send-queue.js";
import { type SessionRecord, toStored } from "./session-record.js";
import { SubscriptionSet } from "./subscription-set.js";

/**
 * A stored session lists the topics whose retained messages the client still lacks. If that list has more than this
 * many characters, the session stores the filter `#` instead. The hub then resends all retained messages when the
 * session resumes.
 */
const MAX_RETAINED_CHARS = 64 * 1024;

/**
 * A session stores copies of unacknowledged retained messages up to this total size. For the messages that do not fit,
 * the session stores only the MQTT topic names.
 */
const MAX_PINNED_BYTES = 32 * 1024;

/** What a session needs from its connection. */
export interface SessionClient extends Sender {
  /** The Unix time at which the client has last sent anything. */
  readonly heardAtMs: number;
  onFault(fault: Fault): void;
  /** Ends the connection. */
  fail(error: unknown): void;
}

/** A message with QoS 2 from the client. */
export interface ReceivedMessage {
  /** True if the message is known only from the stored session, and the hub has not looked up its checksum yet. */
  needsChecksum?: boolean;
  /** The number of the event that holds the message in this node's log. Undefined until the message is stored. */
  n: number | undefined;
  /**
   * Whether the hub has found the message in its log after a crash. Other hubs may not have a copy of the message yet.
   */
  readonly isRecalled?: boolean;
  /** The checksum of the topic and payload, if the hub has found the message in its log and it has only one part. */
  checksum?: number | undefined;
  /**
   * This callback is set if the client resends the message while the hub is still storing it. The callback answers the
   * resent message when the storing has succeeded or failed.
   */
  onEnd?: (reason: number) => void;
}

export interface SessionOptions {
  readonly clock: HostClock;
  readonly clientId: string;
  readonly expirySeconds: number;
  readonly will: Will | undefined;
  readonly receiveMaximum: number;
  readonly client: SessionClient;
  /** The MQTT user's share of the node's resources. This connection's usage is charged to that share. */
  readonly share: Share;
  readonly limits: HubLimits;
  /** The stored session to resume, if any. */
  readonly record: SessionRecord | undefined;
  /** The hub's current disk (`History.disk`). */
  readonly disk?: number | undefined;
  readonly feed: { readonly position: Position; readonly ownN: number };
}

export class Session {
  readonly clientId: string;
  readonly client: SessionClient;
  /** The disk on which the session began. */
  readonly disk: number | undefined;
  readonly outbox: Outbox;
  readonly share: Share;
  readonly subscriptions: SubscriptionSet;
  expirySeconds: number;
  will: Will | undefined;
  /** The session's position while it is catching up from the log. Undefined while it receives live messages. */
  behind: Position | undefined;
  /**
   * The events that the session has passed, but the feed has not. The hub's disk has lost these events. If another hub
   * sends them back, the feed dispatches them again, and the session must skip them.
   */
  ahead: Position | undefined;
  /** The client's QoS 2 messages that await their PUBREL, by packet id. */
  readonly received = new Map<number, ReceivedMessage>();
  releasedN: number;
  /** Whether the node has crashed since the client was last connected. */
  readonly hasCrashed: boolean;
  /**
   * True after a crash of this node, until the client's QoS 2 messages that await their PUBREL (`received`) have been
   * restored from the log.
   */
  mustRecall: boolean;
  isClosed = false;
  /**
   * Writes the session to disk, and lets several callers share one write. `SessionRegistry` sets this field the first
   * time that a caller waits for the session to be stored.
   */
  write: Serial | undefined;
  /** The number of QoS 0 messages that were dropped because the client's queue was full. */
  dropped = 0;
  /** The number of messages that the client has published, and the topic and time of the newest message. */
  readonly published = { count: 0, topic: "", atMs: 0 };
  readonly #clock: HostClock;
  readonly #feed: SessionOptions["feed"];
  #onRoom: (() => void) | undefined;

  constructor(options: SessionOptions) {
    const { clock, clientId, expirySeconds, will, receiveMaximum, client, share, limits, record, feed } = options;
    this.clientId = clientId;
    this.client = client;
    this.disk = (record ?? options).disk;
    this.share = share;
    this.subscriptions = new SubscriptionSet(share.count("overhead"));
    this.expirySeconds = expirySeconds;
    this.will = will;
    this.#clock = clock;
    this.#feed = feed;
    this.outbox = new Outbox(client, {
      clock,
      limits,
      receiveMaximum,
      earlier: new Map(record?.packetIds.map((sent) => [sent[0], sent])),
      unreleased: new Set(record?.unreleased),
      lastId: record?.lastPacketId ?? 0,
    });
    this.releasedN = record?.released ?? feed.ownN;
    for (const [packetId, n] of record?.received ?? []) this.received.set(packetId, { n, needsChecksum: true });
    this.hasCrashed = record?.hasCrashed === true;
    this.mustRecall = this.hasCrashed;
  }

  /** Whether the session outlives the connection. */
  get isLasting(): boolean {
    return this.expirySeconds > 0;
  }

  /**
   * Whether the session's subscriptions are stored. They are stored if the session outlives its connection. They are
   * also stored if one of them is a shared subscription, so that other hubs see that this subscription is in use.
   */
  get isStored(): boolean {
    return this.isLasting || this.subscriptions.hasShared;
  }

  /** Whether the session is up to date, with no queued or unacknowledged messages. */
  get isIdle(): boolean {
    return this.behind === undefined && this.outbox.size === 0 && this.outbox.packetIds.length === 0;
  }

  /**
   * Offers a newly published message to the client. `event` is the event that holds the message, and is undefined if
   * the message was not read from the log.
   */
  offer(delivery: Delivery, event?: ReadEvent): void {
    const { queue } = this.outbox;
    const { message, eventId, share } = delivery;
    if (this.ahead !== undefined && event?.isIn(this.ahead)) return;
    if (message.retain && share === undefined) queue.cancelLatest(message.topic);
    if (eventId === undefined) this.#queue(delivery);
    else if (this.behind !== undefined) return;
    else if (queue.hasRoomForEvents()) {
      invariant(!queue.isHoldingBack, "a live event overtakes no queued MQTT message");
      queue.add(delivery);
    } else {
      this.behind = event!.reached;
      event!.removeFrom(this.behind);
      if (this.ahead !== undefined) this.behind.merge(this.ahead);
    }
    this.outbox.pump();
  }

  /**
   * Queues a message that must wait in memory, because the session has no way to read it from the log later. Messages
   * of shared subscriptions bypass the queue's limit, because the subscription's group already limits how many messages
   * it hands out at once.
   */
  #queue(delivery: Delivery): void {
    const { queue } = this.outbox;
    const after = this.#heldUntil;
    if (queue.hasRoom || delivery.share !== undefined) return void queue.add(delivery, after);
    if (delivery.message.retain && queue.addLatest(delivery, after)) return;
    // The queue is full. Disconnect the client rather than drop an update of a retained message. The client gets the
    // current retained messages when it subscribes again.
    if (delivery.message.retain) return void this.client.fail(tooSlow("for the changes of retained messages"));
    if (this.dropped++ % 1_000 === 0) this.client.onFault(tooSlow("and loses messages with QoS 0"));
  }

  get #heldUntil(): Position | undefined {
    return this.behind && this.#feed.position;
  }

  offerRetained(run: RetainedRun): void {
    this.outbox.queue.addRun(run, this.#heldUntil);
  }

  /** Holds back all later messages, until the caller calls the returned function. */
  holdBack(): () => void {
    return this.outbox.queue.addBarrier(this.#heldUntil);
  }

  /** Queues a message that was read from the log while the session is catching up. */
  offerRead(delivery: Delivery): void {
    invariant(this.behind !== undefined, "an MQTT session gets events from the log only while it is behind");
    this.outbox.queue.release(delivery.eventId);
    this.outbox.queue.add(delivery);
    this.outbox.pump();
  }

  /** Switches the session from reading the log to receiving live messages. */
  caughtUp(): void {
    this.behind = undefined;
    this.outbox.queue.release();
    this.outbox.forgetEarlier();
    this.outbox.pump();
  }

  /** Sends further messages. Call this when the send buffer has drained, or the client has acknowledged a message. */
  pump(): void {
    this.outbox.pump();
    if (this.#onRoom === undefined || !(this.isClosed || this.outbox.queue.hasRoomForEvents(0.5))) return;
    this.#onRoom();
    this.#onRoom = undefined;
  }

  /**
   * Resolves when the client's send queue has room for further events, or the connection has ended. One caller may wait
   * at a time.
   */
  room(): Promise<void> {
    return new Promise((resolve) => {
      this.#onRoom = resolve;
      this.pump();
    });
  }

  /** Handles a PUBREL. */
  release(packetId: number): void {
    const known = this.received.get(packetId);
    this.received.delete(packetId);
    // After a crash, the id may belong to an event that the disk could not read. A later search must not find that
    // event, because the hub would take the client's next message with this id for a repeat.
    const isUnread = known === undefined && this.hasCrashed && [...this.received.values()].every(isListed);
    this.releasedN = Math.max(this.releasedN, isUnread ? this.#feed.ownN : (known?.n ?? 0));
  }

  notePublished(topic: string): void {
    this.published.count++;
    this.published.topic = topic;
    this.published.atMs = this.#clock.nowMs();
  }

  /**
   * Returns the QoS 2 messages that were sent and cannot be reread from the log. The keys are packet ids. Each message
   * must be resent with the same id. A message of a shared subscription must also not go to another client
   * (MQTT-4.8.2-4 and -5).
   */
  get pinned(): ReadonlyMap<number, Delivery> {
    const waiting = this.outbox.queue
      .deliveries()
      .flatMap((each) => (each.packetId ? [[each.packetId, each] as const] : []));
    let room = MAX_PINNED_BYTES;
    let sharedBytes = 0;
    const fits = (delivery: Delivery) => {
      if (delivery.share === undefined) {
        room -= bytesOf(delivery);
        return room >= 0;
      }
      // The message belongs to a shared subscription. The session stores a copy only if the MQTT user's quota for
      // sessions has room. Otherwise the message goes back to the subscription's group, which may deliver it to a
      // second client.
      sharedBytes += 2 * bytesOf(delivery);
      return this.share.hasRoom("mqttSessionBytes", sharedBytes);
    };
    const all = [...this.outbox.inFlight, ...waiting];
    return new Map(all.filter(([, each]) => each.eventId === undefined && each.qos === 2 && fits(each)));
  }

  /**
   * Returns the QoS 1 and 2 messages that the client still lacks, in order. Returns undefined if some of them are not
   * in memory.
   */
  get leftovers(): Delivery[] | undefined {
    const { inFlight, queue } = this.outbox;
    if (this.behind !== undefined || [...queue.filters].length > 0) return undefined;
    const sent = inFlight.map(([packetId, delivery]) => ({ ...delivery, packetId }));
    return [...sent, ...queue.deliveries()].filter(({ share, qos }) => share === undefined && qos > 0);
  }

  /** Returns the session in its stored form. `endedAtMs` is undefined while the client is connected. */
  record(endedAtMs: number | undefined): SessionRecord {
    invariant(!this.isClosed, "a closed MQTT session is not stored");
    const position = (this.behind ?? this.#feed.position).copy();
    if (this.ahead !== undefined) position.merge(this.ahead);
    const { unconfirmed, packetIds, unreleased, lastId, queue } = this.outbox;
    const retained = new Set(queue.filters);
    const searches = new FilterTree<string>();
    for (const filter of retained) searches.add(filter, filter);
    // Some QoS 2 messages that the hub has sent cannot be reread from the log. `pinned` holds these messages, and the
    // hub stores a copy of each. Select only the messages whose copy is stored by now. If a message was first sent on
    // this connection, its copy is stored only when the connection ends.
    const shares = [...this.pinned].filter(([, { packetId }]) => endedAtMs !== undefined || packetId);
    const own = new Set(shares.map(([, delivery]) => delivery));
    for (const { eventId, message, share, qos } of unconfirmed.filter((each) => !own.has(each))) {
      if (eventId !== undefined) removeEvent(position, eventId);
      else if (message.retain && share === undefined && qos > 0 && searches.count(message.topic) === 0)
        retained.add(message.topic);
    }
    const isStoring = [...this.received.values()].some(({ n }) => n === undefined);
    const pages = this.isLasting ? this.subscriptions.furtherPages : 0;
    return {
      version: 1,
      clientId: this.clientId,
      expirySeconds: this.expirySeconds,
      endedAtMs,
      subscriptions: this.subscriptions.page(0),
      ...(pages > 0 && { pages, subscriptionCount: this.subscriptions.size }),
      position: positionToText(position),
      disk: this.disk,
      packetIds,
      unreleased,
      lastPacketId: lastId,
      retained: [...retained].join().length <= MAX_RETAINED_CHARS ? [...retained] : ["#"],
      ...(shares.length > 0 && { shares: shares.map(([packetId]) => packetId) }),
      released: this.releasedN,
      // List the QoS 2 messages from the client that await their PUBREL. Leave out a message if the hub may not have
      // acknowledged it with a PUBREC yet, because the client resends such a message.
      received: [...this.received].flatMap(([packetId, each]) =>
        isListed(each) ? [[packetId, each.n!] as const] : [],
      ),
      // If the stored session has the flag `hasCrashed`, it may not list all QoS 2 messages that the client has sent.
      // The hub then searches the log for them when the client resumes. The flag is set after a crash. It is also set
      // if the connection ends while such a message is being appended, because the hub could stop before it adds the
      // message to the stored session.
      ...((this.hasCrashed || (endedAtMs !== undefined && isStoring)) && { hasCrashed: true }),
      ...(this.will !== undefined && { will: toStored(this.will), heardAtMs: this.client.heardAtMs }),
    };
  }

  close(): void {
    this.isClosed = true;
    this.outbox.close();
    // Free the queue and the subscriptions now. A closed session no longer counts towards any memory limit, but pending
    // work can keep it from being garbage-collected.
    this.outbox.queue.clear();
    this.subscriptions.clear();
    this.pump();
  }
}

const isListed = ({ n, isRecalled }: ReceivedMessage): boolean => n !== undefined && !isRecalled;

const tooSlow = (how: string) => new LimitError(Reason.quotaExceeded, `it reads too slowly ${how}`, "queuedMessages");
