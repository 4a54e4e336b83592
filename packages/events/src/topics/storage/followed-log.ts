/**
 * Gives a part what it needs to follow the arrivals in a topic's log (`Log.following`), and to keep files beside it.
 * These files are backed up and deleted with the topic.
 *
 * The object is a view of one open replica, holds nothing itself, and needs no `close`.
 */
import { type Folder, type Log, Position } from "@meshwork/log";
import type { OwnStamps } from "../../time/own-stamps.js";
import type { Replica } from "./replica.js";

export interface FollowedLog {
  readonly log: Log;
  readonly folder: Folder;
  readonly stamps: Pick<OwnStamps, "mayCorrect" | "correctedAtMs" | "settled"> | undefined;
  isKept(): boolean;
  isCompacted(): boolean;
  /** Whether the archive may have old events of which the log does not know yet. */
  isBehindArchive(): boolean;
  /** Returns the events that were deleted on purpose, and that the archive is certain not to have either. */
  gone(): Position;
}

export function followedLogOf(replica: Replica, folder: Folder): FollowedLog {
  const { log, archive, stamps } = replica;
  return {
    log,
    folder,
    stamps,
    isKept: () => replica.limits !== undefined,
    isCompacted: () => replica.limits?.compact === true,
    isBehindArchive: () => archive?.isBehind === true,
    gone: () => {
      if (archive === undefined) return replica.archiveFailure === undefined ? log.deleted.copy() : new Position();
      const { view } = archive.catalog;
      if (view === undefined) return new Position();
      // The events of a lost object are not readable either, but the object may be restored.
      return view.losses.length === 0 ? log.deleted.without(view.readable) : log.deleted.sharedWith(view.expired);
    },
  };
}
