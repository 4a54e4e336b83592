/**
 * Checks whether a leaf's disk is nearly full or read-only. A leaf sends no telemetry, so it reports the result in its
 * record. The check causes traffic only when the result changes.
 *
 * `Leaf` owns this object, and ends its timer with `stop`.
 */
import type { Folder } from "@meshwork/log";
import { DISK_CLEARED, leastFreeBytes, type NodeRecord } from "@meshwork/protocol";

export type DiskFlags = Pick<NodeRecord, "isDiskLow" | "isDiskReadOnly">;

interface WatchedDisk extends Pick<Folder, "space"> {
  isReadOnly(): Promise<boolean>;
}

const CHECK_MS = 15_000;

export class LeafDisk {
  isLow = false;
  #isReadOnly = false;
  readonly #disk: WatchedDisk;
  readonly #onChange: () => void;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(disk: WatchedDisk, onChange: () => void) {
    this.#disk = disk;
    this.#onChange = onChange;
  }

  /** A read-only disk also counts as low, so that keepers and consoles of 0.5.0 raise their alert too. */
  get flags(): DiskFlags {
    return this.#isReadOnly ? { isDiskLow: true, isDiskReadOnly: true } : this.isLow ? { isDiskLow: true } : {};
  }

  /** Checks the disk now, and again every `CHECK_MS`. */
  async watch(): Promise<void> {
    const space = await this.#disk.space();
    const isReadOnly = await this.#disk.isReadOnly();
    if (this.#isStopped) return;
    this.#timer = setTimeout(() => void this.watch(), CHECK_MS).unref();
    const [wasLow, wasReadOnly] = [this.isLow, this.#isReadOnly];
    if (space !== undefined)
      this.isLow = space.freeBytes < leastFreeBytes(space.sizeBytes) * (wasLow ? DISK_CLEARED : 1);
    this.#isReadOnly = isReadOnly;
    if (this.isLow !== wasLow || isReadOnly !== wasReadOnly) this.#onChange();
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }
}
