/**
 * For each group of a topic, OldestEvents finds the oldest event that the group has not finished yet. A named reader
 * counts as a group here.
 *
 * The result for a group is cached until the group has finished that event or the log has deleted it. The next search
 * then resumes at the offset of that event. One scan of the log serves all groups that have no cached result.
 *
 * `GroupProgress` owns one instance for each topic. The cache holds at most one entry per group, and only for the
 * groups that were last passed to the method `of()`.
 */

import type { Share } from "@meshwork/base";
import { Incarnations, type Log, Position, type ReadOffset } from "@meshwork/log";

export interface Unfinished {
  /** The id differs from the ids of other groups, and from the id of an earlier group with the same name. */
  readonly id: string;
  readonly done: Position;
  /** This is true if the log holds events that the group has not finished processing. */
  readonly isOpen: boolean;
  /** The CPU time for copying and comparing the group's position is charged to this share. */
  readonly share?: Share | undefined;
}

export interface OldestEvent {
  readonly timeMs: number;
  /** This is the name of the log file that holds the event. */
  readonly file: string;
}

interface Found extends OldestEvent {
  readonly at: number;
  readonly writer: string;
  readonly incarnation: string;
  readonly first: number;
  readonly last: number;
}

export class OldestEvents {
  #found = new Map<string, Found>();

  /** Returns each group's oldest unfinished event by group id. A group is left out if no such event was found. */
  async of(log: Log, groups: readonly Unfinished[]): Promise<ReadonlyMap<string, OldestEvent>> {
    const ids = new Set(groups.map(({ id }) => id));
    for (const id of this.#found.keys()) if (!ids.has(id)) this.#found.delete(id);
    const incarnations = new Incarnations(log.seen.incarnations);
    const open: Unfinished[] = [];
    for (const group of groups.filter(({ isOpen }) => isOpen)) {
      await group.share?.turn();
      open.push({ ...group, done: group.done.rebasedOn(incarnations) });
    }
    let remaining: readonly Unfinished[] = open.filter(({ id, done }) => !this.#isCacheValid(log, id, done));
    while (remaining.length > 0) {
      const before = remaining.length;
      remaining = await this.#search(log, remaining);
      if (remaining.length === before) break;
    }
    const missed = new Set(remaining.map(({ id }) => id));
    return new Map(open.flatMap(({ id }) => (missed.has(id) ? [] : [[id, this.#found.get(id)!]])));
  }

  /**
   * The cache remembers the batch that holds the group's oldest unfinished event. Returns true if the log still holds
   * that batch and the group has not finished all its events.
   */
  #isCacheValid(log: Log, id: string, done: Position): boolean {
    const found = this.#found.get(id);
    if (found === undefined) return false;
    const { writer, incarnation, first, last } = found;
    const isHeld = log.heldOf(writer).missing(writer, incarnation, first, last).length === 0;
    return isHeld && done.missing(writer, incarnation, first, last).length > 0;
  }

  /**
   * Reads the log and caches the oldest unfinished event of each group. Returns the groups for which it has not found
   * that event. After finding the events of some groups, it returns early if a new search for only the remaining groups
   * could skip part of the log.
   */
  async #search(log: Log, groups: readonly Unfinished[]) {
    let remaining = groups;
    const offset: ReadOffset = { ...this.#earliestOffsetOf(remaining) };
    let firstFile: string | undefined;
    for await (const batches of log.read(await commonOf(remaining), { offset })) {
      const { file = "", at = 0 } = offset;
      firstFile ??= file;
      const next = this.#earliestOffsetOf(remaining);
      // `remaining` holds the groups whose oldest unfinished event has not been found yet. Once that list has shrunk, a
      // new search for only those groups may be able to skip part of the log. So return, and let the caller search
      // again, in two cases:
      // - Each remaining group has a cached offset, and all these offsets are further on in the log.
      // - A remaining group has no cached offset, and this search has left its first file. The new search skips the
      //   files whose events all remaining groups have finished.
      const canSkip = next === undefined ? file !== firstFile : isLater(next, { file, at });
      if (remaining.length < groups.length && canSkip) return remaining;
      for (const { writer, incarnation, first, last, timeMs } of batches) {
        remaining = remaining.filter(({ id, done }) => {
          if (done.missing(writer, incarnation, first, last).length === 0) return true;
          this.#found.set(id, { writer, incarnation, first, last, timeMs, file, at });
          return false;
        });
        if (remaining.length === 0) return remaining;
      }
    }
    return remaining;
  }

  /**
   * `#found` caches, for each group, the offset in the log at which the group's oldest unfinished event was last found.
   * This method returns the earliest offset among `groups`, or undefined if one of them has no cached offset yet.
   */
  #earliestOffsetOf(groups: readonly Pick<Unfinished, "id">[]): Found | undefined {
    const offsets = groups.flatMap(({ id }) => this.#found.get(id) ?? []);
    if (offsets.length < groups.length) return undefined;
    return offsets.reduce((first, each) => (isLater(first, each) ? each : first));
  }
}

const isLater = (one: { file: string; at: number }, other: { file: string; at: number }): boolean =>
  one.file === other.file ? one.at > other.at : one.file > other.file;

/** Resolves with a position that lists the events that all of these groups have finished processing. */
export async function commonOf([first, ...others]: readonly Pick<Unfinished, "done" | "share">[]): Promise<Position> {
  let common = first?.done.copy() ?? new Position();
  for (const { done, share } of others) {
    await share?.turn();
    common = common.sharedWith(done);
  }
  return common;
}
