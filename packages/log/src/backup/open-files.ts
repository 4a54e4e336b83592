/**
 * Holds log files open for a snapshot. An open file stays readable after the node has deleted it, and the operating
 * system frees its space when the snapshot's process closes the file or dies.
 *
 * Each `Snapshot` owns one instance. It holds at most `MAX_HELD` files, or fewer if the process may not open so many.
 */
import type { Disk, DiskFile } from "../disk/disk.js";

export type ReadableDisk = Pick<Disk, "list" | "open">;

const MAX_HELD = 100_000;
/** When the process runs out of file descriptors, this many are given back for its other work. */
const SPARE_DESCRIPTORS = 16;

export const codeOf = (error: unknown): string | undefined => (error as NodeJS.ErrnoException).code;

export class OpenFiles {
  readonly #held = new Map<string, DiskFile>();
  #limit: number;

  constructor(limit = MAX_HELD) {
    this.#limit = limit;
  }

  /** Runs `work`, which opens a file. If the process has too many open files, closes some held files and retries. */
  async withRoom<T>(work: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await work();
      } catch (error) {
        if (!["EMFILE", "ENFILE"].includes(codeOf(error) ?? "") || this.#held.size === 0) throw error;
        // Close the files that were opened last, because a node deletes the oldest files of a log first.
        await this.release([...this.#held.keys()].slice(-SPARE_DESCRIPTORS));
        this.#limit = this.#held.size;
      }
    }
  }

  /** Takes over an open file. Closes it at once if the limit is reached. */
  async hold(path: string, file: DiskFile): Promise<void> {
    if (this.#held.size < this.#limit) this.#held.set(path, file);
    else await file.close();
  }

  /** Hands a held file to the caller, who has to close it. */
  take(path: string): DiskFile | undefined {
    const file = this.#held.get(path);
    this.#held.delete(path);
    return file;
  }

  async release(paths: readonly string[] = [...this.#held.keys()]): Promise<void> {
    await Promise.all(paths.map((path) => this.take(path)?.close()));
  }
}
