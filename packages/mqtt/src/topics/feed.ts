/**
 * The feed is the hub's single live read of its topic. It passes each event once to the `Dispatcher`, which delivers
 * events to subscribers, so that all clients see the same order.
 *
 * The feed passes on only events that are on this disk, in the disk's order. Sessions that are behind rely on that: they
 * read the disk, and take an event that the feed has passed and the disk lacks for a deleted event.
 *
 * `Dispatcher` owns the feed, and stops it on close. The feed also holds callbacks that wait until an event has been
 * dispatched (`afterOwn`), at most two for each unacknowledged message of a client.
 */

import { follow, type HostClock, Queue, type ReadEvent, type Topic } from "@meshwork/events";
import { type Position, writerOf } from "@meshwork/log";
import { inSlices } from "./in-slices.js";

export interface FeedOptions {
  readonly topic: Topic;
  readonly clock: HostClock;
  /** The id of this node. */
  readonly self: string;
  readonly signal: AbortSignal;
  /** Called with each batch. The feed waits for the returned promise before it hands out the batch's events. */
  readonly prepare: (events: readonly ReadEvent[]) => Promise<void> | undefined;
  /** Called with each event, including expired events. */
  readonly onEvent: (event: ReadEvent) => void;
  /** Whether a rule has deleted the topic. */
  readonly isDeleted: () => boolean;
  readonly onError: (error: unknown) => void;
}

export class Feed {
  /** Resolves when the signal has ended the feed. */
  readonly ended: Promise<void>;
  readonly #options: FeedOptions;
  readonly #waiting = new Queue<{ readonly n: number; readonly run: () => void }>();
  #position: Position;
  /**
   * The last dispatched event, if `#position` does not include it yet. `#position` is updated only when the getter
   * `position` is called.
   */
  #last: ReadEvent | undefined;
  #ownN: number;

  /** The feed begins with the first event that `position` lacks. */
  constructor(options: FeedOptions, position: Position) {
    const { topic, clock, signal, prepare, onError } = options;
    this.#options = options;
    this.#position = position;
    this.#ownN = Math.max(0, ...position.endsOf(writerOf(options.self)).map(({ n }) => n));
    const takeAll = (events: readonly ReadEvent[]) => inSlices(clock, events, this.#take, () => !signal.aborted);
    const onBatch = (events: readonly ReadEvent[]) => prepare(events)?.then(() => takeAll(events)) ?? takeAll(events);
    const query = { after: position, viaDisk: true, includeExpired: true, signal, what: "the MQTT broker" };
    this.ended = follow(topic, query, onBatch, { clock, onError, retriesRefusals: true });
  }

  /**
   * The position that covers all events that the feed has dispatched so far. The feed never changes the returned
   * object, and the caller must not change it either.
   */
  get position(): Position {
    if (this.#last !== undefined) this.#position = this.#last.reached;
    this.#last = undefined;
    return this.#position;
  }

  /** The number of the last dispatched event that this node wrote. */
  get ownN(): number {
    return this.#ownN;
  }

  get waiting(): number {
    return this.#waiting.size;
  }

  /**
   * Calls `run` once the feed has dispatched the event number `n` that this node wrote. Calls of `afterOwn` must come
   * in ascending order of `n`.
   */
  afterOwn(n: number, run: () => void): void {
    if ((n <= this.#ownN && this.#waiting.size === 0) || this.#options.isDeleted()) run();
    else this.#waiting.push({ n, run });
  }

  /**
   * Runs all pending `afterOwn` callbacks, because a rule has deleted the topic. This node's event numbers restart at
   * 1.
   */
  topicDeleted(): void {
    this.#passed(Number.POSITIVE_INFINITY);
    this.#ownN = 0;
  }

  readonly #take = (event: ReadEvent): void => {
    const { self, isDeleted, onEvent, onError } = this.#options;
    this.#last = event;
    try {
      onEvent(event);
    } catch (error) {
      // Only report the error, so that one bad event does not block the following events.
      onError(error);
    }
    if (event.from.id === self && !isDeleted()) this.#passed(event.n);
  };

  #passed(n: number): void {
    // An event that another hub sends back after damage has a lower number than the events before it.
    this.#ownN = Math.max(this.#ownN, n);
    for (let next = this.#waiting.first; next !== undefined && next.n <= n; next = this.#waiting.first) {
      this.#waiting.shift();
      next.run();
    }
  }
}
