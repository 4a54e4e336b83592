/**
 * Lets a log read around the sectors that its disk cannot read.
 *
 * 1. An unreadable sector reads as zeros, so the log treats it as damage and continues after it. The zeros mean
 *    "unknown": ask `has` before cutting or removing anything because of what a read has returned.
 * 2. The sector stays zeroed until `retry` can read it. All readers therefore see the same damage, and none of them
 *    waits for the disk to fail again, which can take seconds.
 * 3. If no other file can be read either, the whole disk is failing. The read then fails, and nothing is remembered.
 *
 * One log owns this object. It holds one number for each unreadable sector, until the file is removed or replaced.
 */
import { LazyMap } from "@meshwork/base";
import { type Disk, type DiskFile, withFile } from "./disk.js";

const SECTOR_BYTES = 4096;
/** After a read error, this many other files are tried to find out whether the disk still works. */
const PROBED_FILES = 4;
/** A log works without these files, so their readers handle read errors themselves. */
const OPTIONAL = /\.(sums|index)$/;

/** File systems with checksums also report damage with the codes after EIO. Linux's EUCLEAN has no name in Node.js. */
const FAULT_CODES: readonly unknown[] = ["EIO", "EBADMSG", "EILSEQ", "EUCLEAN", "Unknown system error -117"];

/** Whether an error, or one of its causes, says that the disk or its file system is damaged. */
export function isDiskFault(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return FAULT_CODES.includes((error as NodeJS.ErrnoException).code) || isDiskFault(error.cause);
}

export class BadSectors {
  /** The disk itself, whose reads fail at an unreadable sector. */
  readonly disk: Pick<Disk, "open" | "list">;
  /** For each file, the offsets of its unreadable sectors. */
  readonly #sectors = new LazyMap<string, Set<number>>();
  /** Called when a read has found further unreadable sectors in a file. */
  onFound: (name: string, at: number) => void = () => {};

  constructor(disk: Pick<Disk, "open" | "list">) {
    this.disk = disk;
  }

  /** The files that have unreadable sectors. */
  get names(): string[] {
    return [...this.#sectors.keys()];
  }

  has(name: string): boolean {
    return this.#sectors.has(name);
  }

  /** Returns the offset of the first unreadable sector that ends after the offset `at`, if there is one. */
  firstAfter(name: string, at: number): number | undefined {
    return [...(this.#sectors.get(name) ?? [])].sort((a, b) => a - b).find((each) => each + SECTOR_BYTES > at);
  }

  /** Call this when a file is removed or replaced. */
  forget(name: string): void {
    this.#sectors.delete(name);
  }

  async open(name: string): Promise<DiskFile> {
    const file = await this.disk.open(name);
    if (OPTIONAL.test(name)) return file;
    return {
      size: () => file.size(),
      modifiedMs: () => file.modifiedMs(),
      identity: async () => file.identity?.(),
      read: (from, length, into) => this.#read(name, file, from, length, into),
      write: (bytes, at) => file.write(bytes, at),
      truncate: (size) => file.truncate(size),
      close: () => file.close(),
    };
  }

  #read(name: string, file: DiskFile, from: number, length: number, into?: Buffer): Promise<Buffer> {
    for (const at of this.#sectors.get(name) ?? [])
      if (at < from + length && at + SECTOR_BYTES > from) return this.#readSectors(name, file, from, length);
    return file.read(from, length, into).catch((error) => {
      if (!isDiskFault(error)) throw error;
      return this.#readSectors(name, file, from, length);
    });
  }

  async #readSectors(name: string, file: DiskFile, from: number, length: number): Promise<Buffer> {
    const end = Math.min(from + length, await file.size());
    const bytes = Buffer.alloc(Math.max(0, end - from));
    const found: number[] = [];
    for (let at = from - (from % SECTOR_BYTES); at < end && from < end; at += SECTOR_BYTES) {
      if (this.#sectors.get(name)?.has(at)) continue;
      const start = Math.max(at, from);
      try {
        bytes.set(await file.read(start, Math.min(at + SECTOR_BYTES, end) - start), start - from);
      } catch (error) {
        if (!isDiskFault(error) || (found.length === 0 && !(await this.#readsOtherFile(name)))) throw error;
        found.push(at);
      }
    }
    if (found.length === 0) return bytes;
    this.#sectors.set(name, new Set([...(this.#sectors.get(name) ?? []), ...found]));
    this.onFound(name, found[0]!);
    return bytes;
  }

  /**
   * Whether the disk can read other files. Log files decide if there are enough of them, because a small file may come
   * from a cache. Returns true if there is no other file to try.
   */
  async #readsOtherFile(name: string): Promise<boolean> {
    const others = (await this.disk.list()).filter((other) => other !== name).sort();
    const logs = others.filter((other) => other.endsWith(".log"));
    let failures = 0;
    for (const other of logs.length > 1 ? logs.reverse() : others) {
      try {
        if ((await withFile(this.disk, other, (file) => file.read(0, 1))).length > 0) return true;
      } catch (error) {
        if (isDiskFault(error) && ++failures === PROBED_FILES) break;
      }
    }
    return failures === 0;
  }

  /** Reads the unreadable sectors of a file again. Resolves with true if at least one of them can be read now. */
  async retry(name: string): Promise<boolean> {
    const sectors = this.#sectors.get(name);
    if (sectors === undefined) return false;
    const readable: number[] = [];
    await withFile(this.disk, name, async (file) => {
      for (const at of sectors)
        await file.read(at, SECTOR_BYTES).then(
          () => readable.push(at),
          () => {},
        );
    });
    const left = this.#sectors.get(name);
    for (const at of readable) left?.delete(at);
    if (left?.size === 0) this.#sectors.delete(name);
    return readable.length > 0;
  }
}
