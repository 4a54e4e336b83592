/**
 * Accepts the messages that this hub's clients publish, and puts them into a single order.
 *
 * 1. A message with QoS 1 or 2 is stored at once. Subscribers receive it through the hub's live read of the topic
 *    (`Feed`), once it is on the disk.
 * 2. A message with QoS 0 needs no disk. Subscribers receive it as soon as all earlier messages are dispatched, even if
 *    the disk is full. It is stored later, for other hubs and for programs, and the live read skips it.
 * 3. All messages are appended to the log in the order of their arrival.
 * 4. Each write ends once, and each message with QoS 1 or 2 counts as dispatched once. Otherwise a stopping hub would
 *    not wait for its last writes, or a message with QoS 0 would overtake earlier messages.
 *
 * `Broker` owns the intake and calls `close`. Each connection limits how many of its messages can wait here.
 */

import { invariant } from "@meshwork/base";
import { type HostClock, Queue, type Topic } from "@meshwork/events";
import type { Appended } from "@meshwork/log";
import { decodeEvent, encodeEvent, headersForHub } from "@meshwork/protocol";
import type { HubProblems } from "../hub-problems.js";
import type { HubLimits } from "../limits.js";
import type { Publish } from "../packets/packet.js";
import { retainedValue } from "../retained/retained-messages.js";
import { appendParts, encodeInParts, loadLarge, readHead } from "../topics/large-events.js";
import { type EventParts, eventOf, isRetained, messageOf, withDate } from "../topics/message.js";
import type { Value } from "../topics/stored-values.js";
import { CopyWatch } from "./copy-watch.js";
import type { Dispatcher } from "./dispatcher.js";
import { WriteBatches } from "./write-batches.js";

/**
 * How long an append waits for keepers to confirm a message. The timeout is practically infinite, because an offline
 * keeper may return after days. The MQTT client decides when to retry.
 */
const COPIES_MS = 2 ** 31 - 1;
/**
 * The options for an append that does not wait for other keepers. The event is pushed to other nodes only after it is
 * stored locally. So if the local write fails and the hub refuses the message, the message never reaches another hub.
 */
const WITHOUT_COPIES = { copies: 0, timeoutMs: COPIES_MS, hooks: { staysUntilStored: true } } as const;
/**
 * After a crash, the hub searches this many of its latest events for retained messages that it had not yet written to
 * `<topic>.retained`.
 */
const LAST_EVENTS = 10_000;
/**
 * Each time the hub has stored this many events, it writes its pending retained messages to `<topic>.retained`. After a
 * crash, the hub recovers the unwritten retained messages by searching its last `LAST_EVENTS` events, so this number
 * must be well below `LAST_EVENTS`.
 */
const WRITE_RETAINED_EVERY = 2_000;

export interface MessageIntakeOptions {
  readonly topic: Topic;
  readonly clock: HostClock;
  readonly self: string;
  readonly copies: number;
  readonly limits: HubLimits;
  readonly dispatcher: Dispatcher;
  readonly problems: HubProblems;
  /** Called when a write succeeds after the previous write has failed. */
  readonly onRecovered: () => void;
}

export type Published = Pick<Publish, "topic" | "payload" | "qos" | "retain" | "packetId" | "properties">;

export interface Publishing {
  /** For a will, the Unix time at which its client was last heard. Undefined for other messages. */
  readonly heardAtMs?: number;
  /** Called when the message is on the local disk, or when its write has failed. */
  readonly onStored?: () => void;
  /**
   * Called when the message is stored locally and the required number of keepers has confirmed it. It receives the
   * error if there is one, and the event's number.
   */
  readonly onDone: (error: unknown, n: number) => void;
}

/** A published message that is ready to be stored: its event, the new retained value if any, and the encoded bytes. */
interface Prepared {
  readonly event: EventParts;
  readonly value: Value | undefined;
  readonly bytes: readonly Uint8Array[];
}

export class MessageIntake {
  /**
   * The number of QoS 1 and 2 messages received so far. A caller can save this number and later pass it to `isOffered`,
   * to learn whether these messages have been dispatched to subscribers.
   */
  count = 0;
  readonly #options: MessageIntakeOptions;
  readonly #batches: WriteBatches;
  readonly #copies: CopyWatch;
  /** How many of the QoS 1 and 2 messages have been dispatched to subscribers, or have failed. */
  #offered = 0;
  readonly #waiting = new Queue<{ readonly count: number; readonly run: () => void }>();
  #writing = 0;
  #writes = 0;
  readonly #onWritten: (() => void)[] = [];
  #isFailing = false;
  /**
   * Counts the messages with QoS 0 whose write has failed since the stop began. Undefined while the hub runs. Such a
   * message is not written again, because it would then follow later messages in the log.
   */
  #lost: { wills: number; others: number } | undefined;

  constructor(options: MessageIntakeOptions) {
    this.#options = options;
    this.#batches = new WriteBatches(options.clock, options.limits.batchMs);
    this.#copies = new CopyWatch(options.clock, options.problems);
  }

  get needsCopies(): boolean {
    return this.#options.copies > 0;
  }

  get size(): number {
    return this.#batches.size + this.#waiting.size;
  }

  /** Throws a PacketError if the hub cannot take the message. */
  publish(clientId: string, message: Published, publishing: Publishing): void {
    const prepared = this.#prepare(clientId, message, publishing.heardAtMs);
    if (message.qos > 0) this.#store(prepared, publishing);
    else this.#passOn(prepared, message.payload.length, publishing);
  }

  #prepare(clientId: string, message: Published, heardAtMs: number | undefined): Prepared {
    const { clock, self, dispatcher } = this.#options;
    const { retained, lifetimes } = dispatcher;
    const event = eventOf(clientId, message, lifetimes.msOf(message.topic), clock);
    if (!message.retain) return { event, value: undefined, bytes: encodeInParts(event) };
    retained.reserve(event.key, retainedValue(event, 0, `${self}/`));
    const changedAtMs = retained.begin(event.key, heardAtMs);
    const dated = heardAtMs === undefined ? event : withDate(event, changedAtMs);
    return {
      event,
      value: retainedValue(event, changedAtMs, `${self}/`),
      bytes: encodeInParts({ ...dated, changedAtMs }),
    };
  }

  /**
   * Stores a message with QoS 1 or 2. The callbacks in this method may wait for days until other keepers confirm the
   * message. To save memory, they keep no reference to the payload once it is on disk.
   */
  #store({ event: { key }, value, bytes }: Prepared, { heardAtMs, onStored, onDone }: Publishing): void {
    const { topic, dispatcher } = this.#options;
    // For an MQTT will message, do not wait for other keepers to confirm it, because no client is waiting for an
    // acknowledgement.
    const copies = heardAtMs === undefined ? this.#options.copies : 0;
    const { retained, feed } = dispatcher;
    let isOnDisk = false;
    let unwritten = value;
    const changedAtMs = value?.changedAtMs;
    const ended = changedAtMs === undefined ? this.#oneOffered : () => this.#retainedOffered(key, changedAtMs);
    const written = (error: unknown, n: number) => {
      isOnDisk = error === undefined;
      if (isOnDisk && unwritten !== undefined) retained.writes.add(key, unwritten, true);
      unwritten = undefined;
      if (isOnDisk) feed.afterOwn(n, ended);
      else ended();
      this.#written(error);
      onStored?.();
    };
    const awaitCopies = ({ n }: { readonly n: number }) => {
      this.#copies.begin();
      written(undefined, n);
    };
    const done: Appended = (error, _, n) => {
      if (isOnDisk) this.#copies.end(error === undefined);
      else written(error, n);
      onDone(error, n);
    };
    const how =
      copies === 0
        ? WITHOUT_COPIES
        : { copies, timeoutMs: COPIES_MS, hooks: { onStored: awaitCopies, staysUntilStored: true } };
    this.#batches.flush();
    this.count++;
    this.#writing++;
    appendParts(topic, bytes, how, done);
  }

  #retainedOffered(topic: string, changedAtMs: number): void {
    this.#options.dispatcher.retained.ended(topic, changedAtMs);
    this.#oneOffered();
  }

  readonly #oneOffered = (): void => {
    this.#offered++;
    invariant(this.#offered <= this.count, "an MQTT message counts as dispatched only once");
    for (
      let next = this.#waiting.first;
      next !== undefined && next.count <= this.#offered;
      next = this.#waiting.first
    ) {
      this.#waiting.shift();
      next.run();
    }
  };

  #passOn({ event, value, bytes }: Prepared, size: number, { heardAtMs, onStored, onDone }: Publishing): void {
    const { topic, dispatcher } = this.#options;
    const done: Appended = (error, _, n) => {
      if (error === undefined) dispatcher.leaveOut(n);
      else if (this.#lost !== undefined) this.#lost[heardAtMs === undefined ? "others" : "wills"]++;
      // Without its event, a retained message survives a crash and reaches other hubs only through `<topic>.retained`.
      if (error !== undefined && value !== undefined) dispatcher.retained.writes.add(event.key, value, true);
      this.#written(error);
      onStored?.();
      onDone(error, n);
    };
    this.#writing++;
    this.#batches.add(size, () => appendParts(topic, bytes, WITHOUT_COPIES, done));
    if (this.#lost !== undefined) this.#batches.flush();
    if (value !== undefined) dispatcher.retained.writes.add(event.key, value, false);
    this.afterAll(() => {
      dispatcher.passOn(messageOf(event)!, value);
      if (value !== undefined) dispatcher.retained.ended(event.key, value.changedAtMs);
    });
  }

  #written(error: unknown): void {
    const { topic, dispatcher, problems, onRecovered } = this.#options;
    invariant(this.#writing > 0, "the write of an MQTT message ends only once");
    const hasRecovered = error === undefined && this.#isFailing;
    if (hasRecovered) problems.clear("mqtt-cannot-store", "messages");
    if (error !== undefined)
      problems.raise(
        "mqtt-cannot-store",
        "messages",
        `messages cannot be stored, so only QoS 0 reaches the clients of this hub: ${(error as Error).message}`,
        // The next message may come hours after the disk has got room again.
        { lasts: topic.isDiskFailing() ? () => topic.isDiskFailing() : undefined },
      );
    this.#isFailing = error !== undefined;
    if (hasRecovered) onRecovered();
    if (++this.#writes % WRITE_RETAINED_EVERY === 0) dispatcher.retained.writes.hurry();
    if (--this.#writing === 0 || this.#writes % WRITE_RETAINED_EVERY === 0) this.#wakeWriters();
  }

  #wakeWriters(): void {
    for (const resolve of this.#onWritten.splice(0)) resolve();
  }

  /**
   * Calls `done` when the required number of keepers has confirmed all of this node's events. To find that out, the
   * method appends one more event and waits until the keepers confirm it. That event has already expired, so readers
   * skip it.
   */
  confirmCopies(done: (error: unknown) => void): void {
    const { topic, copies } = this.#options;
    if (copies === 0) done(undefined);
    else topic.append(encodeEvent({ body: undefined, expiresAtMs: 1 }), { copies, timeoutMs: COPIES_MS }, done);
  }

  /** Whether the first `count` messages with QoS 1 or 2 have all been dispatched to subscribers, or have failed. */
  isOffered(count: number): boolean {
    return count <= this.#offered;
  }

  /** Calls `run` once all messages received so far have been dispatched to subscribers. */
  afterAll(run: () => void): void {
    if (this.#offered === this.count && this.#waiting.size === 0) run();
    else this.#waiting.push({ count: this.count, run });
  }

  /** Resolves when all messages that have arrived so far are on the disk, or have failed. */
  async flush(): Promise<void> {
    const wanted = this.#writes + this.#writing;
    this.#batches.flush();
    while (this.#writes < wanted) await new Promise<void>((resolve) => this.#onWritten.push(resolve));
  }

  /**
   * Restores retained messages after a crash. The hub may have stored a message as an event, but crashed before writing
   * it to `<topic>.retained`.
   */
  async restoreRetained(signal: AbortSignal): Promise<void> {
    const { topic, self, dispatcher } = this.#options;
    const { retained } = dispatcher;
    for await (const { name, event } of topic.ownEvents(LAST_EVENTS)) {
      const labels = decodeEvent(event);
      const { body = new Uint8Array(0), expiresAtMs, changedAtMs } = labels;
      const headers = headersForHub(labels);
      if (changedAtMs === undefined || !isRetained(headers)) continue;
      const key = readHead(headers)?.key ?? labels.key;
      if (key === undefined || changedAtMs <= retained.changedAtMs(key)) continue;
      const id = `${self}/${name.incarnation}/${name.n}`;
      const large = await loadLarge(topic, { id, headers }, signal).catch(() => null);
      if (large === null) continue;
      const content = { key, body, headers, ...large, expiresAtMs };
      retained.restore(key, retainedValue(content, changedAtMs, id));
    }
  }

  /** From now on, no message waits for a batch, and failed writes are counted. */
  beginStop(): void {
    this.#lost = { wills: 0, others: 0 };
  }

  /** A message with QoS 1 or 2 is not listed, because the hub acknowledges such a message only when it is stored. */
  unstored() {
    const { wills = 0, others = 0 } = this.#lost ?? {};
    return [
      [wills, "will", "wills"],
      [others, "message with QoS 0", "messages with QoS 0"],
    ] as const;
  }

  close(): void {
    this.#copies.close();
  }
}
