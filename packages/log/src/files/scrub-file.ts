/**
 * Reads one file of an open log, and finds the events that it should hold and does not. The head of the next file lists
 * these events, so the check also notices a file that was cut between two batches or replaced with an older version.
 */

import type { Batch } from "../batches/batch.js";
import { Position } from "../positions/position.js";
import { type ChunkPace, withLogFile } from "./log-file.js";
import type { LogFiles } from "./log-files.js";
import { snapshotOf } from "./losses.js";
import { recordBatch } from "./recovery.js";
import { SignatureRepairs } from "./signature-repairs.js";

const CHUNK_BYTES = 256 * 1024;

/**
 * Marks the events that the file has lost as missing, so that the node pulls them again. Awaits `pause` with the size
 * of each chunk before it reads that chunk. Resolves with the names of the files that it has repaired in place. Rejects
 * if `pause` rejects, if the whole disk fails, or if a repair cannot be written.
 */
export async function scrubFile(
  log: LogFiles,
  name: string,
  pause: (bytes: number) => Promise<void>,
): Promise<string[]> {
  const { disk, files, seen } = snapshotOf(log.disk, log.all, log.seen);
  const index = files.findIndex((file) => file.name === name);
  if (index < 0) return [];
  const pace: ChunkPace = {
    chunkBytes: CHUNK_BYTES,
    beforeChunk: (left) => pause(Math.min(left, CHUNK_BYTES)),
    beforeLargeBatch: pause,
    turn: () => undefined,
    afterChunk: () => undefined,
  };
  const found = new Position();
  const next = files[index + 1];
  const { size } = files[index]!;
  const repairs = new SignatureRepairs(disk);
  const take = (batch: Batch, at: number): void => {
    recordBatch(found, batch);
    repairs.add(batch, at);
  };
  try {
    const expected = next === undefined ? seen : await withLogFile(disk, next.name, async ({ head }) => head?.before);
    const { hasHead, isDamaged } = await withLogFile(repairs.disk, name, async (file) => {
      // The oldest head should list only events that the log has deleted, or has once lost.
      if (file.head !== undefined) found.merge(index > 0 ? file.head.before : file.head.before.sharedWith(log.lost));
      const { damage, end } = await file.readAll(size, take, undefined, pace);
      return { hasHead: file.head !== undefined, isDamaged: damage.length > 0 || end < size };
    });
    // Retention or a compaction may have removed the file while it was read.
    if (!log.all.some((file) => file.name === name)) return [];
    const missing = expected?.without(found).sharedWith(log.seen).without(log.deleted);
    // Without both heads, only a scan of the neighbouring files can tell which events are lost. A damaged last file
    // needs a scan too, which makes the log continue in a new file.
    if (next === undefined && (isDamaged || !hasHead)) log.report({ file: name, at: 0, bytes: 0 });
    if (!hasHead || missing === undefined || missing.count > 0) log.scans.rescan(name);
    return await repairs.store(name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    await log.checkMissing();
    return [];
  } finally {
    await log.countLosses();
  }
}
