/**
 * Restores the order of a writer's jobs in one read of a group. A keeper stores a repaired event at the end of its log,
 * so the read meets the writer's later events first. The repaired events are therefore fetched ahead of the read.
 *
 * The read owns this object, which holds two positions and no events.
 */
import { Incarnations, type Log, Position } from "@meshwork/log";
import type { ReadEvent } from "../topics/reading/read-event.js";
import { jobOf } from "./jobs.js";
import type { LeaderJob } from "./source.js";
import { withinRanges } from "./writer-ranges.js";

export class RepairedJobs {
  readonly #logOf: () => Log | undefined;
  readonly #readDisk: (after: Position) => AsyncIterable<ReadEvent>;
  /** The events that were fetched ahead of the read. Jobs share this position, so it is replaced and never changed. */
  #early: Position | undefined;
  /** The repaired events that need no further search. */
  #searched: Position | undefined;
  #batch: ReadEvent["batch"] | undefined;

  constructor(logOf: () => Log | undefined, readDisk: (after: Position) => AsyncIterable<ReadEvent>) {
    this.#logOf = logOf;
    this.#readDisk = readDisk;
  }

  /** Returns the repaired jobs that have to run before this event of the read, or undefined if there are none. */
  before(event: ReadEvent): AsyncIterable<LeaderJob> | undefined {
    if (event.batch === this.#batch) return undefined;
    this.#batch = event.batch;
    const log = this.#logOf();
    if (log === undefined || this.#lacking(log, event) === undefined) return undefined;
    const reached = event.reached;
    event.removeFrom(reached);
    this.#searched!.merge(log.lost.sharedWith(reached));
    return this.#fetch(log, event, reached);
  }

  /** Returns the job of an event of the read, or undefined if that job was fetched ahead. */
  jobOf(event: ReadEvent): LeaderJob | undefined {
    const early = this.#early;
    if (early === undefined) return jobOf(event);
    return event.isIn(early) ? undefined : { ...jobOf(event), reached: () => union(event.reached, early) };
  }

  #lacking(log: Log, { batch: { writer }, n }: ReadEvent): Position | undefined {
    if (n === 1 || log.lost.endsOf(writer).length === 0) return undefined;
    this.#searched ??= new Position(new Incarnations(log.seen.incarnations));
    const repaired = log.lost.onlyWriter(writer).sharedWith(log.heldOf(writer)).without(this.#searched);
    const earlier = withinRanges(repaired, [{ writer, first: 1, last: n - 1 }]);
    return earlier.count === 0 ? undefined : earlier;
  }

  async *#fetch(log: Log, next: ReadEvent, reached: Position): AsyncGenerator<LeaderJob> {
    const wanted = this.#lacking(log, next);
    if (wanted === undefined) return;
    let batch: ReadEvent["batch"] | undefined;
    for await (const event of this.#readDisk(log.seen.without(wanted))) {
      if (!event.isIn(wanted) || event.isIn(this.#searched!)) continue;
      // Several repairs can have stored their events in any order.
      if (event.batch !== batch) yield* this.#fetch(log, event, reached);
      batch = event.batch;
      event.addTo(this.#searched!);
      // A delayed job takes its place when it is due, so the read itself finds it early enough.
      if (event.notBefore !== undefined) continue;
      const early = this.#early?.copy() ?? new Position(this.#searched!.incarnations);
      event.addTo(early);
      this.#early = early;
      yield { ...jobOf(event), reached: () => union(reached.copy(), early) };
    }
    this.#searched!.merge(wanted);
  }
}

function union(own: Position, other: Position): Position {
  own.merge(other);
  return own;
}
