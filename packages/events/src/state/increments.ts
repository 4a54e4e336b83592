/**
 * An increment is the part of a cursor that has changed since the cursor was last stored. For each writer whose mark
 * has changed, the increment holds the complete mark, and not only the difference. So applying an increment twice or
 * out of order does no harm.
 */
import { Position } from "@meshwork/log";
import type { EventsHost } from "../host.js";

/**
 * The maximum number of incremental updates after a cursor was written in full. The limit is needed because the mesh
 * stores each of these updates as an event with a different key, and compaction keeps one event per key for ever.
 */
export const MAX_INCREMENTS = 256;
/** A cursor below this size is always written whole. About fifty writers make a cursor this large. */
const SMALL_BYTES = 1_024;
/** The approximate overhead of storing an increment: a batch header, a signature and the event's key. */
const OVERHEAD_BYTES = 256;

/**
 * Decides how many incremental updates of a cursor may be written before the cursor is written in full again. A full
 * write is due when the updates together have become as large as the full cursor. Over time, the full writes therefore
 * take about as many bytes as the updates.
 */
export class IncrementBudget {
  /** The number of incremental updates since the cursor was last written in full. */
  count = 0;
  #leftBytes: number;

  constructor(wholeBytes: number) {
    this.#leftBytes = wholeBytes < SMALL_BYTES ? 0 : wholeBytes;
  }

  /** Whether another incremental update may fit before the whole cursor has to be rewritten. */
  hasRoom(): boolean {
    return this.count < MAX_INCREMENTS && this.#leftBytes > OVERHEAD_BYTES;
  }

  /**
   * Counts an incremental update of the cursor that is `bytes` long. Returns false if the updates together have become
   * too large, in which case the caller must write the whole cursor instead.
   */
  spend(bytes: number): boolean {
    this.count++;
    this.#leftBytes -= bytes + OVERHEAD_BYTES;
    return this.#leftBytes >= 0;
  }
}

/** Returns the writers of `now` whose events differ from those in `before`. */
export function changedWriters(before: Position, now: Position): string[] {
  const changed: string[] = [];
  for (const writer of now.writers) if (!areSame(before.endsOf(writer), now.endsOf(writer))) changed.push(writer);
  return changed;
}

type Ends = ReturnType<Position["endsOf"]>;

function areSame(ends: Ends, others: Ends): boolean {
  if (ends === others) return true;
  if (ends.length !== others.length) return false;
  const byIncarnation = new Map(others.map((end) => [end.incarnation, end]));
  return ends.every(({ incarnation, n, gaps }) => {
    const other = byIncarnation.get(incarnation);
    return other?.n === n && other.gaps.equals(gaps);
  });
}

/** Returns a position that holds only the events of these writers. */
export function onlyWriters(position: Position, writers: Iterable<string>): Position {
  const ends = [...writers].map((writer) => [writer, position.endsOf(writer)] as const);
  return new Position(
    position.incarnations,
    ends.filter(([, each]) => each.length > 0),
  );
}

/**
 * Whether all nodes that may load this node's cursors understand incremental updates. Keepers load cursors to lead
 * groups and report progress. Nodes of this node's type may load them too, because the program may resume on one of
 * those nodes.
 */
export function othersReadIncrements({ members, self }: Pick<EventsHost, "members" | "self">): boolean {
  return members
    .entries(self.mesh)
    .every(({ type, record }) => record.readsIncrements || (type !== self.type && !record.keeps?.length));
}
