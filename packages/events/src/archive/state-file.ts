/**
 * The file `archive` beside a topic's log stores two facts that a restarted keeper cannot learn from the bucket: the
 * highest object number that the keeper has seen, and whether the archive may hold old events that the keeper's log
 * lacks. Without the file, a keeper works as usual. But if somebody has emptied the bucket while the keeper was
 * offline, the keeper does not notice.
 */
import { type Folder, SmallFile } from "@meshwork/log";

const FILE = "archive";

export interface ArchiveState {
  /** The highest object number that the keeper has seen in the archive. */
  readonly highest: number;
  /** Whether the archive may hold old events that this keeper's log has not seen yet. */
  readonly isBehind: boolean;
}

export class StateFile {
  readonly #folder: Folder;
  state: ArchiveState = { highest: 0, isBehind: false };

  constructor(folder: Folder) {
    this.#folder = folder;
    try {
      const { highest, isBehind } = JSON.parse(folder.readTextSync(FILE));
      if (Number.isSafeInteger(highest) && highest >= 0) this.state = { highest, isBehind: isBehind === true };
    } catch {
      // Keep the default state if the file is missing, or if a power failure has emptied it. The keeper also works
      // without the file.
    }
  }

  store(state: ArchiveState): void {
    if (state.highest === this.state.highest && state.isBehind === this.state.isBehind) return;
    try {
      // Flush the file to disk if `isBehind` is set, which means that the archive may hold earlier events that the log
      // lacks. A keeper that lost this flag would let its readers skip those events.
      this.#folder.replaceTextSync(FILE, JSON.stringify(state), { isDurable: state.isBehind });
      this.state = state;
    } catch {
      // Ignore the error, such as a full disk. `this.state` is unchanged, so the next call writes the file again.
    }
  }
}

/** Whether the node has archived the topic in this folder. A damaged file counts as a yes. */
export function hasArchived(folder: Folder): boolean {
  try {
    return new SmallFile(folder, "archive-state", FILE).peek(({ highest }) => highest !== 0) ?? false;
  } catch {
    return true;
  }
}

/** Lets the node delete the topic's events without an archive again. */
export const forgetArchive = (folder: Folder): void => new SmallFile(folder, "archive-state", FILE).remove();
