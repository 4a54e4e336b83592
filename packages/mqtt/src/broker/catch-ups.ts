/**
 * Reads the log for sessions that are behind, until they follow the feed like all others. After a restart of the hub, all of its clients are behind at the same
 * time, so one reading serves many of them.
 *
 * Owner: the broker, which ends it with `close`. Bound: the sessions of connected clients. One whose client takes nothing more leaves the reading, and joins a
 * later one.
 */
import { backOff, type HostClock, type ReadEvent, type Topic } from "@meshwork/events";
import { Incarnations, type Position } from "@meshwork/log";
import type { Session } from "../sessions/session.js";
import type { Feed } from "../topics/feed.js";

/** A client that is far behind must not hold up others that come back. */
const MAX_READINGS = 4;

export interface CatchUpsOptions {
  readonly topic: Pick<Topic, "read">;
  readonly clock: HostClock;
  readonly feed: () => Pick<Feed, "position" | "recent">;
  /** The sessions that want the event, each once, and what gives it to them. */
  readonly match: (event: ReadEvent, offer: (session: Session, give: () => void) => unknown) => void;
  /** The session follows the feed from now on. */
  readonly onDone: (session: Session) => void;
  readonly warn: (error: unknown) => void;
}

export class CatchUps {
  readonly #options: CatchUpsOptions;
  readonly #behind = new Set<Session>();
  /** Their clients confirm nothing for now. */
  readonly #waiting = new Set<Session>();
  readonly #end = new AbortController();
  /** Those for which a reading is under way. */
  readonly #reading = new Set<Session>();
  #readings = 0;

  constructor(options: CatchUpsOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#behind.size + this.#reading.size + this.#waiting.size;
  }

  get isReading(): boolean {
    return this.#readings > 0;
  }

  /** Does nothing for a session that is not behind, is read for already, or has no room. */
  add(session: Session): void {
    if (session.behind === undefined || session.isClosed) return;
    if (this.#behind.has(session) || this.#reading.has(session) || this.#waiting.has(session)) return;
    this.#behind.add(session);
    void this.#run();
  }

  async #run(): Promise<void> {
    if (this.#readings >= MAX_READINGS) return;
    this.#readings++;
    // Clients that come back together begin together.
    await new Promise((resolve) => setImmediate(resolve));
    while (this.#behind.size > 0 && !this.#end.signal.aborted) {
      // Those that leave this reading may be in another one before it ends.
      const readers = new Set(this.#behind);
      this.#behind.clear();
      for (const session of readers) this.#reading.add(session);
      try {
        await this.#read(readers);
      } catch (error) {
        if (this.#end.signal.aborted) break;
        this.#options.warn(error);
        await backOff(this.#options.clock, this.#end.signal);
      }
      for (const session of readers)
        if (this.#reading.delete(session) && session.behind !== undefined && !session.isClosed)
          this.#behind.add(session);
    }
    this.#readings--;
  }

  async #read(readers: Set<Session>): Promise<void> {
    const { topic, feed, match } = this.#options;
    const followed = feed().position;
    for await (const events of topic.read({ after: sharedBy(readers), from: "disk", signal: this.#end.signal })) {
      for (const event of events)
        match(event, (session, give) => {
          if (!readers.has(session) || event.isIn(session.behind!)) return;
          if (session.outbox.hasRoom) return give();
          readers.delete(session);
          session.behind!.merge(event.reached);
          event.removeFrom(session.behind!);
          this.#waitFor(session);
        });
      const { reached } = events.at(-1)!;
      for (const session of readers) session.behind!.merge(reached);
      if (readers.size === 0) return;
    }
    for (const session of readers) {
      // Limits may have deleted some of them, and others have expired.
      session.behind!.merge(followed);
      if (session.isClosed || !this.#joins(session)) continue;
      readers.delete(session);
      this.#reading.delete(session);
      session.ahead = session.behind;
      session.behind = undefined;
      this.#options.onDone(session);
    }
  }

  /** Gives the session what has come while it read, if that is little. */
  #joins(session: Session): boolean {
    const { match, feed } = this.#options;
    const { position, recent } = feed();
    const behind = session.behind!;
    if (includes(behind, position)) return true;
    if (recent.length === 0 || !includes(behind, recent[0]!.before)) return false;
    for (const event of recent.flatMap(({ events }) => events)) {
      if (event.isIn(behind)) continue;
      if (!session.outbox.hasRoom) return false;
      match(event, (other, give) => other === session && give());
      event.addTo(behind);
    }
    return true;
  }

  #waitFor(session: Session): void {
    this.#reading.delete(session);
    this.#waiting.add(session);
    void session.room().then(() => {
      this.#waiting.delete(session);
      this.add(session);
    });
  }

  close(): void {
    this.#end.abort();
  }
}

/** What all of them have. */
function sharedBy(sessions: ReadonlySet<Session>): Position {
  const [first, ...others] = [...sessions].map(({ behind }) => behind!);
  return others.reduce((shared, other) => shared.sharedWith(other), first!.copy());
}

/** Whether the first one has all events of the other. Both may know different starts of a writer. */
export const includes = (position: Position, other: Position): boolean =>
  position.rebasedOn(new Incarnations(other.incarnations)).contains(other);
