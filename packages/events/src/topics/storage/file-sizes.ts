/** How large logs and their files may become. Small devices have small disks, and a log deletes only whole files. */
import type { DiskSpace } from "@meshwork/log";
import type { KeepLimits } from "../../api/types.js";

const MAX_OWN_BYTES = 1024 ** 3;
const MAX_OWN_SHARE = 0.25;
const MAX_FILE_BYTES = 64 * 1024 ** 2;
/** The minimum size limit of a log file. Each file begins with a position, which alone can take 400 kB. */
const MIN_FILE_BYTES = 1024 ** 2;
/**
 * The file size of a compacted topic. It is small because compaction skips the newest file, so old values stay there.
 */
const COMPACT_FILE_BYTES = 2 * 1024 ** 2;
/** The largest file size with `whenFull: "delete"`, so that deleting one file does not cost much history. */
const YIELDING_FILE_BYTES = 16 * 1024 ** 2;
/** A log that is as large as its limit has this many files. */
const FILES_PER_LIMIT = 8;

/** Returns how many bytes of a topic a node stores until a keeper has the events. */
export function ownBytesOn(space: DiskSpace | undefined): number {
  // If the file system does not tell its size, a failed write shows when it is full.
  const { sizeBytes = Number.POSITIVE_INFINITY } = space ?? {};
  return Math.min(MAX_OWN_BYTES, MAX_OWN_SHARE * sizeBytes);
}

/** `limits` is undefined for a node that does not keep the topic. */
export function fileBytesFor(ownBytes: number, limits: KeepLimits | undefined, lacksInodes = false): number {
  if (limits?.compact) return COMPACT_FILE_BYTES;
  // Use large files, because the topic has to reach its limit with the few inodes that it already has.
  if (lacksInodes && limits?.bytes !== undefined) return Math.min(MAX_FILE_BYTES, limits.bytes / 2);
  const bytes = limits === undefined ? ownBytes : (limits.bytes ?? 4 * ownBytes);
  const most =
    limits?.whenFull === "delete" ? Math.min(YIELDING_FILE_BYTES, ownBytes / FILES_PER_LIMIT) : MAX_FILE_BYTES;
  // A writer frees only closed files, so its limit has to hold two files.
  const least = limits === undefined ? Math.min(MIN_FILE_BYTES, ownBytes / 2) : MIN_FILE_BYTES;
  return Math.max(least, Math.min(most, bytes / FILES_PER_LIMIT));
}
