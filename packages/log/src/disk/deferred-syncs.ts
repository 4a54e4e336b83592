/**
 * A disk that syncs the appends to a log's files at an interval, to reduce flash wear. It weakens the promise of
 * `DiskFile.write` for these files: a power failure can lose any part of the writes since the last sync.
 *
 * 1. A file is synced `everyMs` after its first unsynced write, and when it is closed or truncated.
 * 2. All appends are synced before any file is created or removed. So no head, index or deletion relies on events that
 *    a power failure can still take away.
 * 3. The newest file counts as unsynced when it is first opened, because the previous process may have crashed.
 * 4. A failed sync is reported, and also fails the next append. It is not repeated, because Linux drops the failed
 *    writes and lets the next sync succeed.
 *
 * One log owns this disk and closes its files. The disk holds one timer for each open file with unsynced writes.
 */
import type { Clock } from "@meshwork/base";
import type { BufferedFile, BufferingDisk, Disk, DiskFile, Written } from "./disk.js";

export interface DeferredSyncOptions {
  readonly everyMs: number;
  readonly clock: Clock;
  readonly onFailed: (error: unknown) => void;
}

export class DeferredSyncs implements Disk {
  readonly #disk: BufferingDisk;
  readonly #options: DeferredSyncOptions;
  /** Maps each file with unsynced writes to the function that cancels the file's sync timer. */
  readonly #unsynced = new Map<BufferedFile, () => void>();
  /** This promise chain serializes the syncs. It never rejects. */
  #syncing: Promise<void> = Promise.resolve();
  /** The error of a failed sync. It is kept until an append has reported it. */
  #failure: unknown;
  #newestName = "";
  /** The callers of `whenSynced` that wait for the next sync. */
  readonly #waiting: (() => void)[] = [];

  constructor(disk: BufferingDisk, options: DeferredSyncOptions) {
    this.#disk = disk;
    this.#options = options;
  }

  list(): Promise<readonly string[]> {
    return this.#disk.list();
  }

  async create(name: string, content: Uint8Array): Promise<DiskFile> {
    await this.syncAll();
    const file = await this.#disk.create(name, content);
    if (!name.endsWith(".log")) return file;
    await file.close();
    if (name > this.#newestName) this.#newestName = name;
    return this.open(name);
  }

  async open(name: string): Promise<DiskFile> {
    if (!name.endsWith(".log")) return this.#disk.open(name);
    const file = await this.#disk.openBuffered(name);
    let hasChanged = name > this.#newestName;
    if (hasChanged) {
      this.#newestName = name;
      this.#syncLater(file);
    }
    return {
      size: () => file.size(),
      modifiedMs: () => file.modifiedMs(),
      identity: async () => file.identity?.(),
      read: (from, length, into) => file.read(from, length, into),
      write: (bytes, at) => {
        hasChanged = true;
        return this.#write(file, bytes, at);
      },
      truncate: async (size) => {
        await file.truncate(size);
        await this.#sync(file);
      },
      close: async () => {
        if (hasChanged) await (this.#unsynced.has(file) ? this.#sync(file) : this.#syncing);
        await file.close();
      },
    };
  }

  async remove(name: string): Promise<void> {
    await this.syncAll();
    await this.#disk.remove(name);
  }

  async #write(file: BufferedFile, bytes: Written, at: number): Promise<void> {
    const failure = this.#failure;
    this.#failure = undefined;
    if (failure !== undefined) throw failure;
    await file.write(bytes, at);
    this.#syncLater(file);
  }

  #syncLater(file: BufferedFile): void {
    if (this.#unsynced.has(file)) return;
    const cancel = this.#options.clock.after(this.#options.everyMs, () => void this.#sync(file));
    this.#unsynced.set(file, cancel);
  }

  #sync(file: BufferedFile): Promise<void> {
    this.#unsynced.get(file)?.();
    this.#unsynced.delete(file);
    this.#syncing = this.#syncing
      .then(() => file.sync())
      .catch((error: unknown) => {
        this.#failure = error;
        this.#options.onFailed(error);
      });
    if (this.#unsynced.size === 0) for (const resolve of this.#waiting.splice(0)) void this.#syncing.then(resolve);
    return this.#syncing;
  }

  /** Resolves when the appends so far are synced, but causes no sync. */
  whenSynced(): Promise<void> {
    return this.#unsynced.size === 0 ? this.#syncing : new Promise((resolve) => this.#waiting.push(resolve));
  }

  /** Syncs all appends now. Rejects if one of these syncs fails. */
  async syncAll(): Promise<void> {
    const earlier = this.#failure;
    for (const file of this.#unsynced.keys()) void this.#sync(file);
    await this.#syncing;
    if (this.#failure !== undefined && this.#failure !== earlier) throw this.#failure;
  }
}

/** Syncs the log on this disk without opening the log. Only the newest file can have unsynced appends. */
export async function syncLog(disk: BufferingDisk): Promise<void> {
  const newest = (await disk.list())
    .filter((name) => name.endsWith(".log"))
    .sort()
    .at(-1);
  if (newest === undefined) return;
  const file = await disk.openBuffered(newest);
  await file.sync().finally(() => file.close());
}
