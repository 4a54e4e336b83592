/**
 * A batch: events of one writer that were appended together. Logs store it and nodes send it as it is.
 *
 *   0 marker (4 bytes)      72 hash (16)                                  142 first number of the start (6)
 *   4 length (4)            88 hash of the start's batch before (16)      148 start before (6)
 *   8 signature (64)       104 id of the writer (32), its start (6)       154 first number (6), count (4), time in ms (6)
 *
 * From byte 170 follow the events, each with its length (4 bytes). The hash covers everything from byte 88. The signature covers the topic and the hash.
 */
import { hash as digest } from "node:crypto";
import { DecodeError, type Verify } from "@meshwork/protocol";
import type { Origin } from "../positions/incarnations.js";
import { Position } from "../positions/position.js";
import {
  decodePosition,
  encodePosition,
  INCARNATION_BYTES,
  MAX_NUMBER,
  WRITER_BYTES,
} from "../positions/position-text.js";

export const MAX_EVENT_BYTES = 1024 * 1024;
export const HEAD_BYTES = 170;
/** The events of a batch are not longer, unless it has only one. */
export const BATCH_BYTES = 128 * 1024;
export const LENGTH_BYTES = 4;
export const MAX_BATCH_BYTES = HEAD_BYTES + LENGTH_BYTES + MAX_EVENT_BYTES;

export const BATCH_MARKER = Buffer.from([0xb7, 0x6d, 0x6c, 0x31]);
const AT = {
  length: 4,
  signature: 8,
  hash: 72,
  before: 88,
  id: 104,
  incarnation: 136,
  from: 142,
  previous: 148,
  first: 154,
};
const HASH_BYTES = 16;
const NO_INCARNATION = "0".repeat(2 * INCARNATION_BYTES);
export const NO_HASH = "0".repeat(2 * HASH_BYTES);

export interface BatchHead {
  /** The writer's node id. */
  readonly id: string;
  /** Its name in positions. */
  readonly writer: string;
  readonly incarnation: string;
  readonly origin: Origin;
  readonly first: number;
  readonly last: number;
  /** By the writer's clock. */
  readonly timeMs: number;
  readonly hash: string;
  /** The hash of the batch before of the same start. */
  readonly before: string;
}

export interface Batch extends BatchHead {
  readonly bytes: Buffer;
}

/** Many events as a batch stores them, each behind its length. */
export interface PackedEvents {
  readonly bytes: Uint8Array;
  readonly count: number;
}

export type NewBatch = Omit<BatchHead, "writer" | "last" | "hash"> & {
  readonly events: readonly (Uint8Array | PackedEvents)[];
};

export const writerOf = (id: string): string => id.slice(0, 2 * WRITER_BYTES);

/** What an event adds to a batch. */
export const storedBytes = (event: Uint8Array): number => LENGTH_BYTES + event.length;

const isPacked = (part: Uint8Array | PackedEvents): part is PackedEvents => !(part instanceof Uint8Array);
export const countIn = (part: Uint8Array | PackedEvents): number => (isPacked(part) ? part.count : 1);
export const sizeIn = (part: Uint8Array | PackedEvents): number =>
  isPacked(part) ? part.bytes.length : storedBytes(part);

/** `sign` gets the bytes of `signatureInput`. */
export function encodeBatch(topic: string, batch: NewBatch, sign: (message: Uint8Array) => Uint8Array): Batch {
  const { events, origin, id, incarnation, first, timeMs, before } = batch;
  const bytes = Buffer.allocUnsafeSlow(events.reduce((sum, part) => sum + sizeIn(part), HEAD_BYTES));
  const count = events.reduce((sum, part) => sum + countIn(part), 0);
  BATCH_MARKER.copy(bytes);
  bytes.writeUInt32BE(bytes.length, AT.length);
  bytes.write(before, AT.before, "hex");
  bytes.write(id, AT.id, "hex");
  bytes.write(incarnation, AT.incarnation, "hex");
  bytes.writeUIntBE(origin.from, AT.from, 6);
  bytes.write(origin.previous ?? NO_INCARNATION, AT.previous, "hex");
  bytes.writeUIntBE(first, AT.first, 6);
  bytes.writeUInt32BE(count, AT.first + 6);
  bytes.writeUIntBE(timeMs, AT.first + 10, 6);
  let at = HEAD_BYTES;
  for (const part of events) {
    if (isPacked(part)) bytes.set(part.bytes, at);
    else {
      bytes.writeUInt32BE(part.length, at);
      bytes.set(part, at + LENGTH_BYTES);
    }
    at += sizeIn(part);
  }
  const hash = hashOf(bytes);
  bytes.write(hash, AT.hash, "hex");
  bytes.set(sign(signatureInput(topic, bytes)), AT.signature);
  return { bytes, id, writer: writerOf(id), incarnation, origin, first, last: first + count - 1, timeMs, hash, before };
}

/** The same batch with a new signature. Its writer can repair what its disk has damaged. */
export function signAgain(topic: string, { bytes }: Batch, sign: (message: Uint8Array) => Uint8Array): Batch {
  const copy = Buffer.from(bytes);
  copy.set(sign(signatureInput(topic, copy)), AT.signature);
  return decodeBatch(copy);
}

/** Reads a whole batch, and checks its hash but not its signature. Throws only `DecodeError`. The result refers to `bytes`. */
export function decodeBatch(bytes: Buffer): Batch {
  if (batchLength(bytes) !== bytes.length) throw new DecodeError("a batch of another length", AT.length);
  const hex = (at: number, length: number) => bytes.toString("hex", at, at + length);
  const hash = hex(AT.hash, HASH_BYTES);
  if (hashOf(bytes) !== hash) throw new DecodeError("a damaged batch", 0);
  const id = hex(AT.id, 32);
  const from = bytes.readUIntBE(AT.from, 6);
  const previous = hex(AT.previous, INCARNATION_BYTES);
  const first = bytes.readUIntBE(AT.first, 6);
  const count = bytes.readUInt32BE(AT.first + 6);
  if (from === 0 || (from === 1) !== (previous === NO_INCARNATION))
    throw new DecodeError("a start without origin", AT.from);
  if (first < from || count === 0 || first + count > MAX_NUMBER) throw new DecodeError("impossible numbers", AT.first);
  if (countEvents(bytes) !== count) throw new DecodeError("a wrong count of events", AT.first);
  return {
    bytes,
    id,
    writer: writerOf(id),
    incarnation: hex(AT.incarnation, INCARNATION_BYTES),
    origin: { from, previous: from === 1 ? undefined : previous },
    first,
    last: first + count - 1,
    timeMs: bytes.readUIntBE(AT.first + 10, 6),
    hash,
    before: hex(AT.before, HASH_BYTES),
  };
}

/** The length of the batch that begins here. Undefined if too few bytes are here to tell. Throws `DecodeError` if none begins here. */
export function batchLength(bytes: Buffer): number | undefined {
  const known = Math.min(bytes.length, BATCH_MARKER.length);
  if (BATCH_MARKER.compare(bytes, 0, known, 0, known) !== 0) throw new DecodeError("no batch begins here", 0);
  if (bytes.length < AT.length + LENGTH_BYTES) return undefined;
  const length = bytes.readUInt32BE(AT.length);
  if (length <= HEAD_BYTES || length > MAX_BATCH_BYTES)
    throw new DecodeError("a batch of an impossible length", AT.length);
  return length;
}

/** One buffer with all parts. Parts that already lie behind each other are not copied, such as batches that were read from a file together. */
export function joined(parts: readonly Uint8Array[]): Buffer {
  const [first] = parts;
  if (first === undefined) return Buffer.alloc(0);
  let end = first.byteOffset;
  for (const part of parts) {
    if (part.buffer !== first.buffer || part.byteOffset !== end) return Buffer.concat(parts);
    end += part.length;
  }
  return Buffer.from(first.buffer, first.byteOffset, end - first.byteOffset);
}

/** The class of all buffers. Node's `subarray` makes the same objects, but takes twice as long, which shows with a million events a second. */
const BufferView = (Buffer as unknown as { readonly [Symbol.species]: BufferViewConstructor })[Symbol.species];
type BufferViewConstructor = new (memory: ArrayBufferLike, from: number, length: number) => Buffer;

/** The events of a batch that `decodeBatch` has accepted. */
export function eventsOf({ bytes }: Batch): Buffer[] {
  const { buffer, byteOffset } = bytes;
  const events: Buffer[] = [];
  for (let at = HEAD_BYTES; at < bytes.length; ) {
    const length = bytes.readUInt32BE(at);
    events.push(new BufferView(buffer, byteOffset + at + LENGTH_BYTES, length));
    at += LENGTH_BYTES + length;
  }
  return events;
}

function countEvents(bytes: Buffer): number {
  let count = 0;
  let at = HEAD_BYTES;
  for (; at + LENGTH_BYTES <= bytes.length; count++) at += LENGTH_BYTES + bytes.readUInt32BE(at);
  if (at !== bytes.length) throw new DecodeError("events do not fill the batch", HEAD_BYTES);
  return count;
}

/** As text, which takes a quarter of the time of a `createHash`. Most batches of sensors have a single event, so this is much of reading them. */
function hashOf(bytes: Buffer): string {
  return digest("sha256", bytes.subarray(AT.before), "hex").slice(0, 2 * HASH_BYTES);
}

/** Names the topic, so that nobody can offer a writer's events as those of another topic. */
function signatureInput(topic: string, bytes: Buffer): Uint8Array {
  const hash = bytes.subarray(AT.hash, AT.hash + HASH_BYTES);
  return Buffer.concat([Buffer.from(`meshwork/topic-log/1\0${topic}\0`), hash]);
}

/** Whether the writer itself has signed this batch for this topic. */
export function isSigned(topic: string, { id, bytes }: Batch, verify: Verify): boolean {
  return verify(id, signatureInput(topic, bytes), bytes.subarray(AT.signature, AT.signature + 64));
}

/**
 * Whether writers have signed all these batches. A batch contains the hash of the one before, so one signature proves a whole run. That matters with a
 * thousand writers: a signature takes 40 µs.
 */
export function areSigned(topic: string, batches: readonly Batch[], verify: Verify): boolean {
  const lasts = new Map<string, Batch>();
  const unproven: Batch[] = [];
  for (const batch of batches) {
    const run = batch.id + batch.incarnation;
    const last = lasts.get(run);
    if (last !== undefined && last.hash !== batch.before) unproven.push(last);
    lasts.set(run, batch);
  }
  return [...unproven, ...lasts.values()].every((batch) => isSigned(topic, batch, verify));
}

/** May stand after each batch on a stream: the sender wants to know what the receiver has on disk. */
export const QUESTION = Buffer.from([0xb7, 0x6d, 0x6c, 0x3f]);
/** Before the length and the content of a position (4 bytes): these events were left out. */
const LEFT_OUT = Buffer.from([0xb7, 0x6d, 0x6c, 0x73]);
const QUESTION_CODE = QUESTION.readUInt32BE();
const LEFT_OUT_CODE = LEFT_OUT.readUInt32BE();
/** Batches begin with these, too. */
const CODE_AND_LENGTH_BYTES = 8;
const MAX_LEFT_OUT_BYTES = 1024 * 1024;

/** Stands between batches for a reader that wants only some keys. Empty if it would be too long: then the reader may get these events offered again. */
export function encodeLeftOut(events: Position): Buffer {
  const position = encodePosition(events);
  if (position.length > MAX_LEFT_OUT_BYTES) return Buffer.alloc(0);
  const length = Buffer.alloc(4);
  length.writeUInt32BE(position.length);
  return Buffer.concat([LEFT_OUT, length, position]);
}

/** Splits a stream of bytes into batches. Owner: one stream. Holds at most one unfinished batch. */
export class BatchSplitter {
  /** Whether a question came with the last chunk. */
  isAsked = false;
  /** What the sender has left out, according to the last chunk. */
  leftOut: Position | undefined;
  /** The beginning of a batch that is not complete yet. */
  #parts: Uint8Array[] = [];
  #size = 0;
  /** With so many bytes, the batch is complete, or its length is known. */
  #wantedSize = 0;

  /** The batches that are now complete. Throws `DecodeError` if the stream is damaged; it must not be used any more then. */
  push(chunk: Uint8Array): Batch[] {
    this.isAsked = false;
    this.leftOut = undefined;
    const batches: Batch[] = [];
    let rest = chunk;
    // Only a batch that came in several parts is copied, and not what follows it.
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
    for (; at < bytes.length; at += length) {
      const rest = bytes.subarray(at);
      length = this.#lengthOf(rest);
      if (length > rest.length) break;
      this.#take(rest.subarray(0, length), batches);
    }
    this.#parts = at < bytes.length ? [bytes.subarray(at)] : [];
    this.#size = bytes.length - at;
    this.#wantedSize = length;
  }

  /** Of what begins here. If too few bytes are here to tell: how many it takes. */
  #lengthOf(bytes: Buffer): number {
    const code = codeOf(bytes);
    if (code === QUESTION_CODE) return QUESTION.length;
    const length = code === LEFT_OUT_CODE ? leftOutLength(bytes) : batchLength(bytes);
    return length ?? (code === undefined ? QUESTION.length : CODE_AND_LENGTH_BYTES);
  }

  #take(bytes: Buffer, batches: Batch[]): void {
    const code = codeOf(bytes);
    if (code === QUESTION_CODE) this.isAsked = true;
    else if (code === LEFT_OUT_CODE) {
      this.leftOut ??= new Position();
      this.leftOut.merge(decodePosition(bytes.subarray(CODE_AND_LENGTH_BYTES)));
    } else batches.push(decodeBatch(bytes));
  }

  /** Call it at the end of the stream. */
  end(): void {
    if (this.#size > 0) throw new DecodeError("the last batch is cut off");
  }
}

const codeOf = (bytes: Buffer): number | undefined =>
  bytes.length < QUESTION.length ? undefined : bytes.readUInt32BE();

/** Undefined if too few bytes are here to tell. */
function leftOutLength(bytes: Buffer): number | undefined {
  if (bytes.length < CODE_AND_LENGTH_BYTES) return undefined;
  const length = bytes.readUInt32BE(LEFT_OUT.length);
  if (length > MAX_LEFT_OUT_BYTES) throw new DecodeError("a position of an impossible length", LEFT_OUT.length);
  return CODE_AND_LENGTH_BYTES + length;
}
