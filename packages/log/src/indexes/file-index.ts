/**
 * Each log file has an index, which divides the file into blocks of whole batches. For each block and for the whole
 * file, the index records which events are there, the range of their times and the hashes of their keys. So a search by
 * position, time or key reads only the blocks that it needs.
 *
 * An index is derived entirely from its file. A missing or damaged index is built again.
 */
import { hasHash } from "../batches/key-hashes.js";
import type { Span } from "./spans.js";

/**
 * A count of events and the range of their timestamps, which come from the writers' clocks. If there are no events,
 * `oldestMs` is greater than `newestMs`.
 */
export interface Extent {
  readonly count: number;
  readonly oldestMs: number;
  readonly newestMs: number;
}

export interface Block extends Extent {
  /** The block consists of the bytes from `at` up to `end`. They can include damaged bytes. */
  readonly at: number;
  readonly end: number;
  readonly spans: Buffer;
  /** The hashes of the block's keys. Undefined if the block has too many keys to list them. */
  readonly keys: Buffer | undefined;
}

export interface Blocks {
  readonly authors: Buffer;
  readonly blocks: readonly Block[];
}

export interface FileIndex extends Extent {
  readonly firstBatchAt: number;
  /**
   * Resolves with the encoded position from the file's header, which covers the events that the log had seen before
   * this file. The position names only the latest incarnation of each branch. The buffer is empty if the header is
   * damaged.
   */
  before(): Promise<Buffer>;
  blocks(): Promise<Blocks>;
  /**
   * The summary tells which events and keys the whole file has. Only an index that is stored on disk has a summary.
   * Without a summary, a search has to check the index entry of each block.
   */
  readonly summary?: Summary;
}

/** Answers questions about the whole file without loading the entries of its blocks. */
export interface Summary {
  spans(writers?: ReadonlySet<string>): Promise<Span[]>;
  mayHaveKey(hash: number): Promise<boolean>;
}

export const mayHaveKey = ({ keys }: Block, hash: number): boolean => keys === undefined || hasHash(keys, hash);

export function extentOf(blocks: readonly Extent[]): Extent {
  let [count, oldestMs, newestMs] = [0, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
  for (const block of blocks) {
    count += block.count;
    oldestMs = Math.min(oldestMs, block.oldestMs);
    newestMs = Math.max(newestMs, block.newestMs);
  }
  return { count, oldestMs, newestMs };
}
