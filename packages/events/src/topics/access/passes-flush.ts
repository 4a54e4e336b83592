/**
 * A keeper stores the writers' passes in the file `.passes`. This class syncs the file to disk if it has changed.
 * Callers that arrive during a sync share the next sync.
 *
 * `WriterPasses` has one instance for each realm.
 */
import { Serial } from "@meshwork/base";
import type { Folder } from "@meshwork/log";

export class PassesFlush {
  readonly #runs: Serial;
  /**
   * The latest sync of the file `.passes` to disk, or undefined if the file needs a sync. It starts undefined, because
   * the node's previous process may have been killed before it synced the file.
   */
  #flushed: Promise<void> | undefined;

  constructor(folder: Folder, name: string) {
    this.#runs = new Serial(() => folder.flushText(name));
  }

  onChanged(): void {
    this.#flushed = undefined;
  }

  run(): Promise<void> {
    this.#flushed ??= this.#runs.request().catch((error: NodeJS.ErrnoException) => {
      // Ignore a missing file, so that a keeper keeps running after somebody has deleted its files.
      if (error.code === "ENOENT") return;
      this.#flushed = undefined;
      throw error;
    });
    return this.#flushed;
  }
}
