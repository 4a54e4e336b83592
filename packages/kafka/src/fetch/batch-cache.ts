/**
 * Keeps recently read batches of the logs in memory, so that the partitions of a topic and the next fetches need not
 * read them again. Only batches are cached, never their absence, and a reader must check that a batch is not deleted.
 *
 * `Readers` owns two caches, one for the disk and one for archives. A cache drops its least recently used chunks when
 * it exceeds `maxBytes`, and `sweep` drops the chunks that nobody uses. The memory of a dropped chunk is reused, so a
 * reader must find its batch again after each wait.
 */
import { type Batch, type EventId, endOfEventAt, HEAD_BYTES } from "@meshwork/log";
import type { BufferPool } from "../buffer-pool.js";

/** Batches are dropped in chunks of about this size. */
const CHUNK_BYTES = 512 * 1024;
/** A decoded batch takes about this much memory besides its bytes. */
const BATCH_OBJECT_BYTES = 700;

export interface CachedBatch {
  readonly batch: Batch;
  readonly chunk: { readonly isDropped: boolean };
  /** Where the length of each event lies in the batch. `startOfEvent` fills this list when it is first needed. */
  starts: Int32Array | undefined;
}

/** The batches of one author in one chunk, in ascending order. */
interface Segment {
  readonly chunk: Chunk;
  readonly batches: CachedBatch[];
  /** The number of each batch's last event. A search through this list need not touch the batches. */
  readonly lasts: number[];
  readonly first: number;
  last: number;
}

interface Chunk {
  readonly topic: CachedTopic;
  /** The authors that have segments in this chunk. */
  readonly authors: Set<string>;
  /** The chunk is an owner of the memory in which its batches lie. */
  readonly memories: Set<ArrayBufferLike>;
  bytes: number;
  isDropped: boolean;
  /** Whether the chunk was used since the last sweep. */
  isUsed: boolean;
}

const authorOf = ({ writer, incarnation }: Omit<EventId, "n">): string => incarnation + writer;

/** Returns the offset in the batch at which the length of the event `n` lies. */
export function startOfEvent(cached: CachedBatch, n: number): number {
  const { bytes, first, last } = cached.batch;
  if (n === first) return HEAD_BYTES;
  if (cached.starts === undefined) {
    cached.starts = new Int32Array(last - first + 1);
    for (let index = 0, at = HEAD_BYTES; at < bytes.length; at = endOfEventAt(bytes, at)) cached.starts[index++] = at;
  }
  return cached.starts[n - first]!;
}

export class BatchCache {
  readonly maxBytes: number;
  readonly buffers: BufferPool;
  bytes = 0;
  /** The least recently used chunk comes first. */
  readonly #chunks = new Set<Chunk>();
  #newest: Chunk | undefined;

  constructor(maxBytes: number, buffers: BufferPool) {
    this.buffers = buffers;
    this.maxBytes = maxBytes;
  }

  use(chunk: Chunk): void {
    chunk.isUsed = true;
    if (chunk === this.#newest) return;
    this.#chunks.delete(chunk);
    this.#chunks.add(chunk);
    this.#newest = chunk;
  }

  grow(chunk: Chunk, bytes: number): void {
    this.use(chunk);
    chunk.bytes += bytes;
    this.bytes += bytes;
    if (this.bytes > this.maxBytes) this.#dropIf((oldest) => this.bytes > this.maxBytes && oldest !== chunk);
  }

  /** Drops the chunks that nobody has used since the last call. */
  sweep(): void {
    this.#dropIf(({ isUsed }) => !isUsed);
    for (const chunk of this.#chunks) chunk.isUsed = false;
  }

  dropTopic(topic: CachedTopic): void {
    this.#dropIf((chunk) => chunk.topic === topic);
  }

  #dropIf(shouldDrop: (chunk: Chunk) => boolean): void {
    for (const chunk of this.#chunks) {
      if (!shouldDrop(chunk)) continue;
      this.#chunks.delete(chunk);
      if (chunk === this.#newest) this.#newest = undefined;
      this.bytes -= chunk.bytes;
      chunk.topic.forget(chunk);
      chunk.isDropped = true;
      for (const memory of chunk.memories) this.buffers.release(memory, chunk);
    }
  }
}

/** The part of a cache that belongs to one topic. */
export class CachedTopic {
  readonly cache: BatchCache;
  readonly #segments = new Map<string, Segment[]>();
  #last = { writer: "", incarnation: "", author: "" };
  /** The chunk that takes further batches. */
  #open: Chunk | undefined;

  constructor(cache: BatchCache) {
    this.cache = cache;
  }

  find(id: EventId): CachedBatch | undefined {
    // Most calls ask for the same author as the call before, so its name need not be built and hashed again.
    if (id.incarnation !== this.#last.incarnation || id.writer !== this.#last.writer)
      this.#last = { ...id, author: authorOf(id) };
    return this.#findIn(this.#segments.get(this.#last.author), id.n);
  }

  #findIn(segments: readonly Segment[] = [], n: number): CachedBatch | undefined {
    for (let index = segments.length - 1; index >= 0; index--) {
      const segment = segments[index]!;
      if (n < segment.first || n > segment.last) continue;
      const { batches, lasts, chunk } = segment;
      let low = 0;
      for (let high = batches.length - 1; low < high; ) {
        const middle = (low + high) >>> 1;
        if (lasts[middle]! < n) low = middle + 1;
        else high = middle;
      }
      if (batches[low]!.batch.first > n) continue;
      this.cache.use(chunk);
      return batches[low];
    }
    return undefined;
  }

  /** Adds the batches that the cache lacks, and returns the memory that they take. */
  add(batches: readonly Batch[]): number {
    if (this.#open === undefined || this.#open.bytes >= CHUNK_BYTES)
      this.#open = { topic: this, authors: new Set(), memories: new Set(), bytes: 0, isDropped: false, isUsed: true };
    const chunk = this.#open;
    let bytes = 0;
    let segments: Segment[] = [];
    let previous: Batch | undefined;
    for (const batch of batches) {
      if (batch.incarnation !== previous?.incarnation || batch.writer !== previous.writer) {
        const author = authorOf(batch);
        segments = this.#segments.get(author) ?? [];
        if (segments.length === 0) this.#segments.set(author, segments);
        chunk.authors.add(author);
      }
      previous = batch;
      const { first, last } = batch;
      if (this.#findIn(segments, first) !== undefined && this.#findIn(segments, last) !== undefined) continue;
      const newest = segments.at(-1);
      const cached: CachedBatch = { batch, chunk, starts: undefined };
      if (newest?.chunk === chunk && newest.last < first) {
        newest.batches.push(cached);
        newest.lasts.push(last);
        newest.last = last;
      } else segments.push({ chunk, batches: [cached], lasts: [last], first, last });
      bytes += BATCH_OBJECT_BYTES + 4 * (last - first);
      // A batch keeps all the memory alive that it shares with the batches of the same read.
      const { buffer } = batch.bytes;
      if (chunk.memories.has(buffer)) continue;
      chunk.memories.add(buffer);
      this.cache.buffers.retain(buffer, chunk);
      bytes += buffer.byteLength;
    }
    this.cache.grow(chunk, bytes);
    return bytes;
  }

  /** The cache calls this when it has dropped the chunk. */
  forget(chunk: Chunk): void {
    if (chunk === this.#open) this.#open = undefined;
    for (const author of chunk.authors) {
      const left = this.#segments.get(author)?.filter((segment) => segment.chunk !== chunk) ?? [];
      if (left.length > 0) this.#segments.set(author, left);
      else this.#segments.delete(author);
    }
  }
}
