/**
 * Reads one file of a log. A file consists of a head followed by batches. The head holds a position that lists the
 * events that the log had, or had once had, when the file was created.
 */

import { createHash } from "node:crypto";
import { DecodeError } from "@meshwork/base";
import {
  BATCH_BYTES,
  BATCH_MARKER,
  type Batch,
  batchLength,
  decodeBatch,
  HEAD_BYTES,
  MAX_BATCH_BYTES,
  Views,
} from "../batches/batch.js";
import type { Disk, DiskFile } from "../disk/disk.js";
import type { Incarnations } from "../positions/incarnations.js";
import type { Position } from "../positions/position.js";
import { decodePosition, encodePosition } from "../positions/position-text.js";
import { MAX_BUFFERED_SUMS, SignatureSums, SumsWriter, sumsOf } from "./signature-sums.js";

const MAX_UNMATCHED_SUMS = 16;
/**
 * A reader loads the signature checksums for this many bytes of a log file at a time. Those checksums take at most 300
 * kB of memory, whereas the checksums of a whole file can take 4 MB.
 */
const SUMS_WINDOW_BYTES = 4 * 2 ** 20;

export interface LogFile {
  readonly name: string;
  /** All bytes before this offset are on disk. */
  size: number;
  /**
   * The batches of the write in progress, or else of the last write. They stay in memory so that live readers need not
   * read them from the disk. The batches of a large write are not kept, and this field is then undefined.
   */
  newest?: { readonly at: number; readonly read: ReadBatches } | undefined;
}

export interface Damage {
  readonly file: string;
  readonly at: number;
  readonly bytes: number;
  /** True if the damaged range is exactly one batch, and only that batch's signature is damaged. */
  readonly isWhole?: boolean;
}

/** The operations that a log needs to read its files. */
export interface LogDisk extends Pick<Disk, "open"> {
  /**
   * The incarnations that the log has seen. The head of each log file contains a position. When these positions are
   * decoded, they share this object instead of copying it.
   */
  readonly known?: Incarnations | undefined;
  /**
   * Verifies a batch's signature cryptographically. It is called when a signature does not match its stored checksum,
   * to find out which of the two is damaged.
   */
  readonly isSigned?: ((batch: Batch) => boolean) | undefined;
  /** Replaces a damaged signature. Returns undefined if another node wrote the batch, or if its hash is wrong. */
  readonly resign?: ((batch: Batch) => Batch | undefined) | undefined;
}

/**
 * Throttles a long read of a log file. The read proceeds in chunks, and awaits these methods before and after each
 * chunk.
 */
export interface ChunkPace {
  /** The maximum size of the next chunk. A chunk always holds at least one batch, even if that batch is larger. */
  readonly chunkBytes: number;
  /** Returns the buffer into which the next chunk is read. By default, each chunk gets a new buffer. */
  bufferFor?(bytes: number): Buffer | undefined;
  beforeChunk(bytes: number): Promise<void>;
  /** Called before the read loads a batch that did not fit into the chunk. `bytes` is the size of that batch. */
  beforeLargeBatch(bytes: number): Promise<void>;
  /** Called before a chunk is decoded. If the read has to wait for CPU time, this method returns a promise. */
  turn(): Promise<void> | undefined;
  afterChunk(batches: readonly Batch[]): Promise<void> | undefined;
}

export class OpenLogFile {
  readonly #disk: LogDisk;
  readonly #name: string;
  readonly #file: DiskFile;
  /** The file's head. Undefined if the head is damaged, or was not read. */
  readonly head: FileHead | undefined;
  /** The offset of the first batch. */
  readonly firstBatchAt: number;
  #sums: SignatureSums | undefined;
  /**
   * `#sums` holds the checksums for one range of the log file. That range begins at this offset, and is
   * `SUMS_WINDOW_BYTES` long.
   */
  #sumsFrom = Number.POSITIVE_INFINITY;

  private constructor(disk: LogDisk, name: string, file: DiskFile, head: FileHead | number | undefined) {
    this.#disk = disk;
    this.#name = name;
    this.#file = file;
    this.head = typeof head === "number" ? undefined : head;
    this.firstBatchAt = typeof head === "number" ? head : (head?.length ?? 0);
  }

  /**
   * Opens a file of a log. If the caller passes `firstBatchAt`, the file's head is not read, which can save megabytes.
   */
  static async open(disk: LogDisk, name: string, firstBatchAt?: number): Promise<OpenLogFile> {
    const file = await disk.open(name);
    try {
      return new OpenLogFile(disk, name, file, firstBatchAt ?? (await readFileHead(file, disk.known)));
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  /** Reads some batches, beginning at the offset `at`. Reads nothing at or after the offset `end`. */
  async read(at: number, end: number, pace?: ChunkPace, decode = decodeBatch): Promise<ReadBatches> {
    if (at < this.#sumsFrom || at + CHUNK_BYTES > this.#sumsFrom + SUMS_WINDOW_BYTES) {
      // Checksums that cannot be read must not keep anybody from reading the events.
      this.#sums = await SignatureSums.read(this.#disk, this.#name, at, at + SUMS_WINDOW_BYTES).catch(() => undefined);
      this.#sumsFrom = at;
    }
    const sums = this.#sums;
    // The hash of a batch does not cover the batch's signature. The log therefore stores a separate checksum of each
    // signature, which is checked here.
    const validate = (offset: number, batch: Batch) =>
      sums?.isDamaged(offset, batch, this.#disk.isSigned !== undefined) === true &&
      this.#disk.isSigned?.(batch) !== true
        ? this.#disk.resign?.(batch)
        : batch;
    return readBatches(this.#file, at, end, validate, pace, decode);
  }

  /**
   * Calls `take` for each intact batch. Returns the damaged byte ranges between the batches, and the offset where the
   * last whole batch ends.
   */
  async readAll(size: number, take: (batch: Batch, at: number) => void, from = this.firstBatchAt, pace?: ChunkPace) {
    const damage: Omit<Damage, "file">[] = [];
    let at = from;
    let end = from;
    while (at < size) {
      await pace?.beforeChunk(size - at);
      const { batches, next, damagedBytes, isWhole = false } = await this.read(at, size, pace);
      await pace?.afterChunk(batches);
      let offset = at;
      for (const batch of batches) {
        take(batch, offset);
        offset += batch.bytes.length;
      }
      if (damagedBytes > 0 && (next < size || isWhole)) damage.push({ at, bytes: damagedBytes, isWhole });
      if (batches.length > 0 || isWhole) end = next;
      at = next;
    }
    return { damage, end };
  }

  size(): Promise<number> {
    return this.#file.size();
  }

  async close(): Promise<void> {
    await this.#file.close();
  }
}

/** Opens a file, runs `work` with it, and closes it again. */
export async function withLogFile<T>(disk: LogDisk, name: string, work: (file: OpenLogFile) => Promise<T>): Promise<T> {
  const file = await OpenLogFile.open(disk, name);
  try {
    return await work(file);
  } finally {
    await file.close();
  }
}

/**
 * Removes trailing checksums that belong to no batch of this file, and returns the remaining checksums.
 *
 * Such checksums exist if somebody has replaced the log file with an older or an empty file. Lookups rely on the
 * checksums being sorted by offset, so they would miss new checksums that are appended after the stale ones.
 */
async function dropForeignSums(disk: Disk, name: string): Promise<SignatureSums | undefined> {
  const stored = await SignatureSums.read(disk, name);
  if (stored === undefined) return undefined;
  const file = await disk.open(name);
  let left = stored;
  try {
    const size = await file.size();
    // Drop checksums from the end until one matches its batch. After many mismatches in a row, assume that the
    // checksums belong to another file, and drop all of them. A single mismatch does not prove that, because the batch
    // may just be damaged.
    for (let tried = 0; left.lastAt >= 0; left = left.withoutLast) {
      if (left.lastAt >= size) continue;
      const [batch] = (await readBatches(file, left.lastAt, size)).batches;
      if (batch !== undefined && left.isLast(batch)) break;
      if (++tried === MAX_UNMATCHED_SUMS) left = new SignatureSums(Buffer.alloc(0));
    }
  } finally {
    await file.close();
  }
  if (left === stored) return left;
  try {
    await (await disk.create(sumsOf(name), left.bytes)).close();
    return left;
  } catch {
    // The checksum file could not be rewritten, for example because the disk is full. The log must open anyway, so
    // remove that file. The log then computes the checksums again.
    await disk.remove(sumsOf(name)).catch(() => {});
    return undefined;
  }
}

/**
 * Adds the signature checksums that the log's last file lacks after a crash. It verifies each signature before it
 * stores the checksum. A crash loses at most `MAX_BUFFERED_SUMS` checksums, but a file written by an earlier version
 * can lack more. In such a file, only the last `MAX_BUFFERED_SUMS` signatures are verified, and the older signatures
 * are assumed to be intact.
 */
export async function completeSums(disk: Disk & LogDisk, name: string): Promise<void> {
  const lastAt = (await dropForeignSums(disk, name))?.lastAt ?? -1;
  const added: [number, Batch][] = [];
  const file = await OpenLogFile.open(disk, name, lastAt < 0 ? undefined : lastAt);
  try {
    await file.readAll(await file.size(), (batch, at) => void (at > lastAt && added.push([at, batch])));
  } finally {
    await file.close();
  }
  const writer = new SumsWriter(disk, name);
  for (const [index, [at, batch]] of added.entries())
    writer.add(at, batch, index < added.length - MAX_BUFFERED_SUMS || disk.isSigned?.(batch) !== false);
  await writer.flush();
}

const MARKER = Buffer.from([0xb7, 0x6d, 0x6c, 0x66]);
const FIXED_BYTES = 24;
/** The maximum size of a file's head. The head for 10,000 writers with 100 incarnations each takes only 9 MB. */
const MAX_HEAD_BYTES = 256 * 1024 * 1024;

interface FileHead {
  readonly before: Position;
  readonly length: number;
}

/**
 * Encodes the head with which each file of a log begins. The head lists the events that the log had seen before this
 * file, so recovery needs no earlier file.
 *
 *   offset  bytes  field
 *        0      4  marker
 *        4      4  length of the head
 *        8     16  hash of the position
 *       24   rest  position, with all known incarnations of each branch
 */
export function encodeFileHead(before: Position): Buffer {
  const position = encodePosition(before, Number.POSITIVE_INFINITY);
  const head = Buffer.alloc(FIXED_BYTES + position.length);
  MARKER.copy(head);
  head.writeUInt32BE(head.length, 4);
  hashOf(position).copy(head, 8);
  head.set(position, FIXED_BYTES);
  return head;
}

/** Returns undefined if the head is incomplete or damaged. */
export async function readFileHead(file: DiskFile, known?: Incarnations): Promise<FileHead | undefined> {
  const fixed = await file.read(0, FIXED_BYTES);
  if (fixed.length < FIXED_BYTES || !fixed.subarray(0, 4).equals(MARKER)) return undefined;
  const length = fixed.readUInt32BE(4);
  if (length < FIXED_BYTES || length > Math.min(MAX_HEAD_BYTES, await file.size())) return undefined;
  const position = await file.read(FIXED_BYTES, length - FIXED_BYTES);
  if (!hashOf(position).equals(fixed.subarray(8))) return undefined;
  try {
    return { before: decodePosition(position, known, true), length };
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}

export const HASH_BYTES = 16;

/** Returns the hash that protects a file's head, a list of losses, or the bound of a log's end. */
export function hashOf(bytes: Uint8Array): Buffer {
  return createHash("sha256").update(bytes).digest().subarray(0, HASH_BYTES);
}

/**
 * The size of one read from a log file. It fits exactly four batches of the size that `appendAll` produces. If a read
 * ended inside the fourth batch, the next read would have to read that batch again.
 */
export const CHUNK_BYTES = 4 * (BATCH_BYTES + HEAD_BYTES);
const SEARCH_BYTES = 4 * 1024 * 1024;
/**
 * After damage, the log looks for the next intact batch by searching for `BATCH_MARKER`. An event's body can contain
 * that marker too, and each false match is decoded in vain. The search counts `MAX_BATCH_BYTES` for each false match,
 * and gives up when the total exceeds this limit.
 */
const MAX_TRIED_BYTES = 512 * 1024 * 1024;

export interface ReadBatches {
  readonly batches: readonly Batch[];
  /** The offset at which the next read begins. */
  readonly next: number;
  /** The number of damaged bytes that this read has skipped. If it is not 0, `batches` is empty. */
  readonly damagedBytes: number;
  /** True if the damaged range is exactly one batch, and only that batch's signature is damaged. */
  readonly isWhole?: boolean;
}

/**
 * Checks a batch's signature, which the batch's hash does not cover. Returns the batch, repaired if necessary, or
 * undefined if the batch cannot be repaired.
 */
type Validate = (at: number, batch: Batch) => Batch | undefined;

/**
 * Reads some batches, beginning at the offset `at`. If the batch there is damaged, finds the offset of the next intact
 * batch instead. Reads nothing at or after the offset `end`.
 */
async function readBatches(
  file: DiskFile,
  at: number,
  end: number,
  validate: Validate = (_, batch) => batch,
  pace?: ChunkPace,
  decode = decodeBatch,
): Promise<ReadBatches> {
  const chunkBytes = Math.min(pace?.chunkBytes ?? CHUNK_BYTES, end - at);
  let chunk: Buffer | undefined = await file.read(at, chunkBytes, pace?.bufferFor?.(chunkBytes));
  await pace?.turn();
  const batches: Batch[] = [];
  let used = 0;
  for (const views = new Views(chunk); ; ) {
    const found = wholeBatch(chunk, used, views, decode);
    const batch = found && validate(at + used, found);
    if (batch === undefined) break;
    batches.push(batch);
    used += batch.bytes.length;
  }
  if (used > 0) return { batches, next: at + used, damagedBytes: 0 };
  const length = Math.min(lengthOf(chunk), MAX_BATCH_BYTES, end - at);
  // Free the chunk, because the wait for memory can be long.
  chunk = undefined;
  await pace?.beforeLargeBatch(length);
  const large = await batchAt(file, at, at + length, pace);
  if (large !== undefined) {
    const next = at + large.bytes.length;
    const batch = validate(at, large);
    if (batch === undefined) return { batches: [], next, damagedBytes: next - at, isWhole: true };
    return { batches: [batch], next, damagedBytes: 0 };
  }
  const next = await findBatch(file, at, end);
  return { batches: [], next, damagedBytes: next - at };
}

/** Returns the batch at the offset `at`, or undefined if that batch is damaged or incomplete. */
function wholeBatch(bytes: Buffer, at = 0, views = new Views(bytes), decode = decodeBatch): Batch | undefined {
  try {
    const length = batchLength(bytes, at);
    return length === undefined || at + length > bytes.length ? undefined : decode(views.subarray(at, at + length));
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}

async function batchAt(file: DiskFile, at: number, end: number, pace?: ChunkPace): Promise<Batch | undefined> {
  const bytes = await file.read(at, Math.min(MAX_BATCH_BYTES, end - at));
  await pace?.turn();
  return wholeBatch(bytes);
}

/** Returns the offset of the next intact batch after a damaged batch, or `end` if the search finds none. */
async function findBatch(file: DiskFile, damaged: number, end: number): Promise<number> {
  // Most damage hits the events and leaves the batch's length field intact. So first look for the next batch at the
  // offset that this field indicates.
  const after = damaged + lengthOf(await file.read(damaged, 8));
  if (after < end && (await batchAt(file, after, end)) !== undefined) return after;
  let triedBytes = 0;
  for (let from = damaged + 1; from < end; from += SEARCH_BYTES) {
    // Read the file in parts that overlap, because the marker at the start of a batch can cross the border between two
    // parts.
    const part = await file.read(from, Math.min(SEARCH_BYTES + BATCH_MARKER.length - 1, end - from));
    for (let at = part.indexOf(BATCH_MARKER); at >= 0; at = part.indexOf(BATCH_MARKER, at + 1)) {
      if ((await batchAt(file, from + at, end)) !== undefined) return from + at;
      triedBytes += MAX_BATCH_BYTES;
      if (triedBytes > MAX_TRIED_BYTES) return end;
    }
  }
  return end;
}

function lengthOf(bytes: Buffer): number {
  try {
    return batchLength(bytes) ?? 1;
  } catch (error) {
    if (error instanceof DecodeError) return 1;
    throw error;
  }
}
