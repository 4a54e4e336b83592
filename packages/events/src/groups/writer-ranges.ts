/** Ranges of event numbers, with which a leader remembers roughly where its delayed jobs are in the log. */
import type { Position } from "@meshwork/log";
import type { DuePoint } from "../state/delay-progress.js";

/** `joined` leaves at most this many ranges for each writer. */
const MAX_JOINED = 16;

/** The events of one writer from the number `first` to the number `last`, on all branches of the writer's log. */
export interface WriterRange {
  readonly writer: string;
  first: number;
  last: number;
}

export const rangeOf = ({ writer, n }: DuePoint): WriterRange => ({ writer, first: n, last: n });

export function withoutRanges(events: Position, ranges: Iterable<WriterRange>): Position {
  const rest = events.copy();
  for (const { writer, first, last } of ranges)
    for (const { incarnation, n } of events.endsOf(writer))
      if (first <= n) rest.remove(writer, incarnation, first, Math.min(last, n));
  return rest;
}

export const withinRanges = (events: Position, ranges: Iterable<WriterRange>): Position =>
  events.without(withoutRanges(events, ranges));

/** Returns a few ranges that enclose the given ranges. Ranges stay separate only if they are far apart. */
export function joined(ranges: readonly WriterRange[]): WriterRange[] {
  const ends = new Map<string, number>();
  for (const { writer, last } of ranges) ends.set(writer, Math.max(last, ends.get(writer) ?? 0));
  const byWriter = new Map<string, WriterRange[]>();
  for (const range of [...ranges].sort((one, other) => one.first - other.first)) {
    const own = byWriter.get(range.writer) ?? [];
    const before = own.at(-1);
    byWriter.set(range.writer, own);
    if (before === undefined || range.first - before.last > (ends.get(range.writer)! - own[0]!.first) / MAX_JOINED)
      own.push({ ...range });
    else before.last = Math.max(before.last, range.last);
  }
  return [...byWriter.values()].flat();
}
