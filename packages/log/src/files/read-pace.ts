/**
 * Charges the memory and the time of a read to the share of the peer or client that reads.
 *
 * A read loads the log in chunks, and a slow reader can keep its chunk in memory indefinitely. Large chunks are
 * therefore allowed to fill only a part of the share. Once that part is full, each further read loads only one batch at
 * a time. A batch takes little memory, so even hundreds of slow readers do not use up the share.
 */
import type { Hold, Share } from "@meshwork/base";
import { BATCH_BYTES, type Batch, HEAD_BYTES } from "../batches/batch.js";
import { CHUNK_BYTES, type ChunkPace } from "./log-file.js";

export interface Pacing {
  /** The share to which the read is charged. Undefined for the node's own reads, which are never throttled. */
  readonly share?: Share | undefined;
  /**
   * The memory pool to which the read's chunks are charged. Default: `readAhead`. A read that uses the pool `groupJobs`
   * never waits for memory.
   */
  readonly pool?: "readAhead" | "groupJobs" | undefined;
  /** If true, a read with a share loads only small chunks. A read that waits for days then holds little memory. */
  readonly isFrugal?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Supplies the memory for each chunk of the full size. The log does not use that memory after the read has ended. */
  readonly newChunk?: ((bytes: number) => Buffer) | undefined;
}

/**
 * A read of up to this size does not wait for memory, so that a client's live readers do not queue behind its slow
 * readers.
 */
const SMALL_BYTES = 32 * 1024;
/**
 * A read's memory counts against the share of the peer or client that requested the read. The read uses a large chunk
 * only if at most 1/`PLENTY` of that share would be in use afterwards.
 */
const PLENTY = 4;
/** A decoded batch takes about this much memory besides its bytes. */
const BATCH_OBJECT_BYTES = 700;

/**
 * The size of a chunk that is read into a reused buffer. It fits one batch of the size that `appendAll` produces. A
 * core without SHA instructions checks the hashes of such a chunk in about 1 ms, so the read hardly delays appends.
 */
const REUSED_BYTES = BATCH_BYTES + HEAD_BYTES;

/** Reserves memory for one chunk of a read at a time. The read owns this object, and calls `release` when it ends. */
export class ReadPace implements ChunkPace {
  chunkBytes: number;
  readonly #pacing: Pacing;
  /** The buffer that all chunks share. Undefined if each chunk gets its own buffer. */
  #buffer: Buffer | undefined;
  #hold: Hold | undefined;
  #hasRoom = false;
  /** The memory of the chunk that the read has loaded last with its current reservation. */
  #loadedBytes = 0;

  constructor(pacing: Pacing, reusesBuffer = false) {
    this.#pacing = pacing;
    this.#buffer = reusesBuffer ? Buffer.alloc(0) : undefined;
    this.chunkBytes = reusesBuffer ? REUSED_BYTES : CHUNK_BYTES;
  }

  bufferFor(bytes: number): Buffer | undefined {
    if (this.#buffer !== undefined && this.#buffer.length < bytes) this.#buffer = Buffer.allocUnsafeSlow(bytes);
    return this.#buffer ?? (bytes === CHUNK_BYTES ? this.#pacing.newChunk?.(bytes) : undefined);
  }

  /**
   * Whether the read holds a memory reservation that it can reuse for each further chunk. If at most `SMALL_BYTES` of
   * the file were unread, the read has reserved only those bytes, and this value is false.
   */
  get hasRoom(): boolean {
    return this.#hasRoom;
  }

  /**
   * Resolves when memory is reserved for the next chunk. `bytes` says how much of the file is still unread. Throws if
   * the peer or client that requested the read has gone.
   *
   * A read keeps its reservation from one chunk to the next. Releasing the reservation and waiting for a new one would
   * free no memory, because the previous chunk stays in memory during the wait.
   */
  async beforeChunk(bytes: number): Promise<void> {
    const { share, pool = "readAhead", isFrugal, signal } = this.#pacing;
    if (share === undefined) return;
    this.chunkBytes =
      !isFrugal && share.hasRoom(pool, PLENTY * CHUNK_BYTES + (PLENTY - 1) * share.takenOf(pool))
        ? CHUNK_BYTES
        : SMALL_BYTES;
    if (!this.#hasRoom) {
      this.release();
      this.#hasRoom = bytes > SMALL_BYTES;
      // Reserve enough for a whole batch, because even a small chunk is extended to hold one batch.
      const wanted = Math.min(bytes, Math.max(this.chunkBytes, BATCH_BYTES));
      this.#hold =
        this.#hasRoom && pool === "readAhead" ? await share.queue(pool, wanted, signal) : share.count(pool, wanted);
    }
    if (!signal?.aborted) share.checkOpen();
  }

  /**
   * Resolves when the read may load a batch of `bytes`. One large event can make a batch eight times as large as
   * the reservation of `beforeChunk`. Throws if the read has ended during the wait.
   */
  async beforeLargeBatch(bytes: number): Promise<void> {
    const { share, pool = "readAhead", signal } = this.#pacing;
    const hold = this.#hold;
    // A batch of ordinary size never waits here, so that slow readers do not stop a read that has begun.
    if (share === undefined || hold === undefined || bytes <= Math.max(hold.amount, BATCH_BYTES + HEAD_BYTES)) return;
    if (pool !== "readAhead" || share.hasRoom(pool, bytes - hold.amount)) return hold.set(bytes);
    // Release the reservation first. Otherwise reads that have filled the share together would wait for each other
    // forever. The previous chunk stays in memory during the wait, so it is charged to the pool `memory` instead.
    const previous = share.count("memory", this.#loadedBytes);
    hold.release();
    this.#hold = await share.queue(pool, bytes, signal);
    previous.release();
    signal?.throwIfAborted();
    share.checkOpen();
  }

  turn(): Promise<void> | undefined {
    return this.#pacing.share?.turn();
  }

  /**
   * Adjusts the memory reservation to what the chunk really uses. Resolves when the peer or client that requested the
   * read gets its next turn on the CPU.
   */
  afterChunk(batches: readonly Batch[]): Promise<void> | undefined {
    const bytes = this.#hold && batches[0]?.bytes.buffer.byteLength;
    if (bytes !== undefined) {
      this.#loadedBytes = bytes + BATCH_OBJECT_BYTES * batches.length;
      this.#hold!.set(this.#loadedBytes);
    }
    return this.turn();
  }

  release(): void {
    this.#hold?.release();
    this.#hold = undefined;
    this.#hasRoom = false;
    this.#loadedBytes = 0;
  }
}
