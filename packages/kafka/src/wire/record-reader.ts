/**
 * Walks through the records of a batch. The reader allocates and copies nothing for a record. Its fields say where the
 * parts of the current record lie in `bytes`, and a length of -1 stands for null.
 *
 * `next` checks the whole record with its headers, and throws a `Refusal` if the record is malformed. The batch is
 * valid only once `next` has returned false.
 */
import { type Batch, invalidRecord, type RecordTime, recordTimeOf } from "./batch.js";

/** A record has a length, attributes, a time, an offset, a key, a value and headers, of at least one byte each. */
const MIN_RECORD_BYTES = 7;

export class RecordReader {
  readonly bytes: Buffer;
  offsetDelta = -1;
  time: RecordTime = -1;
  keyAt = 0;
  keyLength = -1;
  valueAt = 0;
  valueLength = -1;
  headerCount = 0;
  /** The range from `headersAt` to `end` holds the encoded headers with their count, as `BatchWriter` takes them. */
  headersAt = 0;
  /** Where the current record ends. */
  end = 0;
  /** `nextHeader` sets these four fields. */
  headerNameAt = 0;
  headerNameLength = 0;
  headerValueAt = 0;
  headerValueLength = -1;
  readonly #baseTime: RecordTime;
  #left: number;
  #at = 0;

  /** If the batch is compressed, pass the result of `decompress` as `bytes`. */
  constructor(batch: Pick<Batch, "baseTime" | "count" | "records">, bytes: Buffer = batch.records) {
    if (batch.count * MIN_RECORD_BYTES > bytes.length) throw invalidRecord("a batch has fewer records than it says");
    this.bytes = bytes;
    this.#baseTime = batch.baseTime;
    this.#left = batch.count;
  }

  /** Moves to the next record. Returns false if there is none. */
  next(): boolean {
    this.#at = this.end;
    this.end = this.bytes.length;
    if (this.#left === 0) {
      if (this.#at < this.end) throw invalidRecord("a batch has more records than it says");
      return false;
    }
    this.#left--;
    const length = this.#length(1);
    this.end = this.#at + length;
    // The attributes of a record have no meaning yet.
    this.#at++;
    this.time = this.#time();
    this.offsetDelta = this.#varint();
    this.keyLength = this.#length(-1);
    this.keyAt = this.#skip(this.keyLength);
    this.valueLength = this.#length(-1);
    this.valueAt = this.#skip(this.valueLength);
    this.headersAt = this.#at;
    this.headerCount = this.#length(0);
    const firstHeaderAt = this.#at;
    let found = 0;
    while (this.nextHeader()) found++;
    if (found !== this.headerCount) throw invalidRecord("a record has a wrong number of headers");
    this.#at = firstHeaderAt;
    return true;
  }

  /** Moves to the next header of the current record. Returns false if there is none. */
  nextHeader(): boolean {
    if (this.#at >= this.end) return false;
    this.headerNameLength = this.#length(0);
    this.headerNameAt = this.#skip(this.headerNameLength);
    this.headerValueLength = this.#length(-1);
    this.headerValueAt = this.#skip(this.headerValueLength);
    return true;
  }

  #skip(length: number): number {
    const start = this.#at;
    if (length > 0) this.#at = start + length;
    return start;
  }

  #length(least: number): number {
    const length = this.#varint();
    if (length < least || length > this.end - this.#at) throw invalidRecord("a record contains a wrong length");
    return length;
  }

  #byte(): number {
    if (this.#at >= this.end) throw invalidRecord("a record is cut off");
    return this.bytes[this.#at++]!;
  }

  /** Reads an int32 in zigzag encoding. */
  #varint(): number {
    for (let zigzag = 0, shift = 0; shift < 32; shift += 7) {
      const byte = this.#byte();
      zigzag |= (byte & 127) << shift;
      if (byte < 128) return (zigzag >>> 1) ^ -(zigzag & 1);
    }
    throw invalidRecord("a record contains a number that is too long");
  }

  #time(): RecordTime {
    const start = this.#at;
    const base = this.#baseTime;
    // Fast path: the record is within 37 hours of the batch's first record.
    for (let zigzag = 0, shift = 0; shift < 28 && typeof base === "number"; shift += 7) {
      const byte = this.#byte();
      zigzag |= (byte & 127) << shift;
      if (byte >= 128) continue;
      const time = base + ((zigzag >>> 1) ^ -(zigzag & 1));
      if (Math.abs(time) <= Number.MAX_SAFE_INTEGER) return time;
      break;
    }
    this.#at = start;
    for (let zigzag = 0n, shift = 0n; shift < 64n; shift += 7n) {
      const byte = this.#byte();
      zigzag = BigInt.asUintN(64, zigzag | (BigInt(byte & 127) << shift));
      // The sum wraps around, as the producer's subtraction did.
      if (byte < 128) return recordTimeOf(BigInt.asIntN(64, BigInt(base) + ((zigzag >> 1n) ^ -(zigzag & 1n))));
    }
    throw invalidRecord("a record contains a time that is too long");
  }
}
