/**
 * Spreads the packing of an archive object over time. Checking and compressing an object takes a slow core a third of a
 * second. In one piece, that work delays appends even in another thread, because threads compete for the cores.
 *
 * The keeper therefore packs small slices, and pauses after each slice. It skips the pauses while it would otherwise
 * fall behind its writers. Each upload has its own instance.
 */
import { sleep } from "../timers.js";
import type { ArchiveContext } from "./context.js";

/** A slow core packs a slice of this size in about a millisecond. */
const SLICE_BYTES = 32 * 1024;
/** At this rate, the pauses for a whole object add up to two seconds. */
const BYTES_PER_PAUSE_MS = 4 * 1024;
/**
 * An object should be packed by the time that this part of the next object has arrived. That leaves time for the upload
 * before the next object is full.
 */
const ARRIVED_PART = 2 / 3;

export class PackingPace {
  readonly #context: ArchiveContext;
  readonly #uploadedBytes: number;
  readonly #mayPause: () => boolean;
  #packedBytes = 0;
  #sliceBytes = 0;

  /** `uploadedBytes` says how many of the log's `writtenBytes` are in earlier objects. */
  constructor(context: ArchiveContext, uploadedBytes: number, mayPause: () => boolean) {
    this.#context = context;
    this.#uploadedBytes = uploadedBytes;
    this.#mayPause = mayPause;
  }

  /** Counts a batch. Returns true if the caller should now compress the batches that it holds, and call `pause`. */
  endsSlice(bytes: number): boolean {
    this.#packedBytes += bytes;
    this.#sliceBytes += bytes;
    if (this.#sliceBytes >= SLICE_BYTES && this.#mustHurry) this.#sliceBytes = 0;
    return this.#sliceBytes >= SLICE_BYTES;
  }

  pause(): Promise<void> {
    const ms = Math.round(this.#sliceBytes / BYTES_PER_PAUSE_MS);
    this.#sliceBytes = 0;
    return sleep(this.#context.host.clock, ms, this.#context.signal);
  }

  get #mustHurry(): boolean {
    const { log, host, objectBytes } = this.#context;
    const nextObjectBytes = log.writtenBytes - this.#uploadedBytes - objectBytes;
    if (nextObjectBytes > ARRIVED_PART * this.#packedBytes || !this.#mayPause()) return true;
    // If memory for objects is scarce, the uploads of other topics may be waiting for the memory of this upload.
    return host.shares.own.isTight("archiveObjects");
  }
}
