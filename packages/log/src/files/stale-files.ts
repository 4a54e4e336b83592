/**
 * Checks the files that an interrupted compaction has left behind. Normally the log's other files have all their
 * events. In a copy of a running node, or on a damaged disk, a stale file may be the only copy.
 */
import { Incarnations } from "../positions/incarnations.js";
import { Position } from "../positions/position.js";
import { type LogDisk, type LogFile, withLogFile } from "./log-file.js";
import { checkFile, recordBatch } from "./recovery.js";

/** Returns the events of the stale files that are in none of `files`, and that were not deleted on purpose. */
export async function onlyInStale(
  disk: LogDisk,
  stale: readonly string[],
  files: readonly LogFile[],
  deleted: Position,
): Promise<Position> {
  const eventsIn = async (file: LogFile) => {
    const events = new Position(new Incarnations(disk.known));
    await checkFile(disk, file, new Position(), (batch) => recordBatch(events, batch));
    return events;
  };
  const only = new Position(new Incarnations(disk.known));
  for (const name of stale)
    only.merge(await eventsIn({ name, size: await withLogFile(disk, name, (file) => file.size()) }));
  only.removeAll(deleted);
  for (const file of files) if (only.count > 0) only.removeAll(await eventsIn(file));
  return only;
}
