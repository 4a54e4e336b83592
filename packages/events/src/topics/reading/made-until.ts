/** Finds the events of a batch that a device made up to a time, although the batch was appended later. */
import { type Batch, Views } from "@meshwork/log";
import { labelledEventIn, madeAtOf } from "@meshwork/protocol";
import { EventCursor } from "./event-cursor.js";

export type Part = readonly [first: number, last: number, isMadeInTime?: boolean];

/** Splits the ranges, so that either all or none of the events in a part were made up to `untilMs`. */
export function splitAt(topic: string, batch: Batch, ranges: readonly Part[], untilMs: number): Part[] {
  const parts: [number, number, boolean][] = [];
  const views = new Views(batch.bytes);
  for (const [first, last] of ranges)
    for (const cursor = new EventCursor(batch, first, last); ; cursor.next()) {
      const { n, from, end } = cursor;
      const { headers } = labelledEventIn(batch.bytes, from, end, views) ?? {};
      const isMadeInTime = (madeAtOf(topic, batch.timeMs, headers) ?? batch.timeMs) <= untilMs;
      if (n > first && parts.at(-1)![2] === isMadeInTime) parts.at(-1)![1] = n;
      else parts.push([n, n, isMadeInTime]);
      if (n === last) break;
    }
  return parts;
}
