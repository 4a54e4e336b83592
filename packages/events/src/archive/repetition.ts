/**
 * Decides whether later batches repeat the events of an object that was damaged while it was the last object. No stored
 * position lists those events, but the object's name has their total size and their time range. The events count as
 * repeated when batches of that total size are found within that range, including one batch at each end.
 *
 * A `Catalog` or a run of `checkArchive` owns each instance. An instance holds one position, and the names of the
 * objects whose times overlap with the damaged object.
 */
import { type Batch, Position } from "@meshwork/log";
import type { ArchiveObject } from "./names.js";
import { addIfNew } from "./new-batches.js";

export class Repetition {
  readonly damaged: ArchiveObject;
  readonly #found = new Position();
  readonly #searched = new Set<string>();
  readonly #lackingTimes: Set<number>;
  #bytes = 0;

  constructor(damaged: ArchiveObject) {
    this.damaged = damaged;
    this.#lackingTimes = new Set([damaged.oldestMs, damaged.newestMs]);
  }

  get isWhole(): boolean {
    return this.#bytes >= this.damaged.size && this.#lackingTimes.size === 0;
  }

  /** Whether this object still has to be searched, because it may contain copies of the damaged object's batches. */
  needs({ name, number, oldestMs, newestMs }: ArchiveObject): boolean {
    const { damaged } = this;
    const overlaps = oldestMs <= damaged.newestMs && newestMs >= damaged.oldestMs;
    return overlaps && number > damaged.number && !this.isWhole && !this.#searched.has(name);
  }

  addObject({ name }: ArchiveObject, batches: Iterable<Batch>): void {
    this.add(batches);
    this.#searched.add(name);
  }

  /**
   * Counts the batches in the damaged object's time range as copies of its batches. Do not pass batches that were
   * archived before the damaged object.
   */
  add(batches: Iterable<Batch>): void {
    const { oldestMs, newestMs } = this.damaged;
    for (const batch of batches) {
      if (batch.timeMs < oldestMs || batch.timeMs > newestMs || !addIfNew(this.#found, batch)) continue;
      this.#bytes += batch.bytes.length;
      this.#lackingTimes.delete(batch.timeMs);
    }
  }
}
