/**
 * Notices that another program has changed the file to which a log appends. `mv`, `rsync` and editors put another file
 * in its place, while `cp` and `truncate` overwrite the file itself.
 */
import { type Disk, type DiskFile, withFile } from "../disk/disk.js";
import type { LogFile } from "./log-file.js";

/** This many bytes at the start of a batch tell it from every other batch. */
const SAMPLE_BYTES = 256;

/** Whether the name now belongs to another file than the one that is open as `handle`. */
export function isReplaced(disk: Pick<Disk, "open">, name: string, handle: DiskFile): Promise<boolean> {
  const differs = async (named: DiskFile) => (await named.identity?.()) !== (await handle.identity?.());
  return withFile(disk, name, differs).catch(() => false);
}

/**
 * Remembers a few bytes of the first write after each check. The file's size alone would not show that a busy file was
 * cut, because the next write makes the file as long as before.
 */
export class WriteSample {
  #sample: { readonly file: LogFile; readonly at: number; readonly bytes: Buffer } | undefined;
  #isChecked = true;

  onWritten(file: LogFile, at: number, batch: Uint8Array | undefined): void {
    if (batch === undefined || (!this.#isChecked && this.#sample?.file === file)) return;
    this.#sample = { file, at, bytes: Buffer.from(batch.subarray(0, SAMPLE_BYTES)) };
    this.#isChecked = false;
  }

  async isOverwritten(file: LogFile, handle: DiskFile): Promise<boolean> {
    const sample = this.#sample;
    this.#isChecked = true;
    if ((await handle.size()) < file.size) return true;
    return sample?.file === file && !sample.bytes.equals(await handle.read(sample.at, sample.bytes.length));
  }
}
