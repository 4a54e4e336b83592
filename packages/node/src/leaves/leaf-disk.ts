/**
 * Checks whether a leaf's disk is nearly full. A leaf sends no telemetry, so it reports the result in its record. The
 * check causes traffic only when the result changes.
 *
 * `Leaf` owns this object, and ends its timer with `stop`.
 */
import type { Folder } from "@meshwork/log";
import { DISK_CLEARED, leastFreeBytes } from "@meshwork/protocol";

const CHECK_MS = 15_000;

export class LeafDisk {
  isLow = false;
  readonly #folder: Pick<Folder, "space">;
  readonly #onChange: () => void;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(folder: Pick<Folder, "space">, onChange: () => void) {
    this.#folder = folder;
    this.#onChange = onChange;
  }

  /** Checks the disk now, and again every `CHECK_MS`. */
  async watch(): Promise<void> {
    const space = await this.#folder.space();
    if (this.#isStopped) return;
    this.#timer = setTimeout(() => void this.watch(), CHECK_MS).unref();
    if (space === undefined) return;
    const wasLow = this.isLow;
    this.isLow = space.freeBytes < leastFreeBytes(space.sizeBytes) * (wasLow ? DISK_CLEARED : 1);
    if (this.isLow !== wasLow) this.#onChange();
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }
}
