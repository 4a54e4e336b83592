/**
 * Reads one file of an open log, and finds the events that it should hold and does not. The head of the next file lists
 * these events, so the check also notices a file that was cut between two batches or replaced with an older version.
 */
import { Position } from "../positions/position.js";
import { type ChunkPace, withLogFile } from "./log-file.js";
import type { LogFiles } from "./log-files.js";
import { snapshotOf } from "./losses.js";
import { recordBatch } from "./recovery.js";

const CHUNK_BYTES = 256 * 1024;

/**
 * Marks the events that the file has lost as missing, so that the node pulls them again. Awaits `pause` with the size
 * of each chunk before it reads that chunk. Rejects if `pause` rejects, or if the whole disk fails.
 */
export async function scrubFile(log: LogFiles, name: string, pause: (bytes: number) => Promise<void>): Promise<void> {
  const { disk, files, seen } = snapshotOf(log.disk, log.all, log.seen);
  const index = files.findIndex((file) => file.name === name);
  if (index < 0) return;
  const pace: ChunkPace = {
    chunkBytes: CHUNK_BYTES,
    beforeChunk: (left) => pause(Math.min(left, CHUNK_BYTES)),
    beforeLargeBatch: pause,
    turn: () => undefined,
    afterChunk: () => undefined,
  };
  const found = new Position();
  const next = files[index + 1];
  try {
    const expected = next === undefined ? seen : await withLogFile(disk, next.name, async ({ head }) => head?.before);
    const hasHead = await withLogFile(disk, name, async (file) => {
      if (file.head !== undefined) found.merge(file.head.before);
      await file.readAll(files[index]!.size, (batch) => recordBatch(found, batch), undefined, pace);
      return file.head !== undefined;
    });
    // Retention or a compaction may have removed the file while it was read.
    if (!log.all.some((file) => file.name === name)) return;
    const absent = expected?.without(found).sharedWith(log.seen).without(log.deleted);
    // Without both heads, only a scan of the neighbouring files can tell which events are lost.
    if (!hasHead) log.report({ file: name, at: 0, bytes: 0 });
    else if (absent === undefined || absent.count > 0) log.scans.rescan(name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    await log.checkMissing();
  } finally {
    await log.countLosses();
  }
}
