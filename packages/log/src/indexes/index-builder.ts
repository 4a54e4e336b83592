/**
 * Builds the index of a log file from the file's batches, while the batches are written or read.
 *
 * `Indexes` owns the builder, which holds the index of one file in memory. The index divides the file into blocks, and
 * lists the writers and keys in each block. With 300 writers and keys in each block, the index is about a twentieth of
 * the file's size.
 */
import { type Batch, HEAD_BYTES, LENGTH_BYTES, lengthAt } from "../batches/batch.js";
import { encodeHashes, HashSet, hashKeyOfEvent } from "../batches/key-hashes.js";
import { type Block, type Blocks, extentOf, type FileIndex } from "./file-index.js";
import { AuthorList, SpanList } from "./spans.js";

/**
 * The index divides a log file into blocks, and lists the hashes of the keys in each block. It lists at most
 * `LEAST_HASHES + block size / BYTES_PER_HASH` hashes for a block. Without this limit, a log of tiny events could have
 * an index as large as the log itself.
 */
const BYTES_PER_HASH = 16;
const LEAST_HASHES = 64;

/** The index of a log file stores a copy of these fields of the log file's header. */
export interface IndexHead {
  readonly firstBatchAt: number;
  readonly before: Buffer;
}

class OpenBlock {
  readonly at: number;
  readonly spans = new SpanList();
  keys: HashSet | undefined;
  count = 0;
  oldestMs = Number.POSITIVE_INFINITY;
  newestMs = Number.NEGATIVE_INFINITY;

  constructor(at: number, expectedKeys = 0) {
    this.at = at;
    this.keys = new HashSet(expectedKeys);
  }

  until(end: number): Block {
    const { at, count, oldestMs, newestMs, spans, keys } = this;
    return { at, end, count, oldestMs, newestMs, spans: spans.encode(), keys: keys && encodeHashes(keys.hashes) };
  }
}

export class IndexBuilder {
  readonly head: IndexHead;
  /** The index covers the file up to this offset. */
  end: number;
  readonly #blockBytes: number;
  readonly #authors: AuthorList;
  readonly #blocks: Block[];
  #open: OpenBlock;

  /** To continue an index that is already stored, pass its blocks as `earlier`. */
  constructor(head: IndexHead, blockBytes: number, earlier?: Blocks) {
    this.head = head;
    this.#blockBytes = blockBytes;
    this.#authors = new AuthorList(earlier?.authors);
    this.#blocks = [...(earlier?.blocks ?? [])];
    this.end = this.#blocks.at(-1)?.end ?? head.firstBatchAt;
    this.#open = new OpenBlock(this.end);
  }

  add(batch: Batch, at: number): void {
    const { first, last, timeMs, bytes } = batch;
    const open = this.#open;
    open.spans.add(this.#authors.indexOf(batch), first, last);
    open.count += last - first + 1;
    open.oldestMs = Math.min(open.oldestMs, timeMs);
    open.newestMs = Math.max(open.newestMs, timeMs);
    this.#addKeys(batch);
    this.end = at + bytes.length;
    if (this.end - open.at < this.#blockBytes) return;
    this.#blocks.push(open.until(this.end));
    this.#open = new OpenBlock(this.end, open.keys?.size);
  }

  #addKeys({ bytes }: Batch): void {
    const { keys } = this.#open;
    if (keys === undefined) return;
    for (let end = HEAD_BYTES; end < bytes.length; ) {
      const from = end + LENGTH_BYTES;
      end = from + lengthAt(bytes, end);
      const hash = hashKeyOfEvent(bytes, from, end, keys);
      if (hash === undefined) continue;
      keys.add(hash);
      if (keys.size <= LEAST_HASHES + this.#blockBytes / BYTES_PER_HASH) continue;
      this.#open.keys = undefined;
      return;
    }
  }

  /** Returns a snapshot of the index's blocks. Batches that are added later do not change the snapshot. */
  get content(): Blocks {
    const open = this.#open.count > 0 ? [this.#open.until(this.end)] : [];
    return { authors: this.#authors.encoded, blocks: [...this.#blocks, ...open] };
  }

  snapshot(): FileIndex {
    const { content, head } = this;
    const { firstBatchAt } = head;
    return { ...extentOf(content.blocks), firstBatchAt, before: async () => head.before, blocks: async () => content };
  }
}
