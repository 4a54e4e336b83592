/** A stream between two nodes carries batches, and short control messages between them. */
import { DecodeError } from "@meshwork/base";
import { Position } from "../positions/position.js";
import { decodePosition, encodePosition, POSITION_LIMITS } from "../positions/position-text.js";
import { BATCH_MARKER, type Batch, batchLength, decodeBatch, HEAD_BYTES, joined, Views } from "./batch.js";
import { decodeExcerpt, EXCERPT_CODE, excerptLength } from "./excerpts.js";

/** The sender may put this marker after any batch on a stream, to ask which events the receiver has on disk. */
export const QUESTION = Buffer.from([0xb7, 0x6d, 0x6c, 0x3f]);
/**
 * A keeper sends this marker when it has left out events that do not match the reader's key filter. After the marker
 * come a length (4 bytes) and a position of that length, which names these events.
 */
const LEFT_OUT = Buffer.from([0xb7, 0x6d, 0x6c, 0x73]);
/**
 * This marker stands for the beginning of a batch, which the receiver has from an earlier stream. After the marker come
 * the index of that beginning among those that the receiver has offered (4 bytes), the batch's header, and the rest of
 * the batch. The header is sent again, because a derivation gives the same events a new header in each attempt.
 */
const RESUMED_CODE = 0xb76d6c72;
const QUESTION_CODE = QUESTION.readUInt32BE();
const LEFT_OUT_CODE = LEFT_OUT.readUInt32BE();
/**
 * A batch begins with a marker and a length, of 4 bytes each. So does the notice in which a keeper lists the events
 * that did not match a reader's key filter.
 */
const CODE_AND_LENGTH_BYTES = 8;
const RESUMED_BYTES = CODE_AND_LENGTH_BYTES + HEAD_BYTES;
const MAX_LEFT_OUT_BYTES = 1024 * 1024;

/**
 * Encodes a notice that tells a reader which events were not sent because they do not match its key filter. The notice
 * is sent between batches. Returns an empty buffer if `events` is too large to encode; the reader's position then does
 * not advance past these events.
 *
 * `readerHas` is the reader's position. For each writer, the notice also lists the chain of earlier incarnations, back
 * to an incarnation that `readerHas` contains. This chain shows the reader that the events continue a branch in its
 * position. Without the chain, the reader would record the events as a new branch.
 */
export function encodeLeftOut(events: Position, readerHas?: Position): Buffer {
  const related = encodePosition(events, readerHas && POSITION_LIMITS.incarnations / 2, readerHas);
  const position = related.length > MAX_LEFT_OUT_BYTES ? encodePosition(events) : related;
  if (position.length > MAX_LEFT_OUT_BYTES) return Buffer.alloc(0);
  const length = Buffer.alloc(4);
  length.writeUInt32BE(position.length);
  return Buffer.concat([LEFT_OUT, length, position]);
}

/** Encodes a batch whose first `skippedBytes` the receiver has offered under this index. */
export function encodeResumed(index: number, batch: Buffer, skippedBytes: number): Buffer {
  const marker = Buffer.alloc(CODE_AND_LENGTH_BYTES);
  marker.writeUInt32BE(index, marker.writeUInt32BE(RESUMED_CODE));
  return Buffer.concat([marker, batch.subarray(0, HEAD_BYTES), batch.subarray(skippedBytes)]);
}

/**
 * Splits a stream of bytes into batches. Each stream has its own splitter, which buffers at most one incomplete batch.
 */
export class BatchSplitter {
  /**
   * Whether the last chunk contained the marker `QUESTION`, with which the sender asks which events the receiver has on
   * disk.
   */
  isAsked = false;
  /**
   * This position lists the events that the keeper has not sent because they do not match the reader's key filter. It
   * is set only if the last chunk contained a notice of such events.
   */
  leftOut: Position | undefined;
  /** The size of the beginnings that the last chunk has resumed. */
  resumedBytes = 0;
  /** Only a read with a key filter sets this, because a log must never store an excerpt. */
  takesExcerpts = false;
  /** The bytes received so far of a batch that is not complete yet. */
  #parts: Uint8Array[] = [];
  #size = 0;
  /**
   * The number of bytes that must be buffered before the splitter can continue. It is the length of the current batch,
   * or at first just enough bytes to read that length.
   */
  #wantedSize = 0;
  readonly #isFromKeeper: boolean;

  /**
   * A stream can contain notices that list events that were not sent, because they do not match the reader's key
   * filter. Only a keeper may send such a notice, so the splitter accepts it only if `isFromKeeper` is true.
   */
  constructor({ isFromKeeper = true } = {}) {
    this.#isFromKeeper = isFromKeeper;
  }

  /**
   * Returns the batches that this chunk completes. Throws `DecodeError` if the stream is damaged; do not use the
   * splitter after that.
   */
  push(chunk: Uint8Array): Batch[] {
    this.isAsked = false;
    this.leftOut = undefined;
    this.resumedBytes = 0;
    const batches: Batch[] = [];
    let rest = chunk;
    // Only a batch that spans several chunks is copied. The rest of the chunk is split without a copy.
    while (this.#size > 0 && rest.length > 0) {
      const part = rest.subarray(0, this.#wantedSize - this.#size);
      rest = rest.subarray(part.length);
      this.#parts.push(part);
      this.#size += part.length;
      if (this.#size === this.#wantedSize) this.#split(joined(this.#parts), batches);
    }
    if (rest.length > 0) this.#split(joined([rest]), batches);
    return batches;
  }

  #split(bytes: Buffer, batches: Batch[]): void {
    let at = 0;
    let length = 0;
    const views = new Views(bytes);
    for (; at < bytes.length; at += length) {
      length = this.#lengthAt(bytes, at);
      if (at + length > bytes.length) break;
      if (length === RESUMED_BYTES && codeAt(bytes, at) === RESUMED_CODE) {
        this.#split(this.#resumed(bytes.subarray(at)), batches);
        return;
      }
      this.#take(views.subarray(at, at + length), batches);
    }
    this.#parts = at < bytes.length ? [bytes.subarray(at)] : [];
    this.#size = bytes.length - at;
    this.#wantedSize = length;
  }

  /** Replaces the marker at the start of `bytes` with the beginning that it stands for. */
  #resumed(bytes: Buffer): Buffer {
    const head = bytes.subarray(CODE_AND_LENGTH_BYTES, RESUMED_BYTES);
    const beginning = this.beginningOf(bytes.readUInt32BE(QUESTION.length), head);
    if (batchLength(head)! <= beginning.length) throw new DecodeError("a resumed batch that has no rest", 0);
    this.resumedBytes += beginning.length - RESUMED_BYTES;
    return Buffer.concat([head, beginning.subarray(HEAD_BYTES), bytes.subarray(RESUMED_BYTES)]);
  }

  /** A splitter whose owner offers beginnings to the sender overrides this method. */
  protected beginningOf(_index: number, _head: Buffer): Buffer {
    throw new DecodeError("no batch begins here", 0);
  }

  /**
   * Returns the length of the batch or control message that begins at the offset `at`. If `bytes` is too short to tell,
   * returns how many bytes are needed.
   */
  #lengthAt(bytes: Buffer, at: number): number {
    const code = codeAt(bytes, at);
    if (code === QUESTION_CODE) return QUESTION.length;
    if (code === RESUMED_CODE) return RESUMED_BYTES;
    if (code === EXCERPT_CODE && this.takesExcerpts) return excerptLength(bytes, at) ?? CODE_AND_LENGTH_BYTES;
    const isLeftOut = code === LEFT_OUT_CODE && this.#isFromKeeper;
    const length = isLeftOut ? leftOutLength(bytes.subarray(at)) : batchLength(bytes, at);
    return length ?? (code === undefined ? QUESTION.length : CODE_AND_LENGTH_BYTES);
  }

  #take(bytes: Buffer, batches: Batch[]): void {
    const code = codeAt(bytes, 0);
    if (code === QUESTION_CODE) this.isAsked = true;
    else if (code === LEFT_OUT_CODE) {
      this.leftOut ??= new Position();
      this.leftOut.merge(decodePosition(bytes.subarray(CODE_AND_LENGTH_BYTES)));
    } else batches.push(code === EXCERPT_CODE ? decodeExcerpt(bytes) : decodeBatch(bytes));
  }

  /** The number of bytes received so far of an incomplete batch. */
  get unfinishedBytes(): number {
    return this.#size;
  }

  /** Returns a copy of what has arrived of the incomplete batch, or undefined if no batch has begun. */
  protected unfinishedBatch(): Buffer | undefined {
    const bytes = Buffer.concat(this.#parts);
    return BATCH_MARKER.equals(bytes.subarray(0, BATCH_MARKER.length)) ? bytes : undefined;
  }

  /**
   * Frees the bytes of an incomplete batch. Call this when the stream fails, because the error object can keep the
   * stream and its splitter from being garbage-collected.
   */
  discard(): void {
    this.#parts = [];
  }

  /** Call this at the end of the stream. It throws if the last batch is incomplete. */
  end(): void {
    if (this.#size > 0) throw new DecodeError("the last batch is cut off");
  }
}

const codeAt = (bytes: Buffer, at: number): number | undefined =>
  bytes.length - at < QUESTION.length ? undefined : bytes.readUInt32BE(at);

/**
 * `bytes` begins with a notice in which a keeper lists the events that it has not sent, because they do not match the
 * reader's key filter. Returns the length of that notice, or undefined if `bytes` is too short to tell.
 */
function leftOutLength(bytes: Buffer): number | undefined {
  if (bytes.length < CODE_AND_LENGTH_BYTES) return undefined;
  const length = bytes.readUInt32BE(LEFT_OUT.length);
  if (length > MAX_LEFT_OUT_BYTES) throw new DecodeError("a position of an impossible length", LEFT_OUT.length);
  return CODE_AND_LENGTH_BYTES + length;
}
