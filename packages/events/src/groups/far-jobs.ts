/**
 * Skims delayed jobs that are not due soon. A leader needs only their numbers and due times, so it creates no event for
 * them. The objects of a million events would take seconds to create, and would enlarge the process's heap.
 */
import type { Position } from "@meshwork/log";
import { MAX_TIME_MS, quickLabelsIn } from "@meshwork/protocol";
import type { DuePoint } from "../state/delay-progress.js";
import type { DueCounts } from "../state/due-counts.js";
import type { EventCursor } from "../topics/reading/event-cursor.js";
import { DELAY_LIMITS as LIMITS } from "./delay-limits.js";
import type { DelaySource } from "./source.js";
import type { WriterRange } from "./writer-ranges.js";

/** Consecutive events of one batch, all of which are delayed jobs. */
export interface FarJobs {
  readonly range: WriterRange;
  readonly earliest: DuePoint;
  readonly bytes: number;
}

interface Skimming {
  /** The skim stops at a job that is due before this time. */
  readonly fromMs: number;
  /** The skim stops after the event with this number. */
  readonly last: number;
  readonly wants: DelaySource["wants"];
  /** Each skimmed job is added to these counts. */
  readonly counts: DueCounts | undefined;
}

const labelsAt = ({ batch, from, end }: EventCursor) => quickLabelsIn(batch.bytes, from, end);

export const isAtDelayedJob = (cursor: EventCursor): boolean => labelsAt(cursor)?.notBeforeMs !== undefined;

/** Moves the cursor past such jobs, and returns them. They are small enough to join one section of `DueIndex`. */
export function skimFarJobs(cursor: EventCursor, { fromMs, last, wants, counts }: Skimming): FarJobs | undefined {
  const { n: first, from, batch } = cursor;
  const until = from + LIMITS.sectionBytes / 8;
  let earliestMs = Number.POSITIVE_INFINITY;
  let earliestN = first;
  for (; cursor.n <= last && cursor.from < until; cursor.next()) {
    const labels = labelsAt(cursor);
    if (labels?.notBeforeMs === undefined) break;
    const dueMs = Math.min(labels.notBeforeMs, MAX_TIME_MS);
    if (dueMs < fromMs || wants?.(labels.key) === false) break;
    counts?.add(dueMs, 1);
    if (dueMs >= earliestMs) continue;
    earliestMs = dueMs;
    earliestN = cursor.n;
  }
  if (cursor.n === first) return undefined;
  const { writer, incarnation } = batch;
  const earliest = { dueMs: earliestMs, writer, n: earliestN, incarnation };
  return { range: { writer, first, last: cursor.n - 1 }, earliest, bytes: cursor.from - from };
}

/** Returns the number up to which the position has all events from the cursor on. */
export function heldUntil(position: Position, { batch, n, last }: EventCursor): number {
  const [gap] = position.missing(batch.writer, batch.incarnation, n, last);
  return gap === undefined ? last : gap[0] - 1;
}

/** Returns the number up to which the position lacks all events from the cursor on. */
export function lackedUntil(position: Position, { batch, n, last }: EventCursor): number {
  const [gap] = position.missing(batch.writer, batch.incarnation, n, last);
  return gap?.[0] === n ? gap[1] : n - 1;
}
