/** One file of a log: its head, and the batches behind it. */
import { createHash } from "node:crypto";
import { DecodeError } from "@meshwork/protocol";
import {
  BATCH_BYTES,
  BATCH_MARKER,
  type Batch,
  batchLength,
  decodeBatch,
  HEAD_BYTES,
  MAX_BATCH_BYTES,
} from "../batches/batch.js";
import type { Disk, DiskFile } from "../disk/disk.js";
import type { Position } from "../positions/position.js";
import { decodePosition, encodePosition } from "../positions/position-text.js";
import { GATHERED, SignatureSums, SumsWriter, sumsOf } from "./signature-sums.js";

const MAX_HIDDEN = 16;

export interface LogFile {
  readonly name: string;
  /** Everything before is on disk. */
  size: number;
  /** What is being written, or was written last, for readers that wait for it. Undefined if the last write was large. */
  newest?: { readonly at: number; readonly read: ReadBatches } | undefined;
}

export interface Damage {
  readonly file: string;
  readonly at: number;
  readonly bytes: number;
  /** A whole batch, of which only the signature is damaged. */
  readonly isWhole?: boolean;
}

/** How a log reads its files. */
export interface LogDisk extends Pick<Disk, "open"> {
  /** Decides if a signature and its checksum do not match: either can be damaged. */
  readonly isSigned?: ((batch: Batch) => boolean) | undefined;
  /** Signs an event of this node again, whose signature the disk has damaged. */
  readonly resign?: ((batch: Batch) => Batch | undefined) | undefined;
}

export class OpenLogFile {
  readonly #disk: LogDisk;
  readonly #name: string;
  readonly #file: DiskFile;
  /** Undefined if it is damaged. */
  readonly head: FileHead | undefined;
  #sums: Promise<SignatureSums | undefined> | undefined;

  private constructor(disk: LogDisk, name: string, file: DiskFile, head: FileHead | undefined) {
    this.#disk = disk;
    this.#name = name;
    this.#file = file;
    this.head = head;
  }

  static async open(disk: LogDisk, name: string): Promise<OpenLogFile> {
    const file = await disk.open(name);
    try {
      return new OpenLogFile(disk, name, file, await readFileHead(file));
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  /** Where the first batch begins. */
  get firstBatchAt(): number {
    return this.head?.length ?? 0;
  }

  /** Some batches that begin at `at`. Nothing from `end` on is read. */
  async read(at: number, end: number): Promise<ReadBatches> {
    this.#sums ??= SignatureSums.read(this.#disk, this.#name);
    const sums = await this.#sums;
    // The hash of a batch does not cover its signature.
    const sound = (place: number, batch: Batch) =>
      sums?.isDamaged(place, batch) === true && this.#disk.isSigned?.(batch) !== true
        ? this.#disk.resign?.(batch)
        : batch;
    return readBatches(this.#file, at, end, sound);
  }

  /** Hands over all good batches. Returns the damage between them, and where the last of them ends. */
  async readAll(size: number, take: (batch: Batch, at: number) => void, from = this.firstBatchAt) {
    const damage: Omit<Damage, "file">[] = [];
    let at = from;
    let end = from;
    while (at < size) {
      const { batches, next, damagedBytes, isWhole = false } = await this.read(at, size);
      let place = at;
      for (const batch of batches) {
        take(batch, place);
        place += batch.bytes.length;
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

  modifiedMs(): Promise<number> {
    return this.#file.modifiedMs();
  }

  async truncate(size: number): Promise<void> {
    await this.#file.truncate(size);
  }

  async close(): Promise<void> {
    await this.#file.close();
  }
}

/** Opens a file for as long as the work takes. */
export async function withLogFile<T>(disk: LogDisk, name: string, work: (file: OpenLogFile) => Promise<T>): Promise<T> {
  const file = await OpenLogFile.open(disk, name);
  try {
    return await work(file);
  } finally {
    await file.close();
  }
}

/**
 * Somebody may have put an older or an empty file in the place of this one. Then its last checksums are of batches that are not here, and would hide new ones.
 * Returns those that are left.
 */
async function dropForeignSums(disk: Disk, name: string): Promise<SignatureSums | undefined> {
  const stored = await SignatureSums.read(disk, name);
  if (stored === undefined) return undefined;
  const file = await disk.open(name);
  let left = stored;
  try {
    const size = await file.size();
    // Damage can hide a batch, too, but not many of them.
    for (let tried = 0; left.lastAt >= 0; left = left.withoutLast) {
      if (left.lastAt >= size) continue;
      const [batch] = (await readBatches(file, left.lastAt, size)).batches;
      if (batch !== undefined && left.isLast(batch)) break;
      if (++tried === MAX_HIDDEN) left = new SignatureSums(Buffer.alloc(0));
    }
  } finally {
    await file.close();
  }
  if (left === stored) return left;
  try {
    await (await disk.create(sumsOf(name), left.bytes)).close();
    return left;
  } catch {
    // A full disk must not keep the log from opening. Without checksums, it makes them anew.
    await disk.remove(sumsOf(name));
    return undefined;
  }
}

/**
 * Completes the checksums of the last file after a crash. The log has kept at most `GATHERED` of them in memory, so it checks so many signatures. In a file of an
 * earlier version, it takes the others for right.
 */
export async function completeSums(disk: Disk & LogDisk, name: string): Promise<void> {
  const lastAt = (await dropForeignSums(disk, name))?.lastAt ?? -1;
  const added: [number, Batch][] = [];
  await withLogFile(disk, name, async (file) => {
    const take = (batch: Batch, at: number) => void (at > lastAt && added.push([at, batch]));
    await file.readAll(await file.size(), take, Math.max(file.firstBatchAt, lastAt));
  });
  const writer = new SumsWriter(disk, name);
  for (const [index, [at, batch]] of added.entries())
    writer.add(at, batch, index < added.length - GATHERED || disk.isSigned?.(batch) !== false);
  await writer.flush();
}

const MARKER = Buffer.from([0xb7, 0x6d, 0x6c, 0x66]);
const FIXED_BYTES = 24;
/** That of 10,000 writers with 100 starts each takes 9 MB. */
const MAX_HEAD_BYTES = 256 * 1024 * 1024;

interface FileHead {
  readonly before: Position;
  readonly length: number;
}

/**
 * The beginning of each file of a log: what the log had seen before this file. Recovery and readers therefore need no index.
 *
 *   0 marker (4 bytes)   4 length of the head (4)   8 hash of the rest (16)   24 position, with all starts that are known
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

/** Undefined if the head is incomplete or damaged. */
export async function readFileHead(file: DiskFile): Promise<FileHead | undefined> {
  const fixed = await file.read(0, FIXED_BYTES);
  if (fixed.length < FIXED_BYTES || !fixed.subarray(0, 4).equals(MARKER)) return undefined;
  const length = fixed.readUInt32BE(4);
  if (length < FIXED_BYTES || length > Math.min(MAX_HEAD_BYTES, await file.size())) return undefined;
  const position = await file.read(FIXED_BYTES, length - FIXED_BYTES);
  if (!hashOf(position).equals(fixed.subarray(8))) return undefined;
  try {
    return { before: decodePosition(position, undefined, true), length };
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}

function hashOf(bytes: Uint8Array): Buffer {
  return createHash("sha256").update(bytes).digest().subarray(0, 16);
}

/** Four batches as `appendAll` fills them. If the last one did not fit, it would be read twice. */
const CHUNK_BYTES = 4 * (BATCH_BYTES + HEAD_BYTES);
const SEARCH_BYTES = 4 * 1024 * 1024;
/** Events can contain the marker of batches. The search then decodes many bytes in vain, so it gives up at some point. */
const MAX_TRIED_BYTES = 512 * 1024 * 1024;

interface ReadBatches {
  readonly batches: readonly Batch[];
  /** Where to read on. */
  readonly next: number;
  /** Bytes without a good batch, before `next`. There are then no batches. */
  readonly damagedBytes: number;
  /** They are a whole batch, whose signature is damaged. */
  readonly isWhole?: boolean;
}

/** Returns the batch, perhaps repaired. Undefined if something is wrong with it that its hash does not cover. */
type Sound = (at: number, batch: Batch) => Batch | undefined;

/** Reads some batches that begin at `at`, or else finds the next good one after damage. Nothing from `end` on is read. */
async function readBatches(
  file: DiskFile,
  at: number,
  end: number,
  sound: Sound = (_, batch) => batch,
): Promise<ReadBatches> {
  const chunk = await file.read(at, Math.min(CHUNK_BYTES, end - at));
  const batches: Batch[] = [];
  let used = 0;
  for (;;) {
    const found = wholeBatch(chunk.subarray(used));
    const batch = found && sound(at + used, found);
    if (batch === undefined) break;
    batches.push(batch);
    used += batch.bytes.length;
  }
  if (used > 0) return { batches, next: at + used, damagedBytes: 0 };
  const large = await batchAt(file, at, end);
  if (large !== undefined) {
    const next = at + large.bytes.length;
    const batch = sound(at, large);
    if (batch === undefined) return { batches: [], next, damagedBytes: next - at, isWhole: true };
    return { batches: [batch], next, damagedBytes: 0 };
  }
  const next = await findBatch(file, at, end);
  return { batches: [], next, damagedBytes: next - at };
}

/** The batch that these bytes begin with. Undefined if it is damaged or goes on after them. */
function wholeBatch(bytes: Buffer): Batch | undefined {
  try {
    const length = batchLength(bytes);
    return length === undefined || length > bytes.length ? undefined : decodeBatch(bytes.subarray(0, length));
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}

async function batchAt(file: DiskFile, at: number, end: number): Promise<Batch | undefined> {
  return wholeBatch(await file.read(at, Math.min(MAX_BATCH_BYTES, end - at)));
}

/** Where the next good batch begins after a damaged one; `end` if there is none. */
async function findBatch(file: DiskFile, damaged: number, end: number): Promise<number> {
  // Most damage is within events and leaves the length as it was.
  const after = damaged + lengthOf(await file.read(damaged, 8));
  if (after < end && (await batchAt(file, after, end)) !== undefined) return after;
  let triedBytes = 0;
  for (let from = damaged + 1; from < end; from += SEARCH_BYTES) {
    // A marker can lie across two of these parts.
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
