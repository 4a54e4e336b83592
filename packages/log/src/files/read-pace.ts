/** Lets a read for a user take its memory and its time from the user's share. */
import type { Hold, Share } from "@meshwork/protocol";
import type { Batch } from "../batches/batch.js";
import { CHUNK_BYTES, type ChunkPace } from "./log-file.js";

export interface Pacing {
  /** Without a share, the read belongs to the node itself, and never waits. */
  readonly share?: Share | undefined;
  /** The pool in which the chunks of the read count. Default: `readAhead`. */
  readonly pool?: "readAhead" | "groupJobs" | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** A read of up to this size does not wait for room, so a user's live readers do not wait behind its slow ones. */
const SMALL_BYTES = 32 * 1024;
/** A decoded batch takes about this much memory besides its bytes. */
const BATCH_OBJECT_BYTES = 700;

/** Owner: one read, which ends it with `release`. Bound: one chunk. */
export class ReadPace implements ChunkPace {
  readonly #pacing: Pacing;
  #hold: Hold | undefined;

  constructor(pacing: Pacing) {
    this.#pacing = pacing;
  }

  /** Whether the read has room for a large chunk. */
  get isLarge(): boolean {
    return (this.#hold?.amount ?? 0) > SMALL_BYTES;
  }

  /**
   * Resolves when there is room for the next chunk. `bytes` are left in the file. A read that has room keeps it, because
   * its last chunk would stay in memory while it waits. Throws if the share has closed, because its user has gone.
   */
  async beforeChunk(bytes: number): Promise<void> {
    const { share, pool = "readAhead", signal } = this.#pacing;
    if (!this.isLarge) {
      this.release();
      if (bytes <= SMALL_BYTES) this.#hold = share?.count(pool, bytes);
      else this.#hold = await share?.queue(pool, Math.min(bytes, CHUNK_BYTES), signal);
    }
    if (!signal?.aborted) share?.checkOpen();
  }

  step(): Promise<void> | undefined {
    return this.#pacing.share?.step();
  }

  /** Counts the chunk as it lies in memory. Returns a promise if the user has to wait for its time. */
  afterChunk(batches: readonly Batch[]): Promise<void> | undefined {
    const bytes = this.#hold && batches[0]?.bytes.buffer.byteLength;
    if (bytes !== undefined) this.#hold!.set(bytes + BATCH_OBJECT_BYTES * batches.length);
    return this.step();
  }

  release(): void {
    this.#hold?.release();
    this.#hold = undefined;
  }
}
