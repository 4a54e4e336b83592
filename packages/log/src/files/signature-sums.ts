/**
 * The hash of a batch does not cover its signature, so the log keeps a checksum of each signature.
 *
 * Each file of a log has a checksum file beside it, such as `0000000001.sums`. For each batch, that file holds the
 * batch's offset (4 bytes), the beginning of its hash (4 bytes) and the checksum (4 bytes). Checksums that were lost in
 * a crash are computed again from the batches on disk.
 *
 * Files written by earlier versions have no checksums. In those files, the log does not notice a damaged signature.
 * Readers then receive a batch with an invalid signature, and try another keeper.
 */
import { type Batch, HEAD_BYTES } from "../batches/batch.js";
import { type Disk, ignoreMissing, withFile } from "../disk/disk.js";

const ENTRY_BYTES = 12;
/**
 * The binary search in a checksum file stops when only this many entries remain, because reading them all costs about
 * as much as one more search step.
 */
const FEW_ENTRIES = 2_048;
/** The maximum number of checksums that wait in memory, for each file that is being written. */
export const MAX_BUFFERED_SUMS = 512;
export const SIGNATURE = { from: 8, to: 72 } as const;
const PRIME = 0x01000193;
const NO_ENTRIES: Buffer = Buffer.alloc(0);

export const sumsOf = (name: string): string => name.replace(/\.log$/, ".sums");

export class SignatureSums {
  readonly #bytes: Buffer;
  #next = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  /**
   * Reads the checksums of the batches whose offsets in the log file lie between `from` and `to`. The result may
   * include the checksums of other batches too.
   */
  static async read(disk: Pick<Disk, "open">, name: string, from = 0, to = Number.POSITIVE_INFINITY) {
    const file = await disk.open(sumsOf(name)).catch(ignoreMissing);
    if (file === undefined) return undefined;
    try {
      const size = await file.size();
      let [low, high] = [0, Math.floor(size / ENTRY_BYTES)];
      while (from > 0 && high - low > FEW_ENTRIES) {
        const middle = Math.floor((low + high) / 2);
        const entry = await file.read(ENTRY_BYTES * middle, ENTRY_BYTES);
        if (entry.length === ENTRY_BYTES && entry.readUInt32BE() < from) low = middle;
        else high = middle;
      }
      const wantedBytes = ENTRY_BYTES * (FEW_ENTRIES + Math.ceil((to - from) / HEAD_BYTES) + 1);
      return new SignatureSums(await file.read(ENTRY_BYTES * low, Math.min(wantedBytes, size - ENTRY_BYTES * low)));
    } finally {
      await file.close();
    }
  }

  get bytes(): Buffer {
    return this.#bytes;
  }

  /** The offset of the last batch that has a checksum, or -1 if there are no checksums. */
  get lastAt(): number {
    return this.#bytes.length < ENTRY_BYTES ? -1 : this.#bytes.readUInt32BE(lastEntry(this.#bytes));
  }

  /** Whether the last checksum belongs to this batch. */
  isLast({ bytes }: Batch): boolean {
    const at = lastEntry(this.#bytes);
    return this.#bytes.compare(bytes, SIGNATURE.to, SIGNATURE.to + 4, at + 4, at + 8) === 0;
  }

  get withoutLast(): SignatureSums {
    return new SignatureSums(this.#bytes.subarray(0, lastEntry(this.#bytes)));
  }

  /**
   * Whether the signature of this batch may have changed on the disk. With `doubtsOthers`, a checksum that names another
   * batch counts too. This is fastest if batches are checked in order.
   */
  isDamaged(at: number, { bytes }: Batch, doubtsOthers = false): boolean {
    // The search resumes where the previous search ended. Searching all entries for each batch would take longer than
    // all other work of a reader.
    while (this.#next > 0 && this.#batchOffsetOf(this.#next - ENTRY_BYTES) >= at) this.#next -= ENTRY_BYTES;
    while (this.#batchOffsetOf(this.#next) < at) this.#next += ENTRY_BYTES;
    if (this.#batchOffsetOf(this.#next) !== at) return false;
    // Each checksum is stored with the first bytes of its batch's hash. If these bytes do not match this batch, they are
    // damaged, or a restored backup has put a different batch at the same offset of the log file.
    const isSame = wordAt(this.#bytes, this.#next + 4) === wordAt(bytes, SIGNATURE.to);
    return isSame ? this.#bytes.readInt32BE(this.#next + 8) !== sumOf(bytes) : doubtsOthers;
  }

  #batchOffsetOf(entry: number): number {
    return entry + ENTRY_BYTES <= this.#bytes.length ? this.#bytes.readUInt32BE(entry) : Number.POSITIVE_INFINITY;
  }
}

const lastEntry = (bytes: Buffer): number => (Math.floor(bytes.length / ENTRY_BYTES) - 1) * ENTRY_BYTES;

/**
 * Appends the checksums of new batches to a checksum file.
 *
 * A log has one instance for its current file. The instance buffers at most `MAX_BUFFERED_SUMS` entries.
 */
export class SumsWriter {
  readonly #disk: Pick<Disk, "open" | "create">;
  readonly #name: string;
  /** This buffer grows with its entries, because most topics of a large keeper get few batches. */
  #entries = NO_ENTRIES;
  #used = 0;
  #writing: Promise<void> = Promise.resolve();

  constructor(disk: Pick<Disk, "open" | "create">, name: string) {
    this.#disk = disk;
    this.#name = sumsOf(name);
  }

  /**
   * Stores a checksum of the batch's signature. Pass false for `isIntact` if the signature is already damaged on disk.
   * The stored checksum is then wrong on purpose, so that readers notice the damage.
   */
  add(at: number, { bytes }: Pick<Batch, "bytes">, isIntact = true): void {
    if (this.#used === this.#entries.length) {
      const larger = Buffer.alloc(Math.max(2 * this.#used, 4 * ENTRY_BYTES));
      larger.set(this.#entries);
      this.#entries = larger;
    }
    writeEntry(this.#entries, this.#used, at, bytes, isIntact);
    this.#used += ENTRY_BYTES;
    if (this.#used === MAX_BUFFERED_SUMS * ENTRY_BYTES) void this.flush();
  }

  /** Resolves when the checksums are on disk. A failed write is ignored, because the log also works without them. */
  flush(): Promise<void> {
    const entries = Buffer.from(this.#entries.subarray(0, this.#used));
    this.#used = 0;
    if (entries.length > 0) this.#writing = this.#writing.then(() => this.#write(entries)).catch(() => {});
    return this.#writing;
  }

  async #write(entries: Buffer): Promise<void> {
    const file = await this.#disk.open(this.#name).catch(ignoreMissing);
    if (file === undefined) return (await this.#disk.create(this.#name, entries)).close();
    try {
      await file.write(entries, await file.size());
    } finally {
      await file.close();
    }
  }
}

function writeEntry(entries: Buffer, entry: number, at: number, batch: Buffer, isIntact: boolean): void {
  entries.writeUInt32BE(at, entry);
  entries.writeInt32BE(wordAt(batch, SIGNATURE.to), entry + 4);
  entries.writeInt32BE(isIntact ? sumOf(batch) : ~sumOf(batch), entry + 8);
}

/**
 * Replaces some checksums of the log file `name`. `heads` holds the first bytes of intact batches, by their offsets.
 * Resolves with true if a checksum has changed.
 */
export function replaceSums(
  disk: Pick<Disk, "open">,
  name: string,
  heads: ReadonlyMap<number, Buffer>,
): Promise<boolean> {
  return withFile(disk, sumsOf(name), async (file) => {
    const stored = await file.read(0, await file.size());
    const entries = Buffer.from(stored);
    for (let entry = 0; entry <= lastEntry(entries); entry += ENTRY_BYTES) {
      const at = entries.readUInt32BE(entry);
      if (heads.has(at)) writeEntry(entries, entry, at, heads.get(at)!, true);
    }
    if (entries.equals(stored)) return false;
    await file.write(entries, 0);
    return true;
  });
}

/**
 * Returns the checksum of a batch's signature. A change to a single 32-bit word always changes the checksum, because
 * the XOR and the multiplication never map two different values to the same result.
 */
function sumOf(bytes: Buffer): number {
  let sum = 0;
  for (let at = SIGNATURE.from; at < SIGNATURE.to; at += 4) sum = Math.imul(sum ^ wordAt(bytes, at), PRIME);
  return sum;
}

/** Like `readInt32BE`, but without the checks of its argument, which take longer than the read. */
const wordAt = (bytes: Buffer, at: number): number =>
  (bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!;
