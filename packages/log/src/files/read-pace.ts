/**
 * Lets a read for a user take its memory and its time from the user's share.
 *
 * A slow reader holds its chunk for as long as it likes. So large chunks get only a part of the user's room, and
 * further reads take one batch at a time. Hundreds of slow readers then leave room for the next one.
 */
import type { Hold, Share } from "@meshwork/protocol";
import { BATCH_BYTES, type Batch } from "../batches/batch.js";
import { CHUNK_BYTES, type ChunkPace } from "./log-file.js";

export interface Pacing {
  /** Without a share, the read belongs to the node itself, and never waits. */
  readonly share?: Share | undefined;
  /** The pool in which the chunks of the read count. Default: `readAhead`. A group's read never waits for room. */
  readonly pool?: "readAhead" | "groupJobs" | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** A read of up to this size does not wait for room, so a user's live readers do not wait behind its slow ones. */
const SMALL_BYTES = 32 * 1024;
/** A user gets large chunks while it could hold this many times as much as it does. */
const PLENTY = 4;
/** A decoded batch takes about this much memory besides its bytes. */
const BATCH_OBJECT_BYTES = 700;

/** Owner: one read, which ends it with `release`. Bound: one chunk. */
export class ReadPace implements ChunkPace {
  chunkBytes: number = CHUNK_BYTES;
  readonly #pacing: Pacing;
  #hold: Hold | undefined;
  #hasRoom = false;

  constructor(pacing: Pacing) {
    this.#pacing = pacing;
  }

  /** Whether the read has got room, and not only a small rest of its file. */
  get hasRoom(): boolean {
    return this.#hasRoom;
  }

  /**
   * Resolves when there is room for the next chunk. `bytes` are left in the file. A read that has room keeps it, because
   * its last chunk would stay in memory while it waits. Throws if the share has closed, because its user has gone.
   */
  async beforeChunk(bytes: number): Promise<void> {
    const { share, pool = "readAhead", signal } = this.#pacing;
    if (share === undefined) return;
    this.chunkBytes = share.hasRoom(pool, PLENTY * CHUNK_BYTES + (PLENTY - 1) * share.takenOf(pool))
      ? CHUNK_BYTES
      : SMALL_BYTES;
    if (!this.#hasRoom) {
      this.release();
      this.#hasRoom = bytes > SMALL_BYTES;
      // Even a small chunk can become a whole batch.
      const wanted = Math.min(bytes, Math.max(this.chunkBytes, BATCH_BYTES));
      this.#hold =
        this.#hasRoom && pool === "readAhead" ? await share.queue(pool, wanted, signal) : share.count(pool, wanted);
    }
    if (!signal?.aborted) share.checkOpen();
  }

  turn(): Promise<void> | undefined {
    return this.#pacing.share?.turn();
  }

  /** Counts the chunk as it lies in memory. Resolves when it is the user's turn. */
  afterChunk(batches: readonly Batch[]): Promise<void> | undefined {
    const bytes = this.#hold && batches[0]?.bytes.buffer.byteLength;
    if (bytes !== undefined) this.#hold!.set(bytes + BATCH_OBJECT_BYTES * batches.length);
    return this.turn();
  }

  release(): void {
    this.#hold?.release();
    this.#hold = undefined;
    this.#hasRoom = false;
  }
}
