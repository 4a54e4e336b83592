/**
 * Decides which files a writer may delete because of their age. A keeper must have confirmed all events of such a file,
 * and one of two conditions must hold:
 *
 * 1. The events are too old, measured from the newest event of this log, as at a keeper.
 * 2. The events are too old by this node's clock, and the keeper has deleted them. Without this condition, a writer
 *    that has fallen silent would keep its last events for ever.
 */

import { Incarnations } from "../positions/incarnations.js";
import type { Position } from "../positions/position.js";
import type { Indexes } from "./indexes.js";
import type { Snapshot } from "./losses.js";
import { isKept, timesOf } from "./recovery.js";

/** A keeper's report of the events that it has stored. */
export interface Confirmed {
  /** The events that the keeper has or once had. */
  readonly seen: Position;
  /** The events that are on the keeper's disk now. */
  readonly held: Position;
}

interface Ages {
  readonly maxAgeMs: number;
  readonly nowMs: number;
  /** The time of the log's newest event. */
  readonly newestMs: number;
}

/**
 * Counts how many of the oldest files may be deleted. If `endsLastFile` is true in the result, the log should begin a
 * new file.
 */
export async function countExpired(
  { disk, files, seen }: Snapshot,
  indexes: Indexes,
  { maxAgeMs, nowMs, newestMs }: Ages,
  confirmed: Confirmed,
): Promise<{ readonly count: number; readonly endsLastFile: boolean }> {
  const known = confirmed.seen.rebasedOn(new Incarnations(seen.incarnations));
  const deleted = known.without(confirmed.held);
  const ageOf = (timeMs: number) => Math.min(nowMs, newestMs) - timeMs;
  let count = 0;
  for (const [index, file] of files.entries()) {
    const times = await timesOf({ disk, indexes }, file, nowMs);
    const isOld =
      // `times` is undefined if all events of the file are dated in the future. Such a file is deleted when a later
      // file expires.
      times === undefined ||
      ageOf(times.newestMs) > maxAgeMs ||
      (nowMs - times.newestMs > maxAgeMs && (await isKept(disk, file, deleted)));
    // Only whole files can be deleted, so the last file must not grow indefinitely. The log begins a new file when the
    // oldest event in the last file reaches half the maximum age.
    if (!isOld) return { count, endsLastFile: index === files.length - 1 && ageOf(times.oldestMs) > maxAgeMs / 2 };
    if (!(await isKept(disk, file, known))) break;
    if (times !== undefined) count = index + 1;
  }
  return { count, endsLastFile: count > 0 && count === files.length };
}
