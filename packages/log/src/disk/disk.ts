import { constants, write } from "node:fs";
import { type FileHandle, mkdir, open, readdir, unlink } from "node:fs/promises";
import { join } from "node:path";

/**
 * The directory of one log, as the log needs it. `NodeDisk` is the real one. `SimulatedDisk` also does what real ones do rarely.
 */
export interface Disk {
  /** The names of all files, in any order. */
  list(): Promise<readonly string[]>;
  /** Replaces a file of this name. Resolves when the file and its content would survive a power failure. */
  create(name: string, content: Uint8Array): Promise<DiskFile>;
  open(name: string): Promise<DiskFile>;
  /** Resolves when a power failure cannot bring the file back. */
  remove(name: string): Promise<void>;
}

export interface DiskFile {
  size(): Promise<number>;
  /** When it was last written, by this machine's clock. */
  modifiedMs(): Promise<number>;
  /** Fewer bytes at the end of the file. */
  read(from: number, length: number): Promise<Buffer>;
  /** Resolves when the bytes would survive a power failure. If it fails, nobody knows what is there. */
  write(bytes: Uint8Array, at: number): Promise<void>;
  truncate(size: number): Promise<void>;
  close(): Promise<void>;
}

/**
 * With this flag, Linux syncs as part of each write. A second call would need another trip through the thread pool, which takes 80 µs. On macOS, the flag
 * does not reach the disk itself.
 */
const SYNCED = process.platform === "linux" ? constants.O_DSYNC : 0;
const SECTOR_BYTES = 4096;
const CREATED = constants.O_RDWR | constants.O_CREAT | constants.O_TRUNC;

/** What a failing disk answers to a sync. Any other error means that the system or its rights allow no sync of this kind. */
const DISK_ERRORS = new Set(["EIO", "ENOSPC", "EDQUOT"]);

export class NodeDisk implements Disk {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
  }

  async list(): Promise<string[]> {
    try {
      return await readdir(this.#directory);
    } catch (error) {
      if (isMissing(error)) return [];
      throw error;
    }
  }

  async create(name: string, content: Uint8Array): Promise<DiskFile> {
    const path = join(this.#directory, name);
    const openNew = async () => new NodeFile(await open(path, CREATED | SYNCED, 0o600));
    const file = await openNew().catch(async (error) => {
      if (!isMissing(error)) throw error;
      // Somebody has deleted the directory.
      await mkdir(this.#directory, { recursive: true, mode: 0o700 });
      return openNew();
    });
    try {
      await file.write(content, 0);
      await this.#syncNames();
      return file;
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  async open(name: string): Promise<DiskFile> {
    return new NodeFile(await open(join(this.#directory, name), constants.O_RDWR | SYNCED));
  }

  async remove(name: string): Promise<void> {
    await unlink(join(this.#directory, name));
    await this.#syncNames();
  }

  /** Without it, a power failure can take the name of a synced file, or bring back a removed one. */
  #syncNames(): Promise<void> {
    return ifPossible(async () => {
      const directory = await open(this.#directory, "r");
      try {
        await directory.sync();
      } finally {
        await directory.close();
      }
    });
  }
}

/** Windows and some network shares cannot sync a directory, and Node's permission model allows no sync at all. */
async function ifPossible(sync: () => Promise<void>): Promise<void> {
  try {
    await sync();
  } catch (error) {
    if (DISK_ERRORS.has((error as NodeJS.ErrnoException).code ?? "")) throw error;
  }
}

const isMissing = (error: unknown): boolean => (error as NodeJS.ErrnoException).code === "ENOENT";

/**
 * A program can abandon a reader without ending it, and the reader's file is then never closed. Node 26 ends
 * the process when it collects an open handle. This registry keeps each handle alive, and closes it after its file
 * was collected.
 */
const abandonedFiles = new FinalizationRegistry<FileHandle>((handle) => void handle.close().catch(() => {}));

class NodeFile implements DiskFile {
  readonly #handle: FileHandle;

  constructor(handle: FileHandle) {
    this.#handle = handle;
    abandonedFiles.register(this, handle, this);
  }

  async size(): Promise<number> {
    return (await this.#handle.stat()).size;
  }

  async modifiedMs(): Promise<number> {
    return (await this.#handle.stat()).mtimeMs;
  }

  async read(from: number, length: number): Promise<Buffer> {
    const bytes = Buffer.allocUnsafeSlow(length);
    let filled = 0;
    let portion = length;
    while (filled < length) {
      const wanted = Math.min(portion, length - filled);
      try {
        const { bytesRead } = await this.#handle.read(bytes, filled, wanted, from + filled);
        if (bytesRead === 0) break;
        filled += bytesRead;
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "EIO") throw error;
        // A bad sector. Its bytes are damage like any other, so the log goes on behind them.
        if (wanted <= SECTOR_BYTES) {
          bytes.fill(0, filled, filled + wanted);
          filled += wanted;
        } else portion = SECTOR_BYTES;
      }
    }
    return bytes.subarray(0, filled);
  }

  /** A nearly full disk takes a part, and only then fails. */
  async write(bytes: Uint8Array, at: number): Promise<void> {
    for (let written = 0; written < bytes.length; ) written += await this.#writePart(bytes, written, at + written);
    if (SYNCED === 0) await ifPossible(() => this.#handle.datasync());
  }

  /**
   * With the promises of `FileHandle.write`, an event takes 6 % longer to a copy. What this turn sends to other nodes goes first: it is under way for longer
   * than this disk takes, and to wake a thread for the write takes 20 µs.
   */
  #writePart(bytes: Uint8Array, from: number, at: number): Promise<number> {
    return new Promise((resolve, reject) => {
      const begin = () =>
        write(this.#handle.fd, bytes, from, bytes.length - from, at, (error, written) => {
          if (error === null) resolve(written);
          else reject(error);
        });
      process.nextTick(begin);
    });
  }

  truncate(size: number): Promise<void> {
    return this.#handle.truncate(size);
  }

  close(): Promise<void> {
    abandonedFiles.unregister(this);
    return this.#handle.close();
  }
}
