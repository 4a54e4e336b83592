/**
 * Pure functions that evaluate the keepers' reports on a topic's groups: which report is newest, and which group has
 * stalled.
 */
import type { GroupFigures } from "./topic-streams.js";

type Progress = Pick<GroupFigures, "done" | "running" | "waiting" | "delayed">;

/**
 * Whether one keeper's report on a group is newer than another keeper's report. The number of done events only grows,
 * so the report with more of them is newer. Times are not compared, because the clocks of machines differ.
 */
export function knowsMore(one: Progress, other: Progress): boolean {
  const all = ({ done, running, waiting, delayed = 0 }: Progress) => done + running + waiting + delayed;
  if (one.done !== other.done) return one.done > other.done;
  return all(one) === all(other) ? one.running > other.running : all(one) > all(other);
}

/**
 * A keeper of an earlier version takes each of these consumers for a plain one, so its report counts last. A report
 * whose count is unfinished counts less than a finished one.
 */
const rankOf = ({ kafka, sink, derive, filter, isCounting }: GroupFigures): number =>
  2 * Number((kafka ?? sink ?? derive ?? filter) !== undefined) - Number(isCounting === true);

/** Merges the reports of several keepers, and returns the newest report on each group. */
export function newestGroups(told: readonly (readonly GroupFigures[])[]): GroupFigures[] {
  const newest = new Map<string, GroupFigures>();
  for (const group of told.flat()) {
    // A webhook is reported as a group, but a keeper of an earlier version reports it as a reader.
    const name = `${group.sink === undefined ? group.kind : "reader"} ${group.name}`;
    const known = newest.get(name);
    const rank = rankOf(group) - (known ? rankOf(known) : 0);
    if (known === undefined || rank > 0 || (rank === 0 && knowsMore(group, known))) newest.set(name, group);
  }
  return [...newest.values()];
}

/**
 * Returns how long events have been waiting while the group has finished none. Returns 0 for a named reader, because a
 * reader may be idle on purpose, like a nightly script. Also returns 0 for a running sink, whose read has its own alert.
 */
export function standstillMs({ kind, sink, members, waiting, idleMs, oldestMs = 0 }: GroupFigures): number {
  if (sink !== undefined && members > 0) return 0;
  return kind === "group" && waiting > 0 ? Math.min(idleMs, oldestMs) : 0;
}
