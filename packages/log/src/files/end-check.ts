/** Decides whether the end of a log is intact, is an interrupted write, or has lost events. */
import { HEAD_BYTES, LENGTH_BYTES } from "../batches/batch.js";
import type { Position } from "../positions/position.js";
import type { EndBound } from "./end-bound.js";
import { nextName } from "./file-names.js";
import type { Damage, LogFile } from "./log-file.js";

export type EndState =
  | { readonly kind: "whole" }
  /** The bytes in `tail` come from a write that a crash has interrupted. Their events were never confirmed. */
  | { readonly kind: "torn"; readonly tail: Damage }
  /** `hidden` is the highest possible number of events in the part of `tail` that the bound knows nothing about. */
  | { readonly kind: "damaged"; readonly tail: Damage; readonly hidden: number };

/** The smallest event is empty, and takes only the bytes of its length. */
export const mostEventsIn = (bytes: number): number => Math.max(0, Math.floor((bytes - HEAD_BYTES) / LENGTH_BYTES));

/**
 * `last` is the log's newest file, whose last whole batch ends at the offset `end`. `isUnreadable` means that the disk
 * could not read a part of that file. `seen` holds the events of all files.
 */
export function endStateOf(
  last: LogFile | undefined,
  end: number,
  bound: EndBound | undefined,
  isUnreadable: boolean,
  seen?: Position,
): EndState {
  const { name = "0", size = 0 } = last ?? {};
  // The bound may describe other files with the same events. That happens if a keeper has fetched its events again
  // while its folder was away, and the folder is now back.
  const hasAll = bound !== undefined && seen !== undefined && bound.events.without(seen).count === 0;
  if (hasAll && size > 0 && end === size && !isUnreadable) return { kind: "whole" };
  const sequence = Number.parseInt(name, 10);
  if (bound !== undefined && bound.sequence > sequence)
    return { kind: "damaged", tail: { file: nextName(`${bound.sequence - 1}`), at: 0, bytes: bound.size }, hidden: 0 };
  const known = Math.max(end, bound?.sequence === sequence ? bound.size : 0);
  const tail = { file: name, at: end, bytes: Math.max(size, known) - end };
  if (tail.bytes === 0) return { kind: "whole" };
  if (known === end && !isUnreadable) return { kind: "torn", tail };
  return { kind: "damaged", tail, hidden: mostEventsIn(size - known) };
}
