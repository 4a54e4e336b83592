/**
 * The pages of one ledger. Full pages are appended to one file, and never change. The last page is still open, and is
 * stored in the checkpoint. All pages have the same size, so a binary search finds a page without any index in memory.
 *
 * 1. Page 0 begins at offset 0 of each partition, and each further page begins where the previous page ends.
 * 2. Only the checkpoint says how many pages of the file count. Later bytes are left from a crash, and are overwritten.
 *
 * A `Numbering` owns the instance. Full pages stay in memory until `flush`, and no file stays open.
 */
import { crc32 } from "node:zlib";
import { BadSectors, type Clock, type Disk, type DiskFile, isDiskFault, withFile } from "@meshwork/log";
import { CHECKSUM_BYTES, type Entry, offsetsBefore, PageReader, PageWriter, sequenceOf, timeBefore } from "./page.js";
import type { PageCache } from "./page-cache.js";

export const PAGES_PREFIX = "offsets.pages-";
/** A scan reads this many pages at once. */
const SCAN_PAGES = 16;
/** A read error may pass, and a range cannot be brought back. So a page counts as damaged only after this time. */
const UNREADABLE_MS = 60_000;

/** A file of the ledger is missing or damaged, so that the ledger cannot tell which event an offset names. */
export class LedgerDamage extends Error {}

export interface PagesHome {
  readonly folder: Disk;
  readonly cache: PageCache;
  readonly clock: Pick<Clock, "nowMs">;
  readonly partitions: number;
}

/** What the checkpoint says about the pages. */
export interface StoredPages {
  /** This random name in hex tells the file from the files that it replaces. */
  readonly id: string;
  readonly count: number;
  /** The used bytes of the open page, in base64. */
  readonly open: string;
}

export class Pages {
  readonly id: string;
  readonly partitions: number;
  /** The next offset of each partition. */
  readonly ends: number[];
  /** The sequence of `ends`. */
  sequence: number;
  readonly #home: PagesHome;
  #open: PageWriter;
  #latestMs: number;
  #writtenCount: number;
  readonly #unwritten: Buffer[] = [];

  constructor(home: PagesHome, { id, count, open }: StoredPages) {
    const { partitions } = home;
    const stored = open === "" ? new PageWriter(Array(partitions).fill(0), 0).bytes : Buffer.from(open, "base64");
    this.id = id;
    this.partitions = partitions;
    this.#home = home;
    this.#writtenCount = count;
    this.ends = offsetsBefore(stored, partitions);
    this.sequence = sequenceOf(this.ends);
    this.#latestMs = timeBefore(stored);
    this.#open = new PageWriter(this.ends, this.#latestMs);
    const reader = new PageReader(stored, partitions);
    while (reader.next()) this.copy(reader);
    this.skipTo(reader.offsets);
  }

  get fileName(): string {
    return PAGES_PREFIX + this.id;
  }

  /** The number of full pages, which is also the index of the open page. */
  get count(): number {
    return this.#writtenCount + this.#unwritten.length;
  }

  get open(): Buffer {
    return this.#open.bytes;
  }

  get unwrittenBytes(): number {
    return this.#unwritten.length * this.open.length;
  }

  get stored(): StoredPages {
    return { id: this.id, count: this.count, open: this.open.toString("base64", 0, this.#open.size) };
  }

  add(entry: Entry): void {
    while (!this.#open.add(entry)) this.#turnPage();
    for (let run = 0; run < entry.runs; run++) this.ends[entry.partitions[run]!]! += entry.counts[run]!;
    this.sequence += entry.count;
    this.#latestMs = Math.max(this.#latestMs, entry.timeMs);
  }

  /** Adds the reader's current entry with the offsets that it has there, and with at least the time `leastMs`. */
  copy(reader: PageReader, leastMs = 0): void {
    if (reader.sequence > this.sequence) this.skipTo(reader.offsets);
    this.add(reader.timeMs < leastMs ? { ...reader, timeMs: Math.ceil(leastMs) } : reader);
  }

  /** Leaves the offsets below these without events. */
  skipTo(offsets: readonly number[]): void {
    offsets.forEach((offset, partition) => {
      const count = offset - this.ends[partition]!;
      if (count <= 0) return;
      while (!this.#open.skip(partition, count)) this.#turnPage();
      this.ends[partition] = offset;
      this.sequence += count;
    });
  }

  #turnPage(): void {
    const page = this.open;
    page.writeUInt32BE(this.#checksumOf(page, this.count));
    this.#unwritten.push(page);
    this.#open = new PageWriter(this.ends, this.#latestMs);
  }

  /** The checksum also covers the page's file and index, so that a page in a wrong place counts as damaged. */
  #checksumOf(page: Buffer, index: number): number {
    return crc32(page.subarray(CHECKSUM_BYTES), crc32(this.#keyOf(index)));
  }

  #keyOf(index: number): string {
    return `${this.id}/${index}`;
  }

  /** Resolves when the pages that are full now would survive a power failure. Calls must not overlap. */
  async flush(): Promise<void> {
    const pages = [...this.#unwritten];
    if (pages.length === 0) return;
    const { folder, cache } = this.#home;
    const bytes = Buffer.concat(pages);
    if (this.#writtenCount === 0) await (await folder.create(this.fileName, bytes)).close();
    else {
      const at = this.#writtenCount * this.open.length;
      await withFile(folder, this.fileName, (file) => file.write(bytes, at)).catch((error) => {
        throw error.code === "ENOENT" ? this.#damage("is missing") : error;
      });
    }
    for (const page of this.#unwritten.splice(0, pages.length)) cache.set(this.#keyOf(this.#writtenCount++), page);
  }

  /** Reads the written pages from the index `first` on from the disk. Rejects with `LedgerDamage` if one is damaged. */
  async check(first: number, signal?: AbortSignal): Promise<void> {
    for (let index = first; index < this.#writtenCount && !signal?.aborted; index += SCAN_PAGES)
      await this.#read(index, Math.min(SCAN_PAGES, this.#writtenCount - index));
  }

  async get(index: number): Promise<Buffer> {
    if (index >= this.#writtenCount) return this.#unwritten[index - this.#writtenCount] ?? this.open;
    const { cache } = this.#home;
    const page = cache.get(this.#keyOf(index)) ?? (await this.#read(index, 1))[0]!;
    cache.set(this.#keyOf(index), page);
    return page;
  }

  async #read(first: number, count: number): Promise<Buffer[]> {
    const size = this.open.length;
    const { folder, cache, clock } = this.#home;
    const name = `${this.#keyOf(first)}+${count}`;
    const read = (file: DiskFile) => file.read(first * size, count * size);
    const bytes = await withFile(folder, this.fileName, read).catch((error) => {
      if (error.code === "ENOENT") throw this.#damage("is missing");
      if (!isDiskFault(error) || cache.onFailed(name, clock.nowMs()) < UNREADABLE_MS) throw error;
      // This read fails if the whole disk does. Otherwise it returns zeros for a bad sector, which fail the checksum.
      return withFile(new BadSectors(folder), this.fileName, read);
    });
    cache.onRead(name);
    return Array.from({ length: count }, (_, at) => {
      const page = bytes.subarray(at * size, (at + 1) * size);
      if (page.length === size && page.readUInt32BE() === this.#checksumOf(page, first + at)) return page;
      throw this.#damage("is damaged");
    });
  }

  #damage(what: string): LedgerDamage {
    return new LedgerDamage(`the file ${this.fileName} of its Kafka ledger ${what}`);
  }

  /**
   * Resolves with the index of the last page for which `isAtOrBefore` holds, or with 0. The steps are powers of two,
   * so that different searches read the same pages first, and find them in the cache.
   */
  async find(isAtOrBefore: (page: Buffer) => boolean): Promise<number> {
    const { count } = this;
    if (isAtOrBefore(this.open)) return count;
    let found = 0;
    for (let step = 2 ** (31 - Math.clz32(count)); step >= 1; step /= 2)
      if (found + step < count && isAtOrBefore(await this.get(found + step))) found += step;
    return found;
  }

  findSequence(sequence: number): Promise<number> {
    return this.find((page) => sequenceOf(offsetsBefore(page, this.partitions)) <= sequence);
  }

  /**
   * Yields a reader for each page from the index `first` on. It ends with the page that is open at that moment,
   * even if further pages follow meanwhile, because the caller may have missed the later entries of that page.
   */
  async *from(first: number): AsyncGenerator<PageReader> {
    for (let index = first; ; ) {
      const count = Math.min(SCAN_PAGES, this.#writtenCount - index);
      const pages = index > first && count > 0 ? await this.#read(index, count) : [await this.get(index)];
      index += pages.length;
      const isLast = pages[0] === this.open;
      for (const page of pages) yield new PageReader(page, this.partitions);
      if (isLast) return;
    }
  }
}
