/**
 * Writes uncompressed record batches, one behind the other, into one buffer. Each part of a record is copied once, from
 * wherever it lies, and no object is allocated for a record.
 *
 * Call `begin`, then `add` for each record, then `end`. Repeat that for further batches, and call `finish`. Offsets
 * without a record are holes, as in a compacted topic of Kafka. A batch may consist of holes only.
 */
import { AT, type BatchProducer, FORMAT, type RecordTime } from "./batch.js";
import { NO_BYTES, writeInt64 } from "./bytes.js";
import { crc32c } from "./crc32c.js";

const NO_PRODUCER: BatchProducer = { producerId: -1, producerEpoch: -1, baseSequence: -1 };
const MAX_OFFSET_DELTA = 2 ** 31 - 1;
/** A difference of times below this limit is written without bigints. */
const SMALL_DELTA = 2 ** 30;
/** Up to this length, a loop copies faster than the call of a native function. */
const LOOP_UP_TO_BYTES = 32;

const zigzagOf = (value: number): number => ((value << 1) ^ (value >> 31)) >>> 0;
const varintBytes = (value: number): number => (((31 - Math.clz32(zigzagOf(value) | 1)) / 7) | 0) + 1;
const fieldBytes = (length: number): number => (length < 0 ? 1 : varintBytes(length) + length);

function putVarint(bytes: Buffer, at: number, value: number): number {
  let zigzag = zigzagOf(value);
  for (; zigzag > 127; zigzag >>>= 7) bytes[at++] = zigzag | 128;
  bytes[at] = zigzag;
  return at + 1;
}

function varlongOf(value: bigint): number[] {
  const bytes: number[] = [];
  let zigzag = (value << 1n) ^ (value >> 63n);
  for (; zigzag > 127n; zigzag >>= 7n) bytes.push(Number(zigzag & 127n) | 128);
  bytes.push(Number(zigzag));
  return bytes;
}

function put(bytes: Buffer, at: number, source: Uint8Array, from: number, length: number): number {
  if (length <= LOOP_UP_TO_BYTES) {
    for (let index = 0; index < length; index++) bytes[at++] = source[from + index]!;
    return at;
  }
  bytes.set(length === source.length ? source : new Uint8Array(source.buffer, source.byteOffset + from, length), at);
  return at + length;
}

/** Encodes the headers of a record for `BatchWriter.add`. */
export function encodeHeaders(headers: readonly (readonly [name: Uint8Array, value: Uint8Array | null])[]): Buffer {
  const fields = headers.flat();
  const total = fields.reduce((sum, field) => sum + fieldBytes(field?.length ?? -1), varintBytes(headers.length));
  const bytes = Buffer.allocUnsafe(total);
  let at = putVarint(bytes, 0, headers.length);
  for (const field of fields) {
    at = putVarint(bytes, at, field?.length ?? -1);
    if (field !== null) at = put(bytes, at, field, 0, field.length);
  }
  return bytes;
}

export class BatchWriter {
  #bytes: Buffer;
  #at = 0;
  #batchAt = 0;
  #baseOffset = 0;
  #nextOffset = 0;
  #leaderEpoch = -1;
  #producer = NO_PRODUCER;
  #count = 0;
  #baseTime: RecordTime = -1;
  #maxTime: RecordTime = -1;

  /** The buffer grows if `expectedBytes` are too few. */
  constructor(expectedBytes = 1_024) {
    this.#bytes = Buffer.allocUnsafe(expectedBytes);
  }

  /** The number of bytes that have been written. */
  get length(): number {
    return this.#at;
  }

  /** The size of the buffer, which is the memory that the result of `finish` holds. */
  get capacity(): number {
    return this.#bytes.length;
  }

  begin(baseOffset: number, leaderEpoch: number, producer: BatchProducer = NO_PRODUCER): void {
    this.#makeRoom(AT.records);
    this.#batchAt = this.#at;
    this.#at += AT.records;
    this.#baseOffset = this.#nextOffset = baseOffset;
    this.#leaderEpoch = leaderEpoch;
    this.#producer = producer;
    this.#count = 0;
    this.#baseTime = this.#maxTime = -1;
  }

  /**
   * Adds a record, whose offset must be higher than the offset of the record before. Each part is a range of some
   * buffer. A length of -1 stands for a null key or value. The headers are encoded, with their count at the beginning.
   * Their length is 0 if the record has no headers.
   */
  add(
    offset: number,
    time: RecordTime,
    key: Uint8Array,
    keyAt: number,
    keyLength: number,
    value: Uint8Array,
    valueAt: number,
    valueLength: number,
    headers: Uint8Array = NO_BYTES,
    headersAt = 0,
    headersLength = headers.length,
  ): void {
    if (offset < this.#nextOffset) throw new RangeError(`the offset ${offset} is out of order`);
    if (offset - this.#baseOffset > MAX_OFFSET_DELTA) this.#split(offset);
    if (this.#count === 0) this.#baseTime = this.#maxTime = time;
    const base = this.#baseTime;
    let timeDelta = typeof time === "number" && typeof base === "number" ? time - base : SMALL_DELTA;
    let longDelta: number[] | undefined;
    if (Math.abs(timeDelta) >= SMALL_DELTA) {
      const delta = BigInt(time) - BigInt(base);
      if (delta === BigInt.asIntN(64, delta)) longDelta = varlongOf(delta);
      else {
        // The difference would wrap around, which clients with unbounded integers do not undo.
        this.#split(offset);
        this.#baseTime = this.#maxTime = time;
        timeDelta = 0;
      }
    }
    if (time > this.#maxTime) this.#maxTime = time;
    const offsetDelta = offset - this.#baseOffset;
    const numbersBytes = 1 + (longDelta?.length ?? varintBytes(timeDelta)) + varintBytes(offsetDelta);
    const length = numbersBytes + fieldBytes(keyLength) + fieldBytes(valueLength) + (headersLength || 1);
    this.#makeRoom(fieldBytes(length));
    const bytes = this.#bytes;
    let at = putVarint(bytes, this.#at, length);
    bytes[at++] = 0;
    if (longDelta === undefined) at = putVarint(bytes, at, timeDelta);
    else for (const byte of longDelta) bytes[at++] = byte;
    at = putVarint(bytes, at, offsetDelta);
    at = put(bytes, putVarint(bytes, at, keyLength), key, keyAt, keyLength);
    at = put(bytes, putVarint(bytes, at, valueLength), value, valueAt, valueLength);
    this.#at = headersLength === 0 ? putVarint(bytes, at, 0) : put(bytes, at, headers, headersAt, headersLength);
    this.#nextOffset = offset + 1;
    this.#count++;
  }

  /**
   * Ends the batch, which then covers all offsets below `nextOffset`. By default, it ends with its last record. A batch
   * that covers no offset is left out.
   */
  end(nextOffset = this.#nextOffset): void {
    if (nextOffset < this.#nextOffset) throw new RangeError(`the offset ${nextOffset} is out of order`);
    if (nextOffset - 1 - this.#baseOffset > MAX_OFFSET_DELTA) this.#split(nextOffset - 1);
    const bytes = this.#bytes;
    const start = this.#batchAt;
    if (nextOffset === this.#baseOffset) {
      this.#at = start;
      return;
    }
    writeInt64(bytes, start + AT.baseOffset, this.#baseOffset);
    bytes.writeInt32BE(this.#at - start - AT.leaderEpoch, start + AT.length);
    bytes.writeInt32BE(this.#leaderEpoch, start + AT.leaderEpoch);
    bytes[start + AT.format] = FORMAT;
    bytes.writeInt16BE(0, start + AT.attributes);
    bytes.writeInt32BE(nextOffset - 1 - this.#baseOffset, start + AT.lastOffsetDelta);
    bytes.writeBigInt64BE(BigInt(this.#baseTime), start + AT.baseTime);
    bytes.writeBigInt64BE(BigInt(this.#maxTime), start + AT.maxTime);
    writeInt64(bytes, start + AT.producerId, this.#producer.producerId);
    bytes.writeInt16BE(this.#producer.producerEpoch, start + AT.producerEpoch);
    bytes.writeInt32BE(this.#producer.baseSequence, start + AT.baseSequence);
    bytes.writeInt32BE(this.#count, start + AT.count);
    bytes.writeUInt32BE(crc32c(bytes, start + AT.attributes, this.#at), start + AT.checksum);
  }

  /** Returns all batches, without copying them. */
  finish(): Buffer {
    return this.#bytes.subarray(0, this.#at);
  }

  /** Continues in a new batch, because a difference is too large for the current batch. */
  #split(offset: number): void {
    this.end();
    this.begin(offset, this.#leaderEpoch, this.#producer);
  }

  #makeRoom(length: number): void {
    if (this.#at + length <= this.#bytes.length) return;
    const larger = Buffer.allocUnsafe(Math.max(this.#at + length, 2 * this.#bytes.length));
    this.#bytes.copy(larger, 0, 0, this.#at);
    this.#bytes = larger;
  }
}
