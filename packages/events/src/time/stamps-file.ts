/**
 * The file `stamps` beside a log, which says what the node knows about the times of its own events. Without the file,
 * these events keep their times. `OwnStamps` owns this object, and changes its content.
 */
import { attempt } from "@meshwork/base";
import { type Folder, SmallFile } from "@meshwork/log";
import type { StampRun } from "./stamp-runs.js";

/** A file that cannot be updated gets this name, which needs no free space. Its events may have been sent since. */
const OUTDATED = "stamps.outdated";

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
  #hasOutdated: boolean;
  #wasEmpty: boolean;

  constructor(folder: Folder) {
    this.#file = new SmallFile(folder, "stamps", "stamps");
    const read = (file: SmallFile) => attempt(() => file.read((content) => content as Partial<StoredStamps>));
    const current = read(this.#file);
    const stored = current ?? read(new SmallFile(folder, "stamps", OUTDATED));
    this.#hasOutdated = stored !== current;
    this.content = { runs: [], attempts: 0, replacing: undefined, undated: "", correctedAtMs: undefined, ...stored };
    if (this.#hasOutdated) for (const run of this.content.runs) run.isSent = true;
    this.#wasEmpty = this.#isEmpty;
  }

  get #isEmpty(): boolean {
    const { runs, replacing, undated } = this.content;
    return runs.length === 0 && replacing === undefined && undated === "";
  }

  /** The content survives the process when this method returns, and a power failure when it resolves. */
  async store(): Promise<void> {
    const file = this.#file;
    try {
      // A power failure before the flush can destroy the old content too. A node that is online rarely has any.
      file.write(this.content, { mustSync: !this.#wasEmpty && !this.#isEmpty });
      this.#wasEmpty = this.#isEmpty;
    } catch (error) {
      this.#hasOutdated = true;
      attempt(() => file.folder.renameTextSync(file.name, OUTDATED));
      // If the file stayed, the next process could change events that other nodes have.
      file.remove();
      throw error;
    }
    if (this.#hasOutdated) file.folder.removeTextSync(OUTDATED);
    this.#hasOutdated = false;
    await file.folder.flushText(file.name);
  }

  /** Like `store`, but appends and pushes need not wait for it, and go on if it fails. */
  storeInBackground(): void {
    this.store().catch(() => {});
  }
}
