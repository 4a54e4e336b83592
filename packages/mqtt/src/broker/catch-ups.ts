/**
 * Reads the log for sessions that are behind, until they have caught up with the live feed, which delivers new messages
 * as they arrive. After a restart of the hub, all its clients are behind at the same time, so one read serves many
 * sessions.
 *
 * 1. A read never delivers an event that the feed has not reached yet. That event could overtake earlier messages with
 *    QoS 0, which come only from the feed.
 * 2. A session takes part in one read at a time. Two reads would deliver the same events twice.
 *
 * `Dispatcher` owns this object, and stops it by aborting `signal`. The object holds only sessions of connected
 * clients. A session whose send queue is full leaves the read, and joins a later read.
 */

import { invariant } from "@meshwork/base";
import { backOff, type HostClock, type ReadEvent, type Topic } from "@meshwork/events";
import { Incarnations, type Position, type ReadOffset } from "@meshwork/log";
import type { Delivery } from "../sessions/delivery.js";
import type { Session } from "../sessions/session.js";
import { inSlices } from "../topics/in-slices.js";

/** The number of concurrent reads. With only one, a client that is far behind would delay other returning clients. */
const MAX_READINGS = 4;

export interface CatchUpsOptions {
  readonly topic: Pick<Topic, "read">;
  readonly clock: HostClock;
  readonly signal: AbortSignal;
  /** Returns the position up to which the hub has dispatched live events. */
  readonly followed: () => Position;
  /** Called with each batch. The read waits for the returned promise before it handles the batch. */
  readonly prepare: (events: readonly ReadEvent[]) => Promise<void> | undefined;
  /** Calls `offer` once for each session in `readers` that wants the event. */
  readonly match: (
    event: ReadEvent,
    readers: ReadonlySet<Session>,
    offer: (session: Session, delivery: Delivery) => void,
  ) => void;
  readonly onError: (error: unknown) => void;
}

export class CatchUps {
  readonly #options: CatchUpsOptions;
  /** These sessions wait for the next read of the log. */
  readonly #behind = new Set<Session>();
  /** The sessions whose catch-up is paused because their send queue is full. */
  readonly #waiting = new Set<Session>();
  readonly #reading = new Set<Session>();
  #readings = 0;

  constructor(options: CatchUpsOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#behind.size + this.#reading.size + this.#waiting.size;
  }

  /** Schedules a catch-up. Does nothing if the session is not behind, is already catching up, or has a full queue. */
  add(session: Session): void {
    if (session.behind === undefined || session.isClosed) return;
    if (this.#behind.has(session) || this.#reading.has(session) || this.#waiting.has(session)) return;
    this.#behind.add(session);
    void this.#run();
  }

  async #run(): Promise<void> {
    const { clock, signal, onError } = this.#options;
    if (this.#readings >= MAX_READINGS) return;
    this.#readings++;
    // Wait one turn, so that clients that reconnect together share one read.
    await new Promise<void>((resolve) => clock.soon(resolve));
    while (this.#behind.size > 0 && !signal.aborted) {
      const readers = new Set(this.#behind);
      this.#behind.clear();
      for (const session of readers) {
        invariant(!this.#reading.has(session), "an MQTT session takes part in one read of the log at a time");
        this.#reading.add(session);
      }
      try {
        const offset: ReadOffset = {};
        while (this.#letJoin(readers)) await this.#read(readers, offset);
      } catch (error) {
        if (signal.aborted) break;
        onError(error);
        await backOff(clock, signal);
        for (const session of readers) if (this.#reading.delete(session)) this.#behind.add(session);
      }
    }
    this.#readings--;
  }

  async #read(readers: Set<Session>, offset: ReadOffset): Promise<void> {
    const { topic, clock, signal, followed, prepare, match } = this.#options;
    const atStart = followed();
    const offer = (session: Session, delivery: Delivery, event: ReadEvent) => {
      if (!readers.has(session) || event.isIn(session.behind!)) return;
      if (session.outbox.queue.hasRoomForEvents()) return void session.offerRead(delivery);
      readers.delete(session);
      session.behind!.merge(event.reached);
      event.removeFrom(session.behind!);
      this.#waitFor(session);
    };
    // Wait for the repair of lost events, because the sessions advance past whatever this read does not return.
    const repaired = { awaitsRepair: true, what: "a resumed MQTT session" };
    for await (const events of topic.read({ after: sharedBy(readers), from: "disk", offset, signal, ...repaired })) {
      await prepare(events);
      const limit = followed();
      const handle = (event: ReadEvent) => {
        if (event.isIn(limit)) match(event, readers, (session, delivery) => offer(session, delivery, event));
      };
      // Update the sessions' positions whenever the loop yields the CPU. A session can end during that pause, and its
      // position must be current when it is stored.
      await inSlices(clock, events, handle, (last) => {
        const reached = last.isIn(limit) ? last.reached : limit;
        for (const session of readers) session.behind!.merge(reached);
        return this.#letJoin(readers);
      });
      if (readers.size === 0) return;
    }
    // Advance each session past all events that the hub had dispatched when the read began. That includes deleted and
    // expired events, which the read did not return.
    for (const session of readers) session.behind!.merge(atStart);
  }

  /** Removes the sessions that have caught up or have ended. Returns whether any session is left. */
  #letJoin(readers: Set<Session>): boolean {
    const followed = this.#options.followed();
    for (const session of readers) {
      if (!session.isClosed && !includes(session.behind!, followed)) continue;
      readers.delete(session);
      this.#reading.delete(session);
      if (!session.isClosed) session.caughtUp();
    }
    return readers.size > 0;
  }

  #waitFor(session: Session): void {
    this.#reading.delete(session);
    this.#waiting.add(session);
    void session.room().then(() => {
      this.#waiting.delete(session);
      this.add(session);
    });
  }
}

/** Returns the intersection of the sessions' positions, which is where a shared read has to start. */
function sharedBy(sessions: ReadonlySet<Session>): Position {
  const [first, ...others] = [...sessions].map(({ behind }) => behind!);
  return others.reduce((shared, other) => shared.sharedWith(other), first!.copy());
}

/**
 * Whether `position` contains all events of `other`. The comparison also works if the two positions list different
 * incarnations of a writer.
 */
export const includes = (position: Position, other: Position): boolean =>
  position.rebasedOn(new Incarnations(other.incarnations)).contains(other);

/** Returns the events of `position` that `followed` lacks, or undefined if there are none. */
export const beyond = (position: Position, followed: Position): Position | undefined =>
  includes(followed, position) ? undefined : position.without(followed);
