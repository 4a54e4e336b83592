/**
 * A deletion has to write a little before it frees anything: a record, the head of a new file, or the events that a
 * compaction keeps. On a disk without a free byte or inode, the indexes and checksums give up their room for that write.
 * On a disk without inodes, they also make way for further files of events. A log works without them,
 * as it does with the files of earlier versions.
 */
import type { Disk } from "../disk/disk.js";
import { isNoSpace } from "../disk/no-space.js";
import { indexNameOf } from "../indexes/index-format.js";
import { logNames } from "./file-names.js";
import { sumsOf } from "./signature-sums.js";

/** A disk without inodes refuses to open a new file. A disk without bytes refuses only the write. */
export const isNoInode = (error: unknown): boolean =>
  isNoSpace(error) && (error as NodeJS.ErrnoException).syscall === "open";

/** Runs the work. While the disk is too full for it, removes ever more of these files, the oldest first. */
export async function withSpareRoom<T>(
  disk: Pick<Disk, "list" | "remove">,
  work: () => Promise<T>,
  isLack = isNoSpace,
): Promise<T> {
  for (let count = 1; ; count *= 4) {
    try {
      return await work();
    } catch (error) {
      if (!isLack(error)) throw error;
      const names = new Set(await disk.list());
      const spare = (await logNames(disk)).current
        .flatMap((name) => [indexNameOf(name), sumsOf(name)])
        .filter((name) => names.has(name));
      // A retry can write such files again, so the number of files also limits the number of tries.
      if (spare.length === 0 || count > 4 * names.size) throw error;
      for (const name of spare.slice(0, count)) await disk.remove(name);
    }
  }
}
