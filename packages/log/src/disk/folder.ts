/** A directory of a node's data. It holds the files of a log and small text files, and reports its disk's space. */
import { appendFileSync, readFileSync, renameSync, type StatsFs } from "node:fs";
import { readFile, rename, rm, rmdir, statfs, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type DeferredSyncOptions, DeferredSyncs } from "./deferred-syncs.js";
import { type BufferingDisk, type DiskFile, NodeDisk, PRIVATE_FOLDER, syncBlocking, syncDirectory } from "./disk.js";
import { makeDirectory } from "./make-directory.js";
import { type ReplaceOptions, removeFile, replaceFile } from "./whole-files.js";

export interface DiskSpace {
  readonly freeBytes: number;
  readonly sizeBytes: number;
  /** The number of free inodes. Undefined if the file system has no fixed number of them. */
  readonly freeFiles?: number;
  /** The additional free bytes that the file system reserves for root. Undefined unless the process runs as root. */
  readonly rootBytes?: number;
}

/** The content of a text file. Long content can be passed in parts, so that it need not be in memory all at once. */
export type Text = string | AsyncIterable<string>;

/**
 * A `Disk` that can also store text files. Text files are synced only on request. Without a sync, a power failure can
 * undo their last changes. `replaceText` writes a new file and renames it, so a reader never sees half of the text.
 */
export interface Folder extends BufferingDisk {
  /** The folder's path, for use in error and log messages. */
  readonly path: string;
  /** Syncs all pending appends now. Present only if the folder defers its syncs. */
  readonly syncDeferred?: (() => Promise<void>) | undefined;
  /** Resolves when the appends so far are synced, but causes no sync. Present only if the folder defers its syncs. */
  readonly whenSynced?: (() => Promise<void>) | undefined;
  /** Creates the folder and its parents. */
  make(): void;
  /** Removes the folder, which has to be empty. */
  unmake(): Promise<void>;
  /** Resolves with undefined if the file system does not report its space. */
  space(): Promise<DiskSpace | undefined>;
  readText(name: string): Promise<string>;
  readTextSync(name: string): string;
  /** Replaces the content of a text file, and creates the folder if it is missing. */
  replaceText(name: string, text: Text): Promise<void>;
  /**
   * Replaces the content of a text file synchronously. With `isDurable`, the process blocks until the text would
   * survive a power failure. Use `isDurable` only for files that rarely change. `SmallFile` adds a checksum.
   */
  replaceTextSync(name: string, text: string, options?: ReplaceOptions): void;
  /** Renames a file that `create` has made, in one step. Resolves when the new name would survive a power failure. */
  rename(name: string, newName: string): Promise<void>;
  /** Renames a text file, and blocks until the new name would survive a power failure. */
  renameTextSync(name: string, newName: string): void;
  /** Removes a text file if it exists, and blocks until the removal would survive a power failure. */
  removeTextSync(name: string): void;
  appendText(name: string, text: Text): Promise<void>;
  appendTextSync(name: string, text: string): void;
  /** Resolves when the file's present text would survive a power failure. */
  flushText(name: string): Promise<void>;
}

const PRIVATE_FILE = { mode: 0o600 } as const;

export class NodeFolder extends NodeDisk implements Folder {
  readonly path: string;

  constructor(path: string) {
    super(path);
    this.path = path;
  }

  make(): void {
    makeDirectory(this.path, PRIVATE_FOLDER);
  }

  unmake(): Promise<void> {
    return rmdir(this.path);
  }

  space(): Promise<DiskSpace | undefined> {
    return statfs(this.path).then(spaceIn, () => undefined);
  }

  readText(name: string): Promise<string> {
    return readFile(join(this.path, name), "utf8");
  }

  readTextSync(name: string): string {
    return readFileSync(join(this.path, name), "utf8");
  }

  async replaceText(name: string, text: Text): Promise<void> {
    const file = join(this.path, name);
    this.make();
    try {
      await writeFile(`${file}.new`, text, PRIVATE_FILE);
      await rename(`${file}.new`, file);
    } catch (error) {
      // Remove the partly written file, because it could occupy the last free bytes of the disk.
      await rm(`${file}.new`, { force: true }).catch(() => {});
      throw error;
    }
  }

  replaceTextSync(name: string, text: string, { isDurable = false, ownedLike = name }: ReplaceOptions = {}): void {
    replaceFile(join(this.path, name), text, { isDurable, ownedLike: join(this.path, ownedLike) });
  }

  async rename(name: string, newName: string): Promise<void> {
    await rename(join(this.path, name), join(this.path, newName));
    await syncDirectory(this.path);
  }

  renameTextSync(name: string, newName: string): void {
    renameSync(join(this.path, name), join(this.path, newName));
    syncBlocking(this.path, "directory");
  }

  removeTextSync(name: string): void {
    removeFile(join(this.path, name));
  }

  appendText(name: string, text: Text): Promise<void> {
    return writeFile(join(this.path, name), text, { ...PRIVATE_FILE, flag: "a" });
  }

  appendTextSync(name: string, text: string): void {
    appendFileSync(join(this.path, name), text, PRIVATE_FILE);
  }

  async flushText(name: string): Promise<void> {
    const file = await this.openBuffered(name);
    await file.sync().finally(() => file.close());
    await syncDirectory(this.path);
  }
}

/** A folder that syncs its log to disk periodically, instead of after each append. */
export class DeferredFolder extends NodeFolder {
  readonly #disk: DeferredSyncs;

  constructor(path: string, options: DeferredSyncOptions) {
    super(path);
    this.#disk = new DeferredSyncs(new NodeDisk(path), options);
  }

  readonly syncDeferred = (): Promise<void> => this.#disk.syncAll();
  readonly whenSynced = (): Promise<void> => this.#disk.whenSynced();

  override create(name: string, content: Uint8Array): Promise<DiskFile> {
    return this.#disk.create(name, content);
  }

  override open(name: string): Promise<DiskFile> {
    return this.#disk.open(name);
  }

  override remove(name: string): Promise<void> {
    return this.#disk.remove(name);
  }
}

/** Converts the result of `statfs`. Returns undefined for a file system without a size, such as `/proc`. */
function spaceIn({ blocks, bavail, bfree, bsize, files, ffree }: StatsFs): DiskSpace | undefined {
  if (blocks === 0) return undefined;
  const space = { freeBytes: bavail * bsize, sizeBytes: blocks * bsize, ...(files > 0 && { freeFiles: ffree }) };
  return process.geteuid?.() === 0 ? { ...space, rootBytes: (bfree - bavail) * bsize } : space;
}
