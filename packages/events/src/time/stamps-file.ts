/**
 * The file `stamps` beside a log, which says what the node knows about the times of its own events. Without the file,
 * these events keep their times. `OwnStamps` owns this object, and changes its content.
 */
import { attempt } from "@meshwork/base";
import { type Folder, SmallFile } from "@meshwork/log";
import type { StampRun } from "./stamp-runs.js";

export interface StoredStamps {
  runs: StampRun[];
  /** Counts the corrections of these runs that have begun. */
  attempts: number;
  /** Set while complete copies of log files wait to replace them. The position lists the corrected events. */
  replacing: string | undefined;
  /** A position that lists the events whose true time is unknown. */
  undated: string;
  /** The time of the last correction. Tables notice by it that they have applied earlier times. */
  correctedAtMs: number | undefined;
}

export class StampsFile {
  readonly content: StoredStamps;
  readonly #file: SmallFile;

  constructor(folder: Folder) {
    this.#file = new SmallFile(folder, "stamps", "stamps");
    const stored = attempt(() => this.#file.read((content) => content as Partial<StoredStamps>));
    this.content = { runs: [], attempts: 0, replacing: undefined, undated: "", correctedAtMs: undefined, ...stored };
  }

  /** The content survives the process when this method returns, and a power failure when it resolves. */
  async store(): Promise<void> {
    const file = this.#file;
    try {
      file.write(this.content);
    } catch (error) {
      // An outdated file could make the next process change events that other nodes have.
      file.remove();
      throw error;
    }
    await file.folder.flushText(file.name);
  }

  /** Like `store`, but appends and pushes need not wait for it, and go on if it fails. */
  storeInBackground(): void {
    this.store().catch(() => {});
  }
}
