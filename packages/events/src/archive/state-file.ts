/**
 * The file `archive` beside a topic's log stores two facts that a restarted keeper cannot learn from the bucket: the
 * highest object number that the keeper has seen, and whether the archive may hold old events that the keeper's log
 * lacks. The file also keeps a node that runs without the archive from deleting events, so it has a second copy.
 *
 * The stored number only grows. A lower number would hide that the bucket has lost its newest objects.
 */

import { invariant } from "@meshwork/base";
import { type Folder, SmallFile } from "@meshwork/log";

const fileIn = (folder: Folder): SmallFile => new SmallFile(folder, "archive-state", "archive");

export interface ArchiveState {
  /** The highest object number that the keeper has seen in the archive. */
  readonly highest: number;
  /** Whether the archive may hold old events that this keeper's log has not seen yet. */
  readonly isBehind: boolean;
}

function parseState({ highest, isBehind }: Record<string, unknown>): ArchiveState {
  if (!Number.isSafeInteger(highest) || Number(highest) < 0) throw new Error("highest is not a whole number");
  return { highest: Number(highest), isBehind: isBehind === true };
}

export class StateFile {
  readonly #file: SmallFile;
  state: ArchiveState = { highest: 0, isBehind: false };
  #exists = false;

  constructor(folder: Folder) {
    this.#file = fileIn(folder);
    try {
      const stored = this.#file.read(parseState);
      this.#exists = stored !== undefined;
      this.state = stored ?? this.state;
    } catch {
      // The damaged file may have said that the log lacks archived events, and readers must not skip those. The keeper
      // therefore assumes so until it has compared its log with the bucket. It then writes the file again.
      this.state = { highest: 0, isBehind: true };
    }
  }

  /** Whether the file shows that the keeper has compared its log with the bucket before. */
  get hasSeenBucket(): boolean {
    return this.#exists && !this.state.isBehind;
  }

  /** Records that the keeper has found the archive empty. */
  storeEmpty(): void {
    if (!this.#exists) this.#write(this.state);
  }

  store(state: ArchiveState): void {
    invariant(state.highest >= this.state.highest, "the highest number of an archive only grows");
    if (state.highest === this.state.highest && state.isBehind === this.state.isBehind) return;
    this.#write(state);
  }

  #write(state: ArchiveState): void {
    try {
      this.#file.write(state);
      this.state = state;
      this.#exists = true;
    } catch {
      // Ignore the error, such as a full disk. `this.state` is unchanged, so the next call writes the file again.
    }
  }
}

/** Returns the highest object number that the node has seen, without changing a file. Throws if the file is damaged. */
export const highestArchived = (folder: Folder): number | undefined => fileIn(folder).peek(parseState)?.highest;

/** Whether the node has archived the topic in this folder. A damaged file counts as a yes. */
export function hasArchived(folder: Folder): boolean {
  try {
    return (highestArchived(folder) ?? 0) > 0;
  } catch {
    return true;
  }
}

/**
 * Makes the keeper compare its log with the bucket before it serves readers. A restored log needs this, because the
 * archive may have newer events than the backup.
 */
export function doubtArchive(folder: Folder): void {
  const file = new StateFile(folder);
  file.store({ ...file.state, isBehind: true });
}

/** Lets the node delete the topic's events without an archive again. */
export const forgetArchive = (folder: Folder): void => fileIn(folder).remove();
