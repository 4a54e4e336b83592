/**
 * Finds the events that never reached an archive, for `mesh archive check`. A writer numbers its events without gaps,
 * so a gap in the position of the last object is a hole. Expired events and the events of lost objects leave no such
 * gap, because that position still includes them.
 *
 * Each check of an archive owns one instance, which holds one position for each object that opens a gap.
 */
import { type Batch, Incarnations, Position } from "@meshwork/log";
import type { ArchiveObject } from "./names.js";
import type { ObjectHead } from "./object-format.js";

/** S3 rounds the time of an upload down to a whole second. */
const ROUNDING_MS = 1_000;

export interface Hole {
  /** The number of the first object with later events of the same writers. */
  readonly number: number;
  readonly events: number;
  readonly writers: number;
}

export class Holes {
  readonly #opened: { readonly number: number; readonly events: Position }[] = [];
  /** The time at which the bucket stored the oldest object. */
  #beganAtMs: number | undefined;
  #gaps = new Position();

  /** Call this for each intact object, oldest first. */
  add({ number, storedAtMs }: ArchiveObject, { before, after }: ObjectHead, batches: readonly Batch[]): void {
    // The gaps before the oldest object would have expired by now.
    if (this.#beganAtMs === undefined) this.#gaps = gapsOf(before);
    this.#beganAtMs ??= storedAtMs;
    const gaps = gapsOf(after);
    const events = gaps.without(this.#gaps);
    this.#gaps = gaps;
    if (events.count === 0) return;
    // A topic can be older than its archive. If a writer's first archived event is older than the archive too, the
    // writer's earlier events were deleted before there was an archive.
    const met = new Set(before.writers);
    for (const { writer, incarnation, first, timeMs } of batches.toSorted((one, other) => one.first - other.first)) {
      if (!met.has(writer) && timeMs <= this.#beganAtMs + ROUNDING_MS && first > 1)
        events.remove(writer, incarnation, 1, first);
      met.add(writer);
    }
    if (events.count > 0) this.#opened.push({ number, events });
  }

  /** Returns the holes that no later object has filled. */
  get open(): Hole[] {
    return this.#opened.flatMap(({ number, events: all }) => {
      const events = all.sharedWith(this.#gaps);
      const writers = [...events.writers].filter((writer) => events.onlyWriter(writer).count > 0).length;
      return writers === 0 ? [] : { number, events: events.distinctCount, writers };
    });
  }
}

function gapsOf(position: Position): Position {
  const whole = new Position(new Incarnations(position.incarnations));
  for (const writer of position.writers)
    for (const { incarnation, n, gaps } of position.endsOf(writer))
      if (gaps.count > 0) whole.add(writer, incarnation, 1, n);
  return whole.without(position);
}
