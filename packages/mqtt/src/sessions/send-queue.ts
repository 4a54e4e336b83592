/**
 * Queues everything that waits to be sent to one client, in one order: messages of every QoS, and the retained messages
 * for new subscriptions.
 *
 * 1. While the client's session reads the log, other items are held back. Each item is released when the read has
 *    passed all events that came before the item.
 * 2. If the queue is full, it still accepts the last retained change of each topic, because the client must not keep an
 *    old state. Such a change shares its payload with the retained message.
 * 3. The first retained messages of a subscription are looked up at once, and the rest only when the search reaches the
 *    front of the queue. A topic that has changed by then is left out, because its change follows in the queue.
 *
 * Each `Outbox` owns one queue, which the limits `queuedMessages` and `queuedBytes` bound. In addition, the queue holds
 * at most one search for each filter, and at most `MAX_LATEST` retained changes.
 */
import { Queue } from "@meshwork/events";
import type { Position } from "@meshwork/log";
import type { HubLimits } from "../limits.js";
import { bytesOf, type Delivery, hasEvent } from "./delivery.js";

/**
 * The queue holds at most this many events, and further events wait in the log. The limit keeps the session's stored
 * position small. That position must exclude the queued events, because the client has not received them, and each
 * excluded event can add a gap to it.
 */
const MAX_EVENTS = 1_000;
const MAX_LATEST = 50_000;
const MAX_CANCELLED = 1_000;
const MAX_UNROLLED = 1_000;
/**
 * A search for retained messages regularly asks for a pause, so that other work can run. When a session ends, `unroll`
 * finishes the session's searches without pausing. It gives up after skipping this many pauses, so that it does not
 * block the process for long.
 */
const MAX_UNROLL_PAUSES = 40;
const TIGHT_BYTES = 64 * 1024;
/**
 * `RUN_BYTES` is the approximate memory of a queued search for retained messages. `LATEST_BYTES` is the approximate
 * memory of a retained message that is queued although the queue is full.
 */
const RUN_BYTES = 3_000;
const LATEST_BYTES = 600;

/** A lazy search for the retained messages that match one filter. */
export interface RetainedRun {
  readonly filter: string;
  /** Yields undefined when other work should run first. */
  readonly deliveries: Iterator<Delivery | undefined>;
}

interface Entry {
  /**
   * The message to send. If the entry is a search for retained messages (`run`), this field holds the search's next
   * result. In a cancelled entry, both `delivery` and `run` are undefined.
   */
  delivery: Delivery | undefined;
  run: RetainedRun | undefined;
  /** While this is true, nothing behind the entry is sent. */
  isBarrier?: boolean;
  /**
   * The bytes that this entry counts towards the queue's limits. It is 0 for an entry that is exempt from the limits.
   */
  readonly bytes: number;
  /** If the entry is held back, this position lists the events that must be sent before the entry. */
  readonly after: Position | undefined;
}

class Lane {
  entries = new Queue<Entry>();
  count = 0;
  bytes = 0;

  push(entry: Entry): void {
    this.entries.push(entry);
    if (entry.bytes > 0) this.count++;
    this.bytes += entry.bytes;
  }

  shift(): void {
    const { bytes } = this.entries.first!;
    this.entries.shift();
    if (bytes > 0) this.count--;
    this.bytes -= bytes;
  }

  replace(replacements: ReadonlyMap<Entry, readonly Entry[]>): void {
    const all = [...this.entries].flatMap((each) => replacements.get(each) ?? [each]);
    this.clear();
    for (const each of all) this.push(each);
  }

  clear(): void {
    [this.entries, this.count, this.bytes] = [new Queue(), 0, 0];
  }

  dropCancelled(): void {
    const { entries } = this;
    this.entries = new Queue();
    for (const entry of entries) if (entry.delivery ?? entry.run ?? entry.isBarrier) this.entries.push(entry);
  }
}

export class SendQueue {
  readonly #limits: Pick<HubLimits, "queuedMessages" | "queuedBytes">;
  readonly #ready = new Lane();
  readonly #held = new Lane();
  readonly #runs = new Map<string, Entry>();
  readonly #latest = new Map<string, Entry>();
  readonly #isTight: () => boolean;
  #cancelled = 0;

  /** `isTight` returns whether the MQTT user is short of memory. The queue is then limited to `TIGHT_BYTES`. */
  constructor(limits: Pick<HubLimits, "queuedMessages" | "queuedBytes">, isTight = () => false) {
    this.#isTight = isTight;
    this.#limits = limits;
  }

  get size(): number {
    return this.#ready.count + this.#held.count + this.#runs.size + this.#latest.size;
  }

  /** Whether any item waits until the session has read earlier events from the log. */
  get isHoldingBack(): boolean {
    return this.#held.entries.size > 0;
  }

  get bytes(): number {
    return this.#ready.bytes + this.#held.bytes;
  }

  /** The memory of the entries that do not count towards the queue's limits. */
  get otherBytes(): number {
    return RUN_BYTES * this.#runs.size + LATEST_BYTES * this.#latest.size;
  }

  get #maxBytes(): number {
    return this.#isTight() ? Math.min(TIGHT_BYTES, this.#limits.queuedBytes) : this.#limits.queuedBytes;
  }

  /**
   * Whether the queue has room for an event from the log. `share` is the fraction of the queue's capacity that may be
   * used. With 0.5, the result is true if the queue is less than half full.
   */
  hasRoomForEvents(share = 1): boolean {
    const { count, bytes } = this.#ready;
    return count < share * MAX_EVENTS && bytes < share * this.#maxBytes;
  }

  /** Whether the queue has room for a message that cannot be read from the log later, such as a QoS 0 message. */
  get hasRoom(): boolean {
    return this.#ready.count + this.#held.count < this.#limits.queuedMessages && this.bytes < this.#maxBytes;
  }

  /**
   * Queues a delivery. If `after` is set, the delivery is held back until the session has read the log up to that
   * position.
   */
  add(delivery: Delivery, after?: Position): void {
    this.#push({ delivery, run: undefined, bytes: bytesOf(delivery), after });
  }

  /**
   * Queues an MQTT topic's newest retained message, even if the queue is full. Returns false if this method has already
   * queued messages for `MAX_LATEST` topics.
   */
  addLatest(delivery: Delivery, after: Position | undefined): boolean {
    if (this.#latest.size >= MAX_LATEST) return false;
    this.#latest.set(delivery.message.topic, this.#push({ delivery, run: undefined, bytes: 0, after }));
    return true;
  }

  addRun(run: RetainedRun, after: Position | undefined): void {
    this.cancelRun(run.filter);
    while (this.size < MAX_EVENTS / 2 && this.bytes < this.#maxBytes / 2) {
      const { done, value } = run.deliveries.next();
      if (done) return;
      if (value === undefined) break;
      this.add(value, after);
    }
    this.#runs.set(run.filter, this.#push({ delivery: undefined, run, bytes: 0, after }));
  }

  /**
   * Finishes the queued searches for retained messages now, and queues their results. It queues at most `MAX_UNROLLED`
   * messages. Call this only when the session ends.
   */
  unroll(isWanted: (filter: string) => boolean): void {
    const unrolled = this.#lookUp(isWanted);
    if (unrolled.size > 0) for (const lane of [this.#ready, this.#held]) lane.replace(unrolled);
  }

  #lookUp(isWanted: (filter: string) => boolean): ReadonlyMap<Entry, readonly Entry[]> {
    const unrolled = new Map<Entry, readonly Entry[]>();
    let room = MAX_UNROLLED;
    let pauses = MAX_UNROLL_PAUSES;
    for (const [filter, entry] of this.#runs) {
      const { delivery, run } = entry;
      if (!isWanted(filter)) continue;
      const rest = delivery === undefined ? [] : [delivery];
      for (let step = run!.deliveries.next(); !step.done; step = run!.deliveries.next())
        if (step.value === undefined ? --pauses < 0 : rest.push(step.value) > room) return unrolled;
      room -= rest.length;
      this.#runs.delete(filter);
      const entries = rest.map((each) => ({ ...entry, delivery: each, run: undefined, bytes: bytesOf(each) }));
      unrolled.set(entry, entries);
    }
    return unrolled;
  }

  /** Holds back all later items, until the caller calls the returned function. */
  addBarrier(after: Position | undefined): () => void {
    const entry = this.#push({ delivery: undefined, run: undefined, isBarrier: true, bytes: 0, after });
    return () => this.#clear(entry);
  }

  #push(entry: Entry): Entry {
    (entry.after === undefined ? this.#ready : this.#held).push(entry);
    return entry;
  }

  /**
   * When the queue is full, `addLatest` still queues the newest retained message of an MQTT topic. This method removes
   * that message from the queue. Call it when a newer retained message of the topic is being sent.
   */
  cancelLatest(topic: string): void {
    this.#cancel(this.#latest, topic);
  }

  cancelRun(filter: string): void {
    this.#cancel(this.#runs, filter);
  }

  #cancel(entries: Map<string, Entry>, key: string): void {
    const entry = entries.get(key);
    if (entry === undefined) return;
    entries.delete(key);
    this.#clear(entry);
  }

  #clear(entry: Entry): void {
    entry.isBarrier = false;
    entry.delivery = undefined;
    entry.run = undefined;
    if (++this.#cancelled < Math.max(MAX_CANCELLED, this.size)) return;
    this.#cancelled = 0;
    for (const lane of [this.#ready, this.#held]) lane.dropCancelled();
  }

  clear(): void {
    for (const lane of [this.#ready, this.#held]) lane.clear();
    this.#runs.clear();
    this.#latest.clear();
  }

  /**
   * The queue holds back new entries while the session reads older events from the log. This method releases the
   * entries that must be sent before the event `eventId`. Without `eventId`, it releases all entries.
   */
  release(eventId?: string): void {
    for (let entry = this.#held.entries.first; entry !== undefined; entry = this.#held.entries.first) {
      if (eventId !== undefined && hasEvent(entry.after!, eventId)) return;
      this.#held.shift();
      this.#ready.push(entry);
    }
  }

  /**
   * Returns the next delivery, and leaves it in the queue. Returns "later" if a long search for retained messages has
   * to pause so that other work can run.
   */
  peek(): Delivery | "later" | undefined {
    for (let entry = this.#ready.entries.first; entry !== undefined; entry = this.#ready.entries.first) {
      const { delivery, run } = entry;
      if (delivery !== undefined) return delivery;
      if (entry.isBarrier) return undefined;
      const step = run?.deliveries.next();
      if (step !== undefined && step.done !== true) {
        entry.delivery = step.value;
        return step.value ?? "later";
      }
      if (run !== undefined) this.#runs.delete(run.filter);
      this.#ready.shift();
    }
    return undefined;
  }

  /** Removes the delivery that `peek` has returned. */
  shift(): void {
    const entry = this.#ready.entries.first!;
    if (entry.run === undefined && entry.bytes === 0) this.#latest.delete(entry.delivery!.message.topic);
    if (entry.run === undefined) this.#ready.shift();
    else entry.delivery = undefined;
  }

  /** Returns the queued deliveries, excluding the results of unfinished searches for retained messages. */
  deliveries(): Delivery[] {
    return [...this.#ready.entries, ...this.#held.entries].flatMap(({ delivery, run }) => (!run && delivery) || []);
  }

  /** The filters whose retained messages have not all been sent yet. */
  get filters(): Iterable<string> {
    return this.#runs.keys();
  }
}
