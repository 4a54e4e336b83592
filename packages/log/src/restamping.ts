/**
 * Corrects the times of events that this node has written and that no other node has yet.
 *
 * 1. `prepare` writes a corrected copy beside each file with such events. The log ignores these copies.
 * 2. The caller records on disk that the copies are complete.
 * 3. `replace` renames each copy over its file. After a crash, the caller calls it again if it finds its record, and
 *    otherwise calls `discard`. No event is therefore corrected twice.
 *
 * A file keeps its name, its size and the offset of each batch. The bound of the log's end, the offsets of readers and
 * earlier versions of meshwork therefore notice nothing. Appends go on meanwhile, in a new file.
 *
 * `Log.restamp` creates an instance for one correction, which holds one chunk of a file in memory.
 */
import type { Batch } from "./batches/batch.js";
import { type Disk, ignoreMissing, withFile } from "./disk/disk.js";
import type { Folder } from "./disk/folder.js";
import { SMALL_CHUNKS } from "./files/compaction.js";
import { type LogFile, withLogFile } from "./files/log-file.js";
import { headOf } from "./files/losses.js";
import { SumsWriter, sumsOf } from "./files/signature-sums.js";
import type { OpenLog } from "./open-log.js";
import { countOf } from "./positions/ranges.js";
import { restamper, type TimeShift } from "./restamped-batches.js";

const SUFFIX = ".restamped";

export class Restamping {
  readonly #open: OpenLog;
  readonly #disk: Disk;
  readonly #writer: string;
  readonly #checkOpen: () => void;

  constructor(open: OpenLog, writer: string, checkOpen: () => void) {
    this.#open = open;
    this.#disk = open.options.disk;
    this.#writer = writer;
    this.#checkOpen = checkOpen;
  }

  /** Rejects if a file is damaged, or if `checkRoom` rejects for the size of the copies. */
  async prepare(shifts: readonly TimeShift[], checkRoom: (bytes: number) => Promise<void>): Promise<void> {
    const { files, options } = this.#open;
    await this.discard();
    const affected = await this.#filesWith(shifts);
    await checkRoom(affected.reduce((sum, { size }) => sum + size, 0));
    await files.beginFile();
    if (affected.includes(files.all.at(-1)!)) throw new Error("the log cannot begin a new file");
    const restamp = restamper(options, shifts);
    for (const file of affected) await this.#copy(file, restamp);
  }

  /** Returns the newest files, back to the one whose header lists none of the events. */
  async #filesWith(shifts: readonly TimeShift[]): Promise<LogFile[]> {
    const { all, disk } = this.#open.files;
    const found: LogFile[] = [];
    for (const file of all.toReversed()) {
      found.unshift(file);
      const before = await headOf(disk, file);
      const isLater = ({ incarnation, first, last }: TimeShift) =>
        before !== undefined && countOf(before.missing(this.#writer, incarnation, first, last)) > last - first;
      if (shifts.every(isLater)) break;
    }
    return found;
  }

  async #copy({ name, size }: LogFile, restamp: (batch: Batch) => Batch): Promise<void> {
    const copies: Pick<Disk, "open" | "create"> = {
      open: (original) => this.#disk.open(original + SUFFIX),
      create: (original, content) => this.#disk.create(original + SUFFIX, content),
    };
    const sums = new SumsWriter(copies, name);
    await withLogFile(this.#open.files.disk, name, async (file) => {
      const copy = await copies.create(name, await withFile(this.#disk, name, (raw) => raw.read(0, file.firstBatchAt)));
      try {
        for (let at = file.firstBatchAt; at < size; ) {
          this.#checkOpen();
          const { batches, damagedBytes } = await file.read(at, size, SMALL_CHUNKS);
          if (damagedBytes > 0) throw new Error(`${name} is damaged`);
          const parts = batches.map((batch) => restamp(batch).bytes);
          await copy.write(parts, at);
          for (const bytes of parts) {
            sums.add(at, { bytes });
            at += bytes.length;
          }
        }
      } finally {
        await sums.flush();
        await copy.close();
      }
    });
  }

  async replace(folder: Pick<Folder, "rename">): Promise<void> {
    const { files, handles } = this.#open;
    const names = await this.#disk.list();
    for (const file of files.all.slice(0, -1)) {
      const { name } = file;
      if (!names.includes(name + SUFFIX)) continue;
      // A restore may have put another file under this name since the crash.
      if ((await withFile(this.#disk, name + SUFFIX, (copy) => copy.size())) !== file.size) continue;
      await files.indexes.remove(name);
      const rename = async () => {
        await folder.rename(sumsOf(name) + SUFFIX, sumsOf(name)).catch(ignoreMissing);
        await folder.rename(name + SUFFIX, name);
        file.newest = undefined;
      };
      await files.betweenWrites(() => handles.withoutReaders(name, rename));
      // A search may have indexed the old file again meanwhile.
      await files.indexes.remove(name);
    }
    await this.discard();
    await files.newestTime.search();
  }

  async discard(): Promise<void> {
    for (const name of await this.#disk.list()) if (name.endsWith(SUFFIX)) await this.#disk.remove(name);
  }
}
