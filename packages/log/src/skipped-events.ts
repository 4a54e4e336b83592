/** Finds the events that a reader skips because of its option `last` or `since`, on the disk and in the archive. */
import type { Arrivals } from "./files/commit-queue.js";
import type { HistoryOptions, LogArchive } from "./files/history.js";
import { type Beginning, type LeftOut, leftOut } from "./files/left-out.js";
import type { Damage } from "./files/log-file.js";
import type { LogFiles } from "./files/log-files.js";
import type { OpenLog } from "./open-log.js";
import { Incarnations } from "./positions/incarnations.js";
import { Position } from "./positions/position.js";

/** `recent` holds the batches that have arrived lately. Those that arrived after the reader's request are not skipped. */
export async function skippedEvents(
  { options, files }: OpenLog,
  archive: LogArchive | undefined,
  recent: Arrivals,
  beginning: Beginning & HistoryOptions,
): Promise<Position> {
  const askedAtMs = options.clock.nowMs() - (beginning.askedMsAgo ?? 0);
  if (archive !== undefined) await archive.ready(beginning);
  const sinceMs = beginning.askedMsAgo === undefined ? options.clock.nowMs() : askedAtMs;
  const arrivals = [...recent.since(sinceMs)];
  const lost = archive?.lost.without(files.seen) ?? new Position();
  let { left, wanted, fromMs } = await searchFiles(files, beginning, files.seen.copy());
  if (lost.count > 0) left.merge(lost);
  // The reader skips older missing events too, so that their loss does not concern it when it resumes later.
  for (const { events, toMs } of files.records.missing) if (toMs < fromMs) left.merge(events.trimmed());
  if (archive !== undefined && wanted > 0) {
    await files.deletions.removed;
    const deleted = left.sharedWith(files.deleted).rebasedOn(new Incarnations(files.seen.incarnations));
    deleted.merge(lost);
    if (deleted.count > 0)
      left = left.without(await archive.wantedOf(deleted, { ...beginning, last: wanted })).trimmed();
  }
  for (const { writer, incarnation, first, last } of arrivals) left.remove(writer, incarnation, first, last);
  return left;
}

/**
 * Searches the log's files for the events that a reader skips because of its option `last` or `since`. `asked` holds
 * the events that the log had seen at the time of the reader's request. Events that arrive later are never skipped.
 */
async function searchFiles(files: LogFiles, beginning: Beginning, asked: Position): Promise<LeftOut> {
  const report = (damage: Damage) => files.report(damage);
  for (let seen = asked, failures = 0; ; seen = files.seen.copy()) {
    const { all, disk, indexes } = files;
    try {
      const found = await leftOut({ disk, files: [...all], indexes, report }, beginning, seen);
      if (seen !== asked) found.left.removeAll(seen.without(asked));
      return found;
    } catch (error) {
      // If files were deleted during the search, try again with the current files.
      if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
      await files.checkMissing();
      if (all.every((file) => files.all.includes(file)) && ++failures > 1) throw error;
    }
  }
}
