/**
 * Frees space on a full disk by removing index and checksum files. A log works without these files.
 *
 * The space is needed because the log has to write something before it can delete events. Depending on the operation,
 * it writes a list of the events that it lacks, the header of a new file, or the events that a compaction keeps. If the
 * disk has run out of inodes, index and checksum files are also removed so that new log files can be created.
 */
import type { Disk } from "../disk/disk.js";
import { isNoSpace } from "../disk/no-space.js";
import { indexNameOf } from "../indexes/index-format.js";
import { logNames } from "./file-names.js";
import { sumsOf } from "./signature-sums.js";

/**
 * Whether the error means that the disk has no free inodes. Without free inodes, `open` fails for a new file. Without
 * free bytes, only the later `write` fails.
 */
export const isNoInode = (error: unknown): boolean =>
  isNoSpace(error) && (error as NodeJS.ErrnoException).syscall === "open";

/**
 * Runs `work`, and retries it while it fails for lack of space. Before each retry, it removes a growing number of index
 * and checksum files, the oldest first.
 */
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
      // Give up if no index or checksum files are left to remove. Also limit the number of retries, because each retry
      // can create new files of these kinds.
      if (spare.length === 0 || count > 4 * names.size) throw error;
      for (const name of spare.slice(0, count)) await disk.remove(name);
    }
  }
}
