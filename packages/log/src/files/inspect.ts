/** Reads all files of a log without changing them. This also works while the log's node runs. */
import type { Batch } from "../batches/batch.js";
import type { Disk } from "../disk/disk.js";
import { Position } from "../positions/position.js";
import { logNames, nextName, sequenceOf } from "./file-names.js";
import { type Damage, withLogFile } from "./log-file.js";
import { checkFile } from "./recovery.js";

export interface LogSummary {
  readonly files: number;
  readonly bytes: number;
  readonly events: number;
  readonly writers: number;
  /**
   * The number of branches, not counting the first branch of each writer. Restored backups and cloned disks create
   * these extra branches.
   */
  readonly forks: number;
  readonly damage: readonly Damage[];
}

export async function inspectLog(disk: Disk, onBatch?: (batch: Batch) => void): Promise<LogSummary> {
  const { current: names } = await logNames(disk);
  const seen = new Position();
  const damage: Damage[] = [];
  let [files, bytes, events] = [0, 0, 0];
  let expected: string | undefined;
  for (const [index, name] of names.entries()) {
    try {
      const size = await withLogFile(disk, name, (file) => file.size());
      const found = await checkFile(disk, { name, size }, seen, (batch) => {
        events += batch.last - batch.first + 1;
        onBatch?.(batch);
      });
      files++;
      bytes += size;
      if (expected !== undefined && sequenceOf(expected) !== sequenceOf(name))
        damage.push({ file: expected, at: 0, bytes: 0 });
      expected = nextName(name);
      // An incomplete end of the last file is not damage: a node may be writing there, or was killed during a write.
      const isEnd = (each: Damage) =>
        index === names.length - 1 && each.at + each.bytes === size && each.isWhole !== true;
      damage.push(...found.filter((each) => !isEnd(each)));
    } catch (error) {
      // Skip a file that no longer exists, because a running node may delete old files during the inspection.
      if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
      expected = undefined;
    }
  }
  const writers = [...seen.writers];
  const forks = writers.reduce((sum, writer) => sum + seen.endsOf(writer).length - 1, 0);
  return { files, bytes, events, writers: writers.length, forks, damage };
}
