/**
 * Closes deleted files that readers still hold open. The operating system frees a deleted file's space only when the
 * last handle is closed, and a reader can pause for days.
 *
 * Each `Log` owns one instance. It holds one handle for each read, and a timer for each handle whose file was deleted.
 */
import { allSettled, type Clock } from "@meshwork/base";
import type { Disk, DiskFile, Written } from "../disk/disk.js";

/** After a file is deleted, a reader that has it open gets this long to finish reading it. */
export const DELETED_FILE_GRACE_MS = 5_000;

export class ReadHandles {
  readonly #disk: Pick<Disk, "open">;
  readonly #clock: Clock;
  readonly #open = new Set<ReadHandle>();
  /** The file that the log is writing again. */
  #rewritten: string | undefined;

  constructor(disk: Pick<Disk, "open">, clock: Clock) {
    this.#disk = disk;
    this.#clock = clock;
  }

  async open(name: string): Promise<DiskFile> {
    const handle: ReadHandle = new ReadHandle(name, await this.#disk.open(name), () => this.#open.delete(handle));
    this.#open.add(handle);
    if (name === this.#rewritten) await handle.close();
    return handle;
  }

  /**
   * Makes all reads of a file fail with ENOENT while `work` writes that file again. The readers then open the new file.
   * With their old handles, they would take all later events for damage, and skip them.
   */
  async withoutReaders<T>(name: string, work: () => Promise<T>): Promise<T> {
    this.#rewritten = name;
    for (const handle of this.#open) if (handle.name === name) await handle.close().catch(() => {});
    return work().finally(() => (this.#rewritten = undefined));
  }

  /** Call this when a file has been deleted. */
  expire(name: string): void {
    for (const handle of this.#open) if (handle.name === name) handle.expire(this.#clock);
  }

  async close(): Promise<void> {
    await allSettled([...this.#open].map((handle) => handle.close()));
  }
}

/**
 * A reader's handle of one file. The handle expires a few seconds after its file is deleted, and each operation then
 * fails with ENOENT.
 */
class ReadHandle implements DiskFile {
  readonly name: string;
  readonly #file: DiskFile;
  readonly #onClose: () => void;
  #running: Promise<unknown> | undefined;
  #closing: Promise<void> | undefined;
  #cancelExpiry = () => {};

  constructor(name: string, file: DiskFile, onClose: () => void) {
    this.name = name;
    this.#file = file;
    this.#onClose = onClose;
  }

  size = () => this.#use(() => this.#file.size());
  modifiedMs = () => this.#use(() => this.#file.modifiedMs());
  read = (from: number, length: number, into?: Buffer) => this.#use(() => this.#file.read(from, length, into));
  write = (bytes: Written, at: number) => this.#use(() => this.#file.write(bytes, at));
  truncate = (size: number) => this.#use(() => this.#file.truncate(size));

  expire(clock: Clock): void {
    this.#cancelExpiry();
    this.#cancelExpiry = clock.after(DELETED_FILE_GRACE_MS, () => void this.close().catch(() => {}));
  }

  close(): Promise<void> {
    this.#cancelExpiry();
    this.#onClose();
    const close = () => this.#file.close();
    this.#closing ??= this.#running?.then(close, close) ?? close();
    return this.#closing;
  }

  /**
   * Runs an operation on the file, and stores its promise in `#running` so that `close` can wait for it. One promise is
   * enough, because a read runs one operation at a time.
   */
  async #use<T>(operation: () => Promise<T>): Promise<T> {
    if (this.#closing !== undefined) throw Object.assign(new Error(`${this.name} was deleted`), { code: "ENOENT" });
    const running = operation();
    this.#running = running;
    try {
      return await running;
    } finally {
      this.#running = undefined;
    }
  }
}
