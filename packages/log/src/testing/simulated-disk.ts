/**
 * An in-memory disk that fails like a real disk. The same seed always produces the same failures.
 *
 * A crash ends all operations. Each sector that was not synced survives or is lost at random. A file that was being
 * created may be missing, and a file that was being removed may return.
 */
import type { Random } from "@meshwork/protocol/testing";
import { BATCH_MARKER, joined } from "../batches/batch.js";
import { type BufferedFile, type BufferingDisk, type DiskFile, partsOf } from "../disk/disk.js";

const SECTOR_BYTES = 512;
/**
 * A write takes this many steps of the microtask queue. During these steps, readers can already see the events that are
 * being written, and copy them to another disk. A real disk allows that too.
 */
const WRITE_STEPS = 50;

interface Content {
  bytes: Buffer;
  /** The file's content at its last sync. Undefined if the file was never synced; a crash may remove such a file. */
  synced: Buffer | undefined;
  /** `bytes` and `synced` are equal before this offset, so a sync copies only the rest. */
  changedFrom: number;
  /** Every read that touches one of these offsets fails with EIO. */
  badOffsets?: number[];
}

/** The ways in which `damageEnd` can damage the newest file of a log. */
export const END_DAMAGES = ["flipped bit", "zeroed block", "cut", "older version", "missing"] as const;
export type EndDamage = (typeof END_DAMAGES)[number];

export class SimulatedDisk implements BufferingDisk {
  readonly #random: Random;
  readonly #files: Map<string, Content>;
  /** The removed files that a crash can still bring back. */
  readonly #removed = new Map<string, Content>();
  #isCrashed = false;
  /** The number of operations until the next crash. */
  crashAfter = Number.POSITIVE_INFINITY;
  capacityBytes = Number.POSITIVE_INFINITY;
  /** If true, the next write stores its bytes but fails before the sync, so a crash can lose them. */
  failsNextWrite = false;
  failsNextSync = false;
  /**
   * Reads fail with EIO if this is true, or if the function returns true for the file's name. The bytes stay intact. A
   * listing counts as a read of the name "".
   */
  failsReads: boolean | ((name: string) => boolean) = false;
  /** If true, every change fails with EROFS, also through files that are already open. */
  isReadOnly = false;
  /** Counts the syncs of buffered files. */
  syncs = 0;
  writes = 0;
  reads = 0;
  readBytes = 0;

  constructor(random: Random, files: ReadonlyMap<string, Uint8Array> = new Map()) {
    this.#random = random;
    this.#files = new Map([...files].map(([name, bytes]) => [name, syncedContent(bytes)]));
  }

  hasBadSector(name: string): boolean {
    return (this.#files.get(name)?.badOffsets?.length ?? 0) > 0;
  }

  /** Returns a copy of the disk, including bytes that are not synced, like a backup of a disk that is in use. */
  copy(): SimulatedDisk {
    return new SimulatedDisk(this.#random.fork(), new Map([...this.#files].map(([name, { bytes }]) => [name, bytes])));
  }

  crash(): SimulatedDisk {
    this.#isCrashed = true;
    const files = new Map<string, Uint8Array>();
    for (const [name, content] of this.#removed) if (this.#random.chance(0.5)) files.set(name, content.bytes);
    for (const [name, content] of this.#files) {
      if (content.synced !== undefined || this.#random.chance(0.5)) files.set(name, this.#survivorOf(content));
    }
    return this.#passFaultsTo(new SimulatedDisk(this.#random.fork(), files));
  }

  /** Returns the disk as the next process finds it if the machine keeps running. Unlike a copy, it keeps its faults. */
  afterExit(): SimulatedDisk {
    return this.#passFaultsTo(this.copy());
  }

  #passFaultsTo(next: SimulatedDisk): SimulatedDisk {
    next.failsReads = this.failsReads;
    next.isReadOnly = this.isReadOnly;
    for (const [name, content] of next.#files) content.badOffsets = [...(this.#files.get(name)?.badOffsets ?? [])];
    return next;
  }

  /** Makes each read of this byte fail with EIO, until the file is replaced or `healSectors` is called. */
  breakSector(name: string, at: number): void {
    const content = this.#files.get(name);
    if (content !== undefined) content.badOffsets = [...(content.badOffsets ?? []), at];
  }

  healSectors(): void {
    for (const content of this.#files.values()) content.badOffsets = [];
  }

  /** Damages the newest file of the log on this disk. Returns the file's name, or undefined if there is no file. */
  damageEnd(how: EndDamage): string | undefined {
    const name = [...this.#files.keys()]
      .filter((each) => each.endsWith(".log"))
      .sort()
      .at(-1);
    if (name === undefined) return undefined;
    let bytes = Buffer.from(this.#files.get(name)!.bytes);
    if (how === "flipped bit" && bytes.length > 0) bytes[bytes.length - 1]! ^= 1;
    if (how === "zeroed block") bytes.fill(0, Math.max(0, bytes.length - 1) & -SECTOR_BYTES);
    if (how === "cut") bytes = bytes.subarray(0, bytes.length >> 1);
    if (how === "older version") bytes = bytes.subarray(0, Math.max(0, bytes.lastIndexOf(BATCH_MARKER)));
    if (how === "missing") this.#files.delete(name);
    else Object.assign(this.#files.get(name)!, syncedContent(bytes));
    return name;
  }

  #survivorOf({ bytes, synced = Buffer.alloc(0) }: Content): Buffer {
    const size = this.#random.intBetween(Math.min(bytes.length, synced.length), Math.max(bytes.length, synced.length));
    const survivor = Buffer.alloc(size);
    for (let at = 0; at < size; at += SECTOR_BYTES) {
      const source = this.#random.chance(0.5) ? bytes : synced;
      survivor.set(source.subarray(at, Math.min(at + SECTOR_BYTES, size)), at);
    }
    return survivor;
  }

  /** Flips one bit of a file. */
  damage(name: string, at: number): void {
    const content = this.#files.get(name)!;
    for (const bytes of [content.bytes, content.synced])
      if (bytes !== undefined) bytes[at]! ^= 1 << this.#random.int(8);
  }

  /** Truncates a file to the given fraction of its size. */
  cut(name: string, share: number): void {
    const content = this.#files.get(name)!;
    Object.assign(content, syncedContent(content.bytes.subarray(0, Math.floor(share * content.bytes.length))));
  }

  get names(): string[] {
    return [...this.#files.keys()];
  }

  bytesOf(name: string): Buffer {
    const content = this.#files.get(name)!;
    // The caller may change these bytes.
    content.changedFrom = 0;
    return content.bytes;
  }

  /** Returns the size that a file had at its last sync. */
  syncedSizeOf(name: string): number | undefined {
    return this.#files.get(name)?.synced?.length;
  }

  async #operate(): Promise<void> {
    // Always yield once, so that no caller can come to rely on a synchronous result.
    await undefined;
    if (--this.crashAfter < 0) this.#isCrashed = true;
    this.#checkRuns();
  }

  #checkRuns(): void {
    if (this.#isCrashed) throw failure("EIO", "the machine has crashed");
  }

  #checkWritable(): void {
    this.#checkRuns();
    if (this.isReadOnly) throw failure("EROFS", "read-only file system");
  }

  /** Throws if reads of this file fail at the moment. */
  checkReadable(name: string): void {
    if (typeof this.failsReads === "function" ? this.failsReads(name) : this.failsReads)
      throw failure("EIO", "i/o error, read");
  }

  async list(): Promise<string[]> {
    await this.#operate();
    this.checkReadable("");
    return [...this.#files.keys()];
  }

  async create(name: string, content: Uint8Array): Promise<DiskFile> {
    this.#checkWritable();
    const created: Content = { bytes: Buffer.alloc(0), synced: undefined, changedFrom: 0 };
    this.#files.set(name, created);
    const file = this.#fileOf(name, created);
    await file.write(content, 0);
    return file;
  }

  async open(name: string): Promise<DiskFile> {
    await this.#operate();
    const content = this.#files.get(name);
    if (content === undefined) throw failure("ENOENT", name);
    return this.#fileOf(name, content);
  }

  async openBuffered(name: string): Promise<BufferedFile> {
    await this.#operate();
    const content = this.#files.get(name);
    if (content === undefined) throw failure("ENOENT", name);
    const sync = async () => {
      await this.#operate();
      this.#checkRuns();
      this.syncs++;
      if (this.failsNextSync) {
        this.failsNextSync = false;
        throw failure("EIO", "the disk could not sync");
      }
      syncContent(content);
    };
    return { ...this.#fileOf(name, content, true), sync };
  }

  async remove(name: string): Promise<void> {
    const content = this.#files.get(name);
    if (content === undefined) throw failure("ENOENT", name);
    this.#checkWritable();
    this.#removed.set(name, content);
    this.#files.delete(name);
    await this.#operate();
    // Check again, because `crash` may have been called during the await.
    this.#checkRuns();
    this.#removed.delete(name);
  }

  async rename(name: string, newName: string): Promise<void> {
    await this.#operate();
    this.#checkWritable();
    const content = this.#files.get(name);
    if (content === undefined) throw failure("ENOENT", name);
    this.#files.set(newName, content).delete(name);
  }

  #fileOf(name: string, content: Content, isBuffered = false): DiskFile {
    return {
      size: async () => {
        await this.#operate();
        return content.bytes.length;
      },
      modifiedMs: async () => Date.now(),
      identity: async () => content,
      read: async (from, length, into) => {
        await this.#operate();
        this.checkReadable(name);
        if (content.badOffsets?.some((at) => at >= from && at < Math.min(from + length, content.bytes.length)))
          throw failure("EIO", "i/o error, read");
        this.reads++;
        this.readBytes += Math.min(length, Math.max(0, content.bytes.length - from));
        const bytes = Buffer.from(content.bytes.subarray(from, from + length));
        return into?.subarray(0, bytes.copy(into)) ?? bytes;
      },
      write: async (given, at) => {
        this.#checkWritable();
        const bytes = joined(partsOf(given));
        const others =
          [...this.#files.values()].reduce((sum, each) => sum + each.bytes.length, 0) - content.bytes.length;
        const room = Math.max(0, Math.min(bytes.length, this.capacityBytes - others - at));
        // A crash or a full disk can leave a partial write.
        let written = this.crashAfter === 0 ? this.#random.int(room + 1) : room;
        // A write over the zeros of a log can end early only between two sectors, as on a real disk. A write that makes
        // the file grow can end anywhere, because the file's size is not bound to sectors.
        if (written < bytes.length && at + written < content.bytes.length && name.endsWith(".log"))
          written = Math.max(0, written - ((at + written) % SECTOR_BYTES));
        content.changedFrom = Math.min(content.changedFrom, at);
        if (at + written > content.bytes.length) content.bytes = resized(content.bytes, at + written);
        content.bytes.set(bytes.subarray(0, written), at);
        for (let step = 0; step < WRITE_STEPS; step++) await undefined;
        await this.#operate();
        // Check again, because `crash` may have been called during the await.
        this.#checkRuns();
        if (written < bytes.length) throw failure("ENOSPC", "no space left on device");
        this.writes++;
        if (this.failsNextWrite) {
          this.failsNextWrite = false;
          throw failure("EIO", "the disk could not write everything");
        }
        if (!isBuffered) syncContent(content);
      },
      truncate: async (size) => {
        await this.#operate();
        this.#checkWritable();
        content.changedFrom = Math.min(content.changedFrom, size);
        content.bytes = resized(content.bytes, size);
        if (!isBuffered) syncContent(content);
      },
      close: async () => {},
    };
  }
}

function syncedContent(bytes: Uint8Array): Content {
  const content: Content = { bytes: Buffer.alloc(bytes.length), synced: undefined, changedFrom: 0 };
  content.bytes.set(bytes);
  syncContent(content);
  return content;
}

function syncContent(content: Content): void {
  const { bytes, synced = Buffer.alloc(0), changedFrom } = content;
  content.synced = resized(synced, bytes.length);
  content.synced.set(bytes.subarray(changedFrom), changedFrom);
  content.changedFrom = bytes.length;
}

/**
 * Returns the bytes cut to a size, or filled up to it with zeros. A growing file reserves twice its size, so that an
 * append seldom copies it. `bytes` must come from `Buffer.alloc` or from this function, and thus own its memory.
 */
function resized(bytes: Buffer, size: number): Buffer {
  if (size >= bytes.length && size <= bytes.buffer.byteLength) return Buffer.from(bytes.buffer, 0, size);
  const copy = Buffer.alloc(size > bytes.length && bytes.length > 0 ? 2 * size : size).subarray(0, size);
  bytes.copy(copy);
  return copy;
}

function failure(code: string, message: string): Error {
  // A missing file is normal, and capturing a stack for each one would slow simulations down.
  if (code === "ENOENT") return Object.assign(Object.create(Error.prototype), { message: `${code}: ${message}`, code });
  return Object.assign(new Error(`${code}: ${message}`), { code });
}
