/**
 * Finds out how much of a log file was written, without the zeros that a busy log keeps behind its batches (`zeros.ts`).
 * Recovery needs this size after a crash. Backups and checks need it too, because they read the files of a running node.
 * A running node changes no byte before that size.
 */
import { BATCH_BYTES, BATCH_MARKER, batchLength, decodeBatch, HEAD_BYTES, MAX_BATCH_BYTES } from "../batches/batch.js";
import type { DiskFile } from "../disk/disk.js";
import { readFileHead } from "./log-file.js";
import { MAX_ZEROS_BYTES } from "./zeros.js";

/** An event can contain what looks like the start of a batch. The search gives up after this many false starts. */
const MAX_TRIED_BATCHES = 8;

/** Zeros that belong to an intact batch or to the file's head count as written. If in doubt, all bytes count. */
export async function writtenSizeOf(file: DiskFile): Promise<number> {
  const size = await file.size();
  if (size === 0 || (await file.read(size - 1, 1))[0]) return size;
  const from = Math.max(0, size - MAX_ZEROS_BYTES - MAX_BATCH_BYTES);
  const tail = await file.read(from, size - from);
  const filled = tail.findLastIndex(Boolean) + 1;
  let [end, tried] = [filled, 0];
  for (let at = tail.indexOf(BATCH_MARKER); at >= 0; at = tail.indexOf(BATCH_MARKER, at + 1)) {
    const batchEnd = at + HEAD_BYTES > tail.length ? 0 : at + tail.readUInt32BE(at + BATCH_MARKER.length);
    if (batchEnd <= end || batchEnd > tail.length) continue;
    if (++tried > MAX_TRIED_BATCHES) return size;
    if (isBatch(tail.subarray(at, batchEnd))) end = batchEnd;
  }
  const written = Math.max(from + end, (await readFileHead(file))?.length ?? 0);
  return size - written > MAX_ZEROS_BYTES ? size : written;
}

/** Like `writtenSizeOf`, but resolves with undefined if the written bytes end in the middle of a batch. */
export async function wholeSizeOf(file: DiskFile): Promise<number | undefined> {
  const size = await writtenSizeOf(file);
  return (await endsWhole(file, size)) ? size : undefined;
}

/**
 * The numbers of bytes to read from the end of a file, when checking that the file ends with a whole batch. The sizes
 * are tried in turn until the last batch is found. The first size is enough for most batches.
 */
const TAIL_BYTES = [4 * 1024, BATCH_BYTES + HEAD_BYTES, MAX_BATCH_BYTES];

/**
 * Whether a log file ends with a whole batch or holds only its header. A file can end in the middle of a batch if
 * somebody copied it and the copying was interrupted.
 */
export async function endsWhole(file: DiskFile, size: number): Promise<boolean> {
  for (const length of TAIL_BYTES) {
    const tail = await file.read(Math.max(0, size - length), Math.min(size, length));
    for (let at = tail.lastIndexOf(BATCH_MARKER); at >= 0; at = at > 0 ? tail.lastIndexOf(BATCH_MARKER, at - 1) : -1) {
      if (isBatch(tail.subarray(at))) return true;
    }
  }
  return (await readFileHead(file))?.length === size;
}

function isBatch(bytes: Buffer): boolean {
  try {
    return batchLength(bytes) === bytes.length && decodeBatch(bytes) !== undefined;
  } catch {
    return false;
  }
}
