/**
 * Finds where a read with the option `last` or `since` begins in the archive. This search runs after the events on the
 * local disk have been searched.
 *
 * The search rarely needs an object's batches. An object's name contains the times of its oldest and newest event. The
 * headers of the first and the last object of a range show which events the whole range holds. The search reads batches
 * only if an object has both wanted and unwanted events, or to count the events that match a key filter.
 *
 * A search belongs to one read. It holds the event ranges of at most one object's batches.
 */
import { addSpan, type Beginning, eventsOf, Position, type Span } from "@meshwork/log";
import { keyMatcher, keyOf } from "@meshwork/protocol";
import type { Catalog } from "./catalog.js";
import type { ArchiveObject } from "./names.js";
import type { ObjectStream } from "./object-stream.js";

export class BeginningSearch {
  readonly #catalog: Catalog;
  readonly #stream: ObjectStream;
  /** The events that are not on this keeper's disk. The search of the archive considers only these events. */
  readonly #deleted: Position;
  readonly #sinceMs: number;
  readonly #matches: ((key: string | undefined) => boolean) | undefined;
  readonly #found: Position;
  /**
   * The events that the search has skipped since the last event that matched the key filter. When the search finds
   * another match, it adds these events to its result, `#found`, so that the result has no gaps.
   */
  #passed: Position;
  #wanted: number;
  /** The lowest object number that the search has reached. */
  #reached = Number.POSITIVE_INFINITY;

  constructor(catalog: Catalog, stream: ObjectStream, deleted: Position, beginning: Beginning) {
    const { last = Number.POSITIVE_INFINITY, sinceMs = 0, key } = beginning;
    this.#catalog = catalog;
    this.#stream = stream;
    this.#deleted = deleted;
    this.#sinceMs = sinceMs;
    this.#matches = key === undefined || !Number.isFinite(last) ? undefined : keyMatcher(key);
    this.#wanted = last;
    this.#found = new Position(deleted.incarnations);
    this.#passed = this.#found.copy();
  }

  /** Resolves with a position that lists the events that the reader wants and that are no longer on the local disk. */
  async run(): Promise<Position> {
    const catalog = this.#catalog;
    const { objects } = catalog.view!;
    for (let end = objects.length, start = end - 1; end > 0; end = start--) {
      while (start > 0 && this.#isAllNew(objects[start]!) && this.#isAllNew(objects[start - 1]!)) start--;
      if (objects[start]!.newestMs >= this.#sinceMs) await this.#search(objects.slice(start, end));
    }
    if (objects.some(({ name }) => catalog.downloads.damaged.has(name))) await catalog.look();
    // Include lost events that may match the search, so that the reader is told about the loss.
    const { losses, uploaded } = catalog.view!;
    for (const { last, events, next } of losses) {
      // Normally, the object that follows the lost objects shows which events they had. If no object follows, count as
      // lost all events that were deleted from the disk and are not in the archive.
      const lost = next === undefined ? this.#deleted.without(uploaded) : events.sharedWith(this.#deleted);
      // Decide whether the lost events may be newer than `sinceMs`. They were appended before the next object was
      // uploaded, so that upload time is an upper bound for their timestamps. The next object's event times are not an
      // upper bound, because that object may contain only old events that arrived late.
      const mayBeNew = next === undefined || (this.#wanted > 0 && next.storedAtMs >= this.#sinceMs);
      if (mayBeNew || last + Number(this.#wanted > 0) >= this.#reached) this.#found.merge(lost);
    }
    return this.#found;
  }

  #isAllNew({ oldestMs }: ArchiveObject): boolean {
    return oldestMs >= this.#sinceMs;
  }

  /**
   * Searches the objects for the events that the reader wants. Several objects may be passed only if they are
   * consecutive, and none of their events is older than `#sinceMs`.
   */
  async #search(objects: readonly ArchiveObject[]): Promise<void> {
    if (this.#wanted <= 0) return;
    const first = objects[0]!;
    const events = await this.#deletedIn(first, objects.at(-1)!);
    const count = events?.distinctCount ?? 0;
    const isAllWanted = this.#matches === undefined && this.#isAllNew(first) && count <= this.#wanted;
    if (events !== undefined && (count === 0 || isAllWanted)) {
      this.#found.merge(events);
      this.#wanted -= count;
    } else if (objects.length > 1) {
      const middle = objects.length >> 1;
      await this.#search(objects.slice(middle));
      return this.#search(objects.slice(0, middle));
    } else if (events !== undefined) await this.#searchBatches(first);
    this.#reached = first.number;
  }

  /**
   * Resolves with a position that lists the events of the objects from `first` to `last`. It omits events that are
   * still on the disk, and events that the search has already found. Resolves with undefined if `first` or `last` is
   * damaged.
   */
  async #deletedIn(first: ArchiveObject, last: ArchiveObject): Promise<Position | undefined> {
    const { downloads } = this.#catalog;
    const [start, end] = [await downloads.head(first, this.#stream), await downloads.head(last, this.#stream)];
    await this.#stream.share.turn();
    // Subtract the events that the search has already found, because an event can be in two objects. For example, if an
    // object was temporarily lost, its events may have been uploaded again in later objects.
    return start && end && this.#deleted.sharedWith(end.after).without(start.before).without(this.#found);
  }

  async #searchBatches(object: ArchiveObject): Promise<void> {
    const matches = this.#matches;
    const candidates: (Span & { readonly indexes: readonly number[] | undefined })[] = [];
    for await (const chunk of this.#stream.chunksOf(object)) {
      for (const batch of chunk) {
        const { writer, incarnation, origin, first, last, timeMs } = batch;
        if (timeMs < this.#sinceMs || this.#deleted.missing(writer, incarnation, first, last).length > 0) continue;
        if (this.#found.missing(writer, incarnation, first, last).length === 0) continue;
        const indexes = matches && eventsOf(batch).flatMap((event, index) => (matches(keyOf(event)) ? index : []));
        candidates.push({ writer, incarnation, origin, first, last, indexes });
      }
    }
    this.#stream.release();
    for (const { indexes, ...span } of candidates.reverse()) {
      if (this.#wanted <= 0) return;
      const turn = this.#stream.share.step();
      if (turn !== undefined) await turn;
      const count = indexes?.length ?? span.last - span.first + 1;
      const surplus = count - this.#wanted;
      addSpan(this.#passed, surplus > 0 ? { ...span, first: span.first + (indexes?.[surplus] ?? surplus) } : span);
      if (count === 0) continue;
      this.#found.merge(this.#passed);
      this.#passed = new Position(this.#found.incarnations);
      this.#wanted -= count;
    }
  }
}
