/** Reads and writes the integers, lengths and strings of which Kafka's messages consist. */
import { ErrorCode, Refusal } from "./error-codes.js";

export const NO_BYTES: Buffer = Buffer.alloc(0);
const TWO_TO_32 = 2 ** 32;
export const MAX_STRING_BYTES = 0x7fff;
/** The writer refers to a buffer of at least this size instead of copying it. */
const LEND_FROM_BYTES = 4_096;

/**
 * The most items that all lists of one request may have together. An item can take one byte in the request and a
 * hundred in memory. A consumer of 10,000 partitions needs a tenth of this limit.
 */
export const MAX_ITEMS = 100_000;
/** An estimate of the memory for one decoded item, with its place in the response. */
export const ITEM_BYTES = 256;

export const malformed = (what: string): Refusal => new Refusal(ErrorCode.INVALID_REQUEST, what);

/** Returns the nearest number, which is exact up to 2^53. */
export const readInt64 = (bytes: Buffer, at: number): number =>
  bytes.readInt32BE(at) * TWO_TO_32 + bytes.readUInt32BE(at + 4);

export function writeInt64(bytes: Buffer, at: number, value: number): void {
  // The largest int64 is read as 2^63, which is one too many.
  const isLargest = value >= 2 ** 63;
  const high = isLargest ? 0x7fffffff : Math.floor(value / TWO_TO_32);
  bytes.writeInt32BE(high, at);
  bytes.writeUInt32BE(isLargest ? 0xffffffff : value - high * TWO_TO_32, at + 4);
}

export class ByteReader {
  readonly bytes: Buffer;
  at: number;
  readonly #charge: ((bytes: number) => void) | undefined;
  #items = 0;

  constructor(bytes: Buffer, at: number, charge?: (bytes: number) => void) {
    this.bytes = bytes;
    this.at = at;
    this.#charge = charge;
  }

  /** Moves past `length` bytes, and returns where they begin. */
  skip(length: number): number {
    const start = this.at;
    if (length > this.bytes.length - start) throw malformed("the message is cut off");
    this.at = start + length;
    return start;
  }

  varint(): number {
    for (let value = 0, scale = 1; scale < TWO_TO_32; scale *= 128) {
      const byte = this.bytes[this.skip(1)]!;
      value += (byte & 127) * scale;
      if (byte < 128) return value;
    }
    throw malformed("a length has more than five bytes");
  }

  string(length: number): string {
    if (length > MAX_STRING_BYTES) throw malformed(`a string is longer than ${MAX_STRING_BYTES} bytes`);
    return this.bytes.toString("utf8", this.skip(length), this.at);
  }

  /** Call this before a list is allocated. Each item takes at least one byte of the message. */
  expectItems(count: number): void {
    if (count > this.bytes.length - this.at) throw malformed("a list is longer than its message");
    this.#items += count;
    if (this.#items > MAX_ITEMS) throw malformed(`the lists of the message have more than ${MAX_ITEMS} items`);
    if (count > 0) this.#charge?.(this.#items * ITEM_BYTES);
  }
}

export class ByteWriter {
  /** `reserve` may replace this buffer, so call `reserve` first. */
  bytes: Buffer = Buffer.allocUnsafe(256);
  #start = 0;
  #at = 0;
  readonly #parts: Buffer[] = [];

  /** Adds `length` bytes, and returns where the caller must write them. */
  reserve(length: number): number {
    if (this.#at + length > this.bytes.length) {
      this.#endPart();
      this.bytes = Buffer.allocUnsafe(Math.max(length, Math.min(2 * this.bytes.length, 65_536)));
      this.#start = this.#at = 0;
    }
    this.#at += length;
    return this.#at - length;
  }

  integer(value: number, length: 1 | 2 | 4): void {
    const at = this.reserve(length);
    this.bytes.writeIntBE(value, at, length);
  }

  varint(value: number): void {
    for (; value > 127; value >>>= 7) this.integer((value & 127) - 128, 1);
    this.integer(value, 1);
  }

  raw(bytes: Buffer): void {
    if (bytes.length < LEND_FROM_BYTES) {
      const at = this.reserve(bytes.length);
      this.bytes.set(bytes, at);
    } else {
      this.#endPart();
      this.#parts.push(bytes);
    }
  }

  finish(): Buffer[] {
    this.#endPart();
    return this.#parts;
  }

  #endPart(): void {
    if (this.#at > this.#start) this.#parts.push(this.bytes.subarray(this.#start, this.#at));
    this.#start = this.#at;
  }
}
