/**
 * Repairs the batches of one file whose signature does not match its checksum. Either the checksum is damaged, or this
 * node has written the batch and can sign it again. A read works around both faults, but only in memory. A check or a
 * backup cannot do that, so the right bytes have to reach the disk.
 *
 * A repair overwrites only a signature that is already invalid, so an interrupted repair makes nothing worse.
 *
 * The scrub of one file owns an instance, which holds `HEAD_BYTES` for each such batch.
 */
import { type Batch, HEAD_BYTES } from "../batches/batch.js";
import { withFile } from "../disk/disk.js";
import type { LogDisk } from "./log-file.js";
import { replaceSums, SIGNATURE, sumsOf } from "./signature-sums.js";

export class SignatureRepairs {
  /** Read the file through this disk, and pass each batch to `add`. */
  readonly disk: LogDisk;
  readonly #doubted = new WeakSet<Batch>();
  /** The right first bytes of the batches, by their offsets. */
  readonly #heads = new Map<number, Buffer>();

  constructor(disk: LogDisk) {
    const { isSigned, resign } = disk;
    const doubt = <T extends Batch | undefined>(batch: T): T => {
      if (batch !== undefined) this.#doubted.add(batch);
      return batch;
    };
    this.disk = {
      ...disk,
      isSigned: isSigned && ((batch) => isSigned(doubt(batch))),
      resign: (batch) => doubt(resign?.(batch)),
    };
  }

  add(batch: Batch, at: number): void {
    if (this.#doubted.has(batch)) this.#heads.set(at, Buffer.from(batch.bytes.subarray(0, HEAD_BYTES)));
  }

  /** Resolves with the names of the files that it has changed. */
  async store(name: string): Promise<string[]> {
    if (this.#heads.size === 0) return [];
    const changed = new Set<string>();
    await withFile(this.disk, name, async (file) => {
      for (const [at, head] of this.#heads) {
        const stored = await file.read(at, HEAD_BYTES);
        // The scrub of a file takes minutes, in which somebody may have replaced the file.
        const isSameBatch = stored.subarray(SIGNATURE.to).equals(head.subarray(SIGNATURE.to));
        if (!isSameBatch || stored.equals(head)) continue;
        await file.write(head.subarray(SIGNATURE.from, SIGNATURE.to), at + SIGNATURE.from);
        changed.add(name);
      }
    });
    if (await replaceSums(this.disk, name, this.#heads)) changed.add(sumsOf(name));
    return [...changed];
  }
}
