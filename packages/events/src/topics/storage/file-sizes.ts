/**
 * Computes the size limits of logs and their files. A log deletes only whole files, so a small disk or a small
 * retention limit needs small files.
 */
import type { DiskSpace } from "@meshwork/log";
import type { KeepLimits } from "../../api/types.js";

const MAX_OWN_BYTES = 1024 ** 3;
const MAX_OWN_SHARE = 0.25;
const MAX_FILE_BYTES = 64 * 1024 ** 2;
/**
 * The size limit of a log file is normally at least this large. Each file's header holds a position that lists all
 * earlier events, and that position alone can take 400 kB.
 */
const MIN_FILE_BYTES = 1024 ** 2;
/**
 * The size limit of a log file in a compacted topic. Compaction skips the newest file, so a small limit keeps down the
 * number of outdated values in that file.
 */
const COMPACT_FILE_BYTES = 2 * 1024 ** 2;
/**
 * The maximum size of a log file if the topic has `whenFull: "delete"`. The size is small, so that few events are lost
 * when a file is deleted.
 */
const YIELDING_FILE_BYTES = 16 * 1024 ** 2;
/** A log that is as large as its limit has this many files. */
const FILES_PER_LIMIT = 8;

/** Returns the size limit of a writer's local log, which buffers a topic's events until a keeper has them. */
export function ownBytesOn(space: DiskSpace | undefined): number {
  // If the file system does not report its size, only `MAX_OWN_BYTES` applies. A full disk then shows up as a failed
  // write.
  const { sizeBytes = Number.POSITIVE_INFINITY } = space ?? {};
  return Math.min(MAX_OWN_BYTES, MAX_OWN_SHARE * sizeBytes);
}

/** Returns the size limit of one log file. `limits` is undefined if this node does not keep the topic. */
export function fileBytesFor(ownBytes: number, limits: KeepLimits | undefined, lacksInodes = false): number {
  if (limits?.compact) return COMPACT_FILE_BYTES;
  // A disk that is short of inodes can hold only few more files. Use large files, so that the topic can still grow to
  // its size limit.
  if (lacksInodes && limits?.bytes !== undefined) return Math.min(MAX_FILE_BYTES, limits.bytes / 2);
  const bytes = limits === undefined ? ownBytes : (limits.bytes ?? 4 * ownBytes);
  const most =
    limits?.whenFull === "delete" ? Math.min(YIELDING_FILE_BYTES, ownBytes / FILES_PER_LIMIT) : MAX_FILE_BYTES;
  // A writer cannot delete the file that it is appending to, so at least two files must fit into its size limit.
  const least = limits === undefined ? Math.min(MIN_FILE_BYTES, ownBytes / 2) : MIN_FILE_BYTES;
  return Math.max(least, Math.min(most, bytes / FILES_PER_LIMIT));
}
