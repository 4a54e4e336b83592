import { closeSync, constants, fsyncSync, openSync, write, writev } from "node:fs";
import { type FileHandle, open, readdir, unlink } from "node:fs/promises";
import { join } from "node:path";
import { joined } from "../batches/batch.js";
import { makeDirectory, syncNewParents } from "./make-directory.js";

/**
 * The operations that a log needs on its directory. `NodeDisk` uses the real file system. `SimulatedDisk` also produces
 * the failures that are rare on real disks.
 */
export interface Disk {
  /** Returns the names of all files, in any order. */
  list(): Promise<readonly string[]>;
  /**
   * Creates a file, or replaces it. Resolves when the file and its content would survive a power failure. The caller may
   * free `content` then.
   */
  create(name: string, content: Uint8Array): Promise<DiskFile>;
  /** Opens a file for reading. Only the first change of the file needs a writable disk. */
  open(name: string): Promise<DiskFile>;
  /** Resolves when a power failure cannot bring the file back. */
  remove(name: string): Promise<void>;
}

/** The bytes of one write. A list of parts is written as if the parts were joined. */
export type Written = Uint8Array | readonly Uint8Array[];

export const partsOf = (bytes: Written): readonly Uint8Array[] => (bytes instanceof Uint8Array ? [bytes] : bytes);

export function lengthOf(bytes: Written): number {
  return bytes instanceof Uint8Array ? bytes.length : bytes.reduce((sum, part) => sum + part.length, 0);
}

export interface DiskFile {
  size(): Promise<number>;
  /** Returns the time of the last write to the file, by this machine's clock. */
  modifiedMs(): Promise<number>;
  /** Returns a value that is the same for two open handles only if they belong to the same file, such as its inode. */
  identity?(): Promise<unknown>;
  /**
   * Returns fewer than `length` bytes if the file ends earlier. Rejects if the disk cannot read them. The result may
   * use the memory of `into`, which must have at least `length` bytes.
   */
  read(from: number, length: number, into?: Buffer): Promise<Buffer>;
  /**
   * Resolves when the bytes would survive a power failure. Until then, the caller must not change them. After a failed
   * write, the range may hold anything.
   */
  write(bytes: Written, at: number): Promise<void>;
  /** Resolves when the new size would survive a power failure. */
  truncate(size: number): Promise<void>;
  close(): Promise<void>;
}

/**
 * A file whose changes are not synced automatically. A completed write always survives a crash of the process. It
 * survives a power failure only after `sync`.
 */
export interface BufferedFile extends DiskFile {
  sync(): Promise<void>;
}

export interface BufferingDisk extends Disk {
  openBuffered(name: string): Promise<BufferedFile>;
}

/** Opens a file, runs `work` with it, and closes it again. */
export async function withFile<T>(disk: Pick<Disk, "open">, name: string, work: (file: DiskFile) => Promise<T>) {
  const file = await disk.open(name);
  try {
    return await work(file);
  } finally {
    await file.close();
  }
}

/**
 * With this flag, Linux syncs as part of each write. A separate sync call would need another trip through the thread
 * pool, which takes 80 µs. The flag is used only on Linux. On macOS, it would not flush the data to the physical disk.
 */
const SYNCED = process.platform === "linux" ? constants.O_DSYNC : 0;
const CREATED = constants.O_RDWR | constants.O_CREAT | constants.O_TRUNC;
/** One system call writes at most this many parts (`IOV_MAX`). Each further call would cause another sync. */
const MAX_PARTS = 1_024;

export const PRIVATE_FOLDER = 0o700;

/**
 * A sync fails with these codes if the file system does not support syncing, or if the permission model of Node.js
 * forbids it. Windows uses EISDIR for an unsupported call. After any other error, the data may not be on the disk.
 */
export const NO_SYNC: ReadonlySet<string> = new Set([
  "EINVAL",
  "ENOSYS",
  "ENOTSUP",
  "EOPNOTSUPP",
  "EISDIR",
  "ERR_ACCESS_DENIED",
]);
/**
 * These error codes are ignored when a directory is synced. Windows and some network shares refuse to sync a directory,
 * and a process may lack the permission to open a parent directory.
 */
const NO_DIRECTORY_SYNC = new Set([...NO_SYNC, "EPERM", "EACCES", "EBADF"]);

export class NodeDisk implements BufferingDisk {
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
    const openNew = async () => new NodeFile(await open(path, CREATED | SYNCED, 0o600), undefined);
    const file = await openNew().catch(async (error) => {
      if (!isMissing(error)) throw error;
      // Somebody has deleted the directory. Create it again, and retry.
      makeDirectory(this.#directory, PRIVATE_FOLDER);
      return openNew();
    });
    try {
      await file.write(content, 0);
      await syncDirectory(this.#directory);
      await syncNewParents(this.#directory, syncDirectory);
      return file;
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  async open(name: string): Promise<DiskFile> {
    const path = join(this.#directory, name);
    return new NodeFile(await open(path, "r"), () => open(path, constants.O_RDWR | SYNCED));
  }

  async openBuffered(name: string): Promise<BufferedFile> {
    const path = join(this.#directory, name);
    return new NodeFile(await open(path, "r"), () => open(path, constants.O_RDWR), true);
  }

  async remove(name: string): Promise<void> {
    await unlink(join(this.#directory, name));
    await syncDirectory(this.#directory);
  }
}

/**
 * Syncs a directory. Without this sync, a power failure can lose the name of a synced file, or bring back a removed
 * file.
 */
export function syncDirectory(path: string): Promise<void> {
  return ifPossible(NO_DIRECTORY_SYNC, async () => {
    const directory = await open(path, "r");
    try {
      await directory.sync();
    } finally {
      await directory.close();
    }
  });
}

/** Resolves when the file's content would survive a power failure, if the file system can promise that. */
export function syncHandle(file: FileHandle): Promise<void> {
  return ifPossible(NO_SYNC, () => file.sync());
}

/** Like `syncDirectory` and `syncHandle`, but blocks the process. */
export function syncBlocking(path: string, kind: "file" | "directory"): void {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, kind === "file" ? "r+" : "r");
    fsyncSync(descriptor);
  } catch (error) {
    if (!(kind === "file" ? NO_SYNC : NO_DIRECTORY_SYNC).has((error as NodeJS.ErrnoException).code ?? "")) throw error;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

async function ifPossible(ignored: ReadonlySet<string>, sync: () => Promise<void>): Promise<void> {
  try {
    await sync();
  } catch (error) {
    if (!ignored.has((error as NodeJS.ErrnoException).code ?? "")) throw error;
  }
}

const isMissing = (error: unknown): boolean => (error as NodeJS.ErrnoException).code === "ENOENT";

/** Ignores the error that a file does not exist, and throws any other error. */
export function ignoreMissing(error: unknown): undefined {
  if (!isMissing(error)) throw error;
  return undefined;
}

/**
 * Closes the file handle of a `NodeFile` that was garbage-collected while open, which happens if a program abandons a
 * reader. Until then, the registry keeps the handle itself from being collected. That is necessary because Node.js 26
 * ends the process when it collects an open handle.
 */
const abandonedFiles = new FinalizationRegistry<FileHandle>((handle) => void handle.close().catch(() => {}));

class NodeFile implements BufferedFile {
  #handle: FileHandle;
  /** Opens the file for writing. Undefined once `#handle` is writable. */
  #reopen: (() => Promise<FileHandle>) | undefined;
  #reopening: Promise<void> | undefined;
  readonly #isBuffered: boolean;

  constructor(handle: FileHandle, reopen: (() => Promise<FileHandle>) | undefined, isBuffered = false) {
    this.#reopen = reopen;
    this.#isBuffered = isBuffered;
    this.#handle = handle;
    abandonedFiles.register(this, handle, this);
  }

  /** Replaces the read-only handle with a writable one. After a failure, the next call tries again. */
  #makeWritable(): Promise<void> | undefined {
    this.#reopening ??= this.#reopen?.()
      .then((writable) => {
        const readable = this.#handle;
        this.#handle = writable;
        this.#reopen = undefined;
        abandonedFiles.unregister(this);
        abandonedFiles.register(this, writable, this);
        return readable.close();
      })
      .finally(() => {
        this.#reopening = undefined;
      });
    return this.#reopening;
  }

  async size(): Promise<number> {
    return (await this.#handle.stat()).size;
  }

  async modifiedMs(): Promise<number> {
    return (await this.#handle.stat()).mtimeMs;
  }

  async identity(): Promise<bigint> {
    return (await this.#handle.stat({ bigint: true })).ino;
  }

  async read(from: number, length: number, into?: Buffer): Promise<Buffer> {
    const bytes = into ?? Buffer.allocUnsafeSlow(length);
    let filled = 0;
    while (filled < length) {
      const { bytesRead } = await this.#handle.read(bytes, filled, length - filled, from + filled);
      if (bytesRead === 0) break;
      filled += bytesRead;
    }
    return bytes.subarray(0, filled);
  }

  /** Writes in a loop, because a nearly full disk accepts a part of the bytes and fails only on the next call. */
  async write(bytes: Written, at: number): Promise<void> {
    if (this.#reopen !== undefined) await this.#makeWritable();
    const parts = partsOf(bytes);
    const length = lengthOf(bytes);
    for (let written = 0; written < length; ) {
      const rest = written === 0 && parts.length <= MAX_PARTS ? parts : [joined(parts).subarray(written)];
      written += await this.#writeOnce(rest, at + written);
    }
    if (SYNCED === 0 && !this.#isBuffered) await this.sync();
  }

  async sync(): Promise<void> {
    // Windows syncs only through a writable handle.
    if (process.platform === "win32") await this.#makeWritable();
    await ifPossible(NO_SYNC, () => this.#handle.datasync());
  }

  /**
   * Issues one write call. It uses the callback API, because the promises of `FileHandle.write` make copying an event
   * to another node 6 % slower.
   *
   * The write is deferred to the next tick, because waking a thread for it would delay the network messages of the
   * current tick by 20 µs. Those messages should go first, because the network takes longer than the local disk.
   */
  #writeOnce(parts: readonly Uint8Array[], at: number): Promise<number> {
    return new Promise((resolve, reject) => {
      const end = (error: Error | null, written: number) => (error === null ? resolve(written) : reject(error));
      process.nextTick(() => {
        if (parts.length === 1) write(this.#handle.fd, parts[0]!, 0, parts[0]!.length, at, end);
        else writev(this.#handle.fd, parts, at, end);
      });
    });
  }

  async truncate(size: number): Promise<void> {
    await this.#makeWritable();
    await this.#handle.truncate(size);
    if (!this.#isBuffered) await this.sync();
  }

  async close(): Promise<void> {
    this.#reopen = undefined;
    await this.#reopening?.catch(() => {});
    abandonedFiles.unregister(this);
    await this.#handle.close();
  }
}
