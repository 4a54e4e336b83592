/**
 * Decides whether the events of a damaged archive object have been archived again in later batches. Normally the next
 * object's header shows which events a damaged object held. This class is needed if the object was damaged before the
 * next object was uploaded. Then only the damaged object's name remains, which states the events' total size and time
 * range. The events count as archived again when later batches within that range add up to that size. One of these
 * batches must have the range's first timestamp, and one its last.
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

  /** Whether the given archive object still has to be searched for copies of the damaged object's batches. */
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
   * Looks for batches of the damaged object that have been archived again. A given batch counts as such a batch if its
   * timestamp lies within the damaged object's time range. Do not pass batches that were archived before the damaged
   * object.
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
