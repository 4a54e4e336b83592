/**
 * The names of a log's files. `0000000012.log` is the twelfth file: its sequence number is 12. `0000000012.3.log` is
 * the file that the third compaction wrote to replace it. Earlier versions of meshwork ignore names of the second form,
 * and pull the events of such files from other nodes.
 *
 * A compaction replaces the oldest files with the same or a smaller number of new files. The new files reuse the
 * highest sequence numbers of the replaced files: for example, new files 4 and 5 replace old files 1 to 5. A compaction
 * works in three steps:
 *
 * 1. It writes all new files, ending with the file that has the highest sequence number (5 in the example).
 * 2. It removes the old file that has this sequence number.
 * 3. It removes the other old files.
 *
 * If the last of the new files has the same sequence number as an old file that still exists, the compaction was
 * interrupted before step 2. The new files may then be incomplete, so the log uses the old files.
 */
import type { Disk } from "../disk/disk.js";
import { sumsOf } from "./signature-sums.js";

const NAME = /^(\d{10})(?:\.(\d+))?\.log$/;

/** Returns a file's sequence number as a zero-padded string, so that comparing the strings orders the files. */
export const sequenceOf = (name: string): string => name.slice(0, 10);

const generationOf = (name: string): number => Number(NAME.exec(name)?.[2] ?? 0);

export const isLogName = (name: string): boolean => NAME.test(name);

export const isCompacted = (name: string): boolean => generationOf(name) > 0;

export function nextName(name: string | undefined): string {
  return `${String(Number.parseInt(name ?? "0", 10) + 1).padStart(10, "0")}.log`;
}

/**
 * Returns the name of the file that replaces `name` in the next compaction. `names` must list all files in the log's
 * folder.
 */
export function replacementOf(name: string, names: readonly string[]): string {
  return `${sequenceOf(name)}.${Math.max(...names.map(generationOf)) + 1}.log`;
}

export interface LogNames {
  /** The valid files, ordered by sequence number. */
  readonly current: readonly string[];
  /** The files that interrupted compactions have left behind. */
  readonly stale: readonly string[];
}

export async function logNames(disk: Pick<Disk, "list">): Promise<LogNames> {
  let left = (await disk.list()).filter((name) => NAME.test(name)).sort();
  const current: string[] = [];
  const stale: string[] = [];
  while (left.length > 0) {
    const newest = Math.max(...left.map(generationOf));
    const made = left.filter((name) => generationOf(name) === newest);
    const others = left.filter((name) => generationOf(name) !== newest);
    const last = sequenceOf(made.at(-1)!);
    const isComplete = !others.some((name) => sequenceOf(name) === last);
    const isReplaced = (name: string) => isComplete && sequenceOf(name) < last;
    (isComplete ? current : stale).push(...made);
    stale.push(...others.filter(isReplaced));
    left = others.filter((name) => !isReplaced(name));
  }
  return { current: current.sort(), stale };
}

/**
 * Removes a log file and the file with its checksums. The checksum file may be missing, because earlier versions of
 * meshwork write none.
 */
export async function removeLogFile(disk: Pick<Disk, "remove">, name: string): Promise<void> {
  await disk.remove(name);
  await disk.remove(sumsOf(name)).catch(() => {});
}
