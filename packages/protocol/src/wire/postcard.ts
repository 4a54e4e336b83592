/**
 * Reads and writes the primitive types that iroh-gossip/1 uses. Their format is postcard 1.x
 * (https://postcard.jamesmunns.com/wire-format).
 *
 * Unsigned integers are LEB128 varints of at most 3 (u16), 5 (u32) or 10 (u64) bytes. Like the Rust decoder,
 * `PostcardReader` accepts varints that are longer than necessary. An enum is the index of its variant as a u32,
 * followed by the variant's fields. A struct is just its fields, without names or field numbers.
 *
 * `PostcardReader` throws only `DecodeError`. Before it allocates memory for a value, it checks that the value's length
 * prefix does not exceed the remaining input. It returns copies of bytes, because a gossip message that is cached for
 * 30 s would otherwise keep its network buffer in memory.
 */
import { bytesToHex, DecodeError, NODE_ID_BYTES, nodeIdToBytes } from "@meshwork/base";

const U16_MAX = 0xffff;
const U32_MAX = 0xffff_ffff;
const utf8Decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
const utf8Encoder = new TextEncoder();

/** Decodes values from `bytes` one after another. Create a new reader for each input. */
export class PostcardReader {
  readonly #bytes: Uint8Array;
  #offset = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  get remaining(): number {
    return this.#bytes.length - this.#offset;
  }

  /** Returns a DecodeError for a byte offset in the input, by default the current offset. */
  error(message: string, offset: number = this.#offset): DecodeError {
    return new DecodeError(message, offset);
  }

  u8(): number {
    const byte = this.#bytes[this.#offset];
    if (byte === undefined) throw this.error("unexpected end of input");
    this.#offset++;
    return byte;
  }

  u16(): number {
    return this.#varint(3, U16_MAX);
  }

  u32(): number {
    return this.#varint(5, U32_MAX);
  }

  /** Reads a boolean, or the byte that says whether an optional value follows. */
  bool(): boolean {
    const byte = this.u8();
    if (byte > 1) throw this.error(`a bool or option must be 0 or 1, got ${byte}`, this.#offset - 1);
    return byte === 1;
  }

  /**
   * Reads the number of elements in a sequence. Throws if that number exceeds `limit`, or if the remaining input is too
   * short for that many elements of at least `minElementBytes` each.
   */
  length(minElementBytes: number, limit: number = U32_MAX): number {
    const start = this.#offset;
    const length = this.#varint(10, Number.MAX_SAFE_INTEGER);
    if (length > limit) throw this.error(`length ${length} above the limit of ${limit}`, start);
    if (length * minElementBytes > this.remaining) throw this.error(`length ${length} exceeds the input`, start);
    return length;
  }

  /** Reads length-prefixed bytes, and returns a copy. */
  bytes(limit?: number): Uint8Array {
    return this.#take(this.length(1, limit));
  }

  /** Reads `lengthBytes` raw bytes, and returns a copy. */
  fixed(lengthBytes: number): Uint8Array {
    if (this.remaining < lengthBytes) throw this.error("unexpected end of input");
    return this.#take(lengthBytes);
  }

  /** Reads a 32-byte id as 64 hex digits. Does not check whether a public key is a valid curve point. */
  id(): string {
    if (this.remaining < NODE_ID_BYTES) throw this.error("unexpected end of input");
    const start = this.#offset;
    this.#offset += NODE_ID_BYTES;
    return bytesToHex(this.#bytes.subarray(start, this.#offset));
  }

  string(limit?: number): string {
    const start = this.#offset;
    const length = this.length(1, limit);
    const view = this.#bytes.subarray(this.#offset, this.#offset + length);
    this.#offset += length;
    try {
      return utf8Decoder.decode(view);
    } catch (cause) {
      throw new DecodeError("string is not UTF-8", start, { cause });
    }
  }

  #take(lengthBytes: number): Uint8Array {
    const taken = this.#bytes.slice(this.#offset, this.#offset + lengthBytes);
    this.#offset += lengthBytes;
    return taken;
  }

  #varint(maxBytes: number, maxValue: number): number {
    const start = this.#offset;
    let value = 0;
    let factor = 1;
    for (let index = 0; index < maxBytes; index++) {
      const byte = this.u8();
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) {
        if (value > maxValue) throw this.error("varint out of range", start);
        return value;
      }
      factor *= 128;
    }
    throw this.error("varint too long", start);
  }
}

/** Encodes one message. Throws RangeError for values out of range. */
export class PostcardWriter {
  #buffer: Uint8Array;
  #offset = 0;

  constructor(capacityBytes = 64) {
    this.#buffer = new Uint8Array(capacityBytes);
  }

  get lengthBytes(): number {
    return this.#offset;
  }

  u8(value: number): this {
    this.#reserve(1);
    this.#buffer[this.#offset++] = value;
    return this;
  }

  u16(value: number): this {
    return this.#varint(value, U16_MAX);
  }

  /** Writes a boolean, or the byte that says whether an optional value follows. */
  bool(value: boolean): this {
    return this.u8(value ? 1 : 0);
  }

  length(value: number): this {
    return this.#varint(value, U32_MAX);
  }

  bytes(value: Uint8Array): this {
    return this.length(value.length).raw(value);
  }

  raw(value: Uint8Array): this {
    this.#reserve(value.length);
    this.#buffer.set(value, this.#offset);
    this.#offset += value.length;
    return this;
  }

  /** Writes 64 hex digits as 32 raw bytes. Throws `DecodeError` if the text is not an id. */
  id(hex: string): this {
    return this.raw(nodeIdToBytes(hex));
  }

  string(value: string): this {
    return this.bytes(utf8Encoder.encode(value));
  }

  finish(): Uint8Array {
    return this.#offset === this.#buffer.length ? this.#buffer : this.#buffer.slice(0, this.#offset);
  }

  #varint(value: number, maxValue: number): this {
    if (!Number.isInteger(value) || value < 0 || value > maxValue)
      throw new RangeError(`not in 0..${maxValue}: ${value}`);
    while (value >= 0x80) {
      this.u8((value % 128) | 0x80);
      value = Math.floor(value / 128);
    }
    return this.u8(value);
  }

  #reserve(lengthBytes: number): void {
    const needed = this.#offset + lengthBytes;
    if (needed <= this.#buffer.length) return;
    const grown = new Uint8Array(Math.max(needed, this.#buffer.length * 2));
    grown.set(this.#buffer.subarray(0, this.#offset));
    this.#buffer = grown;
  }
}
