/** How large logs and their files may become. Small devices have small disks, and a log deletes only whole files. */
import type { Folder } from "@meshwork/log";
import type { KeepLimits } from "../../api/types.js";

const MAX_OWN_BYTES = 1024 ** 3;
const MAX_OWN_SHARE = 0.25;
const MAX_FILE_BYTES = 64 * 1024 ** 2;
/** A file begins with a position, which can have 400 kB. */
const MIN_FILE_BYTES = 1024 ** 2;
/** A compaction leaves the newest file as it is, so this many bytes of old values can stay. */
const COMPACT_FILE_BYTES = 2 * 1024 ** 2;
/** A log that is as large as its limit has this many files. */
const FILES_PER_LIMIT = 8;

/** Returns how many bytes of a topic a node stores until a keeper has the events. */
export function ownBytesOn(folder: Pick<Folder, "spaceSync">): number {
  // If the file system does not tell its size, a failed write shows when it is full.
  const { sizeBytes = Number.POSITIVE_INFINITY } = folder.spaceSync() ?? {};
  return Math.min(MAX_OWN_BYTES, MAX_OWN_SHARE * sizeBytes);
}

/** `limits` is undefined for a node that does not keep the topic. */
export function fileBytesFor(ownBytes: number, limits: KeepLimits | undefined): number {
  if (limits?.compact) return COMPACT_FILE_BYTES;
  const bytes = limits === undefined ? ownBytes : (limits.bytes ?? 4 * ownBytes);
  return Math.min(MAX_FILE_BYTES, Math.max(MIN_FILE_BYTES, bytes / FILES_PER_LIMIT));
}
